package follow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/weft-hadoop/weft/container/auditor"
	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file connects a stream with its auditor, which runs in a goroutine of its own.

// startAudit starts the auditor, if the task has one. stop waits for its end.
func (f *Follower) startAudit(ctx context.Context) (stop func()) {
	stream := &auditedStream{follower: f}
	f.auditor = auditor.New(auditor.Options{Task: f.o.Task, Stream: stream, Registry: f.o.Registry, Log: f.o.Log})
	if f.auditor == nil {
		return func() {}
	}
	f.pauses = make(chan pause)
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer stream.closeLog()
		failure := runCatchingPanic(func() { f.auditor.Run(ctx) })
		if failure != nil || f.o.Task.IsAuditOfRun() {
			_ = stream.send(ctx, pause{failure: cmp.Or(failure, errEnded)}) // the stream may have ended already
		}
	}()
	return func() {
		cancel()
		<-ended
	}
}

// runCatchingPanic keeps a fault of the auditor from ending the other attempts of the process.
func runCatchingPanic(run func()) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("panic in the audit: %v\n%s", cause, debug.Stack())}
		}
	}()
	run()
	return nil
}

// noteForAudit tells the auditor which keys a step is about to write.
func (f *Follower) noteForAudit(ctx context.Context, changed map[*table]*changelog.TableChanges) error {
	for t, changes := range changed {
		if !f.auditor.Watches(t.index) {
			continue
		}
		for _, keys := range changes.Keys {
			written, err := t.target.TargetKeys(ctx, changelog.CopyRows(t.keyColumns(), keys, nil))
			if err != nil {
				return blame(ctx, t, err)
			}
			f.auditor.NoteWritten(t.index, written)
		}
	}
	return nil
}

// noteCascadeForAudit precedes a delete that cascades from a table.
func (f *Follower) noteCascadeForAudit(parent *table) {
	if f.auditor == nil {
		return
	}
	reached := map[*table]bool{}
	parent.addDescendants(reached, map[*table]bool{})
	for t := range reached {
		if f.auditor.Watches(t.index) {
			f.auditor.NoteCascade(t.index)
		}
	}
}

// auditedStream implements auditor.Stream. Only the goroutine of the auditor uses it, also during a pause.
type auditedStream struct {
	follower *Follower
	// log is nil until a check needs it. release closes it.
	log     cdc.Log
	release func()
}

// Plan implements auditor.Stream.
func (s *auditedStream) Plan(ctx context.Context, index int) (*job.Spec, *job.StreamedPlan, error) {
	f, t := s.follower, s.follower.tables[index]
	spec, err := f.o.Spec.ForTable(t.Table)
	if err != nil {
		return nil, nil, err
	}
	plan, err := f.planOf(ctx, t, spec)
	return spec, plan, err
}

// currentFor is how long a stream counts as current after its last proof, beyond its interval.
const currentFor = 2 * probeInterval

// Lags implements auditor.Stream.
func (s *auditedStream) Lags() bool {
	f := s.follower
	f.mu.Lock()
	defer f.mu.Unlock()
	return time.Since(f.state.AsOf) > currentFor+f.o.Task.Every
}

// withLog opens the log again after an error, which may have broken its connection.
func (s *auditedStream) withLog(ctx context.Context, use func(cdc.Log) error) (err error) {
	if s.log == nil {
		if s.log, s.release, err = s.follower.openLog(ctx); err != nil {
			return err
		}
	}
	if err = use(s.log); err != nil {
		s.closeLog()
	}
	return err
}

func (s *auditedStream) closeLog() {
	if s.log != nil {
		s.release()
	}
	s.log = nil
}

// catchUpPoll is how often the auditor looks how far the stream has come.
const catchUpPoll = 10 * time.Millisecond

// CatchUp implements auditor.Stream.
func (s *auditedStream) CatchUp(ctx context.Context) error {
	f := s.follower
	return s.withLog(ctx, func(log cdc.Log) error {
		end, err := log.End(ctx)
		if err != nil {
			return err
		}
		offset, ok := f.log.OffsetOf(end, f.o.Task.End)
		if !ok {
			return changelog.ErrFailoverJustNow
		}
		for err == nil && cdc.Offset(f.progress.offset.Load()) < offset {
			err = retry.Sleep(ctx, catchUpPoll)
		}
		return err
	})
}

// AwaitVisible implements auditor.Stream.
func (s *auditedStream) AwaitVisible(ctx context.Context) error {
	return s.withLog(ctx, func(log cdc.Log) error {
		end, err := log.End(ctx)
		if err != nil {
			return err
		}
		return log.AwaitVisible(ctx, end)
	})
}

