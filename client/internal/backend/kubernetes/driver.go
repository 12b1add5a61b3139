package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// driver is am.Resources and am.Launcher on Kubernetes. A container is a worker pod:
//
//	pending --its process runs--> granted --Start--> working --ends, vanishes, Stop, Release--> dismissed --deleted--> forgotten
//
// A heartbeat only confirms the Lease (driverlease.go), and exchanges news with a goroutine that creates, lists and deletes
// pods (driverpods.go). That goroutine does only what a confirmed heartbeat has ordered. So a master that was cut off and
// replaced does not touch the workers of its successor when it comes back.
type driver struct {
	driverOptions
	once     *api.Client // without retries
	stopWork func()      // ends the goroutine, and waits for it
	// ordered wakes the goroutine, and told a heartbeat that waits. Each has room for one value.
	ordered, told chan struct{}

	// Owned by the caller of am.Resources.
	lease      *api.Lease
	lastTry    time.Time // of a confirmation
	lastWanted int
	isFinished bool
	unanswered int // grants that had no Start or Release yet when the last heartbeat returned

	mu        sync.Mutex
	workers   map[string]*worker // by name
	order     *order             // of the newest heartbeat, until the goroutine takes it
	news      am.HeartbeatResponse
	numbered  int // the highest number that a worker has got
	excluded  []string
	avoidFrom time.Time // before it, new workers have no preference against the excluded nodes
	obstacle  obstacle  // why workers are missing
	image     string    // of new workers, if it is pinned
	replaced  error     // why this master is not the current one
}

type driverOptions struct {
	Client *api.Client
	Launch *launch
	Job    *api.Job
	// Pod is the name of this master's pod, and Program its program.
	Pod     string
	Program program
	// Files returns the content of a worker's Secret.
	Files func(worker string) map[string][]byte
	Log   *slog.Logger
}

type workerState uint8

const (
	pending workerState = iota
	granted
	working
	dismissed
)

type worker struct {
	name      string
	state     workerState
	since     time.Time     // when this master first knew of it
	known     chan struct{} // closed when the scheduler knows the worker, or never will
	isLeaving bool          // the scheduler was told so
	isDeleted bool          // its pod and its Secret were deleted
}

// order is what one confirmed heartbeat allows.
type order struct {
	// Pods are created until `least` are pending, with numbers up to `reserved`. More than `most` are too many.
	least, most, reserved int
	deletions             []string
}

// obstacle is why a worker cannot start. The zero value is none.
type obstacle struct{ cause, hint string }

var (
	_ am.Resources = (*driver)(nil)
	_ am.Launcher  = (*driver)(nil)
)

func newDriver(o driverOptions) *driver {
	return &driver{driverOptions: o, once: o.Client.WithRetryTimeout(0), stopWork: func() {}, workers: map[string]*worker{},
		ordered: make(chan struct{}, 1), told: make(chan struct{}, 1)}
}

// Register implements am.Resources. It takes the Lease and the workers of earlier masters. The caller must call close.
func (d *driver) Register(ctx context.Context, _ am.Registration) error {
	if err := d.takeLease(ctx); err != nil {
		return err
	}
	pods, err := d.listPods(ctx, d.Client)
	if err != nil {
		return err
	}
	d.inherit(pods)
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { d.managePods(ctx) })
	d.stopWork = func() { cancel(); running.Wait() }
	return nil
}

// close ends the goroutine. The workers stay.
func (d *driver) close() { d.stopWork() }

// resign makes all later heartbeats fail with err.
func (d *driver) resign(err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.replaced = err
}

// quietPause is the least interval of heartbeats without news, because each is a write in the cluster's database.
const quietPause = 900 * time.Millisecond

