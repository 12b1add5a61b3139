package ledger

import (
	"context"
	"fmt"
	"path"
	"strconv"
	"strings"
)

// With filesPerPage, the look-ups for a listing need at most one page for each 1,000 loaded files.
const filesPerPage = 4096

// File is a version of a source file.
type File struct {
	// Path has the scheme and the server. ModTime is in milliseconds since 1970.
	Path    string `json:"path"`
	Size    int64  `json:"size"`
	ModTime int64  `json:"mtime"`
}

// PathKey identifies the path of a file, and does not reveal it.
func (f File) PathKey() string { return Digest(f.Path) }

// versionKey stays the same if the file moves into another folder.
func (f File) versionKey() string { return Digest(path.Base(f.Path), fmt.Sprint(f.Size, f.ModTime)) }

// LoadedFiles lists the files whose rows a target has got. A load adds its files after the last step of its commit, and
// before its entry becomes committed. A value serves one operation, because it keeps the pages that it has read.
type LoadedFiles struct {
	// versions has the versionKey for each PathKey, and paths the reverse. The text of a forgotten file is empty.
	versions, paths pageTree
	// arrivals has the Arrival for each PathKey, and notes has the facts about parts and inboxes. They may lack a file.
	arrivals, notes pageTree
	// records has the FileRecord for each PathKey, and alike the paths for each Content.Head. They may lack a file.
	records, alike pageTree
}

// LoadedFiles does no I/O.
func (l Ledger) LoadedFiles() LoadedFiles {
	return LoadedFiles{versions: l.newTree("files-", filesPerPage), paths: l.newTree("paths-", filesPerPage),
		arrivals: l.newTree("arrivals-", arrivalsPerPage), notes: l.newTree("inbox-", arrivalsPerPage),
		records: l.newTree("contents-", contentsPerPage), alike: l.newTree("alike-", contentsPerPage)}
}

func (t pageTree) text(ctx context.Context, key string) (string, error) {
	p, err := t.pageOf(ctx, key)
	if err != nil {
		return "", err
	}
	return strings.Trim(string(p.values[key]), `"`), nil
}

func (t pageTree) setText(ctx context.Context, key, text string) error {
	p, err := t.pageOf(ctx, key)
	if err != nil {
		return err
	}
	quoted := strconv.Quote(text)
	p.isChanged = p.isChanged || string(p.values[key]) != quoted
	p.values[key] = []byte(quoted)
	return nil
}

// IsEmpty reports whether no file was ever added.
func (l LoadedFiles) IsEmpty(ctx context.Context) (bool, error) {
	root, err := l.versions.pageOf(ctx, "")
	return err == nil && len(root.values) == 0, err
}

// Find reports whether the list has the path of a file, and whether it has another size or time for it.
func (l LoadedFiles) Find(ctx context.Context, f File) (isLoaded, hasChanged bool, _ error) {
	version, err := l.versions.text(ctx, f.PathKey())
	return version != "", version != "" && version != f.versionKey(), err
}

// FindTwin returns the PathKey of a loaded file with the same name, size and time; "" if there is none.
func (l LoadedFiles) FindTwin(ctx context.Context, f File) (string, error) {
	return l.paths.text(ctx, f.versionKey())
}

// Add takes effect with Save.
func (l LoadedFiles) Add(ctx context.Context, f File) error {
	if err := l.paths.setText(ctx, f.versionKey(), f.PathKey()); err != nil {
		return err
	}
	return l.versions.setText(ctx, f.PathKey(), f.versionKey())
}

// Forget lets a file count as new. It keeps its Arrival, and takes effect with Save.
func (l LoadedFiles) Forget(ctx context.Context, f File) error {
	if err := l.paths.setText(ctx, f.versionKey(), ""); err != nil {
		return err
	}
	return l.versions.setText(ctx, f.PathKey(), "")
}

// Save stores the changes. After ErrChanged the operation must begin again, with a new value.
func (l LoadedFiles) Save(ctx context.Context) error {
	for _, tree := range []pageTree{l.paths, l.versions, l.arrivals, l.records, l.alike, l.notes} {
		if err := tree.save(ctx); err != nil {
			return err
		}
	}
	return nil
}
