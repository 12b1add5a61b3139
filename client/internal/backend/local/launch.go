package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/monitor"
	"github.com/weft-hadoop/weft/client/internal/backend/rounds"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// process is the part of this process that executes one run.
type process struct {
	*connection
	owned      ownership
	master     atomic.Pointer[backend.Coordinator] // nil during the check
	reports    *monitor.Monitor
	monitoring monitor.Options
	// stopped ends when the run is killed, and after its end.
	stopped  context.Context
	stop     context.CancelCauseFunc
	watching sync.WaitGroup

	done   chan struct{} // closed when result and err are set, and the lock is free
	result *job.Result
	err    error
}

// Launch implements backend.Backend. It checks source and target, and leaves the run to a goroutine.
func (b *Backend) Launch(ctx context.Context, l *backend.Launch) (backend.Execution, error) {
	c, err := b.execution(l.Run).connect(ctx, time.Duration(l.Spec.Setting.Timeout.Cluster))
	if err != nil {
		return nil, err
	}
	p := &process{connection: c, done: make(chan struct{})}
	if p.owned, err = p.files.take(ctx); err != nil {
		c.close()
		if errors.Is(err, fsys.ErrLocked) {
			return nil, activeError(l, err)
		}
		return nil, fmt.Errorf("lock run folder: %w", err)
	}
	p.stopped, p.stop = context.WithCancelCause(context.WithoutCancel(ctx))
	p.watching.Go(func() {
		p.owned.serve(p.stopped, p.ownProgress, func(cause string) { p.stop(errors.New(cause)) }, p.session.Log)
	})
	p.monitoring = monitor.Options{Settings: p.session.NewMonitoring(ctx, l.Spec), Run: l.Run, Job: l.Spec.Name, Root: p.root, Spec: l.Spec,
		Registry: p.session.Registry, Log: p.session.Log}
	p.reports = monitor.New(p.monitoring)
	failures, err := p.prepare(ctx, l)
	switch {
	case p.stopped.Err() != nil:
		result := backend.KilledEarly(l.Run, l.Spec.Name, context.Cause(p.stopped).Error())
		backend.AddJournalCounts(ctx, l.Folder, result)
		p.end(ctx, result, l.Folder.PutResult(ctx, result))
	case err != nil:
		p.end(ctx, nil, err)
		return nil, p.err
	default:
		go func() {
			result, err := p.runMaster(context.WithoutCancel(ctx), l.Spec)
			// A failed run has its own error. After an earlier try, the check objects to the rows of the run itself.
			if err == nil && result.State == job.StateSucceeded && result.LoadedBefore == nil {
				p.session.Warn(failures...)
			}
			p.end(ctx, result, err)
		}()
	}
	return p, nil
}

// prepare stores the changed settings, says where the run begins, and reports the warnings of source and
// target. Those of the plan follow when the master makes it. A failed check is returned as a warning and
// does not stop the run, which waits for servers and finds the same mistakes.
func (p *process) prepare(ctx context.Context, l *backend.Launch) (failures []job.Warning, err error) {
	if !l.Changes.IsZero() || l.Again != "" {
		err := backend.NoteSubmission(ctx, l.Folder, func(s *checkpoint.Submission) { s.Changes, s.Again = l.Changes, cmp.Or(l.Again, s.Again) })
		if err != nil {
			return nil, err
		}
	}
	if err := p.session.ReportResumePoint(ctx, l); err != nil || l.NoCheck {
		return nil, err
	}
	_, last, err := l.Folder.NewestSubmission(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.stopped, cancel)()
	c := &backend.Checks{Session: p.session, RunID: l.Run, Earlier: last.Next().Earlier}
	c.CheckEnds(ctx, l.Spec)
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	c.WarnInRun()
	failures = c.Graded(plugins.Fail)
	for i := range failures {
		failures[i].Message = "the run has succeeded, but weft check and weft submit refuse it: " + failures[i].Message
	}
	return failures, nil
}

