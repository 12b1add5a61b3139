package filetarget

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// renamer is the publisher of file systems that can rename. A sealed file is hidden in the folder of the run, whose
// layout Target shows. The commit renames it, and moves replaced files into a backup; see backup.go.
type renamer struct{ *Target }

func (t renamer) stagingPlaces() []string { return []string{t.inside(), t.beside()} }

func (t renamer) prepareNew(ctx context.Context) error {
	if t.Sync != nil { // its record must be in the target before the files
		return Table(t).Prepare(ctx)
	}
	if err := fsys.MkdirAllShared(ctx, t.fs, path.Dir(t.at.Name), dirPerm); err != nil {
		return err
	}
	return fsys.MkdirForWriters(ctx, t.fs, t.beside())
}

func (t renamer) checkFolder(ctx context.Context, info *fsys.Info) []plugins.Finding {
	if info == nil {
		return t.checkParent(ctx)
	}
	return []plugins.Finding{t.checkWritable(ctx, t.at.Name, *info)}
}

func (t renamer) eachStaging(ctx context.Context, visit func(ctx context.Context, run, staging string) error) error {
	err := t.eachRunFolder(ctx, t.at.Name, visit)
	if err == nil && !fsys.IsExclusive(t.fs) && t.at.Name != "/" { // there a new target is filled from a folder beside it
		err = t.eachRunFolder(ctx, path.Dir(t.at.Name), visit)
	}
	return err
}

// ownerDir is inside the target, or beside it if the target does not exist.
func (t renamer) ownerDir(ctx context.Context) (string, error) {
	there, err := fsys.Exists(ctx, t.fs, t.at.Name)
	if there || err != nil {
		return path.Join(t.at.Name, ownerName), err
	}
	return path.Join(path.Dir(t.at.Name), ownerName+"-"+path.Base(t.at.Name)), nil
}

func (t renamer) beginAttempt(ctx context.Context, a *Attempt) error {
	if a.isPrivate {
		return fsys.EnsureDir(ctx, t.fs, a.dir, privatePerm)
	}
	return fsys.MkdirForWriters(ctx, t.fs, a.dir)
}

func (t renamer) createFile(ctx context.Context, a *Attempt, g Group) (*File, error) {
	const most = 1_000_000
	extension := "" // so a pattern such as **/*.parquet finds no file before the commit
	if t.Compressed {
		extension = path.Ext(t.Extension)
	}
	for a.next < most {
		name := path.Join(a.dir, fmt.Sprintf("%s%06d%s", g.Prefix, a.next, extension))
		a.next++
		file, err := t.fs.CreateExclusive(ctx, name, filePerm)
		if errors.Is(err, errExist) {
			continue
		}
		if err != nil {
			a.next--
			return nil, filesource.Classed("create file of attempt "+attemptName(a.attempt), err)
		}
		return &File{target: t.Target, name: name, staged: hiddenFile{file, t.fs, name}}, nil
	}
	return nil, filesource.Classed("", fmt.Errorf("create file in %s: all %d names are taken", a.dir, most))
}

func (t renamer) compose(ctx context.Context, staging, name string, parts []sealedFile) (sealedFile, error) {
	if len(parts) == 1 {
		only := parts[0]
		only.fixedName = name
		return only, nil
	}
	file, err := t.createFile(ctx, &Attempt{dir: staging}, Group{Prefix: "_composed-"})
	if err != nil {
		return sealedFile{}, err
	}
	return t.join(ctx, file, name, parts)
}

// partSuffix ends the name of a small file until it is complete.
const partSuffix = ".part"

func (t renamer) writeWhole(ctx context.Context, name string, data []byte) error {
	part := name + partSuffix
	file, err := fsys.Recreate(ctx, t.fs, part, filePerm)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	return t.fs.Rename(ctx, part, name)
}

func (t renamer) copyFile(ctx context.Context, from, to string, perm fs.FileMode) error {
	partial := path.Join(t.inside(), "_copy-"+rand.Text())
	file, err := t.fs.CreateExclusive(ctx, partial, perm)
	if err != nil {
		return err
	}
	if err = t.copyContent(ctx, file, from); err == nil {
		err = fsys.MkdirAllShared(ctx, t.fs, path.Dir(to), dirPerm)
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return errors.Join(err, t.fs.Remove(ctx, partial))
	}
	return t.fs.Rename(ctx, partial, to)
}

func (t renamer) audit(ctx context.Context, files []sealedFile) error {
	return t.auditSizes(ctx, files)
}

