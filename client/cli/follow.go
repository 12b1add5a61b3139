package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/backend/yarn/submit"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/umbilical"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// follow prints the application id. Unless detached, it waits for the end and returns the run's
// exit code. If ctx ends, it kills the application and waits for that.
//
// It retries calls to the cluster for timeout.cluster, as the run does.
func (s *submission) follow(ctx context.Context, report *rm.Report) (err error) {
	s.env.registerWithOozie(report.ID)
	if s.flags.detach && ctx.Err() == nil && !report.State.Ended() {
		return s.printDetached(report)
	}
	fmt.Fprintf(s.env.stderr, "Submitted application %s\n", report.ID)
	patience := time.Duration(s.spec.Setting.Timeout.Cluster)
	patient, err := s.env.openSessionFor(patience)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, patient.close()) }()
	_, root, err := stagingRoot(context.WithoutCancel(ctx), patient.cluster, patient.cluster.User, s.uri)
	if err != nil {
		return err
	}
	y := s.spec.Setting.YARN
	room := &masterWait{run: s.run, size: record.Resource{MemoryMB: int64(plan.SizeOf(s.spec.Setting, s.spec.Setting.Channel).MasterMiB)},
		label: y.NodeLabel, patience: cmp.Or(patience, hadoop.RunPatience)}
	return patient.followToEnd(ctx, &clusterRun{run: s.run, report: report, folder: root.Run(s.run), masterWait: room}, s.flags.progress, s.flags.failOnEmpty)
}

// printDetached prints the application's id as the only line on standard output.
func (s *submission) printDetached(report *rm.Report) error {
	fmt.Fprintf(s.env.stderr, "Submitted application %s\n", report.ID)
	if s.env.output != "text" {
		object := map[string]any{"run_id": s.run, "application_id": report.ID.String(), "tracking_url": report.TrackingURL}
		if warnings := s.env.warnings.List(); len(warnings) > 0 {
			object["warnings"] = warnings
		}
		return s.env.printObject(object)
	}
	if _, err := fmt.Fprintln(s.env.stdout, report.ID); err != nil {
		return fmt.Errorf("print application id: %w", err)
	}
	return nil
}

// followToEnd waits for the end of an application, kills it if ctx ends, and gives
// the run's exit code.
func (s *session) followToEnd(ctx context.Context, f *clusterRun, progress string, failOnEmpty bool) error {
	defer delayExit(ctx)()
	err := s.waitForEnd(ctx, f, progress)
	if ctx.Err() != nil && f.active() {
		fmt.Fprintf(s.env.stderr, "killing %s; press Ctrl-C again to leave at once\n", f.report.ID)
		err = s.killApplication(context.WithoutCancel(ctx), f, fmt.Sprintf("killed by its client: %v", context.Cause(ctx)))
	}
	if err != nil {
		return err
	}
	result, err := s.finalResult(context.WithoutCancel(ctx), f)
	if err != nil {
		return err
	}
	return s.env.reportEnd(ctx, result, failOnEmpty)
}

// waitForEnd polls the application and shows progress until the application or ctx ends. It updates
// f.report.
func (s *session) waitForEnd(ctx context.Context, f *clusterRun, progress string) (err error) {
	master := &masterClient{folder: f.folder}
	watch := newRunProgress(f.run, func(ctx context.Context, status *tracker.Snapshot) error {
		err := master.status(ctx, status)
		s.env.warn(status.Warnings...)
		return err
	})
	watch.setReport(f.report)
	stop := watch.start(ctx)
	show := s.env.showProgress(watch, progress)
	defer func() {
		show()
		stop()
		err = errors.Join(err, master.close())
	}()
	ticker := time.NewTicker(reportPause)
	defer ticker.Stop()
	for !f.report.State.Ended() {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-ticker.C:
		}
		next, err := s.yarn.Report(ctx, f.report.ID)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err != nil {
			return s.stateUnknown(ctx, f, err)
		}
		watch.setReport(next)
		f.report = next
		if f.masterWait == nil {
			continue
		}
		if late := f.masterWait.check(ctx, s.yarn, next.State); late != nil {
			return errors.Join(late, s.killApplication(context.WithoutCancel(ctx), f, late.Error()))
		}
	}
	return nil
}

// stateUnknown returns the error for an application whose state is unknown. If the ResourceManager
// has lost the application but the run has stored a result, that result is used.
func (s *session) stateUnknown(ctx context.Context, f *clusterRun, err error) error {
	problem := errcode.New(errcode.StateUnknown, "follow application "+f.report.ID.String(), err)
	if !errors.Is(err, yarnrpc.ErrUnknownApplication) {
		return problem
	}
	if result, rerr := f.folder.Result(ctx); rerr == nil && result.ApplicationID == f.application() {
		f.report.State = rm.StateFinished // the stored result has the real state
		return nil
	}
	problem.Hint = "the ResourceManager has lost the application, but accepted rows are kept: weft resume " + f.run + " continues the run"
	return problem
}

// reportPause is the polling interval for an application.
const reportPause = 300 * time.Millisecond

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

var _ progressSource = (*runProgress)(nil)

