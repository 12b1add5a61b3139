package iceberg

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// commitPlan is the Data of the one operation that commits a run.
type commitPlan struct {
	Basis  string `json:"basis"`
	Folder string `json:"folder"`
	// Base is the snapshot on which the plan was made.
	Base int64 `json:"base"`
	// AllowsCompaction is what the table said then.
	AllowsCompaction bool `json:"allows_compaction,omitempty"`
	// stagedChange changes the rows.
	stagedChange
	// Folding follows it, and changes only files; nil if none is folded.
	Folding *stagedChange `json:"folding,omitempty"`
	// Digest is that of the rows after a sync; nil if it is unknown.
	Digest *rowDigest `json:"digest,omitempty"`
	// PlannedRecord is nil unless the stored plan brings its record. Otherwise record comes from the operation.
	PlannedRecord *storedRecord `json:"claim,omitempty"`
	record        *plugins.RecordChange
}

// stagedChange is what one snapshot does.
type stagedChange struct {
	// Manifests are in the folder of the run. They list the Added files.
	Manifests []stagedManifest `json:"manifests,omitempty"`
	Added     []string         `json:"added,omitempty"`
	// Removed are the files that a sync takes out.
	Removed []string `json:"removed,omitempty"`
}

// files returns all that the commit adds.
func (p *commitPlan) files() []string {
	if p.Folding == nil {
		return p.Added
	}
	return slices.Concat(p.Added, p.Folding.Added)
}

type stagedManifest struct {
	Path string `json:"path"`
	Spec int64  `json:"spec"`
}

// Plan implements plugins.Committer. A sync writes further files into the folder of the run.
func (w *writer) Plan(ctx context.Context, units []plugins.Manifest) ([]plugins.Op, error) {
	if err := w.audit(ctx, units); err != nil {
		return nil, err
	}
	plan, changes, err := w.planCommit(ctx, units)
	if err != nil {
		return nil, err
	}
	w.planAgain = func(ctx context.Context) (*commitPlan, error) {
		next, _, err := w.planCommit(ctx, units)
		return next, err
	}
	op := plugins.Op{Do: "snapshot", Label: fmt.Sprintf("commit snapshot %d to %s", w.snapshotID(), w.subject()), Output: w.subject(), IsLong: true,
		Changes: changes, Data: []byte(jsonOf(plan))}
	if w.config.syncs() {
		op.Do = rowsync.OpSync
	}
	return []plugins.Op{op}, nil
}

// planCommit builds on the metadata of the design. Only a sync has changes.
func (w *writer) planCommit(ctx context.Context, units []plugins.Manifest) (_ *commitPlan, changes *plugins.Changes, err error) {
	d := w.design
	plan := &commitPlan{Basis: d.basis(), Folder: w.runFolder(d.metadata), Base: d.Current, AllowsCompaction: d.allowsCompaction()}
	if plan.stagedChange, err = w.changeOf(units); err != nil {
		return nil, nil, err
	}
	added, err := w.addedFiles(ctx, plan.stagedChange)
	if err != nil {
		return nil, nil, err
	}
	if len(w.config.part) > 0 {
		if err := w.refuseStrays(added); err != nil {
			return nil, nil, err
		}
	}
	if w.config.syncs() {
		changes, err = w.planSync(ctx, plan, units, added)
	} else {
		_, err = w.removedFiles(ctx, plan, added) // a refusal is better now, while the run can still be given up
	}
	return plan, changes, err
}

// changeOf lists the manifests and the files of some units.
func (w *writer) changeOf(units []plugins.Manifest) (c stagedChange, _ error) {
	basis := w.design.basis()
	for _, unit := range units {
		if store := storeOf(unit); unit.Store != "" && store.basis != basis {
			return c, w.schemaChanged()
		} else if store.manifest != "" {
			c.Manifests = append(c.Manifests, stagedManifest{store.manifest, int64(w.design.SpecID)})
		}
		for _, f := range unit.Files {
			c.Added = append(c.Added, f.Path)
		}
	}
	return c, nil
}