// hiddenFile is a stagedFile in the folder of the run. The commit renames it.
type hiddenFile struct {
	fsys.File
	fs   fsys.FS
	name string
}

// seal closes the file. If the answer is lost, it checks whether the file was closed.
func (f hiddenFile) seal(ctx context.Context, bytes int64) (*plugins.Upload, error) {
	err := f.Close()
	if errors.Is(err, fsys.ErrOutcomeUnknown) {
		err = f.confirm(ctx, bytes, err)
	}
	return nil, err
}

// confirm returns nil if the file is closed and has its full length.
func (f hiddenFile) confirm(ctx context.Context, bytes int64, cause error) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := fsys.WaitClosed(ctx, f.fs, f.name); err != nil {
		return errors.Join(cause, err)
	}
	info, err := f.fs.Stat(ctx, f.name)
	if err != nil || info.Size != bytes {
		return errors.Join(cause, err, fmt.Errorf("%s has %d bytes, %d were written", f.name, info.Size, bytes))
	}
	return nil
}

func (f hiddenFile) drop(ctx context.Context) error {
	closeErr := f.Close() // this error does not matter if the file is removed
	if err := f.fs.Remove(ctx, f.name); err != nil && !errors.Is(err, errNotExist) {
		return errors.Join(err, closeErr)
	}
	return nil
}

// clean removes a folder of the run, except for the replaced files in it.
func (t renamer) clean(ctx context.Context, folder string) error {
	entries, err := t.fs.List(ctx, folder)
	if err != nil {
		return ignoreMissing(err)
	}
	if !slices.ContainsFunc(entries, func(e fsys.Info) bool { return e.Name == replacedName }) {
		return ignoreMissing(t.fs.RemoveAll(ctx, folder))
	}
	for _, e := range entries {
		if e.Name == replacedName {
			continue
		}
		if err := t.fs.RemoveAll(ctx, path.Join(folder, e.Name)); err != nil {
			return err
		}
	}
	return nil
}

// abort fails if the commit has begun to move old files away. Files that an earlier run moved away stay, and are no error.
func (t renamer) abort(ctx context.Context) error {
	begun, err := fsys.Exists(ctx, t.fs, path.Join(t.inside(), replacedName))
	if isOutside, _ := fsys.Exists(ctx, t.fs, t.outside()); isOutside && !begun && err == nil { // the parent may be closed to this user
		if err = t.removeIfEmpty(ctx, t.outside()); err == nil {
			begun, err = fsys.Exists(ctx, t.fs, t.outside())
		}
		t.removeEmptyBackups(ctx)
	}
	switch {
	case err != nil:
		return err
	case begun && len(t.Earlier) > 0:
		return errors.Join(t.clean(ctx, t.inside()), t.clean(ctx, t.beside()))
	case begun:
		return &plugins.Error{Class: plugins.Bug, Op: "abort", Err: fmt.Errorf("a commit has begun in %s", t.inside())}
	}
	return errors.Join(t.fs.RemoveAll(ctx, t.inside()), t.removeBeside(ctx))
}

// removeBeside accepts a closed parent without the folder of the run. HDFS refuses to remove even a missing name there.
func (t renamer) removeBeside(ctx context.Context) error {
	err := t.fs.RemoveAll(ctx, t.beside())
	if errors.Is(err, fs.ErrPermission) {
		if exists, lookErr := fsys.Exists(ctx, t.fs, t.beside()); !exists && lookErr == nil {
			return nil
		}
	}
	return err
}

func (t renamer) leftovers(ctx context.Context, ops []plugins.Op) (dirs []string, _ error) {
	planned := t.backupFolders(ops)
	places := planned
	if slices.Contains(planned, t.inside()) && !slices.Contains(planned, t.outside()) { // a later run may have moved it out
		places = append(places, t.outside())
	}
	for _, dir := range places {
		entries, err := t.fs.List(ctx, dir)
		if errors.Is(err, errNotExist) || err != nil && !slices.Contains(planned, dir) {
			continue
		}
		if err != nil {
			return nil, filesource.Classed("look for replaced files", err)
		}
		for _, e := range entries {
			if e.Name != replacedName {
				return nil, fmt.Errorf("%s holds %s, which no committed run leaves", t.location(dir), e.Name)
			}
		}
		dirs = append(dirs, dir)
	}
	return dirs, nil
}

func (t renamer) abortAbandoned(context.Context) error { return nil }
