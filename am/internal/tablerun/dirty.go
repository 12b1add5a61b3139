package tablerun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/dirtytable"
	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Dirty provides access to the destinations of setting.dirty. am.Dirty explains the fields.
type Dirty struct {
	Open      dirtytable.Open
	Metastore func(uris string) (*metastore.Client, error)
	Mask      func(string) string
}

// writeDirty exports the dirty rows of accepted units. It may be repeated.
func (r *Run) writeDirty(ctx context.Context, units []plugins.Manifest) error {
	to := r.Spec.Setting.Dirty
	if !to.Wanted() {
		return nil
	}
	if err := r.o.Host.ConfirmCurrent(ctx); err != nil { // does not count against dirty.deadline
		return err
	}
	began, err := r.o.Parent.Folder.Began(ctx) // all tables of a run share one partition
	if err != nil {
		return err
	}
	zone, err := time.LoadLocation(r.Spec.Setting.Zone)
	if err != nil {
		return err
	}
	o := dirtytable.Options{Run: r.ID, Application: r.o.Parent.Application, Job: r.Spec.Name, Generation: r.journal.Generation(),
		Began: began.In(zone), To: to, From: r.Folder.FS, FromDir: r.Folder.DirtyDir(), Units: units,
		Open: r.o.Parent.Dirty.Open, Metastore: r.o.Parent.Dirty.Metastore, Mask: r.o.Parent.Dirty.Mask, Current: func() error { return r.o.Host.ConfirmCurrent(ctx) }, Log: r.Log}
	if o.Open == nil {
		return &plugins.Error{Class: plugins.Bug, Err: errors.New("setting.dirty is set, but no file system can be opened for it")}
	}
	if o.Mask == nil {
		o.Mask = func(text string) string { return text }
	}
	o.Sources, o.Keys = r.sources()
	place, err := dirtytable.Run(ctx, o)
	if err != nil {
		return r.dirtyNotWritten(err)
	}
	r.dirty.Store(place)
	return nil
}

// dirtyNotWritten adds a hint to an error of the export. All temporary errors get the same
// reason, whichever server failed.
func (r *Run) dirtyNotWritten(err error) error {
	if errors.Is(err, step.ErrNotCurrent) {
		return err
	}
	class, reason := plugins.ClassOf(err), plugins.ReasonOf(err)
	if class == plugins.Transient || class == plugins.Lost || reason == plugins.ReasonUnknown {
		reason = job.ReasonDirtyRows
	}
	return (&plugins.Error{Class: class, Reason: reason, Op: "export dirty rows", Err: err}).
		WithAdvice(remedy.Hint("nothing is lost, and the dirty rows are in the run folder; correct the cause, then `%s` continues here",
			remedy.Resume.Of(r.ID)))
}

// reportDirtyOfFailedRun exports and describes the dirty rows of a run that did not succeed. It runs before
// the last heartbeat.
func (r *Run) reportDirtyOfFailedRun(ctx context.Context, final *sched.Finish) {
	why := &final.Failure
	if final.State == job.StateSucceeded || why.Reason == plugins.ReasonFenced || r.plan == nil || ctx.Err() != nil {
		return
	}
	if why.Reason == job.ReasonErrorLimit {
		r.countCauses(ctx, why)
	}
	r.writeDirtyAtEnd(ctx, why)
	if why.Reason == job.ReasonErrorLimit {
		r.explainLimit(ctx, why)
	}
}

// countCauses puts the columns of the dirty rows into the cause. They precede the example, which a page hides. It reads all
// accepted units, because this generation may have seen only a few.
func (r *Run) countCauses(ctx context.Context, why *sched.Failure) {
	state, err := checkpoint.ReadState(ctx, r.Folder)
	var causes string
	if err == nil {
		causes, err = dirtytable.Causes(ctx, r.Folder.FS, r.Folder.DirtyDir(), state.Units(r.splits.Len()))
	}
	if err != nil {
		r.Log.Warn("causes of dirty rows not counted", "err", err)
	}
	if causes != "" {
		why.Cause = cmp.Or(why.Excess, why.Cause) + "; in all: " + causes + why.Example
	}
}

// explainLimit adds the query that shows the dirty rows, and the types that would take them.
func (r *Run) explainLimit(ctx context.Context, why *sched.Failure) {
	if why.Hint == "" {
		why.Hint, why.Advice = r.dirtyHint().Fields()
	}
	state, err := checkpoint.ReadState(ctx, r.Folder)
	if err == nil {
		var hints []plugins.Advice
		hints, err = r.typeHints(ctx, state.Units(r.splits.Len()))
		why.Hint, why.Advice = remedy.Join("; ", append(hints, why.Remedies())...).Fields()
	}
	if err != nil {
		r.Log.Warn("the dirty rows cannot be read", "err", err)
	}
}

// writeDirtyAtEnd exports the dirty rows of a run that did not succeed, because users need
// those most. It uses only units in the journal. An error is appended to the run's cause and
// does not replace it.
func (r *Run) writeDirtyAtEnd(ctx context.Context, why *sched.Failure) {
	if why.Reason == job.ReasonDirtyRows || !r.Spec.Setting.Dirty.Wanted() {
		return
	}
	if why.Reason == job.ReasonKilled { // a user is waiting
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, killedExportTimeout, fmt.Errorf("a killed run waits only %s for this", killedExportTimeout))
		defer cancel()
	}
	state, err := checkpoint.ReadState(ctx, r.Folder)
	if err == nil {
		err = r.writeDirty(ctx, state.Units(r.splits.Len()))
	}
	if errors.Is(err, step.ErrNotCurrent) {
		why.Reason, why.Cause = plugins.ReasonFenced, err.Error()
		return
	}
	if err != nil {
		r.Log.Error("dirty rows of the failed run", "err", err)
		why.Cause += fmt.Sprintf("; its dirty rows are only in the run folder: %v", err)
	}
}

// killedExportTimeout limits the export of dirty rows in a killed run.
const killedExportTimeout = 20 * time.Second

// dirtyHint says how to see the dirty rows.
func (r *Run) dirtyHint() plugins.Advice {
	command := remedy.Command("dirty", job.WithoutTableRuns(r.ID))
	if table := r.Spec.Table; table != nil {
		command = remedy.Command("dirty", job.WithoutTableRuns(r.ID), "--table", job.ShellWord(table.Name))
	}
	if place := r.dirty.Load(); place != nil && place.Query != "" && len(place.Statements) == 0 {
		return remedy.Hint("%s;   or: %s", place.Query, command)
	}
	return remedy.Hint("%s shows them", command)
}

// sources returns the name of each split, and its key columns if the reader knows them.
func (r *Run) sources() (names []string, keys [][]string) {
	reader, err := r.newReader()
	if err != nil {
		r.Log.Warn("dirty rows are written without the name of their source", "err", err)
	}
	source := r.Spec.Reader.Plugin
	info := plugins.SourceInfoOf(reader)
	if info.Name != "" {
		source += " " + info.Name
	}
	if table := r.Spec.Table; table != nil {
		source = table.Name + ": " + source
	}
	for id := range r.SplitCount() {
		s, name := r.splitOf(id), source
		if s.Label != "" {
			name += " (" + s.Label + ")"
		}
		names = append(names, name)
		var key []string
		if info.Key != nil && !r.plan.Kept.Has(id) {
			key = info.Key(s)
		}
		keys = append(keys, key)
	}
	return names, keys
}
