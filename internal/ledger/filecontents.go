package ledger

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/checksum"
)

// The list of LoadedFiles also knows the content of each file. All changes here take effect with LoadedFiles.Save.

const (
	contentsPerPage = 512
	// maxAlike limits the paths for one beginning. A sender may deliver a file without rows each day.
	maxAlike = 32
)

// FileRecord is what the list knows about the content at a path. A loaded file may have none.
type FileRecord struct {
	File
	checksum.Content
	// Origin is the path under which the rows were loaded, if the file has been renamed since.
	Origin string `json:"origin,omitempty"`
	// Column is the column of the target that has got that path in each row.
	Column string `json:"column,omitempty"`
	// IsShared says that rows of another content were loaded under that path too, or belong to a renamed file now.
	IsShared bool `json:"shared,omitempty"`
	// IsCopy says that the file is not loaded, because it lies beside a loaded one, as a.csv.gz beside a.csv.
	IsCopy bool `json:"copy,omitempty"`
	// AwaitsTwin says that the file is the copy of a new file. It is new itself if that one goes before it is loaded.
	AwaitsTwin bool `json:"awaits_twin,omitempty"`
}

// RecordOf returns a zero FileRecord for an unknown path.
func (l LoadedFiles) RecordOf(ctx context.Context, path string) (r FileRecord, _ error) {
	err := l.records.get(ctx, File{Path: path}.PathKey(), &r)
	return r, err
}

// LoadedRecordOf is RecordOf for the version of a file that is loaded.
func (l LoadedFiles) LoadedRecordOf(ctx context.Context, path string) (FileRecord, error) {
	r, err := l.RecordOf(ctx, path)
	if r.Path == "" || err != nil {
		return r, err
	}
	if isLoaded, hasChanged, err := l.Find(ctx, r.File); !isLoaded || hasChanged {
		return FileRecord{}, err
	}
	return r, nil
}

// SetRecord also lets FindAlike find the file, unless it is a copy.
func (l LoadedFiles) SetRecord(ctx context.Context, r FileRecord) error {
	if err := l.records.set(ctx, r.PathKey(), r); err != nil || r.IsCopy || r.Head == "" {
		return err
	}
	return l.changeAlike(ctx, r, r.Path)
}

// Retire notes that the file of a record has got another name. FindAlike no longer finds it.
func (l LoadedFiles) Retire(ctx context.Context, r FileRecord) error {
	r.IsShared = true
	if err := l.records.set(ctx, r.PathKey(), r); err != nil {
		return err
	}
	return l.changeAlike(ctx, r)
}

// changeAlike removes the path of a record from those with its beginning, and puts some paths first.
func (l LoadedFiles) changeAlike(ctx context.Context, r FileRecord, first ...string) error {
	var paths []string
	if err := l.alike.get(ctx, r.Head, &paths); err != nil {
		return err
	}
	paths = append(first, slices.DeleteFunc(paths, func(path string) bool { return path == r.Path })...)
	return l.alike.set(ctx, r.Head, paths[:min(len(paths), maxAlike)])
}

// FindAlike returns the loaded files that begin as a content does, the newest first.
func (l LoadedFiles) FindAlike(ctx context.Context, c checksum.Content) (found []FileRecord, _ error) {
	var paths []string
	if err := l.alike.get(ctx, c.Head, &paths); err != nil {
		return nil, err
	}
	for _, path := range paths {
		r, err := l.LoadedRecordOf(ctx, path)
		if err != nil {
			return nil, err
		}
		if r.MayEqual(c) {
			found = append(found, r)
		}
	}
	return found, nil
}

// KnowsOldFiles reports whether a run has looked for the files of an inbox that have no record. It takes a Load.Reads.
func (l LoadedFiles) KnowsOldFiles(ctx context.Context, reads string) (knows bool, _ error) {
	err := l.notes.get(ctx, Digest("old files", reads), &knows)
	return knows, err
}

// SetKnowsOldFiles takes a Load.Reads.
func (l LoadedFiles) SetKnowsOldFiles(ctx context.Context, reads string) error {
	return l.notes.set(ctx, Digest("old files", reads), true)
}
