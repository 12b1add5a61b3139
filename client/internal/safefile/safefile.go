package safefile

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/weft-hadoop/weft/client/internal/apierror"
)

// conflict is an fs.ErrExist with a text of its own.
type conflict string

// Error implements error.
func (c conflict) Error() string { return string(c) }

// Unwrap returns fs.ErrExist.
func (conflict) Unwrap() error { return fs.ErrExist }

func refuseConflict(file, hint, why string) error {
	return apierror.From(apierror.Usage("save "+file, hint, "%w", conflict(why)), nil)
}

// Saving lets only one draft compare and replace a file at a time.
var Saving sync.Mutex

// Replace gives a file a new content, unless it differs from old by now. The file keeps its mode and its group. The caller
// holds Saving.
func Replace(folder *os.Root, file string, old, text []byte) error {
	now, err := folder.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) || err == nil && !bytes.Equal(now, old) {
		return refuseConflict(file, "save under another name, or open the file again and repeat your changes", "the file has changed on disk since it was opened")
	}
	if err != nil || bytes.Equal(old, text) {
		return err
	}
	info, err := folder.Lstat(file)
	switch {
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return apierror.Refusal("save "+file, "open the file that it points to, or save under another name", "it is a symbolic link")
	case info.Mode().Perm()&0o200 == 0:
		return apierror.Refusal("save "+file, "save under another name", "the file is read-only")
	}
	return writeBeside(folder, file, text, 0o600, func(temporary string) error {
		return errors.Join(keepGroup(folder, temporary, info), folder.Chmod(temporary, info.Mode().Perm()))
	}, folder.Rename)
}

// keepGroup gives a new file the group of the old one, so that the same people can read it.
func keepGroup(folder *os.Root, file string, old fs.FileInfo) error {
	if stat, ok := old.Sys().(*syscall.Stat_t); ok {
		return folder.Chown(file, -1, int(stat.Gid))
	}
	return nil
}

// Create writes a file that must not exist yet. With isPrivate, only its owner can read it.
func Create(folder *os.Root, file string, text []byte, isPrivate bool) error {
	mode := fs.FileMode(0o666)
	if isPrivate {
		mode = 0o600
	}
	err := folder.MkdirAll(filepath.Dir(file), 0o777)
	if err == nil {
		err = writeBeside(folder, file, text, mode, func(string) error { return nil }, folder.Link) // unlike Rename, it replaces nothing
	}
	if errors.Is(err, fs.ErrExist) {
		return refuseConflict(file, "choose another name", "a file of this name exists")
	}
	return err
}

// writeBeside writes a hidden file beside another, prepares it, and publishes it under that name.
func writeBeside(folder *os.Root, file string, text []byte, mode fs.FileMode, prepare func(string) error, publish func(from, to string) error) error {
	temporary := filepath.Join(filepath.Dir(file), ".weft-"+rand.Text())
	f, err := folder.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	defer folder.Remove(temporary)
	_, err = f.Write(text)
	if err := errors.Join(err, prepare(temporary), f.Sync(), f.Close()); err != nil {
		return err
	}
	return publish(temporary, file)
}
