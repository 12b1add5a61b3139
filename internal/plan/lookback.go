package plan

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// coverLateRows lets an incremental run read the rows that its position has passed, or refuses it if there are any.
func coverLateRows(ctx context.Context, o Options, plan *job.Plan, reader *abilities.Reader) error {
	if err := o.Start.RefuseFilterOfYoungRows(o.Spec, plan); err != nil {
		return err
	}
	if o.upsertKey != nil && reader.SQL == nil && reader.RangeCounter != nil {
		return o.Start.RefuseLateRows(ctx, o.Spec, reader.RangeCounter)
	}
	if o.upsertKey == nil || reader.SQL == nil {
		return nil
	}
	database := reader.SQL.Shared()
	options := increment.Options{Spec: o.Spec, Run: o.Run, Registry: o.Registry, Log: o.Log}
	if err := o.Start.KeepMovedRows(ctx, options, plan, database); err != nil {
		return err
	}
	if database.Job.IgnoresLateRows() {
		weaker.Report(o.Log, weaker.LateRows)
		return nil
	}
	if o.Start.MayLookBack() && len(o.upsertKey.columns) > 0 {
		isUnique, err := isKeyUniqueInLookBack(ctx, o, plan, reader)
		if err != nil {
			return err
		}
		isAskedFor := database.Job.LookBack != "" // the search for duplicate keys then refuses two versions of a row
		if isUnique || isAskedFor {
			l := increment.LookBack{Spec: o.Spec, Plan: plan, Database: database, MayRepeatKeys: !isUnique, IsPreview: !o.ScansKeys, Log: o.Log}
			for _, i := range o.upsertKey.columns {
				l.Key = append(l.Key, plan.Columns[i].Name)
			}
			return o.Start.ReadLateRows(ctx, l)
		}
	}
	if o.Start.CountsRangesOfUpsert() {
		weaker.Report(o.Log, weaker.NoLookBack)
	}
	return o.Start.CoverMissedRows(ctx, options, plan, database)
}

// isKeyUniqueInLookBack reports whether each row of the look-back would replace only its own copy.
func isKeyUniqueInLookBack(ctx context.Context, o Options, plan *job.Plan, reader *abilities.Reader) (bool, error) {
	key := o.upsertKey
	source, _, err := definitionOf(ctx, reader, plan)
	if err != nil {
		return false, err
	}
	if key.identifiesRows(source, plan) {
		return true, nil
	}
	column := key.plainColumn(o.Spec, plan)
	if column == "" {
		return false, nil
	}
	return o.Start.IsUniqueInLookBack(ctx, reader.SQL.Shared(), column)
}

// plainColumn returns the name of the key if that is one unchanged column of the source. Otherwise it returns "".
func (k upsertKey) plainColumn(spec *job.Spec, plan *job.Plan) string {
	if len(k.columns) != 1 {
		return ""
	}
	name := plan.Columns[k.columns[0]].Name
	source := plan.Source
	if source == nil {
		source = plan.Columns
	}
	isRead := slices.ContainsFunc(source, func(c plugins.Column) bool { return c.Name == name && c.Constant == nil })
	if !isRead || spec.Hides(name) {
		return ""
	}
	return name
}

// identifiesRows reports whether the key of an upsert is a key of the source, and no more. Only then does a row that is read
// again replace its own copy. With fewer columns it could replace a newer row. A further one may have the day of the run.
func (k upsertKey) identifiesRows(source *plugins.Definition, plan *job.Plan) bool {
	if source == nil || !sqlddl.IsUnique(source, plan.Columns, k.columns) {
		return false
	}
	for i := range k.columns {
		others := slices.Delete(slices.Clone(k.columns), i, i+1)
		if len(others) > 0 && sqlddl.IsUnique(source, plan.Columns, others) {
			return false
		}
	}
	return true
}
