// Package container is the process that moves rows. It has a number of slots. Each slot asks the
// ApplicationMaster for a task, moves that split (package pump), reports the end, and asks again.
//
//	err := container.Run(ctx, container.Options{ID: id, Slots: 2, Link: link, Spec: spec, ...})
//
// Run returns when there are no more tasks, when no ApplicationMaster has answered for the length
// of the lease, or when ctx ends. If the ApplicationMaster dies, the next one answers the same
// calls, and the slots continue. The ApplicationMaster makes all decisions: what to move, from
// which position, and whether a unit is accepted.
//
// Options.MemoryBytes is the size of the container. The memory limit of the Go runtime is four
// fifths of it, and the rows in each slot are limited. Only a few megabytes for each slot are in
// use at any time. To save CPU time, the heap may therefore grow to three times that size before
// garbage is collected, unless GOGC is set.
package container

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/container/follow"
	"github.com/weft-hadoop/weft/container/pump"
	"github.com/weft-hadoop/weft/container/speedlimit"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/support/secretmask"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Options configure a container. Fields without a default are required.
type Options struct {
	// ID is the container's id, Run the run id.
	ID, Run string
	// Slots is the number of splits moved at the same time.
	Slots int
	// Link is the connection to the master.
	Link umbilical.Link
	// Spec is the job, Registry finds its plugins.
	Spec     *job.Spec
	Registry *plugins.Registry
	// Folder is the run folder, for dirty rows and the plan.
	Folder checkpoint.Folder
	// PlanStreamed is required for a sync by log.
	PlanStreamed follow.PlanFunc
	// Missing returns an error if the process has lost something since its start, such as files
	// in its working folder. It may be nil. See [slot.attributeToRemoval].
	Missing func() error
	// Renew returns the job with its current passwords, before each round of RunRounds. It may be nil.
	Renew job.Renewal
	// MemoryBytes is the container's size. It limits the whole process; 0 sets no limit.
	MemoryBytes int64
	// Lease and ReportEvery override the pump's defaults.
	Lease, ReportEvery time.Duration
	// Log receives lifecycle events; default none.
	Log *slog.Logger
}

// memoryShare is the part of a container that Go may use. The rest is for stacks, the binary
// and kernel memory.
const memoryShare = 0.8

// LimitMemory sets Go's memory limit for a container of this size, and returns the previous
// limit. The ApplicationMaster calls it too.
func LimitMemory(containerBytes int64) (before int64) {
	return debug.SetMemoryLimit(int64(memoryShare * float64(containerBytes)))
}

// garbagePercent is the default of GOGC. The heap of a container is small, so with Go's 100,
// libraries that allocate for each row would cause very frequent collections.
const garbagePercent = 200

// CollectLessOften tunes the garbage collector for moving rows, unless GOGC is set. That affects the whole
// process, so it is left to the program, and Run does not do it.
func CollectLessOften() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(garbagePercent)
	}
}

// Run runs tasks until there are no more. Errors of tasks go to the master. The returned
// error concerns the whole container.
func Run(ctx context.Context, o Options) error {
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if o.MemoryBytes > 0 {
		before := LimitMemory(o.MemoryBytes)
		defer debug.SetMemoryLimit(before)
	}
	if o.Spec.HasTables() {
		o.Spec = o.Spec.WithPool()
		defer o.Spec.Pool.Close() // its connections are idle
	}
	g, ctx := errgroup.WithContext(ctx)
	plan := &storedPlan{folder: o.Folder, reading: make(chan struct{}, 1)}
	for i := range o.Slots {
		s := &slot{o: &o, number: i, plan: plan}
		g.Go(func() error { return s.run(ctx) })
	}
	return g.Wait()
}

// storedPlan is the plan of a run with one table, for all slots. It has no splits, because these may list millions of
// files, and each task brings its own.
type storedPlan struct {
	folder  checkpoint.Folder
	reading chan struct{} // has a value while a slot uses plan
	plan    *job.Plan
}

// get returns the plan that was made at a time. For the zero time it returns any.
func (p *storedPlan) get(ctx context.Context, planned time.Time) (*job.Plan, error) {
	p.reading <- struct{}{}
	defer func() { <-p.reading }()
	isWanted := func() bool { return p.plan != nil && (planned.IsZero() || planned.Equal(p.plan.Created)) }
	if isWanted() {
		return p.plan, nil
	}
	var err error
	if p.plan, err = p.folder.PlanWithoutSplits(ctx); err != nil {
		return nil, fmt.Errorf("read plan: %w", err)
	}
	if !isWanted() {
		return nil, errors.New("read plan: the run was planned again after this task was assigned")
	}
	return p.plan, nil
}

