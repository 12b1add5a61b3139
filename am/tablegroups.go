package am

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/am/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// The linked tables of a sync commit together. Each waits with its staged changes until no other table of the run has
// work left. Only then are all links known, because a new table learns of its children from their plans. The master of
// the run applies one group after the other, and lets the tables complete their commits.
//
// A transaction of the source may have changed any tables of a log. So their groups share one transaction of the target.

// tableGroups has the tables that wait for their groups. Only the loop uses the lists.
type tableGroups struct {
	staged     []*stagedTable
	decided    []*stagedTable // their groups have ended; a few at a time go on, because each needs a connection
	isApplying bool
	idle       []waitingTable // the tables that the log has not changed
	hasGrown   bool           // idle tables have got runs after all

	// stopped ends with the run. It also ends a transaction that waits for a lock.
	stopped context.Context
	stop    context.CancelFunc
	// writers is locked while groups are applied, because they use the writers of the waiting tables.
	writers sync.Mutex
}

// stagedTable is a table that waits for its group.
type stagedTable struct {
	master  *Master
	ties    plugins.Ties
	hasLeft bool // guarded by tableGroups.writers
	outcome error
	goesOn  chan struct{}
}

// followsLog reports whether the table commits with the others that get their changes from the same window.
func (t *stagedTable) followsLog() bool {
	return t.master.plan.IsByLog && t.master.loan != nil && t.ties.Database != ""
}

// waits reports whether the table may have to commit with others.
func (t *stagedTable) waits() bool { return len(t.ties.Names) > 0 || t.followsLog() }

var errGroupStopped = &plugins.Error{Class: plugins.Fatal, Reason: job.ReasonKilled,
	Err: errors.New("the run has ended while the table waited for its linked tables")}

// commitWithGroup precedes the operation that applies the changes of a sync.
func (m *Master) commitWithGroup(ctx context.Context, op plugins.Op) error {
	target, ok := plugins.As[plugins.GroupCommitter](m.committer)
	if !ok {
		return nil
	}
	table := &stagedTable{master: m, goesOn: make(chan struct{})}
	err := retry.Insist(ctx, m.o.Log, linkDeadline, "stage the changes", func(ctx context.Context) (err error) {
		table.ties, err = target.Ties(ctx)
		if err != nil || !table.waits() {
			return err
		}
		return target.Stage(ctx, op)
	})
	switch {
	case err != nil || !table.waits():
		return err
	case m.loan == nil:
		return m.applyGroup(ctx, []*stagedTable{table}, false)
	}
	return m.loan.lender.awaitGroup(ctx, table)
}

// awaitGroup returns the outcome of a table's group. It runs in the goroutine of that table.
func (m *Master) awaitGroup(ctx context.Context, table *stagedTable) error {
	g := &m.tables.groups
	m.calls.put(func(context.Context) { g.staged = append(g.staged, table) })
	select {
	case <-table.goesOn:
		return table.outcome
	case <-g.stopped.Done():
	case <-ctx.Done():
	}
	g.writers.Lock()
	defer g.writers.Unlock()
	table.hasLeft = true
	return errGroupStopped
}

// forget removes a table that has ended.
func (g *tableGroups) forget(master *Master) {
	isIt := func(table *stagedTable) bool { return table.master == master }
	g.staged = slices.DeleteFunc(g.staged, isIt)
	g.decided = slices.DeleteFunc(g.decided, isIt)
}

// working returns the number of active tables that do not wait for a group.
func (t *tableRuns) working() int {
	return len(t.active) - len(t.groups.staged) - len(t.groups.decided)
}

// advanceGroups lets decided tables go on until most tables work. If none has work left, it applies the groups.
func (m *Master) advanceGroups(most int) {
	t := m.tables
	g := &t.groups
	for len(g.decided) > 0 && t.working() < most {
		close(g.decided[0].goesOn)
		g.decided = g.decided[1:]
	}
	if g.isApplying || len(g.staged) == 0 || t.working() > 0 || len(t.waiting) > 0 && t.halted == "" {
		return
	}
	g.isApplying = true
	staged, failed, mayGrow := slices.Clone(g.staged), t.failedTables(), len(t.idleOutsideStream()) > 0 && t.halted == ""
	m.startStep(func() {
		m.applyGroups(g.stopped, staged, failed, mayGrow)
		m.calls.put(func(context.Context) { t.groupsEnded(staged) })
	}, cannotContinue)
}

