package am

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// errDropped says that a table needs no result, because the source has lost it.
var errDropped = errors.New("the table was dropped in the source")

// wasDropped reports whether a table of a sync has failed because it was dropped or renamed in the source during the
// run. The job then no longer selects it. Its target is treated as the next run would treat it.
func (l *manyTables) wasDropped(ctx context.Context, t *tableRun, final sched.Finish) bool {
	if final.Failure.Reason != plugins.ReasonNotFound || !t.run.MayBeOutdated(final) || t.run.Plan() != nil {
		return false
	}
	list, err := tables.List(ctx, l.catalog)
	if err != nil || slices.ContainsFunc(list, func(other job.Table) bool { return other.Name == t.run.Spec.TableName() }) {
		return false
	}
	select {
	case l.searching <- struct{}{}:
		defer func() { <-l.searching }()
	case <-ctx.Done():
		return false
	}
	if err := l.vanished.retire(ctx, list); err != nil {
		return false
	}
	t.run.Log.Warn("the table was dropped or renamed in the source during the run", "subject", "tables", "hint", "its target keeps its rows")
	return true
}
