package tablesync

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"iter"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// noteApplied says that the operation with the changes is done, and needs its keys no more.
const noteApplied = "synced"

const deletesAtOnce = 1000

// PlanCommit returns the operations of the commit. planOwn returns the operations that the writer needs itself.
func (r *Run) PlanCommit(ctx context.Context, units iter.Seq[plugins.Manifest], planOwn func() ([]plugins.Op, error)) ([]plugins.Op, error) {
	if err := r.Confirm(ctx); err != nil {
		return nil, err
	}
	ops, err := planOwn()
	switch {
	case r == nil || err != nil:
		return ops, r.compareNextTime(ctx, err)
	case !r.isSync:
		return ops, r.addCopyRecord(ctx, ops, units)
	case r.deleter != nil:
		op, err := r.planDeletes(ctx, units)
		return slices.Insert(ops, 0, op), r.compareNextTime(ctx, err)
	}
	at := slices.IndexFunc(ops, func(op plugins.Op) bool { return op.Changes != nil })
	if at < 0 {
		return nil, contractError("an operation with Op.Changes")
	}
	if r.o.Plan.Kept != nil {
		if *ops[at].Changes, err = r.countRenewal(ctx, units); err != nil {
			return nil, err
		}
	}
	if r.info().CommitsRecord {
		if err := r.addRecord(ctx, &ops[at], units); err != nil {
			return nil, err
		}
	}
	if err := r.checkDeletes(ctx, *ops[at].Changes); err != nil {
		return nil, err
	}
	removal, err := r.planRemoval(ctx, countersOf(units))
	return append(ops, removal...), err
}

// addRecord claims and completes the record in one step.
func (r *Run) addRecord(ctx context.Context, op *plugins.Op, units iter.Seq[plugins.Manifest]) error {
	now, err := r.load(ctx)
	if err != nil {
		return err
	}
	before := now
	if err := r.claim(ctx, &now); err != nil {
		return err
	}
	if err := r.checkDay(ctx, before, *op.Changes); err != nil {
		return err
	}
	if op.Changes.Deleted == plugins.UnknownRows {
		op.Changes.Deleted = now.Rows
	}
	if err := r.complete(ctx, &now.record, units); err != nil {
		return err
	}
	now.Identity = op.Identity
	op.Record = &plugins.RecordChange{Old: now.stored.Text, New: now.text()}
	return nil
}

// addCopyRecord gives the last operation of a copy its record, if the target commits it with the rows.
func (r *Run) addCopyRecord(ctx context.Context, ops []plugins.Op, units iter.Seq[plugins.Manifest]) error {
	if info := r.info(); !info.CommitsRecord || info.ListFiles != nil || len(ops) == 0 {
		return nil
	}
	now, err := r.load(ctx)
	if err == nil && r.keepsCopy(&now) {
		now.record = r.recordOfCopy(units)
		now.HasParts = r.o.Spec.LoadsPartOfTable()
		ops[len(ops)-1].Record = &plugins.RecordChange{Old: now.stored.Text, New: now.text()}
	}
	return err
}

// planDeletes returns the operation that ends the sync into a plugins.KeyDeleter.
func (r *Run) planDeletes(ctx context.Context, units iter.Seq[plugins.Manifest]) (plugins.Op, error) {
	listed := rowsync.ForKeys(slices.Collect(units))
	if err := r.findDeletes(ctx, listed); err != nil {
		return plugins.Op{}, err
	}
	data, err := json.Marshal(listed)
	return plugins.Op{Do: rowsync.OpSync, Label: "apply the deletes to " + r.info().Name, IsLong: true, Changes: new(r.deletes.Changes), Data: data}, err
}

func (r *Run) findDeletes(ctx context.Context, units []plugins.Manifest) error {
	r.Close()
	found, err := r.compareKeys(ctx, units)
	if err == nil {
		r.deletes = &found
	}
	return err
}

// Close releases the temporary files of a commit.
func (r *Run) Close() {
	if r != nil && r.deletes != nil {
		_ = r.deletes.Close() // its files have no names
		r.deletes = nil
	}
}

// Apply does one operation of the commit. applyOwn lets the writer do it.
func (r *Run) Apply(ctx context.Context, op plugins.Op, applyOwn func(plugins.Op) error) error {
	if op.Do == opRemoveDays {
		return r.removeDays(ctx, op)
	}
	if !r.IsSync() || op.Changes == nil {
		return applyOwn(op)
	}
	var err error
	switch part, isPart := r.part(); {
	case isPart:
		err = part.apply(ctx, op, r.o.Folder.Notebook(), applyOwn)
	case r.info().CommitsRecord:
		return applyOwn(op)
	case r.deleter != nil:
		err = r.applyDeletes(ctx, op)
	default:
		err = applyOwn(op)
	}
	if err != nil {
		return r.compareNextTime(ctx, err)
	}
	return r.keys.fs.RemoveAll(ctx, r.keys.dir)
}

func (r *Run) applyDeletes(ctx context.Context, op plugins.Op) error {
	defer r.Close() // after an error the keys may be out of date
	notes := r.o.Folder.Notebook()
	if isDone, err := notes.Has(ctx, noteApplied); isDone || err != nil {
		return err
	}
	if r.deletes == nil { // another process has planned
		var units []plugins.Manifest
		if err := json.Unmarshal(op.Data, &units); err != nil {
			return err
		}
		if err := r.findDeletes(ctx, units); err != nil {
			return err
		}
	}
	err := r.deletes.EachDeleted(deletesAtOnce, func(keys []string) error {
		if err := r.Confirm(ctx); err != nil {
			return err
		}
		return deleteKeys(ctx, r.deleter, r.settings, keys)
	})
	if err != nil {
		return err
	}
	if err := r.Confirm(ctx); err != nil {
		return err
	}
	if err := notes.Add(ctx, noteApplied); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// deleteKeys deletes rows, or marks them if the job says so.
func deleteKeys(ctx context.Context, deleter plugins.KeyDeleter, s rowsync.Settings, keys []string) error {
	if s.MarkColumn() != "" {
		return deleter.MarkKeys(ctx, keys, time.Now().UTC().Truncate(time.Second))
	}
	return deleter.DeleteKeys(ctx, keys)
}

// compareNextTime follows a failure of the commit, and returns it. The same changes would fail again, as in a target that was edited.
func (r *Run) compareNextTime(ctx context.Context, failure error) error {
	if !r.ReadsOnlyChanges() || !mayComeFromRows(failure) {
		return failure
	}
	if r.reads == plugins.ReadsLoggedRows || r.info().CommitsRecord { // any other run has taken its position away
		if err := r.invalidate(ctx, "the last sync could not apply the changes"); err != nil {
			return errors.Join(failure, err)
		}
	}
	return r.withCompareHint(failure)
}
