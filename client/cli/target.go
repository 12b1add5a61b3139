package cli

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// targetDeadline limits the calls to one target.
const targetDeadline = 2 * time.Minute

// withTarget calls fn with a writer of a run's target, within targetDeadline. planned is the time
// of the plan, which some targets use in names.
func (e *env) withTarget(ctx context.Context, open *job.Spec, run string, planned time.Time, fn func(context.Context, plugins.Writer) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, targetDeadline, fmt.Errorf("the target did not answer within %s", targetDeadline))
	defer cancel()
	writer, err := open.NewWriter(e.registry, run, &job.Plan{Created: planned}, e.log)
	if err != nil {
		return err
	}
	return errors.Join(fn(ctx, writer), writer.Close())
}

// giveUp makes the target forget an unfinished run. It does nothing if run is empty.
func (e *env) giveUp(ctx context.Context, open *job.Spec, run string) error {
	if run == "" {
		return nil
	}
	return e.withTarget(ctx, open, "give-up", time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
		unfinished, ok := plugins.As[plugins.RunTracker](writer)
		if !ok {
			return errcode.New(errcode.Usage, "--give-up "+run, fmt.Errorf("a target of %s keeps nothing of runs that have not ended", open.Writer.Plugin))
		}
		if err := unfinished.GiveUp(ctx, run); err != nil {
			return err
		}
		e.log.Info("gave up a run that had not ended", "run", run)
		return nil
	})
}

// restoreTarget undoes the target's settings for the load, in place of an ApplicationMaster that
// has died. YARN gives a killed one only 250 ms.
func (s *session) restoreTarget(ctx context.Context, f *clusterRun) (failed error) {
	open, err := s.env.storedSpec(ctx, f.folder, f.run)
	if err == nil {
		err = s.env.withTarget(ctx, open, f.run, time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
			if target, ok := plugins.As[plugins.SettingsRestorer](writer); ok {
				failed = target.Restore(ctx)
			}
			return nil
		})
	}
	if err != nil { // such as the run of another user; most targets have nothing to restore
		s.env.log.Debug("the target of the run is not known", "run", f.run, "err", err)
	}
	return failed
}
