package tablerun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// findStart finds and locks the start position of an incremental run. For other jobs it
// returns nil.
func (r *Run) findStart(ctx context.Context) (*increment.StartPoint, error) {
	o := r.positionOptions()
	for {
		var found *increment.StartPoint
		err := retry.Insist(ctx, r.Log, step.PlanDeadline, "find position", func(ctx context.Context) (err error) {
			if err := increment.CheckRepeatable(ctx, o); err != nil {
				return err
			}
			found, err = r.findStartWithAnswer(ctx, o)
			return err
		})
		if err != nil || found == nil {
			return nil, err
		}
		if err := r.holdPosition(ctx, found.SourceKey, found.Stream); err != nil {
			return nil, err
		}
		outdated, err := found.Outdated(ctx, o)
		if err != nil {
			return nil, err
		}
		if outdated {
			r.held.Release(ctx, false)
			r.held = nil
			continue
		}
		if found.Stream == nil {
			return found, nil
		}
		r.Log.Info("incremental run", "begins", found.Why)
		if found.IgnoredStart != "" {
			r.Log.Warn("startLocation has no effect, because the job has a position", "startLocation", found.IgnoredStart, "position", found.Location,
				"hint", `with a new "positionName" in the reader, the run moves all rows after startLocation, even those that were moved before`)
		}
		for _, w := range found.Warnings {
			r.Log.Warn(w.Text, "hint", remedy.OfFinding(w))
		}
		return found, found.Begin(ctx, o)
	}
}

func (r *Run) positionOptions() increment.Options {
	return increment.Options{Spec: r.Spec, Run: r.ID, Registry: r.Registry, Root: r.Root, OnCluster: r.o.Parent.Application != "",
		Servers: &r.o.Parent.servers, Log: r.Log}
}

// claimRows fails if another run of the job is moving the same rows, or has moved them since
// this run was planned. A commit that has begun is still completed.
func (r *Run) claimRows(ctx context.Context) error {
	if r.plan.SourceKey == "" && r.plan.Until == "" { // the job has no position
		return nil
	}
	if _, err := r.Folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if r.held == nil && r.plan.SourceKey != "" {
		if err := r.holdPosition(ctx, r.plan.SourceKey, r.plan.Stream); err != nil {
			return err
		}
		err := retry.Insist(ctx, r.Log, step.PrepareDeadline, "read the position", func(ctx context.Context) error {
			return increment.Resume(ctx, r.positionOptions(), r.plan)
		})
		if err != nil {
			return err
		}
	}
	return r.refuseOvertaken(ctx)
}

// announceIncrement lets the next start of the job continue this run, if it stops with some of its rows visible.
func (r *Run) announceIncrement(ctx context.Context) error {
	if r.isResumed || !r.addsIncrementAtOnce() {
		return nil
	}
	return r.Root.AddBegunRun(ctx, r.Spec.Name, r.plan)
}

// addsIncrementAtOnce reports whether the rows of the run are visible before it moves its position.
func (r *Run) addsIncrementAtOnce() bool {
	movesPosition := r.plan.Increment != nil && !r.plan.Increment.KeepsPosition
	return movesPosition && r.load != nil && r.load.request.IsDirect && r.load.request.AddsRows()
}

// position returns the position of the plan. It is in the ledger if the run has an entry there.
func (r *Run) position() increment.PlannedPosition {
	p := increment.PlannedPosition{Spec: r.Spec, Root: r.Root, Plan: r.plan}
	if r.load != nil {
		p.Ledger = r.load.target
	}
	return p
}

// refuseOvertaken fails if a run on any machine has moved the position since this run was planned.
func (r *Run) refuseOvertaken(ctx context.Context) error {
	return retry.Insist(ctx, r.Log, step.PrepareDeadline, "read the position", r.position().Overtaken)
}

// holdPosition makes this run the only one that reads a stream, until Close.
func (r *Run) holdPosition(ctx context.Context, sourceKey string, stream *job.Stream) (err error) {
	r.held, err = r.o.Parent.HoldPosition(ctx, r.Table, sourceKey, stream, r.o.Host.Send)
	return err
}

// HeldPosition is the position of an incremental job or of a history, while one run owns it.
type HeldPosition struct {
	hold     *hold.Hold
	table    Table
	released chan struct{}
}

// HoldPosition makes a run the only one that reads a stream. If another run takes the position over before ctx ends,
// send gets CannotContinue.
func (p *Parent) HoldPosition(ctx context.Context, t Table, sourceKey string, stream *job.Stream, send func(sched.Event)) (*HeldPosition, error) {
	h, err := t.Root.Hold(ctx, t.Spec.Name, sourceKey, stream, hold.Owner{Run: t.ID, Process: cmp.Or(p.Application, p.Owner)})
	if err != nil {
		return nil, err
	}
	held := &HeldPosition{hold: h, table: t, released: make(chan struct{})}
	go func() {
		select {
		case <-ctx.Done():
		case <-held.released:
		case <-h.Lost():
			send(sched.CannotContinue{Failure: sched.Failure{Reason: job.ReasonRunning,
				Cause: fmt.Sprintf("another run of job %s has taken over the position, because this one had not renewed it for a minute", t.Spec.Name)}})
		}
	}()
	return held, nil
}

// Release lets the next run of the job begin. A master that was replaced leaves that to its successor. h may be nil.
func (h *HeldPosition) Release(ctx context.Context, isReplaced bool) {
	if h == nil {
		return
	}
	close(h.released)
	ctx, cancel := step.ShutdownContext(context.WithoutCancel(ctx), h.table.Spec)
	defer cancel()
	end := h.hold.Release
	if isReplaced {
		end = h.hold.Abandon
	}
	if err := end(ctx); err != nil {
		h.table.Log.Warn("the position of the job is released late", "err", err)
	}
}
