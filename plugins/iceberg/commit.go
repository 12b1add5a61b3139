package iceberg

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"time"
	"uuid"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// The notes of a commit. They outlast a snapshot that expires.
const noteSent, noteCommitted = "snapshot-sent", "snapshot-committed"

// runSummary names the run in the summary of a snapshot.
const runSummary = "weft.run"

const maxCommitTries = 20

var commitBackoff = retry.Backoff{First: 50 * time.Millisecond, Most: 5 * time.Second, Tries: maxCommitTries}

// UseNotebook implements plugins.NotebookUser.
func (w *writer) UseNotebook(n plugins.Notebook) { w.notebook = n }

func (w *writer) note(ctx context.Context, name string) error {
	if err := w.notebook.Add(ctx, name); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// Apply implements plugins.Committer. No status of the catalogue is trusted: only the metadata shows whether it has the commit.
func (w *writer) Apply(ctx context.Context, op plugins.Op) error {
	plan := &commitPlan{record: op.Record}
	if err := json.Unmarshal(op.Data, plan); err != nil {
		return err
	}
	var failure error
	for try := 0; ; try++ {
		tried := w.design
		if try == 0 || failure != nil {
			w.shared.reloadNext()
		}
		isDone, err := w.isCommitted(ctx, plan)
		if err != nil {
			return err
		} else if isDone {
			break
		}
		// If another branch has taken the sequence number, some catalogues report a bad request and no conflict.
		mayPass := failure == nil || errors.Is(failure, lake.ErrConflict) || retry.MayPass(failure) || tried.LastSequence != w.design.LastSequence
		if try == maxCommitTries || !mayPass {
			return fmt.Errorf("commit to %s: %w", w.subject(), cmp.Or(failure, lake.ErrConflict))
		}
		if plan, err = w.followCompaction(ctx, plan); err != nil {
			return err
		}
		if failure = w.commit(ctx, plan); failure != nil {
			if err := retry.Sleep(ctx, commitBackoff.Pause(try)); err != nil {
				return err
			}
		}
	}
	if err := w.note(ctx, noteCommitted); err != nil {
		return err
	}
	if isReplanned, err := w.notebook.Has(ctx, noteReplanned); err != nil {
		return err
	} else if isReplanned {
		return w.keepCommittedFiles(ctx)
	}
	return w.cleanFolder(ctx, plan.Folder, plan.files())
}

// isCommitted also sets the design, unless it returns true. The next commit must build on the very metadata that it has looked at.
func (w *writer) isCommitted(ctx context.Context, plan *commitPlan) (bool, error) {
	if isNoted, err := w.notebook.Has(ctx, noteCommitted); isNoted || err != nil {
		return isNoted, err
	}
	m, err := w.existing(ctx, plugins.ReasonGone)
	if err != nil {
		return false, err
	}
	if m.snapshot(w.snapshotID()) != nil {
		return true, nil
	}
	if record, err := w.stored(ctx, m); err != nil || record.Run == w.snapshotID() {
		return err == nil, err
	}
	wasSent, err := w.notebook.Has(ctx, noteSent)
	if err != nil {
		return false, err
	}
	if _, isKnown := m.since(plan.Base); isKnown || !wasSent {
		w.design, err = w.designFor(m, w.survey.Columns)
		return false, err
	}
	if files, err := w.committedFiles(ctx, m, plan.Folder); err != nil || len(files) > 0 {
		return err == nil, err
	}
	hint := fmt.Sprintf("if the table has the rows of the run, create the empty file %s; if not, delete %s. Then resume", w.notebook.Path(noteCommitted), w.notebook.Path(noteSent))
	return false, fault.Fatal(plugins.ReasonUnfinished, hint, "snapshots of %s have expired since the commit was sent, so its outcome is unknown", w.subject())
}

func (w *writer) commit(ctx context.Context, plan *commitPlan) error {
	d := w.design
	if d.basis() != plan.Basis {
		return w.schemaChanged()
	}
	if err := w.requireFiles(ctx, plan.files()); err != nil {
		return err
	}
	added, err := w.addedFiles(ctx, plan.stagedChange)
	if err != nil {
		return err
	}
	removed, err := w.removedFiles(ctx, plan, added)
	if err != nil {
		return err
	}
	c := change{properties: maps.Clone(d.properties)}
	if d.SchemaID != d.base.SchemaID {
		c.schema, c.lastColumn = new(d.schema(d.SchemaID)), d.LastColumn
	}
	addsSnapshot := !w.config.syncs() || len(added)+len(removed) > 0
	record, err := w.nextRecord(ctx, plan, addsSnapshot)
	switch isIdle := !addsSnapshot && c.schema == nil && len(c.properties) == 0; {
	case err != nil:
		return err
	case record == nil && isIdle: // the record of a part is not in the table
		return w.note(ctx, noteCommitted)
	case isIdle:
		return w.storeAlone(ctx, d.base, *record)
	case record != nil:
		maps.Copy(c.properties, record.properties())
	}
	if addsSnapshot {
		if c.snapshots, err = w.newSnapshots(ctx, plan, added, removed); err != nil {
			return err
		}
		if err := w.expire(ctx, &c); err != nil && plugins.ClassOf(err) == plugins.Transient {
			return err
		} else if err != nil { // the rows must not wait for a damaged old snapshot
			w.setup.Log.Warn("no snapshot expires: "+err.Error(), "subject", "writer", "hint", damagedSnapshotHint)
		}
	}
	if err := w.note(ctx, noteSent); err != nil {
		return err
	}
	_, err = w.catalog.commit(ctx, d.base, c)
	return err
}

// newSnapshots returns the snapshot that changes the rows. If the plan folds files, a snapshot of the kind replace follows.
// Incremental readers take only appends, so folding must not turn one into an overwrite.
func (w *writer) newSnapshots(ctx context.Context, plan *commitPlan, added []entry, removed map[string]bool) ([]snapshot, error) {
	m := w.design.metadata
	changes, err := w.newSnapshot(ctx, w.snapshotID(), m.snapshot(m.Current), added, removed)
	if err != nil {
		return nil, err
	} else if plan.Folding == nil {
		return []snapshot{*changes}, nil
	}
	if added, err = w.addedFiles(ctx, *plan.Folding); err != nil {
		return nil, err
	}
	folding, err := w.newSnapshot(ctx, w.foldingID(), changes, added, setOf(plan.Folding.Removed))
	if err != nil {
		return nil, err
	}
	folding.Summary["operation"] = "replace"
	return []snapshot{*changes, *folding}, nil
}

// newSnapshot writes the manifests and their list. parent may be nil.
func (w *writer) newSnapshot(ctx context.Context, id int64, parent *snapshot, added []entry, removed map[string]bool) (*snapshot, error) {
	m := w.design.metadata
	s := &snapshot{ID: id, Time: m.now(), SchemaID: &m.SchemaID,
		ManifestList: fmt.Sprintf("%s/snap-%d-%s.avro", m.folder("metadata"), id, uuid.NewV4().String())}
	last := m.LastSequence
	if parent != nil {
		s.Parent = &parent.ID
		last = max(last, parent.Sequence)
	}
	if m.Version > 1 {
		s.Sequence = last + 1
	}
	list, err := w.writeManifests(ctx, m.folder("metadata"), id, added)
	if err != nil {
		return nil, err
	}
	old, err := w.manifests(ctx, parent)
	if err != nil {
		return nil, err
	}
	changed := slices.Clone(added)
	for _, of := range old {
		kept, deleted, err := w.without(ctx, id, of, removed)
		if err != nil {
			return nil, err
		} else if kept != nil {
			list, changed = append(list, kept), append(changed, deleted...)
		}
	}
	s.Summary = summaryOf(parent, changed)
	s.Summary[runSummary] = w.setup.Run
	if list, err = w.mergeManifests(ctx, id, list); err != nil {
		return nil, err
	}
	return s, w.writeList(ctx, m, s, list)
}

// without returns a manifest in which the removed files are deleted; nil if it had no files.
func (w *writer) without(ctx context.Context, snapshotID int64, of manifest, removed map[string]bool) (_ manifest, deleted []entry, _ error) {
	m, isCounted := w.design.metadata, of["added_files_count"] != nil && of["added_rows_count"] != nil
	if isCounted && len(removed) == 0 && of.live("files") > 0 {
		return of, nil, nil
	}
	entries, err := w.entries(ctx, m, of)
	if len(entries) == 0 || err != nil {
		return nil, nil, err
	}
	for i, e := range entries {
		if entries[i].status = statusExisting; removed[e.Path] {
			entries[i].status = statusDeleted
			deleted = append(deleted, entry{tableFile: e.tableFile, status: statusDeleted})
		}
	}
	if deleted != nil || !isCounted {
		of, err = w.writeManifest(ctx, m, m.folder("metadata"), snapshotID, entries)
	}
	return of, deleted, err
}

// summaryOf counts what a snapshot changes. Some engines answer count(*) from the totals, so an unknown one is left out.
func summaryOf(parent *snapshot, changed []entry) map[string]string {
	summary, counts := map[string]string{"operation": "append"}, [3]map[string]int64{statusAdded: {}, statusDeleted: {}}
	for _, e := range changed {
		count := counts[e.status]
		count[[]string{"data-files", "delete-files", "delete-files"}[e.Content]]++
		count[[]string{"records", "position-deletes", "equality-deletes"}[e.Content]] += e.Rows
		if count["files-size"] += e.Bytes; e.status == statusDeleted || e.Content != contentData {
			summary["operation"] = "overwrite"
		}
	}
	verbs := map[string]string{"data-files": "deleted", "records": "deleted", "delete-files": "removed", "position-deletes": "removed",
		"equality-deletes": "removed", "files-size": "removed"}
	for name, verb := range verbs {
		added, deleted, before := counts[statusAdded][name], counts[statusDeleted][name], "0"
		if summary["added-"+name], summary[verb+"-"+name] = fmt.Sprint(added), fmt.Sprint(deleted); parent != nil {
			before = parent.Summary["total-"+name]
		}
		if total, err := strconv.ParseInt(before, 10, 64); err == nil {
			summary["total-"+name] = fmt.Sprint(total + added - deleted)
		}
	}
	return summary
}
