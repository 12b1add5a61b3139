package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// scratchName marks an unfinished start from scratch. It blocks all other use of the folder.
const scratchName = "scratch.json"

// scratch is the content of scratchName.
type scratch struct {
	Generation int64 `json:"generation"`
}

// Errors of StartOver; test with errors.Is.
var (
	// ErrHalfway: a start from scratch was interrupted.
	ErrHalfway error = (&plugins.Error{Class: plugins.Fatal, Reason: job.ReasonCheckpoint, Err: errors.New("a start from scratch was interrupted")}).
			WithAdvice(remedy.Hint("%s completes it", remedy.FromScratch.Of(remedy.AnyRun)))
	// ErrCommitBegun: the commit has begun and cannot be rolled back.
	ErrCommitBegun error = (&plugins.Error{Class: plugins.Fatal, Reason: job.ReasonCheckpoint, Err: errors.New("its commit has begun")}).
			WithAdvice(remedy.Hint("%s; %s completes the commit; a new %s starts a new run",
			remedy.NothingChanged, remedy.Resume.Of(remedy.AnyRun), remedy.RunID))
)

// StartOver restarts a run under the same id. forget removes its data from the target. The
// state in the run folder is moved to a backup folder. Generation numbers continue. The
// steps are:
//
//	lock, claim and fence, as Open does       earlier generations cannot write
//	refuse if commit.json is there            ErrCommitBegun
//	put scratch.json                          now only StartOver can use the folder
//	forget(generation)                        the target
//	move to before-<n>/                       journals (newest first), plan, result, dirty rows
//	remove scratch.json
//
// It returns the name of the backup folder. After a crash, StartOver must be called again
// before the run can continue.
func StartOver(ctx context.Context, f Folder, owner string, forget func(ctx context.Context, generation int64) error) (backup string, err error) {
	return restart(ctx, f, owner, f.checkUncommitted, forget)
}

// GiveUpCommit is like StartOver, but also gives up a commit that has begun. The next plan must repair what that commit
// has left: a sync finds the rows that still differ, and an overwrite replaces them all.
func GiveUpCommit(ctx context.Context, f Folder, owner string, forget func(ctx context.Context, generation int64) error) (backup string, err error) {
	return restart(ctx, f, owner, func(context.Context) error { return nil }, forget)
}

// ErrNotSucceeded: only a run that has succeeded is run again.
var ErrNotSucceeded = errors.New("the run has not succeeded")

// StartAgain is like StartOver, but leaves the target unchanged. It returns ErrNotSucceeded
// unless the run has succeeded.
func StartAgain(ctx context.Context, f Folder, owner string) (backup string, err error) {
	return restart(ctx, f, owner, f.checkSucceeded, func(context.Context, int64) error { return nil })
}

// restart restarts a run if allowed returns nil.
func restart(ctx context.Context, f Folder, owner string, allowed func(context.Context) error,
	forget func(ctx context.Context, generation int64) error) (backup string, err error) {
	held, _, err := fsys.Lock(ctx, f.FS, f.Dir)
	if err != nil {
		return "", fmt.Errorf("lock run folder: %w", err)
	}
	if held != nil {
		defer func() { err = errors.Join(err, held.Close()) }()
	}
	if err := f.CheckFormat(ctx); err != nil {
		return "", err
	}
	if err := allowed(ctx); err != nil {
		return "", err
	}
	generation, err := claim(ctx, f, owner)
	if err != nil {
		return "", err
	}
	store := f.journalStore(generation)
	if err := store.fence(ctx); err != nil {
		return "", err
	}
	if err := f.checkNewest(ctx, generation); err != nil {
		return "", err
	}
	if err := allowed(ctx); err != nil { // a predecessor could write until it was fenced
		return "", err
	}
	if err := f.put(ctx, scratchName, &scratch{Generation: generation}); err != nil {
		return "", err
	}
	if err := forget(ctx, generation); err != nil {
		return "", err
	}
	return f.moveToBackup(ctx, store, generation, scratchName)
}

// checkUncommitted refuses a folder with a commit plan, unless an interrupted GiveUpCommit has begun to remove its output.
func (f Folder) checkUncommitted(ctx context.Context) error {
	if errors.Is(f.refuseHalfway(ctx), ErrHalfway) {
		return nil
	}
	switch _, err := f.Commit(ctx); {
	case err == nil, errors.Is(err, ErrCorrupt):
		return fmt.Errorf("run folder %s: %w", f.Dir, ErrCommitBegun)
	case !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("look for a commit plan: %w", err)
	}
	return nil
}

// checkSucceeded refuses a folder whose run has not succeeded.
func (f Folder) checkSucceeded(ctx context.Context) error {
	result, err := f.Result(ctx)
	if errors.Is(err, fs.ErrNotExist) || err == nil && result.State != job.StateSucceeded {
		return ErrNotSucceeded
	}
	return err
}

// moveToBackup moves the state of the run aside, and then removes the file that has announced it.
func (f Folder) moveToBackup(ctx context.Context, store journalStore, generation int64, marker string) (string, error) {
	backup := path.Join(f.Dir, backups.Name(generation))
	err := f.FS.Mkdir(ctx, backup, dirPerm)
	if err == nil {
		err = store.setAside(ctx, backup)
	}
	if err != nil {
		return "", fmt.Errorf("set the earlier state aside: %w", err)
	}
	if err := f.FS.Remove(ctx, path.Join(f.Dir, marker)); err != nil {
		return "", fmt.Errorf("end the start from scratch: %w", err)
	}
	return backup, nil
}

// backupEntries lists the entries to move to the backup folder: journals, newest first, then the
// rest. The result is last, so that an interrupted restart still sees that the run
// succeeded. The spec, the key, the claims and the submissions stay.
func backupEntries(entries []fsys.Info) []string {
	var journals, others, result []string
	for _, e := range entries {
		_, fenced := fencedJournals.Number(e.Name)
		_, living := liveJournals.Number(e.Name)
		switch {
		case fenced || living:
			journals = append(journals, e.Name)
		case e.Name == planName, e.Name == tableListName, e.Name == commitName, e.Name == dirtyName, e.Name == masterName, e.Name == notesName,
			e.Name == HistoryName:
			others = append(others, e.Name)
		case e.Name == resultName:
			result = append(result, e.Name)
		}
	}
	slices.Sort(journals)
	slices.Reverse(journals)
	return slices.Concat(journals, others, result)
}
