package tablerun

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// A retry may have another state folder than the try before it. Its master then gets the load from the ledger, with one Run
// for each step. A kill at any step leaves the load to the next retry.
//
//	1. ledger.Replan   set the own plan aside, and skip the generations that the other folder has used
//	2. ledger.Abort    with a new plan: remove the staged rows, and go on. Or:
//	   ledger.Adopt    with the saved plan: fence the target, and copy the progress into the journal
//	3.                 resume, as after any kill

const (
	// maxHandovers ends the contest of two state folders that keep taking a load from each other.
	maxHandovers = 8
	// maxSavedUnits spares a large run the work of packing what would exceed ledger.MaxSavedBytes.
	maxSavedUnits = 10_000
	// maxFileListBytes limits the commit plan that stays in the ledger after the commit.
	maxFileListBytes = 8 << 10
)

// Handover is what a Run tells the next one of its table about the load of another run folder.
type Handover struct {
	count int
	// plan is the saved plan, with its splits; nil if a new one is needed.
	plan    *job.Plan
	earlier []time.Time
	// generation is that of the other folder's newest master.
	generation int64
	// isAdopted says that the journal has the progress of the load.
	isAdopted bool
}

// errHandover ends a Run that has set its handover.
var errHandover = errors.New("the load is taken over from another state folder")

// Handover returns Options.Handover for the next Run. It follows End.
func (r *Run) Handover() Handover {
	if next := r.handover.Load(); next != nil {
		return *next
	}
	return Handover{count: r.o.Handover.count, earlier: r.o.Handover.earlier}
}

// IsHandedOver reports whether the table is planned again only because of a Handover.
func (r *Run) IsHandedOver() bool { return r.handover.Load() != nil }

// handOver carries out ledger.Replan.
func (r *Run) handOver(v ledger.Verdict) error {
	if r.o.Handover.count == maxHandovers {
		return jobledger.TakenOver(r.ID)
	}
	saved, err := jobledger.ReadSaved(v.Entry.Saved)
	if err != nil {
		return err
	}
	if saved.Plan != nil && saved.Commit == nil {
		if err := r.checkSavedSplits(saved); err != nil {
			return err
		}
	}
	r.handover.Store(&Handover{count: r.o.Handover.count + 1, plan: saved.Plan, earlier: v.Entry.Earlier, generation: v.Other.Generation})
	return errHandover
}

// checkSavedSplits refuses a saved plan that reads a table or a file which the job's own plan lacks. Whoever can write the
// target could otherwise choose what weft reads.
func (r *Run) checkSavedSplits(saved jobledger.Saved) (err error) {
	reader, err := r.newReader()
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	info := plugins.SourceInfoOf(reader)
	placesOf := func(split plugins.Split) (places []string) {
		if info.Locations != nil {
			places, _ = info.Locations(split) // the reader cannot open such a split either
		}
		if info.Table != nil && info.Schema != nil {
			places = append(places, info.Schema(split)+"."+info.Table(split))
		}
		return places
	}
	isOwn := map[string]bool{}
	for id := range r.splits.Len() {
		for _, place := range placesOf(r.splitOf(id)) {
			isOwn[place] = true
		}
	}
	splits := slices.Clone(saved.Plan.Splits)
	for _, d := range saved.Divisions {
		splits = append(splits, d.Parts...)
	}
	for _, split := range splits {
		for _, place := range placesOf(split) {
			if !isOwn[place] {
				return jobledger.CannotContinue(r.ID, "the job no longer reads "+place)
			}
		}
	}
	return nil
}

// prepareHandover makes the run folder ready for the next Run.
func (r *Run) prepareHandover(ctx context.Context, next *Handover) error {
	if err := r.o.Host.ConfirmCurrent(ctx); err != nil || next.isAdopted {
		return err
	}
	return r.journal.StartAfter(ctx, next.generation)
}

// adopt carries out ledger.Adopt.
func (l *load) adopt(ctx context.Context, entry ledger.Load) error {
	r := l.run
	saved, err := jobledger.ReadSaved(entry.Saved)
	if err != nil {
		return err
	}
	if saved.Commit == nil { // a refusal must leave the load to its own run folder
		if _, err := l.committedUnits(ctx, saved); err != nil {
			return err
		}
	}
	if err := r.o.Host.ConfirmCurrent(ctx); err != nil {
		return err
	}
	if err := l.target.TakeOver(ctx, l.head, entry, r.journal.Generation()); err != nil {
		return err
	}
	if err := r.fenceTarget(ctx, nil); err != nil {
		return err
	}
	if saved.Commit == nil {
		if saved.Units, err = l.committedUnits(ctx, saved); err != nil {
			return err
		}
	}
	l.request.IsNewPlan = false
	if err := r.restoreJournal(ctx, saved, entry.Notes); err != nil {
		return err
	}
	if err := l.target.ChangeOwn(ctx, func(entry *ledger.Load) { entry.Owner = l.request.Owner }); err != nil {
		return err
	}
	r.Log.Info("the run continues the load of an earlier try with another state folder", "units", len(saved.Units))
	r.handover.Store(&Handover{count: r.o.Handover.count, earlier: r.plan.Earlier, isAdopted: true})
	return errHandover
}

// committedUnits reads the progress of a direct load from its checkpoints.
func (l *load) committedUnits(ctx context.Context, saved jobledger.Saved) ([]plugins.Manifest, error) {
	units, isComplete, err := l.target.Checkpoints.CommittedUnits(ctx) // no other target has saved an open load
	if err != nil {
		return nil, err
	}
	splits := l.run.splits.Len()
	for _, d := range saved.Divisions {
		splits += len(d.Parts)
	}
	if !isComplete || slices.ContainsFunc(units, func(u plugins.Manifest) bool { return u.Split >= splits }) {
		return nil, jobledger.CannotContinue(l.run.ID, "the target does not have all of its progress")
	}
	if counters, _ := checkpoint.Totals(units); counters.RowsDirty > 0 {
		return nil, jobledger.CannotContinue(l.run.ID, "its dirty rows are in that folder")
	}
	return units, nil
}

