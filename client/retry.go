package client

import (
	"cmp"
	"context"
	"slices"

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

// hasStalePlan is outlastsItsCause for the run in a folder. It is also true if rows in the target have refused the run before
// its first step. Whoever removes them may drop the table, which the old plan would not create.
func (n *newStart) hasStalePlan(ctx context.Context, folder checkpoint.Folder, reason plugins.Reason, exitCode int) bool {
	return outlastsItsCause(reason, exitCode, n.spec) || reason == plugins.ReasonExists && isUntouched(ctx, folder)
}

// findRetry returns the new start of an unfinished run whose job is unchanged; nil if the run continues.
func (s *starter) findRetry(ctx context.Context, n *newStart) (*newStart, error) {
	if s.Spec.Repeats() || s.Spec.ReadsHistory(s.op.Registry) {
		return nil, nil
	}
	n.failedTables = map[string]bool{}
	if err := s.findOutdatedTables(ctx, n); err != nil {
		return nil, err
	}
	if s.resume != nil {
		return nil, nil
	}
	if s.isOfOldScript() && n.hasLostRows(ctx) {
		n.expectsDeletion = true
		n.failedTables[""] = true
	}
	hasFailed := s.result != nil && s.result.State == job.StateFailed
	if hasFailed {
		isAnswered, err := answersFailure(ctx, n.folder, n.spec, n.open)
		if err != nil {
			return nil, err
		}
		hasFailed = !isAnswered
	}
	if !hasFailed && len(n.failedTables) == 0 {
		return nil, nil
	}
	n.isRetry = true
	if n.spec.HasTables() {
		var results []job.TableResult
		if hasFailed {
			results = s.result.Tables
		}
		return n.findRetryOfTables(ctx, results, hasFailed && hasViolatedKeys(s.result))
	}
	if len(n.failedTables) == 0 && s.result.Facts.BadFile == "" && !n.hasStalePlan(ctx, n.folder, s.result.Reason, s.result.ExitCode) {
		return nil, nil
	}
	if canRetry, err := n.canPlanAgain(ctx); !canRetry || err != nil {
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
func (r *openRun) canPlanAgain(ctx context.Context) (bool, error) {
	progress, err := r.progress(ctx)
	if err != nil || progress.succeeded || progress.committing && !r.mayGiveUpCommit(ctx) {
		return false, err
	}
	rows, hint, err := r.findDuplicates(ctx)
	if err != nil {
		return false, err
	}
	if rows != "" {
		r.op.Step("run %s keeps its plan and its dirty rows, because %s would be duplicated; %s", r.id, rows, hint)
	}
	return rows == "", nil
}

func (n *newStart) findRetryOfTables(ctx context.Context, results []job.TableResult, afterViolatedKeys bool) (*newStart, error) {
	for _, t := range results {
		if t.State == job.StateFailed && n.hasStalePlan(ctx, n.folder.Table(t.RunID), t.Reason, t.ExitCode) {
			n.failedTables[t.Table] = true
		}
	}
	stored, err := n.storedTables(ctx, "")
	if err != nil {
		return nil, err
	}
	hasRefusal := slices.ContainsFunc(stored.tables, func(t job.Table) bool { return t.Refusal != "" }) // only a new list ends it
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
func (s *tableStarts) retryStep(ctx context.Context, table *openRun, name string) (tableStep, error) {
	if !s.failedTables[name] && !s.spec.OnlySyncs() {
		return keepTable, nil
	}
	if canRetry, err := table.canPlanAgain(ctx); !canRetry || err != nil {
		return keepTable, err
	}
	return discardTable, nil
}
