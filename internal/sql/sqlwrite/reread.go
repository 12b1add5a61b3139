package sqlwrite

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// rereader is a plugins.RunReader over the reader of the same database.
type rereader struct {
	sqldb.TableReader
	*readback.Normalizer
	from    []plugins.Column
	convert *plugins.BatchConverter
	refused plugins.Refusals
}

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
	t, err := w.DB.Session().DescribeTable(ctx, loaded)
	if err != nil {
		return nil, err
	}
	ofPart, err := w.PartCondition(t, w.Config.Part())
	if err != nil {
		return nil, err
	}
	return w.rereadRows(ctx, t, ofPart, columns)
}

// rereadRows returns a reader of the rows that a condition selects. The condition may be empty.
func (w *Writer) rereadRows(ctx context.Context, t *sqldb.Table, condition string, columns []plugins.Column) (plugins.RunReader, error) {
	source, err := w.DB.NewTableReader(t.Table, columns)
	if err != nil {
		return nil, err
	}
	if condition != "" {
		source.(sqlread.SchemaLister).Shared().Job.Where = condition
	}
	return Reread(ctx, source, columns, func(written plugins.Column) readback.Form {
		c, ok := t.Column(written.Name)
		if !ok {
			return sqldb.IgnoredColumn(written.Name).Form
		}
		return c.VerifiedForm(written.Rules, w.Setup)
	}, w.Setup.Zone)
}

// Reread returns a reader that converts the rows of table to the written columns and compares them
// in their forms. It describes the table first, and closes it on error.
func Reread(ctx context.Context, table sqldb.TableReader, columns []plugins.Column, formOf func(plugins.Column) readback.Form, zone *time.Location) (plugins.RunReader, error) {
	from, convert, err := sqldb.DescribeReadBack(ctx, table, columns, zone)
	if err != nil {
		return nil, err
	}
	forms := make([]readback.Form, len(columns))
	for i, c := range columns {
		forms[i] = formOf(c)
	}
	return &rereader{TableReader: table, Normalizer: readback.NewNormalizer(forms), from: from, convert: convert}, nil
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