// newRunProgress returns the progress of a run. ask queries its ApplicationMaster.
func newRunProgress(run string, ask func(context.Context, *tracker.Snapshot) error) *runProgress {
	return &runProgress{ask: ask, now: time.Now, hurry: firstPause, running: make(chan struct{}), first: make(chan struct{}), state: job.StateAccepted,
		last: tracker.Snapshot{RunID: run, State: string(job.StateAccepted), Percent: -1, ETASeconds: -1, DirtyLimit: -1}}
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

// First implements progressStart.
func (w *runProgress) First() <-chan struct{} { return w.first }

// Snapshot implements progressSource. If the ApplicationMaster stops answering, its counts stay,
// the state comes from YARN, and the speed is unknown.
func (w *runProgress) Snapshot() tracker.Snapshot {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := w.last
	if w.now().Sub(w.heard) > masterSilent {
		s.State = string(w.state)
		s.RowsPerSecond, s.BytesPerSecond, s.ReaderWait, s.WriterWait, s.Bottleneck, s.ETASeconds = 0, 0, 0, 0, "", -1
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

// masterWait limits the wait for a node that can hold the ApplicationMaster. YARN would wait
// forever. The run waits for a while, because larger nodes may return.
type masterWait struct {
	run      string
	size     record.Resource
	label    string
	patience time.Duration

	looked time.Time // when the nodes were last looked at
	since  time.Time // since when none can hold it; zero if one can
}

// check returns an error when no node could hold the ApplicationMaster for too long.
func (m *masterWait) check(ctx context.Context, yarn *rm.Client, state rm.State) error {
	pause := min(10*time.Second, m.patience/4)
	switch {
	case state != rm.StateAccepted:
		m.since = time.Time{}
		return nil
	case time.Since(m.looked) < pause:
		return nil
	}
	m.looked = time.Now()
	nodes, err := yarn.Nodes(ctx, record.NodeRunning, record.NodeDecommissioning)
	if err != nil {
		return nil // whether YARN answers is watched elsewhere
	}
	problem := submit.WhyNoNodeFits(nodes, m.label, m.size, yarnid.Node{}, record.Resource{})
	if problem == "" {
		m.since = time.Time{}
		return nil
	}
	if m.since.IsZero() {
		m.since = m.looked
	}
	if time.Since(m.since) < m.patience {
		return nil
	}
	late := errcode.New(errcode.BadRequest, "run "+m.run, fmt.Errorf("no ApplicationMaster within %s (timeout.cluster): %w", m.patience, errors.New(problem)))
	late.Hint = "set a smaller yarn.masterMemoryMiB; weft resume " + m.run + " continues when a larger node is available"
	return late
}

// Time limits for YARN to kill an application, and for the ApplicationMaster to exit.
const (
	killDeadline = 60 * time.Second
	goneDeadline = 15 * time.Second
	gonePause    = 100 * time.Millisecond
)

// killApplication kills the application of a run and waits until it is over; f.report is
// the last report then.
func (s *session) killApplication(ctx context.Context, f *clusterRun, why string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, killDeadline,
		fmt.Errorf("application %s did not end within %s of being killed", f.application(), killDeadline))
	defer cancel()
	if err := s.yarn.Kill(ctx, f.report.ID, why); err != nil {
		return fmt.Errorf("kill application %s: %w", f.application(), errors.Join(err, context.Cause(ctx)))
	}
	report, err := s.yarn.Report(ctx, f.report.ID)
	if err != nil {
		return fmt.Errorf("look at killed application %s: %w", f.application(), err)
	}
	f.report = report
	return nil
}

// finalResult returns the result of an application, and stores it if the ApplicationMaster could
// not. It first waits until a killed ApplicationMaster exits, which may still store a success.
func (s *session) finalResult(ctx context.Context, f *clusterRun) (*job.Result, error) {
	if err := s.cluster.RemoveKeytab(ctx, f.folder.FS, f.folder.Dir, f.report.ID); ignoreForeign(err) != nil {
		s.env.log.Warn("the keytab of the run is still in its folder", "err", err, "hint", "weft clean removes it")
	}
	result, stored, err := s.resultOf(ctx, f)
	if err != nil || stored {
		return result, err
	}
	s.awaitMasterGone(ctx, &masterClient{folder: f.folder})
	result, stored, err = s.resultOf(ctx, f)
	if err != nil || stored || result.State == job.StateSucceeded {
		return result, err
	}
	if err := s.restoreTarget(ctx, f); err != nil {
		result.Cause += "; the target may keep its settings for the load until the run is resumed: " + err.Error()
	}
	// Without a folder, or without the right to it, YARN alone keeps the result.
	err = f.folder.PutResult(ctx, result)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
		return nil, err
	}
	return result, nil
}

// awaitMasterGone returns when no ApplicationMaster of the run answers any more.
func (s *session) awaitMasterGone(ctx context.Context, master *masterClient) {
	defer func() { _ = master.close() }() // only idle connections: never fails
	ctx, cancel := context.WithTimeout(ctx, goneDeadline)
	defer cancel()
	ticker := time.NewTicker(gonePause)
	defer ticker.Stop()
	for {
		var ignored tracker.Snapshot
		if master.status(ctx, &ignored) != nil {
			return
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			s.env.log.Warn("an ApplicationMaster of the killed run still answers", "after", goneDeadline)
			return
		}
	}
}
