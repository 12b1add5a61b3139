package tablesync

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"log/slog"
	"reflect"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// Options describe a planned run of one table.
type Options struct {
	Spec     *job.Spec
	Registry *plugins.Registry
	Plan     *job.Plan
	Folder   checkpoint.Folder
	// LoggedKeys has the keys that the log has changed. Only the master of a sync by log needs it.
	LoggedKeys plugins.KeyBatches
	// Snapshot returns the snapshot in which this slot has read the source, if the plan NeedsSnapshot.
	Snapshot func() changelog.Snapshot
	// Ask returns nil if a person has answered a question, and otherwise the refusal. Only the master has it.
	Ask func(ctx context.Context, q question.Question, refusal error) error
	// FindAnswer serves a question whose answers differ in their effect. It returns nil if there is none. It is set with Ask.
	FindAnswer func(ctx context.Context, q question.Question) (*question.Choice, error)
	Log        *slog.Logger
}

// Run applies the rules to the writer of one process. A nil Run does nothing.
type Run struct {
	Target
	o        Options
	plan     syncPlan
	isSync   bool // otherwise the run is a copy
	settings rowsync.Settings
	reads    plugins.SyncReads

	wasReread   bool // see NoteReread
	removedDays int  // see RemovedDays

	keys    keyWriter
	deleter plugins.KeyDeleter     // nil unless the writer is one
	deletes *plugins.KeyDifference // of the deleter, from the plan of its commit until that is applied
}

// Attach returns the Run of a new writer; nil if the run leaves no record. It does no I/O.
func Attach(writer plugins.Writer, o Options) (*Run, error) {
	target, ok := TargetOf(writer)
	if !ok || o.Plan == nil {
		return nil, nil
	}
	r := &Run{Target: target, o: o, isSync: target.info().IsOn}
	var err error
	stored := o.Plan.Sync
	if stored == nil && r.isSync {
		stored, err = upgrade.SyncPlanOfSurvey(o.Plan.Survey, target.info().Table)
	}
	if stored == nil {
		return nil, err
	}
	if err := json.Unmarshal(stored, &r.plan); err != nil {
		return nil, fmt.Errorf("read the plan of the sync: %w", err)
	}
	if !r.isSync {
		return r, nil
	}
	settings, err := SettingsOf(o.Spec, o.Registry)
	if err != nil {
		return nil, err
	}
	r.settings = settings.Settings
	if o.Plan.IsByLog && o.Plan.Kept == nil { // with the kept rows, the run delivers all
		r.reads = plugins.ReadsLoggedRows
	} else if o.Plan.RecentBy != "" {
		r.reads = plugins.ReadsRecentRows
	}
	if r.plan.Table.HasKey {
		r.deleter = r.writer.KeyDeleter
	}
	r.keys.keyFolder = keyFolder{fs: o.Folder.FS, dir: o.Folder.KeyDir(), hasStates: r.deleter != nil}
	r.plugin.UseSync(plugins.SyncRun{Reads: r.reads, Key: r.plan.Table.Key, Target: o.Plan.Target, FailsAtDirtyRow: o.Spec.Setting.ErrorLimit.Record == 0,
		NoteRow: r.keys.add, Confirm: r.Confirm, CompareKeys: r.compareKeys, Deletions: r.deletions})
	if user := r.writer.RowFileUser; user != nil && o.Spec.Setting.Verify != job.VerifyChecksum {
		user.UseRowFiles(rowFiles{r.keys.keyFolder})
	}
	return r, r.plan.Checksums.limit(r.writer)
}

// IsSync reports whether the run is a sync.
func (r *Run) IsSync() bool { return r != nil && r.isSync }

// isOwn reports whether this run has claimed the target.
func (r *Run) isOwn(now *loadedRecord) bool {
	return r.isNamedBy(now.Run) && (now.Planned.Equal(r.o.Plan.Created) || now.Planned.IsZero() && r.plan.HasLooseClaim)
}

// isNamedBy takes the run of a record.
func (r *Run) isNamedBy(run string) bool {
	return run == r.o.Plan.Run || run == rowsync.HiddenRun(r.o.Plan.Run)
}

// nameInRecord returns the run of a record that this run writes.
func (r *Run) nameInRecord() string {
	if r.info().HidesSource {
		return rowsync.HiddenRun(r.o.Plan.Run)
	}
	return r.o.Plan.Run
}

// isOvertaken reports whether a later run has claimed the target. A wrong clock must not lock it, so the future does not count.
func (r *Run) isOvertaken(now *loadedRecord) bool {
	return now.Planned.After(r.o.Plan.Created) && now.Planned.Before(time.Now())
}

func (r *Run) lostError(now *loadedRecord) error {
	if !now.exists {
		return fault.Fatal(plugins.ReasonGone, "sync again", "%s was deleted or restored during the run", r.info().Name)
	}
	return fault.Fatal(plugins.ReasonGone, "sync again", "a later run has taken %s over", r.info().Name)
}

