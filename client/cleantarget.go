package client

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// targetCleaner removes what ended runs have left in their targets.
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
type targetCleaner struct {
	op  *operation
	yes bool
	// retires says that no run will be resumed. One whose rows stay then keeps only its checkpoints.
	retires bool
}

var _ leftovers = (*targetCleaner)(nil)

// errCommitBegun is why a run must stay.
var errCommitBegun = errors.New("its commit has begun and not ended; weft resume ends it. If that cannot, remove its folder here and in its target by hand")

// clean cleans the tables of a run. One unfinished commit keeps all as they are, because the run must still be resumed.
// So does one table whose rows a later run could double.
func (t *targetCleaner) clean(ctx context.Context, run string, folder checkpoint.Folder) ([]CleanItem, error) {
	stored, err := backend.StoredTables(ctx, folder)
	if err != nil {
		return nil, err
	}
	whole := &openRun{op: t.op, id: run, folder: folder}
	l := whole.plainList()
	if len(stored) > 0 { // the job cannot tell, because it may be unreadable
		whole.loadSpec(ctx)
		l = tableList{whole: whole, tables: stored}
	}
	states := make([]cleanedTable, len(l.tables))
	err = l.each(ctx, func(ctx context.Context, i int, r *openRun) (err error) {
		s := &states[i]
		switch s.tableProgress, err = r.progress(ctx); {
		case s.committing && !t.canAbortCommit(ctx, r):
			return errCommitBegun
		case err != nil || !s.begun || s.succeeded || s.committing:
			return err
		}
		if s.guardedRows, err = t.guardedRows(ctx, r); s.guardedRows != "" && !t.retires {
			return guardedRowsError(run, s.guardedRows)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	items := make([][]CleanItem, len(l.tables))
	err = l.each(ctx, func(ctx context.Context, i int, r *openRun) (err error) {
		if !states[i].begun {
			return nil
		}
		if r.specErr != nil && whole.specErr == nil { // the job refuses this table
			return r.specErr
		}
		items[i], err = t.cleanTable(ctx, r, states[i])
		for n := range items[i] {
			items[i][n].Run, items[i][n].Table = run, r.table.Name
		}
		return err
	})
	return slices.Concat(items...), err
}

// cleanedTable is what clean has found out about a table before it removes anything. If its commit has begun, that may be aborted.
type cleanedTable struct {
	tableProgress
	guardedRows string
}

func (t *targetCleaner) cleanTable(ctx context.Context, r *openRun, s cleanedTable) (found []CleanItem, err error) {
	ctx, cancel := backend.TargetDeadline(ctx, r.spec)
	defer cancel()
	commit, err := r.folder.Commit(ctx)
	switch {
	case s.guardedRows != "":
		found, err = t.keepCheckpoints(ctx, r)
	case errors.Is(err, fs.ErrNotExist) && s.succeeded: // the sync has found no change, so it has staged nothing
		err = nil
	case errors.Is(err, fs.ErrNotExist), s.committing:
		found, err = t.abort(ctx, r)
	case err != nil:
		return nil, err
	case !s.succeeded:
		return nil, errCommitBegun
	default:
		found, err = t.replaced(ctx, r, commit)
	}
	exports, exportErr := t.exports(ctx, r)
	return append(found, exports...), errors.Join(err, exportErr)
}

// syncsRows reports whether the run has the commit plan of a sync that the next one does not need.
func (r *openRun) syncsRows(ctx context.Context) bool {
	commit, err := r.folder.Commit(ctx)
	return err == nil && slices.ContainsFunc(commit.Ops, func(op plugins.Op) bool { return op.Do == rowsync.OpSync })
}

// abort lets the writer remove what attempts of the run left.
func (t *targetCleaner) abort(ctx context.Context, r *openRun) ([]CleanItem, error) {
	committer, closing, why, err := t.committer(ctx, r)
	if err != nil {
		return nil, err
	}
	if committer == nil {
		if !errors.Is(why, errHasNoPlan) && !errors.Is(why, errLeavesNothing) {
			r.op.Log.Info("weft cannot look for the temporary data of a run in its target", "run", r.id, "why", why)
		}
		return nil, nil
	}
	defer func() { _ = closing() }() // nothing was written through it
	if t.yes {
		plan, err := r.folder.PlanWithoutSplits(ctx)
		if err != nil {
			return nil, err
		}
		if isOwn, err := r.abortLoad(ctx, plan); !isOwn || err != nil {
			return nil, err
		}
		if err := committer.Abort(ctx); err != nil {
			return nil, fmt.Errorf("remove what it left in its target: %w", err)
		}
	}
	if info := plugins.TargetInfoOf(committer); info.Delivery.IsDirect() && !info.Sync.IsOn { // Abort has removed no row
		return nil, nil
	}
	return []CleanItem{{What: "output", Run: r.id, Path: "in its target", Why: "not committed"}}, nil
}

// errHasNoPlan is for a run that had not begun, and for a repeated run, whose rounds have the plans.
var errHasNoPlan = errors.New("it has written nothing itself")

// errLeavesNothing is why there is nothing to look for in a target.
var errLeavesNothing = errors.New("its writer leaves nothing")

// committer creates the writer of a run that has a plan. If it cannot, it returns nil and the
// reason.
func (t *targetCleaner) committer(ctx context.Context, r *openRun) (_ plugins.Committer, closing func() error, why, err error) {
	plan, err := r.folder.Plan(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, errHasNoPlan, nil
	}
	if err != nil {
		return nil, nil, nil, err
	}
	if r.loadSpec(ctx); r.specErr != nil {
		return nil, nil, r.specErr, nil
	}
	writer, err := r.spec.NewWriter(r.op.Registry, r.id, plan, r.op.Log)
	if err != nil {
		return nil, nil, nil, err
	}
	committer := abilities.OfWriter(writer).Committer
	if committer == nil {
		return nil, nil, errLeavesNothing, writer.Close()
	}
	return committer, writer.Close, nil, nil
}

// loadSpec sets spec or specErr, unless one is set.
func (r *openRun) loadSpec(ctx context.Context) {
	if r.spec == nil && r.specErr == nil {
		r.spec, r.specErr = r.op.CurrentSpec(ctx, r.folder, r.id)
	}
}

// replaced removes the files that an overwrite moved away.
func (t *targetCleaner) replaced(ctx context.Context, r *openRun, commit *checkpoint.Commit) (items []CleanItem, err error) {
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
	if t.yes {
		if err := target.Clean(ctx, commit.Ops); err != nil {
			return nil, fmt.Errorf("remove replaced files: %w", err)
		}
	}
	for _, l := range found {
		items = append(items, newCleanItem(time.Now(), "replaced", r.id, l.Path, fsys.Usage{Files: l.Files, Bytes: l.Bytes, Changed: l.Changed}))
	}
	return items, nil
}

// exports removes the copies of its rows that the source has made for a run.
func (t *targetCleaner) exports(ctx context.Context, r *openRun) (items []CleanItem, _ error) {
	places, err := r.folder.Exports(ctx)
	if len(places) == 0 {
		return nil, err
	}
	if r.loadSpec(ctx); r.specErr != nil {
		return nil, fmt.Errorf("look for its export: %w", r.specErr)
	}
	reader, err := r.spec.NewReader(r.op.Registry, r.id, nil, r.op.Log)
	if err != nil {
		return nil, err
	}
	defer reader.Close() // it was never opened
	source := abilities.OfReader(reader).Exporter
	if source == nil { // the run was started again with another reader
		r.op.Log.Warn("the exports of the run are not looked for", "run", r.id, "places", places)
		return nil, nil
	}
	for _, place := range places {
		found, err := source.Exported(ctx, place)
		if err == nil && t.yes {
			err = source.RemoveExport(ctx, place)
		}
		if err != nil {
			return items, fmt.Errorf("remove its export: %w", err)
		}
		for _, l := range found {
			items = append(items, newCleanItem(time.Now(), "export", r.id, l.Path, fsys.Usage{Files: l.Files, Bytes: l.Bytes, Changed: l.Changed}))
		}
	}
	return items, nil
}
