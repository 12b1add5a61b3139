package am

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/tables"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// prepareTables loads or makes the list of tables, and finds those that have not succeeded. It is prepare for a run
// with many tables.
func (m *Master) prepareTables(ctx context.Context, state *checkpoint.State) {
	t := &tableRuns{}
	err := m.journal.Compact(ctx)
	if err == nil {
		t.list, err = m.loadTables(ctx)
	}
	if err == nil {
		m.tables.writerOf = m.o.Spec.WritersBySource(m.o.Registry, t.list.Tables)
		err = m.findUnfinished(ctx, t)
	}
	if err == nil {
		err = m.retireVanished(ctx, t.list.Tables)
	}
	if err == nil {
		m.calls.put(func(context.Context) { m.tables.prepared = &tableRuns{list: t.list, summary: t.summary} })
		err = m.openWindow(ctx, t.list.Tables)
	}
	if err == nil {
		m.skipIdle(t)
		err = m.prepareConsistency(ctx, t, state)
	}
	if err == nil {
		err = m.orderTables(ctx, t)
	}
	if err != nil {
		m.events.put(sched.CannotContinue{Failure: failureOf(err)})
		return
	}
	m.calls.put(func(ctx context.Context) {
		m.tables.waiting, m.tables.order = t.waiting, t.order
		m.beginTables(ctx)
		m.countIdle(t.groups.idle)
		m.tables.isPreparing = false
	})
}

// beginTables lets the slots work. The stream needs that before the tables are prepared.
func (m *Master) beginTables(ctx context.Context) {
	t := m.tables
	if t.list != nil {
		return
	}
	t.list, t.summary, t.isPreparing = t.prepared.list, t.prepared.summary, true
	t.workload = sched.Workload{Open: len(t.waiting) + len(t.order.held), IsUnfinished: true}
	m.runCoordinatorCalls(ctx)
	m.step(ctx, t.workload)
	m.step(ctx, sched.Planned{})
}

// loadTables returns the stored list, or makes and stores it.
func (m *Master) loadTables(ctx context.Context) (*checkpoint.TableList, error) {
	list, err := m.folder.Tables(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		list, err = m.listTables(ctx)
	}
	if err != nil {
		return nil, err
	}
	if len(list.New) > 0 {
		m.o.Log.Warn(fmt.Sprintf("the job's previous run did not have %s: %s", phrase.Plural(len(list.New), "table"), someNames(list.New)), "subject", "tables")
	}
	if len(list.Vanished) > 0 && !m.o.Spec.Setting.Prune {
		m.o.Log.Warn(fmt.Sprintf("this run lacks %s of the job's previous run: %s", phrase.Plural(len(list.Vanished), "table"), someNames(list.Vanished)),
			"subject", "tables", "hint", "their targets keep their rows")
	}
	return list, m.o.Root.PutKnownTables(ctx, m.o.Spec.SeriesName(), tables.KnownNames(list))
}