// Begin follows Prepare. It takes the target from all earlier runs, and may be repeated.
func (r *Run) Begin(ctx context.Context) error {
	if !r.IsSync() {
		return nil
	}
	if part, isPart := r.part(); isPart {
		return part.noteInTable(ctx, r.plan)
	}
	if r.info().CommitsRecord {
		return nil
	}
	return r.update(ctx, func(now *loadedRecord) error { return r.claim(ctx, now) })
}

// claim makes a record that of this run. It takes the position away, so the table is compared after a run that has not
// come to its end. Only the position of a log stays, if the table has a key: its changes can then be applied twice.
func (r *Run) claim(ctx context.Context, now *loadedRecord) error {
	switch {
	case r.isOwn(now):
		return nil
	case r.isOvertaken(now):
		return r.lostError(now)
	case r.reads != plugins.ReadsAllRows && !r.isReplay() && (now.stored.IsEdited || !reflect.DeepEqual(now.Position, r.plan.Found)):
		return fault.Fatal(plugins.ReasonChanged, "sync again", "the position of the table has changed since this run was planned")
	}
	if err := r.recheckOwner(ctx, now); err != nil {
		return err
	}
	before := now.text()
	if r.plan.Table.IsNew {
		now.record = record{}
	} else if !now.exists && r.plan.Copy != nil {
		now.record = *r.plan.Copy
	}
	now.IsCopy, now.IsFiltered, now.IsAppended, now.HasParts = false, false, false, false
	now.Columns, now.Audit = r.plan.Columns, r.plan.Audit
	now.Sizes = r.plan.Sizes
	if now.KeepsTypes {
		now.OriginalColumns = now.OriginalColumns.With(r.o.Plan.Columns)
	}
	now.Masks = nil
	now.MasksOf = ""
	now.KeepsDeleted = r.settings.Deletes == rowsync.Keep || now.KeepsDeleted && !r.settings.Removes()
	r.noteArchive(&now.record)
	now.Source = cmp.Or(r.plan.Source, now.Source)
	if r.writer.RecordReader != nil { // only a cut-over reads it
		now.Deviation = DeviationOf(r.o.Spec, r.settings, r.plan.IsFiltered, r.o.Plan.Source)
	}
	if mark := r.settings.MarkColumn(); mark != "" && !slices.Contains(now.MarkColumns, mark) {
		now.MarkColumns = append(now.MarkColumns, mark)
	}
	switch {
	case r.reads == plugins.ReadsLoggedRows && !r.isReplay() && !r.o.Plan.Logged.IsAppend():
		now.Position.Log = LogCursor{At: now.Position.Log.At}
	case r.plan.Next != nil:
		now.Position = now.Position.invalidated("the last sync has not succeeded")
	default:
		now.Position = nil
	}
	if r.needsNoClaim(now) && now.text() == before {
		return nil
	}
	now.Run, now.Planned = r.nameInRecord(), r.o.Plan.Created
	now.IsUnfinished, now.HasLateWrite = true, false
	return nil
}

func (r *Run) isReplay() bool { return r.o.Plan.Logged != nil && r.o.Plan.Logged.IsReplay }

// needsNoClaim reports whether the target keeps earlier runs out by itself, and no position is at stake.
func (r *Run) needsNoClaim(now *loadedRecord) bool {
	return r.info().FencesRuns && r.plan.Next == nil && now.exists && !now.IsUnfinished && !now.IsCopy && now.Position == nil &&
		reflect.DeepEqual(now.Source, r.plan.Source)
}

// Confirm fails a run that has lost its target.
func (r *Run) Confirm(ctx context.Context) error {
	if !r.IsSync() || r.info().FencesRuns {
		return nil
	}
	now, err := r.load(ctx)
	switch {
	case err != nil || r.isOwn(&now):
		return err
	case (r.info().CommitsRecord || r.plan.HasLooseClaim && now.exists && now.Run == "") && !r.isOvertaken(&now):
		return nil // the record cannot name this run yet
	}
	return r.lostError(&now)
}

// Finish follows the last operation of the commit. It stores the next position, and may be repeated. It changes nothing
// after a later run, or in a restored target.
func (r *Run) Finish(ctx context.Context, units iter.Seq[plugins.Manifest]) error {
	switch {
	case r == nil:
		return nil
	case !r.isSync:
		err := r.finishCopy(ctx, units)
		if err != nil && plugins.ClassOf(err) != plugins.Transient { // a copy needs no privilege but that for its rows
			r.o.Log.Info("the copy is not recorded for a later sync", "why", err)
			return nil
		}
		return err
	case r.info().CommitsRecord:
		return nil
	}
	if r.snapshotOf(units) != "" {
		var err error
		if r.wasReread, err = r.o.Folder.Notebook().Has(ctx, noteReread); err != nil {
			return err
		}
	}
	return r.update(ctx, func(now *loadedRecord) (err error) {
		isOpen := r.isOwn(now) && (now.IsUnfinished || r.plan.HasLooseClaim)
		if !isOpen && !r.needsNoClaim(now) {
			return nil
		}
		if err := r.complete(ctx, &now.record, units); err != nil || now.Position == nil {
			return err
		}
		if now.Identity, err = r.identity(ctx); err != nil {
			return err
		}
		hasRows, err := r.hasRows(ctx)
		now.IsEmpty = !hasRows
		return err
	})
}

