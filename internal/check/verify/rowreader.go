package verify

import (
	"context"
	"io"

	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// rowReader visits the rows of one plugins.Reader.
type rowReader struct {
	columns []plugins.Column
	convert *special.BatchConverter             // nil: the rows already have the columns of the target
	settled func(*plugins.Batch) *plugins.Batch // nil: values are compared unchanged
	left    int64                               // number of rows still to read; -1 for all
	visit   visit

	refused plugins.Refusals
	hashes  []uint64
}

// readSplit reads the rows of a split after a position. It does not close the reader.
func (w *rowReader) readSplit(ctx context.Context, reader plugins.Reader, split plugins.Split, from plugins.Position) error {
	if err := reader.Open(ctx, split, from); err != nil {
		return err
	}
	b := plugins.NewBatch(w.columns)
	most := b.MaxRows
	for w.left != 0 {
		b.Reset(w.columns)
		if w.left > 0 {
			b.MaxRows = int(min(int64(most), w.left))
		}
		if err := reader.Read(ctx, b); err != nil {
			if err == io.EOF {
				return nil
			}
			return err
		}
		if w.left > 0 {
			w.left -= b.RowsRead()
		}
		w.batch(b)
	}
	return nil
}

func (w *rowReader) batch(b *plugins.Batch) {
	w.refused.Reset(b.Rows)
	if w.convert != nil {
		w.convert.Convert(b, &w.refused)
	}
	compared := b
	if w.settled != nil {
		compared = w.settled(b)
	}
	w.hashes = plugins.HashRows(w.hashes, compared)
	for i, hash := range w.hashes {
		if !w.refused.Has(i) {
			w.visit(b, i, hash)
		}
	}
}
