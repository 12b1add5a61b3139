package increment

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// An append can add late rows if the target shows which they are. It must still have each row that the earlier run has
// read. The other values of the increasing column are then those of late rows, and not those of erased or dirty ones.

const (
	// maxComparedRows limits the values in memory, and maxLateValues the condition of the query.
	maxComparedRows = 2_000_000
	maxLateValues   = 500
	// compareTimeout limits the reading of both sides, which only one process does.
	compareTimeout = 10 * time.Minute
)

var errLateRowsUnknown = errors.New("the target does not show which rows are late")

// grownRange is an earlier run whose range has so many rows more than runs have read.
type grownRange struct {
	earlierRun
	missed int64
}

// appendLateRows adds exactly the late rows to a run. After an error the caller must refuse the run.
func (start *StartPoint) appendLateRows(ctx context.Context, o Options, plan *job.Plan, database *sqlread.Reader, grown []grownRange) error {
	column := start.indexOfColumn(plan, database)
	var compared, missed int64
	for _, g := range grown {
		compared, missed = compared+g.read+g.missed, missed+g.missed
	}
	if start.delivery.WritesByKey() || column < 0 || o.Spec.Hides(plan.Columns[column].Name) || compared > maxComparedRows {
		return errLateRowsUnknown
	}
	ctx, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()
	inSource, inTarget := make([]map[string]int64, len(grown)), map[string]int64{}
	for i, g := range grown {
		var err error
		if inSource[i], err = database.CountValues(ctx, g.rows); err != nil {
			return err
		}
		for value := range inSource[i] {
			inTarget[value] = 0
		}
	}
	if err := start.countInTargets(ctx, o, plan, column, start.targetsOfRanges(grown), inTarget); err != nil {
		return err
	}
	var late []string
	var moved [][]byte
	rowsOfRuns := map[string]int64{}
	for i, g := range grown {
		values, isClear := lateValues(inSource[i], inTarget, g.read)
		if !isClear {
			return errLateRowsUnknown
		}
		late, rowsOfRuns[g.ID()] = append(late, values...), g.missed
		for i := 0; !g.inTarget && i < len(values); i++ {
			moved = append(moved, []byte(values[i]))
		}
	}
	if len(late) == 0 || len(late) > maxLateValues {
		return errLateRowsUnknown
	}
	if rows, err := database.AddLateRows(ctx, late); err != nil || rows != missed {
		return errors.Join(errLateRowsUnknown, err)
	}
	plan.Increment.LateRows, plan.Increment.RowsLookedBack, plan.Increment.MovedValues = rowsOfRuns, missed, moved
	return nil
}

// indexOfColumn finds the increasing column among those of a plan. It returns -1 if the target does not get it.
func (start *StartPoint) indexOfColumn(plan *job.Plan, database *sqlread.Reader) int {
	return slices.IndexFunc(plan.Columns, func(c plugins.Column) bool { return database.Job.SameName(c.Name, start.Stream.Source.Column) })
}

// lateValues returns the values of a range that the target lacks. They are clear if its other values account for exactly
// the rows that were read.
func lateValues(inSource, inTarget map[string]int64, read int64) (late []string, isClear bool) {
	for value, rows := range inSource {
		switch inTarget[value] {
		case 0:
			late = append(late, value)
		case rows:
			read -= rows
		default:
			return nil, false
		}
	}
	slices.Sort(late)
	return late, read == 0
}

// countInTarget counts the rows of the target that have one of some values in a column of the plan.
func countInTarget(ctx context.Context, o Options, plan *job.Plan, column int, counts map[string]int64) (err error) {
	table, err := o.Spec.TargetRows(o.Registry, o.Run, plan)
	if err != nil {
		return err
	}
	reader, err := table.Open(ctx, []int{column})
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	key := rowkey.Key{{Scale: plugins.AnyScale}}
	var value []byte
	return reader.Each(ctx, func(b *plugins.Batch, refused *plugins.Refusals) error {
		if refused.Len() > 0 || len(b.Refused) > 0 {
			return errLateRowsUnknown
		}
		for row := range b.Rows {
			value = key.Append(value[:0], b, row)
			if _, isWanted := counts[string(value)]; isWanted {
				counts[string(value)]++
			}
		}
		return nil
	})
}
