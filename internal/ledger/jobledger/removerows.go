package jobledger

import (
	"context"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// FindRowsOf returns the number of rows that an unfinished run has added, if the target can prove which they are.
// Otherwise its error is a ledger.NoProof, and rows is the number of the checkpoints; 0 if that is unknown.
func (t *Target) FindRowsOf(ctx context.Context, run string) (rows int64, _ error) {
	err := t.withRemover(ctx, run, func(_ *ledger.Load, remover ledger.RowRemover, search ledger.RowSearch) (err error) {
		rows, err = remover.FindOwnRows(ctx, search)
		return err
	})
	return rows, err
}

// RemoveRowsOf removes those rows, if they still have this number. The caller then gives the run up.
func (t *Target) RemoveRowsOf(ctx context.Context, run string, rows int64) error {
	return t.withRemover(ctx, run, func(load *ledger.Load, remover ledger.RowRemover, search ledger.RowSearch) error {
		if err := t.refuseRunning(ctx, load); err != nil {
			return err
		}
		return remover.RemoveOwnRows(ctx, search, rows)
	})
}

// refuseRunning fails for a load that is under way. load may be nil.
func (t *Target) refuseRunning(ctx context.Context, load *ledger.Load) error {
	if load == nil || load.Holder == nil {
		return nil
	}
	isRunning, err := t.Watch().IsRunning(ctx, load)
	if isRunning && err == nil {
		return ledger.NoProof("it is under way")
	}
	return err
}

// withRemover makes the writer of an unfinished run, whether that run has had many tables or one.
func (t *Target) withRemover(ctx context.Context, run string, use func(*ledger.Load, ledger.RowRemover, ledger.RowSearch) error) error {
	h, err := t.Read(ctx)
	if err != nil {
		return err
	}
	var load *ledger.Load
	if t.Spec.Table != nil {
		load, err = t.Entry(ctx, h, job.TableRun(job.WithoutTableRuns(run), t.Spec.Table.Name))
	}
	if load == nil && err == nil {
		load, err = t.Entry(ctx, h, run)
	}
	if err != nil {
		return err
	}
	if err := refuseRemoval(h, load); err != nil {
		return err
	}
	plan, err := t.planOf(ctx, load)
	if err != nil {
		return err
	}
	var search ledger.RowSearch
	if plan.Stream != nil && plan.Increment != nil && plan.Increment.Kind == job.NewRows {
		search.GrowingColumn = plan.Stream.Source.Column
	}
	return t.withWriter(load.Run, plan, func(writer *abilities.Writer) error {
		if writer.RowRemover == nil {
			return ledger.NoProof("this kind of target cannot tell them from other rows")
		}
		return use(load, writer.RowRemover, search)
	})
}

// refuseRemoval has the reasons that the ledger shows. load may be nil.
func refuseRemoval(h *ledger.Head, load *ledger.Load) error {
	switch {
	case load == nil || load.State == ledger.Aborted || load.State == ledger.GivenUp:
		return ledger.NoProof("the ledger of the target has no such unfinished run")
	case load.State == ledger.Committed || load.State == ledger.Committing || load.HasBegunCommit:
		return ledger.NoProof("it has begun the commit of this table")
	case !load.IsDirect || load.Mode != ledger.Append && load.Mode != ledger.Copy:
		return ledger.NoProof("it has not only inserted rows")
	}
	for _, other := range h.Loads { // that run may have written the same rows, after somebody had deleted them
		isLater := other.Number > load.Seen || other.Changed.After(load.Planned)
		if other.State == ledger.Committed && isLater && other.Part == load.Part && other.Counters.RowsWritten > 0 {
			return ledger.NoProof("run " + job.WithoutTableRuns(other.Run) + " has written to the table since")
		}
	}
	return nil
}

// planOf looks in the ledger, and then in the state folder.
func (t *Target) planOf(ctx context.Context, load *ledger.Load) (*job.Plan, error) {
	saved, err := ReadSaved(load.Saved)
	if saved.Plan != nil || err != nil {
		return saved.Plan, err
	}
	plan, err := t.Root.Run(load.Run).Plan(ctx)
	if err != nil || !plan.Created.Equal(load.Planned) {
		return nil, ledger.NoProof("neither the ledger nor this state folder has its plan")
	}
	return plan, nil
}
