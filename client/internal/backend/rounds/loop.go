// Package rounds executes a job with the setting every, on all back ends.
//
// The repeated run has the application, the log and the generations, but moves no rows. Each round is an ordinary run with
// its own id, folder, am.Master and monitor. On a cluster the rounds borrow their containers from a [Pool].
// A new round resolves the dates of the job anew, and a resumed one keeps its own.
//
// The folder of the newest round decides what comes next:
//
//	it has succeeded                       a new round
//	it was interrupted                     it is resumed
//	it has failed before it had a plan     a new round
//	it has failed, and the job only syncs  a new round, which finds the differences anew
//	only refused tables have failed        a new round, which lists the tables anew
//	a bad file of an inbox has stopped it  a new round, which lists the files anew
//	only gaps have stopped tables          a new round, in which the others go on
//	it has failed otherwise                it is resumed, because a new round could double or lose rows
package rounds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"sync"
	"time"
	"uuid"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/monitor"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/support/secretmask"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Options configure a Loop.
type Options struct {
	// Master and Monitor are those that the run would have without rounds.
	Master  am.Options
	Monitor monitor.Options
	// Equip sets Resources and Launcher of a round. done is called after the round.
	Equip func(round *am.Options) (done func())
	// Renew returns the job with its present passwords, or the same job. It is called before each round.
	Renew job.Renewal
	// AwaitsPasswords says that Renew gets a changed password without a resume. A refused login then ends no job that has worked.
	AwaitsPasswords bool
}

// Loop is one generation of a repeated run. It implements backend.Coordinator.
type Loop struct {
	o       Options
	began   time.Time
	folder  checkpoint.Folder
	journal *checkpoint.Journal
	// alive ends with Kill.
	alive context.Context
	kill  context.CancelCauseFunc
	// hasRunRound says that a round of this generation has ended.
	hasRunRound bool
	// hasLoadedFiles says that the inbox of the job has worked, although a bad file may fail each round.
	hasLoadedFiles bool

	mu         sync.Mutex // only Run changes these
	master     *am.Master // of the newest round
	state      job.Rounds
	generation int64
	total      *total // Snapshot also changes it
	trend      trend  // only Snapshot changes it
}

// New returns a Loop that has not begun.
func New(o Options) *Loop {
	l := &Loop{o: o, began: time.Now(), folder: o.Master.Root.Run(o.Master.Run)}
	l.total = newTotal(o.Master.Spec.OnlySyncs(), l.began)
	l.alive, l.kill = context.WithCancelCause(context.Background())
	l.o.Master.Mask = func(text string) string { return phrase.WithoutRowValues(o.Master.Mask(text)) }
	l.o.Master.Log = slog.New(secretmask.Rewriting(phrase.WithoutRowValues, o.Master.Log.Handler()))
	l.o.Monitor.Endpoint = new(monitor.Endpoint)
	l.o.Master.LastSearch = new(am.LastSearch)
	l.o.Master.Following = am.NewFollowing(time.Duration(o.Master.Spec.Setting.Every))
	return l
}

// Kill implements backend.Coordinator. The round gets the grace of a signal. With another reason than job.ReasonKilled,
// nobody has asked for the end, and the result says that a person is needed.
func (l *Loop) Kill(reason plugins.Reason, cause string, _ time.Duration) {
	err := errors.New(cause)
	if reason != job.ReasonKilled {
		err = job.NeedsPerson.Mark(err)
	}
	l.kill(err)
}

// Snapshot returns the progress of the newest round, under the id of the repeated run.
func (l *Loop) Snapshot() tracker.Snapshot {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := backend.NoProgress("", l.o.Master.Spec.Name, job.StateRunning)
	if l.master != nil {
		s = l.master.Snapshot()
	}
	var streamed *plugins.Changes
	if s.Stream != nil {
		streamed = &s.Stream.Changes
	}
	total := l.total.with(s.RunID, streamed, s.RowsWritten, time.Now())
	s.RunID, s.State, s.Attempt, s.Rounds = l.o.Master.Run, string(job.StateRunning), l.generation, new(l.state)
	s.Rounds.Total = total
	if s.Percent >= 100 { // only the round is complete
		s.Percent = -1
	}
	if stream := s.Stream; stream != nil && !stream.AsOf.IsZero() && l.state.Next.IsZero() { // such a round lasts for minutes
		s.Rounds.Last = &job.RoundEnd{Number: l.state.Number, RunID: l.state.RunID, State: job.StateSucceeded, Ended: stream.AsOf,
			DurationMillis: int64(1000 * s.ElapsedSeconds), Counters: s.Counters, Changes: &stream.Changes, Log: &stream.Log}
		s.Rounds.LastSuccess = stream.AsOf
	}
	compared := l.o.Master.Following.Compared()
	s.Lacks, s.Checks = compared.Lacks, compared.Checks
	s.Beginning, s.ElapsedSeconds = "", time.Since(l.began).Seconds()
	if lag := s.LagSeconds(); lag >= 0 {
		l.trend.observe(trendPoint{seconds: s.ElapsedSeconds, lag: lag, rows: total.Rows()})
	}
	s.Rounds.Trend = l.trend.report()
	return s
}

