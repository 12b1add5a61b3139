// Package monitor reports a run to Prometheus, to a receiver of OpenLineage, and to the receivers of notices.
//
//	m := monitor.New(options)
//	master := am.New(am.Options{Observer: m, ...})
//	m.Begin(master.Snapshot)
//	result, err := master.Run(ctx)
//	m.End(result, time.Now())
//
// All figures come from tracker.Snapshot and job.Result. Goroutines of the monitor do all its I/O, so a receiver cannot
// hold up the run. Only End waits, for a limited time. Failures are warnings.
//
// Metrics, events and notices have names, types and counts. They never have the text of an error or of an expression, which may
// contain values.
package monitor

import (
	"context"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Options describe one execution of a run.
type Options struct {
	// Settings have their secrets in clear. With nil the monitor does nothing.
	Settings *job.Monitoring
	// Run is the run id, and Job the name of its job.
	Run, Job string
	// Endpoint is set for a round of a repeated run.
	Endpoint *Endpoint
	// Root keeps the times of the last successes.
	Root checkpoint.Root
	// Spec and Registry name the data sets. They are nil if another process has executed the run.
	Spec     *job.Spec
	Registry *plugins.Registry
	Log      *slog.Logger
}

// Monitor reports one execution. It implements am.Observer.
type Monitor struct {
	o       Options
	events  *lineage // nil without a receiver
	gateway *receiver
	server  *http.Server
	// progress is nil before Begin.
	progress func() tracker.Snapshot

	ctx    context.Context // ends with End
	cancel context.CancelFunc
	// ending is closed by End, and beating when the last report of progress is written.
	ending, beating chan struct{}
	// watching has the goroutine that sends notices during the run.
	watching sync.WaitGroup

	mu        sync.Mutex
	ended     map[string]job.TableResult
	successes checkpoint.Successes
	columns   map[string]map[string]string // as in checkpoint.Notices
}

// heartbeat is the interval at which an active run is pushed and written. A run that has died stops doing so.
const heartbeat = time.Minute

// storeWait limits the wait for the text files and for the times of successes.
const storeWait = 10 * time.Second

// New returns a Monitor that has done nothing yet. The caller must call End.
func New(o Options) *Monitor {
	m := &Monitor{o: o, ended: make(map[string]job.TableResult), ending: make(chan struct{})}
	if o.Settings == nil {
		return m
	}
	m.ctx, m.cancel = context.WithCancel(context.Background())
	m.columns = map[string]map[string]string{}
	if s := o.Settings.Metrics; s.Pushgateway != "" {
		m.gateway = newGateway(m.ctx, s, o.Job, o.Log)
	}
	if o.Settings.Lineage.URL != "" {
		m.events = newLineage(m.ctx, o)
	}
	return m
}

// Begin reports that the run is active. It serves the metrics at metrics.listen.
func (m *Monitor) Begin(progress func() tracker.Snapshot) {
	if m.o.Settings == nil {
		return
	}
	if m.events != nil && m.o.Spec.HasTables() {
		m.events.start("", nil, nil)
	}
	if len(m.o.Settings.Notices) > 0 && m.o.Endpoint != nil {
		m.watching.Go(func() { m.watchDrift(progress) })
	}
	if !m.hasMetrics() {
		return
	}
	m.progress, m.beating = progress, make(chan struct{})
	m.serve()
	go func() {
		defer close(m.beating)
		m.remember(nil, time.Time{})
		ticker := time.NewTicker(heartbeat)
		defer ticker.Stop()
		for {
			m.publish(m.active())
			select {
			case <-ticker.C:
			case <-m.ending:
				return
			}
		}
	}()
}

func (m *Monitor) hasMetrics() bool {
	s := m.o.Settings.Metrics
	return s.Listen+s.Pushgateway+s.TextfileDir != ""
}

// Planned implements am.Observer.
func (m *Monitor) Planned(spec *job.Spec, plan *job.Plan) {
	if m.o.Settings == nil {
		return
	}
	table := ""
	if spec.Table != nil {
		table = spec.Table.Name
	}
	if m.events != nil {
		m.events.start(table, spec, plan)
	}
	if len(m.o.Settings.Notices) > 0 {
		m.noteColumns(table, spec.Reader, plan)
	}
}

// NeedsPlans implements am.Observer.
func (m *Monitor) NeedsPlans() bool { return m.events != nil }

// TableEnded implements am.Observer.
func (m *Monitor) TableEnded(t job.TableResult) {
	if m.o.Settings == nil {
		return
	}
	m.mu.Lock()
	m.ended[t.Table] = t
	m.mu.Unlock()
	if m.events != nil {
		m.events.end(t, time.Now())
	}
}

// End reports the result. It is nil if this process does not know it, because a successor has taken over.
func (m *Monitor) End(r *job.Result, at time.Time) {
	if m.o.Settings == nil {
		return
	}
	defer m.cancel()
	close(m.ending)
	if m.server != nil {
		_ = m.server.Close() // the port is free even then
	}
	m.watching.Wait() // the notices of the end change the same state
	var sending sync.WaitGroup
	defer sending.Wait()
	if r != nil && len(m.o.Settings.Notices) > 0 {
		sending.Go(func() { m.notifyOfEnd(r, at) })
	}
	if m.events != nil {
		if r != nil {
			m.events.endRun(r, at)
		}
		sending.Go(func() { m.events.to.close(time.Duration(m.o.Settings.Lineage.Wait)) })
	}
	if r != nil && m.hasMetrics() {
		m.endMetrics(r, at)
	}
	if m.gateway != nil {
		m.gateway.close(time.Duration(m.o.Settings.Metrics.Wait))
	}
}

// endMetrics stores the successes, and publishes the result.
func (m *Monitor) endMetrics(r *job.Result, at time.Time) {
	done := make(chan struct{})
	go func() { // a file system may hang in a call that no context ends
		defer close(done)
		if m.beating != nil {
			<-m.beating
		}
		if isNewest := m.remember(r, at); isNewest || m.progress != nil {
			m.publish(m.final(r, at))
		}
	}()
	timer := time.NewTimer(storeWait)
	defer timer.Stop()
	select {
	case <-done:
	case <-timer.C:
		m.o.Log.Warn("the metrics of the run were not written within "+storeWait.String(), "subject", "metrics")
	}
}

// remember adds this execution and its result, if there is one, to the job's successes. It returns false if a later
// execution has begun. If they cannot be read, a run knows only its own successes.
func (m *Monitor) remember(r *job.Result, at time.Time) (isNewest bool) {
	ctx, cancel := context.WithTimeout(m.ctx, storeWait/2)
	defer cancel()
	s, err := m.o.Root.Successes(ctx, m.o.Job)
	if isNewest = !s.Launched.After(m.o.Settings.Launched); isNewest {
		s.Launched = m.o.Settings.Launched
	}
	if r != nil {
		addSuccesses(&s, r, at)
	}
	if (err == nil || plugins.ClassOf(err) == plugins.Fatal) && (isNewest || m.progress != nil) { // a damaged file is replaced
		err = m.o.Root.PutSuccesses(ctx, m.o.Job, s)
	}
	if err != nil {
		m.o.Log.Warn("the time of the job's last success is not kept", "subject", "metrics", "err", err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.successes = s
	return isNewest
}

// addSuccesses notes what has succeeded. It forgets the tables that the job no longer has.
func addSuccesses(s *checkpoint.Successes, r *job.Result, at time.Time) {
	if r.State == job.StateSucceeded && at.After(s.Job) {
		s.Job = at
	}
	if len(r.Tables) == 0 && r.State != job.StateSucceeded {
		return
	}
	tables := make(map[string]time.Time, len(r.Tables))
	for _, t := range r.Tables {
		last := s.Tables[t.Table]
		if t.State == job.StateSucceeded && at.After(last) {
			last = at
		}
		if !last.IsZero() {
			tables[t.Table] = last
		}
	}
	s.Tables = tables
}

// active returns the figures of the run as it is now.
func (m *Monitor) active() *figures {
	f := &figures{job: m.o.Job, at: time.Now(), maxTables: m.o.Settings.Metrics.MaxTables, Snapshot: m.progress()}
	m.mu.Lock()
	tables := maps.Clone(m.ended)
	f.successes = m.successes
	m.mu.Unlock()
	if job.State(f.State).Final() { // the result is not stored yet
		f.State = string(job.StateRunning)
	}
	if f.Tables != nil {
		for _, t := range f.Tables.Active {
			if _, hasEnded := tables[t.Name]; !hasEnded {
				tables[t.Name] = job.TableResult{Table: t.Name, State: job.StateRunning, Counters: t.Counters}
			}
		}
	}
	if f.Stream != nil {
		f.addStream(tables)
	}
	f.tables = slices.Collect(maps.Values(tables))
	return f
}

// final returns the figures of a run that has ended. Only its own process knows the waits.
func (m *Monitor) final(r *job.Result, at time.Time) *figures {
	f := &figures{job: m.o.Job, at: at, maxTables: m.o.Settings.Metrics.MaxTables, exitCode: r.ExitCode, dirty: r.DirtyReasons, changes: r.Changes, recentTables: r.RecentTables, log: r.Log,
		tables: slices.Clone(r.Tables)}
	if m.progress != nil {
		f.Snapshot = m.progress()
	}
	f.State, f.Counters, f.Containers, f.ElapsedSeconds = string(r.State), r.Counters, 0, float64(r.DurationMillis)/1000
	f.Splits, f.SplitsRunning, f.SplitAttempts, f.Attempt, f.Tables = r.Splits, 0, r.Attempts, r.MasterAttempts, nil
	if r.State == job.StateSucceeded {
		f.SplitsDone, f.Percent = r.Splits, 100
	}
	if len(r.Tables) > 0 {
		f.Tables = &tracker.Tables{Total: len(r.Tables)}
		for _, t := range r.Tables {
			if t.State == job.StateSucceeded {
				f.Tables.Succeeded++
			} else if t.State == job.StateFailed {
				f.Tables.Failed++
			}
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	f.successes = m.successes
	return f
}
