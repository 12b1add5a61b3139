package follow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/container/auditor"
	"github.com/weft-hadoop/weft/container/speedlimit"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// PlanFunc plans one table of a stream. Its error may say why the table needs a run of its own.
type PlanFunc func(ctx context.Context, spec *job.Spec, registry *plugins.Registry, run string, state cdc.TableState, log *slog.Logger) (*job.StreamedPlan, error)

// Options describe one attempt. All fields are required.
type Options struct {
	Task *job.StreamTask
	// Run is the id of the whole run, and Spec its job.
	Run      string
	Spec     *job.Spec
	Registry *plugins.Registry
	Plan     PlanFunc
	Limiter  *speedlimit.Limiter
	Log      *slog.Logger
}

// Follower is one attempt of a stream. Only State is safe for concurrent use.
type Follower struct {
	o       Options
	tables  []*table
	shards  []*shard // in the order of the tables that the stream reads
	cursors []*cursor
	closers []func()

	// log serves the read, and control all queries beside it. A stream with an end opens control at its first look-up.
	log, control cdc.Log
	batcher      *changelog.Batcher
	applier      changelog.Applier

	open     transaction
	progress progress
	ahead    lookAhead
	// auditor is nil without an audit. pauses has its requests.
	auditor *auditor.Auditor
	pauses  chan pause
	// checkedTables counts the looks of checkOpenTables.
	checkedTables int

	mu    sync.Mutex
	state job.StreamState
}

// New returns a Follower that has done nothing yet.
func New(o Options) *Follower {
	state := job.StreamState{Tables: map[string]job.StreamedCounts{}, Left: map[string]string{}, Audits: map[string]audit.Progress{}}
	return &Follower{o: o, state: state}
}

// State returns what is committed so far.
func (f *Follower) State() job.StreamState {
	f.mu.Lock()
	defer f.mu.Unlock()
	state := f.state
	state.Tables, state.Left, state.Audits = maps.Clone(state.Tables), maps.Clone(state.Left), maps.Clone(state.Audits)
	return state
}

func (f *Follower) change(edit func(*job.StreamState)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	edit(&f.state)
}

// leaveError ends the stream because of one table.
type leaveError struct {
	table *table
	why   error
}

func (e leaveError) Error() string { return e.why.Error() }

// blame returns the error by which a table leaves, unless the same work may pass in the next attempt.
func blame(ctx context.Context, t *table, err error) error {
	if err == nil || ctx.Err() != nil || plugins.ClassOf(err) == plugins.Transient {
		return err
	}
	return leaveError{t, err}
}

// Run follows the log. Without an error the stream is at its end, or State names the tables that have left.
func (f *Follower) Run(ctx context.Context) error {
	defer func() {
		for _, release := range slices.Backward(f.closers) {
			release()
		}
	}()
	f.listTables()
	if err := f.openTarget(ctx); err != nil {
		return err
	}
	err := f.inspectSource(ctx)
	if err == nil && len(f.state.Left) == 0 {
		err = f.follow(ctx)
	}
	return cmp.Or(f.noteLeaving(err), f.applier.Finish(ctx))
}

// noteLeaving returns the failure of a stream, unless that only lets tables leave.
func (f *Follower) noteLeaving(err error) error {
	if refusal, ok := errors.AsType[*changelog.TableError](err); ok {
		at := slices.IndexFunc(f.tables, func(t *table) bool { return t.target == refusal.Table })
		err = leaveError{f.tables[at], err}
	}
	if leaving, ok := errors.AsType[leaveError](err); ok {
		f.leave(leaving.table, leaving.Error())
		return nil
	}
	if lost, ok := errors.AsType[*cdc.LostError](err); ok { // the log may still have the later cursors
		suspect := f.suspectPosition()
		for _, t := range f.tables {
			if t.cursor.At == suspect {
				f.leave(t, lost.Why)
			}
		}
		return nil
	}
	return err
}

// suspectPosition returns the position that the log has most likely lost: one of another server or beyond the end, or else the oldest.
func (f *Follower) suspectPosition() cdc.Position {
	rank := func(c *cursor) cdc.Offset {
		if offset := f.offsetOf(c.At); offset < f.offsetOf(f.o.Task.End) || c.At == f.o.Task.End {
			return offset
		}
		return 0
	}
	return slices.MinFunc(f.cursors, func(a, b *cursor) int { return cmp.Compare(rank(a), rank(b)) }).At
}

