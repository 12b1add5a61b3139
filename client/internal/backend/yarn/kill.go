package yarn

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// KillSubmission implements backend.ClusterRun.
func (f *clusterRun) KillSubmission(ctx context.Context, why string) (*job.Result, error) {
	isComing, err := f.session.KillSubmission(ctx, f.folder, why, f.report == nil, f.standingOf)
	if !isComing || err != nil {
		return nil, err
	}
	return killedBeforeYARN(f.run, "", why), nil
}

func killedBeforeYARN(run, name, why string) *job.Result {
	return backend.KilledEarly(run, name, why+" before YARN had an application of it")
}

// Kill implements backend.ClusterRun.
func (f *clusterRun) Kill(ctx context.Context, why string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, backend.KillDeadline,
		fmt.Errorf("application %s did not end within %s of being killed", f.application(), backend.KillDeadline))
	defer cancel()
	if err := f.yarn.Kill(ctx, f.report.ID, why); err != nil {
		return fmt.Errorf("kill application %s: %w", f.application(), errors.Join(err, context.Cause(ctx)))
	}
	report, err := f.yarn.Report(ctx, f.report.ID)
	if err != nil {
		return fmt.Errorf("look at killed application %s: %w", f.application(), err)
	}
	f.report = report
	return nil
}

// standingOf asks for an announced application, and keeps its report if YARN knows it.
func (f *clusterRun) standingOf(ctx context.Context, application string) (backend.Standing, error) {
	if backend.ClusterOf(application) != backend.YARN {
		return backend.Unknown, backend.ElsewhereError(f.run, &checkpoint.Submission{Application: application}, nil)
	}
	id, err := yarnid.ParseApplication(application)
	if err != nil {
		return backend.Unknown, fmt.Errorf("read announcement: %w", err)
	}
	report, err := f.yarn.Report(ctx, id)
	switch {
	case errors.Is(err, yarnrpc.ErrUnknownApplication):
		return backend.Unknown, nil
	case err != nil:
		return backend.Unknown, err
	}
	if f.report = report; report.State.Ended() {
		return backend.Ended, nil
	}
	return backend.Active, nil
}
