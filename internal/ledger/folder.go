package ledger

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/parallel"
)

// Folder is a Store on a file system or an object store. Each text has a folder, in which the file with the highest number
// counts. Only one writer can create the next number. All names begin with a dot, which Hive and Spark skip:
//
//	<Dir>/.<name>/.v-000042
type Folder struct {
	FS  fsys.FS
	Dir string
	// Table is the folder whose readers and writers the ledger gets. Without it, the ledger is only for its creator.
	Table fsys.Path
	// IsForWriters says that Table is only a name. The ledger is then for those who share the parent of Dir.
	IsForWriters bool
	// Classify, if not nil, gives an error of the file system its class.
	Classify func(op string, err error) error
}

const (
	revisions    fsys.Series = ".v-"
	maxFileBytes             = 64 << 20
)

// Place implements Store.
func (f Folder) Place() string { return f.Dir }

// textFiles names the files with the revisions of one text.
type textFiles struct {
	dir   string
	names fsys.Series
	// skips, if not nil, is true for a name of the series that is no revision.
	skips func(fsys.Info) bool
	// written, if not nil, keeps the revision that the caller has written last.
	written *writtenFile
	// listed, if not nil, is a listing of dir that the caller has just made.
	listed []fsys.Info
}

// writtenFile spares a master the reading of its own text. The file of a revision never changes. A ledger that was
// deleted or restored may have another file of that name, but with another time or size.
type writtenFile struct {
	dir  string
	info fsys.Info
	text string
	// wasOpen says that the file had the right mode at once. The next files in its folder have it too.
	wasOpen bool
}

// is reports whether a file in the listing of a folder is the written one. w may be nil.
func (w *writtenFile) is(dir, name string, entries []fsys.Info) bool {
	return w != nil && w.dir == dir && w.info.Name == name && slices.Contains(entries, w.info)
}

func (f Folder) filesOf(name string) textFiles {
	return textFiles{dir: path.Join(f.Dir, "."+name), names: revisions}
}

// Get implements Store.
func (f Folder) Get(ctx context.Context, name string) (string, int64, error) {
	text, revision, err := f.read(ctx, f.filesOf(name))
	return text, revision, f.Explain(ctx, "read", err)
}

// Put implements Store. The text must have one line.
func (f Folder) Put(ctx context.Context, name, text string, revision int64) (err error) {
	files := f.filesOf(name)
	if revision == 0 {
		err = f.makeFolders(ctx, files.dir)
	}
	if err == nil {
		err = f.write(ctx, files, text, revision+1)
	}
	return f.Explain(ctx, "write", err)
}

// Names returns the names of all texts.
func (f Folder) Names(ctx context.Context) (names []string, _ error) {
	entries, err := f.list(ctx, f.Dir)
	for _, e := range entries {
		if name, isText := strings.CutPrefix(e.Name, "."); isText && e.Dir {
			names = append(names, name)
		}
	}
	return names, f.Explain(ctx, "read", err)
}

