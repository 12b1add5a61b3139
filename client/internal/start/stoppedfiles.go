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
		s.complete(ctx, stopped.Run, s.repeatQuietly)
	case !errors.Is(err, fs.ErrNotExist) && stopped.State == ledger.Committing: // its job may name the partition of its day
		s.complete(ctx, stopped.Run, s.resumeQuietly)
	default: // the changed job may hide other columns, so the old one must not read more rows
	}
}
