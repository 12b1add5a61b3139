package client

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// Result is how a run ended. Its JSON form is that of `weft run -o json`; docs/reference describes the keys.
type Result = job.Result

// Lack is one kind of objects that the target of a copy lacks.
type Lack = job.Lack

// WeakerGuarantee is one way in which a run has promised less than usual.
type WeakerGuarantee = weaker.Way

// Progress is how far a run has got. Its JSON form is that of `--progress json`.
type Progress = tracker.Snapshot

// Status is the Progress of a run, with ApplicationID, TrackingURL, Queue and User. Its Result is set if the run has ended.
type Status = backend.Status

// State is the state of a run.
type State = job.State

// The states of a run. The last three are final. Progress also knows "VERIFYING" and "COMMITTING".
const (
	Accepted  = job.StateAccepted
	Running   = job.StateRunning
	Succeeded = job.StateSucceeded
	Failed    = job.StateFailed
	Killed    = job.StateKilled
)

// Run is a run that was started or found. Its fields never change.
type Run struct {
	ID      string
	Backend Backend
	// ApplicationID and TrackingURL are set if the Run stands for one application on a cluster: it was
	// submitted, attached to, or found by that id.
	ApplicationID, TrackingURL string
	// Ended says that Start or Resume has left nothing to wait for, as with a run that had succeeded before.
	Ended bool

	client    *Client
	session   *backend.Session // each call forks it
	at        place
	execution backend.Execution
	result    *job.Result // if it is known without the execution
	table     string      // see WithTable
	givenUp   string      // the run that its start has given up
}

func (op *operation) newRun(at place, e backend.Execution) *Run {
	info := e.Info()
	return &Run{ID: info.Run, Backend: at.backend, ApplicationID: info.Application, TrackingURL: info.TrackingURL, Ended: info.Ended,
		client: op.client, session: op.Session, at: at, execution: e, result: info.Result}
}

// begin returns an operation with the login, the secrets and the warnings of the run.
func (r *Run) begin() *operation { return &operation{r.session.Fork(), r.client, new(clusterRoot)} }

// Status returns the progress of an active run, or the result of one that has ended.
func (r *Run) Status(ctx context.Context) (*Status, error) {
	status, err := r.execution.Status(ctx)
	if err == nil && status.Result != nil {
		status.Result, err = r.complete(status.Result, nil)
	}
	if err != nil {
		return nil, publicError(err, r.session.Mask)
	}
	if status.Result == nil && status.Source == backend.SourceMaster && State(status.State).Final() {
		status.State = string(Running) // the master is storing the result, and callers take a final state for that
	}
	status.Snapshot, status.Diagnostics = r.session.MaskedProgress(status.Snapshot), r.session.Mask.Text(status.Diagnostics)
	return status, nil
}

// WaitOptions say how to wait for a run.
type WaitOptions struct {
	// Progress is called several times a second while the run is active, by the goroutine that waits.
	Progress func(Progress)
	// KillOnCancel kills the run when the context ends. Wait then returns its result. Otherwise the end of
	// the context ends only the wait.
	KillOnCancel bool
}

// Wait returns the result when the run has ended. Check Result.State: an error only means that the result is unknown.
func (r *Run) Wait(ctx context.Context, o WaitOptions) (*Result, error) {
	if r.result != nil {
		return r.complete(r.result, nil)
	}
	return r.complete(r.execution.Wait(ctx, backend.WaitOptions{KillOnCancel: o.KillOnCancel, Progress: func(p Progress) {
		if o.Progress != nil {
			o.Progress(r.session.MaskedProgress(p))
		}
	}}))
}

// Kill ends the run, also in another process, and returns its result. That is the old result if the run had
// ended, and a success if its commit had begun. reason may be empty. A killed run can be resumed.
func (r *Run) Kill(ctx context.Context, reason string) (*Result, error) {
	return r.complete(r.execution.Kill(ctx, reason))
}

// complete returns a copy of a result, with the next step and all warnings, and without secrets in its messages.
func (r *Run) complete(stored *job.Result, err error) (*Result, error) {
	s := r.session
	if err != nil {
		return nil, sessionError(err, s)
	}
	result := *stored
	adoptSharedFailure(&result)
	finalHint := func(of *job.Result) (string, plugins.Advice) {
		return remedy.Map(afterGiveUp(hintOf(of), r.givenUp), s.Mask.Text).Fields()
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

// withFolder calls do with the run's folder and the job in it. For a repeated run these are those of its last round.
func (r *Run) withFolder(ctx context.Context, do func(*openRun) error) (err error) {
	op := r.begin()
	defer op.end(&err)
	return op.withRoot(ctx, r.at, func(root checkpoint.Root) error {
		spec, err := op.specOfRun(ctx, root.Run(r.ID))
		if err != nil {
			return err
		}
		if err := checkSelection(spec, r.table); err != nil {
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
		return do(&openRun{op: op, id: id, folder: root.Run(id), spec: spec})
	})
}

// withTables calls do with the selected tables of the run.
func (r *Run) withTables(ctx context.Context, do func(tableList) error) error {
	return r.withFolder(ctx, func(whole *openRun) error {
		l, err := whole.storedTables(ctx, r.table)
		if err != nil {
			return err
		}
		return do(l)
	})
}

// specOfRun returns the job of the operation's run, with its secrets in clear.
func (op *operation) specOfRun(ctx context.Context, folder checkpoint.Folder) (*job.Spec, error) {
	stored, err := op.storedSpecOfRun(ctx, folder)
	if err != nil {
		return nil, err
	}
	return op.WithConnectionPasswords(ctx, folder, stored)
}

// storedSpecOfRun is specOfRun with the passwords that the run has stored.
func (op *operation) storedSpecOfRun(ctx context.Context, folder checkpoint.Folder) (*job.Spec, error) {
	spec, err := op.StoredSpec(ctx, folder, op.Run)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, backend.UnknownRunError(op.Run, fmt.Errorf("there is no run folder %s", folder.Dir),
			"weft list --all shows the known runs; --staging DIR names another staging folder")
	}
	return spec, err
}
