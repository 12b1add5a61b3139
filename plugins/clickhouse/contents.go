package clickhouse

import (
	"context"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.ComparableWriter = (*writer)(nil)

// Contents implements plugins.ComparableWriter.
func (w *writer) Contents(context.Context) (plugins.Contents, error) {
	c := plugins.Contents{Names: w.config.Column.names(), Key: w.config.Key}
	c.NewReader = func(setup plugins.Setup) (plugins.Reader, error) {
		return newReader(&ReaderConfig{Connection: w.config.Connection, Final: true}, setup), nil
	}
	return c, nil
}

var _ rowsync.Searcher = (*reader)(nil)

// Narrow implements rowsync.Searcher.
func (r *reader) Narrow(_ context.Context, s rowsync.Search) error {
	r.config.Column, r.config.Where = s.Columns, s.Condition(identifier)
	return nil
}