// failedTable is a table whose changes will not be staged.
type failedTable struct {
	job.Table
	reason plugins.Reason
}

// failedTables also returns the tables that have not begun, because the run has halted.
func (t *tableRuns) failedTables() (failed []failedTable) {
	for i, result := range t.summary.tables {
		if result.State != job.StateSucceeded && result.State != job.StateAccepted {
			failed = append(failed, failedTable{t.list.Tables[i], result.Reason})
		}
	}
	for _, w := range t.waiting {
		failed = append(failed, failedTable{t.list.Tables[w.index], failed[0].reason})
	}
	return failed
}

// groupsEnded takes the outcomes of applyGroups. An incomplete group waits on, and the idle tables get runs.
func (t *tableRuns) groupsEnded(applied []*stagedTable) {
	g := &t.groups
	g.isApplying = false
	g.staged = slices.DeleteFunc(g.staged, func(table *stagedTable) bool {
		isDecided := slices.Contains(applied, table) && !errors.Is(table.outcome, plugins.ErrGroupIncomplete)
		if isDecided {
			g.decided = append(g.decided, table)
		}
		return isDecided
	})
	if len(g.staged) == 0 {
		return
	}
	idle := t.idleOutsideStream()
	for _, w := range idle {
		t.summary.takeBackIdle(w.index)
	}
	t.waiting = append(t.waiting, idle...)
	g.idle, g.hasGrown = nil, true
}

// idleOutsideStream returns the idle tables that are still at the end of the window.
func (t *tableRuns) idleOutsideStream() []waitingTable {
	return slices.DeleteFunc(slices.Clone(t.groups.idle), func(w waitingTable) bool { return t.stream.hasMoved[t.list.Tables[w.index].Name] })
}

// applyGroups sets the outcome of each staged table.
func (m *Master) applyGroups(ctx context.Context, staged []*stagedTable, failed []failedTable, mayGrow bool) {
	m.tables.groups.writers.Lock()
	defer m.tables.groups.writers.Unlock()
	slices.SortFunc(staged, func(a, b *stagedTable) int {
		return strings.Compare(a.master.o.Spec.TableName(), b.master.o.Spec.TableName())
	})
	blocked, err := m.blockedTies(ctx, failed)
	var free [][]*stagedTable
	for _, group := range tables.Groups(staged, func(table *stagedTable) []string { return table.ties.Names }) {
		obstacle := cmp.Or(err, obstacleOf(group, blocked))
		if obstacle == nil {
			free = append(free, group)
			continue
		}
		for _, table := range group {
			table.outcome = obstacle
			if table.ties.IsNew {
				table.outcome = nil
			}
		}
	}
	for _, joined := range tables.Groups(free, databaseOfLog) {
		m.applyJoined(ctx, joined, mayGrow)
	}
}

// databaseOfLog ties the groups that have changes of the log.
func databaseOfLog(group []*stagedTable) []string {
	if !slices.ContainsFunc(group, (*stagedTable).followsLog) {
		return nil
	}
	return []string{group[0].ties.Database}
}

// applyJoined applies groups in one transaction. If the target refuses that, each gets its own, so one cannot stop the others.
func (m *Master) applyJoined(ctx context.Context, groups [][]*stagedTable, mayGrow bool) {
	if len(groups) > 1 {
		all := slices.Concat(groups...)
		err := m.applyTogether(ctx, all, mayGrow)
		isRefused := err != nil && ctx.Err() == nil && !errors.Is(err, plugins.ErrGroupIncomplete) &&
			!slices.Contains([]plugins.Reason{plugins.ReasonUnreachable, plugins.ReasonTimeout, plugins.ReasonFenced}, plugins.ReasonOf(err))
		if !isRefused {
			setOutcome(all, err)
			return
		}
		m.o.Log.Warn("the tables cannot commit together, so readers may see a part of a transaction: "+err.Error(), "subject", "writer")
	}
	for _, group := range groups {
		var outcome error // a table without ties applies its own changes
		if len(group[0].ties.Names) > 0 {
			outcome = m.applyGroup(ctx, group, mayGrow)
		}
		setOutcome(group, outcome)
	}
}

