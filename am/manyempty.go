package am

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// refuseEmptySource ends a run that must not succeed without rows, if none of its tables has one. It precedes the first
// change of the target. If some tables cannot be read and all others are empty, it returns the first error.
func (l *manyTables) refuseEmptySource(ctx context.Context, list []job.Table) error {
	m := l.m
	hasBegun := m.stored.Prepared || m.stored.Snapshot != nil
	if !m.o.Spec.FailsOnEmpty || hasBegun || m.o.Spec.ReadsHistory(m.o.Registry) {
		return nil
	}
	var failure error
	for _, table := range list {
		hasRows, err := l.hasRows(ctx, table)
		if hasRows {
			return nil
		}
		failure = cmp.Or(failure, err)
	}
	return cmp.Or(failure, plan.NoRowsError("no table of the source has a row"))
}

func (l *manyTables) hasRows(ctx context.Context, table job.Table) (hasRows bool, _ error) {
	t, err := l.tableOf(table)
	if err != nil {
		return false, err
	}
	err = retry.Insist(ctx, t.Log, step.PlanDeadline, "look for rows in table "+table.Name, func(ctx context.Context) (err error) {
		start, err := increment.FindStart(ctx, increment.Options{Spec: t.Spec, Run: t.ID, Registry: t.Registry, Root: t.Root, Log: t.Log})
		if err != nil || start != nil && !awaitsNewRows(start, t.ID) { // the run of the table reports that
			hasRows = true
			return ctx.Err()
		}
		hasRows, err = plan.SourceHasRows(ctx, plan.Options{Spec: t.Spec, Run: t.ID, Registry: t.Registry, Start: start, Log: t.Log})
		return err
	})
	return hasRows, err
}

// awaitsNewRows is false for an old day, and for a run id that has loaded its rows before.
func awaitsNewRows(start *increment.StartPoint, run string) bool {
	hasLoaded := slices.ContainsFunc(start.History, func(n job.Increment) bool { return n.Run == run })
	return !hasLoaded && !start.NewPlan(run).Increment.IsOldDay()
}
