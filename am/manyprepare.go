package am

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/internal/tablerun"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// findTables loads or makes the list of tables, and finds those that have not succeeded.
func (l *manyTables) findTables(ctx context.Context) (_ *tableList, err error) {
	if err := l.m.journal.Compact(ctx); err != nil {
		return nil, err
	}
	t := new(tableList)
	if t.list, err = l.loadTables(ctx); err != nil {
		return nil, err
	}
	if err := l.m.admit(ctx, t.list.Tables); err != nil {
		return nil, err
	}
	shared, err := l.m.journal.ShareWithTables(ctx)
	if err != nil {
		return nil, err
	}
	l.shared.Store(shared)
	l.chooseRecordingTable(t.list.Tables)
	l.writerOf = l.m.o.Spec.WritersBySource(l.m.o.Registry, t.list.Tables)
	if err := l.findUnfinished(ctx, t); err != nil {
		return nil, err
	}
	if err := l.vanished.retire(ctx, t.list.Tables); err != nil {
		return nil, err
	}
	return t, l.beginObjects(ctx, t.list.Tables)
}

func (l *manyTables) tablesOfFeed(t *tableList) []job.Table {
	if copier := l.objects.Load(); copier != nil {
		return copier.MarkRedefined(t.list.Tables)
	}
	return t.list.Tables
}

// arrange begins the snapshot of all tables, and orders them by their foreign keys.
func (l *manyTables) arrange(ctx context.Context, t *tableList) error {
	if l.m.feed.IsSync() && len(t.waiting) > 0 { // the log range may have a member that an enum has got meanwhile
		if err := l.copyObjects(ctx, sqlschema.BeforeRows); err != nil {
			return err
		}
	}
	if !l.m.feed.IsSync() {
		l.kept = tablerun.LoadKeptPlans(ctx, l.m.o.Root, l.m.o.Spec, t.list.Tables)
	}
	if len(t.waiting) < len(t.list.Tables) || l.m.stored.Prepared && l.m.o.Spec.Setting.Subset != nil { // a subset has chosen its keys
		l.snapshot.noteEarlierReads()
	}
	if err := l.prepareConsistency(ctx, t, l.m.stored); err != nil {
		return err
	}
	return t.orderByForeignKeys(ctx, l.catalog)
}

// loadTables returns the stored list, or makes and stores it.
func (l *manyTables) loadTables(ctx context.Context) (*checkpoint.TableList, error) {
	list, err := l.m.folder.Tables(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		list, err = l.listTables(ctx)
	} else if err == nil {
		err = l.refuseEmptySource(ctx, list.Tables)
	}
	if err != nil {
		return nil, err
	}
	for _, t := range list.Tables {
		if doubt, exists := list.Doubts[t.Name]; exists {
			l.m.o.Log.Warn(doubt.Text, "subject", doubt.Key, "hint", doubt.Advice)
		}
	}
	if len(list.New) > 0 {
		l.m.o.Log.Warn(fmt.Sprintf("the job's previous run did not have %s: %s", phrase.Plural(len(list.New), "table"), someNames(list.New)), "subject", "tables")
	}
	l.lacking = newLackingTables(l.m.o.Spec, list, l.m.o.Log)
	return list, l.m.o.Root.PutKnownTables(ctx, l.m.o.Spec.SeriesName(), tables.KnownNames(list))
}

func (l *manyTables) listTables(ctx context.Context) (*checkpoint.TableList, error) {
	var list *checkpoint.TableList
	err := retry.Insist(ctx, l.m.o.Log, step.PlanDeadline, "list tables", func(ctx context.Context) (err error) {
		list, err = tables.ListForRun(ctx, l.catalog, l.m.o.Root)
		return err
	})
	if err != nil {
		return nil, err
	}
	if err := l.refuseEmptySource(ctx, list.Tables); err != nil { // the next try makes a new list
		return nil, err
	}
	if err := l.refuseFirstDataOnly(ctx, list.Tables); err != nil {
		return nil, err
	}
	if err := l.refuseHalfReplacement(ctx, list.Tables); err != nil {
		return nil, err
	}
	if err := l.refuseSecondAppend(ctx, list.Tables); err != nil {
		return nil, err
	}
	if err = l.m.folder.PutTables(ctx, list); errors.Is(err, fs.ErrExist) {
		return l.m.folder.Tables(ctx)
	}
	return list, err
}

