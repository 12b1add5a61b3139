package diff

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/client/internal/tableread"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/plugins"
)

// rowFinder looks up rows in one side of a comparison. It connects at its first look-up.
type rowFinder struct {
	side   tableread.Table
	reader plugins.Reader
}

// lookUp passes the selected rows to visit. It returns errors.ErrUnsupported if the side would have to read all rows.
func (f *rowFinder) lookUp(ctx context.Context, selection plugins.RowSelection, visit func(*plugins.Batch) error) error {
	if f.side.Sketch == nil || f.side.Options.Spec.Setting.Limit > 0 {
		return errors.ErrUnsupported
	}
	if f.reader == nil {
		reader, err := f.side.NewReader()
		if err != nil {
			return err
		}
		f.reader = reader
	}
	selector := abilities.OfReader(f.reader).RowSelector
	if selector == nil {
		return errors.ErrUnsupported
	}
	splits, isSelected, err := selector.SelectRows(ctx, selection)
	if err != nil {
		return err
	}
	if !isSelected {
		return errors.ErrUnsupported
	}
	return f.side.Sketch.ReadSplits(ctx, f.reader, splits, visit)
}

func (f *rowFinder) close() {
	if f.reader != nil {
		_ = f.reader.Close() // it has only read
	}
}
