package start

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/restart"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// giveUp makes the targets forget the unfinished run that Options.GiveUp names. A scheduler repeats the flag with each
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
	l, err := openrun.TablesOfJob(ctx, s.op, s.Spec)
	if err != nil {
		return err
	}
	l.Whole = s.runWith(s.Spec)
	var isEnded atomic.Bool
	giveUp := func(ctx context.Context, t *openrun.Run, run string) error {
		if t.SpecErr != nil || run == t.ID && what != startNew && t.MayHaveAttempts(ctx) {
			return nil
		}
		wasUnfinished, err := restart.GiveUp(ctx, t, run)
		isEnded.CompareAndSwap(false, wasUnfinished)
		return err
	}
	err = l.Each(ctx, func(ctx context.Context, _ int, t *openrun.Run) error {
		switch run := job.TableRun(parent, t.Table.Name); {
		case l.IsPlain && isTable:
			return giveUp(ctx, t, s.toGiveUp)
		case l.IsPlain:
			return giveUp(ctx, t, parent)
		case !isTable || run == s.toGiveUp:
			return giveUp(ctx, t, run)
		}
		return nil
	})
	if err == nil && !isEnded.Load() && !l.IsPlain && !isTable { // it may be a run of one table
		err = l.Each(ctx, func(ctx context.Context, _ int, t *openrun.Run) error { return giveUp(ctx, t, parent) })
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

// giveUpDeletedExports gives up the failed calls of an old tool whose rows the script has deleted. They would block the
// next call.
func (s *starter) giveUpDeletedExports(ctx context.Context) error {
	if s.resume != nil || !s.isOfOldScript() {
		return nil
	}
	own := s.runWith(s.Spec)
	for _, run := range restart.FindDeletedRuns(ctx, own) {
		if run == s.Run {
			continue
		}
		if _, err := restart.GiveUp(ctx, own, run); err != nil {
			return err
		}
		s.op.Step("the unfinished run %s is given up, because its rows have been deleted", run)
	}
	return nil
}

// noteGiveUp applies runhandle.AfterGiveUp to the hints of an Error.
func noteGiveUp(err error, run string) {
	if e, ok := errors.AsType[*apierror.Error](err); ok && run != "" {
		e.Hint, e.Advice = runhandle.AfterGiveUp(remedy.Of(e.Hint, e.Advice), run).Fields()
		for i := range e.Checks {
			check := &e.Checks[i]
			check.Hint, check.Advice = runhandle.AfterGiveUp(check.Remedies(), run).Fields()
		}
	}
}
