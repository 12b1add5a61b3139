package sqlread

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// A position passes the rows that commit late, and never reaches those whose column is NULL. The methods of this file find
// or count such rows. They follow Reader.Until.

// condition joins the predicates of the increment.
func (increment Increment) condition(s SQL) string {
	return "(" + strings.Join(increment.conditions(s), " AND ") + ")"
}

// FindNulls names a table or query in which the job selects a row whose increasing column is NULL; "" if there is none.
func (r *Reader) FindNulls(ctx context.Context) (subject string, _ error) {
	name := r.Job.Quote(r.Job.IncrementName())
	for s := range r.Job.wholeSplits() {
		// The first test can use an index. The second leaves out the zero dates that MySQL finds with the first. The first run has read those.
		if hasNulls, err := r.hasRows(ctx, s, name+" IS NULL", "COALESCE("+name+", "+name+") IS NULL"); hasNulls || err != nil {
			return r.Job.Subject(s), err
		}
	}
	return "", nil
}

// hasRows reports whether the job selects a row that passes some tests of its increasing column.
func (r *Reader) hasRows(ctx context.Context, s Split, tests ...string) (bool, error) {
	j := r.Job
	predicates := append(j.selectedAbove(Increment{}), tests...)
	row, err := r.db.QueryRow(ctx, s.Endpoint, j.Limit("SELECT 1 FROM "+j.FromItem(s)+where(predicates), 1))
	return row != nil, r.db.WrapError("look for NULLs in "+j.IncrementName(), err)
}

// NotNullCondition returns the condition that leaves out the rows whose increasing column is NULL.
func (j Job) NotNullCondition() string { return j.Quote(j.IncrementName()) + " IS NOT NULL" }

// limitsColumn reports whether the job's condition names the increasing column, other than to leave out NULLs.
func (j Job) limitsColumn() bool {
	name := strings.ToLower(j.IncrementName())
	notNull := strings.NewReplacer(strings.ToLower(j.NotNullCondition()), "", name+" is not null", "")
	return strings.Contains(notNull.Replace(strings.ToLower(j.Where)), name)
}

// LocationRange has the rows above the location From, up to Until.
type LocationRange struct {
	From, Until string
	// Inclusive adds the rows at From.
	Inclusive bool
}

// rangesOf returns the part of each table in a range.
func (r *Reader) rangesOf(rows LocationRange) (list Increments, _ error) {
	from, err1 := splitLocation(rows.From, len(r.increments))
	until, err2 := splitLocation(rows.Until, len(r.increments))
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	for i, increment := range r.increments {
		list = append(list, Increment{Column: increment.Column, From: from[i], Until: until[i], Inclusive: rows.Inclusive})
	}
	return list, nil
}

// RangeCounter is an incremental reader that lets the engine find late rows, by counting the ranges of earlier runs again.
type RangeCounter interface {
	CountRanges(ctx context.Context, ranges []LocationRange) ([]int64, error)
}

// CountRanges returns how many rows the job selects in each range. It needs one query for each table.
func (r *Reader) CountRanges(ctx context.Context, ranges []LocationRange) ([]int64, error) {
	j := r.Job
	conditions := make([][]string, j.sourceCount())
	for _, one := range ranges {
		tables, err := r.rangesOf(one)
		if err != nil {
			return nil, err
		}
		for i, rows := range tables {
			conditions[i] = append(conditions[i], rows.condition(j.SQL))
		}
	}
	counts := make([]int64, len(ranges))
	for s := range j.wholeSplits() {
		if err := r.addCounts(ctx, s, conditions[0], counts); err != nil {
			return nil, err
		}
		conditions = conditions[1:]
	}
	return counts, nil
}

// addCounts adds the number of the rows that match each condition.
func (r *Reader) addCounts(ctx context.Context, s Split, conditions []string, counts []int64) error {
	j := r.Job
	list := make([]string, len(conditions))
	for i, condition := range conditions {
		list[i] = j.KeyText(plugins.KindInt64, "COUNT(CASE WHEN "+condition+" THEN 1 END)") + " AS weft_count" + strconv.Itoa(i)
	}
	predicates := append(j.selectedAbove(Increment{}), "("+strings.Join(conditions, " OR ")+")")
	row, err := r.db.QueryRow(ctx, s.Endpoint, "SELECT "+strings.Join(list, ", ")+" FROM "+j.FromItem(s)+where(predicates))
	if err != nil {
		return r.db.WrapError("look for late rows in "+j.Subject(s), err)
	}
	for i, text := range sqlconn.Texts(row) {
		count, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			return err
		}
		counts[i] += count
	}
	return nil
}
