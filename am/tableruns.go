package am

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// tableRuns is the state of a master with many tables. That master has the containers. It starts one more Master
// for each table, and lends it slots. After prepareTables, only the loop uses this state.
type tableRuns struct {
	list    *checkpoint.TableList
	waiting []waitingTable // the largest first
	order   tableOrder
	groups  tableGroups
	summary tableSummary
	stream  streamSlot
	// followsLog says that the run is a sync by log, and wentOn that its stream may have gone beyond the window.
	followsLog, wentOn bool
	// prepared is what prepareTables has found so far. isPreparing says that it has not ended, although slots may work.
	prepared    *tableRuns
	isPreparing bool
	// writerOf is that of plugins.Setup. It is set before the first table is planned.
	writerOf func(schema, table string) plugins.Config
	// halted is why no further table begins; empty while they may.
	halted string
	// drainUntil is the deadline that the active tables know; zero unless the run drains.
	drainUntil time.Time
	workload   sched.Workload
	confirmed  time.Time // when the tables last heard that the ResourceManager has answered
	demand     tableDemand
	byRun      map[string]*tableRun // the active tables, by the ids of their runs
	// isUnchanged has the tables that have needed no slot. No foreign key begins or ends at them.
	isUnchanged map[string]bool

	masters sync.WaitGroup
	// stale is set outside the loop.
	stale atomic.Pointer[job.StaleTargets]

	mu     sync.Mutex // for changes of active, and for reading it outside the loop
	active []*tableRun
}

// waitingTable is a table that has not begun in this generation.
type waitingTable struct {
	index int // in the list
	// hasFailed says that its folder has the result of an earlier try.
	hasFailed bool
	// unplanned is why the table must not be planned any more; nil if it may.
	unplanned error
	fenced    int // how often another master has taken its folder
}

// tableRun is an active table.
type tableRun struct {
	waitingTable
	master *Master
	tableWant
}

// loan is what the master of one table has from that of its run.
type loan struct {
	lender *Master
	// wantSlots tells the lender about the table's splits, after the table has answered borrowed calls of Next.
	wantSlots func(want sched.WantSlots, borrowed int)
	borrowed  int
	unplanned error // see waitingTable
	// laterParents are the tables to which this one refers, but which are loaded after it.
	laterParents []string
}

// maxFenced is how often a table starts again because a replaced master has claimed its folder.
const maxFenced = 3

// advanceTables starts the tables that the slots will need next, and tells the state machine about the work.
func (m *Master) advanceTables(ctx context.Context) {
	t := m.tables
	if until, why, ok := m.machine.Draining(); ok && !until.Equal(t.drainUntil) {
		t.drainUntil = until
		m.isEnding.Store(true)
		m.killTables(why, time.Until(until))
	}
	m.advanceStream()
	if !m.machine.IsRunning() {
		return
	}
	ahead := max(m.o.Spec.Setting.Channel, tablesAhead)
	for t.halted == "" && len(t.waiting) > 0 && t.demand.needsTable(ahead) && t.working() < 3*ahead {
		next := t.waiting[0]
		t.waiting = t.waiting[1:]
		m.startTable(ctx, next)
	}
	m.advanceGroups(3 * ahead)
	w := sched.Workload{Ready: t.demand.ready, Open: t.demand.open + t.demand.planning}
	if t.halted == "" {
		w.Open += len(t.waiting)
		if len(t.waiting)+len(t.active) > 0 { // otherwise a parent of each held table has failed
			w.Open += len(t.order.held)
		}
	}
	w.IsUnfinished = w.Open+len(t.active) > 0 || t.isPreparing
	t.stream.addTo(&w)
	if w.Open > 0 && m.o.Spec.Setting.Consistency == plugins.ConsistencySnapshot { // later slots could not join it
		w.Open = max(w.Open, m.o.Spec.Setting.Channel)
	}
	if w != t.workload {
		t.workload = w
		m.step(ctx, w)
	}
}

// tableMaster returns the master of one table.
func (m *Master) tableMaster(table job.Table, l *loan) (*Master, error) {
	spec, err := m.o.Spec.ForTable(table)
	if err != nil {
		return nil, err
	}
	spec.WriterOf = m.tables.writerOf
	warnings := new(job.Warnings)
	log := slog.New(slog.NewMultiHandler(m.o.Log.With("table", table.Name).Handler(), warnings.Handler()))
	master := New(Options{Run: job.TableRun(m.o.Run, table.Name), Spec: spec, Registry: m.o.Registry, Root: m.o.Root,
		Inbox: umbilical.NewInbox(), Resources: noResources{}, Owner: m.o.Owner, Application: m.o.Application,
		TrackingURL: m.o.TrackingURL, Dirty: m.o.Dirty, Sched: m.schedConfig(), Tick: m.o.Tick, Log: log, Mask: m.o.Mask, Warnings: warnings,
		Observer: m.o.Observer})
	master.loan, master.window = l, m.window
	return master, nil
}

// noResources is the ResourceManager of a table. Only its lender talks to the real one.
type noResources struct{}

// Register implements Resources.
func (noResources) Register(context.Context, Registration) error { return nil }

// Heartbeat implements Resources.
func (noResources) Heartbeat(context.Context, HeartbeatRequest) (HeartbeatResponse, error) {
	return HeartbeatResponse{}, nil
}

// Finish implements Resources.
func (noResources) Finish(context.Context, Final) error { return nil }

