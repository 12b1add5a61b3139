package jobledger

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

func end(l *ledger.Load, state ledger.State) {
	l.State = state
	l.Holder = nil
	l.Saved = ""
	l.Notes = nil
}

// Abort carries out ledger.Abort for the head about which Decide was asked. It may return ledger.ErrChanged.
func (t *Target) Abort(ctx context.Context, h *ledger.Head, r ledger.Request, load ledger.Load) error {
	if load.ID == r.ID {
		return t.abortEarlierTry(ctx, h, r, load)
	}
	end(&load, ledger.Aborted)
	h.Put(load, time.Now())
	if err := t.Ledger().Write(ctx, h); err != nil {
		return err
	}
	t.Log.Info("aborted an unfinished run whose rows are outdated", "run", load.Run)
	err := t.withWriter(load.Run, &job.Plan{Created: load.Planned, Earlier: load.Earlier}, func(writer *abilities.Writer) error {
		switch {
		case t.Database != nil: // Abort would also bring back the triggers that this run has suspended
			return writer.RunTracker.GiveUp(ctx, load.Run)
		case writer.Committer != nil && load.Writes == r.Writes:
			return writer.Committer.Abort(ctx)
		}
		return nil
	})
	if err != nil && plugins.ReasonOf(err) != plugins.ReasonNotFound { // that run can no longer commit
		t.Log.Warn("the staged rows of run "+job.WithoutTableRuns(load.Run)+" were not removed: "+err.Error(), "subject", "writer",
			"hint", remedy.Hint("%s tries again", remedy.Command("clean")))
	}
	return nil
}

// TakeOver takes a load from another run folder. That folder can then no longer commit it. Until the caller sets the owner,
// each run treats the load as that of a dead stranger, so a crash leaves nothing half done.
func (t *Target) TakeOver(ctx context.Context, h *ledger.Head, load ledger.Load, generation int64) error {
	load.Owner = ""
	load.Generation = generation
	load.Holder = t.Holder
	h.Put(load, time.Now())
	return t.Ledger().Write(ctx, h)
}

// ChangeOwn changes the entry of this master. It fails if another master has taken that over.
func (t *Target) ChangeOwn(ctx context.Context, change func(*ledger.Load)) error {
	return t.Change(ctx, t.Run, func(l *ledger.Load) (bool, error) {
		if l.State == ledger.Committed && l.Planned.Equal(t.Plan.Created) { // an answer was lost, or a successor was faster
			return false, nil
		}
		if !l.IsHeldBy(t.Holder) {
			return false, TakenOver(t.Run)
		}
		change(l)
		return true, nil
	})
}

// abortEarlierTry removes what this run id has staged with another run folder.
func (t *Target) abortEarlierTry(ctx context.Context, h *ledger.Head, r ledger.Request, load ledger.Load) error {
	if err := t.TakeOver(ctx, h, load, r.Generation); err != nil {
		return err
	}
	// With Earlier, a writer of files keeps the old files that the commit has moved away, and removes the rest.
	plan := &job.Plan{Created: load.Planned, Earlier: []time.Time{load.Planned}}
	err := t.withWriter(t.Run, plan, func(writer *abilities.Writer) error {
		mayStillArrive := load.State == ledger.Committing && t.CommitsLate
		if writer.Committer == nil || mayStillArrive || load.IsDirect && writer.Checkpointer == nil {
			return nil
		}
		if err := writer.Committer.Fence(ctx, r.Generation, nil); err != nil {
			return err
		}
		if load.IsDirect && load.AddsRows() && !load.IsUntouched { // an attempt could write until the fence
			if hasRows, err := t.hasVisibleRows(ctx, &load); hasRows || err != nil {
				return cmp.Or(err, ledger.ErrChanged)
			}
		}
		return writer.Committer.Abort(ctx)
	})
	if err != nil {
		return fmt.Errorf("remove the staged rows of an earlier try: %w", err)
	}
	t.Log.Info("an earlier try with another state folder had not ended, so the load begins again")
	return t.ChangeOwn(ctx, func(l *ledger.Load) {
		end(l, ledger.Aborted)
		l.Owner = r.Owner
		l.Holder = t.Holder
	})
}

// AbortOwn precedes the removal of the run's output by a client. isOwn is false if another run folder has taken the load
// over. The output must stay then. mayHaveWritten is false if no slot has had a task.
func (t *Target) AbortOwn(ctx context.Context, mayHaveWritten bool) (isOwn bool, _ error) {
	owner, err := t.owner(ctx)
	if err != nil {
		return false, err
	}
	isOwn = true
	err = t.Change(ctx, t.Run, func(l *ledger.Load) (bool, error) {
		isOwn = l.Owner == owner || !l.IsUnfinished()
		mayKeepRows := mayHaveWritten && l.IsDirect && l.AddsRows() // a later try must still look for them
		if !isOwn || !l.IsUnfinished() || mayKeepRows {
			return false, nil
		}
		end(l, ledger.Aborted)
		return true, nil
	})
	return isOwn, err
}

// GiveUp ends the entry of an unfinished run. isDone says that the flag has already started this run id again, so that the
// load in the target is the new one and must stay.
func (t *Target) GiveUp(ctx context.Context, run string) (wasUnfinished, isDone bool, _ error) {
	isOwn := run == t.Run
	err := t.Ledger().Update(ctx, func(h *ledger.Head) error {
		stored, err := t.Entry(ctx, h, run)
		if err != nil {
			return err
		}
		if inHead := ledger.Newest(h.Loads, t.idOf(run)); !isOwn && inHead != nil && inHead.State == ledger.Committed && inHead.FirstTable != "" {
			inHead.FirstTable = "" // the entry keeps its place in the order of the loads
			h.Number++
			wasUnfinished = true
			return nil
		}
		// A run of a release without ledgers has no entry.
		load := *cmp.Or(stored, &ledger.Load{ID: t.idOf(run), Run: run, Job: t.Spec.Name, Part: t.Part, FirstTry: time.Now().UTC()})
		isDone = isOwn && load.HasRestarted && load.State != ledger.Aborted
		wasUnfinished = wasUnfinished || load.IsUnfinished() && !isDone
		switch {
		case isDone || load.State == ledger.Committed:
			return nil
		case isOwn:
			end(&load, ledger.Aborted)
			load.HasRestarted = true
		case load.IsUnfinished():
			end(&load, ledger.GivenUp)
		default:
			return nil
		}
		h.Put(load, time.Now())
		return nil
	})
	if errors.Is(err, ledger.ErrNotPrepared) { // no run has written the target
		err = nil
	}
	return wasUnfinished, isDone, err
}