// History returns that of the newest round.
func (l *Loop) History() *timeline.History {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.master == nil {
		return new(timeline.History)
	}
	return l.master.History()
}

func (l *Loop) change(do func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	do()
}

// Run runs rounds until it is killed, or until only the user can help. It stores the result, which is never a success.
// After an error the next generation continues. The end of ctx counts as one, but does not interrupt a round.
func (l *Loop) Run(ctx context.Context) (_ *job.Result, err error) {
	o := l.o.Master
	if l.journal, _, err = checkpoint.Open(ctx, l.folder, o.Owner); err != nil {
		return nil, err
	}
	defer job.Close("journal", l.journal, &err)
	defer l.o.Monitor.Endpoint.Close()
	l.change(func() { l.generation = l.journal.Generation() })
	end, err := l.repeat(ctx)
	if err != nil {
		return nil, err
	}
	r := &job.Result{RunID: o.Run, Job: o.Spec.Name, State: end.State, ExitCode: end.ExitCode, Cause: end.Cause, Reason: end.Reason, Hint: end.Hint, Advice: end.Advice, Facts: end.Facts,
		DurationMillis: time.Since(l.began).Milliseconds(), MasterAttempts: l.generation, Warnings: end.Warnings, Weaker: end.Weaker, Tables: end.Tables,
		Lacks: o.Following.Compared().Lacks, Outputs: []string{}, Verify: "off", ApplicationID: o.Application, TrackingURL: o.TrackingURL}
	r.SetRounds(l.state)
	l.change(func() { r.Rounds.Total = l.total.sum() })
	if l.state.RunID != "" { // the id of the round would continue only that
		r.Hint, r.Advice = remedy.Rename(r.Remedies(), l.state.RunID, o.Run).Fields()
	}
	return r, l.journal.PutResult(ctx, r)
}

// The pause after failures in a row doubles up to maxRetryPause. It is never shorter than the interval.
const maxRetryPause = time.Minute

// repeat returns why no further round follows.
func (l *Loop) repeat(ctx context.Context) (*job.Result, error) {
	o := l.o.Master
	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(l.alive, cancel)()
	counting, stopCounting := context.WithCancel(ctx)
	defer stopCounting()
	defer context.AfterFunc(l.alive, func() { l.allowForCounters(counting, stopCounting) })()
	var retryPause time.Duration
	for l.alive.Err() == nil {
		began := time.Now()
		o.Warnings.Reset()
		retryPause = min(max(2*retryPause, time.Second), maxRetryPause)
		o.Following.RetryPause = retryPause
		l.renewPasswords(ctx)
		err := l.openRound(ctx)
		if errors.Is(err, checkpoint.ErrFenced) {
			return nil, fmt.Errorf("run %s: %w: %w", o.Run, err, am.ErrNotCurrent)
		}
		result := l.runAndReport(ctx, err)
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if err != nil && (result.ExitCode == job.ExitAuth || errors.Is(err, fs.ErrNotExist)) { // the tokens or the folder are gone
			return nil, err
		}
		if err == nil {
			l.change(func() { l.total.end(l.state.RunID, result, time.Now()) })
		}
		if result.Reason == job.ReasonClosedMirror {
			return result, nil
		}
		l.change(func() { l.state.End(result, time.Now()) })
		o.Log.Info("round ended", "round", l.state.Number, "state", result.State, "rows", result.RowsWritten, "err", result.Cause)
		l.hasLoadedFiles = l.hasLoadedFiles || result.Facts.HasLoadedOthers || result.Files != nil && result.Files.Loaded > 0
		if l.needsUser(ctx, result) {
			return result, nil
		}
		if result.State == job.StateSucceeded || result.Log.HasStoppedTables() {
			retryPause = 0
		}
		next := began.Add(max(time.Duration(o.Spec.Setting.Every), retryPause))
		l.change(func() { l.state.Next = next.UTC() })
		if err := l.discardUpTo(waiting, l.state.Number-keptRounds); err != nil && waiting.Err() == nil {
			o.Log.Warn("an old round is not removed yet", "err", err)
		}
		if retry.Sleep(waiting, time.Until(next)) != nil && ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
	}
	o.Following.AdvanceCounters(counting)
	killed := backend.KilledEarly(o.Run, o.Spec.Name, context.Cause(l.alive).Error())
	killed.Facts.Obstacle = job.ObstacleOf(context.Cause(l.alive))
	return killed, nil
}

