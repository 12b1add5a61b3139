package paimon

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"
	"uuid"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// The notes of a commit. They outlast a snapshot that expires.
const noteSent, noteCommitted = "snapshot-sent", "snapshot-committed"

var commitBackoff = retry.Backoff{First: 50 * time.Millisecond, Most: 5 * time.Second, Tries: 20}

func isConflict(err error) bool { return errors.Is(err, lake.ErrConflict) }

// commitPlan is the Data of the one operation that commits a run. It names files in the folder of the run.
type commitPlan struct {
	Units      []string `json:"units,omitempty"`
	Settlement string   `json:"settlement"`
	// Snapshot is the latest one when the plan was made.
	Snapshot int64 `json:"snapshot"`
}

// basis is a snapshot, with a digest of the files that it has in some partitions. That is empty if it has none.
type basis struct {
	ID    int64  `json:"id"`
	Files string `json:"files,omitempty"`
}

func (v *view) basisOf(isWanted scope) basis {
	var names []string
	for _, files := range v.filesIn(isWanted) {
		for _, e := range files {
			names = append(names, e.File.Name)
		}
	}
	for _, e := range v.index {
		if isWanted(string(e.Partition)) {
			names = append(names, e.Name)
		}
	}
	slices.Sort(names)
	return basis{v.snapshot.ID, pick.If(names == nil, "", digestOf(strings.Join(names, "/")))}
}

// hasRowsOf reports whether some partitions certainly have the rows of a basis. Compactions do not count.
func (v *view) hasRowsOf(ctx context.Context, b basis, isWanted scope) (bool, error) {
	if v.basisOf(isWanted).Files == b.Files {
		return true, nil
	}
	later, isComplete, err := v.since(ctx, b.ID, v.snapshot)
	if !isComplete || !slices.ContainsFunc(later, func(s snapshot) bool { return s.Kind == kindCompact }) {
		return false, err
	}
	for _, s := range slices.DeleteFunc(later, func(s snapshot) bool { return !s.mayChangeRows() }) {
		delta, err := v.deltaOf(ctx, s)
		mayHaveVectors := !v.hasKey() && s.IndexManifest != ""
		if err != nil || mayHaveVectors || slices.ContainsFunc(delta, func(e entry) bool { return isWanted(string(e.Partition)) }) {
			return false, err
		}
	}
	return true, nil
}

// UseNotebook implements plugins.NotebookUser.
func (w *writer) UseNotebook(n plugins.Notebook) { w.notebook = n }

