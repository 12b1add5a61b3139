package am

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/internal/feed/loghistory"
	"github.com/weft-hadoop/weft/am/internal/feed/logsync"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// captureDeadline is long, because the log may have the changes of many days.
const captureDeadline = 24 * time.Hour

// logFollower is the part of a sync by log, or of a history, that all tables of a run share.
type logFollower interface {
	Capture(ctx context.Context) (*changelog.Window, error)
	Finish(ctx context.Context, w *changelog.Window) error
	Retention(ctx context.Context) (cdc.Retention, error)
}

// openWindow loads or captures the part of the source's log that the run applies. The master of a table uses that of its lender.
func (m *Master) openWindow(ctx context.Context, tables []job.Table) (err error) {
	if m.loan != nil {
		return nil
	}
	history, err := loghistory.New(loghistory.Options{Spec: m.o.Spec, Tables: tables, Run: m.o.Run, Root: m.o.Root, Registry: m.o.Registry, Log: m.o.Log})
	if err != nil {
		return err
	}
	if history != nil {
		return m.openHistory(ctx, history)
	}
	o := logsync.Options{Spec: m.o.Spec, Tables: tables, Run: m.o.Run, Registry: m.o.Registry, Log: m.o.Log}
	if m.tables != nil {
		o.RunStream = m.runStream
	}
	if m.tables != nil && m.o.Following != nil {
		o.Rounds = m.o.Following.rounds
	}
	if sync := logsync.New(o); sync != nil {
		return m.openSync(ctx, sync)
	}
	return nil
}

// openSync lets the stream go on first, because the other tables may have to wait for transactions of the source.
func (m *Master) openSync(ctx context.Context, sync *logsync.Sync) error {
	if m.tables != nil {
		m.calls.put(func(context.Context) { m.tables.followsLog = true })
	}
	if err := m.loadWindow(ctx, sync); err != nil {
		return err
	}
	if sync.GoesOn(m.window) {
		due := make(chan struct{})
		m.calls.put(func(ctx context.Context) {
			m.tables.stream.isBeside, m.tables.stream.due, m.tables.wentOn = true, due, true
			m.beginTables(ctx)
		})
		m.startStep(func() {
			sync.GoOn(ctx, m.window, due)
			m.calls.put(func(context.Context) { m.tables.stream.isBeside = false })
		}, cannotContinue)
	}
	return retry.Insist(ctx, m.o.Log, captureDeadline, "read the log of the source", func(ctx context.Context) error {
		return sync.AwaitVisible(ctx, m.window)
	})
}

// openHistory holds the position of a history until the run ends.
func (m *Master) openHistory(ctx context.Context, history *loghistory.History) error {
	if err := m.holdPosition(ctx, history.SourceKey(), nil); err != nil {
		return err
	}
	if err := m.loadWindow(ctx, history); err != nil {
		return err
	}
	return history.Claim(ctx, m.window)
}

func (m *Master) loadWindow(ctx context.Context, follower logFollower) (err error) {
	m.follower = follower
	if m.window, err = m.folder.Window(ctx); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	err = retry.Insist(ctx, m.o.Log, captureDeadline, "read the log of the source", func(ctx context.Context) (err error) {
		m.window, err = m.follower.Capture(ctx)
		return err
	})
	if err != nil {
		return err
	}
	if err = m.folder.PutWindow(ctx, m.window); errors.Is(err, fs.ErrExist) {
		m.window, err = m.folder.Window(ctx)
	}
	return err
}

func (m *Master) isIdle(t job.Table) bool { return m.window.IsIdle(t.Name) }

// activeTables returns the tables whose runs may have changed them.
func (m *Master) activeTables() []job.Table {
	return slices.DeleteFunc(slices.Clone(m.tables.list.Tables), func(t job.Table) bool { return m.isIdle(t) || m.tables.isUnchanged[t.Name] })
}

