package elasticsearch

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.ComparableWriter = (*writer)(nil)

// Contents implements plugins.ComparableWriter.
func (w *writer) Contents(ctx context.Context) (c plugins.Contents, _ error) {
	l, err := w.newLayout(w.setup.Columns)
	if err != nil {
		return c, err
	}
	config := &ReaderConfig{Connection: w.config.Connection, Index: Names{w.config.name.wildcard()}}
	if w.switchesAlias { // a later run may have deleted the index of this one
		config.Index = Names{w.jobIndex}
	}
	lister := newReader(config, w.setup)
	indices, err := lister.sources(ctx)
	if err := errors.Join(err, lister.Close()); err != nil {
		return c, err
	}
	if err := w.chooseLists(ctx, l, w.setup.Columns, indices[0]); err != nil {
		return c, err
	}
	columns := slices.Clone(w.setup.Columns)
	for i, spec := range l.columns {
		if spec.role() != "" || l.isField(i) {
			columns[i] = w.mapColumn(new(fault.Findings), "", spec, columns[i], indices[0].field(spec.Name))
		}
	}
	if columns, err = w.readBackColumns(l, columns); err != nil {
		return c, err
	}
	for _, column := range columns {
		c.Names = append(c.Names, column.Name)
	}
	for _, part := range l.id {
		if part.column >= 0 {
			c.Key = append(c.Key, c.Names[part.column])
		}
	}
	c.NewReader = func(setup plugins.Setup) (plugins.Reader, error) {
		setup.Columns = columns
		return contentsReader{newReader(config, setup)}, nil
	}
	return c, nil
}

// contentsReader reads the fields that a job writes, also those that the mapping lacks.
type contentsReader struct{ *reader }

// Describe implements plugins.Describer.
func (r contentsReader) Describe(context.Context) ([]plugins.Column, error) {
	return slices.Clone(r.setup.Columns), nil
}

var _ rowsync.Searcher = contentsReader{}

// Narrow implements rowsync.Searcher. It refreshes the index, because a killed stream may have left rows that no search sees.
func (r contentsReader) Narrow(ctx context.Context, s rowsync.Search) error {
	var columns []plugins.Column
	for _, name := range s.Columns {
		columns = append(columns, r.setup.Columns[slices.IndexFunc(r.setup.Columns, func(c plugins.Column) bool { return c.Name == name })])
	}
	r.setup.Columns = columns
	return r.client.refresh(ctx, r.config.Index[0])
}
