package iceberg

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.ComparableWriter = (*writer)(nil)

// Contents implements plugins.ComparableWriter.
func (w *writer) Contents(context.Context) (plugins.Contents, error) {
	c := plugins.Contents{Names: w.fieldNames(w.setup.Columns)}
	for i, column := range w.setup.Columns {
		if slices.Contains(w.config.Key, column.Name) {
			c.Key = append(c.Key, c.Names[i])
		}
	}
	newReader := func(setup plugins.Setup, part plugins.Part) *reader {
		config := &ReaderConfig{Address: w.config.Address}
		return &reader{table: w.services.table(&config.Address), config: config, setup: setup, part: part}
	}
	c.NewReader = func(setup plugins.Setup) (plugins.Reader, error) { return newReader(setup, w.config.part), nil }
	c.NewWholeReader = func(setup plugins.Setup) (plugins.Reader, error) { return newReader(setup, nil), nil }
	return c, nil
}

var _ rowsync.Searcher = (*reader)(nil)

// Narrow implements rowsync.Searcher. It reads only the columns of the search, in the whole table.
func (r *reader) Narrow(_ context.Context, s rowsync.Search) error {
	r.config.Column, r.part = s.Columns, nil
	return nil
}
