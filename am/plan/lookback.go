package plan

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/weaker"
)

// coverLateRows lets an incremental run read the rows that its position has passed, or refuses it if there are any.
func coverLateRows(ctx context.Context, o Options, plan *job.Plan, reader *abilities.Reader) error {
	switch {
	case o.upsertKey == nil || reader.SQL == nil:
		return nil
	case reader.SQL.Shared().Job.IgnoresLateRows():
		weaker.Report(o.Log, weaker.LateRows)
		return nil
	case o.Start.MayLookBack() && o.upsertKey.identifiesRows(ctx, reader, plan):
		return o.Start.LookBack(ctx, o.Spec, plan, reader.SQL.Shared())
	}
	return o.Start.RefuseMissedRows(ctx, o.Spec, reader.SQL.Shared())
}

// identifiesRows reports whether the key of an upsert is a key of the source, and no more. Only then does a row that is read
// again replace its own copy. With fewer columns it could replace a newer row. A further one may have the day of the run.
func (k upsertKey) identifiesRows(ctx context.Context, reader *abilities.Reader, plan *job.Plan) bool {
	if len(k.columns) == 0 {
		return false
	}
	source, _ := definitionOf(ctx, reader, plan)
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
