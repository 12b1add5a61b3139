package increment

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// A run moves the position before its commit makes the files visible. If it stops in between, the target lacks rows
// that no later run reads.

// checkUnfinished objects to such a run. It refuses every job if that commit cannot be completed.
func (s *search) checkUnfinished(ctx context.Context, loads []load) error {
	recent := 24 // each costs a read
	if s.Spec.IsStrict() {
		recent = 1 // no run follows an unfinished one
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
		isStopped, reason, err := s.stoppedInCommit(ctx, l.Run)
		if err != nil {
			return err
		}
		if !isStopped {
			continue
		}
		run, options := job.WithoutTableRuns(l.Run), "--until "+job.ShellWord(l.Until)
		if l.From != "" {
			options = "--from " + job.ShellWord(l.From) + " " + options
		}
		hint := fmt.Sprintf("weft resume %s completes that commit. If it cannot, remove the visible files of that run, and run the job with %s --accept-deleted", run, options)
		const text = "run %s has moved the position to %s, but its commit has not ended: the target lacks rows that this run does not read"
		if reason == plugins.ReasonGone {
			return s.refusal("nothing was changed; "+hint, text, run, l.Until)
		}
		return s.object(hint, text, run, l.Until)
	}
	return nil
}

// stoppedInCommit reports whether a run has stopped within a commit that makes files visible, and the reason if it
// has given one. It fails if that run is alive.
func (s *search) stoppedInCommit(ctx context.Context, run string) (isStopped bool, _ plugins.Reason, _ error) {
	folder := s.Root.Run(run)
	if isUnfinished, _, err := folder.UnfinishedCommit(ctx); !isUnfinished {
		return false, "", err
	}
	if err := s.Root.RefuseHeld(ctx, s.Spec.Name, s.SourceKey, s.Stream, s.Run); err != nil {
		return false, "", err
	}
	isUnfinished, reason, err := folder.UnfinishedCommit(ctx) // it may have ended just now
	if !isUnfinished {
		return false, "", err
	}
	err = s.withWriter(s.Spec, s.Run, func(w plugins.Writer) error {
		_, isStopped = plugins.As[plugins.CommitChecker](w) // folders and Hive tables
		return nil
	})
	return isStopped, reason, err
}