// noteReread says that the group of a table may have read rows of it again, in another snapshot than its slot.
const noteReread = "reread"

// NoteReread precedes each read of the table by its group.
func (r *Run) NoteReread(ctx context.Context) error {
	if !r.IsSync() || r.wasReread || !r.plan.needsSnapshot(r.o.Plan) {
		return nil
	}
	if err := r.o.Folder.Notebook().Add(ctx, noteReread); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	r.wasReread = true
	return nil
}

// KeyInSource returns the reader's own names of the key; nil if it has none, or if that is computed.
func (r *Run) KeyInSource() []string { return r.plan.KeyInSource }

// complete turns a claimed record into the record of a run that has succeeded.
func (r *Run) complete(ctx context.Context, next *record, units iter.Seq[plugins.Manifest]) (err error) {
	counters := countersOf(units)
	next.IsUnfinished = false
	next.OldRows = 0
	next.Key = r.plan.KeyDigest
	if next.Position, err = r.nextPosition(ctx, units); err != nil {
		return err
	}
	if view := r.snapshotOf(units); view != "" && next.Position != nil && !r.wasReread {
		next.Position = new(*next.Position)
		next.Position.Snapshot = view
	}
	if next.Position != nil && next.HasLateWrite {
		next.Position = next.Position.invalidated(lateWrite)
	}
	next.HasLateWrite = false
	if r.reads != plugins.ReadsAllRows {
		return nil
	}
	next.KeepsDeleted = r.settings.Deletes == rowsync.Keep // any other sync has deleted or marked the kept rows
	next.Rows = counters.RowsWritten + r.EqualRows()
	if sums := r.plan.Checksums; sums != nil { // the units have only rows near changes
		units = slices.Values([]plugins.Manifest{{Unit: plugins.Unit{Sample: sums.Sample, Counters: plugins.Counters{RowsWritten: 1}}}})
	}
	next.Sample = sampleOf(units, r.o.Plan.Columns, r.plan.Sampled)
	if r.settings.Removes() && counters.RowsDirty == 0 { // no marked row is left
		next.MarkColumns = nil
	}
	return nil
}

func countersOf(units iter.Seq[plugins.Manifest]) (sum plugins.Counters) {
	for unit := range units {
		sum.Add(unit.Counters)
	}
	return sum
}

// Link runs a step that adds or checks foreign keys after the commit. The position survives it, although MySQL gives
// an altered table another identity.
func (r *Run) Link(ctx context.Context, step func() error) error {
	if !r.IsSync() {
		return step()
	}
	if r.plan.Next == nil {
		return r.LinksFailed(ctx, step())
	}
	return r.Alter(ctx, func() error { return r.LinksFailed(ctx, step()) })
}

// LinksFailed lets the next sync compare the linked tables, if their rows may have caused a failure. It returns that failure.
func (r *Run) LinksFailed(ctx context.Context, failure error) error {
	if !r.IsSync() || !mayComeFromRows(failure) {
		return failure
	}
	return r.withCompareHint(LinksFailed(ctx, r.writer, failure))
}

// LinksFailed is Run.LinksFailed for any writer, also one without a plan.
func LinksFailed(ctx context.Context, writer any, failure error) error {
	target, ok := TargetOf(writer)
	if !ok || !mayComeFromRows(failure) || !target.info().IsOn {
		return failure
	}
	if err := target.invalidateLinked(ctx); err != nil {
		return errors.Join(failure, err)
	}
	return failure
}

// ReadsOnlyChanges reports whether the run is a sync that continues from a position.
func (r *Run) ReadsOnlyChanges() bool { return r != nil && r.reads != plugins.ReadsAllRows }

// CompareHint is for a failure that may come from the rows which a sync has not read.
const CompareHint = "sync again: that compares all rows, and also finds the deleted ones"

func (r *Run) withCompareHint(failure error) error {
	if _, isOutside := errors.AsType[rowsync.OutsideKeyError](failure); isOutside || !r.ReadsOnlyChanges() {
		return failure
	}
	return &plugins.Error{Class: plugins.ClassOf(failure), Reason: plugins.ReasonOf(failure), Hint: CompareHint, Err: failure}
}

// mayComeFromRows reports whether a comparison of all rows might end a failure.
func mayComeFromRows(failure error) bool {
	if _, isRefusal := errors.AsType[massDeleteError](failure); failure == nil || isRefusal || plugins.ClassOf(failure) == plugins.Transient {
		return false
	}
	return !slices.Contains([]plugins.Reason{plugins.ReasonAuth, plugins.ReasonPermission, plugins.ReasonUnreachable, plugins.ReasonSpace,
		plugins.ReasonFenced, plugins.ReasonGone, plugins.ReasonChanged}, plugins.ReasonOf(failure))
}

// ask calls Options.Ask, if the run has that.
func (r *Run) ask(ctx context.Context, q question.Question, refusal error) error {
	if r.o.Ask == nil {
		return refusal
	}
	return r.o.Ask(ctx, q, refusal)
}