func (w *writer) note(ctx context.Context, name string) error {
	if err := w.notebook.Add(ctx, name); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// Plan implements plugins.Committer. It may write further files that no snapshot has.
func (w *writer) Plan(ctx context.Context, units []plugins.Manifest) ([]plugins.Op, error) {
	if err := w.audit(ctx, units); err != nil {
		return nil, err
	}
	v, latest, err := w.load(ctx)
	if err != nil {
		return nil, err
	}
	plan := commitPlan{Snapshot: v.snapshot.ID}
	inOrder := func(a, b plugins.Manifest) int { return cmp.Or(a.Split-b.Split, a.Sequence-b.Sequence) }
	for _, unit := range slices.SortedFunc(slices.Values(units), inOrder) {
		if unit.Store != "" {
			plan.Units = append(plan.Units, unit.Store)
		}
	}
	if _, err := w.nextSchema(v, latest); err != nil { // a refusal is better now, while the run can still be given up
		return nil, err
	}
	s, err := w.settle(ctx, v, plan.Units, units)
	if err != nil {
		return nil, err
	}
	if _, err := w.currentSettlement(ctx, v, plan, &s.result); err != nil {
		return nil, err
	}
	if plan.Settlement, err = w.stage(ctx, s.result); err != nil {
		return nil, err
	}
	op := plugins.Op{Do: "snapshot", Label: "commit a snapshot to " + w.subject(), Output: w.subject(), IsLong: true, Data: jsonOf(plan)}
	if w.config.syncs() {
		op.Do, op.Changes = rowsync.OpSync, &s.changes
	}
	return []plugins.Op{op}, nil
}

// currentSettlement returns one that fits a view. Added rows are settled again after those of another writer. A run that
// replaces or compares rows fails, because it would remove them.
func (w *writer) currentSettlement(ctx context.Context, v *view, plan commitPlan, s *settlement) (*settlement, error) {
	isInPart, err := v.scopeOf(w.config.part)
	if err != nil {
		return nil, err
	}
	isCurrent, err := v.hasRowsOf(ctx, pick.If(w.config.WriteMode == modeOverwrite, w.survey.Base, s.Base), w.dependsOn(s, isInPart))
	switch {
	case err != nil:
		return nil, err
	case v.snapshot.ID < max(plan.Snapshot, w.survey.Base.ID):
		return nil, fault.Fatal(plugins.ReasonChanged, "this run has changed nothing; start a new one", "%s was rolled back during the run", w.subject())
	case isCurrent:
		return s, w.checkBuckets(ctx, v, s)
	case s.Replaces || w.config.syncs():
		return nil, fault.Fatal(plugins.ReasonChanged, "this run has changed nothing; start a new one",
			"another writer has changed rows of %s that this run replaces", w.subject())
	}
	again, err := w.settle(ctx, v, plan.Units, nil)
	if err != nil {
		return nil, err
	}
	return &again.result, w.checkBuckets(ctx, v, &again.result)
}

// checkBuckets refuses a partition whose old files have another number of buckets, or that a streaming job may have open. It
// also refuses an index that weft does not know.
func (w *writer) checkBuckets(ctx context.Context, v *view, s *settlement) error {
	isWritten := partitionsOf(s.Added)
	for _, e := range v.live {
		if !s.Replaces && isWritten[string(e.Partition)] && v.buckets > 0 && e.Buckets != v.buckets {
			return fault.Fatal(plugins.ReasonSchema, remedy.Hint("let Paimon rescale it, or load it with %s", remedy.Replace),
				"%s has the option bucket=%d, but its files were written for %d buckets", w.subject(), v.buckets, e.Buckets)
		}
	}
	for _, e := range v.index {
		if e.Type != indexOfHashes && e.Type != indexOfVectors {
			return fault.Fatal(plugins.ReasonSchema, "drop that index", "%s has an index of the type %.50s, which weft cannot keep", w.subject(), e.Type)
		}
	}
	return w.checkStreamingJobs(ctx, v, s.Added)
}

// nextSchema returns the schema that the commit needs: the latest one, or its successor. Others may have changed options.
func (w *writer) nextSchema(v *view, latest *schema) (*schema, error) {
	d := w.design
	shapeOf := func(s *schema) string {
		var layout []string
		for _, name := range []string{"bucket", "bucket-key", "partition.legacy-name", "partition.default-name", "data-file.path-directory"} {
			layout = append(layout, s.Options[name])
		}
		return string(jsonOf([]any{s.Fields, s.PrimaryKeys, s.PartitionKeys, layout}))
	}
	isRenewed := !slices.Equal(latest.PrimaryKeys, d.PrimaryKeys) || !slices.Equal(latest.PartitionKeys, d.PartitionKeys)
	if shape := shapeOf(latest); shape != shapeOf(d.base) && shape != shapeOf(d.schema) || isRenewed && v.snapshot.ID != 0 {
		return nil, w.schemaChanged()
	}
	next := d.clone()
	if !isRenewed {
		next.Options = latest.clone().Options
		for _, name := range []string{createdOption, madeOption} {
			if d.Options[name] != d.base.Options[name] {
				next.Options[name] = d.Options[name]
			}
		}
	}
	if next.Comment == d.base.Comment {
		next.Comment = latest.Comment
	}
	next.ID, next.Time = latest.ID, latest.Time
	if !bytes.Equal(jsonOf(next), jsonOf(latest)) {
		next.ID, next.Time = latest.ID+1, time.Now().UnixMilli()
	}
	l, err := newLayout(next)
	if err != nil {
		return nil, err
	}
	return next, l.checkWritable(w.subject())
}

// Apply implements plugins.Committer. After any error the next call looks whether the table has the snapshot.
func (w *writer) Apply(ctx context.Context, op plugins.Op) error {
	var plan commitPlan
	if err := json.Unmarshal(op.Data, &plan); err != nil {
		return err
	}
	if err := commitBackoff.Do(ctx, isConflict, func() error { return w.commitOnce(ctx, plan, op.Record) }); err != nil {
		return err
	}
	if err := w.note(ctx, noteCommitted); err != nil {
		return err
	}
	if err := w.Abort(ctx); err != nil {
		return err
	}
	w.maintain(ctx)
	return nil
}

func (w *writer) commitOnce(ctx context.Context, plan commitPlan, change *plugins.RecordChange) error {
	if isNoted, err := w.notebook.Has(ctx, noteCommitted); isNoted || err != nil {
		return err
	}
	v, latest, err := w.load(ctx)
	if err != nil {
		return err
	}
	r, err := w.readRecord(ctx)
	if err != nil {
		return err
	}
	own, isDone, err := w.isCommitted(ctx, v, plan, r)
	if isDone = isDone || w.config.syncs() && change != nil && r.Text == change.New && change.New != change.Old; err != nil && !isDone {
		return err
	}
	if !isDone {
		if w.config.syncs() && change != nil && r.Text != change.Old {
			return plugins.ErrRecordChanged
		}
		if own, err = w.commit(ctx, v, latest, plan, r, change); err != nil {
			return err
		}
	}
	if err := w.showColumns(ctx); err != nil {
		return err
	}
	return w.updateRecord(ctx, func(now *record) error {
		if c := (commit{own.ID, own.User}); own.ID != 0 && !slices.Contains(now.Commits, c) {
			now.Commits = append(now.Commits[max(0, len(now.Commits)+1-keptCommits):], c)
		}
		if isDone || own.ID != 0 || change == nil {
			return nil
		} else if now.Seen.ID != v.snapshot.ID || now.Text != r.Text { // without a snapshot, this is the commit
			return lake.ErrConflict
		}
		now.Text, now.IsEdited = change.New, false
		return nil
	})
}

// isCommitted also returns the snapshot of the run, unless that has expired.
func (w *writer) isCommitted(ctx context.Context, v *view, plan commitPlan, r record) (own snapshot, isDone bool, err error) {
	own, isKnown, err := w.findCommit(ctx, plan.Snapshot, v.snapshot)
	if isKnown || err != nil || v.snapshot.ID < plan.Snapshot {
		return own, own.ID != 0, err
	}
	if wasSent, err := w.notebook.Has(ctx, noteSent); !wasSent || err != nil {
		return own, false, err
	}
	if slices.ContainsFunc(r.Commits, func(c commit) bool { return c.User == w.commitUser() }) ||
		slices.ContainsFunc(v.live, func(e entry) bool { return strings.Contains(e.File.Name, w.commitUser()) }) {
		return own, true, nil
	}
	hint := fmt.Sprintf("if the table has the rows of the run, create the empty file %s; if not, delete %s. Then resume",
		w.notebook.Path(noteCommitted), w.notebook.Path(noteSent))
	return own, false, fault.Fatal(plugins.ReasonUnfinished, hint, "snapshots of %s have expired since the commit was sent, so its outcome is unknown", w.subject())
}

// commit returns the zero snapshot if no row changes.
func (w *writer) commit(ctx context.Context, v *view, latest *schema, plan commitPlan, r record, change *plugins.RecordChange) (own snapshot, err error) {
	next, err := w.nextSchema(v, latest)
	if err != nil {
		return own, err
	}
	s := new(settlement)
	if err := w.readStaged(ctx, plan.Settlement, s); err != nil {
		return own, err
	}
	if s, err = w.currentSettlement(ctx, v, plan, s); err != nil {
		return own, err
	}
	c := snapshotChange{user: w.commitUser(), kind: kindAppend, schemaID: next.ID, added: s.Added, index: s.Index}
	if s.Replaces {
		if c.emptied, err = v.scopeOf(w.config.part); err != nil {
			return own, err
		}
		c.kind = kindOverwrite
	}
	if change != nil {
		c.properties = map[string]string{recordProperty: change.New, followsProperty: digestOf(r.Text)}
	}
	o, err := w.runOutput()
	if err == nil && w.config.syncs() {
		err = w.sync.Confirm(ctx)
	}
	if err == nil && next.ID != latest.ID {
		err = w.publish(ctx, w.schemaFile(next.ID), jsonOf(next))
	}
	if err != nil {
		return own, err
	}
	return o.commit(ctx, v, c, func() error { return w.note(ctx, noteSent) })
}

var _ rowsync.PartRemover = (*writer)(nil)

// RemovePart implements rowsync.PartRemover. It commits a snapshot of its own.
func (w *writer) RemovePart(ctx context.Context, part plugins.Part) error {
	return commitBackoff.Do(ctx, isConflict, func() error {
		v, err := w.latestView(ctx)
		if v == nil || err != nil {
			return err
		}
		o, err := w.newOutput(v.layout, newMark(), "")
		c := snapshotChange{user: o.mark, kind: kindOverwrite, schemaID: v.ID}
		if err == nil {
			c.emptied, err = v.scopeOf(part)
		}
		if err == nil {
			_, err = o.commit(ctx, v, c, func() error { return nil })
		}
		return err
	})
}

// markPrefix begins each commit user of weft.
const markPrefix = "weft-"

// newMark returns a commit user for files and snapshots that belong to no run.
func newMark() string { return markPrefix + digestOf(uuid.NewV4().String()) }
