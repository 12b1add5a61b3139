package history

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// oldReader is a Reader whose rows have an OldLayout. Its position is the seq of the last row.
type oldReader struct {
	*Reader
	layout OldLayout
	table  plugins.Table
	setup  plugins.Setup

	fields []oldField
	row    oldRow
}

// NewOldReader is NewReader for a job with a binlogreader. Outside of a run it delivers no rows.
func NewOldReader(newReader func(plugins.Setup) (plugins.Reader, error), setup plugins.Setup, spool changelog.Spool, plan *changelog.HistoryPlan, layout OldLayout, table plugins.Table) (plugins.Reader, error) {
	r := &oldReader{layout: layout, table: table, setup: setup}
	setup.Columns = nil // they are fields, and not those of the table
	history, err := NewReader(newReader, setup, spool, cmp.Or(plan, new(changelog.HistoryPlan)))
	if err != nil {
		return nil, err
	}
	r.Reader = history.(*Reader)
	return r, nil
}

func (r *oldReader) findFields(ctx context.Context) (unknown []string, err error) {
	if r.columns, err = r.inner.Describe(ctx); err == nil {
		r.fields, unknown, err = r.layout.fieldsOf(r.table, r.columns)
	}
	return unknown, err
}

// Describe implements plugins.Describer.
func (r *oldReader) Describe(ctx context.Context) (columns []plugins.Column, _ error) {
	unknown, err := r.findFields(ctx)
	if len(unknown) > 0 {
		r.setup.Log.Warn("these columns of the writer get NULL, because the changes have no such fields: "+strings.Join(unknown, ", "), "subject", "reader")
	}
	for _, f := range r.fields {
		columns = append(columns, f.Column)
	}
	return columns, err
}

// Define implements plugins.Definer. The rows are not those of the table.
func (r *oldReader) Define(context.Context) (*plugins.Definition, error) { return nil, nil }

// Open implements plugins.Reader.
func (r *oldReader) Open(ctx context.Context, split plugins.Split, from plugins.Position) error {
	if _, err := r.findFields(ctx); err != nil {
		return err
	}
	if r.layout.Fields == nil { // the table may have got a column since
		r.fields = slices.DeleteFunc(r.fields, func(f oldField) bool {
			return !slices.ContainsFunc(r.setup.Columns, func(c plugins.Column) bool { return c.Name == f.Name })
		})
	}
	if !slices.EqualFunc(r.fields, r.setup.Columns, func(f oldField, c plugins.Column) bool { return f.Kind == c.Kind }) {
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Hint: OldGapHint, Err: errors.New("the columns of the table have changed during the run")}
	}
	r.row.before, r.row.after = plugins.NewBatch(r.columns), plugins.NewBatch(r.columns)
	r.row.Change = nil
	return r.Reader.Open(ctx, split, from)
}

// Read implements plugins.Reader.
func (r *oldReader) Read(ctx context.Context, b *plugins.Batch) (err error) {
	if r.changes == nil {
		return errors.New("read: no split is open")
	}
	for err == nil && !b.Full() {
		if r.row.Change != nil && r.row.kind == updateBefore {
			err = r.add(b, "UPDATE_AFTER", r.row.seq+1, nil, r.row.After)
		} else if r.row.Change, err = r.changes.cursor.Next(ctx); err == nil {
			err = r.addChange(b)
		}
	}
	return r.changes.endBatch(b, err, remedy.Hint(OldGapHint))
}

const updateBefore = "UPDATE_BEFORE"

// addChange adds the first row of a change.
func (r *oldReader) addChange(b *plugins.Batch) error {
	c := r.row.Change
	seq := r.plan.SeqOf(c)
	if c.Op == cdc.Update && r.layout.IsSplit {
		return r.add(b, updateBefore, seq, c.Before, nil)
	}
	return r.add(b, strings.ToUpper(opNames[c.Op]), seq, c.Before, c.After)
}

func (r *oldReader) add(b *plugins.Batch, kind string, seq int64, before, after []byte) error {
	row, size := &r.row, len(before)+len(after)
	if row.kind, row.seq = kind, seq; seq <= r.changes.last {
		return nil
	}
	r.changes.last = seq
	if row.Op == cdc.Truncate {
		r.setup.Log.Warn("the table was truncated, for which a binlogreader has no row", "subject", "reader")
	}
	if row.Op == cdc.Truncate || r.layout.Ops != nil && !slices.Contains(r.layout.Ops, opNames[row.Op]) {
		b.Filtered++
		return nil
	}
	if err := cmp.Or(r.decode(row.before, before), r.decode(row.after, after)); err != nil {
		return err
	}
	if refused := slices.Concat(row.before.Refused, row.after.Refused); len(refused) > 0 {
		b.Refuse(refused[0], size)
		return nil
	}
	for i, f := range r.fields {
		f.appendTo(&b.Columns[i], row)
	}
	b.EndRow(size)
	return nil
}

func (r *oldReader) decode(into *plugins.Batch, image []byte) error {
	if into.Reset(r.columns); len(image) == 0 {
		return nil
	}
	return r.changes.decoder.Append(into, r.row.Layout, image)
}
