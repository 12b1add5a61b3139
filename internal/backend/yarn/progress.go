package yarn

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/umbilical"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// Polling intervals of a runProgress. A new ApplicationMaster publishes its address soon, so the
// first requests are frequent. After firstTries failures YARN's report is shown.
const (
	firstPause   = 200 * time.Millisecond
	askPause     = time.Second
	firstTries   = 15
	masterSilent = 5 * time.Second
)

// runProgress is the progress of a run on the cluster. It comes from the ApplicationMaster, or from
// the ResourceManager while the ApplicationMaster does not answer.
type runProgress struct {
	ask   func(context.Context, *tracker.Snapshot) error
	now   func() time.Time
	hurry time.Duration // between the first questions

	running chan struct{} // closed when YARN says that the run has an ApplicationMaster
	first   chan struct{} // closed when there is something to show

	mu    sync.Mutex
	last  tracker.Snapshot
	state job.State // as YARN reports it
	heard time.Time // of the ApplicationMaster's newest answer
}

// newRunProgress returns the progress of a run. ask queries its ApplicationMaster.
func newRunProgress(run string, ask func(context.Context, *tracker.Snapshot) error) *runProgress {
	return &runProgress{ask: ask, now: time.Now, hurry: firstPause, running: make(chan struct{}), first: make(chan struct{}), state: job.StateAccepted,
		last: backend.NoProgress(run, "", job.StateAccepted)}
}

// start begins polling. The returned function stops it and waits.
func (w *runProgress) start(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var asking sync.WaitGroup
	asking.Go(func() { w.poll(ctx) })
	return func() { cancel(); asking.Wait() }
}

func (w *runProgress) poll(ctx context.Context) {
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

func (w *runProgress) setSnapshot(s tracker.Snapshot) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.last, w.heard = s, w.now()
}

// show closes w.first once. Only poll calls it.
func (w *runProgress) show() {
	select {
	case <-w.first:
	default:
		close(w.first)
	}
}

// First is closed when there is something to show.
func (w *runProgress) First() <-chan struct{} { return w.first }

// Snapshot returns the progress. If the ApplicationMaster stops answering, its counts stay,
// the state comes from YARN, and the speed is unknown.
func (w *runProgress) Snapshot() tracker.Snapshot {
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

// setReport takes in a report of the ResourceManager; one goroutine calls it.
func (w *runProgress) setReport(r *rm.Report) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.state = stateOf(r)
	if w.heard.IsZero() && r.Progress > 0 {
		w.last.Percent = 100 * float64(r.Progress)
	}
	if r.State != rm.StateRunning {
		w.last.Waiting = hadoop.DiagnoseWaiting(r.Diagnostics)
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

// askDeadline bounds one question to an ApplicationMaster.
const askDeadline = 5 * time.Second

// masterClient asks the ApplicationMaster of a run for its status. It reads key and address from
// the run folder. It is not safe for concurrent use.
type masterClient struct {
	folder checkpoint.Folder
	client *umbilical.Client // nil before the first question
}

// status fills s with what the ApplicationMaster says.
func (a *masterClient) status(ctx context.Context, s *tracker.Snapshot) error {
	ctx, cancel := context.WithTimeoutCause(ctx, askDeadline, fmt.Errorf("no answer within %s", askDeadline))
	defer cancel()
	if a.client == nil {
		key, err := a.folder.Key(ctx)
		if err != nil {
			return fmt.Errorf("ask the ApplicationMaster: %w", err)
		}
		a.client = umbilical.NewClient(umbilical.ClientOptions{Name: umbilical.ClientName,
			Key: umbilical.ClientKey(key), Address: a.address})
	}
	if err := a.client.Status(ctx, s); err != nil {
		return fmt.Errorf("ask the ApplicationMaster: %w", err)
	}
	return nil
}

func (a *masterClient) address(ctx context.Context) (string, error) {
	master, err := a.folder.Master(ctx)
	if err != nil {
		return "", err
	}
	return master.Address, nil
}

// close ends the connection.
func (a *masterClient) close() error {
	if a.client == nil {
		return nil
	}
	return a.client.Close()
}
