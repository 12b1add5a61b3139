package backend

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// ClusterBackend is a Backend whose runs are applications of a cluster. On Kubernetes an application is a Job.
type ClusterBackend interface {
	Backend
	// Reopen returns the same back end with new connections, also after Close. launched is nil, unless they serve Rejoin.
	Reopen(s *Session, launched *job.Spec) (ClusterBackend, error)
	// Lookup finds a run by its id, or by that of one of its applications.
	Lookup(ctx context.Context, id string) (ClusterRun, error)
	// Rejoin returns a copy of a launched run that uses these connections. It does not ask the cluster.
	Rejoin(ctx context.Context, launched ClusterRun, spec *job.Spec) (ClusterRun, error)
	// UserName returns who this client is to the cluster.
	UserName(ctx context.Context) string
}

// ClusterRun is a run with one of its applications, or with none if the cluster knows none.
type ClusterRun interface {
	// Describe returns what the cluster has said last.
	Describe() Description
	// Status returns the progress, or the result.
	Status(ctx context.Context) (*Status, error)
	// Logs visits the logs of the application.
	Logs(ctx context.Context, r LogRequest) error
	// Follow shows the progress until the active application or ctx ends.
	Follow(ctx context.Context, show func(tracker.Snapshot)) error
	// Kill ends the active application, and waits for that.
	Kill(ctx context.Context, why string) error
	// KillSubmission kills a run that is not active. killed is nil if no client was submitting it. The run is active
	// afterwards if that client was faster.
	KillSubmission(ctx context.Context, why string) (killed *job.Result, err error)
	// Result returns the result of a run that is not active. If the run folder has none, it is made of what the cluster knows.
	Result(ctx context.Context) (_ *job.Result, isStored bool, err error)
	// FinalResult is Result after removing what the application has left. It waits for the exit of a killed master, which may
	// still store a success.
	FinalResult(ctx context.Context) (_ *job.Result, isStored bool, err error)
	// Retry calls step, and repeats it while the run folder is unavailable.
	Retry(ctx context.Context, step func() error) error
}

// Description identifies a ClusterRun. Without an application it has only Run and Folder.
type Description struct {
	Run                      string
	Folder                   checkpoint.Folder
	Application, TrackingURL string
	IsActive                 bool
	IsForeign                bool // the run folder is that of another user
	Ended                    time.Time
}

const (
	// AskTimeout limits one request whose answer is not essential.
	AskTimeout = 5 * time.Second
	// MasterExitTimeout limits the wait for the exit of a killed master. One on a lost node never exits.
	MasterExitTimeout = 15 * time.Second
)
