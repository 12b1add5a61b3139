package paimon

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Data files must be in the folders of their buckets, so a run writes them there. Its own folder has the fence, the lists
// of its files, and a note for each folder that has got one.

func (w *writer) runFolder() string { return w.root + "/." + w.commitUser() }

func (w *writer) fence() lake.Fence { return lake.Fence{Files: w.Files, RunFolder: w.runFolder()} }

func (w *writer) notesFolder() string { return w.runFolder() + "/folders" }

func (w *writer) runOutput() (*output, error) {
	return w.newOutput(w.design.layout, w.commitUser(), w.notesFolder())
}

// Prepare implements plugins.Committer. It creates a missing table.
func (w *writer) Prepare(ctx context.Context) error {
	s, err := w.latestSchema(ctx)
	if s == nil && err == nil && w.survey.Created == 0 {
		if s, err = w.newSchema(w.survey.Columns); err == nil {
			err = w.create(ctx, s)
		}
	}
	if err != nil {
		return err
	}
	w.design = nil // another run may have created the table
	if _, _, err := w.load(ctx); err != nil {
		return err
	}
	if err := w.MakeFolder(ctx, w.notesFolder()); err != nil {
		return err
	}
	return w.fence().Prepare(ctx)
}

// Fence implements plugins.Committer.
func (w *writer) Fence(ctx context.Context, generation int64, adopted []plugins.Attempt) error {
	if err := w.findRoot(ctx); err != nil || w.root == "" {
		return err
	}
	return w.fence().Raise(ctx, generation, adopted)
}

// stage stores a value in the folder of the run, and returns its name. That follows from the value, so a repeated plan
// without new files is the same.
func (w *writer) stage(ctx context.Context, value any) (string, error) {
	data := jsonOf(value)
	name := digestOf(string(data)) + ".json"
	return name, w.ReplaceFile(ctx, w.runFolder()+"/"+name, data)
}

func (w *writer) readStaged(ctx context.Context, name string, value any) error {
	err := w.readJSON(ctx, w.runFolder()+"/"+name, value)
	if errors.Is(err, fs.ErrNotExist) {
		return deletedError(w.runFolder() + "/" + name)
	}
	return err
}

func deletedError(file string) error {
	return fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "the file %s was deleted before its commit", file)
}

// audit is plugins.TargetInfo.Audit.
func (w *writer) audit(ctx context.Context, units []plugins.Manifest) error {
	if _, _, err := w.load(ctx); err != nil {
		return err
	}
	var files []string
	for _, unit := range units {
		for _, f := range unit.Files {
			files = append(files, f.Path)
		}
	}
	return w.requireFiles(ctx, files)
}

// requireFiles notices that remove_orphan_files has deleted files of a run that stood still.
func (t *table) requireFiles(ctx context.Context, files []string) error {
	isThere, isListed := map[string]bool{}, map[string]bool{}
	for _, file := range files {
		if folder, _ := path.Split(file); !isListed[folder] {
			entries, err := t.ListFolder(ctx, strings.TrimSuffix(folder, "/"))
			if isListed[folder] = true; err != nil {
				return err
			}
			for _, e := range entries {
				isThere[folder+e.Name] = true
			}
		}
		if !isThere[file] {
			return deletedError(file)
		}
	}
	return nil
}

// Abort implements plugins.Committer. It removes the files of the run that no snapshot has. The run may have been killed
// after its commit, and that snapshot may have expired since.
func (w *writer) Abort(ctx context.Context) error {
	if err := w.findRoot(ctx); err != nil || w.root == "" {
		return err
	}
	notes, err := w.ListFolder(ctx, w.notesFolder())
	if err != nil {
		return err
	}
	var folders []string
	for _, note := range slices.DeleteFunc(notes, func(e fsys.Info) bool { return strings.HasPrefix(e.Name, ".") }) {
		folder, err := w.ReadFile(ctx, w.notesFolder()+"/"+note.Name)
		if err != nil {
			return err
		}
		folders = append(folders, string(folder))
	}
	if folders != nil {
		isKept, err := w.committedNames(ctx)
		if err != nil {
			return err
		}
		if err := (&output{table: w.table, mark: w.commitUser()}).removeMarked(ctx, folders, isKept); err != nil {
			return err
		}
	}
	return w.RemoveAll(ctx, w.runFolder())
}

// committedNames returns at least those files of the run that a snapshot needs.
func (w *writer) committedNames(ctx context.Context) (map[string]bool, error) {
	latest, err := w.latestSnapshot(ctx)
	if err != nil {
		return nil, err
	}
	own, isKnown, err := w.findCommit(ctx, w.survey.Base.ID, latest)
	if err != nil || isKnown {
		names, namesErr := w.namesIn(ctx, own)
		return names, cmp.Or(err, namesErr)
	}
	all, err := w.allSnapshots(ctx)
	if err != nil {
		return nil, err
	}
	return w.namesIn(ctx, all...)
}

// findCommit returns the snapshot of the run, or the zero one. isKnown is false if it may have expired.
func (w *writer) findCommit(ctx context.Context, after int64, latest snapshot) (own snapshot, isKnown bool, _ error) {
	later, isComplete, err := w.since(ctx, after, latest)
	if at := slices.IndexFunc(later, func(s snapshot) bool { return s.User == w.commitUser() }); at >= 0 {
		return later[at], true, nil
	}
	return snapshot{}, isComplete, err
}
