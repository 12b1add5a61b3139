package sqlread

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// numbers is a Database with the rows 1 to last. Its connection breaks behind the rows
// that breaks names, each time once.
type numbers struct {
	shelf
	last   int64
	breaks map[int64]bool

	next, end int64 // of the answer that is being read
	begins    int
	pages     []int
	ends      int
}

func (n *numbers) WrapError(op string, err error) error {
	if err == nil {
		return nil
	}
	class := plugins.Permanent
	if errors.Is(err, io.ErrUnexpectedEOF) {
		class = plugins.Transient
	}
	return &plugins.Error{Class: class, Op: op, Err: err}
}

func (n *numbers) BeginSplit(context.Context, Split) error { n.begins++; return nil }

func (n *numbers) StartQuery(_ context.Context, _ Split, behind Tuple, rows int) error {
	n.next, n.end = 1, n.last
	if len(behind) > 0 {
		at, err := strconv.ParseInt(behind[0], 10, 64)
		if err != nil {
			return err
		}
		n.next = at + 1
	}
	if rows > 0 {
		n.end = min(n.last, n.next+int64(rows)-1)
	}
	n.pages = append(n.pages, rows)
	return nil
}

func (n *numbers) FetchRows(_ context.Context, b *plugins.Batch) error {
	for ; !b.Full(); n.next++ {
		if n.next > n.end {
			return io.EOF
		}
		if n.breaks[n.next-1] {
			delete(n.breaks, n.next-1)
			return io.ErrUnexpectedEOF
		}
		b.Columns[0].AppendInt(n.next)
		b.EndRow(8)
	}
	return nil
}

func (n *numbers) LastKey() (Tuple, error) { return Tuple{strconv.FormatInt(n.next-1, 10)}, nil }

func (n *numbers) EndSplit(context.Context) error { n.ends++; return nil }

func (n *numbers) Disconnect() {}

func (n *numbers) IdleLimit() time.Duration { return time.Minute }

func (n *numbers) Suspend(context.Context) (isOver bool, err error) {
	n.next, n.end = 0, -1
	return true, nil
}

// Every row comes once, in order, over pages, lost connections and pauses.
func TestReadOnBehindTheLastRow(t *testing.T) {
	for _, c := range []struct {
		pageRows, reconnects int
		breaks               []int64
		isPaused             bool
	}{
		{0, 0, nil, false}, {10, 0, nil, false}, {95, 0, nil, false}, {7, 6, []int64{3, 4, 50, 95}, false}, {0, 6, []int64{0, 94}, false}, {10, 0, nil, true}, {0, 0, nil, true},
	} {
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				db := &numbers{last: 95, breaks: make(map[int64]bool)}
				for _, at := range c.breaks {
					db.breaks[at] = true
				}
				j := testJob(t, func(_ *Config, e *sqlconn.Endpoint) { e.Tables = e.Tables[:1] })
				columns := []plugins.Column{{Name: "n", Kind: plugins.KindInt64}}
				r := NewReader(j, plugins.Setup{Columns: columns, Log: slog.New(slog.DiscardHandler)}, db)
				r.PageRows, r.Reconnects = c.pageRows, c.reconnects
				split := plugins.Split{Data: []byte(`{"key": [{"name": "n", "kind": "int64"}], "ordered": true}`)}
				if err := r.Open(t.Context(), split, ""); err != nil {
					t.Fatal(err)
				}
				b := plugins.NewBatch(columns)
				var read int64
				for {
					b.Reset(columns)
					b.MaxRows = 20
					err := r.Read(t.Context(), b)
					if err == io.EOF {
						break
					}
					if err != nil {
						t.Fatal(err)
					}
					for _, n := range b.Columns[0].Ints {
						if read++; n != read {
							t.Fatalf("row %d where %d was next", n, read)
						}
					}
					if want := plugins.Position(fmt.Sprintf("[%q]", strconv.FormatInt(read, 10))); b.Position != want {
						t.Fatalf("position %s, want %s", b.Position, want)
					}
					if c.isPaused {
						if err := errors.Join(r.Pause(t.Context()), r.Pause(t.Context())); err != nil {
							t.Fatal(err)
						}
					}
				}
				if read != db.last || db.ends != 1 || db.pages[0] != c.pageRows || c.pageRows > 0 && c.pageRows < 95 && len(db.pages) < 2 {
					t.Errorf("%d rows, %d ends, pages %v", read, db.ends, db.pages)
				}
			})
		})
	}
}

// The rows before a lost connection are delivered; then the error comes, again and again.
func TestRowsBeforeAnErrorCount(t *testing.T) {
	db := &numbers{last: 9, breaks: map[int64]bool{4: true}}
	j := testJob(t, func(_ *Config, e *sqlconn.Endpoint) { e.Tables = e.Tables[:1] })
	columns := []plugins.Column{{Name: "n", Kind: plugins.KindInt64}}
	r := NewReader(j, plugins.Setup{Columns: columns}, db)
	r.Reconnects = 0
	b := plugins.NewBatch(columns)
	if err := r.Read(t.Context(), b); err == nil || err == io.EOF {
		t.Errorf("read without a split: %v", err)
	}
	split := plugins.Split{Data: []byte(`{"key": [{"name": "n", "kind": "int64"}], "ordered": true}`)}
	if err := r.Open(t.Context(), split, ""); err != nil {
		t.Fatal(err)
	}
	if err := r.Read(t.Context(), b); err != nil || b.Rows != 4 || b.Position != `["4"]` {
		t.Errorf("%d rows up to %s, %v", b.Rows, b.Position, err)
	}
	for range 2 {
		b.Reset(columns)
		if err := r.Read(t.Context(), b); plugins.ClassOf(err) != plugins.Transient || b.Rows > 0 {
			t.Errorf("%d rows, %v", b.Rows, err)
		}
	}
}
