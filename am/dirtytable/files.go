package dirtytable

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// The files may hold rows of any table, so only the owner and the group of the parent folder
// may read them. All who may write the location may also write the folders in it.
const (
	dirPerm  fs.FileMode = 0o750
	filePerm fs.FileMode = 0o640
)

// runSeparator separates the run id from the rest of a file name. No run id contains it.
const runSeparator = "@"

// folder is a place that gets one file for each unit with dirty rows.
type folder struct {
	fs      fsys.FS
	root    string // the location that the job names
	dir     string // receives the files
	tempDir string // holds temporary files
	append  func(dst []byte, r *dirty.Row) []byte
}

// makeFolders creates the location, and the folders in it down to dir. It also opens those that exist for this user
// alone.
func (f folder) makeFolders(ctx context.Context, dir string) error {
	root, err := fsys.RightsOf(ctx, f.fs, f.root)
	if err != nil || !root.HasOtherWriters() || dir == f.root { // MkdirAllShared reports an error
		return fsys.MkdirAllShared(ctx, f.fs, dir, dirPerm)
	}
	if err := f.makeFolders(ctx, path.Dir(dir)); err != nil {
		return err
	}
	if !fsys.MayWrite(root.Mode) {
		root.Mode &^= 0o007
	}
	return fsys.MkdirWith(ctx, f.fs, dir, dirPerm, func(fsys.Rights) fsys.Rights { return root })
}

// fileName returns the name of a unit's file. It depends only on run and unit.
func fileName(run, dirtyFile string) string {
	return run + runSeparator + strings.TrimSuffix(dirtyFile, path.Ext(dirtyFile))
}

// export exports the dirty rows of the units.
func (o *Options) export(ctx context.Context, f folder, units []plugins.Manifest) error {
	if err := f.makeFolders(ctx, f.dir); err != nil {
		return fmt.Errorf("make folder of dirty rows: %w", err)
	}
	wanted := make(map[string]bool)
	for _, u := range units {
		name := fileName(o.Run, u.DirtyFile)
		wanted[name] = true
		if err := o.put(ctx, f, name, u); err != nil {
			return fmt.Errorf("export dirty rows of split %d, unit %d: %w", u.Split, u.Sequence, err)
		}
	}
	if err := o.removeStale(ctx, f, wanted); err != nil {
		return fmt.Errorf("clean up folder of dirty rows: %w", err)
	}
	return nil
}

// put creates one file unless it exists. It writes a temporary file of this generation and
// renames it without overwriting.
func (o *Options) put(ctx context.Context, f folder, name string, u plugins.Manifest) error {
	final := path.Join(f.dir, name)
	if there, err := fsys.Exists(ctx, f.fs, final); there || err != nil {
		return err
	}
	if store, ok := fsys.AsObjectStore(f.fs); ok {
		return o.upload(ctx, store, f, final, u)
	}
	own := path.Join(f.tempDir, generationName(o.Generation))
	if err := f.makeFolders(ctx, own); err != nil {
		return err
	}
	temporary := path.Join(own, name)
	if err := o.write(ctx, f, temporary, u); err != nil {
		return err
	}
	err := f.fs.RenameNoReplace(ctx, temporary, final)
	if err == nil || errors.Is(err, fs.ErrExist) {
		return nil
	}
	if there, lookErr := fsys.Exists(ctx, f.fs, final); there && lookErr == nil { // the answer was lost
		return nil
	}
	return err
}

// write writes a file with the rows of a unit.
func (o *Options) write(ctx context.Context, f folder, name string, u plugins.Manifest) error {
	file, err := fsys.Recreate(ctx, f.fs, name, filePerm)
	if err != nil {
		return err
	}
	return errors.Join(o.copyRows(ctx, f, file, u), file.Close())
}

// copyRows copies a unit's rows in the folder's form and counts them.
func (o *Options) copyRows(ctx context.Context, f folder, file io.Writer, u plugins.Manifest) error {
	out := bufio.NewWriterSize(file, 64<<10)
	var line []byte
	var rows int64
	err := dirty.Each(ctx, o.From, path.Join(o.FromDir, u.DirtyFile), func(r dirty.Row) error {
		rows++
		line = f.append(line[:0], &r)
		_, err := out.Write(line)
		return err
	})
	if err == nil && rows != u.Counters.RowsDirty {
		err = &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("file %s has %d dirty rows, the unit counted %d", u.DirtyFile, rows, u.Counters.RowsDirty)}
	}
	if err != nil {
		return err
	}
	return out.Flush()
}

// removeStale removes this run's files of discarded units, and its temporary files. It lists them
// before it calls Current, so a master that freezes in between cannot remove its successor's
// files.
func (o *Options) removeStale(ctx context.Context, f folder, wanted map[string]bool) error {
	if _, _, isTable := job.CutTableRun(o.Run); isTable && o.Generation == 1 { // the folder has the files of all tables
		if err := o.Current(); err != nil {
			return err
		}
		return o.removeTemporary(ctx, f)
	}
	entries, err := f.fs.List(ctx, f.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	var stale []string
	for _, e := range entries {
		if strings.HasPrefix(e.Name, o.Run+runSeparator) && !e.Dir && !wanted[e.Name] {
			stale = append(stale, path.Join(f.dir, e.Name))
		}
	}
	if err := o.Current(); err != nil {
		return err
	}
	for _, name := range stale {
		o.Log.Info("removed dirty rows from before the run was restarted", "file", name)
		if err := f.fs.Remove(ctx, name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return o.removeTemporary(ctx, f)
}

// removeTemporary removes the temporary files of this generation and earlier ones, but not those of a
// successor.
func (o *Options) removeTemporary(ctx context.Context, f folder) error {
	entries, err := f.fs.List(ctx, f.tempDir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		if e.Name <= generationName(o.Generation) {
			err = errors.Join(err, f.fs.RemoveAll(ctx, path.Join(f.tempDir, e.Name)))
		}
	}
	if err != nil {
		return err
	}
	err = f.fs.Remove(ctx, f.tempDir)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fsys.ErrNotEmpty) {
		return nil
	}
	return err
}

func generationName(generation int64) string { return fmt.Sprintf("g%06d", generation) }