func setOutcome(group []*stagedTable, outcome error) {
	for _, table := range group {
		table.outcome = outcome
	}
}

// obstacleOf returns why a group must keep its old rows; nil if nothing stops it.
func obstacleOf(group []*stagedTable, blocked map[string]failedTable) error {
	for _, table := range group {
		if table.hasLeft {
			return errGroupStopped
		}
		for _, tie := range table.ties.Names {
			if failed, ok := blocked[tie]; ok {
				return &plugins.Error{Class: plugins.Fatal, Reason: failed.reason, Hint: "correct that table, and sync again",
					Err: fmt.Errorf("the table keeps its old rows, because foreign keys link it to %s, which has not succeeded", failed.Name)}
			}
		}
	}
	return nil
}

// blockedTies returns the ties of the failed tables.
func (m *Master) blockedTies(ctx context.Context, failed []failedTable) (map[string]failedTable, error) {
	blocked := map[string]failedTable{}
	for _, table := range failed {
		ties, err := m.tiesOf(ctx, table.Table)
		if err != nil && (plugins.ClassOf(err) == plugins.Transient || plugins.ReasonOf(err) == plugins.ReasonAuth) {
			return nil, err
		}
		// After any other error the table has no usable target, so nothing is tied to it.
		for _, tie := range ties.Names {
			blocked[tie] = table
		}
	}
	return blocked, nil
}

func (m *Master) tiesOf(ctx context.Context, table job.Table) (ties plugins.Ties, err error) {
	spec, err := m.o.Spec.ForTable(table)
	if err != nil {
		return ties, err
	}
	writer, err := spec.NewWriter(m.o.Registry, m.o.Run, nil, m.o.Log)
	if err != nil {
		return ties, err
	}
	defer job.Close("writer", writer, &err)
	if target, ok := plugins.As[plugins.GroupCommitter](writer); ok {
		err = retry.Call(ctx, planDeadline, "look up the foreign keys of the target", func(ctx context.Context) (err error) {
			ties, err = target.Ties(ctx)
			return err
		})
	}
	return ties, err
}

// applyTogether applies the changes of some tables in one transaction.
func (m *Master) applyTogether(ctx context.Context, members []*stagedTable, mayGrow bool) error {
	source := new(groupSource)
	group := plugins.Group{Source: source, MayGrow: mayGrow}
	for _, table := range members {
		source.tables = append(source.tables, table.master)
		group.Members = append(group.Members, table.master.committer)
	}
	group.LaterKeys = m.laterKeysOf(members, source, mayGrow)
	target, _ := plugins.As[plugins.GroupCommitter](group.Members[0]) // it has staged its table
	return retry.Insist(ctx, m.o.Log, linkDeadline, "apply the changes of linked tables", func(ctx context.Context) (err error) {
		defer job.Close("reader", source, &err)
		if err := m.confirmCurrent(ctx); err != nil {
			return err
		}
		return target.ApplyTogether(ctx, group)
	})
}

// applyGroup applies the changes of tables that foreign keys link.
func (m *Master) applyGroup(ctx context.Context, members []*stagedTable, mayGrow bool) error {
	err := m.applyTogether(ctx, members, mayGrow)
	if err == nil || errors.Is(err, plugins.ErrGroupIncomplete) {
		return err
	}
	// The next sync must read the rows that this one has left out. One member does that for each list of records.
	isDone := map[string]bool{}
	for _, table := range members {
		run := table.master.syncRun
		if !run.ReadsOnlyChanges() {
			continue
		}
		if list, _ := run.RecordPlace(); !isDone[list] {
			isDone[list] = true
			err = run.LinksFailed(ctx, err)
		}
	}
	return err
}