func (f *Follower) leave(t *table, why string) {
	keptPlans.Delete(f.ownerOf(t))
	f.change(func(s *job.StreamState) { s.Left[t.Table.Name] = why })
}

func (f *Follower) listTables() {
	task := f.o.Task
	for _, c := range task.Cursors {
		f.cursors = append(f.cursors, &cursor{StreamCursor: c})
	}
	for i, streamed := range task.Tables {
		t := &table{StreamedTable: streamed, index: i, cursor: f.cursors[streamed.Cursor]}
		if t.Partitions != nil { // the stream changes it
			t.Partitions = new(*t.Partitions)
		}
		for range t.Shards {
			t.shards = append(t.shards, &shard{table: t})
		}
		f.tables = append(f.tables, t)
		f.shards = append(f.shards, t.shards...)
	}
}

// inspectSource opens the log, and looks at the tables again. One that has changed since the master has looked must leave.
func (f *Follower) inspectSource(ctx context.Context) error {
	if err := f.openOnce(ctx, &f.log); err != nil {
		return err
	}
	if f.o.Task.IsEndless {
		if err := f.openOnce(ctx, &f.control); err != nil {
			return err
		}
	}
	states, err := f.inspect(ctx, f.log)
	for i, state := range states {
		t := f.tables[i]
		t.now = state
		if why := decide.WhyLeavesStream(t.State, state); !why.IsZero() {
			f.leave(t, why.Text)
		}
	}
	f.linkCascades()
	return err
}

func (f *Follower) inspect(ctx context.Context, log cdc.Log) ([]cdc.TableState, error) {
	var sources [][]cdc.Table
	for _, t := range f.tables {
		sources = append(sources, t.Shards)
	}
	return changelog.InspectShards(ctx, log, sources)
}

// openOnce opens a log for the rest of the attempt, unless it is open.
func (f *Follower) openOnce(ctx context.Context, log *cdc.Log) error {
	if *log != nil {
		return nil
	}
	opened, release, err := f.openLog(ctx)
	if err != nil {
		return err
	}
	*log = opened
	f.closers = append(f.closers, release)
	return nil
}

// openLog also returns the function that closes the log and its reader.
func (f *Follower) openLog(ctx context.Context) (_ cdc.Log, release func(), _ error) {
	spec, err := f.o.Spec.ForTable(f.tables[0].Table)
	if err != nil {
		return nil, nil, err
	}
	reader, err := spec.NewReader(f.o.Registry, f.o.Run, nil, f.o.Log)
	if err != nil {
		return nil, nil, err
	}
	source := abilities.OfReader(reader).LogSource // the master has found it
	log, err := source.OpenLog(ctx, f.o.Task.Consumer)
	if err != nil {
		_ = reader.Close() // the first error says more
		return nil, nil, err
	}
	return log, func() { _, _ = log.Close(), reader.Close() }, nil // both have only read
}

func (f *Follower) closeLater(closer func() error) {
	f.closers = append(f.closers, func() { _ = closer() }) // all that counts is committed before
}

// openTarget lets the writer of the first table open the session.
func (f *Follower) openTarget(ctx context.Context) error {
	lead, err := f.newPlainWriter(f.tables[0])
	if err != nil {
		return err
	}
	f.closeLater(lead.Close)
	target, _ := tablesync.StreamTargetOf(lead) // the master has found it
	if f.applier, err = target.OpenApplier(ctx); err != nil {
		return err
	}
	f.applier.Own(ctx, f.o.Task.Token)
	f.closers = append(f.closers, f.closeTables)
	for _, t := range f.tables {
		c := t.cursor
		if c.stored != nil {
			continue
		}
		start := tablesync.LogCursor{At: string(c.At), Job: c.Job, Seen: string(c.Seen), IsExact: c.IsExact}
		if c.stored, err = tablesync.NewStreamCursor(f.applier, c.Name, start, f.writerUserOf(t)); err != nil {
			return err
		}
	}
	return nil
}

// newPlainWriter returns a writer without a plan, which can only use the record.
func (f *Follower) newPlainWriter(t *table) (plugins.Writer, error) {
	spec, err := f.o.Spec.ForTable(t.Table)
	if err != nil {
		return nil, err
	}
	return spec.NewWriter(f.o.Registry, f.o.Run, nil, f.o.Log)
}

func (f *Follower) writerUserOf(t *table) tablesync.WriterUser {
	return func(use func(plugins.Writer) error) (err error) {
		writer, err := f.newPlainWriter(t)
		if err != nil {
			return err
		}
		defer job.Close("writer", writer, &err)
		return use(writer)
	}
}

