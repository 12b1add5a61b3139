package increment

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// A run moves the position before its commit makes the files visible. If it stops in between, the target lacks rows
// that no later run reads.

// checkUnfinished refuses to continue after a run that has stopped within its commit.
func (s *search) checkUnfinished(ctx context.Context, loads []load) error {
	recent := 24 // the history of a single table may go on after such a run; each costs a read
	if s.Spec.Table != nil {
		recent = 1
	}
	isChecked := false // a later run has come past this check, which back-fills and old days do not meet
	for i, l := range slices.Backward(loads) {
		if l.Kind == job.SetByHand && l.selectsSame() {
			break
		}
		if isChecked && i < len(loads)-recent && s.recent[l.Run].State != ledger.Committing {
			continue
		}
		isChecked = isChecked || l.Kind == job.NewRows && !l.KeepsPosition && l.selectsSame()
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
		return s.refuseStopped(ctx, l)
	}
	return nil
}

// refuseStopped offers weft resume only if the state folder has the run.
func (s *search) refuseStopped(ctx context.Context, l load) error {
	run := job.WithoutTableRuns(l.Run)
	s.StoppedRun = run
	complete := remedy.Hint("its first command with %s completes that commit", remedy.RunID.To(run))
	if isHere, _ := s.Root.Run(l.Run).UnfinishedCommit(ctx); isHere { // a damaged folder cannot be resumed
		complete = remedy.Hint("%s completes that commit, and so does its first command with %s", remedy.Resume.Of(run), remedy.RunID.To(run))
	}
	remove := "delete the rows of that run if the target has some"
	if s.delivery.MovesFiles {
		remove = "remove the visible files of that run"
	}
	hint := remedy.Hint("%s. If that fails, %s, and run the job with %s %s. weft cannot remove them then, because it cannot find all that the commit has staged",
		complete, remove, s.rangeOptions(s.Spec, l.From, l.Until), remedy.AcceptDeleted)
	return s.object(hint, "run %s has moved the position to %s, but its commit has not ended: the target may lack rows that this run does not read", run, l.Until)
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
	load, isInLedger := s.recent[run] // a writer without a plan may not know that its rows are staged
	return s.delivery.MovesFiles || isInLedger && !load.IsDirect, nil
}

// isCommitting asks the ledger, and the folder of a run that the ledger does not know.
func (s *search) isCommitting(ctx context.Context, run string) (bool, error) {
	if load, isKnown := s.recent[run]; isKnown {
		return load.State == ledger.Committing || load.State == ledger.GivenUp, nil
	}
	return s.Root.Run(run).UnfinishedCommit(ctx)
}
