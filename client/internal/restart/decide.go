package restart

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// Request is a start or a resume under the id of a run that exists.
type Request struct {
	Op     *operation.Op
	At     operation.Place
	Root   checkpoint.Root
	Run    string
	Folder checkpoint.Folder
	// Spec is the job of the caller, with its secrets in clear. Changes are what a resume changes in it.
	Spec    *job.Spec
	Changes job.Changes
	// Result says how the last try has ended. It is nil if that try has recorded no end.
	Result *job.Result

	// Again, AcceptChanged and NoCheck mean the same as in client.StartOptions.
	Again                  string
	AcceptChanged, NoCheck bool
	IsResume               bool
	// IsOfOldScript says that the lines before the command usually delete the rows of its earlier tries.
	IsOfOldScript bool
}

// FindNewStart returns the restart that the options or a retry need for an inactive run, or nil.
func (r *Request) FindNewStart(ctx context.Context, stored *job.Spec, succeeded, changed bool) (*NewStart, error) {
	seen, last, err := r.Folder.NewestSubmission(ctx)
	if err != nil {
		return nil, err
	}
	n := &NewStart{Run: &openrun.Run{Op: r.Op, ID: r.Run, Folder: r.Folder, Spec: stored}, root: r.Root, open: r.Spec, succeeded: succeeded,
		seen: seen, noCheck: r.NoCheck, Earlier: slices.Clone(last.Next().Earlier)}
	again := r.Again != "" && r.Again != last.Next().Again
	switch {
	case changed && r.WasOnlyRefused(ctx, stored): // only an inactive run gives a lasting answer
		n.isCorrection = true
		return n, nil
	case changed && !r.AcceptChanged:
		return nil, OtherJobError(r.Run)
	case (stored.HasTables() || r.Spec.HasTables()) && (succeeded && again || !succeeded && changed):
		return n, n.checkTables(ctx, changed, r.Again != "")
	case succeeded && again:
		return n, n.checkAgain(ctx, changed)
	case succeeded && changed:
		problem := errcode.New(errcode.Running, "run "+r.Run, errors.New("it has succeeded, and the job has changed since"))
		problem.Hint, problem.Advice = remedy.Hint("%s; %s runs the changed job under this id", remedy.NothingChanged, remedy.AgainAfter(last.Next().Again)).Fields()
		return nil, problem
	case changed:
		return n, n.refuseFilledTarget(ctx)
	case succeeded && !stored.Repeats():
		return r.findRefill(ctx, n)
	}
	return r.findRetry(ctx, n)
}

// findRefill returns the new start of a successful run whose rows are gone, if the ledger lets it load them again.
func (r *Request) findRefill(ctx context.Context, n *NewStart) (_ *NewStart, err error) {
	if n.refill, err = n.checkOldSuccess(ctx); n.refill == "" || err != nil {
		return nil, err
	}
	if n.refill == ledger.Restored || n.refill == ledger.Unrecorded {
		r.KeepStart(ctx, n.Spec)
	}
	if n.Spec.HasTables() {
		return n, n.checkTables(ctx, false, true)
	}
	n.open.AcceptDeleted = true
	return n, n.checkAgain(ctx, false)
}

// KeepStart lets a retry keep its place in the order of loads.
func (r *Request) KeepStart(ctx context.Context, stored *job.Spec) {
	if first := firstTryOf(ctx, r.Folder, stored); !first.IsZero() {
		r.Spec.Start.FirstTry = first
	}
}

// OtherJobError refuses a run id that stands for another job.
func OtherJobError(run string) error {
	problem := errcode.New(errcode.Running, "run "+run, errors.New("this run id belongs to another job, or the job has changed"))
	problem.Hint, problem.Advice = remedy.Hint("%s; %s starts the run again with the job as it is now, %s continues it with the job as it was, and a new %s starts a new run",
		remedy.NothingChanged, remedy.AcceptChanged, remedy.Resume.Of(run), remedy.RunID).Fields()
	return question.ChangedJob.About("").Mark(problem)
}
