package sqlread

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/rowdigest"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// The look-back of an increment has the rows from a little below a position up to it, and the rows with NULL. The methods
// of this file follow Reader.Until.

// IgnoresLateRows reports whether the job has a look-back of 0.
func (c *Config) IgnoresLateRows() bool {
	d, isTime := c.recentSettings().LookBackTime()
	return isTime && d == 0
}

func (c *Config) recentSettings() rowsync.RecentSettings {
	return rowsync.RecentSettings{LookBack: c.LookBack}
}

func (c *Config) hasValidLookBack() bool {
	_, isTime := c.recentSettings().LookBackTime()
	_, isNumber := c.recentSettings().LookBackNumber()
	return isTime || isNumber
}

// PrepareLookBack takes the place of Until for a reader that only compares a look-back.
func (r *Reader) PrepareLookBack(ctx context.Context) error {
	if err := r.Job.Resolve(ctx, r.db); err != nil {
		return err
	}
	column, err := r.Job.incrementColumn(ctx, r.db, r.Job.IncrementName())
	r.increments = slices.Repeat(Increments{{Column: column}}, r.Job.sourceCount())
	return err
}

// LookBackBelow returns the look-back of a position. It stays above the location floor, which may be empty.
func (r *Reader) LookBackBelow(ctx context.Context, position, floor string) (LocationRange, error) {
	ranges, err := r.rangesOf(LocationRange{From: floor, Until: position})
	if err != nil {
		return LocationRange{}, err
	}
	scale := Newest{column: r.increments[0].Column}
	if err := scale.setLookBack(r.Job.recentSettings()); err != nil {
		return LocationRange{}, err
	}
	var starts Increments
	for s := range r.Job.wholeSplits() {
		rows := ranges[len(starts)]
		start := cmp.Or(rows.Until, rows.From)
		if rows.From != rows.Until && scale.placeOf(rows.Until) != nil {
			if start, err = r.startBelow(ctx, s, &scale, rows.Until); err != nil {
				return LocationRange{}, err
			}
			if strings.Contains(rows.Until, "T") { // SQLite compares times as texts
				start = strings.Replace(start, " ", "T", 1)
			}
			if lowest := scale.placeOf(rows.From); start == "" || lowest != nil && lowest.Cmp(scale.placeOf(start)) >= 0 {
				start = rows.From
			}
		}
		starts = append(starts, Increment{From: start})
	}
	return LocationRange{From: starts.Location(), Until: position}, nil
}

// VisitLookBack reads the rows of a look-back, and passes the digest of each with the index of its table.
func (r *Reader) VisitLookBack(ctx context.Context, back LocationRange, columns rowdigest.Columns, visit func(table int, d rowdigest.Digest)) error {
	ranges, err := r.lookBackRanges(ctx, back)
	if err != nil {
		return err
	}
	return r.visitRanges(ctx, ranges, columns, visit)
}

// VisitRange is VisitLookBack without the rows with NULL.
func (r *Reader) VisitRange(ctx context.Context, rows LocationRange, columns rowdigest.Columns, visit func(table int, d rowdigest.Digest)) error {
	ranges, err := r.rangesOf(rows)
	if err != nil {
		return err
	}
	return r.visitRanges(ctx, ranges, columns, visit)
}