// startTable runs a table in a goroutine.
func (m *Master) startTable(ctx context.Context, next waitingTable) {
	t, run := m.tables, &tableRun{waitingTable: next}
	t.demand.add(run)
	var err error
	run.master, err = m.tableMaster(t.list.Tables[next.index], &loan{lender: m, unplanned: next.unplanned, laterParents: t.order.later[next.index],
		wantSlots: func(want sched.WantSlots, borrowed int) {
			m.calls.put(func(context.Context) { t.demand.update(run, want, borrowed) })
		}})
	if err != nil {
		m.tableEnded(run, nil, err)
		return
	}
	t.byRun[run.master.o.Run] = run
	m.noteTable(t.list.Tables[next.index].Name, nil)
	t.mu.Lock()
	t.active = append(t.active, run)
	t.mu.Unlock()
	t.masters.Go(func() {
		var result *job.Result
		err := run.master.createTableFolder(ctx, next.hasFailed)
		if err == nil {
			run.master.events.put(sched.ResourceManagerAnswered{})
			result, err = run.master.Run(ctx)
		}
		run.master.o.Inbox.Close()
		m.calls.put(func(context.Context) { m.tableEnded(run, result, err) })
	})
}

// createTableFolder prepares the run folder of a table, unless its lender has been replaced.
func (m *Master) createTableFolder(ctx context.Context, hasFailed bool) error {
	if err := m.confirmCurrent(ctx); err != nil {
		return err
	}
	if err := m.folder.CreateForTable(ctx, m.o.Spec.Table); err != nil || !hasFailed {
		return err
	}
	return m.folder.RemoveFailure(ctx)
}

// tableEnded notes how a table has ended. result is nil if err has kept its master from making one.
func (m *Master) tableEnded(run *tableRun, result *job.Result, err error) {
	t := m.tables
	t.mu.Lock()
	t.active = slices.DeleteFunc(t.active, func(other *tableRun) bool { return other == run })
	t.mu.Unlock()
	t.demand.remove(run)
	t.groups.forget(run.master)
	delete(t.byRun, t.summary.tables[run.index].RunID)
	name := t.list.Tables[run.index].Name
	switch {
	case result == nil && failureOf(err).Reason == plugins.ReasonFenced && run.fenced < maxFenced:
		run.fenced++
		t.waiting = slices.Insert(t.waiting, 0, run.waitingTable)
		return
	case result == nil:
		why := failureOf(err)
		if why.Reason == plugins.ReasonFenced { // that would end the whole run without a result
			why.Reason = job.ReasonRunning
		}
		result = m.newResult(job.StateFailed, why)
	case err != nil:
		m.o.Log.Warn("end of a table", "table", name, "err", err)
	}
	t.summary.add(run.index, result)
	if result.State == job.StateSucceeded && run.master.unchanged != nil {
		t.isUnchanged[name] = true
	}
	m.noteEnded(name, result.State)
	if result.State == job.StateSucceeded {
		t.waiting = slices.Insert(t.waiting, 0, t.order.release(run.index)...)
	}
	m.noteTable(name, result)
	if m.o.Observer != nil {
		m.o.Observer.TableEnded(t.summary.tables[run.index])
	}
	m.o.Log.Info("table ended", "table", name, "state", result.State, "rows", result.RowsWritten, "err", result.Cause)
	switch {
	case result.State != job.StateFailed || t.halted != "":
	case result.Reason == plugins.ReasonUnreachable, result.Reason == plugins.ReasonAuth: // each table would wait, or lock the account
		t.halted = "they need the same server and login"
	case m.o.Spec.Setting.OnTableError == job.StopTables:
		t.halted = "onTableError is stop"
	}
}

// killTables ends the active tables because the run ends.
func (m *Master) killTables(why sched.Failure, grace time.Duration) {
	m.tables.groups.stop()
	for _, run := range m.tables.active {
		run.master.Kill(job.ReasonKilled, why.Cause, max(grace, 0))
	}
}

// endTables waits for the tables that are active after the loop. Those that commit complete that.
func (m *Master) endTables(ctx context.Context) {
	t := m.tables
	if m.final.Failure.Reason == plugins.ReasonFenced {
		m.tellTables(sched.CannotContinue{Failure: m.final.Failure})
	}
	m.isEnding.Store(true)
	if t.stream.attempt != nil {
		m.endStream(nil)
	}
	m.killTables(m.final.Failure, 0)
	t.masters.Wait()
	for _, call := range m.calls.take() {
		call(ctx)
	}
}

// confirmTables tells the active tables that the ResourceManager has answered. That can happen very often while
// containers start, and the tables need not know each time.
func (m *Master) confirmTables() {
	if t := m.tables; time.Since(t.confirmed) >= heartbeatPause/2 {
		t.confirmed = time.Now()
		m.tellTables(sched.ResourceManagerAnswered{})
	}
}

// tellTables sends an event to all active tables.
func (m *Master) tellTables(ev sched.Event) {
	for _, run := range m.tables.active {
		run.master.events.put(ev)
	}
}

// committingFiles reports whether a table is making its files visible.
func (t *tableRuns) committingFiles() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.ContainsFunc(t.active, func(run *tableRun) bool { return run.master.CommittingFiles() })
}

// errPlannedLate keeps an incremental table from moving its position past rows that the snapshot does not have.
var errPlannedLate = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSnapshotLost, Op: "make plan",
	Err:  errors.New("the snapshot of the run is older than the end of this table's increment would be"),
	Hint: "weft resume RUN --consistency split reads the table as it is now"}
