package yarn

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// kill ends the application or the submission of a run, and returns the result.
func (b *Backend) kill(ctx context.Context, f *clusterRun, why string) (_ *job.Result, err error) {
	coming := false
	if !f.active() {
		if coming, err = b.killSubmission(ctx, f, why); err != nil {
			return nil, err
		}
	}
	switch {
	case f.active():
		if err := b.killApplication(ctx, f, why); err != nil {
			return nil, err
		}
		return b.finalResult(ctx, f)
	case coming:
		result := killedBeforeYARN(f.run, "", why)
		if spec, err := f.folder.Spec(ctx); err == nil {
			result.Job = spec.Name
		}
		return result, f.folder.PutResult(ctx, result)
	}
	result, _, err := b.resultOf(ctx, f)
	if err == nil {
		b.session.Log.Info("the run has ended already", "run", f.run, "application", result.ApplicationID)
	}
	return result, err
}

func killedBeforeYARN(run, name, why string) *job.Result {
	return backend.KilledEarly(run, name, why+" before YARN had an application of it")
}

// killApplication kills the application of a run and waits until it is over; f.report is
// the last report then.
func (b *Backend) killApplication(ctx context.Context, f *clusterRun, why string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, backend.KillDeadline,
		fmt.Errorf("application %s did not end within %s of being killed", f.application(), backend.KillDeadline))
	defer cancel()
	if err := b.yarn.Kill(ctx, f.report.ID, why); err != nil {
		return fmt.Errorf("kill application %s: %w", f.application(), errors.Join(err, context.Cause(ctx)))
	}
	report, err := b.yarn.Report(ctx, f.report.ID)
	if err != nil {
		return fmt.Errorf("look at killed application %s: %w", f.application(), err)
	}
	f.report = report
	return nil
}

// A run can be killed while a client is still bringing it onto the cluster:
//
//	weft kill                                  the client
//	waits for the run folder                   checks the job, and makes the folder
//	writes into the run folder that the        looks for that before it submits the application,
//	run is killed, and waits for an answer     and after YARN has taken it
//	                                           ends what it has submitted, and answers
//	kills the application if YARN knows it
//
// A dead client does not answer, so the wait ends after announceGrace.

// killSubmission kills a run without an active application. It returns false if no client is
// submitting one.
func (b *Backend) killSubmission(ctx context.Context, f *clusterRun, why string) (coming bool, err error) {
	if f.report != nil && f.report.User != b.cluster.User {
		return false, nil // its client could not read what is written here
	}
	if _, err := f.folder.FS.Stat(ctx, f.folder.Dir); err != nil {
		return false, ignoreForeign(err)
	}
	var mark int64
	var last *checkpoint.Submission
	for {
		if mark, last, err = f.folder.NewestSubmission(ctx); err != nil {
			b.session.Log.Debug("look for a submission that is under way", "run", f.run, "err", err)
			return false, nil // the caller returns the known state
		}
		if coming, err = b.beingSubmitted(ctx, f, last); err != nil {
			return false, err
		}
		mark++
		killed := last.Next()
		killed.Killed = why
		// Write it even if no client is visible: one may still be checking the job.
		if err = f.folder.PutSubmission(ctx, mark, killed); !errors.Is(err, fs.ErrExist) {
			break
		}
	}
	if !coming {
		return false, ignoreForeign(err)
	}
	if err != nil {
		return true, err
	}
	return true, b.awaitAnswer(ctx, f, mark, last)
}

// beingSubmitted says whether a client is at work on the run: it has announced an application a
// moment ago, or has just made the folder.
func (b *Backend) beingSubmitted(ctx context.Context, f *clusterRun, last *checkpoint.Submission) (bool, error) {
	if result, err := f.folder.Result(ctx); err == nil && result.State == job.StateSucceeded {
		return false, nil // a client moves that result away before it submits again; a kill must not replace it
	}
	var moment time.Time
	switch {
	case last == nil && f.report != nil:
		return false, nil
	case last == nil:
		info, err := f.folder.FS.Stat(ctx, f.folder.Dir)
		if err != nil {
			return false, ignoreForeign(err)
		}
		moment = info.ModTime
	default:
		report, err := b.announcedBy(ctx, last)
		if report != nil && !report.State.Ended() { // YARN has heard of it since
			f.report = report
			return true, nil
		}
		if report != nil || err != nil || last.Application == "" {
			return false, err
		}
		moment = last.Announced
	}
	ago, err := f.folder.Since(ctx, moment)
	return err == nil && ago < announceGrace, ignoreForeign(err)
}

// announcedBy returns the application that was announced; nil while YARN does not know it.
func (b *Backend) announcedBy(ctx context.Context, a *checkpoint.Submission) (*rm.Report, error) {
	if a == nil || a.Application == "" {
		return nil, nil
	}
	id, err := yarnid.ParseApplication(a.Application)
	if err != nil {
		return nil, err
	}
	report, err := b.yarn.Report(ctx, id)
	if errors.Is(err, yarnrpc.ErrUnknownApplication) {
		return nil, nil
	}
	return report, err
}

// awaitAnswer waits until the client answers, YARN knows the application (f.report is then set), or
// announceGrace ends.
func (b *Backend) awaitAnswer(ctx context.Context, f *clusterRun, mark int64, last *checkpoint.Submission) error {
	grace := time.NewTimer(announceGrace)
	defer grace.Stop()
	ticker := time.NewTicker(reportPause)
	defer ticker.Stop()
	for {
		report, err := b.announcedBy(ctx, last)
		if report != nil || err != nil {
			f.report = report
			return err
		}
		n, _, err := f.folder.NewestSubmission(ctx)
		if n > mark || err != nil {
			return err
		}
		select {
		case <-ticker.C:
		case <-grace.C:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