func (r *Reader) visitRanges(ctx context.Context, ranges Increments, columns rowdigest.Columns, visit func(table int, d rowdigest.Digest)) error {
	for table, s := range slices.Collect(r.Job.wholeSplits()) {
		s.Increment = &ranges[table]
		if s.Increment.isEmpty() {
			continue
		}
		err := r.readAll(ctx, s, func(b *plugins.Batch) {
			for _, d := range columns.Of(b) {
				visit(table, d)
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// readAll passes the batches of a split without a key.
func (r *Reader) readAll(ctx context.Context, s Split, visit func(*plugins.Batch)) (err error) {
	if s.Absent, err = r.absentColumns(ctx, s); err != nil {
		return err
	}
	data, err := json.Marshal(s)
	if err != nil {
		return err
	}
	if err := r.Open(ctx, plugins.Split{Label: "the recent rows of " + r.Job.Subject(s), Data: data}, ""); err != nil {
		return err
	}
	for b := plugins.NewBatch(r.Setup.Columns); ; b.Reset(r.Setup.Columns) {
		if err := r.Read(ctx, b); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		visit(b)
	}
}

// lookBackRanges returns the part of each table in a look-back.
func (r *Reader) lookBackRanges(ctx context.Context, back LocationRange) (Increments, error) {
	ranges, err := r.rangesOf(back)
	if err != nil {
		return nil, err
	}
	for table, s := range slices.Collect(r.Job.wholeSplits()) {
		if ranges[table].HasNulls, err = r.hasRowsWithoutValue(ctx, s); err != nil {
			return nil, err
		}
	}
	return ranges, nil
}

func (increment Increment) isEmpty() bool {
	return !increment.HasNulls && (increment.Until == "" || increment.Until == increment.From)
}

// CompareLookBack compares the rows of a look-back with a set.
func (r *Reader) CompareLookBack(ctx context.Context, back LocationRange, known rowdigest.Set, columns rowdigest.Columns) (*rowdigest.Comparison, error) {
	comparison := known.Compare(columns, len(r.increments))
	return comparison, r.VisitLookBack(ctx, back, columns, comparison.Add)
}

// CountChangedNulls counts the rows with NULL that a set lacks; all if that is nil. It returns 0 for a set of groups, which
// cannot tell.
func (r *Reader) CountChangedNulls(ctx context.Context, known *rowdigest.Set, columns rowdigest.Columns) (rows int64, _ error) {
	if known = cmp.Or(known, new(rowdigest.Set)); known.IsGrouped {
		return 0, nil
	}
	comparison, err := r.CompareLookBack(ctx, LocationRange{}, *known, columns)
	for table := range r.increments {
		_, count := comparison.Result(table)
		rows += count
	}
	return rows, err
}

// LookBackAtChanged lets the next Splits also read the rows that CompareLookBack has found. It returns their number.
func (r *Reader) LookBackAtChanged(back LocationRange, comparison *rowdigest.Comparison) (rows int64, _ error) {
	ranges, err := r.rangesOf(back)
	for table, changed := range ranges {
		filter, count := comparison.Result(table)
		if count > 0 {
			changed.HasNulls, changed.Filter = true, filter
			r.increments[table].filtered = []Increment{changed}
		}
		rows += count
	}
	return rows, err
}

// LookBackAtAll lets the next Splits also read all rows of a look-back. It returns their number.
func (r *Reader) LookBackAtAll(ctx context.Context, back LocationRange) (rows int64, _ error) {
	ranges, err := r.lookBackRanges(ctx, back)
	if err != nil {
		return 0, err
	}
	count := make([]int64, 1)
	for table, s := range slices.Collect(r.Job.wholeSplits()) {
		added := ranges[table]
		if added.isEmpty() {
			continue
		}
		r.increments[table] = r.increments[table].with(added)
		if err := r.addCounts(ctx, s, []string{added.condition(r.Job.SQL)}, count); err != nil {
			return 0, err
		}
	}
	return count[0], nil
}

// with returns an increment that also has the rows of its look-back.
func (increment Increment) with(back Increment) Increment {
	increment.HasNulls, increment.filtered = back.HasNulls, nil
	if back.Until != "" && back.Until != back.From {
		increment.From, increment.Until = back.From, cmp.Or(increment.Until, back.Until)
	}
	return increment
}

// IsUniqueWithLookBack reports whether no two rows have the same value in a column, among the new rows and those of a
// look-back. It is false if one query cannot tell that.
func (r *Reader) IsUniqueWithLookBack(ctx context.Context, back LocationRange, column string) (bool, error) {
	j := r.Job
	if j.sourceCount() != 1 || j.SelectedExpressions() != "" || r.MayHaveEffects() {
		return false, nil
	}
	ranges, err := r.lookBackRanges(ctx, back)
	if err != nil {
		return false, err
	}
	predicates := append(j.selectedAbove(Increment{}), r.increments[0].with(ranges[0]).condition(j.SQL))
	name := j.Quote(column)
	repeated := "SELECT " + name + " FROM " + j.FromItem(Split{}) + where(predicates) + " GROUP BY " + name + " HAVING COUNT(*) > 1"
	row, err := r.db.QueryRow(ctx, 0, j.Limit("SELECT 1 FROM ("+repeated+") weft_repeated", 1))
	return row == nil && err == nil, r.db.WrapError("look for repeated values of "+column, err)
}

func (r *Reader) hasRowsWithoutValue(ctx context.Context, s Split) (bool, error) {
	return r.hasRows(ctx, s, "("+r.Job.hasNoValue(r.increments[0].Column)+")")
}
