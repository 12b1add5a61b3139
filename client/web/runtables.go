package web

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// runTables is one page of the tables of a run.
type runTables struct {
	Rows         []runTable
	Pager        pager
	Search, Page string
	Problem      *apierror.Error
	IsPending    bool
	Explained    map[string]explanation
}

// runTable is a table of a run. Percent is -1 unless it is moving.
type runTable struct {
	job.TableResult
	Percent float64
}

// Steps returns the next steps that are for this table alone.
func (t runTable) Steps() []runhandle.NextStep {
	return slices.DeleteFunc(runhandle.NextStepsOf(t.Remedies()), func(step runhandle.NextStep) bool { return !isForOneTable(step) })
}

// Changed returns backend.ChangedRows for this table.
func (t runTable) Changed() int64 { return backend.ChangedRows(t.TableResult) }

// Look returns the state that a page shows.
func (t runTable) Look() job.State {
	return lookOf(t.State, backend.Outcome{IsOldDay: backend.HasLeftOldDay(t.TableResult)})
}

// Kind returns runFailure.Kind for this table.
func (t runTable) Kind() string { return causeKind(t.TableResult) }

// Constraint returns the name of the constraint that has refused a row of this table, or "".
func (t runTable) Constraint() string { return constraintOf(t.Failure(), t.Cause) }

// Duration returns how long the table took; negative if that is unknown.
func (t runTable) Duration() time.Duration {
	if t.DurationMillis == 0 {
		return -time.Second
	}
	return time.Duration(t.DurationMillis) * time.Millisecond
}

func isForOneTable(step runhandle.NextStep) bool {
	return step == runhandle.StepFromScratch || step == runhandle.StepAcceptDeleted
}

// tablePace is for lists that take a look into each table's folder, so the pauses grow with the number of tables.
var tablePace = pace{factor: 20, shortest: time.Second, firstWait: time.Second}

// storedTables asks the run folder for the tables.
func storedTables(ctx context.Context, run *runhandle.Run) ([]runTable, error) {
	list, err := run.Tables(ctx)
	rows := make([]runTable, 0, len(list))
	for _, t := range list {
		if t.Result != nil {
			rows = append(rows, runTable{job.TableResultOf(&job.Table{Name: t.Table, Target: t.Target}, t.Result), -1})
		}
	}
	return rows, err
}

// allTables returns the tables of a run in a new list.
func (c *call) allTables(v *runView) (rows []runTable, ready bool, err error) {
	switch {
	case v.Active():
	case len(v.Status.Result.Tables) == 0:
		rows, err = storedTables(c.ctx, v.Run)
		return rows, true, err
	default:
		for _, t := range v.Status.Result.Tables {
			rows = append(rows, runTable{t, -1})
		}
		return rows, true, nil
	}
	run := v.Run
	stored := stateOf[watched[runTable]](c.Server).of(v.Link("")).get(tablePace, func(ctx context.Context) ([]runTable, error) { return storedTables(ctx, run) })
	return withProgress(stored.items, v.Status), stored.ready, stored.err
}

// withProgress returns a new list of the stored tables, in which the active ones are current.
func withProgress(stored []runTable, status *backend.Status) []runTable {
	rows := slices.Clone(stored)
	if status.Tables == nil {
		return rows
	}
	places := make(map[string]int, len(rows))
	for i := range rows {
		places[rows[i].Table] = i
	}
	for _, now := range status.Tables.Active {
		if i, ok := places[now.Name]; ok {
			rows[i] = runTable{job.TableResult{Table: now.Name, Target: rows[i].Target, State: job.State(now.State), Counters: now.Counters}, now.Percent}
		}
	}
	return rows
}

// readTables selects the tables of the page: failed ones first, then the active ones, and those with dirty rows.
func (c *call) readTables(v *runView) {
	rows, ready, err := c.allTables(v)
	t := &v.Tables
	t.Search, t.Problem, t.IsPending = strings.TrimSpace(c.r.URL.Query().Get("q")), c.problemOf(err), !ready
	search := strings.ToLower(t.Search)
	rows = slices.DeleteFunc(rows, func(r runTable) bool { return !strings.Contains(strings.ToLower(r.Table+"\n"+r.Target), search) })
	rank := func(r *runTable) int {
		switch {
		case r.State == job.StateFailed:
			return 0
		case r.State != job.StateSucceeded && r.State != job.StateAccepted:
			return 1
		case r.RowsDirty > 0:
			return 2
		case r.State == job.StateSucceeded:
			return 3
		}
		return 4
	}
	slices.SortFunc(rows, func(a, b runTable) int { return cmp.Or(rank(&a)-rank(&b), strings.Compare(a.Table, b.Table)) })
	const rowsOfPage = 20
	t.Rows, t.Pager = pageOf(c, rows, rowsOfPage)
	t.Explained = c.explainTables(v, t.Rows)
	for i, r := range t.Rows { // not each user gets the range that says it
		t.Rows[i].IsOldDay = backend.HasLeftOldDay(r.TableResult)
	}
	t.Rows = forUser(c, t.Rows)
	t.Page = strconv.Itoa((t.Pager.First-1)/rowsOfPage + 1)
}
