package am

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/internal/tablerun"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/plugins"
)

// manyTables is the layout of a job with many tables. Each table has its own run id, folder, journal and result. The
// parent run has the list of the tables, the snapshot, the log range, and the sum of their results.
type manyTables struct {
	m        *Master
	catalog  tables.Options
	vanished vanishedTables
	snapshot *runSnapshot
	// lacking is set when the tables are known.
	lacking *lackingTables
	// objects is set when the tables are known, if the job copies the schema.
	objects atomic.Pointer[schemacopy.Copier]
	// writerOf is plugins.Setup.WriterOf. It is set before the first table is planned.
	writerOf func(schema, table string) plugins.Config
	// recordingTable names the table whose ledger records the success of the run; "" if no later run asks for that.
	recordingTable string
	// isUnchanged has the tables that have needed no slot. No foreign key begins or ends at them.
	isUnchanged map[string]bool
	// kept is set before the first table is planned. It is nil if the job keeps no plans.
	kept *tablerun.KeptPlans
	// shared is set before the first table is planned. It is nil if each table keeps its own files.
	shared atomic.Pointer[checkpoint.SharedJournal]
	// isDropped has the tables that the source has lost during the run. searching has a value while one of them uses vanished.
	isDropped map[string]bool
	searching chan struct{}
}

// maxFenced is how often a table starts again because a replaced master has claimed its folder.
const maxFenced = 3

func (l *manyTables) beginning() string {
	t := &l.m.tables
	return fmt.Sprintf("generation %d has %d of %d tables to move", l.m.generation, len(t.waiting)+len(t.order.held), len(t.list.Tables))
}

func (l *manyTables) tableOf(table job.Table) (tablerun.Table, error) {
	o := &l.m.o
	spec, err := o.Spec.ForTable(table)
	if err != nil {
		return tablerun.Table{}, err
	}
	spec.WriterOf = l.writerOf
	id := job.TableRun(o.Run, table.Name)
	return tablerun.Table{ID: id, Folder: l.shared.Load().For(o.Root.Run(id)), Root: o.Root.Of(spec), Spec: spec, Registry: o.Registry,
		Log: o.Log.With("table", table.Name)}, nil
}

func (l *manyTables) configure(t *tableRun, o *tablerun.Options) {
	t.warnings, t.tracker = new(job.Warnings), tracker.New(tracker.Snapshot{}, time.Now())
	o.Table.Log = slog.New(slog.NewMultiHandler(o.Table.Log.Handler(), t.warnings.Handler()))
	o.Table.Spec.NextTargets = t.nextTargets
	o.ComparesSmall, o.Kept = true, l.kept
	o.HasRunSucceeded = l.hasSucceeded
	o.FirstTable = l.recordingTable
	l.lacking.configure(o)
}

func (l *manyTables) runTable(ctx context.Context, t *tableRun) (_ *job.Result, err error) {
	m, run := l.m, t.run
	m.timeline.noteTable(run.Spec.TableName(), nil)
	if t.replans > 0 { // the source has changed, and the table may need a new type
		if err := l.copyObjects(ctx, sqlschema.BeforeRows); err != nil {
			return nil, err
		}
	}
	if err := l.createFolder(ctx, t); err != nil {
		return nil, err
	}
	journal, state, err := step.OpenJournal(ctx, run.Folder, m.o.Owner)
	if err != nil {
		return m.storeOpenError(ctx, run.Table, err)
	}
	writing, stop := context.WithCancel(ctx)
	var writer sync.WaitGroup
	writer.Go(func() { journal.WriteQueued(writing, run.Spec.Setting.Channel, tableHost{host{m}, t}.Send) })
	final, mustReplan := m.drive(ctx, t, journal, state)
	stop()
	writer.Wait()

	result, isStored := (*job.Result)(nil), false
	switch err = replacedError(run.ID, final); {
	case mustReplan:
		err = errReplan
	case l.wasDropped(ctx, t, final):
		err = errDropped
	case err == nil:
		result = run.Result(final)
		result.Warnings = t.warnings.List()
		t.achieved.addTo(result)
		result.Spell(run.Spec.FrontEnd())
		if isStored, err = journal.StoreResult(ctx, run.Spec, run.Log, result); err != nil {
			result = nil
		} else if result.State == job.StateSucceeded && len(result.Warnings) == 0 {
			run.KeepPlan(ctx)
		}
	}
	closing := run.Close(ctx, isStored && result.State == job.StateSucceeded, final.Failure.Reason == plugins.ReasonFenced)
	return result, errors.Join(err, closing, journal.Close())
}

