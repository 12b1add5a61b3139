package paimon

import (
	"bytes"
	"cmp"
	"container/heap"
	"context"
	"io"
	"slices"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// cursor is at one row of a sorted file.
type cursor struct {
	*lake.FileReader
	file    dataFile
	deleted *roaring64.Bitmap // nil without a deletion vector
	// keys has the chunk's keys in the form of tuple.appendOrder. key is the current row's key.
	keys plugins.Vector
	key  []byte
	row  int
}

func (c *cursor) sequence() int64 { return c.Chunk.Columns[len(c.Columns)-2].Ints[c.row] }
func (c *cursor) kind() int64     { return c.Chunk.Columns[len(c.Columns)-1].Ints[c.row] }
func (c *cursor) isDelete() bool  { return c.kind() == rowDelete || c.kind() == rowRetraction }

// merger goes through the keys of some files of one bucket in their order. It opens a file only when its first key is due.
type merger struct {
	*source
	// at has the version of the present key that counts. It is nil before start, and at the end.
	at *cursor
	// skipsDeletes leaves out the keys whose newest version is a delete.
	skipsDeletes bool
	// ignoresSequences lets only the rank of the files decide.
	ignoresSequences bool
	// onRepeat, if not nil, returns the error for a key with several versions.
	onRepeat func(key string) error

	keyColumns tuple
	pending    []dataFile
	cursors    []*cursor // a heap
	last       []byte
	// depth is the largest number of open files.
	depth, chunkRows int
}

func (s *source) newMerger(files []dataFile) *merger {
	depth := depthOf(files)
	return &merger{source: s, keyColumns: s.key.within(s.columnOf), pending: byFirstKey(files), depth: depth,
		chunkRows: max(128, 2*plugins.DefaultBatchRows/max(2, depth))}
}

// Len implements heap.Interface.
func (m *merger) Len() int { return len(m.cursors) }

// Less implements heap.Interface. The newest version of a key comes first.
func (m *merger) Less(i, j int) bool {
	a, b := m.cursors[i], m.cursors[j]
	if order := bytes.Compare(a.key, b.key); order != 0 {
		return order < 0
	} else if !m.ignoresSequences && a.sequence() != b.sequence() {
		return a.sequence() > b.sequence()
	}
	return a.file.rank > b.file.rank
}

// Swap implements heap.Interface.
func (m *merger) Swap(i, j int) { m.cursors[i], m.cursors[j] = m.cursors[j], m.cursors[i] }

// Push implements heap.Interface.
func (m *merger) Push(c any) { m.cursors = append(m.cursors, c.(*cursor)) }

// Pop implements heap.Interface. It closes the cursor.
func (m *merger) Pop() any {
	last := len(m.cursors) - 1
	m.cursors[last].Close()
	m.cursors = slices.Delete(m.cursors, last, last+1)
	return nil
}

func (m *merger) close() {
	for m.Len() > 0 {
		m.Pop()
	}
	m.at, m.pending = nil, nil
}

// start moves to the first key.
func (m *merger) start(ctx context.Context) error { return m.seek(ctx, nil) }

// seek moves to the first key that is not below one. It skips the files that end before it.
func (m *merger) seek(ctx context.Context, key []byte) error {
	if m.at != nil && bytes.Compare(m.at.key, key) >= 0 {
		return nil
	}
	for {
		if err := m.openDue(ctx, key); err != nil {
			return err
		}
		if m.Len() == 0 || bytes.Compare(m.cursors[0].key, key) >= 0 {
			return m.settle(ctx)
		}
		c := m.cursors[0]
		if bytes.Compare(c.file.Max, key) < 0 {
			heap.Pop(m)
			continue
		}
		for c.row+1 < c.Chunk.Rows && bytes.Compare(c.keys.Bytes(c.row+1), key) < 0 {
			c.row++
		}
		if err := m.advanceFirst(ctx); err != nil {
			return err
		}
	}
}

// next moves to the next key.
func (m *merger) next(ctx context.Context) error {
	if err := m.passKey(ctx); err != nil {
		return err
	}
	return m.settle(ctx)
}

// settle sets at.
func (m *merger) settle(ctx context.Context) error {
	for m.at = nil; ; {
		if err := m.openDue(ctx, nil); err != nil || m.Len() == 0 {
			return err
		}
		if !m.skipsDeletes || !m.cursors[0].isDelete() {
			m.at = m.cursors[0]
			return nil
		}
		if err := m.passKey(ctx); err != nil {
			return err
		}
	}
}

// passKey moves all cursors beyond the lowest key.
func (m *merger) passKey(ctx context.Context) error {
	m.last = append(m.last[:0], m.cursors[0].key...)
	for {
		if err := m.advanceFirst(ctx); err != nil || m.Len() == 0 {
			return err
		}
		switch c := m.cursors[0]; bytes.Compare(c.key, m.last) {
		case 1:
			return nil
		case -1:
			return fault.Fatal("", "let Paimon write the table again, with INSERT OVERWRITE", "%s is not sorted by the key of its table", c.Path)
		default:
			if m.onRepeat != nil {
				return m.onRepeat(m.keyColumns.text(c.Chunk.Columns, c.row))
			}
		}
	}
}

// openDue opens the files that may have the lowest key. It drops those that end before a key.
func (m *merger) openDue(ctx context.Context, from []byte) (err error) {
	for len(m.pending) > 0 && (m.Len() == 0 || bytes.Compare(m.pending[0].Min, m.cursors[0].key) <= 0) {
		c := &cursor{file: m.pending[0]}
		m.pending = m.pending[1:]
		if bytes.Compare(c.file.Max, from) < 0 {
			continue
		}
		if c.file.Vector != nil {
			if c.deleted, err = m.deletedRows(ctx, c.file); err != nil {
				return err
			}
		}
		if c.FileReader, err = m.open(ctx, c.file, 0, c.file.Rows, m.depth); err != nil {
			return err
		}
		if err := m.advance(ctx, c); err == nil {
			heap.Push(m, c)
		} else if c.Close(); err != io.EOF {
			return err
		}
	}
	return nil
}

func (m *merger) advanceFirst(ctx context.Context) error {
	err := m.advance(ctx, m.cursors[0])
	if err == io.EOF {
		heap.Pop(m)
		return nil
	} else if err == nil && m.Len() > 1 {
		heap.Fix(m, 0)
	}
	return err
}

// advance moves a cursor to its next row. It returns io.EOF at the end of the file.
func (m *merger) advance(ctx context.Context, c *cursor) error {
	for {
		if c.row++; c.row >= c.Chunk.Rows {
			if err := m.readChunk(ctx, c); err != nil {
				return err
			}
		}
		if c.deleted == nil || !c.deleted.Contains(c.Number(c.row)) {
			c.key = c.keys.Bytes(c.row)
			return nil
		}
	}
}

func (m *merger) readChunk(ctx context.Context, c *cursor) error {
	if err := cmp.Or(ctx.Err(), c.Next(m.chunkRows, m.chunkRows*plugins.DefaultBatchBytes/plugins.DefaultBatchRows)); err != nil {
		return err
	}
	for _, refused := range c.Refused.Rows() {
		if slices.Contains(m.PrimaryKeys, refused.Column) { // the place of the row is unknown
			return c.Refusal(refused.Index)
		}
	}
	c.keys.Reset(plugins.KindBytes)
	for row := range c.Chunk.Rows {
		c.keys.Data = m.keyColumns.appendOrder(c.keys.Data, c.Chunk.Columns, row)
		c.keys.EndValue()
	}
	c.row = 0
	return nil
}

// each visits the version of each key that counts, and closes the merger.
func (m *merger) each(ctx context.Context, visit func(*cursor) error) error {
	defer m.close()
	err := m.start(ctx)
	for err == nil && m.at != nil {
		if err = visit(m.at); err == nil {
			err = m.next(ctx)
		}
	}
	return err
}