// slot moves one split at a time.
type slot struct {
	// keyOf returns the columns that identify the rows of the open table.
	keyOf func(plugins.Split) []string

	o       *Options
	number  int
	plan    *storedPlan
	plugins *pump.PluginPair
	table   string            // the run of the table that plugins are for; empty if the run has only one
	folder  checkpoint.Folder // of that run
	planned time.Time         // of the plan that plugins are for
	limiter *speedlimit.Limiter
	refused string // why the snapshot could not be joined
}

func (s *slot) run(ctx context.Context) (err error) {
	s.limiter = speedlimit.New(speedlimit.Rate{})
	defer func() {
		if s.plugins != nil {
			err = errors.Join(err, s.plugins.Close())
		}
	}()
	for {
		a, err := s.next(ctx)
		if a.Task == nil && s.plugins != nil {
			if err := s.plugins.EndView(ctx); err != nil {
				s.o.Log.Debug("end the view of a table", "err", err) // its connection is closed
			}
		}
		switch {
		case errors.Is(err, umbilical.ErrClosed):
			return nil
		case err != nil:
			return err
		case a.Directive == umbilical.Stop:
			return nil
		case a.Directive == umbilical.Attach && a.Snapshot != nil:
			if err := s.attach(ctx, a); err != nil {
				return err
			}
			continue
		case a.Stream != nil:
			if err := s.followLog(ctx, a); err != nil {
				return err
			}
			continue
		case a.Task == nil:
			continue
		}
		if err := s.move(ctx, a); err != nil {
			return err
		}
	}
}

// next asks for a task, with retries.
func (s *slot) next(ctx context.Context) (umbilical.Assignment, error) {
	want := s.taskRequest()
	var a umbilical.Assignment
	err := s.withRetries(ctx, func() (err error) { a, err = s.o.Link.Next(ctx, want); return err })
	return a, err
}

// withRetries retries a call until it is answered or the lease expires.
func (s *slot) withRetries(ctx context.Context, call func() error) error {
	lease := s.o.Lease
	if lease <= 0 {
		lease = umbilical.DefaultLease
	}
	waiting, cancel := context.WithTimeoutCause(ctx, lease, fmt.Errorf("no answer from the ApplicationMaster for %s", lease))
	defer cancel()
	mayPass := func(err error) bool { return !errors.Is(err, umbilical.ErrClosed) }
	pause := min(lease, umbilical.DefaultLease) / 30 // the next ApplicationMaster waits only a few seconds for this container
	return retry.Backoff{First: pause, Most: pause}.Do(waiting, mayPass, call)
}

// move moves one split and reports the outcome.
func (s *slot) move(ctx context.Context, a umbilical.Assignment) error {
	if err := s.open(ctx, a); err != nil {
		return err
	}
	if err := s.plugins.Expect(a.Snapshot); err != nil {
		s.o.Log.Debug("close a reader", "err", err) // it was read to its end
	}
	s.limiter.Set(speedlimit.Rate(a.Limits))
	log := s.o.Log.With("task", a.Task.Split.ID, "attempt", a.Task.Number, "container", s.o.ID)
	if a.Table != nil {
		log = log.With("table", a.Table.Table.Name)
	}
	var keyOf func() []string
	if job.IsRoundID(s.o.Run) {
		keyOf = sync.OnceValue(func() []string { return s.keyOf(a.Task.Split) })
		log = slog.New(secretmask.Rewriting(phrase.WithoutRowValues, log.Handler()))
	}
	setting := s.o.Spec.Setting
	ending := pump.Run(ctx, pump.Options{
		Task: *a.Task, SplitSnapshot: a.SplitSnapshot, IgnoresNewColumns: a.IgnoresNewColumns, Container: s.o.ID, Plugins: s.plugins, Link: s.o.Link,
		Dirty:   dirty.New(s.folder.FS, s.folder.DirtyDir(), a.Task.Attempt),
		Limiter: s.limiter, UnitBytes: orMax(setting.UnitBytes), UnitInterval: interval(setting),
		Checksum: setting.Verify != job.VerifyOff, Reread: setting.Verify == job.VerifyChecksum, MaxDirty: setting.ErrorLimit.Record,
		StallAfter: time.Duration(setting.StallAfter), Lease: s.o.Lease, ReportEvery: s.o.ReportEvery, Log: log, KeyOf: keyOf,
	})
	if keyOf != nil {
		ending.Cause, ending.Facts.Connection = phrase.WithoutRowValues(ending.Cause), phrase.WithoutRowValues(ending.Facts.Connection)
	}
	ending = s.attributeToRemoval(ending)
	level := slog.LevelDebug
	if ending.Outcome != umbilical.OutcomeDone {
		level = slog.LevelInfo
	}
	log.Log(ctx, level, "attempt ended", "outcome", ending.Outcome, "cause", ending.Cause)
	return s.reportEnd(ctx, ending)
}

