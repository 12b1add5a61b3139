package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// closeDeadline is how long the files of a predecessor may take to be closed.
const closeDeadline = 5 * time.Minute

// Open makes the caller the current generation of a run and returns the stored state. The
// order of the steps ensures that only one master can write:
//
//	lock the folder (local disk)      a running process holds it: fsys.ErrLocked
//	check its format                  another version's: ErrNewer, ErrOlder
//	create gen-<n>                    one winner; the loser gets ErrFenced
//	rename live-<m>, m < n            the predecessor cannot create files any more
//	recover the leases in it          nor write into the one it has open
//	read fenced-*                     the journals can no longer change
//	mkdir live-<n>
//	look for gen-<n+1>                a successor that did not see live-<n>
//
// owner is stored in the claim, for diagnosis. The Journal must be closed.
func Open(ctx context.Context, f Folder, owner string) (*Journal, *State, error) {
	held, _, err := fsys.Lock(ctx, f.FS, f.Dir)
	if err != nil {
		return nil, nil, fmt.Errorf("lock run folder: %w", err)
	}
	journal, state, err := open(ctx, f, owner)
	if err != nil {
		if held != nil {
			err = errors.Join(err, held.Close())
		}
		return nil, nil, err
	}
	journal.lock = held
	return journal, state, nil
}

func open(ctx context.Context, f Folder, owner string) (*Journal, *State, error) {
	if err := f.checkUsable(ctx); err != nil {
		return nil, nil, err
	}
	generation, err := claim(ctx, f, owner)
	if err != nil {
		return nil, nil, err
	}
	if err := fence(ctx, f, generation); err != nil {
		return nil, nil, err
	}
	state, err := load(ctx, f, fencedJournals)
	if err != nil {
		return nil, nil, err
	}
	state.Generations = generation
	journal := &Journal{folder: f, generation: generation, dir: path.Join(f.Dir, liveJournals.Name(generation))}
	if err := f.FS.Mkdir(ctx, journal.dir, dirPerm); err != nil {
		return nil, nil, fmt.Errorf("open journal: %w", err)
	}
	newest, err := newestGeneration(ctx, f)
	if err != nil {
		return nil, nil, err
	}
	if newest != generation {
		return nil, nil, fmt.Errorf("open journal of generation %d: %w (%d)", generation, ErrFenced, newest)
	}
	return journal, state, nil
}

// claim claims the next generation. It returns ErrFenced if another master was faster.
func claim(ctx context.Context, f Folder, owner string) (int64, error) {
	newest, err := newestGeneration(ctx, f)
	if err != nil {
		return 0, err
	}
	generation := newest + 1
	text := fmt.Sprintf("{\"owner\": %q, \"claimed\": %q}\n", owner, time.Now().UTC().Format(time.RFC3339))
	err = generations.Claim(ctx, f.FS, f.Dir, generation, []byte(text), filePerm)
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

// fence stops all earlier generations from writing to their journals.
func fence(ctx context.Context, f Folder, generation int64) error {
	entries, err := f.FS.List(ctx, f.Dir)
	if err != nil {
		return fmt.Errorf("fence predecessors: %w", err)
	}
	for _, e := range entries {
		n, ok := liveJournals.Number(e.Name)
		if !ok || n >= generation {
			continue
		}
		from, to := path.Join(f.Dir, e.Name), path.Join(f.Dir, fencedJournals.Name(n))
		if err := f.FS.RenameNoReplace(ctx, from, to); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("fence generation %d: %w", n, err)
		}
	}
	return recoverLeases(ctx, f, generation)
}

// recoverLeases closes every file of the fenced generations: a rename does not
// stop a stream that is already open.
func recoverLeases(ctx context.Context, f Folder, generation int64) error {
	ctx, cancel := context.WithTimeout(ctx, closeDeadline)
	defer cancel()
	return eachFenced(ctx, f, func(_ int64, dir string, files []fsys.Info) error {
		for _, file := range files {
			if err := fsys.WaitClosed(ctx, f.FS, path.Join(dir, file.Name)); err != nil {
				return fmt.Errorf("fence before generation %d: %w", generation, err)
			}
		}
		return nil
	})
}

// eachFenced visits the journals of the fenced generations, oldest first.
func eachFenced(ctx context.Context, f Folder, visit func(generation int64, dir string, files []fsys.Info) error) error {
	entries, err := f.FS.List(ctx, f.Dir)
	if err != nil {
		return fmt.Errorf("list run folder: %w", err)
	}
	slices.SortFunc(entries, func(a, b fsys.Info) int { return strings.Compare(a.Name, b.Name) })
	for _, e := range entries {
		n, ok := fencedJournals.Number(e.Name)
		if !ok {
			continue
		}
		dir := path.Join(f.Dir, e.Name)
		files, err := f.FS.List(ctx, dir)
		if err != nil {
			return fmt.Errorf("list journal: %w", err)
		}
		if err := visit(n, dir, files); err != nil {
			return err
		}
	}
	return nil
}

var _ io.Closer = (*Journal)(nil)
