package checkpoint

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"reflect"
	"slices"
	"sync"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// errSharedCorrupt is ErrCorrupt for a shared journal. No start from scratch helps, because the damage may hide the commit of any table.
var errSharedCorrupt error = (&plugins.Error{Class: plugins.Fatal, Reason: job.ReasonCheckpoint, Err: ErrCorrupt}).
	WithAdvice(remedy.Hint("%s; restore that file, or take a new %s", remedy.NothingChanged, remedy.RunID))

// sharedIndex knows in which file of a shared journal each file of a table is. Those files never change, so it reads each only
// once. It is safe for concurrent use.
type sharedIndex struct {
	files fsys.FS
	dir   string
	// reading has an element while refresh runs. A mutex would stop the clock of a simulation.
	reading chan struct{}

	mu       sync.Mutex
	numbers  map[string]map[string]int64 // by the folder of the table, and the name in it
	newest   int64                       // it knows all files up to this number
	hasEnded bool                        // the end follows newest
}

// maxRecentIndexes limits recentIndexes.
const maxRecentIndexes = 32

// recentIndexes spares a process the reading of a whole journal for each table. The last one was used most recently. The name of
// a journal is random, so a later run with the same id has another one.
var recentIndexes struct {
	sync.Mutex
	all []*sharedIndex
}

func indexOf(files fsys.FS, dir string) *sharedIndex {
	x := &sharedIndex{files: files, dir: dir, reading: make(chan struct{}, 1), numbers: map[string]map[string]int64{}}
	if !reflect.ValueOf(files).Comparable() {
		return x
	}
	recent := &recentIndexes
	recent.Lock()
	defer recent.Unlock()
	if i := slices.IndexFunc(recent.all, func(old *sharedIndex) bool { return old.dir == dir && old.files == files }); i >= 0 {
		x = recent.all[i]
		recent.all = slices.Delete(recent.all, i, i+1)
	} else if len(recent.all) == maxRecentIndexes {
		recent.all = slices.Delete(recent.all, 0, 1)
	}
	recent.all = append(recent.all, x)
	return x
}

// findSharedIndex returns nil unless the folder is that of a table, and its run has a shared journal.
func (f Folder) findSharedIndex(ctx context.Context) (*sharedIndex, error) {
	if f.shared != nil {
		return f.shared.index, nil
	}
	run, isTable := f.Parent()
	if !isTable || f.IsOnObjectStore() {
		return nil, nil
	}
	dir := path.Join(run.Dir, sharedName)
	entries, err := f.FS.List(ctx, dir)
	if ignoreAbsent(err) != nil {
		return nil, fmt.Errorf("look for the journal of the tables: %w", err)
	}
	if len(entries) > 1 {
		return nil, fmt.Errorf("%s: %w: it has %d entries", dir, errSharedCorrupt, len(entries))
	}
	if len(entries) == 0 {
		return nil, nil
	}
	return indexOf(f.FS, path.Join(dir, entries[0].Name)), nil
}

func (x *sharedIndex) nameOf(number int64) string { return path.Join(x.dir, fileName(number)) }

func (x *sharedIndex) progress() (newest int64, hasEnded bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.newest, x.hasEnded
}

// add notes the content of the next file. It ignores one that it knows.
func (x *sharedIndex) add(number int64, paths []string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if number != x.newest+1 {
		return
	}
	x.newest = number
	for _, p := range paths {
		table := path.Dir(p)
		if x.numbers[table] == nil {
			x.numbers[table] = map[string]int64{}
		}
		x.numbers[table][path.Base(p)] = number
	}
}

// filesOf returns the number for each file of a table.
func (x *sharedIndex) filesOf(table string) map[string]int64 {
	x.mu.Lock()
	defer x.mu.Unlock()
	return maps.Clone(x.numbers[table])
}

func (x *sharedIndex) list(ctx context.Context) ([]fsys.Info, error) {
	entries, err := x.files.List(ctx, x.dir)
	if err != nil {
		return nil, fmt.Errorf("list the journal of the tables: %w", err)
	}
	return entries, nil
}

func newestFile(entries []fsys.Info) (newest int64) {
	for _, e := range entries {
		if n, ok := fileNumber(e.Name); ok {
			newest = max(newest, n)
		}
	}
	return newest
}

// refresh reads the files that have appeared since the last call.
func (x *sharedIndex) refresh(ctx context.Context) error {
	known, hasEnded := x.progress()
	if hasEnded {
		return nil
	}
	if known > 0 {
		if hasGrown, err := fsys.Exists(ctx, x.files, x.nameOf(known+1)); !hasGrown {
			return err
		}
	}
	select {
	case x.reading <- struct{}{}:
		defer func() { <-x.reading }()
		return x.readNewFiles(ctx)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (x *sharedIndex) readNewFiles(ctx context.Context) error {
	known, hasEnded := x.progress()
	if hasEnded {
		return nil
	}
	entries, err := x.list(ctx)
	if err != nil {
		return err
	}
	newest := newestFile(entries)
	hasEnded = slices.ContainsFunc(entries, func(e fsys.Info) bool { return e.Name == fileName(newest) && e.Size == 0 })
	if hasEnded {
		newest--
	}
	readPaths := func(ctx context.Context, i int) (paths []string, _ error) {
		frames, err := x.readFile(ctx, known+1+int64(i))
		for _, f := range frames {
			name, _ := cutShared(f)
			paths = append(paths, name)
		}
		return paths, err
	}
	err = inOrder(ctx, int(newest-known), readPaths, func(i int, paths []string, err error) error {
		if err == nil {
			x.add(known+1+int64(i), paths)
		}
		return err
	})
	x.mu.Lock()
	defer x.mu.Unlock()
	x.hasEnded = hasEnded && err == nil
	return err
}

// readFile reads a file that must exist. It is written atomically, so an incomplete one is corrupt.
func (x *sharedIndex) readFile(ctx context.Context, number int64) ([]frame, error) {
	e, err := readWith(ctx, x.files, x.nameOf(number), parseFile)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w: it is missing", errSharedCorrupt)
	} else if errors.Is(err, ErrCorrupt) || err == nil && (!e.isWhole || e.first != number || len(e.frames) == 0) {
		err = fmt.Errorf("%w: it is incomplete, or has another header", errSharedCorrupt)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", x.nameOf(number), err)
	}
	return e.frames, nil
}

// cutShared returns the two parts of a payload.
func cutShared(f frame) (name string, data []byte) {
	before, data, _ := bytes.Cut(f.payload(), []byte{'\n'})
	return string(before), data
}
