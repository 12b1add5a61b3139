package am

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am/internal/feed"
	"github.com/weft-hadoop/weft/am/internal/group"
	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/internal/tablerun"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/migrate/cutover"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// Master runs one generation of a run. Run may be called once. Kill, Snapshot, History and CommittingFiles are safe
// for concurrent use.
type Master struct {
	o            Options
	start        time.Time
	folder       checkpoint.Folder
	posted       *step.Queue[func()] // for the loop
	goroutines   sync.WaitGroup      // all goroutines of Run
	heartbeat    heartbeat
	timeline     timelineWriter
	summaryNotes summaryNotes

	// Set by Run, before the loop.
	working context.Context // of the goroutines
	// round is nil unless the run is a round of a follower.
	round   *cutover.Round
	parent  *tablerun.Parent
	journal *step.Journal
	stored  *checkpoint.State // what the journal had when it was opened
	// generation is the number of this master. The journal gets further ones if its table is planned again.
	generation int64
	layout     layout
	feed       *feed.Feed
	groups     *group.Commits

	// Set by the steps, and read when they have ended.
	held  *tablerun.HeldPosition // of a history; nil for other runs
	lacks []job.Lack

	// Owned by the loop.
	machine           *sched.Machine
	pending           []sched.Event // for the machine, from the effects of tables
	answered          time.Time     // when the ResourceManager last answered
	tables            tableRuns
	snap              sourceSnapshot
	tracker           *tracker.Tracker
	standstill        standstill
	final             *sched.Finish
	begins            string // where this generation began; empty until known
	waiting           string // why no container can be given; empty if one can
	hasNamedByteLimit bool   // see warnOfByteLimit

	mu       sync.Mutex
	snapshot tracker.Snapshot
}

// containerExitDelay is how long a busy YARN takes to report a dead container. That needs one heartbeat
// of its node and one of this master, each sent once a second.
const containerExitDelay = 5 * time.Second

