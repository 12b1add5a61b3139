package tablerun

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/am/commit"
	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// commit makes the output visible, and sends the outcome as an event. No more units are accepted in this phase.
func (r *Run) commit(ctx context.Context) {
	if r.unchanged != nil {
		r.commitUnchanged(ctx)
	} else if err := r.commitPastDeletedRows(ctx); err != nil {
		r.o.Host.Send(sched.CommitFailed{Failure: step.FailureOf(err)})
	} else {
		r.o.Host.Send(sched.Committed{})
	}
}

func (r *Run) commitUnits(ctx context.Context) error {
	if err := r.refuseEmptyCommit(ctx); err != nil {
		return err
	}
	if err := r.refuseLostPartitions(ctx); err != nil {
		return err
	}
	if err := r.refuseMassDeleteAtCommit(ctx); err != nil {
		return err
	}
	if err := r.refuseOrphans(ctx); err != nil {
		return err
	}
	if err := r.buildKey(ctx); err != nil {
		return err
	}
	if err := r.writeDirty(ctx, r.journal.UnitsWithDirtyRows()); err != nil {
		return err
	}
	inTarget, err := r.targetPosition(ctx)
	if err != nil {
		return err
	}
	files := plugins.DeliveryOf(r.committer).MovesFiles
	r.committingFiles.Store(files)
	defer r.committingFiles.Store(false)
	target := r.committer.Committer
	var entry commit.Ledger
	if r.load != nil {
		entry = r.load
	}
	if err := r.admitWithoutEntry(ctx, ledger.AtCommit); err != nil {
		return err
	}

	var changes *plugins.Changes
	var ops []plugins.Op
	confirmed := increment.ConfirmKnownRows(ctx, r.positionOptions(), r.plan)
	outputs, err := commit.Run(ctx, commit.Options{Committer: target, Position: r.position(), Folder: r.Folder,
		Journal: r.journal.Journal, Plan: confirmed, Units: r.journal.EachUnit(), Unreadable: r.unreadable,
		Rereads: r.Spec.Setting.Verify == job.VerifyChecksum, Window: func() error { return r.o.Host.ConfirmCurrent(ctx) }, Log: r.Log,
		Sync: r.syncRun, Ledger: entry, InTarget: inTarget,
		BeforeChanges: func(ctx context.Context, op plugins.Op) error {
			err := r.o.Host.CommitTogether(ctx, &Target{Table: r.Table, Plan: r.plan, Writer: r.committer, Sync: r.syncRun}, op)
			r.isGroupOutdated = errors.Is(err, ErrSourceChanged)
			return err
		},
		Begins: func(op plugins.Op) {
			r.committingFiles.Store(files && !op.IsLong)
			changes = changes.Plus(op.Changes)
			ops = append(ops, op)
		}})
	if errors.Is(err, sqldb.ErrRowsRefused) {
		r.rowsRefusal.Store(&err)
	}
	if err != nil {
		return r.syncRun.NameDirtyRows(err, r.journal.EachUnit())
	}
	r.outputs = outputs
	r.changes = changes
	r.applied = ops
	return r.load.finish(ctx)
}
