package am

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/internal/tablerun"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// end stores the result and reports it to Resources, unless this master was replaced. ctx has no end.
func (m *Master) end(ctx context.Context) (r *job.Result, err error) {
	isStored, isReplaced := false, m.final.Failure.Reason == plugins.ReasonFenced
	if err = replacedError(m.o.Run, *m.final); err == nil {
		r = m.result(ctx)
		m.postQuestions(ctx, r)
		awaitTimeline := m.timeline.end(ctx, r)
		isStored, err = m.journal.StoreResult(ctx, m.o.Spec, m.o.Log, r)
		awaitTimeline()
	}
	closing := m.layout.close(ctx, isStored && r.State == job.StateSucceeded, isReplaced)
	m.held.Release(ctx, isReplaced)
	if err != nil {
		return nil, errors.Join(err, closing, m.journal.Close())
	}
	return r, errors.Join(m.report(ctx, r), closing, m.journal.Close())
}

// replacedError returns an error that wraps ErrNotCurrent if a run has ended because its master was replaced.
func replacedError(run string, final sched.Finish) error {
	why := final.Failure
	if why.Reason != plugins.ReasonFenced {
		return nil
	}
	return &plugins.Error{Class: plugins.Permanent, Reason: why.Reason, Op: "run " + run, Err: fencedError(why.Cause), Hint: why.Hint, Advice: why.Advice}
}

// fencedError is ErrNotCurrent in the words of its cause, which may also be a folder that somebody has removed.
type fencedError string

func (e fencedError) Error() string { return string(e) }
func (fencedError) Unwrap() error   { return ErrNotCurrent }

func (m *Master) result(ctx context.Context) *job.Result {
	r := m.layout.result(*m.final, m.feed.Report(ctx, m.Snapshot().Stream))
	r.MasterAttempts, r.Warnings, r.Lacks = m.generation, m.o.Warnings.List(), m.lacks
	m.summaryNotes.addTo(r)
	m.snap.achieved().addTo(r)
	completeWeaker(r)
	m.feed.FailForStoppedTables(r, m.o.Mask)
	r.Spell(m.o.Spec.FrontEnd())
	return r
}

// report ends the application.
func (m *Master) report(ctx context.Context, r *job.Result) error {
	ctx, cancel := step.ShutdownContext(context.WithoutCancel(ctx), m.o.Spec)
	defer cancel()
	if err := m.o.Resources.Finish(ctx, FinalOf(r)); err != nil {
		return fmt.Errorf("finish application: %w", err)
	}
	return nil
}

// FinalOf returns the final status of a run with a result.
func FinalOf(r *job.Result) Final {
	cause, hint := errcode.ForOutsiders(r)
	return Final{State: r.State, Diagnostics: strings.TrimSpace(cause + "\n" + hint), TrackingURL: r.TrackingURL}
}

// handleOpenError ends a run whose folder cannot be opened.
func (m *Master) handleOpenError(ctx context.Context, err error) (*job.Result, error) {
	r, err := m.storeOpenError(ctx, m.self(), err)
	if err != nil {
		return nil, err
	}
	return r, m.report(ctx, r)
}

// storeOpenError turns a fatal error of opening a run folder into its result, because later app attempts would get it
// too. It returns any other error, which leaves the run to the next app attempt.
func (m *Master) storeOpenError(ctx context.Context, t tablerun.Table, err error) (*job.Result, error) {
	if plugins.ClassOf(err) != plugins.Fatal {
		return nil, err
	}
	ctx, cancel := step.ShutdownContext(context.WithoutCancel(ctx), m.o.Spec)
	defer cancel()
	r := m.parent.NewResult(t, m.start, sched.Finish{State: job.StateFailed, Failure: step.FailureOf(err)})
	if r.Reason != job.ReasonVersion { // another version's folder stays as it is
		if err := t.Folder.PutResult(ctx, r); err != nil {
			t.Log.Error("result not stored", "err", err)
		}
	}
	return r, nil
}
