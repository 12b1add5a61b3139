package restart

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/plan/tables"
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

// addLinkedTables restarts the replaced tables that are linked to one which is planned again. After violated keys it
// restarts all replaced tables that have some. It follows checkTables in a retry.
func (s *tableStarts) addLinkedTables(ctx context.Context, afterViolatedKeys bool) error {
	if s.Spec.OnlySyncs() || !afterViolatedKeys && !slices.Contains(s.steps, discardTable) {
		return nil
	}
	all := make([]linkedTable, len(s.list))
	err := openrun.Tables{Whole: s.Run, List: s.list}.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) (err error) {
		all[i].index = i
		if all[i].ties, all[i].hasKeys, err = findTies(ctx, t); err != nil { // the run checks the keys in any case
			t.Op.Log.Warn("the retry cannot look up the foreign keys of the table: "+err.Error(), "subject", "writer")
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
			if s.steps[i], err = stepOfLinkedTable(ctx, s.runs[i]); err != nil {
				return err
			}
			if s.steps[i] != keepTable {
				s.list[i].Listed = s.touched[i].Listed // its rows get the time of the retry
			}
		}
	}
	return nil
}

// findTies returns the names by which foreign keys link a table to others. It returns nothing for a table that is not
// replaced, or that reads only an increment.
func findTies(ctx context.Context, r *openrun.Run) (ties []string, hasKeys bool, err error) {
	if r.SpecErr != nil {
		return nil, false, nil
	}
	plan, err := r.Folder.PlanWithoutSplits(ctx)
	if err != nil {
		plan = nil // the keys of the target are known without it
	} else if plan.Until != "" {
		return nil, false, nil
	}
	ctx, cancel := backend.TargetDeadline(ctx, r.Spec)
	defer cancel()
	writer, err := r.Spec.NewWriter(r.Op.Registry, r.ID, plan, r.Op.Log)
	if err != nil {
		return nil, false, err
	}
	defer job.Close("writer", writer, &err)
	if lister := abilities.OfWriter(writer).ReplacedKeyLister; lister != nil {
		return lister.ForeignKeysOfReplaced(ctx)
	}
	return nil, false, nil
}

// stepOfLinkedTable decides whether a linked table is replaced again. It keeps one whose commit must be completed, and one
// that would lose its repaired dirty rows.
func stepOfLinkedTable(ctx context.Context, r *openrun.Run) (tableStep, error) {
	progress, err := r.Progress(ctx)
	if err != nil {
		return keepTable, err
	}
	if !progress.Succeeded {
		if canRetry, err := canPlanAgain(ctx, r); !canRetry || err != nil {
			return keepTable, err
		}
		return discardTable, nil
	}
	wasReplayed, err := r.Folder.Notebook().Has(ctx, checkpoint.NoteReplayed)
	if err != nil {
		return keepTable, err
	}
	if wasReplayed {
		r.Op.Step("table %s is not replaced again, because it may have rows of weft dirty --replay; a new --run-id replaces it", r.Table.Name)
		return keepTable, nil
	}
	return repeatTable, nil
}
