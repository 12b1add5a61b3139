package am

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/snapshot"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// Options configure a Master. Fields without a default are required.
type Options struct {
	// Run is the run id, Spec the job.
	Run  string
	Spec *job.Spec
	// Registry finds the plugins.
	Registry *plugins.Registry
	// Root is the folder of all runs; the run's own must exist.
	Root checkpoint.Root
	// Inbox takes the containers' calls.
	Inbox *umbilical.Inbox
	// Resources grants containers, and Launcher starts them.
	Resources Resources
	Launcher  Launcher
	// Registration is passed to Resources.Register.
	Registration Registration
	// Owner is stored in the generation's claim, for diagnosis.
	Owner string
	// SlotsPerContainer is the number of slots of one container; default yarn.slots.
	SlotsPerContainer int
	// Application and TrackingURL go into the result.
	Application, TrackingURL string
	// Room returns why no running node can hold a container of this run, or "". Default: no check.
	Room func(context.Context) (string, error)
	// Dirty is required for jobs with setting.dirty.
	Dirty Dirty
	// Gather limits the wait for all slots before a snapshot of the source is taken; default 60 s.
	Gather time.Duration
	// Sched overrides timers, for tests; its Run, Generation, Slots and Limit
	// are set here.
	Sched sched.Config
	// Tick is the interval at which timeouts are checked; default 250 ms, or 1 s with more than 100 slots.
	Tick time.Duration
	// Log receives lifecycle events; default none.
	Log *slog.Logger
	// Mask replaces secrets in the failures that are stored and reported. Default: it changes nothing.
	Mask func(string) string
	// SaveHistory replaces the file of the history. Default: the run has no history.
	SaveHistory func(ctx context.Context, text []byte) error
	// Warnings go into the status and the result. The caller fills it from Log, and the master adds
	// those of containers. Default: an empty list.
	Warnings *job.Warnings
	// Observer hears of plans and of the ends of tables. Default: none.
	Observer Observer
	// LastSearch is shared by the rounds of a repeated run; nil in any other.
	LastSearch *LastSearch
	// Following is such a value too.
	Following *Following
}

// Observer follows a run for metrics and lineage. Several goroutines call it, and it must not block.
type Observer interface {
	// Planned tells the plan of the run, or of one of its tables, before rows are moved.
	Planned(spec *job.Spec, plan *job.Plan)
	// TableEnded tells the result of a table that has ended in this generation.
	TableEnded(result job.TableResult)
}

// StreamObserver is an Observer that may want Planned for the tables of a stream too. A slot must send their plans.
type StreamObserver interface {
	Observer
	NeedsPlans() bool
}

// Master runs one generation of a run. Run may be called once. Kill and Snapshot are safe
// for concurrent use.
type Master struct {
	o          Options
	start      time.Time
	folder     checkpoint.Folder
	events     *queue[sched.Event]
	calls      *queue[func(context.Context)] // for the loop, from the goroutines of tables
	goroutines sync.WaitGroup                // all goroutines of Run

	tables *tableRuns // nil unless the run has many tables
	loan   *loan      // nil unless this is one of them

	// Set by prepare, before the loop.
	journal   *checkpoint.Journal
	plan      *job.Plan          // without its splits
	splits    *checkpoint.Splits // of the plan
	resumes   string             // where the journal ends, in words
	guarantee string             // the delivery guarantee of the writer
	committer plugins.Writer
	syncRun   *tablesync.Run // of the committer; nil if the run leaves no record
	syncs     sharedSyncs
	unchanged *tablesync.Unchanged // nil unless the table needs no slot
	removed   int64                // rows or files that the run removes, counted up to 1; -1 if unknown
	held      *hold.Hold           // the position of an incremental run; nil for any other

	// Set by openWindow, if the run reads a log. The master of a table has no follower.
	follower logFollower
	window   *changelog.Window

	// Set by verifyTarget, read when it has ended.
	unreadable string // why the target cannot be read back as a whole; empty if it can

	// Owned by the loop.
	machine *sched.Machine
	tracker *tracker.Tracker
	records *queue[journalEntry]
	final   *sched.Finish
	outputs []string
	changes *plugins.Changes // of a sync
	lacks   []job.Lack
	dirty   *job.DirtyPlace // nil until they are exported
	begins  string          // where this generation began; empty until known
	waiting string          // why no container can be given; empty if one can

	heartbeat  heartbeat
	divisions  divisionState
	snap       snapshotState
	history    historyState
	standstill standstill

	committingFiles atomic.Bool
	isEnding        atomic.Bool // a run with many tables drains

	mu       sync.Mutex
	snapshot tracker.Snapshot

	contact retry.FirstContact // the tables of a run use that of their lender
}

