package iceberg

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A run has one folder among the data of the table. Beside its files that has the manifest of each unit, and the fence.

const runFolderPrefix = "weft-"

func runFolderName(snapshotID int64) string {
	return fmt.Sprintf("%s%016x", runFolderPrefix, snapshotID)
}

func (w *writer) runFolder(m *metadata) string {
	return m.folder("data") + "/" + runFolderName(w.snapshotID())
}

func (w *writer) fence(m *metadata) lake.Fence {
	return lake.Fence{Files: w.Files, RunFolder: w.runFolder(m)}
}

// Prepare implements plugins.Committer. It creates a missing table.
func (w *writer) Prepare(ctx context.Context) error {
	m, err := w.catalog.load(ctx)
	if m == nil && err == nil && w.survey.UUID == "" {
		if m, err = w.newTable(w.survey.Columns); err == nil {
			err = w.catalog.create(ctx, m)
		}
	}
	if err != nil {
		return err
	}
	if err := w.load(ctx); err != nil {
		return err
	}
	m = w.design.metadata
	if err := w.MakeFolder(ctx, m.folder("metadata")); err != nil {
		return err
	}
	return w.fence(m).Prepare(ctx)
}

// Fence implements plugins.Committer.
func (w *writer) Fence(ctx context.Context, generation int64, adopted []plugins.Attempt) error {
	m, err := w.catalog.load(ctx)
	if m == nil {
		return err
	}
	return w.fence(m).Raise(ctx, generation, adopted)
}

func (w *writer) audit(ctx context.Context, units []plugins.Manifest) error {
	if w.sync.Reads == plugins.ReadsAllRows { // only such a run can go on after another writer has changed rows
		w.shared.reloadNext()
	}
	if err := w.load(ctx); err != nil {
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
func (w *writer) requireFiles(ctx context.Context, files []string) error {
	entries, err := w.ListFolder(ctx, w.runFolder(w.design.metadata))
	found := map[string]bool{}
	for _, e := range entries {
		found[e.Name] = true
	}
	if i := slices.IndexFunc(files, func(file string) bool { return !found[path.Base(file)] }); i >= 0 && err == nil {
		return fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "the file %s was deleted before its commit", files[i])
	}
	return err
}

// cleanFolder removes all but the committed files.
func (w *writer) cleanFolder(ctx context.Context, folder string, committed []string) error {
	if len(committed) == 0 {
		return w.RemoveAll(ctx, folder)
	}
	kept := setOf(committed)
	entries, err := w.ListFolder(ctx, folder)
	for _, e := range entries {
		if file := folder + "/" + e.Name; err == nil && !kept[file] {
			err = w.RemoveAll(ctx, file)
		}
	}
	return err
}

func setOf(list []string) map[string]bool {
	set := map[string]bool{}
	for _, member := range list {
		set[member] = true
	}
	return set
}

// Abort implements plugins.Committer. The run may have been killed after its commit, and its snapshot may have expired since.
func (w *writer) Abort(ctx context.Context) error { return w.keepCommittedFiles(ctx) }

// keepCommittedFiles removes all else from the folder of the run.
func (w *writer) keepCommittedFiles(ctx context.Context) error {
	w.shared.reloadNext()
	m, err := w.catalog.load(ctx)
	if m == nil {
		return err
	}
	committed, err := w.committedFiles(ctx, m, w.runFolder(m))
	if err != nil {
		return err
	}
	return w.cleanFolder(ctx, w.runFolder(m), committed)
}

// committedFiles returns the files in the folder of the run that a snapshot reaches.
func (w *writer) committedFiles(ctx context.Context, m *metadata, folder string) (committed []string, _ error) {
	entries, err := w.ListFolder(ctx, folder)
	if len(entries) == 0 {
		return nil, err
	}
	later := slices.Clone(m.Snapshots)
	if before := m.snapshot(w.survey.Snapshot); before != nil { // what is older than the run cannot have its files
		later = slices.DeleteFunc(later, func(s snapshot) bool { return s.ID == before.ID || s.Sequence < before.Sequence })
	}
	needed, err := w.reachable(ctx, m, later, func(s snapshot) bool { return s.Summary[runSummary] == w.setup.Run })
	for _, e := range entries {
		if file := folder + "/" + e.Name; needed.has(file) {
			committed = append(committed, file)
		}
	}
	return committed, err
}