// The numbers of results that are read at the same time. A request to an object store may take 100 ms.
const (
	resultReaders       = 64
	objectResultReaders = 500
)

// findUnfinished adds the tables that have succeeded to the summary, and makes all others wait.
func (l *manyTables) findUnfinished(ctx context.Context, t *tableList) error {
	begun, err := l.m.folder.TableRuns(ctx, l.m.o.Run)
	if err != nil {
		return err
	}
	slices.Sort(begun)
	t.summary = newTableSummary(l.m.o.Run, t.list.Tables)
	readers := resultReaders
	if l.m.folder.IsOnObjectStore() {
		readers = objectResultReaders
	}
	var mu sync.Mutex
	err = parallel.Each(ctx, readers, t.list.Tables, func(ctx context.Context, i int, _ job.Table) error {
		run := t.summary.tables[i].RunID
		result, err := (*job.Result)(nil), fs.ErrNotExist
		if _, found := slices.BinarySearch(begun, run); found {
			result, err = l.m.folder.Table(run).Result(ctx)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, checkpoint.ErrCorrupt) { // the table reports its damage
			return err
		}
		mu.Lock()
		defer mu.Unlock()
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
func (l *manyTables) prepareConsistency(ctx context.Context, t *tableList, state *checkpoint.State) error {
	m := l.m
	setting := m.o.Spec.Setting
	if setting.Consistency != plugins.ConsistencySnapshot || len(t.waiting) == 0 || setting.Channel == 0 {
		m.post(func() { m.snap.begin(state, 0, true) })
		return m.journal.Append(ctx, checkpoint.Record{Prepared: true})
	}
	i := slices.IndexFunc(t.waiting, func(w waitingTable) bool { return t.list.Tables[w.index].Refusal == "" })
	table := t.list.Tables[t.waiting[max(i, 0)].index]
	if state.Snapshot == nil || state.Snapshot.Degraded == "" {
		l.planIncrements(ctx, t, state.Snapshot != nil)
	}
	m.post(func() {
		m.tables.minSlots = setting.Channel // later slots could not join the snapshot
		m.snap.joinWith = &umbilical.Table{Run: m.o.Run, Table: table, Plan: new(job.Plan)}
		m.snap.newReader = func() (plugins.Reader, error) {
			spec, err := m.o.Spec.ForTable(table)
			if err != nil {
				return nil, err
			}
			return spec.NewReader(m.o.Registry, m.o.Run, nil, m.o.Log)
		}
		m.snap.begin(state, setting.Channel, state.Prepared || state.Snapshot != nil)
	})
	return context.Cause(ctx)
}

// planIncrements plans the incremental tables before the snapshot is taken. A later plan would end the increment at
// a row that the snapshot does not have.
func (l *manyTables) planIncrements(ctx context.Context, t *tableList, isTaken bool) {
	var g errgroup.Group
	g.SetLimit(tablesAhead)
	for i := range t.waiting {
		w := &t.waiting[i]
		g.Go(func() error {
			var err error
			if !isTaken {
				err = l.planIncrement(ctx, t.list.Tables[w.index])
			}
			w.unplanned = cmp.Or(err, error(errPlannedLate))
			return nil
		})
	}
	_ = g.Wait() // each table reports its own error
}

// planIncrement stores the plan of one table, if it is incremental or synced by a column.
func (l *manyTables) planIncrement(ctx context.Context, table job.Table) (err error) {
	t := new(tableRun)
	if err := l.m.newRun(t, table); err != nil {
		return err
	}
	reader, err := t.run.NewReader(nil)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	source := abilities.OfReader(reader).IncrementalReader
	settings := plan.RecentSettings(t.run.Spec, t.run.Registry)
	if source == nil || source.Grows() == "" && !settings.HasColumn() {
		return nil
	}
	if err := l.createFolder(ctx, t); err != nil {
		return err
	}
	journal, state, err := checkpoint.Open(ctx, t.run.Folder, l.m.o.Owner)
	if err != nil {
		return err
	}
	defer job.Close("journal", journal, &err)
	return t.run.StorePlan(ctx, journal, state)
}

// errPlannedLate keeps an incremental table from moving its position past rows that the snapshot does not have.
var errPlannedLate = (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSnapshotLost, Op: "make plan",
	Err: errors.New("the snapshot of the run is older than the end of this table's increment would be")}).
	WithAdvice(remedy.Hint("%s reads the table as it is now", remedy.Consistency.To("split").Of(remedy.AnyRun)))
