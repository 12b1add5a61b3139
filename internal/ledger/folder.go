package ledger

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"syscall"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// Folder is a Store on a file system or an object store. Each text has a folder, in which the file with the highest number
// counts. Only one writer can create the next number. All names begin with a dot, which Hive and Spark skip:
//
//	<Dir>/.<name>/.v-000042
type Folder struct {
	FS  fsys.FS
	Dir string
	// Perm has the permissions of new folders, before the umask.
	Perm fs.FileMode
	// Classify, if not nil, gives an error of the file system its class.
	Classify func(op string, err error) error
}

const (
	revisions    fsys.Series = ".v-"
	maxFileBytes             = 64 << 20
)

// Place implements Store.
func (f Folder) Place() string { return f.Dir }

func (f Folder) dirOf(name string) string { return path.Join(f.Dir, "."+name) }

// Get implements Store.
func (f Folder) Get(ctx context.Context, name string) (text string, revision int64, err error) {
	dir := f.dirOf(name)
	for {
		entries, err := f.FS.List(ctx, dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", 0, f.Explain("read", err)
		}
		tried := revision
		revision = revisions.Newest(entries)
		if revision == 0 {
			return "", 0, nil
		}
		data, err := fsys.ReadFile(ctx, f.FS, path.Join(dir, revisions.Name(revision)), maxFileBytes)
		if errors.Is(err, fs.ErrNotExist) && revision != tried { // a writer has replaced it since the listing
			continue
		}
		text, _, _ = strings.Cut(string(data), "\n")
		return text, revision, f.Explain("read", err)
	}
}

// Put implements Store. The text must have one line.
func (f Folder) Put(ctx context.Context, name, text string, revision int64) error {
	dir := f.dirOf(name)
	if _, isStore := fsys.AsObjectStore(f.FS); revision == 0 && !isStore {
		if err := fsys.MkdirAll(ctx, f.FS, dir, f.Perm); err != nil {
			return f.Explain("write", err)
		}
	}
	data := text + "\n" + rand.Text() + "\n" // an object store tells competing writers apart by their data
	err := revisions.ClaimWhole(ctx, f.FS, dir, revision+1, []byte(data), f.Perm&0o666)
	if errors.Is(err, fs.ErrExist) || errors.Is(err, fs.ErrNotExist) && revision > 0 {
		return ErrChanged
	}
	if err != nil {
		return f.Explain("write", err)
	}
	return f.removeOlder(ctx, dir, revision+1)
}

// removeOlder returns ErrChanged if a higher number exists. The caller's number may then have been free only because
// a later writer had removed its file.
func (f Folder) removeOlder(ctx context.Context, dir string, own int64) error {
	entries, err := f.FS.List(ctx, dir)
	if err != nil {
		return f.Explain("write", err)
	}
	if revisions.Newest(entries) > own {
		return ErrChanged
	}
	for _, e := range entries {
		if n, ok := revisions.Number(e.Name); ok && n < own {
			_ = f.FS.Remove(ctx, path.Join(dir, e.Name)) // the next writer tries again
		}
	}
	return nil
}

// Explain gives an error of the file system its class. It adds ErrUnusable if no later try would help.
func (f Folder) Explain(verb string, err error) error {
	if err == nil {
		return nil
	}
	for _, lasting := range []error{fs.ErrPermission, fsys.ErrUnsupported, fsys.ErrNotDir, syscall.EROFS, syscall.ENAMETOOLONG} {
		if errors.Is(err, lasting) {
			err = fmt.Errorf("%w: %w", ErrUnusable, err)
		}
	}
	if f.Classify != nil {
		return f.Classify(verb+" the ledger", err)
	}
	return fmt.Errorf("%s the ledger: %w", verb, err)
}
