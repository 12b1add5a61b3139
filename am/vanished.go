package am

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// LastSearch lets the rounds of a repeated run share a search for vanished tables, and a comparison of the objects beside
// the tables. The zero value is ready.
type LastSearch struct {
	vanished lastVanished
	objects  schemacopy.Memory
}

// lastVanished is the result of a search for vanished tables.
type lastVanished struct {
	expires time.Time
	sources []string
	stale   []job.StaleTable
}

// While the run has the same tables, a search holds for searchInterval, or for searchPause times its own duration. It is
// slow in a schema with thousands of other jobs' tables.
const (
	searchInterval = time.Minute
	searchPause    = 100
)

// vanishedTables handles the targets of tables that were dropped in the source.
type vanishedTables struct {
	tables.Options
	last           *LastSearch // nil unless the run is repeated
	confirmCurrent func(context.Context) error
	answers        tables.DropAnswers
	stale          atomic.Pointer[job.StaleTargets]
}

const searchStep = "look for tables that have vanished from the source"

// retire precedes the plans of all tables, because the foreign keys of a vanished table would refuse their
// deletes. Only a run that prunes depends on its success.
func (v *vanishedTables) retire(ctx context.Context, list []job.Table) error {
	last, sources := &cmp.Or(v.last, new(LastSearch)).vanished, tables.SourceNames(list)
	if time.Now().Before(last.expires) && slices.Equal(last.sources, sources) {
		v.setStale(job.StaleTargets{StaleTables: last.stale})
		return nil
	}
	retire := func(ctx context.Context) error {
		began := time.Now()
		found, err := v.find(ctx, list)
		if err == nil {
			err = v.answers.RefuseForbidden(ctx, v.Options, found, list)
		}
		if err != nil {
			return err
		}
		for _, table := range found {
			if table.IsGone {
				err = cmp.Or(err, v.asCurrent(ctx, table.Retire))
			}
		}
		if err == nil {
			expires := began.Add(max(searchInterval, searchPause*time.Since(began)))
			*last = lastVanished{expires: expires, sources: sources, stale: v.staleTargets().StaleTables}
		}
		return err
	}
	if v.Spec.Setting.Prune {
		return retry.Insist(ctx, v.Log, step.PlanDeadline, searchStep, retire)
	}
	err := retry.Call(ctx, step.PlanDeadline, searchStep, retire)
	switch reason := plugins.ReasonOf(err); {
	case err == nil || ctx.Err() != nil || reason == plugins.ReasonFenced || question.Of(err) != nil:
		return err
	case reason != plugins.ReasonAuth && reason != plugins.ReasonUnreachable: // the tables report those
		v.Log.Warn("the targets of vanished tables may keep their foreign keys", "subject", "tables", "err", err)
	}
	return nil
}

// find searches the target, and notes the tables for the result.
func (v *vanishedTables) find(ctx context.Context, list []job.Table) ([]tables.Vanished, error) {
	found, err := tables.FindVanished(ctx, v.Options, list)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", searchStep, err)
	}
	v.setStale(tables.StaleTargets(found, func(tables.Vanished) bool { return false }))
	if v.Spec.Setting.Prune {
		err = v.answers.Refuse(ctx, v.Options, found, list)
	}
	return found, err
}

// asCurrent changes the target, unless this master has been replaced.
func (v *vanishedTables) asCurrent(ctx context.Context, change func(context.Context) error) error {
	if err := v.confirmCurrent(ctx); err != nil {
		return err
	}
	return change(ctx)
}

// prune follows the success of all tables, so the rows of a renamed table have arrived under its new name. It
// searches again, because a table may have come back during the run.
func (v *vanishedTables) prune(ctx context.Context, list []job.Table) error {
	mayDrop := func(t job.StaleTable) bool { return t.KeptBecause == "" }
	if !v.Spec.Setting.Prune || !slices.ContainsFunc(v.staleTargets().StaleTables, mayDrop) {
		return nil
	}
	if v.last != nil {
		v.last.vanished = lastVanished{}
	}
	var found []tables.Vanished
	failure := retry.Insist(ctx, v.Log, step.PlanDeadline, searchStep, func(ctx context.Context) (err error) {
		found, err = v.find(ctx, list)
		return err
	})
	if failure != nil {
		return failure
	}
	isDropped := map[tables.Vanished]bool{}
	for _, table := range found {
		if !table.MayDrop() {
			continue
		}
		err := retry.Insist(ctx, v.Log, step.PrepareDeadline, "drop "+table.Target, func(ctx context.Context) error {
			return v.asCurrent(ctx, table.Drop)
		})
		if err == nil {
			isDropped[table] = true
			v.Log.Info("table dropped", "target", table.Target)
		} else if failure == nil {
			failure = fmt.Errorf("all rows are copied, but --prune cannot drop %s: %w", table.Target, err)
		}
	}
	v.setStale(tables.StaleTargets(found, func(table tables.Vanished) bool { return isDropped[table] }))
	if failure != nil {
		return failure
	}
	if err := retry.Call(ctx, step.PrepareDeadline, "end the answer", func(ctx context.Context) error { return v.answers.End(ctx, v.Options, list) }); err != nil {
		v.Log.Warn("the answer that this run has used may let the next run pass too: "+err.Error(), "subject", "tables")
	}
	return nil
}

func (v *vanishedTables) setStale(targets job.StaleTargets) { v.stale.Store(&targets) }

func (v *vanishedTables) staleTargets() job.StaleTargets {
	return *cmp.Or(v.stale.Load(), new(job.StaleTargets))
}
