// Package backend defines where runs execute. The packages local, yarn and kubernetes implement [Backend]. The
// other packages of client/internal, such as start and runhandle, decide what happens to a run, and call them.
//
// This package also has what all of them share: the [Session] with login, plugins and secrets, the
// [Checks] of a job, and the functions that read and write a run folder. Both clusters share one
// [Execution], which works on a [ClusterRun].
package backend

import (
	"context"
	"io"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Backend is a place where runs execute. It serves one Session, and one goroutine at a time.
type Backend interface {
	// Root returns the folder of all runs. It can be used until Close.
	Root(ctx context.Context) (checkpoint.Root, error)
	// Attach returns the active execution of a run, or nil. It changes nothing. If a second client
	// cannot take over an active run, it returns an error with the code errcode.Running.
	Attach(ctx context.Context, l *Launch) (Execution, error)
	// Check adds to c why the launch would fail, before anything is written.
	Check(ctx context.Context, l *Launch, c *Checks) error
	// Launch executes a run whose folder exists. It follows a Check. If another client was
	// faster, it returns the execution of that client, with Info.Attached.
	Launch(ctx context.Context, l *Launch) (Execution, error)
	// Find returns the newest execution of a run, or the execution with this application id.
	Find(ctx context.Context, id string) (Execution, error)
	// List returns at least the runs that the filter selects.
	List(ctx context.Context, f Filter) ([]Summary, error)
	// Hold names who executes a run; "" if nobody does. If release is not nil, the run cannot
	// start until it is closed.
	Hold(ctx context.Context, run string) (who string, release io.Closer, err error)
	// Close ends the connections. It does not affect an Execution.
	Close() error
}

// Forgetter is a Backend that keeps something of a run outside its folder.
type Forgetter interface {
	// Forget removes that, before the folder of an inactive run is removed.
	Forget(ctx context.Context, run string) error
}

// Execution is a run on a back end. Each call has its own connections, so it is safe for
// concurrent use and needs no Close.
type Execution interface {
	// Info returns what was known when the execution was found or launched.
	Info() Info
	// Status returns the progress, or the result.
	Status(ctx context.Context) (*Status, error)
	// Wait returns the result when the run has ended.
	Wait(ctx context.Context, o WaitOptions) (*job.Result, error)
	// Kill ends the run and returns its result. reason may be empty.
	Kill(ctx context.Context, reason string) (*job.Result, error)
	// Logs visits the logs of the run's processes.
	Logs(ctx context.Context, r LogRequest) error
}

// Launch is a request to execute a run.
type Launch struct {
	Run    string
	Folder checkpoint.Folder
	// Spec is the job, with its secrets in clear.
	Spec *job.Spec
	// Changes replace settings of the stored job, and Again is the key of --again.
	Changes job.Changes
	Again   string
	// Seen is the number of the newest submission before the check. A later kill ends this launch.
	Seen int64
	// Fresh says that this client has created the run folder.
	Fresh bool
	// NoCheck and NoAttach are the options of the same names.
	NoCheck, NoAttach bool
}

// Info identifies an execution.
type Info struct {
	Run string
	// Application and TrackingURL are empty without a cluster.
	Application, TrackingURL string
	// Attached says that another client has launched it.
	Attached bool
	// Ended says that a launch was over at once. Result is set if it never reached the back end.
	Ended  bool
	Result *job.Result
}

// Status is the state of a run at one moment. Its JSON form is that of `weft status` for an active run.
type Status struct {
	tracker.Snapshot
	// ExitCode is 0, unless the run has ended with another code.
	ExitCode int `json:"exit_code"`
	// ApplicationID, TrackingURL and Queue are empty for a local run. On Kubernetes they are the name of the job object, nothing, and
	// the namespace.
	ApplicationID string `json:"application_id"`
	TrackingURL   string `json:"tracking_url"`
	Queue         string `json:"queue"`
	// User is the owner of the application.
	User string `json:"user"`
	// Diagnostics are those of the cluster, such as why the run waits.
	Diagnostics string `json:"diagnostics,omitempty"`
	// PageCommand makes the status page of a master on Kubernetes available at http://localhost:8080.
	PageCommand string `json:"page_command,omitempty"`
	// Source says who reported the progress: "master", "resourcemanager" or "apiserver".
	Source string `json:"source"`
	// Result is nil while the run is active.
	Result *job.Result `json:"-"`
}

// SourceMaster is the Source of a status that the run itself has reported.
const SourceMaster = "master"

// StatusOf returns the status of a run that has ended.
func StatusOf(r *job.Result) *Status {
	s := &Status{Snapshot: NoProgress(r.RunID, r.Job, r.State), ExitCode: r.ExitCode, ApplicationID: r.ApplicationID,
		TrackingURL: r.TrackingURL, Result: r}
	s.Counters, s.Splits, s.Attempt = r.Counters, r.Splits, r.MasterAttempts
	return s
}

// NoProgress returns the snapshot of a run whose progress is unknown.
func NoProgress(run, name string, state job.State) tracker.Snapshot {
	return tracker.Snapshot{RunID: run, Job: name, State: string(state), Percent: -1, ETASeconds: -1, DirtyLimit: -1}
}

// WaitOptions say how to wait for the end of a run.
type WaitOptions struct {
	// Progress is called several times a second while the run is active. It must not be nil.
	Progress func(tracker.Snapshot)
	// KillOnCancel kills the run when the context ends, and waits for that.
	KillOnCancel bool
}

// LogRequest asks for the logs of a run.
type LogRequest struct {
	// Visit gets each log. Seen returns how many of them were wanted.
	Visit func(container, name string, log io.Reader) error
	Seen  func() int
	// Container, if set, is the only one that is wanted.
	Container string
	// Wait limits the wait for logs that are still being collected.
	Wait time.Duration
}

// Filter selects runs.
type Filter struct {
	// Ended also selects runs that have ended.
	Ended bool
	// User, if set, selects only the runs of this user.
	User string
}

// The names of the back ends.
const (
	Local      = "local"
	YARN       = siteconf.ClusterYARN
	Kubernetes = siteconf.ClusterKubernetes
)

// Summary is one line of `weft list`.
type Summary struct {
	// RunID is the id of the run, and Job the name of its job.
	RunID string `json:"run_id"`
	Job   string `json:"job"`
	// State is the present state of the run.
	State job.State `json:"state"`
	// Percent is its progress; -1 if that is not known.
	Percent float64 `json:"percent"`
	// Started is when it has begun, and ElapsedSeconds how long it has run.
	Started        time.Time `json:"started"`
	ElapsedSeconds int64     `json:"elapsed_seconds"`
	// Queue, User, ApplicationID and TrackingURL are as in the status of a run.
	Queue         string `json:"queue"`
	User          string `json:"user"`
	ApplicationID string `json:"application_id"`
	TrackingURL   string `json:"tracking_url"`
	// Backend is local, yarn or kubernetes.
	Backend string `json:"backend"`
	// RowsWritten and RowsDirty are 0 for a run that is listed from a cluster's report.
	RowsWritten int64 `json:"rows_written,omitempty"`
	RowsDirty   int64 `json:"rows_dirty,omitempty"`
	// Outcome is zero for such a run too.
	Outcome
}
