package checkpoint

import (
	"context"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// The master plans a sync again if the schema of its source has changed during the run. A kill at any step leaves the
// rest to the next master:
//
//	Outdate         puts discard.json, a copy of the plan, and then replan.json
//	Open, Reopen    find replan.json, move journals and plan to before-<n>/, and remove replan.json
//	the master      finds no plan, but discard.json. It removes the output of that plan from the target, calls
//	                ForgetDiscarded, and makes a new plan
const (
	replanName  = "replan.json"
	discardName = "discard.json"
)

// Outdate makes the next generation start without the stored plan, and without all that followed from it. plan needs no
// splits. The journal must not be used any more, except for Reopen and Close.
func (j *Journal) Outdate(ctx context.Context, plan *job.Plan) error {
	if err := j.folder.put(ctx, discardName, plan); err != nil {
		return err
	}
	if err := j.folder.checkNewest(ctx, j.generation); err != nil {
		return err
	}
	return j.folder.put(ctx, replanName, &scratch{Generation: j.generation})
}

// StartAfter is Outdate for a run whose load another run folder has continued up to a generation. The target keeps its
// output, and the next generation of this folder can fence that one.
func (j *Journal) StartAfter(ctx context.Context, generation int64) error {
	j.enter()
	defer j.leave()
	if err := j.folder.checkNewest(ctx, j.generation); err != nil {
		return err
	}
	if err := j.folder.put(ctx, replanName, &scratch{Generation: j.generation}); err != nil {
		return err
	}
	for j.skipped = j.generation; j.skipped < generation; j.skipped++ {
		if _, err := claimAfter(ctx, j.folder, "skipped", j.skipped); err != nil {
			return err
		}
	}
	return nil
}

// Reopen is Close and Open in one step, which keeps the lock of the folder. It returns ErrFenced if another master has
// claimed a generation meanwhile. No other goroutine may call Generation or PutResult while it runs.
func (j *Journal) Reopen(ctx context.Context, owner string) (*State, error) {
	j.enter()
	defer j.leave()
	return j.open(ctx, owner)
}

// Discarded returns the plan whose output may still be in the target; fs.ErrNotExist if there is none. It counts only
// while the folder has no plan.
func (f Folder) Discarded(ctx context.Context) (*job.Plan, error) {
	return get[job.Plan](ctx, f, discardName)
}

// ForgetDiscarded says that the target has no output of the discarded plan any more.
func (f Folder) ForgetDiscarded(ctx context.Context) error {
	return ignoreAbsent(f.FS.Remove(ctx, path.Join(f.Dir, discardName)))
}

func (f Folder) isOutdated(ctx context.Context) (bool, error) {
	return fsys.Exists(ctx, f.FS, path.Join(f.Dir, replanName))
}

// setOutdatedAside uses up a generation to move the state aside, if Outdate has asked for that.
func (f Folder) setOutdatedAside(ctx context.Context, generation int64) (isDone bool, _ error) {
	if generation == 1 {
		return false, nil
	}
	if isOutdated, err := f.isOutdated(ctx); err != nil || !isOutdated {
		return false, err
	}
	store := f.journalStore(generation)
	if err := store.fence(ctx); err != nil {
		return false, err
	}
	if err := f.checkNewest(ctx, generation); err != nil {
		return false, err
	}
	_, err := f.moveToBackup(ctx, store, generation, replanName)
	return err == nil, err
}