// list takes a missing folder for empty.
func (f Folder) list(ctx context.Context, dir string) ([]fsys.Info, error) {
	entries, err := f.FS.List(ctx, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return entries, err
}

func (f Folder) read(ctx context.Context, files textFiles) (text string, revision int64, _ error) {
	for entries := files.listed; ; entries = nil {
		if entries == nil {
			var err error
			if entries, err = f.list(ctx, files.dir); err != nil {
				return "", 0, err
			}
		}
		if files.skips != nil {
			entries = slices.DeleteFunc(entries, files.skips)
		}
		tried := revision
		revision = files.names.Newest(entries)
		if revision == 0 {
			return "", 0, nil
		}
		if files.written.is(files.dir, files.names.Name(revision), entries) {
			return files.written.text, revision, nil
		}
		data, err := fsys.ReadFile(ctx, f.FS, path.Join(files.dir, files.names.Name(revision)), maxFileBytes)
		if errors.Is(err, fs.ErrNotExist) && revision != tried { // a writer has replaced it since the listing
			continue
		}
		text, _, _ = strings.Cut(string(data), "\n")
		return text, revision, err
	}
}

// write creates the file of a revision, and removes the older ones.
func (f Folder) write(ctx context.Context, files textFiles, text string, revision int64) error {
	data := text + "\n" + rand.Text() + "\n" // an object store tells competing writers apart by their data
	isOpen := files.written != nil && files.written.dir == files.dir && files.written.wasOpen
	isOpen, err := f.createFile(ctx, path.Join(files.dir, files.names.Name(revision)), []byte(data), isOpen)
	if errors.Is(err, fs.ErrExist) || errors.Is(err, fs.ErrNotExist) && revision > 1 {
		return ErrChanged
	}
	if err != nil {
		return err
	}
	var entries []fsys.Info
	parallel.Do(func() { entries, err = f.FS.List(ctx, files.dir) }, func() {
		if revision > 1 { // it counts no longer, whatever the listing shows
			_ = f.FS.Remove(ctx, path.Join(files.dir, files.names.Name(revision-1))) // the next writer tries again
		}
	})
	if err != nil {
		return err
	}
	own := slices.IndexFunc(entries, func(e fsys.Info) bool { return e.Name == files.names.Name(revision) })
	if files.written != nil && own >= 0 {
		*files.written = writtenFile{dir: files.dir, info: entries[own], text: text, wasOpen: isOpen}
	}
	return f.removeOlder(ctx, files, entries, revision)
}

// removeOlder removes the files before the last but one. It returns ErrChanged if a higher number exists. The caller's number may
// then have been free only because a later writer had removed its file.
func (f Folder) removeOlder(ctx context.Context, files textFiles, entries []fsys.Info, own int64) error {
	if files.names.Newest(entries) > own {
		return ErrChanged
	}
	for _, e := range entries {
		if n, ok := files.names.Number(e.Name); ok && n < own-1 {
			_ = f.FS.Remove(ctx, path.Join(files.dir, e.Name)) // the next writer tries again
		}
	}
	return nil
}

// Exists reports whether the folder has any content, or is closed to the account. It is false if the account cannot even
// tell whether the folder is there.
func (f Folder) Exists(ctx context.Context) (bool, error) {
	exists, _, err := f.Look(ctx)
	return exists, err
}

// Look is Exists, and also returns the entries of the folder if it could list them.
func (f Folder) Look(ctx context.Context) (exists bool, entries []fsys.Info, _ error) {
	entries, err := f.list(ctx, f.Dir)
	if errors.Is(err, fs.ErrPermission) {
		_, err = f.FS.Stat(ctx, f.Dir)
		if err == nil {
			return true, nil, nil
		}
	}
	if IsLasting(err) || errors.Is(err, fs.ErrNotExist) {
		return false, nil, nil
	}
	return slices.ContainsFunc(entries, func(e fsys.Info) bool { return !strings.HasPrefix(e.Name, fsys.CheckPrefix) }), entries, err
}

// CheckStore returns ErrUnusable if the folder is on an object store that cannot keep a ledger. That needs conditional writes,
// and a listing that shows each new object. Some stores accept the condition and ignore it, so only a trial tells.
func (f Folder) CheckStore(ctx context.Context) error {
	store, isStore := fsys.AsObjectStore(f.FS)
	if !isStore {
		return nil
	}
	err := store.CheckPutOnce(ctx, f.Dir)
	if IsLasting(err) || errors.Is(err, fsys.ErrListsLate) {
		err = fmt.Errorf("%w: %w", ErrUnusable, err)
	}
	if f.Classify != nil {
		return f.Classify("try conditional writes for the ledger", err)
	}
	return err
}

// IsLasting reports whether an error of a file system says that the account cannot keep a ledger in that place.
func IsLasting(err error) bool {
	lasting := []error{fs.ErrPermission, fsys.ErrUnsupported, fsys.ErrNotDir, syscall.EROFS, syscall.ENAMETOOLONG}
	return slices.ContainsFunc(lasting, func(kind error) bool { return errors.Is(err, kind) })
}

// Explain gives an error of the file system its class. If no later try would help, it refuses the run, or it adds
// ErrUnusable if there is no ledger yet.
func (f Folder) Explain(ctx context.Context, verb string, err error) error {
	if err == nil || errors.Is(err, ErrChanged) {
		return err
	}
	if IsLasting(err) && f.isShared() {
		exists, lookErr := f.Exists(ctx)
		if exists {
			return f.closedError(ctx, verb, err)
		}
		if lookErr != nil {
			err = lookErr
		}
	}
	if IsLasting(err) {
		err = fmt.Errorf("%w: %w", ErrUnusable, err)
	}
	if f.Classify != nil {
		return f.Classify(verb+" the ledger", err)
	}
	return fmt.Errorf("%s the ledger: %w", verb, err)
}