// New returns a Master that has not begun.
func New(o Options) *Master {
	if o.Tick <= 0 {
		o.Tick = 250 * time.Millisecond
		if o.Spec.Setting.Channel > step.ManySlots {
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
	m := &Master{o: o, start: time.Now(), folder: o.Root.Run(o.Run), posted: step.NewQueue[func()]()}
	m.o.Log = m.summaryNotes.listenTo(o.Log, o.Mask)
	m.snap.m, m.timeline.o = m, &m.o
	m.tables.byRun, m.tables.bySlot = map[string]*tableRun{}, map[job.SlotID]*tableRun{}
	m.heartbeat.kick = make(chan struct{}, 1)
	m.snapshot = tracker.Snapshot{RunID: o.Run, Job: o.Spec.Name, State: string(job.StateAccepted), Percent: -1, ETASeconds: -1}
	return m
}

// Kill asks the run to end and returns at once. Attempts have the grace period to seal their
// units; a second call may shorten it. reason is job.ReasonKilled or job.ReasonRunTimeout.
// Kill has no effect after the commit has begun.
func (m *Master) Kill(reason plugins.Reason, cause string, grace time.Duration) {
	m.send(sched.Kill{Grace: grace, Reason: reason, Cause: cause})
}

// Snapshot returns the state as of the last tick.
func (m *Master) Snapshot() tracker.Snapshot {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.snapshot
}

// History returns the timeline of the run, including earlier generations.
func (m *Master) History() *timeline.History { return m.timeline.current() }

// CommittingFiles reports whether the run is making its files visible.
func (m *Master) CommittingFiles() bool { return m.tables.committingFiles() }

// Run runs the job, stores the result as result.json, reports it to Resources, and returns
// it. If this master is not the current one (checkpoint.ErrFenced, fsys.ErrLocked,
// ErrNotCurrent), it stores and reports nothing. Cancelling ctx ends the run without
// draining it.
func (m *Master) Run(ctx context.Context) (*job.Result, error) {
	m.o.Spec = m.folder.WithSpool(m.o.Spec)
	m.layout, m.parent = newLayout(m), newParent(&m.o, m.folder)
	m.heartbeat.lastAnswer = time.Now()
	if err := m.o.Resources.Register(ctx, m.o.Registration); err != nil {
		return nil, fmt.Errorf("register: %w", err)
	}
	// Heartbeats start first: HDFS may block for longer than the ResourceManager waits.
	working, stop := context.WithCancel(ctx)
	m.working = working
	m.goroutines.Go(func() { m.sendHeartbeats(working) })
	endGoroutines := func() { stop(); m.goroutines.Wait() }
	var err error
	if m.journal, m.stored, err = step.OpenJournal(ctx, m.folder, m.o.Owner); err != nil {
		endGoroutines()
		return m.handleOpenError(ctx, err)
	}
	m.generation = m.journal.Generation()
	if err := m.putAddress(ctx); err != nil {
		endGoroutines()
		return nil, errors.Join(err, m.journal.Close())
	}
	if m.o.Following != nil {
		m.round = cutover.NewRound()
		defer m.round.End()
	}
	m.begin()
	m.loop(ctx)
	step.DetectReplacement(ctx, m.final, m.confirmCurrent)
	if m.final.Failure.Reason == plugins.ReasonFenced {
		m.o.Inbox.Abandon() // the containers are the successor's now
	} else {
		m.o.Inbox.Close()
	}
	m.endTables()
	endGoroutines()
	m.snap.end(ctx)
	return m.end(context.WithoutCancel(ctx))
}

func newParent(o *Options, folder checkpoint.Folder) *tablerun.Parent {
	p := &tablerun.Parent{Folder: folder, Owner: o.Owner, Application: o.Application, TrackingURL: o.TrackingURL,
		Dirty: tablerun.Dirty(o.Dirty), Mask: o.Mask, Planned: func(*job.Spec, *job.Plan) {}}
	if o.Observer != nil {
		p.Planned = o.Observer.Planned
	}
	return p
}

// begin makes the parts that need the generation, and starts to prepare the tables.
func (m *Master) begin() {
	o, generation := &m.o, m.generation
	m.tracker = tracker.New(tracker.Snapshot{RunID: o.Run, Job: o.Spec.Name, Attempt: generation, DirtyLimit: o.Spec.Setting.ErrorLimit.Record}, m.start)
	m.machine = sched.New(m.schedConfig())
	feeding := feed.Options{Host: host{m}, Run: o.Run, Spec: o.Spec, Registry: o.Registry, Root: o.Root, Folder: m.folder, Log: o.Log,
		Generation: generation, Began: m.start, Lease: o.Sched.Lease}
	feeding.SendsPlans = o.Observer != nil && o.Observer.NeedsPlans()
	if o.Following != nil {
		feeding.Following, feeding.RetryPause = o.Following.state, o.Following.RetryPause
		feeding.Interrupted = m.round.Interrupted()
	}
	m.feed = feed.New(feeding)
	m.groups = group.NewCommits(host{m}, m.feed, o.Log)
	if m.timeline.begin(generation, m.start) {
		m.goroutines.Go(func() { m.timeline.keepSaving(m.working, m.folder, generation, m.start) })
	}
	if o.Registration.Address != "" {
		m.goroutines.Go(func() { m.keepAddress(m.working) })
	}
	if o.Room != nil {
		m.goroutines.Go(func() { m.watchRoom(m.working) })
	}
	m.goroutines.Go(func() { m.journal.WriteQueued(m.working, o.Spec.Setting.Channel, m.send) })
	if o.Following != nil && o.Spec.IsCopy() {
		host{m}.Go(func() { m.watchLacks(m.working) })
	}
	host{m}.Go(m.prepare)
}

// schedConfig returns the configuration of the state machines.
func (m *Master) schedConfig() sched.Config {
	c, s := m.o.Sched, m.o.Spec.Setting
	c.Run, c.Generation = m.o.Run, m.generation
	c.Slots, c.SlotsPerContainer = max(s.Channel, 1), m.o.SlotsPerContainer
	if c.SlotsPerContainer <= 0 {
		c.SlotsPerContainer = s.YARN.Slots
	}
	c.MaxAttempts, c.Limit, c.Borrows = s.MaxAttempts, s.ErrorLimit, false
	c.HasNoJobFile = !m.o.Spec.FrontEnd().HasFile()
	if c.ClusterTimeout <= 0 {
		c.ClusterTimeout = step.ClusterTimeout(m.o.Spec)
	}
	if c.FatalErrorDelay <= 0 && m.o.Registration.Address != "" { // containers are separate processes
		c.FatalErrorDelay = containerExitDelay
	}
	return c
}

// self describes the whole run, with the fields that describe a table.
func (m *Master) self() tablerun.Table {
	return tablerun.Table{ID: m.o.Run, Folder: m.folder, Root: m.o.Root, Spec: m.o.Spec, Registry: m.o.Registry, Log: m.o.Log}
}

// putAddress writes am.json, through which containers in other processes find this master.
func (m *Master) putAddress(ctx context.Context) error {
	if m.o.Registration.Address == "" {
		return nil
	}
	return m.folder.PutMaster(ctx, checkpoint.Master{Generation: m.generation, Address: m.o.Registration.Address})
}

// publishEvery is the interval at which am.json is checked.
const publishEvery = 10 * time.Second

// keepAddress restores this master's address in am.json. A predecessor that was frozen while
// writing the file may overwrite it later, and containers would then call the wrong address.
func (m *Master) keepAddress(ctx context.Context) {
	for retry.Sleep(ctx, publishEvery) == nil {
		found, err := m.folder.Master(ctx)
		if err == nil && found.Generation < m.generation {
			m.o.Log.Warn("am.json named an earlier master", "generation", found.Generation)
			err = m.putAddress(ctx)
		}
		if err != nil && ctx.Err() == nil {
			m.o.Log.Warn("check am.json", "err", err)
		}
	}
}