// IsRedefined implements auditor.Stream. It inspects all tables, because the state of one may depend on the others.
func (s *auditedStream) IsRedefined(ctx context.Context, index int) (isRedefined bool, err error) {
	err = s.withLog(ctx, func(log cdc.Log) error {
		states, err := s.follower.inspect(ctx, log)
		isRedefined = err == nil && !decide.WhyLeavesStream(s.follower.tables[index].State, states[index]).IsZero()
		return err
	})
	return isRedefined, err
}

// pause is the request of the auditor to use the stream between two transactions. With a failure it only ends the stream.
type pause struct {
	table   *table
	do      func(context.Context, auditor.Paused) error
	result  chan error
	failure error
}

func (s *auditedStream) send(ctx context.Context, p pause) error {
	select {
	case s.follower.pauses <- p:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Pause implements auditor.Stream.
func (s *auditedStream) Pause(ctx context.Context, index int, do func(context.Context, auditor.Paused) error) error {
	p := pause{table: s.follower.tables[index], do: do, result: make(chan error, 1)}
	if err := s.send(ctx, p); err != nil {
		return err
	}
	select {
	case err := <-p.result:
		return err
	case <-ctx.Done(): // the stream has ended, so it no longer runs the function
		return context.Cause(ctx)
	}
}

// nextPause returns nil unless the stream is between two transactions, at a known position.
func (f *Follower) nextPause() <-chan pause {
	if f.open.isBegun || f.progress.reached == "" {
		return nil
	}
	return f.pauses
}

// serve runs the function of a pause. It returns the error that ends the stream, and gives the auditor no answer then.
func (f *Follower) serve(ctx context.Context, p pause) error {
	if p.failure != nil {
		return p.failure
	}
	paused := &pausedTable{follower: f, table: p.table}
	err := p.do(ctx, paused)
	if paused.failure == nil {
		p.result <- err
	}
	return paused.failure
}

// pausedTable implements auditor.Paused.
type pausedTable struct {
	follower *Follower
	table    *table
	// failure ends the stream.
	failure error
}

// WouldChange implements changelog.RowTester.
func (p *pausedTable) WouldChange(ctx context.Context, rows *plugins.Batch, skipped []int) (wouldChange []bool, _ error) {
	p.failure = p.follower.prepare(ctx, []*table{p.table})
	if p.failure == nil {
		wouldChange, p.failure = p.table.target.(changelog.RowTester).WouldChange(ctx, rows, skipped) // no other target finds such rows
	}
	return wouldChange, p.failure
}

// Commit implements auditor.Paused.
func (p *pausedTable) Commit(ctx context.Context, changes *changelog.TableChanges, progress audit.Progress) error {
	f, t := p.follower, p.table
	p.failure = p.commit(ctx, changes, progress.State)
	_, isRefused := errors.AsType[*changelog.TableError](p.failure)
	_, isLeaving := errors.AsType[leaveError](p.failure)
	switch {
	case p.failure == nil:
		f.change(func(s *job.StreamState) { s.Audits[t.Table.Name] = progress })
	case isRefused || isLeaving:
		f.change(func(s *job.StreamState) {
			before := s.Audits[t.Table.Name] // the auditor has committed it just before the repair
			before.State.NeedsComparison = "the target has refused a repair of the audit"
			s.Audits[t.Table.Name] = before
			s.NeedsLinkedComparisons = true
		})
	}
	return p.failure
}

func (p *pausedTable) commit(ctx context.Context, changes *changelog.TableChanges, state audit.State) error {
	f, t := p.follower, p.table
	if changes != nil {
		if err := f.prepare(ctx, []*table{t}); err != nil {
			return err
		}
	}
	if err := f.begin(ctx); err != nil {
		return err
	}
	if changes != nil {
		changes.Table = t.target
		for _, b := range changes.Rows {
			f.countsOf(t).Counters.Add(plugins.Counters{RowsRead: int64(b.Rows), RowsWritten: int64(b.Rows)})
		}
		if err := f.write(ctx, map[*table]*changelog.TableChanges{t: changes}); err != nil {
			return err
		}
	}
	if err := tablesync.StoreAudit(ctx, t.cursor.stored, t.Entry, state); err != nil {
		return err
	}
	return f.commit(ctx, &changelog.Batch{Position: f.progress.reached})
}

// Leave implements auditor.Paused.
func (p *pausedTable) Leave(progress audit.Progress, why string) error {
	p.follower.change(func(s *job.StreamState) { s.Audits[p.table.Table.Name] = progress })
	p.failure = leaveError{p.table, errors.New(why)}
	return p.failure
}
