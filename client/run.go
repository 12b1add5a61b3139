package client

import (
	"context"
	"io"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/runlog"
	"github.com/weft-hadoop/weft/client/internal/verification"
	"github.com/weft-hadoop/weft/internal/run/job"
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

	handle *runhandle.Run
}

// runOf wraps the results of a call that starts or finds a run.
func runOf(h *runhandle.Run, err error) (*Run, error) {
	if err != nil {
		return nil, asError(err)
	}
	return &Run{h.ID, h.Backend, h.ApplicationID, h.TrackingURL, h.Ended, h}, nil
}

// FindOptions say where to look for a run. Backend, if set, is the only place to look.
type FindOptions = runhandle.FindOptions

// Find returns a run by its id, or by the id of one of its applications. It also finds a run that its cluster has
// forgotten, as long as that has its folder. The code of an unknown run is E6004, or E2205 if the cluster
// had to be asked and none is configured. The id of a table's run finds its parent, as with [Run.WithTable].
func (c *Client) Find(ctx context.Context, id string, o FindOptions) (*Run, error) {
	return runOf(runhandle.Find(ctx, c.env, id, o))
}

type (
	// ListOptions select runs by their Backend, States and User. The default is the active runs.
	ListOptions = runhandle.ListOptions
	// Summary is one run of a list: RunID, Job, State, Percent (-1 if unknown), Started, ElapsedSeconds, User, Backend,
	// and on a cluster Queue, ApplicationID and TrackingURL. RowsWritten and RowsDirty are 0 while the cluster remembers the run.
	// On Kubernetes the Queue is the namespace, and the application is the Job.
	Summary = backend.Summary
)

// List returns the runs of this machine, and those of the site's cluster if there is one, the newest first. There each
// application of a run is listed. A run that has lost its process counts as failed.
func (c *Client) List(ctx context.Context, o ListOptions) ([]Summary, error) {
	return withError(runhandle.List(ctx, c.env, o))
}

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

type (
	// Result is how a run ended: its State, counts such as RowsWritten, and the Cause and the Hint of a failure. Its JSON form
	// is that of `weft run -o json`.
	Result = job.Result
	// TableResult is how one table of a run with many tables has ended.
	TableResult = job.TableResult
	// Lack is one kind of objects that the target of a copy lacks.
	Lack = job.Lack
	// Progress is how far a run has got. Its JSON form is that of `--progress json`.
	Progress = tracker.Snapshot
	// Status is the Progress of a run, with ApplicationID, TrackingURL, Queue and User. Its Result is set if the run has ended.
	Status = backend.Status
)

// Status returns the progress of an active run, or the result of one that has ended.
func (r *Run) Status(ctx context.Context) (*Status, error) { return withError(r.handle.Status(ctx)) }

// WaitOptions say how to wait for a run. Progress is called several times a second. With KillOnCancel, the end of the context
// kills the run. Otherwise it ends only the wait.
type WaitOptions = runhandle.WaitOptions

// Wait returns the result when the run has ended. Check Result.State: an error only means that the result is unknown.
func (r *Run) Wait(ctx context.Context, o WaitOptions) (*Result, error) {
	return withError(r.handle.Wait(ctx, o))
}

// Kill ends the run, also in another process, and returns its result. That is the old result if the run had
// ended, and a success if its commit had begun. reason may be empty. A killed run can be resumed.
func (r *Run) Kill(ctx context.Context, reason string) (*Result, error) {
	return withError(r.handle.Kill(ctx, reason))
}

// WithTable returns the run for some of its many tables: a name, or a pattern as in a rule. Tables, Verify, Logs, the
// calls for dirty rows, and FromScratch and AcceptDeleted of Resume then cover only these tables.
func (r *Run) WithTable(pattern string) *Run {
	some := *r
	some.handle = r.handle.WithTable(pattern)
	return &some
}

// TableStatus is one Table of a run, with its Target and all that a Result says about it. Its State is Accepted if it has not begun.
type TableStatus = runhandle.TableStatus

// Tables returns the tables of a run with many tables, also while it is active. It returns none until the run has
// listed them.
func (r *Run) Tables(ctx context.Context) ([]TableStatus, error) {
	return withError(r.handle.Tables(ctx))
}

// LogOptions select logs and lines, as the flags of weft logs do. The zero value selects all output of the run's processes.
type LogOptions = runlog.Options

// Logs writes the logs of a run to w, each under a heading. It masks the secrets of the run if the user may read
// its folder.
func (r *Run) Logs(ctx context.Context, w io.Writer, o LogOptions) error {
	return asError(runlog.Write(ctx, r.handle, w, o))
}

type (
	// Verification is the comparison of a target with what a run wrote to it. Its State is "verified", "mismatch", or
	// "incomplete" if nothing differs but the run has not succeeded.
	Verification = verification.Result
	// TableVerification is that of one table of many. Its State is "unverified" if the table could not be compared.
	TableVerification = verification.Table
)

// Verify reads the rows that the run wrote, and compares their number and their hashes with its journal. If that
// does not describe the table of a sync, Verify compares the table with its source. It changes nothing.
func (r *Run) Verify(ctx context.Context) (*Verification, error) {
	return withError(verification.Verify(ctx, r.handle))
}
