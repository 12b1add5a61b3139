package client

import (
	"context"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/internal/support/weaker"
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

	handle *runhandle.Run
}

// Status returns the progress of an active run, or the result of one that has ended.
func (r *Run) Status(ctx context.Context) (*Status, error) {
	result, err := r.handle.Status(ctx)
	return result, exported(err)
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
	result, err := r.handle.Wait(ctx, runhandle.WaitOptions(o))
	return result, exported(err)
}

// Kill ends the run, also in another process, and returns its result. That is the old result if the run had
// ended, and a success if its commit had begun. reason may be empty. A killed run can be resumed.
func (r *Run) Kill(ctx context.Context, reason string) (*Result, error) {
	result, err := r.handle.Kill(ctx, reason)
	return result, exported(err)
}

// WithTable returns the run for some of its many tables: a name, or a pattern as in a rule. Tables, Verify, Logs, the
// calls for dirty rows, and FromScratch and AcceptDeleted of Resume then cover only these tables.
func (r *Run) WithTable(pattern string) *Run { return publicRun(r.handle.WithTable(pattern)) }

// History is what a run remembers of its course: Samples of its rate, Spans of its attempts or tables, its Faults,
// its Masters, and what it was LimitedBy. It has no values of rows.
type History = timeline.History

// History returns the history as the run has last stored it, which is at most 30 seconds ago. It is empty if the run
// has none.
func (r *Run) History(ctx context.Context) (h *History, err error) {
	h, err = r.handle.History(ctx)
	return h, exported(err)
}

// TableResult is how one table of a run with many tables has ended.
type TableResult = job.TableResult

// TableStatus is one table of a run, with all that a Result says about it. Its State is ACCEPTED if it has not begun.
type TableStatus struct {
	// Table is the name of the table, and Target is where its rows go.
	Table  string `json:"table"`
	Target string `json:"target"`
	*Result
}

// Tables returns the tables of a run with many tables, also while it is active. It returns none until the run has
// listed them.
func (r *Run) Tables(ctx context.Context) ([]TableStatus, error) {
	tables, err := r.handle.Tables(ctx)
	return convertAll(tables, publicTableStatus), exported(err)
}

// Spec returns the job of the run, with the settings that resumes have changed.
func (r *Run) Spec(ctx context.Context) (masked *Spec, err error) {
	err = r.handle.WithFolder(ctx, func(whole *openrun.Run) error {
		changes, err := whole.Folder.Changes(ctx)
		if err != nil {
			return err
		}
		masked = (*Spec)(changes.Over(whole.Spec).Masked())
		own, err := whole.Folder.OfRound(r.ID).Spec(ctx) // whole may be a round, which runs once
		if err == nil {
			masked.Setting.Every = own.Setting.Every
		}
		return err
	})
	return masked, exported(err)
}

func publicTableStatus(v runhandle.TableStatus) TableStatus { return TableStatus(v) }

func publicRun(h *runhandle.Run) *Run {
	if h == nil {
		return nil
	}
	return &Run{ID: h.ID, Backend: Backend(h.Backend), ApplicationID: h.ApplicationID, TrackingURL: h.TrackingURL, Ended: h.Ended, handle: h}
}
