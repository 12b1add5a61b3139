package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// retryPause is the time after which a real container repeats a call or an offer.
const retryPause = umbilical.DefaultLease / 30

// workers are all simulated containers.
type workers struct {
	ctx      context.Context
	scenario Scenario
	registry *plugins.Registry
	folder   checkpoint.Folder
	running  sync.WaitGroup

	// accepted counts units, and reports the answered reports.
	accepted, reports atomic.Int64
	// newest is the newest generation that has given out a split whose unit was accepted.
	newest atomic.Int64
}

func (all *workers) connect(name string) *umbilical.Client {
	return umbilical.NewClient(umbilical.ClientOptions{Name: name, Key: keyOf(name), Address: func(ctx context.Context) (string, error) {
		m, err := all.folder.Master(ctx)
		if err != nil {
			return "", err
		}
		return m.Address, nil
	}})
}

// start starts a container, and returns the function that stops it.
func (all *workers) start(id string, ended func(error)) context.CancelFunc {
	ctx, stop := context.WithCancel(all.ctx)
	w := &worker{workers: all, id: id, link: all.connect(id), due: time.Now().Add(-rand.N(all.scenario.Period))}
	all.running.Go(func() { w.report(ctx) })
	all.running.Go(func() {
		defer stop()
		err := w.run(ctx)
		if errors.Is(err, umbilical.ErrClosed) || ctx.Err() != nil {
			err = nil
		}
		ended(errors.Join(err, w.link.Close()))
	})
	return stop
}

// follow asks for the status every second, as weft submit does.
func (all *workers) follow() {
	link := all.connect(umbilical.ClientName)
	defer link.Close()
	for retry.Sleep(all.ctx, time.Second) == nil {
		_ = link.Status(all.ctx, new(struct{})) // there is no master at times
	}
}

// worker is a container with one slot.
type worker struct {
	*workers
	id   string
	link *umbilical.Client
	due  time.Time // when its last unit was due

	writer   plugins.Writer
	writerOf string // the run that writer belongs to
	progress atomic.Pointer[umbilical.Progress]
}

// insist repeats a call until it is answered.
func insist[Q, A any](ctx context.Context, call func(context.Context, Q) (A, error), message Q) (A, error) {
	for {
		answer, err := call(ctx, message)
		if err == nil || errors.Is(err, umbilical.ErrClosed) || retry.Sleep(ctx, retryPause) != nil {
			return answer, err
		}
	}
}

func (w *worker) run(ctx context.Context) error {
	for {
		a, err := insist(ctx, w.link.Next, umbilical.TaskRequest{Run: runID, Container: w.id})
		if err != nil || a.Directive == umbilical.Stop {
			return err
		}
		if a.Task == nil {
			continue
		}
		if err := w.openWriter(ctx, a); err != nil {
			return err
		}
		end := w.move(ctx, a.Task)
		w.progress.Store(nil)
		if _, err := insist(ctx, w.link.Done, end); err != nil {
			return err
		}
	}
}

// report sends one report in each period, unless the slot has no task then.
func (w *worker) report(ctx context.Context) {
	if retry.Sleep(ctx, rand.N(w.scenario.Period)) != nil {
		return
	}
	ticker := time.NewTicker(w.scenario.Period)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		if p := w.progress.Load(); p != nil {
			short, cancel := context.WithTimeout(ctx, umbilical.DefaultLease/6)
			if _, err := w.link.Report(short, *p); err == nil {
				w.reports.Add(1)
			}
			cancel()
		}
	}
}

func (w *worker) openWriter(ctx context.Context, a umbilical.Assignment) (err error) {
	if w.writerOf == a.Task.Run {
		return nil
	}
	spec, plan := w.scenario.spec(), new(job.Plan)
	if a.Table != nil {
		spec, err = spec.ForTable(a.Table.Table)
		plan = a.Table.Plan
	} else {
		plan, err = w.folder.PlanWithoutSplits(ctx)
	}
	if err != nil {
		return err
	}
	w.writerOf = a.Task.Run
	w.writer, err = spec.NewWriter(w.registry, a.Task.Run, plan, slog.New(slog.DiscardHandler))
	return err
}

func unitOf(split plugins.Split) plugins.Unit {
	return plugins.Unit{Last: true, Position: plugins.Position(fmt.Sprintf(`["%d"]`, rand.Int64N(1e12))), Hash: rand.Uint64(),
		Counters: plugins.Counters{RowsRead: split.Rows, RowsWritten: split.Rows, BytesRead: split.Rows*115 + rand.Int64N(split.Rows)}}
}

// move seals the only unit of a split when it is due, and offers it.
func (w *worker) move(ctx context.Context, task *job.Task) umbilical.AttemptEnd {
	sender := umbilical.Sender{Run: task.Run, Generation: task.Generation, Container: w.id, Split: task.Split.ID, Attempt: task.Number}
	end := umbilical.AttemptEnd{Sender: sender, Outcome: umbilical.OutcomeStopped, ReaderWait: rand.N(time.Second), WriterWait: rand.N(time.Second)}
	unit := unitOf(task.Split)
	w.progress.Store(&umbilical.Progress{Sender: sender, Counters: unit.Counters, ReaderWait: end.ReaderWait, WriterWait: end.WriterWait})
	manifest, err := w.seal(ctx, task, unit)
	if err != nil {
		end.Outcome, end.Class, end.Reason, end.Cause = umbilical.OutcomeFailed, plugins.ClassOf(err), plugins.ReasonOf(err), err.Error()
		return end
	}
	w.progress.Store(&umbilical.Progress{Sender: sender, UnitStart: umbilical.UnitStart{Unit: 1, From: unit.Position}, ReaderWait: end.ReaderWait, WriterWait: end.WriterWait})
	for {
		verdict, err := insist(ctx, w.link.Sealed, umbilical.SealedUnit{Sender: sender, Manifest: manifest})
		if verdict == umbilical.Accepted {
			w.accepted.Add(1)
			if task.Generation > w.newest.Load() {
				w.newest.Store(task.Generation)
			}
			end.Outcome = umbilical.OutcomeDone
		}
		if err != nil || verdict != umbilical.NotYet || retry.Sleep(ctx, retryPause) != nil {
			return end
		}
	}
}

func (w *worker) seal(ctx context.Context, task *job.Task, unit plugins.Unit) (_ plugins.Manifest, err error) {
	defer func() { err = errors.Join(err, w.writer.Close()) }()
	if _, err := w.writer.Open(ctx, task.Attempt); err != nil {
		return plugins.Manifest{}, err
	}
	if time.Since(w.due) > 2*w.scenario.Period { // it makes up for one period at most
		w.due = time.Now().Add(-w.scenario.Period - rand.N(w.scenario.Period))
	}
	w.due = w.due.Add(w.scenario.Period)
	if err := retry.Sleep(ctx, time.Until(w.due)); err != nil {
		return plugins.Manifest{}, err
	}
	if err := w.writer.Write(ctx, &plugins.Batch{Rows: 1}); err != nil {
		return plugins.Manifest{}, err
	}
	return w.writer.Seal(ctx, unit)
}
