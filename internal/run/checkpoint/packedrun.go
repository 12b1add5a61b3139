package checkpoint

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A scheduler may repeat the id of a run months after its success. Without the run folder, weft would then add the rows a
// second time. So the setting clean.auto packs such a folder into one ZIP file, and the next start under that id unpacks it.

// packedDir holds these files. They outlast weft clean.
const packedDir = "succeeded"

func (r Root) packedName(run string) string { return path.Join(r.Dir, packedDir, job.ID(run)+".zip") }

// isPacked reports whether an entry of a run folder is worth keeping. Rows and the states of earlier tries are not.
func isPacked(name string) bool {
	_, isBackup := backups.Number(name)
	_, isDamaged := damagedRuns.Number(name)
	return !isBackup && !isDamaged && name != dirtyName && name != spoolName && name != keysName && path.Ext(name) != ".log"
}

// PackRun stores the folder of a run that has succeeded as one file. The caller removes the folder.
func (r Root) PackRun(ctx context.Context, run string) error {
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	if err := r.Run(run).addTo(ctx, archive, ""); err != nil {
		return fmt.Errorf("pack run %s: %w", run, err)
	}
	if err := archive.Close(); err != nil {
		return err
	}
	name := r.packedName(run)
	if err := checkSize(name, packed.Bytes()); err != nil {
		return err
	}
	if err := makeParent(ctx, r.FS, name); err != nil {
		return err
	}
	return fsys.ReplaceFile(ctx, r.FS, name, packed.Bytes(), filePerm)
}

// addTo adds the files below a subfolder to an archive.
func (f Folder) addTo(ctx context.Context, archive *zip.Writer, dir string) error {
	entries, err := f.FS.List(ctx, path.Join(f.Dir, dir))
	if err != nil {
		return err
	}
	for _, e := range entries {
		name := path.Join(dir, e.Name)
		switch {
		case !isPacked(e.Name):
		case e.Dir:
			err = f.addTo(ctx, archive, name)
		default:
			err = f.addFileTo(ctx, archive, name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (f Folder) addFileTo(ctx context.Context, archive *zip.Writer, name string) error {
	data, err := fsys.ReadFile(ctx, f.FS, path.Join(f.Dir, name), maxFileBytes)
	if err != nil {
		return err
	}
	file, err := archive.Create(name)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return err
}

// UnpackRun restores the folder of a run that has no spec; fs.ErrNotExist if the run was never packed. It writes the spec
// last, so it is repeated after a crash.
func (r Root) UnpackRun(ctx context.Context, run string) error {
	name := r.packedName(run)
	data, err := fsys.ReadFile(ctx, r.FS, name, maxFileBytes)
	if err != nil {
		return err
	}
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return fmt.Errorf("read %s: %w: %v", name, ErrCorrupt, err)
	}
	var names []string
	for _, file := range archive.File {
		names = append(names, file.Name)
	}
	names = append(slices.DeleteFunc(names, func(name string) bool { return name == specName }), specName)
	folder := r.Run(run)
	for _, file := range names {
		content, err := fs.ReadFile(archive, file) // it refuses a name that leads out of the folder
		if err != nil {
			return fmt.Errorf("read %s: %w: %v", name, ErrCorrupt, err)
		}
		if err := folder.restore(ctx, file, content); err != nil {
			return fmt.Errorf("unpack %s: %v", name, err)
		}
	}
	return nil
}

// restore writes a file of a packed folder, unless another client has done so.
func (f Folder) restore(ctx context.Context, name string, content []byte) error {
	name = path.Join(f.Dir, name)
	if err := makeParent(ctx, f.FS, name); err != nil {
		return err
	}
	if err := fsys.WriteFileOnce(ctx, f.FS, name, content, filePerm); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// makeParent creates the folder of a file. An object store needs none.
func makeParent(ctx context.Context, f fsys.FS, name string) error {
	if _, isStore := fsys.AsObjectStore(f); isStore {
		return nil
	}
	return fsys.MkdirAll(ctx, f, path.Dir(name), dirPerm)
}