// runMaster runs master and containers. ctx must not end: a kill asks the master for a clean end.
func (p *process) runMaster(ctx context.Context, spec *job.Spec) (result *job.Result, err error) {
	// If this process dies, the result of an earlier execution must not pass for its own.
	if err := p.folder.RemoveFailure(ctx); err != nil {
		return nil, fmt.Errorf("remove the earlier result: %w", err)
	}
	key, err := p.folder.Key(ctx)
	if err != nil {
		return nil, err
	}
	spec = new(*spec)
	spec.Key = plugins.NewSecret(string(key))
	logFile, err := p.owned.appendLog()
	if err != nil {
		return nil, err
	}
	defer logFile.Close() // a log that cannot be written is no reason to fail a run
	s, toFile := p.session.Fork(), slog.NewTextHandler(logFile, nil)
	defer s.Close()
	log := s.NewLog(slog.LevelWarn, toFile)
	s.OfferKeytabs(spec)
	s.Files.Wait(time.Duration(spec.Setting.Timeout.Cluster), log)
	o := am.Options{Run: p.run, Spec: spec, Registry: s.Registry, Root: p.root, Inbox: umbilical.NewInbox(),
		SlotsPerContainer: slotsOf(spec), Owner: thisProcess(), Dirty: s.DirtyOptions(),
		Log: log, Mask: s.Mask.Text, Warnings: s.Warnings, SaveHistory: p.owned.saveHistory, Observer: p.reports}
	if spec.Repeats() {
		result, err = p.runRounds(ctx, o, logFile)
	} else {
		result, err = p.runOnce(ctx, o)
	}
	if err == nil && result.State != job.StateSucceeded {
		slog.New(s.Mask.Handler(toFile)).Error("the run ended", "state", result.State, "err", result.Cause)
	}
	return result, err
}

// equip gives a master its containers. wait returns when they have ended.
func (p *process) equip(o *am.Options) (wait func()) {
	host := newCluster(clusterOptions{run: o.Run, spec: o.Spec, registry: o.Registry, folder: o.Root.Run(o.Run), inbox: o.Inbox, log: o.Log,
		confirm: p.owned.confirm})
	o.Resources, o.Launcher = host, host
	return host.wait
}

func (p *process) runOnce(ctx context.Context, o am.Options) (*job.Result, error) {
	defer p.equip(&o)()
	master := am.New(o)
	p.master.Store(new(backend.Coordinator(master)))
	backend.DelayExitFor(ctx, master)
	p.reports.Begin(master.Snapshot)
	defer backend.WatchRun(p.stopped, master, o.Spec.Setting)()
	return master.Run(ctx)
}

func (p *process) runRounds(ctx context.Context, o am.Options, logFile io.Writer) (*job.Result, error) {
	files, err := p.session.ConnectionFiles(ctx, p.folder, o.Spec)
	if err != nil {
		return nil, err
	}
	renew := func(ctx context.Context, spec *job.Spec) (*job.Spec, error) {
		return p.session.WithReread(ctx, spec, files)
	}
	equip := func(round *am.Options) func() {
		rounds.TrimLog(logFile, o.Log)
		return p.equip(round)
	}
	loop := rounds.New(rounds.Options{Master: o, Monitor: p.monitoring, Equip: equip, Renew: renew, AwaitsPasswords: len(files) > 0})
	p.master.Store(new(backend.Coordinator(loop)))
	defer backend.WatchRun(p.stopped, loop, job.Setting{})() // timeout.run limits each round
	return loop.Run(ctx)
}

// thisProcess describes this process as the owner of a run, for messages.
func thisProcess() string {
	host, err := os.Hostname()
	if err != nil {
		host = "this machine"
	}
	return fmt.Sprintf("weft run, process %d on %s", os.Getpid(), host)
}

// ownProgress returns the progress for other processes; false while there is no master.
func (p *process) ownProgress() (tracker.Snapshot, bool) {
	master := p.master.Load()
	if master == nil {
		return backend.NoProgress(p.run, "", job.StateRunning), false
	}
	return p.session.MaskedProgress((*master).Snapshot()), true
}

// end frees the run, reports it, and wakes those who wait for it.
func (p *process) end(ctx context.Context, result *job.Result, err error) {
	p.stop(nil)
	p.watching.Wait()
	p.result, p.err = result, errors.Join(err, p.owned.release(context.WithoutCancel(ctx), p.session.Log))
	if result == nil && p.master.Load() != nil { // a local run has no successor that would report it
		result = &job.Result{RunID: p.run, State: job.StateFailed, ExitCode: errcode.ExitCode(err), Reason: plugins.ReasonOf(err)}
	}
	if result != nil && result.Rounds != nil { // each round has reported itself
		result = nil
	}
	reported := backend.DelayExit(ctx)
	p.reports.End(result, time.Now())
	reported()
	p.close()
	close(p.done)
}

// Wait implements backend.Execution.
func (p *process) Wait(ctx context.Context, o backend.WaitOptions) (*job.Result, error) {
	ticker := time.NewTicker(pollPause)
	defer ticker.Stop()
	for cancelled, ended := ctx.Done(), false; !ended; {
		select {
		case <-p.done:
			ended = true
		case <-ticker.C:
		case <-cancelled:
			if !o.KillOnCancel {
				return nil, context.Cause(ctx)
			}
			p.stop(context.Cause(ctx))
			cancelled = nil
		}
		if master := p.master.Load(); master != nil {
			o.Progress((*master).Snapshot())
		}
	}
	return p.result, p.err
}
