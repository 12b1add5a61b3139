package catalogues

import (
	"cmp"
	"context"
	"io"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform/hiddenvalues"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// indexedValues limits the hidden values that are kept in memory. Their columns share it.
	indexedValues = 2_000_000
	// comparedBytes is the length after which a value is cut.
	comparedBytes = 1024
)

// holder is a table with some of its columns.
type holder struct {
	table   job.Table
	columns []plugins.Column
}

// indexValues reads hidden columns. origins names each column of the index, as TABLE.COLUMN. The index is also returned with an
// error, and then lacks the tables that could not be read.
func (o Options) indexValues(ctx context.Context, hidden []holder) (_ *hiddenvalues.Index, origins []string, failure error) {
	for _, h := range hidden {
		for _, c := range h.columns {
			origins = append(origins, h.table.Name+"."+c.Name)
		}
	}
	index, first := hiddenvalues.NewIndex(), 0
	for _, h := range hidden {
		err := o.readValues(ctx, h, indexedValues/max(len(origins), 1), func(column int, value string) { index.Add(first+column, value) })
		if mayPass(err) {
			return index, origins, err
		}
		first, failure = first+len(h.columns), cmp.Or(failure, err)
	}
	return index, origins, failure
}

// compareWith returns a comparison for each shown column, also with an error.
func (o Options) compareWith(ctx context.Context, index *hiddenvalues.Index, shown holder, rows int) ([]*hiddenvalues.Comparison, error) {
	comparisons := make([]*hiddenvalues.Comparison, len(shown.columns))
	for i := range comparisons {
		comparisons[i] = index.Compare()
	}
	return comparisons, o.readValues(ctx, shown, rows, func(column int, value string) { comparisons[column].AddShown(value) })
}

// readValues passes the values in the first rows of a table to add. It ignores the job's condition.
func (o Options) readValues(ctx context.Context, h holder, rows int, add func(column int, value string)) (err error) {
	one, err := o.Spec.ForTable(h.table)
	if err != nil || len(h.columns) == 0 {
		return err
	}
	reader, err := one.NewPlainReader(ctx, o.Registry, o.Run, h.columns)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	splits, _, err := abilities.OfReader(reader).RowSelector.SelectRows(ctx, plugins.RowSelection{}) // NewPlainReader promises one
	if err != nil {
		return err
	}
	b := plugins.NewBatch(h.columns)
	var text []byte
	for _, split := range splits {
		for err = reader.Open(ctx, split, ""); err == nil; {
			b.Reset(h.columns)
			err = reader.Read(ctx, b)
			for row := 0; err == nil && row < b.Rows; row++ {
				for i := range b.Columns {
					if v := &b.Columns[i]; !v.IsNull(row) {
						text = plugins.AppendText(text[:0], v, row, plugins.AnyScale)
						add(i, string(text[:min(len(text), comparedBytes)]))
					}
				}
				if rows--; rows == 0 {
					return nil
				}
			}
		}
		if err != io.EOF {
			return err
		}
	}
	return nil
}
