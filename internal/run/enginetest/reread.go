package enginetest

import (
	"context"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.RunRereader = (*dbWriter)(nil)

// Forge adds a row that no attempt has written.
func (db *Database) Forge(id int64) {
	db.mu.Lock()
	defer db.mu.Unlock()
	if db.rows == nil {
		db.rows = make(map[int64]int)
	}
	db.rows[id]++
}

// Ended reports whether the run was committed.
func (db *Database) Ended() bool {
	db.mu.Lock()
	defer db.mu.Unlock()
	return db.ended
}

// RereadRun implements plugins.RunRereader.
func (d *dbWriter) RereadRun(context.Context, []plugins.Column) (plugins.RunReader, error) {
	return &tableReader{db: d.w.Database}, nil
}

// tableReader reads the whole table as one split.
type tableReader struct {
	db   *Database
	rows []int64
}

func (r *tableReader) Splits(context.Context, int) ([]plugins.Split, error) {
	return []plugins.Split{{Label: "all rows"}}, nil
}

func (r *tableReader) Open(ctx context.Context, _ plugins.Split, _ plugins.Position) error {
	if r.db.OnRead != nil {
		if err := r.db.OnRead(ctx); err != nil {
			return err
		}
	}
	r.rows = nil
	for id, n := range r.db.written() {
		r.rows = append(r.rows, slices.Repeat([]int64{id}, n)...)
	}
	return nil
}

func (r *tableReader) Read(_ context.Context, b *plugins.Batch) error {
	if len(r.rows) == 0 {
		return io.EOF
	}
	for ; len(r.rows) > 0 && !b.Full(); r.rows = r.rows[1:] {
		b.Columns[0].AppendInt(r.rows[0])
		b.Columns[1].AppendString(Name(r.rows[0]))
		b.EndRow(16)
	}
	return nil
}

func (r *tableReader) Settled(b *plugins.Batch) *plugins.Batch { return b }

func (r *tableReader) Close() error { return nil }
