package journal

import (
	"context"
	"io"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// reader reads the rows that all changes of a table leave. weft uses it for the initial load, and after a gap.
type reader struct {
	*config
	columns []plugins.Column
	// images has the rows that are not read yet.
	images [][]byte
}

func (r *reader) Describe(context.Context) ([]plugins.Column, error) {
	return []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "value", Kind: plugins.KindString}}, nil
}

// Define names the key. weft follows a log only if the key of the target is unique in the source.
func (r *reader) Define(context.Context) (*plugins.Definition, error) {
	return &plugins.Definition{System: "journal", Name: r.Table, Key: []string{"id"}, Columns: make([]plugins.ColumnDefinition, 2)}, nil
}

func (r *reader) SourceInfo() plugins.SourceInfo {
	return plugins.SourceInfo{Name: r.Table, Resources: func() []plugins.Resource {
		return []plugins.Resource{{Servers: []string{r.File}, IsFile: true, Table: r.Table}}
	}}
}

func (r *reader) Open(ctx context.Context, _ plugins.Split, _ plugins.Position) error {
	log := &changeLog{file: r.File}
	if _, err := log.End(ctx); err != nil {
		return err
	}
	rows := map[int64][]byte{}
	err := eachEntry(r.File, log.id, 0, log.end, func(e entry, line []byte, _ int64) error {
		if e.Table == r.Table && e.IsDeleted {
			delete(rows, e.ID)
		} else if e.Table == r.Table {
			rows[e.ID] = line
		}
		return nil
	})
	r.images = nil
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		r.images = append(r.images, rows[id])
	}
	return err
}

func (r *reader) Read(ctx context.Context, b *plugins.Batch) error {
	if len(r.images) == 0 {
		return io.EOF
	}
	for ; len(r.images) > 0 && !b.Full(); r.images = r.images[1:] {
		if err := decoder(r.columns).Append(b, "", r.images[0]); err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (r *reader) Close() error { return nil }
