package backend

import (
	"context"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Polling intervals of a RunProgress. A new ApplicationMaster publishes its address soon, so the
// first requests are frequent. After firstTries failures the cluster's report is shown.
const (
	firstPause   = 200 * time.Millisecond
	askPause     = time.Second
	firstTries   = 15
	masterSilent = 5 * time.Second
)

// RunProgress is the progress of a run on the cluster. It comes from the ApplicationMaster, or from
// the cluster while the ApplicationMaster does not answer.
type RunProgress struct {
	ask   func(context.Context, *tracker.Snapshot) error
	now   func() time.Time
	hurry time.Duration // between the first questions

	running chan struct{} // closed when the cluster says that the run has an ApplicationMaster
	first   chan struct{} // closed when there is something to show

	mu    sync.Mutex
	last  tracker.Snapshot
	state job.State // as the cluster reports it
	heard time.Time // of the ApplicationMaster's newest answer
}

// NewRunProgress returns the progress of a run. ask queries its ApplicationMaster.
func NewRunProgress(run string, ask func(context.Context, *tracker.Snapshot) error) *RunProgress {
	return &RunProgress{ask: ask, now: time.Now, hurry: firstPause, running: make(chan struct{}), first: make(chan struct{}), state: job.StateAccepted,
		last: NoProgress(run, "", job.StateAccepted)}
}

// Start begins polling. The returned function stops it and waits.
func (w *RunProgress) Start(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var asking sync.WaitGroup
	asking.Go(func() { w.poll(ctx) })
	return func() { cancel(); asking.Wait() }
}

func (w *RunProgress) poll(ctx context.Context) {
	select {
	case <-w.running:
	case <-ctx.Done():
		return
	}
	for pause, try := w.hurry, 1; ; try++ {
		var s tracker.Snapshot
		begun := w.ask(ctx, &s) == nil && s.Attempt > 0
		if begun {
			w.setSnapshot(s)
		}
		if begun || try >= firstTries {
			w.show()
			pause = askPause
		}
		timer := time.NewTimer(pause)
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return
		}
	}
}

func (w *RunProgress) setSnapshot(s tracker.Snapshot) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.last, w.heard = s, w.now()
}

// show closes w.first once. Only poll calls it.
func (w *RunProgress) show() {
	select {
	case <-w.first:
	default:
		close(w.first)
	}
}

// First is closed when there is something to show.
func (w *RunProgress) First() <-chan struct{} { return w.first }

// Snapshot returns the progress. If the ApplicationMaster stops answering, its counts stay,
// the state comes from the cluster, and the speed is unknown.
func (w *RunProgress) Snapshot() tracker.Snapshot {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := w.last
	if w.now().Sub(w.heard) > masterSilent {
		s.State = string(w.state)
		s.RowsPerSecond, s.BytesPerSecond, s.ReaderWait, s.WriterWait, s.Bottleneck, s.ETASeconds = 0, 0, 0, 0, "", -1
		s.Phase, s.LimitWait, s.LimitedBy = "", 0, ""
	}
	return s
}

// ClusterReport is what a cluster knows about an active application. Percent is 0 if it knows none, and Waiting says why
// there is no master.
type ClusterReport struct {
	State   job.State
	Percent float64
	Waiting string
}

// SetReport takes in a report of the cluster; one goroutine calls it.
func (w *RunProgress) SetReport(r ClusterReport) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.state = r.State
	if w.heard.IsZero() && r.Percent > 0 {
		w.last.Percent = r.Percent
	}
	if r.State != job.StateRunning {
		w.last.Waiting = r.Waiting
		return
	}
	if w.heard.IsZero() { // else keep what the ApplicationMaster reported
		w.last.Waiting = ""
	}
	select {
	case <-w.running:
	default:
		close(w.running)
	}
}