func (s *slot) reportEnd(ctx context.Context, ending umbilical.AttemptEnd) error {
	err := s.withRetries(ctx, func() error { _, err := s.o.Link.Done(ctx, ending); return err })
	if errors.Is(err, umbilical.ErrClosed) {
		return nil // the next call gets ErrClosed too
	}
	return err
}

// attributeToRemoval makes an error fail only the attempt, not the job, if the container is being
// removed. YARN may delete the working folder while the process still runs. The errors that
// follow are not the job's fault.
func (s *slot) attributeToRemoval(e umbilical.AttemptEnd) umbilical.AttemptEnd {
	if e.Outcome != umbilical.OutcomeFailed || s.o.Missing == nil {
		return e
	}
	if missing := s.o.Missing(); missing != nil {
		e.Class, e.Reason = plugins.Permanent, job.ReasonAttempts
		e.Hint, e.Advice, e.Facts = "", remedy.None, job.Facts{}
		e.Cause = fmt.Sprintf("the container is being removed (%v): %s", missing, e.Cause)
	}
	return e
}

// open sets up the slot's reader and writer from the plan, unless it has them.
func (s *slot) open(ctx context.Context, a umbilical.Assignment) (err error) {
	table := a.Table // nil if the run has only one
	if s.plugins != nil && (table == nil || table.Run == s.table) && (a.Planned.IsZero() || a.Planned.Equal(s.planned)) {
		return nil
	}
	spec, run, log, shared := s.o.Folder.WithSpool(s.o.Spec), s.o.Run, s.o.Log, (*job.Plan)(nil)
	if s.folder = s.o.Folder; table == nil {
		shared, err = s.plan.get(ctx, a.Planned)
	} else {
		run, log, shared = table.Run, log.With("table", table.Table.Name), table.Plan
		s.table, s.folder = run, s.folder.Table(run)
		spec, err = spec.ForTable(table.Table)
	}
	if err != nil {
		return err
	}
	plan := *shared
	s.planned = plan.Created
	plan.Columns = slices.Clone(plan.Columns) // a plugin may change its copy
	if s.plugins == nil {
		s.plugins = new(pump.PluginPair)
	}
	syncing := tablesync.Options{Spec: spec, Registry: s.o.Registry, Plan: &plan, Folder: s.folder, Log: log}
	var view changelog.RecordedSnapshot
	needsView := tablesync.NeedsSnapshot(&plan)
	if needsView {
		syncing.Snapshot = view.Load
	}
	s.keyOf = func(split plugins.Split) []string {
		return keyOfRows(&plan, split, func() (plugins.Reader, error) { return spec.NewReader(s.o.Registry, run, &plan, log) })
	}
	err = s.plugins.Replace(
		func() (plugins.Reader, error) {
			reader, err := spec.NewReader(s.o.Registry, run, &plan, log)
			if noter := abilities.OfReader(reader).SnapshotRecorder; err == nil && noter != nil && needsView {
				noter.RecordSnapshots(&view)
			}
			return reader, err
		},
		func() (plugins.Writer, error) {
			writer, err := spec.NewWriter(s.o.Registry, run, &plan, log)
			if err != nil {
				return nil, err
			}
			return tablesync.ForSlot(writer, syncing)
		})
	if err != nil {
		log.Info("end the previous table", "err", err) // its attempts have ended
	}
	return nil
}

// orMax maps 0, which means no limit, to the largest size.
func orMax(bytes int64) int64 {
	if bytes <= 0 {
		return math.MaxInt64
	}
	return bytes
}

// interval returns the age at which a unit is sealed. 0 in the spec means never.
func interval(s job.Setting) time.Duration {
	if s.UnitInterval <= 0 {
		return math.MaxInt64
	}
	return time.Duration(s.UnitInterval)
}

// attachDeadline is how long a slot may take to join a snapshot. The source may
// be locked for as long.
const attachDeadline = 5 * time.Second

// attach joins the master's snapshot. A failure is reported with the next task request.
func (s *slot) attach(ctx context.Context, a umbilical.Assignment) error {
	if err := s.open(ctx, a); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, attachDeadline)
	defer cancel()
	s.refused = ""
	if err := s.plugins.Attach(ctx, *a.Snapshot); err != nil {
		s.refused = err.Error()
		s.o.Log.Warn("snapshot not joined", "container", s.o.ID, "slot", s.number, "err", err)
	}
	return nil
}

// taskRequest returns the slot's task request.
func (s *slot) taskRequest() umbilical.TaskRequest {
	w := umbilical.TaskRequest{Run: s.o.Run, Container: s.o.ID, Slot: s.number, Refused: s.refused}
	if s.plugins != nil {
		w.Snapshot = s.plugins.Attached()
	}
	if s.plugins != nil && s.plugins.KeepsView() {
		w.KeepsViewOf = cmp.Or(s.table, s.o.Run)
	}
	return w
}
