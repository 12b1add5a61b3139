package start

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// complete ends another run of the job before this one begins. That run sends no events, because a scheduler would take them
// for events of the new one. After a failure, the master of the new run refuses to double or skip rows.
func (s *starter) complete(ctx context.Context, id string, way func(ctx context.Context, id string) (*job.Result, error)) {
	result, err := way(ctx, id)
	if err == nil && result.State != job.StateSucceeded {
		err = errors.New("the run has failed again")
	}
	if err != nil {
		s.op.Log.Info("an unfinished run was not completed", "of", id, "err", err)
		return
	}
	s.op.Step("the unfinished run %s is complete now; rows written: %d", id, result.RowsWritten)
	s.hasCompletedRows = s.hasCompletedRows || result.RowsWritten > 0
}

// resumeQuietly resumes a run of this state folder, and waits for it.
func (s *starter) resumeQuietly(ctx context.Context, id string) (*job.Result, error) {
	quiet := *s.op.Env
	quiet.Config.Notify = nil
	stopped, err := runhandle.Find(ctx, &quiet, id, runhandle.OptionsAt(s.at))
	if err != nil {
		return nil, err
	}
	resumed, err := Resume(ctx, stopped, ResumeOptions{NoCheck: true})
	if err != nil {
		return nil, err
	}
	return resumed.Wait(ctx, runhandle.WaitOptions{})
}

// repeatQuietly starts the job once under the id of another run, and waits for it.
func (s *starter) repeatQuietly(ctx context.Context, id string) (_ *job.Result, err error) {
	quiet := *s.op.Env
	quiet.Config.Notify = nil
	op := quiet.Begin(id)
	defer op.End(&err)
	once := *s.Spec
	once.Setting.Every = 0
	retry := &starter{op: op, at: s.at, isStep: true}
	retry.Run = id
	retry.NoCheck = true
	run, err := retry.start(ctx, func() error {
		retry.Spec = &once
		return nil
	})
	if err != nil {
		return nil, err
	}
	return run.Wait(ctx, runhandle.WaitOptions{})
}
