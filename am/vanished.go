package am

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// LastSearch lets the rounds of a repeated run share a search for vanished tables. The zero value is ready.
type LastSearch struct {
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

const searchStep = "look for tables that have vanished from the source"

// retireVanished precedes the plans of all tables, because the foreign keys of a vanished table would refuse their
// deletes. Only a run that prunes depends on its success.
func (m *Master) retireVanished(ctx context.Context, list []job.Table) error {
	last, sources := cmp.Or(m.o.LastSearch, new(LastSearch)), tables.SourceNames(list)
	if time.Now().Before(last.expires) && slices.Equal(last.sources, sources) {
		m.tables.setStale(job.StaleTargets{StaleTables: last.stale})
		return nil
	}
	retire := func(ctx context.Context) error {
		began := time.Now()
		found, err := m.findVanished(ctx, list)
		if err != nil {
			return err
		}
		for _, v := range found {
			if v.IsGone {
				err = cmp.Or(err, m.asCurrent(ctx, v.Retire))
			}
		}
		if err == nil {
			expires := began.Add(max(searchInterval, searchPause*time.Since(began)))
			*last = LastSearch{expires: expires, sources: sources, stale: m.tables.staleTargets().StaleTables}
		}
		return err
	}
	if m.o.Spec.Setting.Prune {
		return retry.Insist(ctx, m.o.Log, planDeadline, searchStep, retire)
	}
	err := retry.Call(ctx, planDeadline, searchStep, retire)
	switch reason := plugins.ReasonOf(err); {
	case err == nil || ctx.Err() != nil || reason == plugins.ReasonFenced:
		return err
	case reason != plugins.ReasonAuth && reason != plugins.ReasonUnreachable: // the tables report those
		m.o.Log.Warn("the targets of vanished tables may keep their foreign keys", "subject", "tables", "err", err)
	}
	return nil
}

// findVanished also notes the tables for the result.
func (m *Master) findVanished(ctx context.Context, list []job.Table) ([]tables.Vanished, error) {
	found, err := tables.FindVanished(ctx, tables.Options(m.catalogueOptions()), list)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", searchStep, err)
	}
	m.tables.setStale(tables.StaleTargets(found, func(tables.Vanished) bool { return false }))
	if m.o.Spec.Setting.Prune {
		err = tables.RefuseMassDrop(found, list)
	}
	return found, err
}

// asCurrent changes the target, unless this master has been replaced.
func (m *Master) asCurrent(ctx context.Context, change func(context.Context) error) error {
	if err := m.confirmCurrent(ctx); err != nil {
		return err
	}
	return change(ctx)
}

// pruneVanished follows the success of all tables, so the rows of a renamed table have arrived under its new name. It
// searches again, because a table may have come back during the run.
func (m *Master) pruneVanished(ctx context.Context) error {
	mayDrop := func(t job.StaleTable) bool { return t.KeptBecause == "" }
	if !m.o.Spec.Setting.Prune || !slices.ContainsFunc(m.tables.staleTargets().StaleTables, mayDrop) {
		return nil
	}
	if m.o.LastSearch != nil {
		*m.o.LastSearch = LastSearch{}
	}
	var found []tables.Vanished
	failure := retry.Insist(ctx, m.o.Log, planDeadline, searchStep, func(ctx context.Context) (err error) {
		found, err = m.findVanished(ctx, m.tables.list.Tables)
		return err
	})
	if failure != nil {
		return failure
	}
	isDropped := map[tables.Vanished]bool{}
	for _, v := range found {
		if !v.MayDrop() {
			continue
		}
		err := retry.Insist(ctx, m.o.Log, prepareDeadline, "drop "+v.Target, func(ctx context.Context) error {
			return m.asCurrent(ctx, v.Drop)
		})
		if err == nil {
			isDropped[v] = true
			m.o.Log.Info("table dropped", "target", v.Target)
		} else if failure == nil {
			failure = fmt.Errorf("all rows are copied, but --prune cannot drop %s: %w", v.Target, err)
		}
	}
	m.tables.setStale(tables.StaleTargets(found, func(v tables.Vanished) bool { return isDropped[v] }))
	return failure
}

func (t *tableRuns) setStale(targets job.StaleTargets) { t.stale.Store(&targets) }

func (t *tableRuns) staleTargets() job.StaleTargets {
	return *cmp.Or(t.stale.Load(), new(job.StaleTargets))
}
