package start

import (
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
)

// A load of new files can stop with a part of its rows in the target. No later one can begin then. Nobody repeats the run id
// of a job in cron, so the next start completes that load, also on another machine.

// completeStoppedFiles completes an unfinished load of new files. It leaves each failure to the master of the new run,
// which refuses to load a file twice.
func (s *starter) completeStoppedFiles(ctx context.Context) {
	if !s.Spec.Setting.NewFiles || s.Spec.HasTables() || s.resume != nil || s.toGiveUp != "" {
		return
	}
	var stopped *ledger.Load
	var isSameJob bool
	o := jobledger.Options{Spec: s.Spec, Registry: s.op.Registry, Run: s.Run, Root: s.root, Log: s.op.Log}
	err := jobledger.With(ctx, o, func(t *jobledger.Target) (err error) {
		stopped, isSameJob, err = t.FindStoppedFiles(ctx)
		return err
	})
	if stopped == nil || err != nil {
		return
	}
	_, err = s.op.StoredSpec(ctx, s.root.Run(stopped.Run), stopped.Run)
	switch {
	case isSameJob:
		err = s.repeatQuietly(ctx, stopped.Run)
	case !errors.Is(err, fs.ErrNotExist) && stopped.State == ledger.Committing: // its job may name the partition of its day
		err = s.resumeQuietly(ctx, stopped.Run)
	default: // the changed job may hide other columns, so the old one must not read more rows
		return
	}
	if err != nil {
		s.op.Log.Info("an unfinished run was not completed", "of", stopped.Run, "err", err)
		return
	}
	s.op.Step("the unfinished run %s is complete now", stopped.Run)
}

// repeatQuietly starts the job once under the id of another run. It sends no events, because a scheduler would take them
// for events of the new run.
func (s *starter) repeatQuietly(ctx context.Context, id string) (err error) {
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
		return err
	}
	return awaitSuccess(ctx, run)
}