// skipIdle takes the idle tables from those that wait.
func (m *Master) skipIdle(t *tableRuns) {
	t.waiting = slices.DeleteFunc(t.waiting, func(w waitingTable) bool {
		isIdle := m.isIdle(t.list.Tables[w.index])
		if isIdle {
			t.groups.idle = append(t.groups.idle, w)
		}
		return isIdle
	})
}

// countIdle counts the idle tables as succeeded. A group may still ask for them.
func (m *Master) countIdle(idle []waitingTable) {
	t := m.tables
	for _, w := range idle {
		name := t.list.Tables[w.index].Name
		result := &job.Result{State: job.StateSucceeded, SyncWay: job.SyncWay{IsByLog: true, IsIdle: true}}
		part := m.window.Parts[name]
		result.SchemaChanges = job.OnlyStale(part.StaleColumns)
		if part.History == nil {
			result.Changes = new(plugins.Changes)
		}
		t.summary.add(w.index, result)
		m.noteEnded(name, result.State)
	}
	t.groups.idle = idle
}

// finishWindow follows the commits of all tables.
func (m *Master) finishWindow(ctx context.Context) error {
	if m.follower == nil {
		return nil
	}
	return retry.Insist(ctx, m.o.Log, prepareDeadline, "confirm the position in the log", func(ctx context.Context) error {
		if m.hasOldDay() {
			return m.o.Spec.Spool.Remove(ctx)
		}
		return m.follower.Finish(ctx, m.window)
	})
}

// hasOldDay reports whether a table has stayed as it is. The source must then keep its log, because the next night
// continues from the newest day.
func (m *Master) hasOldDay() bool {
	if m.tables == nil {
		return m.plan.IsOldDay
	}
	return slices.ContainsFunc(m.tables.summary.tables, func(t job.TableResult) bool { return t.IsOldDay })
}

// finishWindowPartly lets the other tables of a sync move on in the log, although some have failed.
func (m *Master) finishWindowPartly(ctx context.Context, unlinked []string) {
	sync, ok := m.follower.(*logsync.Sync)
	if !ok || m.tables.halted != "" || m.hasOldDay() {
		return
	}
	var failed []string
	for i, result := range m.tables.summary.tables {
		if result.State != job.StateSucceeded {
			failed = append(failed, m.tables.list.Tables[i].Name)
		}
	}
	err := retry.Call(ctx, prepareDeadline, "confirm the position in the log", func(ctx context.Context) error {
		return sync.FinishWithout(ctx, m.window, failed, unlinked)
	})
	if err != nil {
		m.o.Log.Warn("the source keeps its log until the next run: "+err.Error(), "subject", "reader")
	}
}

// retentionDeadline is short, because the run has ended, perhaps with its source.
const retentionDeadline = 5 * time.Second

// reportWindow returns job.Result.Log. A failed run has it too, because its source keeps more and more log.
func (m *Master) reportWindow(ctx context.Context) *changelog.Report {
	if m.follower == nil || m.window == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, retentionDeadline)
	defer cancel()
	retention, err := m.follower.Retention(ctx)
	if err != nil {
		m.o.Log.Warn("the size of the source's log is unknown: "+err.Error(), "subject", "reader")
	}
	report := m.window.Report(retention)
	if m.tables != nil && m.tables.wentOn { // the window is as old as the round
		report.DelayMillis = m.Snapshot().Stream.Log.DelayMillis
	}
	return report
}

// changedKeys passes the key of each row that the log has changed to visit, once.
func (m *Master) changedKeys(ctx context.Context, visit func(*plugins.Batch) error) (err error) {
	reader, err := m.newReader()
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	mirror, ok := plugins.As[*changelog.ChangeReader](reader)
	if !ok {
		return &plugins.Error{Class: plugins.Bug, Err: errors.New("the plan has no changes of a log")}
	}
	return mirror.ChangedKeys(ctx, visit)
}

// continuesLog reports whether the run reads a log, and has no table that is new to it.
func (m *Master) continuesLog() bool {
	if m.window == nil {
		return false
	}
	for _, part := range m.window.Parts {
		if part.From == "" && part.Unlogged == "" {
			return false
		}
	}
	return true
}
