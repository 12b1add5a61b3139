package am

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseSecondAppend ends a new run that would add the tables again which a failed run has completed. It precedes the first
// change of the target, so that the failed run can still be resumed.
func (l *manyTables) refuseSecondAppend(ctx context.Context, list []job.Table) error {
	if spec := l.m.o.Spec; spec.Setting.RequireEmptyTarget || spec.OnlySyncs() {
		return nil
	}
	var answers sync.Map // by the run id, because most tables ask about the same run
	isIncomplete := func(ctx context.Context, load *ledger.Load) (bool, error) {
		run := job.WithoutTableRuns(load.Run)
		if answer, isKnown := answers.Load(run); isKnown {
			return answer.(bool), nil
		}
		answer, err := l.isIncomplete(ctx, list, load)
		if err == nil {
			answers.Store(run, answer)
		}
		return answer, err
	}
	return parallel.Each(ctx, tablesAhead, list, func(ctx context.Context, _ int, table job.Table) error {
		if !l.addsWholeSource(table) {
			return nil
		}
		var refusal error
		err := retry.Insist(ctx, l.m.o.Log, step.PrepareDeadline, "read the ledger of table "+table.Name, func(ctx context.Context) error {
			return l.withLedger(ctx, table, func(t *jobledger.Target) error {
				t.IsRunIncomplete = isIncomplete
				request := t.RequestToAppend()
				v, err := t.DecideNow(ctx, request)
				if err == nil && v.Action == ledger.Refuse {
					refusal = fmt.Errorf("table %s: %w", table.Name, jobledger.Refusal(request, v))
				}
				return err
			})
		})
		if reason := plugins.ReasonOf(err); reason == plugins.ReasonUnreachable || reason == plugins.ReasonAuth {
			return err
		}
		return refusal // the run of the table opens the same ledger, and reports any other error
	})
}

// isIncomplete reports whether the run of a committed table has not succeeded as a whole. The ledger counts more than a
// failure in the run folder, because another machine may have completed the run.
func (l *manyTables) isIncomplete(ctx context.Context, list []job.Table, load *ledger.Load) (isIncomplete bool, _ error) {
	if result, err := l.m.o.Root.Run(job.WithoutTableRuns(load.Run)).Result(ctx); err == nil {
		if result.State == job.StateSucceeded {
			return false, nil
		}
		isIncomplete = true
	}
	first := slices.IndexFunc(list, func(t job.Table) bool { return t.Name == load.FirstTable })
	if first < 0 {
		return isIncomplete, nil
	}
	err := l.withLedger(ctx, list[first], func(t *jobledger.Target) error {
		hasSucceeded, isKnown, err := t.FindRunSuccess(ctx, load)
		if isKnown {
			isIncomplete = !hasSucceeded
		}
		return err
	})
	return isIncomplete, err
}
