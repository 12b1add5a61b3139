package client

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/am/tables"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// The foreign keys between replaced tables are checked when all have their new rows. A table that a retry reads again may
// refer to rows that its parent did not have in the first try. So the retry replaces the linked tables again, too. That
// doubles no row.

// hasViolatedKeys reports whether a run has failed only at its foreign keys, and whether its rows may be the cause.
func hasViolatedKeys(r *job.Result) bool {
	return r.Failure().Step == job.StepForeignKeys && r.ExitCode != job.ExitTemporary && r.ExitCode != job.ExitAuth
}

// linkedTable is a table of tableStarts.list, with its index there.
type linkedTable struct {
	index   int
	ties    []string
	hasKeys bool
}

// addLinkedTables follows checkTables in a retry. It restarts the replaced tables that are linked to one which is planned
// again. After violated keys it restarts all replaced tables that have some.
func (s *tableStarts) addLinkedTables(ctx context.Context, afterViolatedKeys bool) error {
	if s.spec.OnlySyncs() || !afterViolatedKeys && !slices.Contains(s.steps, discardTable) {
		return nil
	}
	all := make([]linkedTable, len(s.list))
	err := tableList{whole: s.openRun, tables: s.list}.each(ctx, func(ctx context.Context, i int, t *openRun) (err error) {
		all[i].index = i
		if all[i].ties, all[i].hasKeys, err = t.findTies(ctx); err != nil { // the run checks the keys in any case
			t.op.Log.Warn("the retry cannot look up the foreign keys of the table: "+err.Error(), "subject", "writer")
		}
		return ctx.Err()
	})
	if err != nil {
		return err
	}
	isReadAgain := func(t linkedTable) bool { return s.steps[t.index] == discardTable || afterViolatedKeys && t.hasKeys }
	for _, group := range tables.Groups(all, func(t linkedTable) []string { return t.ties }) {
		if !slices.ContainsFunc(group, isReadAgain) {
			continue
		}
		for _, t := range group {
			i := t.index
			if s.steps[i] != keepTable || s.runs[i] == nil {
				continue
			}
			if s.steps[i], err = s.runs[i].stepOfLinkedTable(ctx); err != nil {
				return err
			}
			if s.steps[i] != keepTable {
				s.list[i].Listed = s.touched[i].Listed // its rows get the time of the retry
			}
		}
	}
	return nil
}

// findTies returns nothing for a table that is not replaced, or that reads only an increment.
func (r *openRun) findTies(ctx context.Context) (ties []string, hasKeys bool, err error) {
	if r.specErr != nil {
		return nil, false, nil
	}
	plan, err := r.folder.PlanWithoutSplits(ctx)
	if err != nil {
		plan = nil // the keys of the target are known without it
	} else if plan.Until != "" {
		return nil, false, nil
	}
	ctx, cancel := backend.TargetDeadline(ctx, r.spec)
	defer cancel()
	writer, err := r.spec.NewWriter(r.op.Registry, r.id, plan, r.op.Log)
	if err != nil {
		return nil, false, err
	}
	defer job.Close("writer", writer, &err)
	if lister := abilities.OfWriter(writer).ReplacedKeyLister; lister != nil {
		return lister.ForeignKeysOfReplaced(ctx)
	}
	return nil, false, nil
}

// stepOfLinkedTable keeps a table whose commit must be completed, and one that would lose its repaired dirty rows.
func (r *openRun) stepOfLinkedTable(ctx context.Context) (tableStep, error) {
	progress, err := r.progress(ctx)
	if err != nil {
		return keepTable, err
	}
	if !progress.succeeded {
		if canRetry, err := r.canPlanAgain(ctx); !canRetry || err != nil {
			return keepTable, err
		}
		return discardTable, nil
	}
	wasReplayed, err := r.folder.Notebook().Has(ctx, checkpoint.NoteReplayed)
	if err != nil {
		return keepTable, err
	}
	if wasReplayed {
		r.op.Step("table %s is not replaced again, because it may have rows of weft dirty --replay; a new --run-id replaces it", r.table.Name)
		return keepTable, nil
	}
	return repeatTable, nil
}
