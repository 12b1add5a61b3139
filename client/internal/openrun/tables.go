package openrun

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Tables has the selected tables of a run. A plain job, which has no "tables", has one without a name. The run of
// that table is the whole run.
type Tables struct {
	Whole   *Run
	List    []job.Table
	Pattern string // empty if nothing was selected
	IsPlain bool
	// Doubts has a warning for each table that may show a hidden column. Only a plan has them.
	Doubts map[string]plugins.Finding
}

// PlainList returns the list of a job without "tables".
func (r *Run) PlainList() Tables {
	return Tables{Whole: r, List: make([]job.Table, 1), IsPlain: true}
}

// StoredTables returns the selected tables of the run; none until it has listed them.
func (r *Run) StoredTables(ctx context.Context, pattern string) (Tables, error) {
	if !r.Spec.HasTables() {
		return r.PlainList(), nil
	}
	tables, err := backend.StoredTables(ctx, r.Folder)
	if err != nil {
		return Tables{}, err
	}
	return Tables{Whole: r, List: tables}.Only(pattern)
}

// TablesOfJob asks the source for all tables of a job.
func TablesOfJob(ctx context.Context, op *operation.Op, open *job.Spec) (Tables, error) {
	whole := &Run{Op: op, Spec: open}
	if !open.HasTables() {
		return whole.PlainList(), nil
	}
	tables, err := op.ListTables(ctx, open)
	return Tables{Whole: whole, List: tables}, err
}

// Only returns the tables that a pattern selects.
func (l Tables) Only(pattern string) (_ Tables, err error) {
	l.Pattern = pattern
	l.List, err = SelectTables(l.List, l.Whole.ID, pattern)
	return l, err
}

// IsSingle reports whether the caller has asked for exactly one table. The output then has its details.
func (l Tables) IsSingle() bool { return l.IsPlain || l.Pattern != "" && len(l.List) == 1 }

// Each visits the runs of the tables, a few at a time. It ends with the first error, which names a table of many.
func (l Tables) Each(ctx context.Context, visit func(ctx context.Context, i int, t *Run) error) error {
	if l.IsPlain {
		return visit(ctx, 0, l.Whole)
	}
	return backend.EachTable(ctx, l.List, func(ctx context.Context, i int, t job.Table) error {
		return visit(ctx, i, l.Whole.ForTable(t))
	})
}

// CheckSelection refuses a selection of tables for a job that has only one.
func CheckSelection(spec *job.Spec, pattern string) error {
	if pattern == "" || spec.HasTables() {
		return nil
	}
	return errcode.New(errcode.Usage, "--table "+pattern, errors.New(`the job has no "tables"`))
}

// SelectTables returns the tables of a run that a pattern selects. The id of a table's run selects that table.
func SelectTables(list []job.Table, run, pattern string) ([]job.Table, error) {
	if parent, _, ok := job.CutTableRun(pattern); ok && parent == run {
		for i, t := range list {
			if job.TableRun(run, t.Name) == pattern {
				return list[i : i+1], nil
			}
		}
	}
	return backend.SelectTables(list, pattern, func(t job.Table) string { return t.Name })
}