// Heartbeat implements am.Resources.
func (d *driver) Heartbeat(ctx context.Context, w am.HeartbeatRequest) (am.HeartbeatResponse, error) {
	if w.Containers == d.lastWanted && len(w.Release) == 0 {
		select {
		case <-time.After(time.Until(d.lastTry.Add(quietPause))):
		case <-d.told:
		case <-ctx.Done():
		}
	}
	d.lastWanted = w.Containers
	// w may still count a grant of the last answer as missing.
	next := &order{least: w.Containers - d.unanswered, most: w.Containers}
	d.mu.Lock()
	next.reserved = max(reservedBy(d.lease), d.numbered+next.least-d.count(pending))
	err := d.replaced
	d.mu.Unlock()
	if err == nil {
		err = d.confirm(ctx, next.reserved)
	}
	if err != nil {
		return am.HeartbeatResponse{}, err
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	for _, name := range w.Release {
		d.dismiss(name)
	}
	for _, worker := range d.workers {
		if worker.state == dismissed && !worker.isDeleted {
			next.deletions = append(next.deletions, worker.name)
		}
	}
	d.excluded = append(d.excluded, w.Exclude...)
	if w.Containers == 0 {
		d.obstacle = obstacle{}
	}
	news := d.news
	next.least -= len(news.Granted)
	d.order, d.news, d.unanswered = next, am.HeartbeatResponse{}, d.count(granted)
	news.Refused, news.RefusedHint = d.obstacle.cause, d.obstacle.hint
	wake(d.ordered)
	return news, nil
}

func wake(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Finish implements am.Resources. It deletes the workers and their Secrets.
func (d *driver) Finish(ctx context.Context, _ am.Final) error {
	d.stopWork()
	mayPass := func(err error) bool { return !errors.Is(err, am.ErrNotCurrent) }
	return retry.Backoff{First: 200 * time.Millisecond, Most: 2 * time.Second}.Do(ctx, mayPass, func() error {
		if err := d.confirm(ctx, reservedBy(d.lease)); err != nil {
			return err
		}
		d.mu.Lock()
		var names []string
		for name, w := range d.workers {
			if d.dismiss(name); !w.isDeleted {
				names = append(names, name)
			}
		}
		d.mu.Unlock()
		err := d.deleteWorkers(ctx, names)
		if errors.Is(err, api.ErrForbidden) {
			d.Log.Warn("workers stay until their Job is deleted", "err", err)
			err = nil
		}
		d.isFinished = err == nil
		return err
	})
}

// Start implements am.Launcher. The pod runs already, so Start only lets its calls through.
func (d *driver) Start(_ context.Context, g am.Grant) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if w := d.workers[g.ID]; w != nil && w.state == granted {
		w.state = working
		close(w.known)
	}
	return nil
}

// Stop implements am.Launcher.
func (d *driver) Stop(_ context.Context, id string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.dismiss(id)
	return nil
}

// The following methods need d.mu.

func (d *driver) add(name string) *worker {
	w := &worker{name: name, since: time.Now(), known: make(chan struct{})}
	d.workers[name] = w
	return w
}

func (d *driver) count(state workerState) (n int) {
	for _, w := range d.workers {
		if w.state == state {
			n++
		}
	}
	return n
}

func (d *driver) grant(w *worker, node string) {
	w.state, d.obstacle = granted, obstacle{}
	d.news.Granted = append(d.news.Granted, am.Grant{ID: w.name, Node: node})
	if d.order != nil {
		d.order.least--
	}
	wake(d.told)
}

func (d *driver) dismiss(name string) {
	d.end(am.EndedContainer{ID: name, Kind: sched.EndHarmless, Cause: "the master has stopped it"})
}

// end dismisses a worker, and tells the scheduler if that has heard of it.
func (d *driver) end(e am.EndedContainer) {
	w := d.workers[e.ID]
	if w == nil || w.state == dismissed {
		return
	}
	if w.state != working {
		close(w.known)
	}
	if w.state != pending {
		e.Hint, e.Advice = remedy.Rename(remedy.Of(e.Hint, e.Advice), remedy.AnyRun, d.Launch.Run).Fields()
		d.news.Ended = append(d.news.Ended, e)
		wake(d.told)
	}
	w.state = dismissed
}

// admittingLink holds the first calls of a worker until the scheduler knows it. A pod starts by itself, and the scheduler sends
// unknown containers away.
type admittingLink struct {
	umbilical.Link
	driver *driver
}

// admissionWait is how long a call is held. Then the worker asks again.
const admissionWait = 5 * time.Second

// Next implements umbilical.Link.
func (l admittingLink) Next(ctx context.Context, r umbilical.TaskRequest) (umbilical.Assignment, error) {
	if !l.driver.awaitKnown(ctx, r.Container) {
		return umbilical.Assignment{Directive: umbilical.Wait}, nil
	}
	return l.Link.Next(ctx, r)
}

// awaitKnown returns false if the scheduler does not know a worker yet. A worker that calls is running, so it is granted without
// waiting for its status.
func (d *driver) awaitKnown(ctx context.Context, name string) bool {
	d.mu.Lock()
	w := d.workers[name]
	isPending := w != nil && w.state == pending
	d.mu.Unlock()
	if w == nil {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, admissionWait)
	defer cancel()
	if isPending {
		if pod, err := api.Get[api.Pod](ctx, d.once, api.Pods, name); err == nil { // otherwise the next list grants it
			d.mu.Lock()
			if w.state == pending {
				d.grant(w, pod.Spec.NodeName)
			}
			d.mu.Unlock()
		}
	}
	select {
	case <-w.known:
		return true
	case <-ctx.Done():
		return false
	}
}

func notCurrent(format string, args ...any) error {
	return fmt.Errorf("%s: %w", fmt.Sprintf(format, args...), am.ErrNotCurrent)
}
