package am

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// findStart finds and locks the start position of an incremental run. For other jobs it
// returns nil.
func (m *Master) findStart(ctx context.Context) (*increment.StartPoint, error) {
	o := m.positionOptions()
	for {
		var found *increment.StartPoint
		err := retry.Insist(ctx, m.o.Log, planDeadline, "find position", func(ctx context.Context) (err error) {
			if err := increment.CheckRepeatable(ctx, o); err != nil {
				return err
			}
			found, err = increment.FindStart(ctx, o)
			return err
		})
		if err != nil || found == nil {
			return nil, err
		}
		if err := m.holdPosition(ctx, found.SourceKey, found.Stream); err != nil {
			return nil, err
		}
		outdated, err := found.Outdated(ctx, o)
		if err != nil {
			return nil, err
		}
		if outdated {
			m.releasePosition(ctx)
			continue
		}
		if found.Stream == nil {
			return found, nil
		}
		m.o.Log.Info("incremental run", "begins", found.Why)
		if found.IgnoredStart != "" {
			m.o.Log.Warn("startLocation has no effect, because the job has a position", "startLocation", found.IgnoredStart, "position", found.Location,
				"hint", `with a new "positionName" in the reader, the run moves all rows after startLocation, even those that were moved before`)
		}
		for _, w := range found.Warnings {
			m.o.Log.Warn(w.Text, "hint", w.Hint)
		}
		return found, found.Begin(ctx, o)
	}
}

func (m *Master) positionOptions() increment.Options {
	return increment.Options{Spec: m.o.Spec, Run: m.o.Run, Registry: m.o.Registry, Root: m.o.Root, OnCluster: m.o.Application != "", Log: m.o.Log}
}

// claimRows fails if another run of the job is moving the same rows, or has moved them since
// this run was planned. A commit that has begun is still completed.
func (m *Master) claimRows(ctx context.Context) error {
	if _, err := m.folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if m.held == nil && m.plan.SourceKey != "" {
		if err := m.holdPosition(ctx, m.plan.SourceKey, m.plan.Stream); err != nil {
			return err
		}
		if err := increment.Resume(ctx, m.positionOptions(), m.plan); err != nil {
			return err
		}
	}
	return m.o.Root.Overtaken(ctx, m.o.Spec.Name, m.plan)
}

// holdPosition makes this run the only one that reads a stream until releasePosition.
func (m *Master) holdPosition(ctx context.Context, sourceKey string, stream *job.Stream) error {
	h, err := m.o.Root.Hold(ctx, m.o.Spec.Name, sourceKey, stream, hold.Owner{Run: m.o.Run, Process: cmp.Or(m.o.Application, m.o.Owner)})
	if err != nil {
		return err
	}
	m.held = h
	m.goroutines.Go(func() {
		select {
		case <-ctx.Done():
		case <-h.Lost():
			m.events.put(sched.CannotContinue{Failure: sched.Failure{Reason: job.ReasonRunning,
				Cause: fmt.Sprintf("another run of job %s has taken over the position, because this one had not renewed it for a minute", m.o.Spec.Name)}})
		}
	})
	return nil
}

// releasePosition lets the next run of an incremental job begin. A master that was
// replaced leaves that to its successor.
func (m *Master) releasePosition(ctx context.Context) {
	if m.held == nil {
		return
	}
	ctx, cancel := m.shutdownContext(context.WithoutCancel(ctx))
	defer cancel()
	end := m.held.Release
	if m.final != nil && m.final.Failure.Reason == plugins.ReasonFenced {
		end = m.held.Abandon
	}
	if err := end(ctx); err != nil {
		m.o.Log.Warn("the position of the job is released late", "err", err)
	}
	m.held = nil
}
