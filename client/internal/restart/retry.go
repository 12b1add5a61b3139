package restart

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// A scheduler repeats its command with the same run id. After an outage the run continues with its plan. After other
// failures that plan would fail again, even if somebody has corrected the source: it counts the old dirty rows, and names
// the old files and columns. So such a retry plans the failed tables again, unless that could double a row.

// outlastsItsCause reports whether a run would fail for the same reason again if it continued with its plan.
func outlastsItsCause(reason plugins.Reason, exitCode int, spec *job.Spec) bool {
	switch reason {
	case job.ReasonErrorLimit, plugins.ReasonMassDelete, plugins.ReasonChanged, plugins.ReasonSchema, plugins.ReasonRepeatedKey,
		plugins.ReasonSnapshotLost, plugins.ReasonMismatch, plugins.ReasonLoss:
		return true
	case plugins.ReasonGone, plugins.ReasonNotFound: // any other job may have lost rows that somebody has deleted on purpose
		return spec.OnlySyncs() || spec.Setting.NewFiles
	case plugins.ReasonUnknown: // a trigger or a constraint of the target may have refused the staged rows
		return exitCode == job.ExitFailed && spec.OnlySyncs()
	}
	return false
}

// hasStalePlan reports whether the plan in a folder would fail again. Beside the cases of outlastsItsCause, that is so if
// rows in the target have refused the run before its first step. Whoever removes them may drop the table, which the old
// plan would not create.
func (n *NewStart) hasStalePlan(ctx context.Context, folder checkpoint.Folder, reason plugins.Reason, exitCode int) bool {
	return outlastsItsCause(reason, exitCode, n.Spec) || reason == plugins.ReasonExists && isUntouched(ctx, folder)
}

// findRetry returns the new start of an unfinished run whose job is unchanged; nil if the run continues.
func (r *Request) findRetry(ctx context.Context, n *NewStart) (*NewStart, error) {
	if r.Spec.Repeats() || r.Spec.ReadsHistory(r.Op.Registry) {
		return nil, nil
	}
	n.failedTables = map[string]bool{}
	if err := r.findOutdatedTables(ctx, n); err != nil {
		return nil, err
	}
	if r.IsResume {
		return nil, nil
	}
	if r.IsOfOldScript && hasLostRows(ctx, n.Run) {
		n.ExpectsDeletion = true
		n.failedTables[""] = true
	}
	hasFailed := r.Result != nil && r.Result.State == job.StateFailed
	if hasFailed {
		isAnswered, err := answersFailure(ctx, n.Folder, n.Spec, n.open)
		if err != nil {
			return nil, err
		}
		hasFailed = !isAnswered
	}
	if !hasFailed && len(n.failedTables) == 0 {
		return nil, nil
	}
	n.isRetry = true
	if n.Spec.HasTables() {
		var results []job.TableResult
		if hasFailed {
			results = r.Result.Tables
		}
		return n.findRetryOfTables(ctx, results, hasFailed && hasViolatedKeys(r.Result))
	}
	if len(n.failedTables) == 0 && r.Result.Facts.BadFile == "" && !n.hasStalePlan(ctx, n.Folder, r.Result.Reason, r.Result.ExitCode) {
		return nil, nil
	}
	if canRetry, err := canPlanAgain(ctx, n.Run); !canRetry || err != nil {
		return nil, err
	}
	return n, nil
}

// answersFailure reports whether the job has a new error limit or a new decision, with which the old plan may succeed.
func answersFailure(ctx context.Context, folder checkpoint.Folder, stored, open *job.Spec) (bool, error) {
	earlier, err := folder.Changes(ctx)
	if err != nil {
		return false, err
	}
	limits := cmp.Or(earlier.Limits, stored.Setting.Limits())
	decisions := stored.Setting.Decisions.And(earlier.Decisions)
	return open.Setting.Limits().ErrorLimit != limits.ErrorLimit || decisions.And(open.Setting.Decisions) != decisions, nil
}

// canPlanAgain reports whether a run has neither a commit that must be completed nor rows that it cannot take back.
func canPlanAgain(ctx context.Context, r *openrun.Run) (bool, error) {
	progress, err := r.Progress(ctx)
	if err != nil || progress.Succeeded || progress.Committing && !mayGiveUpCommit(ctx, r) {
		return false, err
	}
	rows, hint, err := findDuplicates(ctx, r)
	if err != nil {
		return false, err
	}
	if rows != "" {
		r.Op.Step("run %s keeps its plan and its dirty rows, because %s would be duplicated; %s", r.ID, rows, hint)
	}
	return rows == "", nil
}

func (n *NewStart) findRetryOfTables(ctx context.Context, results []job.TableResult, afterViolatedKeys bool) (*NewStart, error) {
	for _, t := range results {
		if t.State == job.StateFailed && n.hasStalePlan(ctx, n.Folder.Table(t.RunID), t.Reason, t.ExitCode) {
			n.failedTables[t.Table] = true
		}
	}
	stored, err := n.StoredTables(ctx, "")
	if err != nil {
		return nil, err
	}
	hasRefusal := slices.ContainsFunc(stored.List, func(t job.Table) bool { return t.Refusal != "" }) // only a new list ends it
	if len(n.failedTables) == 0 && !hasRefusal && !afterViolatedKeys {
		return nil, nil
	}
	if err := n.checkTables(ctx, false, false); err != nil {
		return nil, err
	}
	if err := n.tables.addLinkedTables(ctx, afterViolatedKeys); err != nil {
		return nil, err
	}
	if !hasRefusal && !slices.ContainsFunc(n.tables.steps, func(step tableStep) bool { return step != keepTable }) {
		return nil, nil
	}
	return n, nil
}

// retryStep decides about an unfinished table in a retry. A sync plans all of them again, because linked tables must
// read the same part of the log.
func (s *tableStarts) retryStep(ctx context.Context, table *openrun.Run, name string) (tableStep, error) {
	if !s.failedTables[name] && !s.Spec.OnlySyncs() {
		return keepTable, nil
	}
	if canRetry, err := canPlanAgain(ctx, table); !canRetry || err != nil {
		return keepTable, err
	}
	return discardTable, nil
}
