package sqlwrite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/jsonsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// TableReader reads the target table back.
type TableReader interface {
	plugins.Reader
	plugins.Describer
	plugins.Splitter
	// ReadTable makes it a reader of one given table.
	ReadTable(t sqlconn.Table)
}

// rereader is a plugins.RunReader over the reader of the same database.
type rereader struct {
	TableReader
	*Normalizer
	from    []plugins.Column
	convert *plugins.BatchConverter
	refused plugins.Refusals
}

var _ plugins.RunRereader = (*Writer)(nil)

var _ plugins.RereadChecker = (*Writer)(nil)

// CheckReread implements plugins.RereadChecker.
func (w *Writer) CheckReread(ctx context.Context) error {
	_, err := w.Loaded(ctx)
	return err
}

// RereadRun implements plugins.RunRereader.
func (w *Writer) RereadRun(ctx context.Context, columns []plugins.Column) (plugins.RunReader, error) {
	loaded, err := w.Loaded(ctx)
	if err != nil {
		return nil, err
	}
	t, err := w.session.DescribeTable(ctx, loaded)
	if err != nil {
		return nil, err
	}
	source, err := w.newTableReader(t.Table, columns)
	if err != nil {
		return nil, err
	}
	return Reread(ctx, source, columns, func(written plugins.Column) ReadBackForm {
		c, ok := t.Column(written.Name)
		if !ok {
			return ignoredColumn(written.Name).Form
		}
		return c.verifiedForm(written.Rules, w.Setup)
	}, w.Setup.Zone)
}

// newTableReader returns a reader of the written columns of a table.
func (w *Writer) newTableReader(t sqlconn.Table, columns []plugins.Column) (TableReader, error) {
	setup := w.Setup
	setup.Columns, setup.Dialect, setup.StartLocation, setup.Consistency = nil, plugins.DialectNative, "", ""
	setup.Transform = nil
	names := make(sqlconn.Columns, len(columns))
	for i, c := range columns {
		if names[i].Name = c.Name; c.SourceType == notWritten {
			names[i].Value = new(jsonsetting.Text("null"))
		}
	}
	newReader := w.Database.Reader
	if d, ok := w.Database.(DateTextDatabase); ok && slices.ContainsFunc(columns, sqlddl.IsDateText) {
		newReader = d.DateTextReader
	}
	r, err := newReader(names, setup)
	if err != nil {
		return nil, err
	}
	source := r.(TableReader)
	source.ReadTable(t)
	return source, nil
}

// describeReadBack returns the columns of a reader, and their converter to the written ones. It closes the reader on error.
func describeReadBack(ctx context.Context, table TableReader, columns []plugins.Column, zone *time.Location) ([]plugins.Column, *plugins.BatchConverter, error) {
	from, err := table.Describe(ctx)
	if err != nil {
		return nil, nil, errors.Join(err, table.Close())
	}
	if lister, ok := table.(sqlread.SchemaLister); ok && slices.ContainsFunc(columns, func(c plugins.Column) bool { return c.Tagged }) {
		for i, c := range columns {
			from[i].Tagged = c.Tagged
		}
		lister.Shared().Setup.Columns = from
	}
	convert, err := plugins.NewBatchConverter(from, withLimitsOf(from, columns), zone)
	if err != nil {
		return nil, nil, errors.Join(err, table.Close())
	}
	return from, convert, nil
}

// withLimitsOf returns the planned columns without the limits that a table has given up during the run.
func withLimitsOf(stored, planned []plugins.Column) []plugins.Column {
	columns := slices.Clone(planned)
	for i := range min(len(stored), len(columns)) {
		c := &columns[i]
		if (c.Kind == plugins.KindString || c.Kind == plugins.KindBytes) && sqlddl.Covers(stored[i], *c) {
			c.Length = stored[i].Length
		}
		c.Nullable = c.Nullable || stored[i].Nullable
	}
	return columns
}

// Reread returns a reader that converts the rows of table to the written columns and compares them
// in their forms. It describes the table first, and closes it on error.
func Reread(ctx context.Context, table TableReader, columns []plugins.Column, formOf func(plugins.Column) ReadBackForm, zone *time.Location) (plugins.RunReader, error) {
	from, convert, err := describeReadBack(ctx, table, columns, zone)
	if err != nil {
		return nil, err
	}
	forms := make([]ReadBackForm, len(columns))
	for i, c := range columns {
		forms[i] = formOf(c)
	}
	return &rereader{TableReader: table, Normalizer: NewNormalizer(forms), from: from, convert: convert}, nil
}

// Read implements plugins.Reader. A value that does not fit the written type is a mismatch.
func (r *rereader) Read(ctx context.Context, b *plugins.Batch) error {
	b.Reset(r.from)
	if err := r.TableReader.Read(ctx, b); err != nil {
		return err
	}
	r.refused.Reset(b.Rows)
	r.convert.Convert(b, &r.refused)
	if r.refused.Len() > 0 {
		e := r.refused.Rows()[0]
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMismatch, Op: "read the target back",
			Err: fmt.Errorf("column %s holds what was never written: %s", e.Column, e.Cause)}
	}
	return nil
}