// stage lists the added files in the folder of the run.
func (w *writer) stage(ctx context.Context, added []entry, removed []string) (stagedChange, error) {
	c := stagedChange{Removed: removed}
	list, err := w.writeManifests(ctx, w.runFolder(w.design.metadata), w.snapshotID(), added)
	for _, of := range list {
		c.Manifests = append(c.Manifests, stagedManifest{text(of["manifest_path"]), number(of["partition_spec_id"])})
	}
	for _, e := range added {
		c.Added = append(c.Added, e.Path)
	}
	return c, err
}

func (w *writer) addedFiles(ctx context.Context, c stagedChange) (added []entry, _ error) {
	for _, staged := range c.Manifests {
		entries, err := w.entries(ctx, w.design.metadata, manifest{"manifest_path": staged.Path, "partition_spec_id": staged.Spec})
		if err != nil {
			return nil, err
		}
		added = append(added, entries...)
	}
	if len(added) != len(c.Added) {
		return nil, fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "the manifests in %s have %d of the %d files", w.runFolder(w.design.metadata), len(added), len(c.Added))
	}
	return added, nil
}

// removedFiles returns the files that the commit takes out of the current snapshot. It fails if others have changed their rows.
func (w *writer) removedFiles(ctx context.Context, plan *commitPlan, added []entry) (map[string]bool, error) {
	m := w.design.metadata
	overtaken := fault.Fatal(plugins.ReasonChanged, "this run has changed nothing; start a new one", "another writer has changed rows of %s that this run replaces", w.subject())
	switch {
	case w.config.WriteMode == modeAppend:
		return nil, nil
	case w.config.syncs():
		hasSameFiles, err := w.hasFilesOf(ctx, plan.Base)
		if !hasSameFiles || err != nil { // even a compaction moves the rows that position deletes name
			return nil, cmp.Or[error](err, overtaken)
		}
		return setOf(plan.Removed), w.sync.Confirm(ctx)
	}
	now, err := w.replacedFiles(ctx, m.Current, added)
	if err != nil || m.hasRowsOf(w.survey.Snapshot) {
		return now, err
	}
	before, err := w.replacedFiles(ctx, w.survey.Snapshot, added)
	if err == nil && !maps.Equal(before, now) {
		err = overtaken
	}
	return now, err
}

func (w *writer) replacedFiles(ctx context.Context, snapshot int64, added []entry) (map[string]bool, error) {
	m := w.design.metadata
	loaded, replaced := map[partition]bool{}, map[string]bool{}
	for _, e := range added {
		loaded[e.partition] = true
	}
	files, err := w.liveFiles(ctx, m, m.snapshot(snapshot))
	if err == nil && len(w.config.part) > 0 {
		files, err = w.inPart(m, w.config.part, files)
	}
	for _, e := range files {
		if w.config.WriteMode == modeOverwrite || loaded[e.partition] {
			replaced[e.Path] = true
		} else if e.spec != m.SpecID && e.Content == contentData {
			return nil, fault.Fatal(plugins.ReasonSchema, "let Spark call rewrite_data_files with rewrite-all, or overwrite the whole table",
				"%s has files of an earlier partitioning, whose rows would stay beside the new ones", w.subject())
		}
	}
	return replaced, err
}

// writeManifests lists new files, apart by their spec and content.
func (w *writer) writeManifests(ctx context.Context, folder string, snapshotID int64, added []entry) (list []manifest, _ error) {
	const maxEntries = 2000
	groups := map[[2]int64][]entry{}
	for _, e := range added {
		kind := [2]int64{int64(e.spec), e.Content}
		groups[kind] = append(groups[kind], e)
	}
	for _, group := range groups {
		for entries := range slices.Chunk(group, maxEntries) {
			written, err := w.writeManifest(ctx, w.design.metadata, folder, snapshotID, entries)
			if err != nil {
				return nil, err
			}
			list = append(list, written)
		}
	}
	return list, nil
}
