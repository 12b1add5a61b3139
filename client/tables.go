package client

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// TableResult is how one table of a run with many tables has ended.
type TableResult = job.TableResult

// HasTables reports whether the job has many tables.
func (j *Job) HasTables() bool { return j.spec.HasTables() }

// WithTable returns the job for some of its many tables: a name, or a pattern as in a rule. Check, Plan and the calls
// for positions then cover only these tables. Start refuses such a job.
func (j *Job) WithTable(pattern string) *Job {
	some := *j
	some.table = pattern
	return &some
}

// WithTable returns the run for some of its many tables: a name, or a pattern as in a rule. Tables, Verify, Logs, the
// calls for dirty rows, and FromScratch and AcceptDeleted of Resume then cover only these tables.
func (r *Run) WithTable(pattern string) *Run {
	some := *r
	some.table = pattern
	return &some
}

// checkSelection refuses a selection of tables for a job that has only one.
func checkSelection(spec *job.Spec, pattern string) error {
	if pattern == "" || spec.HasTables() {
		return nil
	}
	return errcode.New(errcode.Usage, "--table "+pattern, errors.New(`the job has no "tables"`))
}

// selectTables returns the tables of a run that a pattern selects. The id of a table's run selects that table.
func selectTables(list []job.Table, run, pattern string) ([]job.Table, error) {
	if parent, _, ok := job.CutTableRun(pattern); ok && parent == run {
		for i, t := range list {
			if job.TableRun(run, t.Name) == pattern {
				return list[i : i+1], nil
			}
		}
	}
	return backend.SelectTables(list, pattern, func(t job.Table) string { return t.Name })
}

// TableStatus is one table of a run, with all that a Result says about it. Its State is ACCEPTED if it has not begun.
type TableStatus struct {
	Table  string `json:"table"`
	Target string `json:"target"`
	*Result
}

// Tables returns the tables of a run with many tables, also while it is active. It returns none until the run has
// listed them.
func (r *Run) Tables(ctx context.Context) (tables []TableStatus, err error) {
	unfinished := Failed // a run that has lost its process has no status
	if status, err := r.execution.Status(ctx); err == nil && status.Result == nil {
		unfinished = Running
	} else if err == nil && status.Result.State == Killed {
		unfinished = Killed
	}
	err = r.withTables(ctx, func(l tableList) error {
		if l.isPlain {
			l.tables = nil // Status describes its table
		}
		op, spec := l.whole.op, l.whole.spec
		tables = make([]TableStatus, len(l.tables))
		return backend.EachTable(ctx, l.tables, func(ctx context.Context, i int, t job.Table) error {
			result := backend.ResultOfTable(ctx, l.whole.folder, l.whole.id, t, unfinished)
			result.Hint, result.Advice = remedy.Map(job.HintForTable(t.Name, result.RunID, hintOf(result)), op.Mask.Text).Fields()
			result.Job, result.Cause, result.Facts = spec.Name, op.Mask.Text(result.Cause), result.Facts.Masked(op.Mask.Text)
			tables[i] = TableStatus{t.Name, t.Target, result}
			return nil
		})
	})
	return tables, err
}
