package increment

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A run moves the position before its commit makes the files visible. If it stops in between, the target lacks rows
// that no later run reads.

// checkUnfinished refuses to continue after a run that has stopped within its commit.
func (s *search) checkUnfinished(ctx context.Context, loads []load) error {
	recent := 24 // earlier releases let a job with one table go on after such a run; each costs a read
	if s.Spec.Table != nil {
		recent = 1
	}
	loads = loads[max(0, len(loads)-recent):]
	for i, l := range slices.Backward(loads) {
		if l.Kind == job.SetByHand && l.selectsSame() {
			break
		}
		repeats := func(later load) bool {
			return later.Kind == job.BackFill && later.From == l.From && later.Until == l.Until
		}
		if !l.hasRows() || !l.isOneRun() || l.Rows == 0 || l.Run == s.Run || slices.ContainsFunc(loads[i+1:], repeats) {
			continue
		}
		isStopped, err := s.stoppedInCommit(ctx, l.Run)
		if errors.Is(err, checkpoint.ErrCorrupt) {
			if i < len(loads)-1 { // a later run has seen how it ended
				continue
			}
			return s.object(remedy.Hint("if the target has its rows, %s continues after them", s.setCommand(s.Location)),
				"it is unknown whether run %s has ended its commit: %v", job.WithoutTableRuns(l.Run), err)
		}
		if err != nil {
			return err
		}
		if !isStopped {
			continue
		}
		run, options := job.WithoutTableRuns(l.Run), backFill(s.Spec, l.From, l.Until)
		hint := remedy.Hint("%s completes that commit, and so does its first command with %s. If they cannot, remove the visible files of that run, and run the job with %s %s",
			remedy.Resume.Of(run), remedy.RunID.To(run), options, remedy.AcceptDeleted)
		return s.object(hint, "run %s has moved the position to %s, but its commit has not ended: the target lacks rows that this run does not read", run, l.Until)
	}
	return nil
}

// stoppedInCommit reports whether a run has stopped within a commit that makes rows visible. It fails if that run is alive.
func (s *search) stoppedInCommit(ctx context.Context, run string) (isStopped bool, _ error) {
	if isUnfinished, err := s.isCommitting(ctx, run); !isUnfinished {
		return false, err
	}
	if err := s.Root.RefuseHeld(ctx, s.Spec.Name, s.SourceKey, s.Stream, s.Run); err != nil {
		return false, err
	}
	isUnfinished, err := s.isCommitting(ctx, run) // it may have ended just now
	if !isUnfinished {
		return false, err
	}
	_, isInLedger := s.recent[run]
	err = s.Spec.WithWriter(s.Registry, s.Run, s.Log, func(w plugins.Writer) error {
		delivery := plugins.DeliveryOf(w)
		isStopped = delivery.MovesFiles || isInLedger && !delivery.IsDirect()
		return nil
	})
	return isStopped, err
}

// isCommitting asks the ledger, and the folder of a run that the ledger does not know.
func (s *search) isCommitting(ctx context.Context, run string) (bool, error) {
	if load, isKnown := s.recent[run]; isKnown {
		return load.State == ledger.Committing || load.State == ledger.GivenUp, nil
	}
	return s.Root.Run(run).UnfinishedCommit(ctx)
}
