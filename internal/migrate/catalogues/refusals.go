package catalogues

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/plugins"
)

// subjects have the words with which the design of a table names a part of each kind, before the name of the part.
var subjects = map[inventory.Kind]string{inventory.Checks: "check constraint ", inventory.Keys: "index ", inventory.Indexes: "index ",
	inventory.ForeignKeys: "foreign key ", inventory.Enums: "the enum of column ", inventory.Defaults: "default of column "}

// refusalOf returns why the design of a table leaves a part out; "" if it does not say that. Each table costs some
// queries, so no further one is designed after the limit.
func (e *explainer) refusalOf(ctx context.Context, m *missing) string {
	if m.pair == nil || subjects[m.kind] == "" {
		return ""
	}
	found, isDesigned := e.findings[m.pair]
	if !isDesigned && (e.limit == 0 || e.spent < e.limit) {
		began := time.Now()
		found, _ = e.design(ctx, m.pair.Spec) // without them the part gets a general reason
		e.findings[m.pair], e.spent = found, e.spent+time.Since(began)
	}
	subject := subjects[m.kind] + m.name
	for _, f := range found {
		if f.Subject == subject && f.Detail != "" {
			return f.Detail
		}
	}
	return ""
}

// design returns what the writer of a table says about its design. It changes nothing.
func (o Options) design(ctx context.Context, one *job.Spec) (_ []plugins.Finding, err error) {
	plan := &job.Plan{Run: o.Run, HasAllRows: true}
	columns, err := o.source(one).describe(ctx)
	if err == nil {
		_, err = one.SetColumns(plan, columns)
	}
	if err != nil {
		return nil, err
	}
	reader, err := one.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	if definer := abilities.OfReader(reader).Definer; definer != nil {
		if plan.Definition, err = definer.Define(ctx); err != nil {
			return nil, err
		}
	}
	writer, err := one.NewWriter(o.Registry, o.Run, plan, nil)
	if err != nil {
		return nil, err
	}
	defer job.Close("writer", writer, &err)
	mapper := abilities.OfWriter(writer).Mapper
	if mapper == nil {
		return nil, nil
	}
	_, found, err := mapper.Map(ctx, one.WithDigits(plan.Columns))
	return found, err
}
