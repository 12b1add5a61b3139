package runhandle

import (
	"context"
	"errors"
	"io/fs"
	"slices"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Run is a run that was started or found. Its fields never change.
type Run struct {
	ID      string
	Backend operation.Backend
	// ApplicationID and TrackingURL are set if the Run stands for one application on a cluster: it was
	// submitted, attached to, or found by that id.
	ApplicationID, TrackingURL string
	// Ended says that its start or resume has left nothing to wait for, as with a run that had succeeded before.
	Ended bool

	Env         *operation.Env
	Session     *backend.Session // each call forks it
	At          operation.Place
	Execution   backend.Execution
	KnownResult *job.Result // if it is known without the execution
	Table       string      // see WithTable
	GivenUp     string      // the run that its start has given up
	// HasCompletedRows says that its start has first completed an unfinished run with rows. So the command has found some.
	HasCompletedRows bool
}

// NewRun returns the Run of an execution.
func NewRun(op *operation.Op, at operation.Place, e backend.Execution) *Run {
	info := e.Info()
	return &Run{ID: info.Run, Backend: at.Backend, ApplicationID: info.Application, TrackingURL: info.TrackingURL, Ended: info.Ended,
		Env: op.Env, Session: op.Session, At: at, Execution: e, KnownResult: info.Result}
}

// Begin returns an operation with the login, the secrets and the warnings of the run.
func (r *Run) Begin() *operation.Op { return r.Env.BeginWith(r.Session.Fork()) }

// Status returns the progress of an active run, or the result of one that has ended.
func (r *Run) Status(ctx context.Context) (*backend.Status, error) {
	status, err := r.Execution.Status(ctx)
	if err == nil && status.Result != nil {
		status.Result, err = r.complete(status.Result, nil)
	}
	if err != nil {
		return nil, apierror.From(err, r.Session.Mask)
	}
	if status.Result == nil && status.Source == backend.SourceMaster && job.State(status.State).Final() {
		status.State = string(job.StateRunning) // the master is storing the result, and callers take a final state for that
	}
	status.Snapshot, status.Diagnostics = r.Session.MaskedProgress(status.Snapshot), r.Session.Mask.Text(status.Diagnostics)
	return status, nil
}

// WaitOptions say how to wait for a run.
type WaitOptions struct {
	// Progress is called several times a second while the run is active, by the goroutine that waits.
	Progress func(tracker.Snapshot)
	// KillOnCancel kills the run when the context ends. Wait then returns its result. Otherwise the end of
	// the context ends only the wait.
	KillOnCancel bool
}

// Wait returns the result when the run has ended. Check Result.State: an error only means that the result is unknown.
func (r *Run) Wait(ctx context.Context, o WaitOptions) (*job.Result, error) {
	if r.KnownResult != nil {
		return r.complete(r.KnownResult, nil)
	}
	return r.complete(r.Execution.Wait(ctx, backend.WaitOptions{KillOnCancel: o.KillOnCancel, Progress: func(p tracker.Snapshot) {
		if o.Progress != nil {
			o.Progress(r.Session.MaskedProgress(p))
		}
	}}))
}

// Kill ends the run, also in another process, and returns its result. That is the old result if the run had
// ended, and a success if its commit had begun. reason may be empty. A killed run can be resumed.
func (r *Run) Kill(ctx context.Context, reason string) (*job.Result, error) {
	return r.complete(r.Execution.Kill(ctx, reason))
}

// complete returns a copy of a result, with the next step and all warnings, and without secrets in its messages.
func (r *Run) complete(stored *job.Result, err error) (*job.Result, error) {
	s := r.Session
	if err != nil {
		return nil, apierror.OfSession(err, s)
	}
	result := *stored
	adoptSharedFailure(&result)
	finalHint := func(of *job.Result) (string, plugins.Advice) {
		return remedy.Map(AfterGiveUp(hintOf(of), r.GivenUp), s.Mask.Text).Fields()
	}
	result.Hint, result.Advice = finalHint(&result)
	result.Tables = slices.Clone(result.Tables)
	for i := range result.Tables {
		if t := &result.Tables[i]; t.Cause != "" {
			t.Hint, t.Advice = finalHint(&job.Result{RunID: t.RunID, State: t.State, ExitCode: t.ExitCode, Reason: t.Reason, Cause: t.Cause,
				Hint: t.Hint, Advice: t.Advice, Facts: t.Facts, Counters: t.Counters})
			t.Cause, t.Facts = s.Mask.Text(t.Cause), t.Facts.Masked(s.Mask.Text)
		}
	}
	result.NoteRetry()
	s.Warn(result.Warnings...)
	result.Cause, result.Facts, result.Warnings = s.Mask.Text(result.Cause), result.Facts.Masked(s.Mask.Text), slices.Clone(s.Warnings.List())
	return &result, nil
}

// WithFolder calls do with the run's folder and the job in it. For a repeated run it takes the last round.
func (r *Run) WithFolder(ctx context.Context, do func(*openrun.Run) error) (err error) {
	op := r.Begin()
	defer op.End(&err)
	return op.WithRoot(ctx, r.At, func(root checkpoint.Root) error {
		spec, err := op.SpecOfRun(ctx, root.Run(r.ID))
		if err != nil {
			return err
		}
		if err := openrun.CheckSelection(spec, r.Table); err != nil {
			return err
		}
		id := r.ID
		if spec.Repeats() {
			rounds, err := root.Run(id).Rounds(ctx)
			if err != nil {
				return err
			}
			if rounds.Last != nil {
				id = rounds.Last.RunID
			} else if rounds.Number > 0 {
				id = rounds.RunID
			}
			if spec, err = root.Run(id).WithOwnDates(ctx, spec); err != nil {
				return err
			}
			spec.Setting.Every = 0
		}
		return do(&openrun.Run{Op: op, ID: id, Folder: root.Run(id), Spec: spec})
	})
}

// WithTables calls do with the selected tables of the run.
func (r *Run) WithTables(ctx context.Context, do func(openrun.Tables) error) error {
	return r.WithFolder(ctx, func(whole *openrun.Run) error {
		l, err := whole.StoredTables(ctx, r.Table)
		if err != nil {
			return err
		}
		return do(l)
	})
}

// WithTable returns the run for some of its many tables: a name, or a pattern as in a rule. Tables, Verify, Logs, the
// calls for dirty rows, and FromScratch and AcceptDeleted of Resume then cover only these tables.
func (r *Run) WithTable(pattern string) *Run {
	some := *r
	some.Table = pattern
	return &some
}

// History returns the history as the run has last stored it, which is at most 30 seconds ago. It is empty if the run
// has none.
func (r *Run) History(ctx context.Context) (h *timeline.History, err error) {
	op := r.Begin()
	defer op.End(&err)
	err = op.WithRoot(ctx, r.At, func(root checkpoint.Root) (err error) {
		if h, err = root.Run(r.ID).History(ctx); errors.Is(err, fs.ErrNotExist) || errors.Is(err, checkpoint.ErrCorrupt) {
			h, err = new(timeline.History), nil
		}
		return err
	})
	return h, err
}

// Spec returns the job of the run, with the settings that resumes have changed, and with masked secrets.
func (r *Run) Spec(ctx context.Context) (masked *job.Spec, err error) {
	err = r.WithFolder(ctx, func(whole *openrun.Run) error {
		changes, err := whole.Folder.Changes(ctx)
		if err != nil {
			return err
		}
		masked = changes.Over(whole.Spec).Masked()
		own, err := whole.Folder.OfRound(r.ID).Spec(ctx) // whole may be a round, which runs once
		if err == nil {
			masked.Setting.Every = own.Setting.Every
		}
		return err
	})
	return masked, err
}
