package checkpoint

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// Open makes the caller the current generation of a run and returns the stored state. The
// order of the steps ensures that only one master can write:
//
//	lock the folder (local disk)      a running process holds it: fsys.ErrLocked
//	check and raise its format        another version's: ErrNewer, ErrOlder
//	create gen-<n>                    one winner; the loser gets ErrFenced
//	look for replan.json              see Outdate
//	fence, then read the journal      see fileJournal and objectJournal
//	look for gen-<n+1>                a successor that did not see this journal
//
// owner is stored in the claim, for diagnosis. The Journal must be closed.
func Open(ctx context.Context, f Folder, owner string) (*Journal, *State, error) {
	held, _, err := fsys.Lock(ctx, f.FS, f.Dir)
	if err != nil {
		return nil, nil, fmt.Errorf("lock run folder: %w", err)
	}
	journal := &Journal{folder: f, busy: make(chan struct{}, 1)}
	state, err := journal.open(ctx, owner)
	if err != nil {
		if held != nil {
			err = errors.Join(err, held.Close())
		}
		return nil, nil, err
	}
	journal.lock = held
	return journal, state, nil
}

// open gives the journal the next generation.
func (j *Journal) open(ctx context.Context, owner string) (*State, error) {
	f := j.folder
	if f.shared != nil && j.generation == 0 {
		if state, err := j.openShared(ctx); state != nil || err != nil {
			return state, err
		}
	}
	if err := f.raiseFormat(ctx); err != nil {
		return nil, err
	}
	entries, err := f.listForClaim(ctx)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(entries, func(e fsys.Info) bool { return e.Name == scratchName }) {
		return nil, f.halfwayError()
	}
	for isUsedUp := true; isUsedUp; {
		generation, err := claimAfter(ctx, f, owner, cmp.Or(max(j.generation, j.skipped), generations.Newest(entries)))
		if err != nil {
			return nil, err
		}
		j.generation = generation
		if isUsedUp, err = f.setOutdatedAside(ctx, generation); err != nil {
			return nil, cmp.Or(f.checkNewest(ctx, generation), err)
		}
	}
	store := f.journalStore(j.generation)
	isNew := j.generation == 1 && f.isUnusedTable(entries)
	state, err := store.open(ctx, isNew)
	// The files of a successor can look like damage, so a replacement comes before any other error.
	if err := cmp.Or(f.checkNewest(ctx, j.generation), err); err != nil {
		return nil, err
	}
	state.Generations, state.IsNew = j.generation, isNew
	j.store, j.first, j.log, j.imageIn, j.hasPredecessors = store, 0, state.log.clone(), compactAfter, false
	return state, nil
}

// checkNewest returns ErrFenced if the generation after this one was claimed.
func (f Folder) checkNewest(ctx context.Context, generation int64) error {
	replaced, err := fsys.Exists(ctx, f.FS, path.Join(f.Dir, generations.Name(generation+1)))
	if err != nil {
		return fmt.Errorf("look for generations: %w", err)
	}
	if replaced {
		return fmt.Errorf("generation %d: %w", generation, ErrFenced)
	}
	return nil
}

// listForClaim checks that the store can keep two claims apart, and returns the entries of the folder.
func (f Folder) listForClaim(ctx context.Context) ([]fsys.Info, error) {
	if _, isTable := f.Parent(); !isTable { // the parent of a table has checked the store
		if err := f.CheckStore(ctx); err != nil {
			return nil, err
		}
	}
	entries, err := f.FS.List(ctx, f.Dir)
	if err != nil {
		return nil, fmt.Errorf("look for generations: %w", err)
	}
	return entries, nil
}

// claim claims the next generation. It returns ErrFenced if another master was faster.
func claim(ctx context.Context, f Folder, owner string) (int64, error) {
	entries, err := f.listForClaim(ctx)
	if err != nil {
		return 0, err
	}
	return claimAfter(ctx, f, owner, generations.Newest(entries))
}

// claimAfter is claim for a caller that knows the last generation. No other master must have come after that.
func claimAfter(ctx context.Context, f Folder, owner string, last int64) (int64, error) {
	_, isTable := f.Parent()
	generation := last + 1
	text := fmt.Sprintf("{\"owner\": %q, \"claimed\": %q, \"token\": %q}\n", owner, time.Now().UTC().Format(time.RFC3339), rand.Text())
	if isTable && !f.IsOnObjectStore() { // the claim of the parent names the owner, and an empty file needs no block of HDFS
		text = ""
	}
	err := generations.Claim(ctx, f.FS, f.Dir, generation, []byte(text), filePerm)
	if errors.Is(err, fs.ErrExist) {
		return 0, fmt.Errorf("claim generation %d: %w", generation, ErrFenced)
	}
	if err != nil {
		return 0, fmt.Errorf("claim generation %d: %w", generation, err)
	}
	return generation, nil
}

func newestGeneration(ctx context.Context, f Folder) (int64, error) {
	entries, err := f.FS.List(ctx, f.Dir)
	if err != nil {
		return 0, fmt.Errorf("look for generations: %w", err)
	}
	return generations.Newest(entries), nil
}

var _ io.Closer = (*Journal)(nil)
