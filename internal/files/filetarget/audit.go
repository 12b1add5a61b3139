package filetarget

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"path"
	"slices"
	"sync"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Audit is plugins.TargetInfo.Audit. Every sealed file must still have its path and size. Audit lists
// each folder once.
func (t *Target) Audit(ctx context.Context, units []plugins.Manifest) error {
	_, _, err := t.auditedFiles(ctx, slices.Values(units), len(units))
	return err
}

// auditedFiles is sealedFiles with an Audit.
func (t *Target) auditedFiles(ctx context.Context, units iter.Seq[plugins.Manifest], n int) (files []sealedFile, total plugins.Counters, err error) {
	if err := t.openFS(ctx); err != nil {
		return nil, total, err
	}
	if files, total, err = sealedFiles(units, n); err == nil {
		err = t.publisher().audit(ctx, files)
	}
	if err == nil && len(files) > 0 && t.store == nil && t.found.name != "" { // the files show that their folder is still there
		return files, total, nil
	}
	_, lookErr := t.staging(ctx)
	if errors.Is(lookErr, errNotExist) {
		return nil, total, t.gone(fmt.Errorf("the folder of the run, %s or %s, is gone", t.inside(), t.beside()))
	}
	return files, total, filesource.Classed("audit "+t.at.String(), cmp.Or(lookErr, err))
}

// auditSizes looks for sealed files in the listings of their folders.
func (t *Target) auditSizes(ctx context.Context, files []sealedFile) error {
	rights := map[fsys.Info]bool{}
	var mu sync.Mutex
	t.sealedRights = fsys.Info{}
	for len(files) > 0 {
		dirs, n := foldersOf(files)
		list := t.listing()
		list.visit = func(f fsys.Info) {
			mu.Lock()
			defer mu.Unlock()
			rights[listedRights(f)] = true
		}
		if err := t.listAhead(ctx, list, dirs); err != nil {
			return err
		}
		for _, f := range files[:n] {
			size, there, err := list.size(ctx, f.path())
			switch {
			case err != nil:
				return err
			case !there:
				return t.gone(fmt.Errorf("unit %d of split %d was accepted, and its file %s is gone",
					f.unit.sequence, f.unit.split, t.location(f.path())))
			case size != f.bytes:
				return t.gone(fmt.Errorf("unit %d of split %d was accepted with %d bytes, and its file %s has %d",
					f.unit.sequence, f.unit.split, f.bytes, t.location(f.path()), size))
			}
		}
		files = files[n:]
	}
	if len(rights) == 1 {
		t.sealedRights = slices.Collect(maps.Keys(rights))[0]
	}
	return nil
}

// foldersOf returns the folders of the first n files. n ends with a split, after about stepsPerOp folders.
func foldersOf(files []sealedFile) (dirs []string, n int) {
	for ; n < len(files) && (len(dirs) < stepsPerOp || files[n].unit.split == files[n-1].unit.split); n++ {
		if dir := path.Dir(files[n].path()); len(dirs) == 0 || dirs[len(dirs)-1] != dir {
			dirs = append(dirs, dir)
		}
	}
	return dirs, n
}

// listing caches the listings of folders.
type listing struct {
	fs      fsys.Reader
	folders map[string]map[string]int64 // sizes by name, by folder
	// visit, unless it is nil, gets each entry that is read. Several goroutines may call it.
	visit func(fsys.Info)
}

func (t *Target) listing() *listing {
	return &listing{fs: t.fs, folders: make(map[string]map[string]int64)}
}

// size returns the size of a file, if it is there.
func (l *listing) size(ctx context.Context, name string) (size int64, there bool, err error) {
	dir := path.Dir(name)
	if l.folders[dir] == nil {
		if l.folders[dir], err = l.read(ctx, dir); err != nil {
			return 0, false, err
		}
	}
	size, there = l.folders[dir][path.Base(name)]
	return size, there, nil
}

// read returns the sizes of the files in a folder, which may be missing.
func (l *listing) read(ctx context.Context, dir string) (map[string]int64, error) {
	entries, err := l.fs.List(ctx, dir)
	if err != nil && !errors.Is(err, errNotExist) {
		return nil, err
	}
	sizes := make(map[string]int64, len(entries))
	for _, e := range entries {
		sizes[e.Name] = e.Size
		if l.visit != nil {
			l.visit(e)
		}
	}
	return sizes, nil
}

func (t *Target) gone(cause error) error {
	hint := remedy.Hint("%s; put it back and resume, or %s starts again", remedy.NothingChanged, remedy.FromScratch.Of(t.Run))
	if t.at.Scheme == "file" {
		hint = remedy.Hint("%s. With weft submit, a local path must be on a disk that all nodes or pods share", hint)
	}
	return filesource.Fatal(plugins.ReasonGone, "audit "+t.at.String(), hint, cause)
}

// listAhead lists many folders concurrently, so that list need not list them one after the other.
func (t *Target) listAhead(ctx context.Context, list *listing, dirs []string) error {
	dirs = slices.DeleteFunc(slices.Compact(dirs), func(dir string) bool { return list.folders[dir] != nil })
	if len(dirs) <= requestsAtOnce || t.isFileServer() { // each concurrent call would need a login
		return nil
	}
	sizes := make([]map[string]int64, len(dirs))
	err := t.concurrently(ctx, len(dirs), func(ctx context.Context, i int) (err error) {
		sizes[i], err = list.read(ctx, dirs[i])
		return err
	})
	for i, dir := range dirs {
		list.folders[dir] = sizes[i]
	}
	return err
}