func (m *Master) listTables(ctx context.Context) (*checkpoint.TableList, error) {
	var list *checkpoint.TableList
	o := tables.Options(m.catalogueOptions())
	err := retry.Insist(ctx, m.o.Log, planDeadline, "list tables", func(ctx context.Context) error {
		found, err := tables.List(ctx, o)
		if err == nil {
			list, err = tables.Guarded(ctx, o, m.o.Root, found)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if err = m.folder.PutTables(ctx, list); errors.Is(err, fs.ErrExist) {
		return m.folder.Tables(ctx)
	}
	return list, err
}

// The numbers of results that are read at the same time. A request to an object store may take 100 ms.
const (
	resultReaders       = 64
	objectResultReaders = 500
)

// findUnfinished adds the tables that have succeeded to the summary, and makes all others wait.
func (m *Master) findUnfinished(ctx context.Context, t *tableRuns) error {
	begun, err := m.folder.TableRuns(ctx, m.o.Run)
	if err != nil {
		return err
	}
	slices.Sort(begun)
	t.summary = newTableSummary(m.o.Run, t.list.Tables)
	readers := resultReaders
	if m.folder.IsOnObjectStore() {
		readers = objectResultReaders
	}
	err = parallel.Each(ctx, readers, t.list.Tables, func(ctx context.Context, i int, _ job.Table) error {
		run := t.summary.tables[i].RunID
		result, err := (*job.Result)(nil), fs.ErrNotExist
		if _, found := slices.BinarySearch(begun, run); found {
			result, err = m.folder.Table(run).Result(ctx)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, checkpoint.ErrCorrupt) { // the table reports its damage
			return err
		}
		t.mu.Lock()
		defer t.mu.Unlock()
		if err == nil && result.State == job.StateSucceeded {
			t.summary.add(i, result)
		} else {
			t.waiting = append(t.waiting, waitingTable{index: i, hasFailed: !errors.Is(err, fs.ErrNotExist)})
		}
		return nil
	})
	slices.SortFunc(t.waiting, func(a, b waitingTable) int {
		return cmp.Or(cmp.Compare(t.summary.weights[b.index], t.summary.weights[a.index]), a.index-b.index)
	})
	return err
}

// prepareConsistency begins the snapshot of all tables. Without one, the journal notes that rows may be read.
func (m *Master) prepareConsistency(ctx context.Context, t *tableRuns, state *checkpoint.State) error {
	setting := m.o.Spec.Setting
	slots := min(len(t.waiting), 1) * setting.Channel
	if setting.Consistency != plugins.ConsistencySnapshot || slots == 0 {
		m.beginSnapshot(state, 0, true)
		return m.journal.Append(ctx, checkpoint.Record{Prepared: true})
	}
	i := slices.IndexFunc(t.waiting, func(w waitingTable) bool { return t.list.Tables[w.index].Refusal == "" })
	m.snap.table = &t.list.Tables[t.waiting[max(i, 0)].index]
	if state.Snapshot == nil || state.Snapshot.Degraded == "" {
		m.planIncrements(ctx, t, state.Snapshot != nil)
	}
	m.beginSnapshot(state, slots, state.Prepared || state.Snapshot != nil)
	return context.Cause(ctx)
}

// planIncrements plans the incremental tables before the snapshot is taken. A later plan would end the increment at
// a row that the snapshot does not have.
func (m *Master) planIncrements(ctx context.Context, t *tableRuns, isTaken bool) {
	var g errgroup.Group
	g.SetLimit(tablesAhead)
	for i := range t.waiting {
		w := &t.waiting[i]
		g.Go(func() error {
			var err error
			if !isTaken {
				err = m.planIncrement(ctx, t.list.Tables[w.index])
			}
			w.unplanned = cmp.Or(err, error(errPlannedLate))
			return nil
		})
	}
	_ = g.Wait() // each table reports its own error
}

// planIncrement stores the plan of one table, if it is incremental or synced by a column.
func (m *Master) planIncrement(ctx context.Context, table job.Table) (err error) {
	one, err := m.tableMaster(table, &loan{lender: m})
	if err != nil {
		return err
	}
	reader, err := one.newReader()
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	source, ok := plugins.As[plugins.IncrementalReader](reader)
	settings := plan.RecentSettings(one.o.Spec, one.o.Registry)
	if !ok || source.Grows() == "" && !settings.HasColumn() {
		return nil
	}
	if err := one.createTableFolder(ctx, false); err != nil {
		return err
	}
	journal, state, err := checkpoint.Open(ctx, one.folder, m.o.Owner)
	if err != nil {
		return err
	}
	defer job.Close("journal", journal, &err)
	planning, cancel := context.WithCancel(ctx)
	err = one.loadPlan(planning, state)
	cancel()
	one.goroutines.Wait()
	one.releasePosition(ctx)
	return err
}