// containerExitDelay is how long a busy YARN takes to report a dead container. That needs one heartbeat
// of its node and one of this master, each sent once a second.
const containerExitDelay = 5 * time.Second

// manySlots is the number of slots above which a master ticks rarely, and its journal collects more records.
const manySlots = 100

// New returns a Master that has not begun.
func New(o Options) *Master {
	if o.Tick <= 0 {
		o.Tick = 250 * time.Millisecond
		if o.Spec.Setting.Channel > manySlots {
			o.Tick = time.Second
		}
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if o.Mask == nil {
		o.Mask = func(text string) string { return text }
	}
	if o.Warnings == nil {
		o.Warnings = new(job.Warnings)
	}
	o.Root = o.Root.Of(o.Spec)
	m := &Master{o: o, start: time.Now(), folder: o.Root.Run(o.Run), events: newQueue[sched.Event](),
		records: newQueue[journalEntry](), removed: -1}
	m.snap.coordinator, m.snap.calls = &snapshot.Coordinator{}, newQueue[func() []snapshot.Action]()
	m.calls = newQueue[func(context.Context)]()
	if o.Spec.HasTables() {
		m.o.Spec, m.tables = o.Spec.WithPool(), &tableRuns{byRun: map[string]*tableRun{}, isUnchanged: map[string]bool{}}
		m.tables.groups.stopped, m.tables.groups.stop = context.WithCancel(context.Background())
	}
	m.heartbeat.kick = make(chan struct{}, 1)
	m.snapshot = tracker.Snapshot{RunID: o.Run, Job: o.Spec.Name, State: string(job.StateAccepted), Percent: -1, ETASeconds: -1}
	return m
}

// Kill asks the run to end and returns at once. Attempts have the grace period to seal their
// units; a second call may shorten it. reason is job.ReasonKilled or job.ReasonRunTimeout.
// Kill has no effect after the commit has begun.
func (m *Master) Kill(reason plugins.Reason, cause string, grace time.Duration) {
	m.events.put(sched.Kill{Grace: grace, Reason: reason, Cause: cause})
}

// Snapshot returns the state as of the last tick.
func (m *Master) Snapshot() tracker.Snapshot {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.snapshot
}

// CommittingFiles reports whether the run is making its files visible.
func (m *Master) CommittingFiles() bool {
	return m.committingFiles.Load() || m.tables != nil && m.tables.committingFiles()
}

// Run runs the job, stores the result as result.json, reports it to Resources, and returns
// it. If this master is not the current one (checkpoint.ErrFenced, fsys.ErrLocked,
// ErrNotCurrent), it stores and reports nothing. Cancelling ctx ends the run without
// draining it.
func (m *Master) Run(ctx context.Context) (*job.Result, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if m.loan == nil {
		m.o.Spec = m.folder.WithSpool(m.o.Spec)
	}
	m.heartbeat.lastAnswer = time.Now()
	if err := m.o.Resources.Register(ctx, m.o.Registration); err != nil {
		return nil, fmt.Errorf("register: %w", err)
	}
	// Heartbeats start first: HDFS may block for longer than the ResourceManager waits.
	working, stop := context.WithCancel(ctx)
	if m.loan == nil {
		m.goroutines.Go(func() { m.sendHeartbeats(working) })
	}
	end := func() { stop(); m.goroutines.Wait() }
	journal, state, err := checkpoint.Open(ctx, m.folder, m.o.Owner)
	if err != nil {
		end()
		return m.handleOpenError(ctx, err)
	}
	m.journal = journal
	where := checkpoint.Master{Generation: journal.Generation(), Address: m.o.Registration.Address}
	if where.Address != "" {
		if err := m.folder.PutMaster(ctx, where); err != nil {
			end()
			return nil, errors.Join(err, journal.Close())
		}
	}
	m.tracker = tracker.New(tracker.Snapshot{RunID: m.o.Run, Job: m.o.Spec.Name, Attempt: journal.Generation(),
		DirtyLimit: m.o.Spec.Setting.ErrorLimit.Record}, m.start)
	m.machine = sched.New(m.schedConfig())
	m.beginHistory(working)

	if where.Address != "" {
		m.goroutines.Go(func() { m.keepAddress(working, where) })
	}
	if m.o.Room != nil {
		m.goroutines.Go(func() { m.watchRoom(working) })
	}
	m.startStep(func() { m.prepare(working, state) }, cannotContinue)
	m.goroutines.Go(func() { m.writeJournal(working) })
	m.loop(ctx, working)
	m.detectReplacement(ctx)
	if m.final.Failure.Reason == plugins.ReasonFenced {
		m.o.Inbox.Abandon() // the containers are the successor's now
	} else {
		m.o.Inbox.Close()
	}
	if m.tables != nil {
		m.endTables(working)
		defer m.o.Spec.Pool.Close() // its connections are idle
	}
	m.reportDirtyOfFailedRun(ctx)
	end()
	m.endSnapshot(ctx)
	m.restoreTarget(ctx)
	result, err := m.end(ctx)
	m.releasePosition(ctx)
	return result, errors.Join(err, m.closeCommitter(), journal.Close())
}

// schedConfig returns the configuration of the state machine.
func (m *Master) schedConfig() sched.Config {
	c, s := m.o.Sched, m.o.Spec.Setting
	c.Run, c.Generation = m.o.Run, m.journal.Generation()
	c.Slots, c.SlotsPerContainer = max(s.Channel, 1), m.o.SlotsPerContainer
	if c.SlotsPerContainer <= 0 {
		c.SlotsPerContainer = s.YARN.Slots
	}
	c.MaxAttempts, c.Limit, c.Borrows = s.MaxAttempts, s.ErrorLimit, m.loan != nil
	if c.ClusterTimeout <= 0 {
		c.ClusterTimeout = m.clusterTimeout()
	}
	if c.FatalErrorDelay <= 0 && m.o.Registration.Address != "" { // containers are separate processes
		c.FatalErrorDelay = containerExitDelay
	}
	return c
}

// loop passes events to the state machine until it returns Finish, or ctx ends. Its
// goroutines use the context working.
func (m *Master) loop(ctx, working context.Context) {
	ticker := time.NewTicker(m.o.Tick)
	defer ticker.Stop()
	done := ctx.Done()
	for m.final == nil {
		select {
		case r := <-m.o.Inbox.Requests():
			m.handleCall(working, r)
		case <-m.calls.ready:
			for _, call := range m.calls.take() {
				call(working)
			}
		case <-m.events.ready:
			m.runCoordinatorCalls(working) // these may be older than the events
			for _, ev := range m.events.take() {
				m.step(working, ev)
			}
		case <-m.snap.calls.ready:
			m.runCoordinatorCalls(working)
		case <-ticker.C:
			m.step(working, m.tick())
			m.publish()
			m.watchStandstill(working)
		case <-done:
			done = nil
			m.step(working, sched.CannotContinue{Failure: sched.Failure{Reason: job.ReasonKilled, Cause: "interrupted"}})
		}
		if m.tables != nil {
			m.advanceTables(working)
		}
	}
	m.publish()
}

func (m *Master) step(ctx context.Context, ev sched.Event) {
	m.noteStep(ev)
	for _, effect := range m.machine.Step(time.Now(), ev) {
		m.noteStep(effect)
		m.execute(ctx, effect)
	}
	m.tellCoordinator(ctx, ev)
	if _, ok := ev.(sched.ResourceManagerAnswered); ok && m.tables != nil {
		m.confirmTables()
	}
}

// handleCall handles a call of a container.
func (m *Master) handleCall(ctx context.Context, r umbilical.Request) {
	switch {
	case m.tables != nil:
		m.handleTableCall(ctx, r)
	case r.TaskRequest != nil:
		if m.loan != nil {
			m.loan.borrowed++
		}
		m.handleTaskRequest(ctx, r.ID, *r.TaskRequest)
	default:
		m.step(ctx, m.eventOf(r))
	}
}

// eventOf turns a container's call into an event.
func (m *Master) eventOf(r umbilical.Request) sched.Event {
	switch {
	case r.Progress != nil:
		m.tracker.Report(*r.Progress)
		m.addWarnings(r.Progress.Warnings)
		return sched.Reported{ID: r.ID, Progress: *r.Progress}
	case r.SealedUnit != nil:
		return sched.UnitOffered{ID: r.ID, SealedUnit: *r.SealedUnit}
	case r.AttemptEnd != nil:
		m.tracker.End(*r.AttemptEnd)
		m.addWarnings(r.AttemptEnd.Warnings)
		return sched.AttemptEnded{ID: r.ID, AttemptEnd: *r.AttemptEnd}
	}
	return sched.Tick{}
}

func (m *Master) addWarnings(list []job.Warning) {
	for _, w := range list {
		m.o.Warnings.Add(w)
	}
}

// publish updates the value that Snapshot returns.
func (m *Master) publish() {
	listed := tracker.MaxListed
	if m.loan != nil { // nobody sees the splits of a table
		listed = 0
	}
	snap := m.observe(m.machine.Overview(listed))
	snap.Beginning, snap.Waiting, snap.Warnings = m.begins, m.waiting, m.o.Warnings.List()
	m.noteProgress(&snap)
	m.heartbeat.setProgress(max(snap.Percent, 0) / 100)
	m.mu.Lock()
	m.snapshot = snap
	m.mu.Unlock()
}

func (m *Master) observe(status sched.Status) tracker.Snapshot {
	if m.tables != nil && m.tables.list != nil {
		return m.observeTables(status)
	}
	return m.tracker.Observe(time.Now(), string(m.state(status)), status)
}

func (m *Master) state(s sched.Status) job.State {
	switch {
	case m.final != nil:
		return m.final.State
	case s.Phase == "verifying":
		return job.StateVerifying
	case s.Phase == "committing":
		return job.StateCommitting
	}
	return job.StateRunning
}

func (m *Master) closeCommitter() error {
	if m.committer == nil {
		return nil
	}
	if err := m.committer.Close(); err != nil {
		return fmt.Errorf("close the target's committer: %w", err)
	}
	return nil
}

// publishEvery is the interval at which am.json is checked.
const publishEvery = 10 * time.Second

// keepAddress restores this master's address in am.json. A predecessor that was frozen while
// writing the file may overwrite it later, and containers would then call the wrong address.
func (m *Master) keepAddress(ctx context.Context, here checkpoint.Master) {
	for retry.Sleep(ctx, publishEvery) == nil {
		found, err := m.folder.Master(ctx)
		if err == nil && found.Generation < here.Generation {
			m.o.Log.Warn("am.json named an earlier master", "generation", found.Generation)
			err = m.folder.PutMaster(ctx, here)
		}
		if err != nil && ctx.Err() == nil {
			m.o.Log.Warn("check am.json", "err", err)
		}
	}
}
