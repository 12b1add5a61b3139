package changelog

import (
	"cmp"
	"context"
	"io"

	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// The log lacks the rows that a cascade has changed. The spool gets an update for each of them, whose image is only the
// key. A ChangeReader looks such a row up in the source, as it does with any image that lacks a value.

// The layouts of these images. Each image is a text of rowkey.Key.
const (
	// deletedKeyLayout says that the source has no such row at the end of the log range.
	deletedKeyLayout = "weft: deleted key"
	// suspectKeyLayout says that the source may still have the row.
	suspectKeyLayout = "weft: suspect key"
)

// AddKeys returns an extent that has the changes of another one, and then the keys of the rows that cascades may
// have reached. areDeleted says that all these rows are certainly gone.
func (s Spool) AddKeys(ctx context.Context, e Extent, keys []string, areDeleted bool) (_ Extent, err error) {
	writer, changes := s.newWriter(ctx, 1), s.Read(e)
	defer func() { err = cmp.Or(err, writer.close(), changes.Close()) }()
	for {
		c, err := changes.Next(ctx)
		if err == io.EOF {
			break
		}
		if err == nil {
			err = writer.add(0, c)
		}
		if err != nil {
			return e, err
		}
	}
	update := cdc.Change{Op: cdc.Update, Layout: suspectKeyLayout}
	if areDeleted {
		update.Layout = deletedKeyLayout
	}
	for _, key := range keys {
		update.After = append(update.After[:0], key...)
		if err := writer.add(0, &update); err != nil {
			return e, err
		}
	}
	err = writer.flush()
	longer := writer.tables[0].Extent
	e.File, e.Blocks, e.Changes = longer.File, longer.Blocks, longer.Changes
	return e, err
}

func isCascadedKey(layout string) bool {
	return layout == deletedKeyLayout || layout == suspectKeyLayout
}

// keyDecoder reads the key from the images of the source, and from those that AddKeys has added.
type keyDecoder struct{ cdc.Decoder }

// Append implements cdc.Decoder.
func (d keyDecoder) Append(b *plugins.Batch, layout string, image []byte) error {
	if !isCascadedKey(layout) {
		return d.Decoder.Append(b, layout, image)
	}
	return rowkey.AppendRow(b, string(image))
}
