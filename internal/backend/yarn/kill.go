package yarn

import (
	"context"
	"errors"
	"fmt"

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
	if !f.active() && (f.report == nil || f.report.User == b.cluster.User) { // another user's client could not read the request
		coming, err = b.session.KillSubmission(ctx, f.folder, why, f.report == nil, func(ctx context.Context, application string) (backend.Standing, error) {
			if backend.ClusterOf(application) != backend.YARN {
				return backend.Unknown, backend.ElsewhereError(f.run, &checkpoint.Submission{Application: application}, nil)
			}
			return b.standingOf(ctx, application, &f.report)
		})
		if err != nil {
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

// standingOf asks for an announced application, and stores its report if YARN knows it.
func (b *Backend) standingOf(ctx context.Context, application string, found **rm.Report) (backend.Standing, error) {
	id, err := yarnid.ParseApplication(application)
	if err != nil {
		return backend.Unknown, fmt.Errorf("read announcement: %w", err)
	}
	report, err := b.yarn.Report(ctx, id)
	switch {
	case errors.Is(err, yarnrpc.ErrUnknownApplication):
		return backend.Unknown, nil
	case err != nil:
		return backend.Unknown, err
	}
	if *found = report; report.State.Ended() {
		return backend.Ended, nil
	}
	return backend.Active, nil
}
