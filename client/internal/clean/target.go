package clean

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/plugins"
)

// TargetCleaner removes what ended runs have left in their targets.
//
//	no commit plan                the writer's own Abort: what attempts left
//	no commit plan, rows stay     nothing: its checkpoints refuse a run that would double them
//	commit plan, SUCCEEDED        files that an overwrite moved away
//	commit plan of a row sync     Abort too: the next sync needs nothing of it
//	commit plan, not needed       Abort too; see canAbortCommit
//	commit plan, anything else    nothing: the commit has to be rolled forward
//
// It only searches where the run's spec and commit plan point, and only removes what has the run's
// name.
type TargetCleaner struct {
	Op      *operation.Op
	Removes bool
	// Retires says that no run will be resumed. One whose rows stay then keeps only its checkpoints.
	Retires bool
}

var _ leftovers = (*TargetCleaner)(nil)

// ErrCommitBegun is why a run must stay.
var ErrCommitBegun = errors.New("its commit has begun and not ended; weft resume ends it. If that cannot, remove its folder here and in its target by hand")

// Clean cleans the tables of a run. One unfinished commit keeps all as they are, because the run must still be resumed.
// So does one table whose rows a later run could double.
func (t *TargetCleaner) Clean(ctx context.Context, run string, folder checkpoint.Folder) ([]Item, error) {
	stored, err := backend.StoredTables(ctx, folder)
	if err != nil {
		return nil, err
	}
	whole := &openrun.Run{Op: t.Op, ID: run, Folder: folder}
	l := whole.PlainList()
	if len(stored) > 0 { // the job cannot tell, because it may be unreadable
		whole.LoadSpec(ctx)
		l = openrun.Tables{Whole: whole, List: stored}
	}
	states := make([]cleanedTable, len(l.List))
	err = l.Each(ctx, func(ctx context.Context, i int, r *openrun.Run) (err error) {
		s := &states[i]
		switch s.Progress, err = r.Progress(ctx); {
		case s.Committing && !t.canAbortCommit(ctx, r):
			return ErrCommitBegun
		case err != nil || !s.Begun || s.Succeeded || s.Committing:
			return err
		}
		if s.guardedRows, err = t.guardedRows(ctx, r); s.guardedRows != "" && !t.Retires {
			return guardedRowsError(run, s.guardedRows)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	items := make([][]Item, len(l.List))
	err = l.Each(ctx, func(ctx context.Context, i int, r *openrun.Run) (err error) {
		if !states[i].Begun {
			return nil
		}
		if r.SpecErr != nil && whole.SpecErr == nil { // the job refuses this table
			return r.SpecErr
		}
		items[i], err = t.cleanTable(ctx, r, states[i])
		for n := range items[i] {
			items[i][n].Run, items[i][n].Table = run, r.Table.Name
		}
		return err
	})
	return slices.Concat(items...), err
}

// cleanedTable is what clean has found out about a table before it removes anything. If its commit has begun, that may be aborted.
type cleanedTable struct {
	openrun.Progress
	guardedRows string
}

func (t *TargetCleaner) cleanTable(ctx context.Context, r *openrun.Run, s cleanedTable) (found []Item, err error) {
	ctx, cancel := backend.TargetDeadline(ctx, r.Spec)
	defer cancel()
	commit, err := r.Folder.Commit(ctx)
	switch {
	case s.guardedRows != "":
		found, err = t.keepCheckpoints(ctx, r)
	case errors.Is(err, fs.ErrNotExist) && s.Succeeded: // the sync has found no change, so it has staged nothing
		err = nil
	case errors.Is(err, fs.ErrNotExist), s.Committing:
		found, err = t.abort(ctx, r)
	case err != nil:
		return nil, err
	case !s.Succeeded:
		return nil, ErrCommitBegun
	default:
		found, err = t.replaced(ctx, r, commit)
	}
	exports, exportErr := t.exports(ctx, r)
	return append(found, exports...), errors.Join(err, exportErr)
}

// abort lets the writer remove what attempts of the run left.
func (t *TargetCleaner) abort(ctx context.Context, r *openrun.Run) ([]Item, error) {
	committer, closing, why, err := t.committer(ctx, r)
	if err != nil {
		return nil, err
	}
	if committer == nil {
		if !errors.Is(why, errHasNoPlan) && !errors.Is(why, errLeavesNothing) {
			r.Op.Log.Info("weft cannot look for the temporary data of a run in its target", "run", r.ID, "why", why)
		}
		return nil, nil
	}
	defer func() { _ = closing() }() // nothing was written through it
	if t.Removes {
		plan, err := r.Folder.PlanWithoutSplits(ctx)
		if err != nil {
			return nil, err
		}
		if isOwn, err := r.AbortLoad(ctx, plan); !isOwn || err != nil {
			return nil, err
		}
		if err := committer.Abort(ctx); err != nil {
			return nil, fmt.Errorf("remove what it left in its target: %w", err)
		}
	}
	if info := plugins.TargetInfoOf(committer); info.Delivery.IsDirect() && !info.Sync.IsOn { // Abort has removed no row
		return nil, nil
	}
	return []Item{{What: "output", Run: r.ID, Path: "in its target", Why: "not committed"}}, nil
}

// errHasNoPlan is for a run that had not begun, and for a repeated run, whose rounds have the plans.
var errHasNoPlan = errors.New("it has written nothing itself")

// errLeavesNothing is why there is nothing to look for in a target.
var errLeavesNothing = errors.New("its writer leaves nothing")

// committer creates the writer of a run that has a plan. If it cannot, it returns nil and the
// reason.
func (t *TargetCleaner) committer(ctx context.Context, r *openrun.Run) (_ plugins.Committer, closing func() error, why, err error) {
	plan, err := r.Folder.Plan(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, errHasNoPlan, nil
	}
	if err != nil {
		return nil, nil, nil, err
	}
	if r.LoadSpec(ctx); r.SpecErr != nil {
		return nil, nil, r.SpecErr, nil
	}
	writer, err := r.Spec.NewWriter(r.Op.Registry, r.ID, plan, r.Op.Log)
	if err != nil {
		return nil, nil, nil, err
	}
	committer := abilities.OfWriter(writer).Committer
	if committer == nil {
		return nil, nil, errLeavesNothing, writer.Close()
	}
	return committer, writer.Close, nil, nil
}

// replaced removes the files that an overwrite moved away.
func (t *TargetCleaner) replaced(ctx context.Context, r *openrun.Run, commit *checkpoint.Commit) (items []Item, err error) {
	committer, closing, why, err := t.committer(ctx, r)
	if err != nil {
		return nil, err
	}
	if committer == nil {
		if !errors.Is(why, errLeavesNothing) {
			err = fmt.Errorf("look for replaced files: %s", why)
		}
		return nil, err
	}
	defer func() { err = errors.Join(err, closing()) }()
	target := abilities.OfWriter(committer).Cleaner
	if target == nil {
		return nil, nil
	}
	found, err := target.Leftovers(ctx, commit.Ops)
	if err != nil {
		return nil, fmt.Errorf("look for replaced files: %w", err)
	}
	if t.Removes {
		if err := target.Clean(ctx, commit.Ops); err != nil {
			return nil, fmt.Errorf("remove replaced files: %w", err)
		}
	}
	for _, l := range found {
		items = append(items, newCleanItem(time.Now(), "replaced", r.ID, l.Path, fsys.Usage{Files: l.Files, Bytes: l.Bytes, Changed: l.Changed}))
	}
	return items, nil
}

// exports removes the copies of its rows that the source has made for a run.
func (t *TargetCleaner) exports(ctx context.Context, r *openrun.Run) (items []Item, _ error) {
	places, err := r.Folder.Exports(ctx)
	if len(places) == 0 {
		return nil, err
	}
	if r.LoadSpec(ctx); r.SpecErr != nil {
		return nil, fmt.Errorf("look for its export: %w", r.SpecErr)
	}
	reader, err := r.Spec.NewReader(r.Op.Registry, r.ID, nil, r.Op.Log)
	if err != nil {
		return nil, err
	}
	defer reader.Close() // it was never opened
	source := abilities.OfReader(reader).Exporter
	if source == nil { // the run was started again with another reader
		r.Op.Log.Warn("the exports of the run are not looked for", "run", r.ID, "places", places)
		return nil, nil
	}
	for _, place := range places {
		found, err := source.Exported(ctx, place)
		if err == nil && t.Removes {
			err = source.RemoveExport(ctx, place)
		}
		if err != nil {
			return items, fmt.Errorf("remove its export: %w", err)
		}
		for _, l := range found {
			items = append(items, newCleanItem(time.Now(), "export", r.ID, l.Path, fsys.Usage{Files: l.Files, Bytes: l.Bytes, Changed: l.Changed}))
		}
	}
	return items, nil
}
