package restart

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// NewStart restarts an existing run, for --again, a changed job or a retry.
type NewStart struct {
	// Run has the old job. open is the new one, with its secrets in clear.
	*openrun.Run
	open *job.Spec
	root checkpoint.Root
	// succeeded is true for a successful run, and false for an unfinished run whose job has changed.
	succeeded bool
	// Earlier has the plan times of successful runs with this id.
	Earlier []time.Time
	// seen is the number of the newest submission that FindNewStart saw.
	seen int64
	// noCheck is start.Options.NoCheck.
	noCheck bool
	// tables is set for a run with many tables.
	tables *tableStarts
	// isRetry says that the job is unchanged, and that its plan would fail again. failedTables names the tables with such a plan.
	isRetry      bool
	failedTables map[string]bool
	// isCorrection says that the job has changed after a refusal; see WasOnlyRefused.
	isCorrection bool
	// refill says why a successful run is repeated without --again. It is empty for other new starts.
	refill ledger.Reason
}

// owner names the cause of the new start in the journal.
func (n *NewStart) owner() string {
	switch {
	case n.isRetry:
		return "retry"
	case n.succeeded:
		return "--again"
	}
	return "--accept-changed"
}

// ReplacesTables reports whether the stored list of tables no longer counts.
func (n *NewStart) ReplacesTables() bool { return n.tables != nil || n.isCorrection }

// NewTables returns the list that the run gets. It is nil if the master makes that list.
func (n *NewStart) NewTables() []job.Table {
	if n.tables == nil {
		return nil
	}
	return n.tables.list
}

// Begin moves the run's state aside and stores the new job. Of concurrent clients only one
// succeeds.
func (n *NewStart) Begin(ctx context.Context) error {
	if n.open.ReadsHistory(n.Op.Registry) || n.Spec.ReadsHistory(n.Op.Registry) {
		problem := errcode.New(errcode.Checkpoint, "run "+n.ID+" again", errors.New("a run of a history has its own part of the log"))
		problem.Hint, problem.Advice = remedy.Hint("%s; a run with a new %s continues the history", remedy.NothingChanged, remedy.RunID).Fields()
		return problem
	}
	old, err := n.Folder.Spec(ctx)
	if err != nil {
		return err
	}
	_, last, err := n.Folder.NewestSubmission(ctx)
	if err != nil {
		return err
	}
	next := last.Next()
	next.Earlier = n.Earlier
	err = n.Folder.PutSubmission(ctx, n.seen+1, next)
	if errors.Is(err, fs.ErrExist) {
		problem := errcode.New(errcode.Running, "run "+n.ID, job.Overlap.Mark(errors.New("another client is working on it")))
		problem.Hint, problem.Advice = remedy.Hint("%s; repeat this command, which follows the run then", remedy.NothingChanged).Fields()
		return problem
	}
	if err != nil {
		return err
	}
	if err := n.Folder.RemoveLogRange(ctx); err != nil { // it would hide later changes, and those of the job
		return err
	}
	aside, err := n.setAside(ctx)
	if err != nil {
		return err
	}
	// Settings and secrets that resumes have changed belong to the old run.
	if err := backend.NoteSubmission(ctx, n.Folder, func(s *checkpoint.Submission) { s.Changes = job.Changes{} }); err != nil {
		return err
	}
	key, err := n.Folder.Key(ctx)
	if err != nil {
		return err
	}
	encrypted, err := job.Encrypt(n.open, key)
	if err != nil {
		return err
	}
	if err := (checkpoint.Folder{FS: n.Folder.FS, Dir: aside}).PutSpec(ctx, old); err != nil {
		return err
	}
	if err := n.Folder.ReplaceSpec(ctx, encrypted); err != nil || n.tables == nil {
		return err
	}
	return n.tables.storeList(ctx)
}

// setAside moves the state of the run so far into a folder of its own.
func (n *NewStart) setAside(ctx context.Context) (aside string, err error) {
	if n.isCorrection {
		return n.replaceRefused(ctx)
	}
	if n.tables != nil {
		return n.tables.restart(ctx)
	}
	if n.isRetry {
		if aside, err = startOver(ctx, n.Run, n.owner()); err == nil {
			n.Op.Step("run %s is planned again, because its old plan would fail in the same way or is outdated; its journal was moved to %s", n.ID, aside)
		}
		return aside, err
	}
	if !n.succeeded {
		return startFromScratch(ctx, n.Run, n.owner())
	}
	aside, err = checkpoint.StartAgain(ctx, n.Folder, "weft --again")
	if err != nil {
		return "", fmt.Errorf("begin run %s again: %w", n.ID, err)
	}
	why := "as --again says"
	switch n.refill {
	case ledger.Emptied:
		why = "because its target is empty now"
	case ledger.Restored:
		why = "because its target was restored to an earlier time"
	case ledger.Unrecorded:
		why = fromPositionInTarget
	}
	n.Op.Step("run %s had succeeded and runs again, %s; the state of the earlier run was moved to %s", n.ID, why, aside)
	return aside, nil
}

// fromPositionInTarget says why a sync by log runs again under its id.
const fromPositionInTarget = "from the position that its target has now"
