package tablerun

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/check/verify"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// verifyDeadline is for reading a whole table back.
const verifyDeadline = 24 * time.Hour

// verifiesTarget reports whether the master reads the whole target back. If single units can
// be read back, the containers do that instead.
func (r *Run) verifiesTarget() bool {
	units := r.committer.Rereader != nil
	whole := r.committer.RunRereader != nil
	return whole && !units && r.Spec.Setting.Verify != job.VerifyOff
}

// verifyTarget compares the target with the written rows and sends the outcome.
func (r *Run) verifyTarget(ctx context.Context) {
	if err := retry.Insist(ctx, r.Log, verifyDeadline, "read the target back", r.compare); err != nil {
		r.o.Host.Send(sched.VerifyFailed{Failure: step.FailureOf(err)})
		return
	}
	r.o.Host.Send(sched.TargetVerified{})
}

// compare reads the whole target back if the job asks for it. If that would prove nothing,
// it stores the reason. An existing commit plan means that the comparison is done.
func (r *Run) compare(ctx context.Context) error {
	c, err := r.Folder.Commit(ctx)
	if err == nil {
		r.unreadable = c.Unreadable
		return nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	target := r.committer.RunRereader
	if r.Spec.Setting.Verify != job.VerifyChecksum {
		if checker := r.committer.RereadChecker; checker != nil {
			if err := checker.CheckReread(ctx); err != nil {
				return r.notReadable(err)
			}
			return nil
		}
		reader, err := target.RereadRun(ctx, r.plan.Target)
		if err != nil {
			return r.notReadable(err)
		}
		return reader.Close()
	}
	r.Log.Info("reading the target back")
	rows, hash, err := verify.ReadBack(ctx, target, r.plan.Target)
	if err != nil {
		return r.notReadable(err)
	}
	written, sum := checkpoint.Totals(r.journal.Units())
	if rows == written.RowsWritten && hash == sum {
		return nil
	}
	state := "nothing became visible"
	if rows := plugins.TargetInfoOf(r.committer).IrreversibleRows; rows != "" {
		state = rows + " stay there"
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMismatch, Op: "verify the target",
		Hint: state + "; `weft verify " + r.ID + "` names rows that differ. Somebody else may have changed the table while it was loaded",
		Err: fmt.Errorf("%d rows with the sum %016x were written, %d rows with the sum %016x are read back",
			written.RowsWritten, sum, rows, hash)}
}

// notReadable stores an ErrNotReadable as a note, and returns any other error.
func (r *Run) notReadable(err error) error {
	if !errors.Is(err, plugins.ErrNotReadable) {
		return err
	}
	r.unreadable = err.Error()
	r.Log.Info("the target is not read back", "why", err)
	return nil
}
