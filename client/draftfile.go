package client

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

var lineWithEnd = lazyregexp.New(`([^\r\n]*)(\r\n|\r|\n)`)

// plainLines returns a text as a browser edits it: without a byte order mark, and with \n at the end of each line.
func plainLines(text string) string {
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(text, byteOrderMark))
}

// withLinesOf undoes plainLines. A line that the old text has keeps its end, and a new one gets that of the first line.
func withLinesOf(old, text []byte) []byte {
	ends, end := map[string][]string{}, ""
	for _, m := range lineWithEnd().FindAllStringSubmatch(strings.TrimPrefix(string(old), byteOrderMark), -1) {
		ends[m[1]], end = append(ends[m[1]], m[2]), cmp.Or(end, m[2])
	}
	var out []byte
	if bytes.HasPrefix(old, []byte(byteOrderMark)) {
		out = []byte(byteOrderMark)
	}
	for line := range strings.Lines(string(text)) {
		line, hasEnd := strings.CutSuffix(line, "\n")
		own := cmp.Or(end, "\n")
		if list := ends[line]; len(list) > 0 {
			own, ends[line] = list[0], list[1:]
		}
		if out = append(out, line...); hasEnd {
			out = append(out, own...)
		}
	}
	return out
}

// Stored returns the content of the file when it was opened or saved, with its secrets.
func (d *Draft) Stored() []byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.stored
}

// IsSaved reports whether the draft's file had this text when it was opened or saved.
func (d *Draft) IsSaved(t *JobText) bool {
	text, found := d.reveal(t)
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.file != "" && len(found) == 0 && plainLines(string(d.stored)) == string(text)
}

// conflict is an fs.ErrExist with a text of its own.
type conflict string

// Error implements error.
func (c conflict) Error() string { return string(c) }

// Unwrap returns fs.ErrExist.
func (conflict) Unwrap() error { return fs.ErrExist }

func refuseConflict(file, hint, why string) error {
	return publicError(usageError("save "+file, hint, "%w", conflict(why)), nil)
}

// saving lets only one draft compare and replace a file at a time.
var saving sync.Mutex

// Save writes a text with its secrets to a file in a folder, all at once. It refuses the draft's own file if that has
// changed on disk, and any other file that exists, with an error that is an fs.ErrExist. The file keeps its
// mode. The text may have mistakes.
func (d *Draft) Save(folder *os.Root, file string, t *JobText) error {
	text, err := d.Reveal(t)
	if err != nil {
		return err
	}
	saving.Lock()
	defer saving.Unlock()
	d.mu.Lock()
	old, isOwn := d.stored, file == d.file
	d.mu.Unlock()
	hasSecrets := len(d.survey(text).Secrets) > 0
	if text = withLinesOf(old, text); isOwn {
		err = replaceFile(folder, file, old, text)
	} else {
		err = createFile(folder, file, text, hasSecrets)
	}
	if _, isRefusal := errors.AsType[*Error](err); isRefusal {
		return err
	} else if err != nil {
		return publicError(errcode.New(errcode.Usage, "save "+file, err), nil)
	}
	d.mu.Lock()
	d.file, d.stored, d.unsaved = file, text, nil
	d.mu.Unlock()
	d.trust(t)
	return nil
}

func replaceFile(folder *os.Root, file string, old, text []byte) error {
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
		return refuseDraft("save "+file, "open the file that it points to, or save under another name", "it is a symbolic link")
	case info.Mode().Perm()&0o200 == 0:
		return refuseDraft("save "+file, "save under another name", "the file is read-only")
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

func createFile(folder *os.Root, file string, text []byte, isPrivate bool) error {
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
