package am

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// ErrNotCurrent means that the ResourceManager has ended this app attempt. Resources returns
// it wrapped. The master then stops without storing a result or calling Finish.
var ErrNotCurrent = step.ErrNotCurrent

// Registration holds the addresses of the ApplicationMaster.
type Registration struct {
	// Address is host:port of the umbilical; empty in one process.
	Address string
	// TrackingURL is the status page; empty without one.
	TrackingURL string
}

// HeartbeatRequest is the request of a heartbeat.
type HeartbeatRequest struct {
	// Containers is the total number of missing containers.
	Containers int
	// Release lists containers to return, and Exclude nodes to avoid. Each is sent once.
	Release, Exclude []string
	// Progress is 0 to 1.
	Progress float64
}

// Grant is a granted container.
type Grant struct {
	// ID is the container's id, Node its host.
	ID, Node string
	// Opaque is data for the Launcher, such as YARN's container and its token.
	Opaque any
}

// EndedContainer is a container that has ended, with its exit status.
type EndedContainer struct {
	ID   string
	Exit int
	// Cause says more in one line, Hint what to do about it; either may be empty.
	Cause, Hint string
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice
	// Kind and Status say how the container has ended.
	Kind   sched.EndKind
	Status string
}

// HeartbeatResponse is the response to a heartbeat.
type HeartbeatResponse struct {
	Granted []Grant
	Ended   []EndedContainer
	// Kept lists running containers of earlier app attempts. The first response has all that are
	// known by then.
	Kept []Grant
	// Refused is why the ResourceManager rejects the request for containers, such as their size;
	// otherwise empty. RefusedHint says what to do; the default is the advice for YARN.
	Refused, RefusedHint string
	// Shortage says why containers are missing that may still come; otherwise empty.
	Shortage string
	// Strict containers will be preempted. Negotiable ones will be too, unless as many others end.
	Strict, Negotiable []string
	// Age is how long ago the ResourceManager was asked, if that was before this call.
	Age time.Duration
}

// Final is the final status that the ResourceManager receives.
type Final struct {
	State job.State
	// Diagnostics has the kind of the failure in its first line. Every user of the cluster can read it; see FinalOf.
	Diagnostics string
	TrackingURL string
}

// Resources is the master's interface to the ResourceManager. Calls are sequential. Any
// answer confirms that this master is the current one. An error that wraps ErrNotCurrent
// means that it is not. Any other error means that no answer arrived.
type Resources interface {
	// Register is called once, before anything else.
	Register(ctx context.Context, r Registration) error
	// Heartbeat is called about once a second, and soon after the request changes.
	Heartbeat(ctx context.Context, w HeartbeatRequest) (HeartbeatResponse, error)
	// Finish ends the application; it returns when that is acknowledged.
	Finish(ctx context.Context, f Final) error
}

// Launcher starts and stops containers. It is safe for concurrent use. Resources reports
// when a container ends.
type Launcher interface {
	// Start starts a granted container and does not wait for it.
	Start(ctx context.Context, g Grant) error
	// Stop ends a container; one that has ended already is fine.
	Stop(ctx context.Context, id string) error
}