// restoreJournal writes what the journal of the other run folder had.
func (r *Run) restoreJournal(ctx context.Context, saved jobledger.Saved, notes []string) error {
	records := []checkpoint.Record{{Prepared: true}}
	for i := range saved.Units {
		records = append(records, checkpoint.Record{Unit: &saved.Units[i]})
	}
	for _, d := range saved.Divisions {
		records = append(records, checkpoint.Record{Division: d})
	}
	if saved.Commit != nil {
		records = append(records, checkpoint.Record{Committing: true})
	}
	if err := r.journal.Append(ctx, records...); err != nil {
		return err
	}
	for _, name := range notes {
		if err := r.Folder.Notebook().Add(ctx, name); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	if saved.Commit == nil {
		return nil
	}
	return r.journal.PutCommit(ctx, saved.Commit)
}

// maySave reports whether the ledger needs the plan, and may have it. Its readers must not learn a hidden value.
func (l *load) maySave(ctx context.Context) (bool, error) {
	r := l.run
	hides := r.plan.HidesPosition || slices.ContainsFunc(r.plan.Source, func(c plugins.Column) bool { return r.Spec.Hides(c.Name) })
	if hides || !l.target.IsInTarget || r.splits.Len() > maxSavedUnits {
		return false, nil
	}
	if l.saved.Commit != nil {
		return l.request.AddsRows() || l.request.IsIncremental, nil
	}
	isDirectAppend := l.request.AddsRows() && l.request.IsDirect && l.target.Checkpoints != nil
	if !isDirectAppend || r.Spec.Setting.Consistency == plugins.ConsistencySnapshot {
		return false, nil
	}
	exports, err := r.Folder.Exports(ctx) // only this run folder would remove them
	return len(exports) == 0, err
}

// pack returns ledger.Load.Saved.
func (l *load) pack(ctx context.Context) (string, error) {
	if may, err := l.maySave(ctx); !may || err != nil {
		return "", err
	}
	saved := l.saved
	saved.Plan = new(*l.run.plan)
	for id := range l.run.splits.Len() {
		saved.Plan.Splits = append(saved.Plan.Splits, l.run.splits.At(id))
	}
	if saved.Commit != nil {
		for u := range l.run.journal.EachUnit() {
			if len(saved.Units) == maxSavedUnits {
				return "", nil
			}
			u.DirtyFile = "" // the dirty rows are exported before the commit
			u.Notes = nil    // they show values that the target has refused
			saved.Units = append(saved.Units, u)
		}
		saved.Units = checkpoint.SortedUnits(slices.Values(saved.Units), len(saved.Units))
	}
	return saved.Pack(ledger.MaxSavedBytes)
}

// packFiles returns what stays of a committed append to a folder. --again looks there for the files that it must replace.
func (l *load) packFiles() (string, error) {
	if !plugins.DeliveryOf(l.run.committer).MovesFiles || !l.request.IsNamed || l.request.IsIncremental || l.request.Saved == "" {
		return "", nil
	}
	return jobledger.Saved{Commit: l.saved.Commit}.Pack(maxFileListBytes)
}

// saveDivision follows the journal record of a division, and precedes the work on its parts. After a failure, only this run
// folder can continue the load. l may be nil.
func (l *load) saveDivision(ctx context.Context, d *checkpoint.Division) {
	if l == nil {
		return
	}
	l.saving <- struct{}{}
	defer func() { <-l.saving }()
	l.saved.Divisions = append(l.saved.Divisions, d)
	if l.request.Saved == "" || ctx.Err() != nil {
		return
	}
	err := retry.Call(ctx, divideDeadline, "save a division", func(ctx context.Context) error {
		text, err := l.pack(ctx)
		if err != nil {
			return err
		}
		return l.target.ChangeOwn(ctx, func(entry *ledger.Load) { entry.Saved = text })
	})
	if err != nil {
		l.run.Log.Info("the ledger lacks a division", "err", err)
	}
}

// awaitSaving waits until saveDivision no longer uses the connection of the writer. l may be nil.
func (l *load) awaitSaving() {
	if l != nil {
		l.saving <- struct{}{}
		<-l.saving
	}
}

// savedNotebook repeats the notes of a writer in the ledger, if another run folder may have to complete its commit.
type savedNotebook struct {
	plugins.Notebook
	load *load
}

// Add implements plugins.Notebook.
func (n savedNotebook) Add(ctx context.Context, name string) error {
	err := n.Notebook.Add(ctx, name)
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return cmp.Or(n.save(ctx, name, true), err)
}

// Remove implements plugins.Notebook.
func (n savedNotebook) Remove(ctx context.Context, name string) error {
	if err := n.save(ctx, name, false); err != nil {
		return err
	}
	return n.Notebook.Remove(ctx, name)
}

func (n savedNotebook) save(ctx context.Context, name string, exists bool) error {
	if !n.load.isOpen || n.load.request.Saved == "" {
		return nil
	}
	return n.load.target.ChangeOwn(ctx, func(entry *ledger.Load) {
		entry.Notes = slices.DeleteFunc(slices.Clone(entry.Notes), func(known string) bool { return known == name })
		if exists {
			entry.Notes = append(entry.Notes, name)
		}
	})
}