func (f *Follower) closeTables() {
	f.applier.Close()
	for _, t := range f.tables {
		t.close()
	}
}

// offsetOf returns the offset of a position from before the task. A position of a former primary is somewhere before the end
// of the task, so that end stands for it.
func (f *Follower) offsetOf(p cdc.Position) cdc.Offset {
	offset, ok := f.log.OffsetOf(p, f.o.Task.End)
	if !ok {
		offset, _ = f.log.OffsetOf(f.o.Task.End, f.o.Task.End) // each end has one
	}
	return offset
}

// seenOffset returns the offset from which the tables of a cursor have no change yet. After a kill, a keyed store does not
// know how far it has come.
func (f *Follower) seenOffset(c *cursor) cdc.Offset {
	return min(f.offsetOf(cmp.Or(c.Seen, f.o.Task.End)), f.offsetOf(f.o.Task.End))
}

// errEnded ends a stream that has not failed.
var errEnded = errors.New("the stream has come to its end")

// follow reads in one goroutine, and applies in this one.
func (f *Follower) follow(ctx context.Context) error {
	for _, c := range f.cursors {
		f.open.notBefore = max(f.open.notBefore, f.offsetOf(c.At), f.seenOffset(c))
	}
	if err := f.beginMaintenance(ctx); err != nil {
		return err
	}
	batches, ended := make(chan *changelog.Batch), make(chan error, 1)
	f.batcher = f.newBatcher(batches)
	reading, stop := context.WithCancel(ctx)
	var found changelog.Outcome
	var reader sync.WaitGroup
	reader.Go(func() {
		var err error
		found, err = f.batcher.Run(reading)
		ended <- cmp.Or(err, errEnded)
	})
	stopAudit := f.startAudit(ctx)
	err := f.applyAll(ctx, batches, ended)
	stopAudit()
	stop()
	reader.Wait()
	for i, outcome := range found.Tables {
		if outcome.Gap != "" {
			f.leave(f.shards[i].table, outcome.Gap)
		}
	}
	f.change(func(s *job.StreamState) { s.IsRedefined = s.IsRedefined || found.IsRedefined })
	if !errors.Is(err, errEnded) {
		return err
	}
	return f.moveCounters(ctx)
}

func (f *Follower) newBatcher(batches chan<- *changelog.Batch) *changelog.Batcher {
	task := f.o.Task
	b := &changelog.Batcher{Log: f.log, Request: cdc.Request{End: task.End, Until: task.End, IsStream: true}, Batches: batches}
	if task.IsEndless {
		b.Request.Until, b.Request.Interval = "", task.Every
	}
	for _, t := range f.tables {
		c := t.cursor
		var overlap changelog.Overlap
		if !c.IsExact {
			overlap.End = f.seenOffset(c)
		}
		if _, isOfThisServer := f.log.OffsetOf(c.At, task.End); isOfThisServer { // a snapshot means nothing after a failover
			overlap.Snapshot = t.Snapshot
		}
		for _, shard := range t.Shards {
			b.Request.Tables = append(b.Request.Tables, cdc.TableRequest{Table: shard, From: c.At, Seen: c.Seen, FollowsCascades: true, FollowsPartitions: true})
			b.Overlaps = append(b.Overlaps, overlap)
		}
	}
	return b
}

// applyAll returns errEnded if the stream has ended without a failure.
func (f *Follower) applyAll(ctx context.Context, batches <-chan *changelog.Batch, ended <-chan error) error {
	var probes <-chan time.Time
	if f.o.Task.IsEndless {
		ticker := time.NewTicker(probeInterval)
		defer ticker.Stop()
		probes = ticker.C
		if err := f.probe(ctx); err != nil {
			return err
		}
	}
	f.ahead.batches, f.ahead.taken = batches, make(chan *changelog.Batch, 1)
	for {
		next, end := batches, ended
		if len(f.ahead.taken) > 0 {
			next, end = f.ahead.taken, nil
		}
		select {
		case b := <-next:
			if err := f.take(ctx, b); err != nil {
				return err
			}
			if b.IsLast {
				return errEnded
			}
		case p := <-f.nextPause():
			if err := f.serve(ctx, p); err != nil {
				return err
			}
		case <-probes:
			if err := f.probe(ctx); err != nil {
				return err
			}
		case err := <-end:
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			return fmt.Errorf("follow the log: %w", err)
		}
	}
}