// renewPasswords gives the next round the present passwords.
func (l *Loop) renewPasswords(ctx context.Context) {
	renewed, err := l.o.Renew(ctx, l.o.Master.Spec)
	if err != nil {
		l.o.Master.Log.Warn("the round keeps the earlier passwords", "err", err)
	} else if renewed != l.o.Master.Spec {
		l.o.Master.Log.Info("the run has a new password")
		l.change(func() { l.o.Master.Spec = renewed })
	}
}

// counterGrace is how long a stopped follower may take to end its round and to set the counters of its target.
const counterGrace = 10 * time.Second

// allowForCounters follows Kill. It delays the exit until counting has ended, and calls stop after counterGrace.
func (l *Loop) allowForCounters(counting context.Context, stop func()) {
	if !l.o.Master.Following.HasCounters() {
		return
	}
	defer backend.DelayExit(counting)()
	defer time.AfterFunc(counterGrace, stop).Stop()
	<-counting.Done()
}

// needsUser reports whether the job has never worked, or whether its round would be resumed only to fail again.
func (l *Loop) needsUser(ctx context.Context, r *job.Result) bool {
	isLasting := r.ExitCode == job.ExitUsage || r.ExitCode == job.ExitAuth || r.ExitCode == job.ExitMismatch ||
		r.Reason == job.ReasonErrorLimit || r.Reason == job.ReasonCheckpoint || r.Reason == plugins.ReasonSnapshotLost
	if !isLasting || l.state.LastSuccess.IsZero() && !l.hasLoadedFiles {
		return isLasting
	}
	if r.Reason == plugins.ReasonAuth && l.o.AwaitsPasswords {
		return false
	}
	resumes, err := l.mustResume(ctx, l.state)
	return resumes && err == nil
}

// runAndReport runs the open round under a monitor of its own. If the round could not be opened, it fails with that error.
func (l *Loop) runAndReport(ctx context.Context, err error) (result *job.Result) {
	o := l.o.Monitor
	o.Run = cmp.Or(l.state.RunID, o.Run)
	if o.Settings != nil {
		o.Settings = new(*o.Settings)
		o.Settings.UUID = uuid.NewV7().String()
	}
	reports := monitor.New(o)
	if err == nil {
		result, err = l.runMaster(ctx, reports)
	}
	if result == nil {
		result = &job.Result{RunID: o.Run, Job: o.Job, State: job.StateFailed, ExitCode: errcode.ExitCode(err), Reason: plugins.ReasonOf(err),
			Cause: l.o.Master.Mask(err.Error())}
	} else if err != nil {
		l.o.Master.Log.Warn("end of a round", "err", err)
	}
	if result.Reason == job.ReasonClosedMirror && l.hasRunRound { // that is the planned end of a follower, and no failure
		result = backend.KilledEarly(o.Run, o.Job, "weft cutover has closed the mirror")
		result.Reason, result.Hint = job.ReasonClosedMirror, "the target belongs to the application now, so do not start this sync again"
	}
	l.hasRunRound = true
	defer backend.DelayExit(ctx)()
	if ctx.Err() != nil || errors.Is(err, am.ErrNotCurrent) { // the successor reports it
		reports.End(nil, time.Now())
	} else {
		reports.End(result, time.Now())
	}
	return result
}

func (l *Loop) runMaster(ctx context.Context, reports *monitor.Monitor) (*job.Result, error) {
	spec, err := l.folder.OfRound(l.state.RunID).WithOwnDates(ctx, l.specOf(l.state))
	if err != nil {
		return nil, err
	}
	o := l.o.Master
	o.Run, o.Spec, o.Inbox, o.Observer = l.state.RunID, spec, umbilical.NewInbox(), reports
	defer l.o.Equip(&o)()
	master := am.New(o)
	l.change(func() { l.master = master })
	backend.DelayExitFor(ctx, master)
	defer backend.WatchRun(l.alive, master, o.Spec.Setting)()
	reports.Begin(master.Snapshot)
	return master.Run(context.WithoutCancel(ctx))
}
