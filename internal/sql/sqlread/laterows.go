package sqlread

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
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

// IncrementIsTime reports whether the increasing column has times, also as numbers since 1970.
func (r *Reader) IncrementIsTime() bool {
	scale := Newest{column: r.increments[0].Column}
	return scale.isTime() || slices.ContainsFunc(r.increments, func(increment Increment) bool {
		place := scale.placeOf(increment.Location())
		return place != nil && hourOfEpoch(place, time.Now()) > 0
	})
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
	// HasValues is that of Increment.
	HasValues bool
}

// rangesOf returns the part of each table in a range.
func (r *Reader) rangesOf(rows LocationRange) (list Increments, _ error) {
	from, err1 := splitLocation(rows.From, len(r.increments))
	until, err2 := splitLocation(rows.Until, len(r.increments))
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	for i, increment := range r.increments {
		list = append(list, Increment{Column: increment.Column, From: from[i], Until: until[i], Inclusive: rows.Inclusive, HasValues: rows.HasValues})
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

// CountValues reads a range, and counts its rows by their value of the increasing column, as a rowkey.Key spells it. The
// result is empty unless the job has one source, and reads that column.
func (r *Reader) CountValues(ctx context.Context, rows LocationRange) (map[string]int64, error) {
	column := slices.IndexFunc(r.Setup.Columns, func(c plugins.Column) bool { return r.Job.SameName(c.Name, r.Job.IncrementName()) })
	ranges, err := r.rangesOf(rows)
	if err != nil || column < 0 || len(ranges) != 1 || r.MayHaveEffects() {
		return nil, err
	}
	key, counts := rowkey.Key{{Index: column, Scale: plugins.AnyScale}}, map[string]int64{}
	return counts, r.readAll(ctx, Split{Increment: &ranges[0]}, func(b *plugins.Batch) {
		for row := range b.Rows {
			counts[string(key.Append(nil, b, row))]++
		}
	})
}

// AddLateRows lets the next Splits also read the rows with some values of CountValues. It returns how many the server finds.
func (r *Reader) AddLateRows(ctx context.Context, values []string) (int64, error) {
	r.increments[0].Late = textsOfKeys(values)
	late := Increment{Column: r.increments[0].Column, Late: r.increments[0].Late}
	count := make([]int64, 1)
	err := r.addCounts(ctx, Split{}, []string{late.condition(r.Job.SQL)}, count)
	return count[0], err
}

// MoveLateRows changes the range of the next Splits by some values of CountValues. It returns how many rows the range loses,
// and how many it gains.
func (r *Reader) MoveLateRows(ctx context.Context, except, late []string) (lost, gained int64, _ error) {
	rows := &r.increments[0]
	conditions := []string{rows.condition(r.Job.SQL)}
	rows.Except = textsOfKeys(except)
	conditions = append(conditions, rows.condition(r.Job.SQL))
	rows.Late = textsOfKeys(late)
	counts := make([]int64, 3)
	err := r.addCounts(ctx, Split{}, append(conditions, rows.condition(r.Job.SQL)), counts)
	return counts[0] - counts[1], counts[2] - counts[1], err
}

func textsOfKeys(values []string) (texts []string) {
	for _, value := range values {
		if text := rowkey.Values(value)[0]; text != nil {
			texts = append(texts, *text)
		}
	}
	return texts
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
