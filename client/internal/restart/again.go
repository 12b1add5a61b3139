package restart

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// checkAgain refuses to repeat a successful run if its target would then have rows twice, or would still miss them.
// It also refuses a repetition that would fail before its first row.
func (n *NewStart) checkAgain(ctx context.Context, changed bool) error {
	plan, err := n.Folder.Plan(ctx)
	if err != nil {
		return backend.IgnoreMissing(err) // a new start was begun before, and has noted it
	}
	n.Earlier = append(n.Earlier, plan.Created)
	if err := n.refuseWrongRows(ctx, plan, changed); err != nil {
		return err
	}
	return n.refuseCertainFailure(ctx, plan)
}

// refuseWrongRows looks for rows that the repetition of a plan would double or miss.
func (n *NewStart) refuseWrongRows(ctx context.Context, plan *job.Plan, changed bool) error {
	if n.open.AcceptDeleted {
		return nil
	}
	if _, v, err := lookForOldRows(ctx, n.withSecretsOfRetry()); err == nil && v.Action == ledger.ReadAgain && v.Reason == ledger.Restored {
		return nil
	}
	if plan.Until != "" && !changed {
		positions, err := n.root.Of(n.open).Positions(ctx, n.open.Name, plan.SourceKey)
		if checkpoint.IgnoreDamage(err) != nil {
			return err
		}
		if len(positions) > 0 || err != nil { // the run reads only the rows that have come since
			return n.refuseDeletedIncrement(ctx, positions)
		}
	}
	doubled, err := n.rowsThatStay(ctx)
	if err != nil || doubled == "" {
		return err
	}
	problem := errcode.New(errcode.Checkpoint, "run "+n.ID+" again", job.NeedsPerson.Mark(fmt.Errorf("%s would be duplicated", doubled)))
	problem.Hint, problem.Advice = remedy.Hint("%s; remove these rows from the target, and repeat this command with %s. A new %s adds the rows once more. %s",
		remedy.NothingChanged, remedy.AcceptDeleted, remedy.RunID, jobledger.WhyRowsOfSuccessStay).Fields()
	return question.RepeatedRun.About("").Mark(problem)
}

// rowsThatStay describes the rows of the run that its repetition would not replace; "" if there are none.
func (n *NewStart) rowsThatStay(ctx context.Context) (rows string, err error) {
	commit, err := n.Folder.Commit(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		commit, err = &checkpoint.Commit{}, nil
	}
	if err != nil {
		return "", err
	}
	err = n.Op.WithTarget(ctx, n.open, n.ID, time.Time{}, func(ctx context.Context, writer plugins.Writer) (err error) {
		rows, err = plugins.TargetInfoOf(writer).Duplicates(ctx, commit.Ops)
		return err
	})
	if err != nil || rows != "" {
		return rows, err
	}
	return replayedRows(ctx, n.Run, n.open)
}

// refuseDeletedIncrement refuses to repeat an incremental append whose target is empty now. Whoever deletes a day and runs it
// again expects its rows back, but they are below the position.
func (n *NewStart) refuseDeletedIncrement(ctx context.Context, positions []checkpoint.Position) error {
	hasWritten := slices.ContainsFunc(positions, func(p checkpoint.Position) bool {
		return slices.ContainsFunc(p.History, func(load job.Increment) bool { return load.Run == n.ID && load.Rows > 0 })
	})
	if !hasWritten {
		return nil
	}
	isWiped := false
	err := n.Op.WithTarget(ctx, n.open, n.ID, time.Time{}, func(ctx context.Context, writer plugins.Writer) (err error) {
		if target := plugins.TargetInfoOf(writer); target.FindRows != nil && plugins.RemovalOf(writer).Extent == "" {
			isWiped, err = target.IsWiped(ctx)
		}
		return err
	})
	if err != nil || !isWiped {
		return err
	}
	problem := errcode.New(errcode.Checkpoint, "run "+n.ID+" again",
		job.NeedsPerson.Mark(errors.New("the rows that it has written are gone from the target, and it would read only newer ones")))
	problem.Hint, problem.Advice = remedy.Hint("%s; repeat this command with %s, which reads those rows again. A new %s reads only the new rows",
		remedy.NothingChanged, remedy.AcceptDeleted, remedy.RunID).Fields()
	return question.RepeatedRun.About("").Mark(problem)
}
