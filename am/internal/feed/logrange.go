package feed

import (
	"context"
	"errors"
	"io/fs"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/logsync"
	"github.com/weft-hadoop/weft/internal/plan/loghistory"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// captureDeadline is long, because the log may have the changes of many days.
const captureDeadline = 24 * time.Hour

// consumer is the part of a sync by log, or of a history, that all tables of a run share.
type consumer interface {
	Capture(ctx context.Context) (*changelog.LogRange, error)
	Finish(ctx context.Context, w *changelog.LogRange) error
	Retention(ctx context.Context) (cdc.Retention, error)
}

// Open loads or captures the log range that the run applies. tables is nil for a job with one table.
func (f *Feed) Open(ctx context.Context, tables []job.Table) error {
	history, err := loghistory.New(loghistory.Options{Spec: f.o.Spec, Tables: tables, Run: f.o.Run, Root: f.o.Root, Registry: f.o.Registry, Log: f.o.Log})
	if err != nil {
		return err
	}
	if history != nil {
		return f.openHistory(ctx, history)
	}
	o := logsync.Options{Spec: f.o.Spec, Tables: tables, Run: f.o.Run, Registry: f.o.Registry, Log: f.o.Log, RunStream: f.runStream}
	if f.o.Following != nil {
		o.Rounds, o.Interrupted = f.o.Following.rounds, f.o.Interrupted
	}
	if f.sync = logsync.New(o); f.sync != nil {
		f.o.Host.Post(func() { f.comparisons.keepOnly(tables) })
		return f.openSync(ctx)
	}
	return nil
}

// openSync lets the stream go on first, because the other tables may have to wait for transactions of the source.
func (f *Feed) openSync(ctx context.Context) error {
	host := f.o.Host
	host.Post(func() { f.followsLog = true })
	if err := f.loadRange(ctx, f.sync); err != nil {
		return err
	}
	host.Post(func() { f.audits.noteRange(f.logRange) })
	if follow := f.sync.Follow(f.logRange); follow != nil {
		due := make(chan struct{})
		host.Post(func() {
			f.stream.isBeside, f.stream.due, f.wentOn = true, due, true
			host.BeginSlots()
		})
		host.Go(func() {
			follow(ctx, due)
			host.Post(func() { f.stream.isBeside = false })
		})
	}
	return retry.Insist(ctx, f.o.Log, captureDeadline, "read the log of the source", func(ctx context.Context) error {
		return f.sync.AwaitVisible(ctx, f.logRange)
	})
}

// openHistory holds the position of a history until the run ends.
func (f *Feed) openHistory(ctx context.Context, history *loghistory.History) error {
	if err := f.o.Host.HoldPosition(ctx, history.SourceKey()); err != nil {
		return err
	}
	if err := f.loadRange(ctx, history); err != nil {
		return err
	}
	return retry.Insist(ctx, f.o.Log, step.PrepareDeadline, "store the position of the history", func(ctx context.Context) error {
		return history.Claim(ctx, f.logRange)
	})
}

func (f *Feed) loadRange(ctx context.Context, c consumer) (err error) {
	f.consumer = c
	if f.logRange, err = f.o.Folder.LogRange(ctx); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	err = retry.Insist(ctx, f.o.Log, captureDeadline, "read the log of the source", func(ctx context.Context) (err error) {
		f.logRange, err = c.Capture(ctx)
		return err
	})
	if err != nil {
		return err
	}
	if err = f.o.Folder.PutLogRange(ctx, f.logRange); errors.Is(err, fs.ErrExist) {
		f.logRange, err = f.o.Folder.LogRange(ctx)
	}
	return err
}

// Range returns the log range of the run; nil if it reads no log. It follows Open.
func (f *Feed) Range() *changelog.LogRange { return f.logRange }

// IsSync reports whether the run is a sync by log. It follows Open.
func (f *Feed) IsSync() bool { return f.sync != nil }

// IsIdle reports whether a table needs no run, because the log range has no change for it. It follows Open.
func (f *Feed) IsIdle(table string) bool { return f.logRange.IsIdle(table) }

// IdleResult returns the result of an idle table.
func (f *Feed) IdleResult(table string) *job.Result {
	part := f.logRange.Parts[table]
	result := &job.Result{State: job.StateSucceeded, SyncWay: job.SyncWay{IsByLog: true, IsIdle: true}, SchemaChanges: job.OnlyStale(part.StaleColumns)}
	if part.History == nil {
		result.Changes = new(plugins.Changes)
	}
	return result
}

// NoteSchemaChange precedes the log range. It keeps the stream of a follower from making this round endless.
func (f *Feed) NoteSchemaChange() {
	if f.o.Following != nil {
		f.o.Following.rounds.ForgetCatalog()
	}
}

// HasSameCatalog reports whether the run is a round of a follower, and the source has had no schema change since the
// round before. It follows Open.
func (f *Feed) HasSameCatalog() bool { return f.sync != nil && f.sync.HasSameCatalog() }

// LaterChanges returns the changes since the log range, of some tables of a sync and of those that foreign keys link to
// them. It returns nil if the log cannot tell them all.
func (f *Feed) LaterChanges(ctx context.Context, tables []string) (map[string][]cdc.Change, error) {
	return f.sync.LaterChanges(ctx, f.logRange, tables)
}

// Finish confirms the log range to the source, after all tables have committed. hasOldDay says that a table has stayed as
// it is. The source must then keep its log, because the next night continues from the newest day.
func (f *Feed) Finish(ctx context.Context, hasOldDay bool) error {
	if f.consumer == nil {
		return nil
	}
	if f.sync != nil {
		f.countDrift(ctx)
	}
	return retry.Insist(ctx, f.o.Log, step.PrepareDeadline, "confirm the position in the log", func(ctx context.Context) error {
		if hasOldDay {
			return f.o.Spec.Spool.Remove(ctx)
		}
		return f.consumer.Finish(ctx, f.logRange)
	})
}

// FinishWithout lets the other tables of a sync move on in the log, although some have failed. Those in unlinked are
// missing foreign keys, and stay behind too.
func (f *Feed) FinishWithout(ctx context.Context, failed, unlinked []string) {
	err := retry.Call(ctx, step.PrepareDeadline, "confirm the position in the log", func(ctx context.Context) error {
		return f.sync.FinishWithout(ctx, f.logRange, failed, unlinked)
	})
	if err != nil {
		f.o.Log.Warn("the source keeps its log until the next run: "+err.Error(), "subject", "reader")
	}
}

// retentionDeadline is short, because the run has ended, perhaps with its source.
const retentionDeadline = 5 * time.Second

// Report returns job.Result.Log. A failed run has it too, because its source keeps more and more log. last is the last
// value of Status.
func (f *Feed) Report(ctx context.Context, last *tracker.Stream) *changelog.Report {
	if f.logRange == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, retentionDeadline)
	defer cancel()
	retention, err := f.consumer.Retention(ctx)
	if err != nil {
		f.o.Log.Warn("the size of the source's log is unknown: "+err.Error(), "subject", "reader")
	}
	report := f.logRange.Report(retention)
	report.ComparedTables = f.comparisons.list()
	report.Audit = f.listAudits(nil)
	if f.wentOn && last != nil { // the log range is as old as the round
		report.DelayMillis = last.Log.DelayMillis
	}
	return report
}
