package clickhouse

import (
	"cmp"
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.ComparableWriter = (*writer)(nil)

// Contents implements plugins.ComparableWriter.
func (w *writer) Contents(ctx context.Context) (plugins.Contents, error) {
	c := plugins.Contents{Names: w.config.Column.names(), Key: w.config.Key}
	var inPart string
	if len(w.config.part) > 0 {
		t, err := w.existingTable(ctx, w.Table, plugins.ReasonNotFound)
		if err != nil {
			return c, err
		}
		if inPart, err = w.partCondition(w.config.part, t.columns); err != nil {
			return c, err
		}
	}
	c.NewReader = func(setup plugins.Setup) (plugins.Reader, error) {
		return newReader(&ReaderConfig{Connection: w.config.Connection, Where: inPart, Final: true}, setup), nil
	}
	c.NewWholeReader = func(setup plugins.Setup) (plugins.Reader, error) {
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

var _ rowsync.ZonedReader = (*reader)(nil)

// ColumnZones implements rowsync.ZonedReader.
func (r *reader) ColumnZones(ctx context.Context) (map[string]*time.Location, error) {
	columns, err := r.describe(ctx, r.from())
	zones := map[string]*time.Location{}
	for _, c := range columns {
		t, err := r.typeOf(c)
		if err != nil { // such a column is not read
			continue
		}
		element, _ := t.element()
		if value := cmp.Or(element, t); value.layout == timeLayout {
			zones[c.name] = value.zone
		}
	}
	return zones, err
}