// createFolder prepares the run folder of a table, unless the master has been replaced.
func (l *manyTables) createFolder(ctx context.Context, t *tableRun) error {
	if err := l.m.confirmCurrent(ctx); err != nil {
		return err
	}
	if err := t.run.Folder.CreateForTable(ctx, t.run.Spec.Table); err != nil || !t.hasFailed {
		return err
	}
	return t.run.Folder.RemoveFailure(ctx)
}

func (l *manyTables) planned(*tableRun, *sched.Planned) sched.Planned { return sched.Planned{} }

func (l *manyTables) assigned(t *tableRun) *umbilical.Table {
	return &umbilical.Table{Run: t.run.ID, Table: *t.run.Spec.Table, Plan: t.run.Plan()}
}

func (l *manyTables) follow(t *tableRun, eventOrEffect any) {
	if _, ok := eventOrEffect.(sched.Adopt); ok {
		t.run.Log.Info(t.run.Beginning())
	}
}

func (l *manyTables) commitTogether(ctx context.Context, target *tablerun.Target, op plugins.Op) error {
	return l.m.groups.Await(ctx, target, op)
}

// stopOf kills the tables, because the cause is not theirs. So those that commit complete that, unless the master was
// replaced or interrupted.
func (l *manyTables) stopOf(ev sched.Event) sched.Event {
	switch ev := ev.(type) {
	case sched.Kill:
		return sched.Kill{Grace: ev.Grace, Reason: job.ReasonKilled, Cause: ev.Cause}
	case sched.CannotContinue:
		if why := ev.Failure; why.Reason != plugins.ReasonFenced && why.Reason != job.ReasonKilled {
			return sched.Kill{Reason: job.ReasonKilled, Cause: why.Cause}
		}
	}
	return ev
}

func (l *manyTables) tableEnded(t *tableRun, result *job.Result, err error) {
	m, runs := l.m, &l.m.tables
	name := runs.list.Tables[t.index].Name
	switch {
	case errors.Is(err, errDropped): // its folder gets no result, so a resumed run looks for it again
		result, l.isDropped[name] = &job.Result{State: job.StateSucceeded, Changes: new(plugins.Changes)}, true
	case result == nil && step.FailureOf(err).Reason == plugins.ReasonFenced && t.fenced < maxFenced:
		t.fenced++
		runs.waiting = slices.Insert(runs.waiting, 0, t.waitingTable)
		return
	case result == nil:
		why := step.FailureOf(err)
		if why.Reason == plugins.ReasonFenced { // that would end the whole run without a result
			why.Reason = job.ReasonRunning
		}
		result = m.parent.NewResult(m.self(), m.start, sched.Finish{State: job.StateFailed, Failure: why})
	case err != nil:
		m.o.Log.Warn("end of a table", "table", name, "err", err)
	}
	runs.summary.add(t.index, result)
	m.feed.NoteEnded(name, result.State)
	m.feed.NoteRun(name, result, result.SyncWay)
	if result.State == job.StateSucceeded {
		l.isUnchanged[name] = t.run.IsUnchanged()
		runs.waiting = slices.Insert(runs.waiting, 0, runs.order.release(t.index)...)
	}
	m.timeline.noteTable(name, result)
	if m.o.Observer != nil {
		m.o.Observer.TableEnded(runs.summary.tables[t.index])
	}
	m.o.Log.Info("table ended", "table", name, "state", result.State, "rows", result.RowsWritten, "err", result.Cause)
	switch {
	case result.State != job.StateFailed || runs.halted != "":
	case result.Reason == plugins.ReasonUnreachable, result.Reason == plugins.ReasonAuth: // each table would wait, or lock the account
		runs.halted = "they need the same server and login"
	case m.o.Spec.Setting.OnTableError == job.StopTables:
		runs.halted = "onTableError is stop"
	}
}

func (l *manyTables) close(ctx context.Context, _, isReplaced bool) error {
	l.snapshot.release()
	_ = l.m.o.Spec.Pool.Close() // its connections are idle
	l.shared.Load().Close()
	if l.kept == nil || isReplaced {
		return nil
	}
	ctx, cancel := step.ShutdownContext(ctx, l.m.o.Spec)
	defer cancel()
	if err := l.kept.Store(ctx); err != nil {
		l.m.o.Log.Info("the next sync plans its tables again", "err", err)
	}
	return nil
}
