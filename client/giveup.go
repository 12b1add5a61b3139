package client

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// giveUp makes the targets forget the unfinished run that StartOptions.GiveUp names. A scheduler repeats the flag with each
// retry, so it is no error if that run is gone, and the flag never ends the load that it has begun itself.
func (s *starter) giveUp(ctx context.Context, what decision) error {
	if err := s.giveUpDeletedExports(ctx); err != nil {
		return err
	}
	if s.toGiveUp == "" || s.givenUp != "" {
		return nil
	}
	parent, _, isTable := job.CutTableRun(s.toGiveUp)
	if !isTable {
		parent = job.ID(s.toGiveUp)
	}
	l, err := s.op.tablesOfJob(ctx, s.Spec)
	if err != nil {
		return err
	}
	l.whole = s.runWith(s.Spec)
	var isEnded atomic.Bool
	giveUp := func(ctx context.Context, t *openRun, run string) error {
		if t.specErr != nil || run == t.id && what != startNew && t.mayHaveAttempts(ctx) {
			return nil
		}
		wasUnfinished, err := t.giveUp(ctx, run)
		isEnded.CompareAndSwap(false, wasUnfinished)
		return err
	}
	err = l.each(ctx, func(ctx context.Context, _ int, t *openRun) error {
		switch run := job.TableRun(parent, t.table.Name); {
		case l.isPlain && isTable:
			return giveUp(ctx, t, s.toGiveUp)
		case l.isPlain:
			return giveUp(ctx, t, parent)
		case !isTable || run == s.toGiveUp:
			return giveUp(ctx, t, run)
		}
		return nil
	})
	if err == nil && !isEnded.Load() && !l.isPlain && !isTable { // it may be a run of one table
		err = l.each(ctx, func(ctx context.Context, _ int, t *openRun) error { return giveUp(ctx, t, parent) })
	}
	if isEnded.Load() {
		s.givenUp = s.toGiveUp
		s.Spec.Start.HasGivenUp = true
		s.op.Log.Info("gave up a run that had not ended", "run", s.givenUp)
	} else if err == nil {
		s.op.Step("nothing is given up, because the target has no earlier unfinished run %s", s.toGiveUp)
	}
	return err
}

// isOfOldScript reports whether the lines before the command usually delete the rows of its earlier tries.
func (s *starter) isOfOldScript() bool {
	return (s.asOldTool || s.Spec.FrontEnd() == remedy.Sqoop) && !s.Spec.HasTables()
}

// giveUpDeletedExports keeps a failed call of an old tool from blocking the next call, once the script has deleted its rows.
func (s *starter) giveUpDeletedExports(ctx context.Context) error {
	if s.resume != nil || !s.isOfOldScript() {
		return nil
	}
	own := s.runWith(s.Spec)
	for _, run := range own.findDeletedRuns(ctx) {
		if run == s.Run {
			continue
		}
		if _, err := own.giveUp(ctx, run); err != nil {
			return err
		}
		s.op.Step("the unfinished run %s is given up, because its rows have been deleted", run)
	}
	return nil
}

// giveUp ends a run in the target of one table: first its entry in the ledger, and then its checkpoints.
func (r *openRun) giveUp(ctx context.Context, run string) (wasUnfinished bool, _ error) {
	isDone := false
	err := r.withLedger(ctx, nil, func(ctx context.Context, target *jobledger.Target) (err error) {
		wasUnfinished, isDone, err = target.GiveUp(ctx, run)
		return err
	})
	if isDone || err != nil {
		return wasUnfinished, err
	}
	err = r.op.WithTarget(ctx, r.spec, "give-up", time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
		tracker := abilities.OfWriter(writer).RunTracker
		if tracker == nil {
			return nil
		}
		err := tracker.GiveUp(ctx, run)
		wasUnfinished = wasUnfinished || err == nil
		return err
	})
	if plugins.ReasonOf(err) == plugins.ReasonNotFound {
		err = nil
	}
	return wasUnfinished, err
}

// afterGiveUp corrects a hint that promises that nothing was changed. run is the run that was given up before; "" if there is none.
func afterGiveUp(hint plugins.Advice, run string) plugins.Advice {
	if run == "" {
		return hint
	}
	return remedy.Withdraw(hint, "run "+run+" was given up, and nothing else was changed")
}

// noteGiveUp applies afterGiveUp to the hints of an Error.
func noteGiveUp(err error, run string) {
	if e, ok := errors.AsType[*Error](err); ok && run != "" {
		e.Hint, e.Advice = afterGiveUp(remedy.Of(e.Hint, e.Advice), run).Fields()
		for i := range e.Checks {
			check := &e.Checks[i]
			check.Hint, check.Advice = afterGiveUp(check.Remedies(), run).Fields()
		}
	}
}
