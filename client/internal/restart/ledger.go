package restart

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
)

// The master asks the ledger of the target before it writes. The client asks too, where the answer changes what it does
// with a run folder: before a retry, before it reports an old success, and before it removes output.

// findOutdatedTables adds the unfinished tables that need a new plan to failedTables. A plain run has the name "".
// It refuses a run that would put old rows over newer ones.
func (r *Request) findOutdatedTables(ctx context.Context, n *NewStart) error {
	list, err := n.withSecretsOfRetry().StoredTables(ctx, "")
	if err != nil {
		return nil // the run reports a damaged list
	}
	changes, err := n.Folder.Changes(ctx)
	if err != nil {
		return err
	}
	check := retryCheck{
		isResume:       r.IsResume,
		permitted:      changes.Then(r.Changes).Over(r.Spec).Permitted(),
		unrecordedRuns: sync.OnceValues(func() ([]unrecordedRun, error) { return n.unrecordedRunsOfTarget(ctx, r.At) }),
	}
	found := make([]planState, len(list.List))
	err = list.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
		found[i] = check.inspect(ctx, t)
		return found[i].refusal
	})
	n.OutdatedCommits = map[string]bool{}
	for i, t := range list.List {
		if found[i].isOutdated {
			n.failedTables[t.Name] = true
			n.OutdatedCommits[t.Name] = found[i].hasCommit
		}
	}
	return err
}

// withSecretsOfRetry returns the unchanged run with the passwords of the caller, which may be newer than the stored ones.
func (n *NewStart) withSecretsOfRetry() *openrun.Run {
	spec := *n.Spec
	spec.Reader, spec.Writer, spec.Rules, spec.Secrets = n.open.Reader, n.open.Writer, n.open.Rules, n.open.Secrets
	run := *n.Run
	run.Spec = &spec
	return &run
}

// retryCheck has what the tables of one retry share.
type retryCheck struct {
	isResume       bool
	permitted      question.Permitted
	unrecordedRuns func() ([]unrecordedRun, error)
}

// planState says what a retry does with the plan of one table.
type planState struct {
	isOutdated, hasCommit bool
	refusal               error
}

// inspect finds out whether the plan of one table is outdated, and whether its retry is refused. It leaves a damaged folder
// and an unreachable target to the run, which reports them.
func (c retryCheck) inspect(ctx context.Context, t *openrun.Run) (found planState) {
	progress, progressErr := t.Progress(ctx)
	plan, planErr := t.Folder.PlanWithoutSplits(ctx)
	if progressErr != nil || planErr != nil || t.SpecErr != nil || progress.Succeeded {
		return found
	}
	found.hasCommit = progress.Committing
	isIncremental := plan.Until != "" && !t.Spec.OnlySyncs()
	position := increment.PlannedPosition{Spec: t.Spec, Root: t.Folder.Root(), Plan: plan}
	hasAsked := false
	err := t.WithLedger(ctx, plan, func(ctx context.Context, target *jobledger.Target) error {
		target.IsOvertaken, position.Ledger = increment.IsOvertakenIn(target), target
		request, v, err := c.decide(ctx, t, target, progress)
		found.isOutdated = v.Action == ledger.ReadAgain
		isElsewhere := v.Action == ledger.Replan // another state folder has continued the load
		isHopeless := v.Action == ledger.Refuse && v.Reason == ledger.Overwritten
		if err == nil && (isHopeless || found.isOutdated && c.isResume) {
			found.refusal = fmt.Errorf("resume %s: %w", job.WithoutTableRuns(t.ID), jobledger.Refusal(request, v))
		}
		hasAsked = err == nil
		if hasAsked && isIncremental && !isElsewhere && !found.isOutdated {
			found.isOutdated = isOvertaken(ctx, position, progress)
		}
		return err
	})
	if err != nil {
		t.Op.Log.Info("the ledger of the target was not asked before the retry", "err", err)
		if !t.Spec.Start.HasLedger() && !isIncremental { // the master does not know the unrecorded runs
			found.refusal = err
		}
	}
	if isIncremental && !hasAsked {
		position.Ledger = nil
		found.isOutdated = isOvertaken(ctx, position, progress)
	}
	return found
}

