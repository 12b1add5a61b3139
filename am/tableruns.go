package am

import (
	"cmp"
	"context"
	"errors"
	"slices"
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
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// tableList has the tables of a run, and the order in which they begin.
type tableList struct {
	list    *checkpoint.TableList
	summary tableSummary
	waiting []waitingTable // the largest first
	idle    []waitingTable // the tables that the log has not changed
	order   tableOrder
	// plansFirst says that no container is requested or adopted before a table has its plan.
	plansFirst bool
}

// tableRuns is the state of the tables of a run. Only the loop uses it.
type tableRuns struct {
	tableList
	// found has the list and the summary as soon as prepare knows them. isPrepared says that prepare has ended.
	found      *tableList
	isPrepared bool
	// halted is why no further table begins; empty while they may.
	halted string
	// stop is the event that ends each table; nil unless the run ends.
	stop sched.Event

	demand   tableDemand
	told     sched.Workload // what the machine of the run knows
	minSlots int            // the number of slots to keep while any table has work
	// isCommitting says that no table will need a slot again.
	isCommitting bool
	// adopter is the table that waits for the claims of the kept containers; nil if none does.
	adopter *tableRun

	byRun  map[string]*tableRun     // the active tables, by the ids of their runs
	bySlot map[job.SlotID]*tableRun // the last borrower of each slot
	mu     sync.Mutex               // for changes of active, and for reading it outside the loop
	active []*tableRun
}

// waitingTable is a table that has not begun in this generation.
type waitingTable struct {
	index int // in the list
	// hasFailed says that its folder has the result of an earlier try.
	hasFailed bool
	// unplanned is why the table must not be planned any more; nil if it may.
	unplanned error
	// laterParents are the tables to which it refers, but which are loaded after it.
	laterParents []string
	fenced       int // how often another master has taken its folder
	replans      int // how often a schema change or a misfit has outdated its plan
	misfits      []job.Misfit
	files        tablerun.FileFindings
	handover     tablerun.Handover
}

// tableRun is an active table.
type tableRun struct {
	waitingTable
	tableWant
	run      *tablerun.Run
	warnings *job.Warnings    // those of its own result
	tracker  *tracker.Tracker // of its own progress
	// nextTargets names the targets of the tables that follow this one. Its writer may read their definitions in one call.
	nextTargets []string

	planned  sched.Planned   // kept while it waits for claims
	answered time.Time       // the last answer of the ResourceManager that it knows
	offers   map[uint64]bool // calls of Sealed that it has not answered
	// finished is closed when its machine has finished. achieved is set by then.
	finished chan struct{}
	achieved consistency
}

// prepare finds the tables and the log range of the run, and lets the tables begin.
func (m *Master) prepare() {
	if s := m.stored; !s.Prepared && len(s.Splits) == 0 && s.Snapshot == nil {
		m.parent.Contact.Begin()
	}
	found, err := m.findTables(m.parent.Contact.Attach(m.working))
	if err != nil {
		m.send(sched.CannotContinue{Failure: step.FailureOf(err)})
		return
	}
	m.post(func() {
		t := &m.tables
		t.useList()
		t.waiting, t.idle, t.order, t.isPrepared = found.waiting, found.idle, found.order, true
		if !found.plansFirst || len(t.waiting) == 0 {
			m.beginSlots(sched.Planned{})
		}
		for _, w := range t.idle { // a group may still ask for them
			name := t.list.Tables[w.index].Name
			t.summary.add(w.index, m.feed.IdleResult(name))
			m.feed.NoteEnded(name, job.StateSucceeded)
		}
	})
}

// admit precedes each change of the target, because a cut-over may have closed it. tables is nil unless the job has many.
func (m *Master) admit(ctx context.Context, tables []job.Table) error {
	return retry.Insist(ctx, m.o.Log, step.PlanDeadline, "look for the mark of a cut-over", func(ctx context.Context) error {
		return cutover.Admit(ctx, cutover.Admission{Spec: m.o.Spec, Tables: tables, Run: m.o.Run, Registry: m.o.Registry, Log: m.o.Log,
			IsNew: m.generation == 1 && m.o.Following == nil, Round: m.round})
	})
}

func (m *Master) findTables(ctx context.Context) (*tableList, error) {
	found, err := m.layout.findTables(ctx)
	if err != nil {
		return nil, err
	}
	m.post(func() { m.tables.found = found })
	if err := m.feed.Open(ctx, m.layout.tablesOfFeed(found)); err != nil {
		return nil, err
	}
	m.warnOfSuspendedTriggers(ctx, found.list.Tables)
	found.waiting = slices.DeleteFunc(found.waiting, func(w waitingTable) bool {
		isIdle := m.feed.IsIdle(found.list.Tables[w.index].Name)
		if isIdle {
			found.idle = append(found.idle, w)
		}
		return isIdle
	})
	return found, m.layout.arrange(ctx, found)
}

// useList makes the tables part of the status and of the result. The stream needs that before they are prepared.
func (t *tableRuns) useList() {
	if t.list == nil {
		t.list, t.summary = t.found.list, t.found.summary
	}
}

// advanceTables starts the tables that the slots will need next, and the commits of groups that are due.
func (m *Master) advanceTables() {
	t := &m.tables
	hasWaiting := func() bool { return len(t.waiting) > 0 && t.halted == "" }
	m.feed.Advance(feed.Tables{AreStarved: t.demand.ready > 0 && m.machine.LentSlots() == 1,
		HaveEnded: t.isPrepared && len(t.active) == 0 && !hasWaiting(), HaveFailed: t.summary.failed > 0})
	if !m.machine.IsRunning() && !m.machine.IsPlanning() {
		return
	}
	ahead := max(m.o.Spec.Setting.Channel, tablesAhead)
	working := func() int { return len(t.active) - m.groups.Waiting() }
	for hasWaiting() && t.demand.needsTable(ahead) && working() < 3*ahead {
		next := t.waiting[0]
		t.waiting = t.waiting[1:]
		m.startTable(next)
	}
	m.groups.Release(3*ahead - working())
	if m.groups.NeedsApply() && working() == 0 && !hasWaiting() {
		m.applyGroups()
	}
}

// workload returns the work of the tables and of the stream.
func (m *Master) workload() sched.Workload {
	t := &m.tables
	w := sched.Workload{Ready: t.demand.ready, Open: t.demand.open + t.demand.planning, IsCommitting: t.isCommitting}
	if t.halted == "" {
		w.Open += len(t.waiting)
		if len(t.waiting)+len(t.active) > 0 { // otherwise a parent of each held table has failed
			w.Open += len(t.order.held)
		}
	}
	w.IsUnfinished = w.Open+len(t.active) > 0 || !t.isPrepared
	if m.feed.AddWork(&w); w.Open > 0 {
		w.Open = max(w.Open, t.minSlots)
	}
	return w
}

// applyGroups applies the staged changes, when no table has other work.
func (m *Master) applyGroups() {
	t := &m.tables
	var failed []group.Failed
	var reason plugins.Reason // of the first failure
	add := func(index int, own plugins.Reason, cause string) {
		reason = cmp.Or(reason, own)
		if table, err := m.layout.tableOf(t.list.Tables[index]); err == nil { // else it has no target
			failed = append(failed, group.Failed{Table: table, Reason: own, Cause: cause})
		}
	}
	for i, result := range t.summary.tables {
		if result.State != job.StateSucceeded && result.State != job.StateAccepted {
			add(i, result.Reason, result.Cause)
		}
	}
	for _, w := range t.waiting { // the run has halted
		add(w.index, reason, "the run has stopped")
	}
	idleInRange := func() []waitingTable {
		return slices.DeleteFunc(slices.Clone(t.idle), func(w waitingTable) bool { return m.feed.HasMoved(t.list.Tables[w.index].Name) })
	}
	var grow func()
	if len(idleInRange()) > 0 && t.halted == "" {
		grow = func() {
			for _, w := range idleInRange() {
				t.summary.takeBackIdle(w.index)
				t.waiting = append(t.waiting, w)
			}
			t.idle = nil
			m.feed.HoldBack()
		}
	}
	m.groups.Apply(failed, grow)
}

// A table is planned again at most maxReplans times in one generation. Each time it waits replanPause longer, because a
// migration often has several statements.
const (
	maxReplans  = 5
	replanPause = 500 * time.Millisecond
)

// errReplan says that a table has no result yet, because it must be planned again.
var errReplan = errors.New("the table is planned again")

// newRun gives t the run of a table. The run has not started.
func (m *Master) newRun(t *tableRun, table job.Table) error {
	described, err := m.layout.tableOf(table)
	if err != nil {
		return err
	}
	o := tablerun.Options{Table: described, Parent: m.parent, Host: tableHost{host{m}, t}, Sched: m.schedConfig(), Range: m.feed.Range(),
		Unplanned: t.unplanned, LaterParents: t.laterParents, Misfits: t.misfits, Files: t.files, Handover: t.handover, IsFirstPlan: t.replans == 0,
		MayReplan: t.replans < maxReplans && m.o.Spec.Setting.Consistency != plugins.ConsistencySnapshot} // a snapshot is older than the change
	m.layout.configure(t, &o)
	t.run, t.offers, t.finished = tablerun.New(o), map[uint64]bool{}, make(chan struct{})
	return nil
}

// maxNextTargets is the most tables whose definitions a writer may read ahead.
const maxNextTargets = 50

// nextTargets returns the targets of the first tables that wait.
func (t *tableRuns) nextTargets() (targets []string) {
	for _, w := range t.waiting[:min(len(t.waiting), maxNextTargets)] {
		targets = append(targets, t.list.Tables[w.index].Target)
	}
	return targets
}

// startTable runs a table in a goroutine.
func (m *Master) startTable(next waitingTable) {
	runs := &m.tables
	t := &tableRun{waitingTable: next, nextTargets: runs.nextTargets()}
	if err := m.newRun(t, runs.list.Tables[next.index]); err != nil {
		m.layout.tableEnded(t, nil, err)
		return
	}
	runs.demand.add(t)
	runs.byRun[t.run.ID] = t
	runs.mu.Lock()
	runs.active = append(runs.active, t)
	runs.mu.Unlock()
	m.goroutines.Go(func() {
		_ = retry.Sleep(m.working, time.Duration(max(t.replans-1, 0))*replanPause) // the run of the table notices the end
		result, err := m.layout.runTable(m.working, t)
		m.post(func() { m.tableEnded(t, result, err) })
	})
}

// drive lets the loop drive a table until its machine has finished, and returns the answer of its End. It runs in the
// goroutine of the table.
func (m *Master) drive(ctx context.Context, t *tableRun, journal *step.Journal, state *checkpoint.State) (_ sched.Finish, mustReplan bool) {
	m.post(func() {
		t.run.Start(ctx, journal, state)
		if m.tables.stop != nil {
			m.stepTable(t, m.tables.stop, false)
		}
	})
	<-t.finished
	final, mustReplan := t.run.End(ctx)
	if !mustReplan {
		t.run.ExplainLostColumns(ctx, &final)
	}
	return final, mustReplan
}

// tableEnded removes an active table. result is nil if err has kept the table from having one.
func (m *Master) tableEnded(t *tableRun, result *job.Result, err error) {
	runs := &m.tables
	runs.mu.Lock()
	runs.active = slices.DeleteFunc(runs.active, func(other *tableRun) bool { return other == t })
	runs.mu.Unlock()
	runs.demand.remove(t)
	delete(runs.byRun, t.run.ID)
	m.groups.Forget(t.run.ID)
	for id := range t.offers {
		m.o.Inbox.AnswerSealed(id, umbilical.Fenced)
	}
	if !errors.Is(err, errReplan) {
		m.layout.tableEnded(t, result, err)
		return
	}
	if !t.run.IsHandedOver() && !t.run.HasFoundBadFiles() {
		t.replans++
	}
	t.handover = t.run.Handover()
	t.misfits = t.run.Misfits()
	t.files = t.run.FileFindings()
	runs.waiting, runs.isCommitting = slices.Insert(runs.waiting, 0, t.waitingTable), false
	m.pending = append(m.pending, sched.Fenced{}) // the machine of the run may still wait for that
}

// stopTables ends the tables, because the run has got Kill or CannotContinue.
func (m *Master) stopTables(ev sched.Event) {
	m.tables.stop = m.layout.stopOf(ev)
	m.feed.Drain()
	m.groups.Stop()
	m.tellTables(m.tables.stop)
}

// endTables waits for the tables that are active after the loop. Those that commit complete that.
func (m *Master) endTables() {
	if why := m.final.Failure; why.Reason == plugins.ReasonFenced {
		m.stopTables(sched.CannotContinue{Failure: why})
	} else {
		m.stopTables(sched.Kill{Reason: why.Reason, Cause: why.Cause, Hint: why.Hint, Advice: why.Advice, Facts: why.Facts})
	}
	m.feed.End()
	for len(m.tables.active) > 0 {
		<-m.posted.Ready()
		m.runPosted()
	}
	m.publish()
}

// committingFiles reports whether a table is making its files visible.
func (t *tableRuns) committingFiles() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.ContainsFunc(t.active, func(active *tableRun) bool { return active.run.CommittingFiles() })
}
