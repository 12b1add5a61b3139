package web

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
)

const (
	runsOfGrid   = 14
	tablesOfGrid = 20
)

// jobGrid has the newest runs of a job, the oldest first, and one page of their tables.
type jobGrid struct {
	Runs []gridRun
	// Unused has an element for each column without a run.
	Unused    []struct{}
	Rows      []gridRow
	Pager     pager
	IsPending bool
}

// gridRun is a column of the grid. tables is nil if they could not be read. The only table of a plain job has no name.
type gridRun struct {
	listedRun
	// State is the result of lookOf.
	State  job.State
	Rows   int64
	Took   time.Duration
	tables map[string]gridCell
	// object is what the run of a plain job has read. The job may name another file today.
	object string
}

// gridCell is a table in a run. State is empty if the run lacks it.
type gridCell struct {
	State       job.State
	Kind        string // of the cause
	Rows, Dirty int64
	Took        time.Duration
}

// gridRow is a table with a cell for each run.
type gridRow struct {
	Table, Label string
	Cells        []gridCell
}

// Last returns the cell of the newest run.
func (r gridRow) Last() gridCell { return r.Cells[len(r.Cells)-1] }

// LookOf returns the state that the grid shows for a run. It knows more than the list of a cluster.
func (g jobGrid) LookOf(run listedRun) job.State {
	if i := slices.IndexFunc(g.Runs, func(r gridRun) bool { return r.key() == run.key() }); i >= 0 {
		return g.Runs[i].State
	}
	return run.Look()
}

// gridOf returns the grid of a job. runs has the newest first.
func (c *call) gridOf(file listedFile, runs []listedRun) jobGrid {
	if len(runs) == 0 {
		return jobGrid{}
	}
	columns := stateOf[watched[gridRun]](c.Server).of(file.File + " " + file.identity.Key())
	known := columns.items()
	read := columns.get(tablePace, func(ctx context.Context) (list []gridRun, _ error) {
		for _, run := range slices.Backward(runs[:min(len(runs), runsOfGrid)]) {
			i := slices.IndexFunc(known, func(k gridRun) bool { return k.listedRun == run })
			if i >= 0 && run.State == job.StateSucceeded && known[i].tables != nil {
				list = append(list, known[i])
			} else {
				list = append(list, c.readGridRun(ctx, run))
			}
		}
		return list, nil
	})
	g := jobGrid{Runs: read.items, Unused: make([]struct{}, runsOfGrid-len(read.items)), IsPending: !read.ready}
	var names []string
	names, g.Pager = pageOf(c, gridTables(g.Runs), tablesOfGrid)
	for _, name := range names {
		row := gridRow{Table: name, Label: cmp.Or(name, g.Runs[len(g.Runs)-1].object, file.From.Object, file.Name)}
		for _, run := range g.Runs {
			row.Cells = append(row.Cells, run.tables[name])
		}
		g.Rows = append(g.Rows, row)
	}
	return g
}

// gridTables returns the tables of all runs. Those come first that have failed in their newest run.
func gridTables(runs []gridRun) []string {
	ranks := map[string]int{}
	for _, run := range runs {
		for name, cell := range run.tables {
			if ranks[name] = 1; cell.State == job.StateFailed {
				ranks[name] = 0
			}
		}
	}
	if len(ranks) > 1 {
		delete(ranks, "") // of a run that had not listed its tables
	}
	return slices.SortedFunc(maps.Keys(ranks), func(a, b string) int { return cmp.Or(ranks[a]-ranks[b], strings.Compare(a, b)) })
}

// readGridRun reads a column. An unreadable run has only its state, and its own page says why.
func (s *Server) readGridRun(ctx context.Context, listed listedRun) gridRun {
	column := gridRun{listedRun: listed, State: listed.Look(), Rows: -1, Took: time.Duration(listed.ElapsedSeconds) * time.Second}
	run, err := runhandle.Find(ctx, s.client, listed.RunID, runhandle.FindOptions{Backend: operation.Backend(listed.Backend)})
	if err != nil {
		return column
	}
	status, err := run.Status(ctx)
	if err != nil {
		return column
	}
	tables := []job.TableResult{{State: listed.State, Counters: status.Counters}}
	outcome := backend.OutcomeSoFar(status.Snapshot)
	if r := status.Result; r != nil {
		column.Took = time.Duration(r.DurationMillis) * time.Millisecond
		tables, outcome = backend.TablesOf(r), backend.OutcomeOf(r)
	} else if status.Tables != nil {
		stored, err := storedTables(ctx, run)
		if err != nil {
			return column
		}
		tables = nil
		for _, t := range withProgress(stored, status) {
			tables = append(tables, t.TableResult)
		}
	}
	if spec, err := run.Spec(ctx); err == nil { // else the row has the name in the job
		from, _ := route.Endpoints(spec)
		column.object = from.Object
	}
	column.tables = make(map[string]gridCell, len(tables))
	column.State, column.Rows = lookOf(listed.State, outcome), outcome.Changed()
	for _, t := range tables {
		shown := runTable{TableResult: t}
		cell := gridCell{shown.Look(), causeKind(t), shown.Changed(), t.RowsDirty, shown.Duration()}
		if t.Table == "" { // a follower counts all its rounds
			cell.State, cell.Rows = column.State, column.Rows
		}
		column.tables[t.Table] = cell
	}
	return column
}

// trend is a bar chart of the runs of the grid. Peak is the run with the highest bar.
type trend struct {
	Bars       []trendBar
	Peak, Last gridRun
}

// trendBar has its place in percent.
type trendBar struct {
	gridRun
	X, Y, Width, Height string
}

func trendOf(runs []gridRun, value func(gridRun) float64) trend {
	if len(runs) == 0 {
		return trend{}
	}
	const fewestSlots, lowest = 6, 2
	slot := 100 / float64(max(len(runs), fewestSlots))
	percent := func(n float64) string { return fmt.Sprintf("%.2f%%", n) }
	t := trend{Last: runs[len(runs)-1], Peak: slices.MaxFunc(runs, func(a, b gridRun) int { return cmp.Compare(value(a), value(b)) })}
	for i, run := range runs {
		height := max(100*value(run)/cmp.Or(value(t.Peak), 1), lowest)
		x := 100 - slot*float64(len(runs)-i) + slot/4
		t.Bars = append(t.Bars, trendBar{run, percent(x), percent(100 - height), percent(slot / 2), percent(height)})
	}
	return t
}