// isOvertaken reports whether a later run has moved the rows of an unfinished one. The run reports a damaged position.
func isOvertaken(ctx context.Context, position increment.PlannedPosition, progress openrun.Progress) bool {
	if progress.Committing {
		isOvertaken, _ := position.IsOvertakenBeforeItsMove(ctx) // see above
		return isOvertaken
	}
	return errors.Is(position.Overtaken(ctx), checkpoint.ErrOvertaken)
}

// decide asks what the next master of the run would be told.
func (c retryCheck) decide(ctx context.Context, t *openrun.Run, target *jobledger.Target, progress openrun.Progress) (r ledger.Request, v ledger.Verdict, err error) {
	if r, err = target.RequestToResume(ctx, progress.Committing); err != nil {
		return r, v, err
	}
	r.Permitted = slices.Concat(r.Permitted, c.permitted)
	if target.Unrecorded, err = unrecordedLoads(ctx, c.unrecordedRuns, t, r); err != nil {
		return r, v, err
	}
	v, err = target.DecideNow(ctx, r)
	return r, v, err
}

// mayGiveUpCommit reports whether the run may start again although its commit has begun.
func mayGiveUpCommit(ctx context.Context, r *openrun.Run) bool {
	return r.OutdatedCommits[r.Table.Name] || r.SyncsRows(ctx)
}

// checkOldSuccess refuses to report a success whose rows are gone. It returns a reason if the run loads them again instead.
func (n *NewStart) checkOldSuccess(ctx context.Context) (ledger.Reason, error) {
	list, err := n.withSecretsOfRetry().StoredTables(ctx, "")
	if err != nil {
		return "", err
	}
	verdicts, failures := make([]ledger.Verdict, len(list.List)), make([]error, len(list.List))
	err = list.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
		var request ledger.Request
		request, verdicts[i], failures[i] = lookForOldRows(ctx, t)
		if verdicts[i].Action == ledger.Refuse {
			return jobledger.Refusal(request, verdicts[i])
		}
		return failures[i]
	})
	if failure := cmp.Or(failures...); failure != nil && errors.Is(err, failure) {
		n.Op.Log.Warn("weft cannot tell whether the target still has the rows of the run: "+failure.Error(), "subject", "writer")
		return "", nil
	}
	if i := slices.IndexFunc(verdicts, func(v ledger.Verdict) bool { return v.Reason == ledger.Overwritten }); i >= 0 {
		n.Op.Step("run %s has replaced rows of run %s since", job.WithoutTableRuns(verdicts[i].Other.Run), n.ID)
	}
	if i := slices.IndexFunc(verdicts, func(v ledger.Verdict) bool { return v.Action == ledger.ReadAgain }); i >= 0 {
		return verdicts[i].Reason, err
	}
	if err == nil && hasOnlyStreamed(ctx, n.Run) {
		return ledger.Unrecorded, nil
	}
	return "", err
}

// hasOnlyStreamed reports whether a sync has applied the changes of a log without an entry in any ledger.
func hasOnlyStreamed(ctx context.Context, r *openrun.Run) bool {
	result, err := r.Folder.Result(ctx)
	return err == nil && r.Spec.OnlySyncs() && result.Log != nil && result.Log.Changes > 0 && result.Ledger == ""
}

// lookForOldRows asks the ledger whether the target still has the rows of a successful run. The verdict is zero for a table
// that has written no row.
func lookForOldRows(ctx context.Context, r *openrun.Run) (request ledger.Request, v ledger.Verdict, err error) {
	plan, planErr := r.Folder.PlanWithoutSplits(ctx)
	result, resultErr := r.Folder.Result(ctx)
	if planErr != nil || resultErr != nil || r.SpecErr != nil || result.RowsWritten == 0 {
		return request, v, nil
	}
	err = r.WithLedger(ctx, plan, func(ctx context.Context, target *jobledger.Target) (err error) {
		if request, err = target.RequestToReport(ctx, result); err == nil {
			v, err = target.DecideNow(ctx, request)
		}
		return err
	})
	return request, v, err
}
