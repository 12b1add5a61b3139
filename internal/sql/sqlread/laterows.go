package sqlread

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// A position passes the rows that commit late, and never reaches those whose column is NULL. The methods of this file read
// or count such rows. They follow Reader.Until.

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

// LookBack lets the next Splits also read the rows with NULL, and those a little below the position. They stay above the
// location floor, which may be empty. It returns the number of these rows.
func (r *Reader) LookBack(ctx context.Context, floor string) (rows int64, _ error) {
	widened, err := r.widenedIncrements(floor)
	if err != nil {
		return 0, err
	}
	count := make([]int64, 1)
	i := 0
	for s := range r.Job.wholeSplits() {
		position := r.increments[i].From
		r.increments[i] = widened[i]
		increment := &r.increments[i]
		if increment.HasNulls, err = r.hasRowsWithoutValue(ctx, s); err != nil {
			return 0, err
		}
		added := Increment{Column: increment.Column, From: increment.From, Until: position, HasNulls: increment.HasNulls}
		if added.HasNulls || added.From != added.Until {
			if err := r.addCounts(ctx, s, []string{added.condition(r.Job.SQL)}, count); err != nil {
				return 0, err
			}
		}
		i++
	}
	return count[0], nil
}

// widenedIncrements returns the range of each table with its look-back.
func (r *Reader) widenedIncrements(floor string) ([]Increment, error) {
	floors, err := splitLocation(floor, r.Job.sourceCount())
	if err != nil {
		return nil, err
	}
	scale := Newest{column: r.increments[0].Column}
	if err := scale.setLookBack(r.Job.recentSettings()); err != nil {
		return nil, err
	}
	widened := slices.Clone(r.increments)
	for i := range widened {
		widened[i].lookBack(&scale, floors[i])
	}
	return widened, nil
}

// IsUniqueInLookBack reports whether no two rows have the same value in a column, among those that Splits would read after
// LookBack. It is false if one query cannot tell that.
func (r *Reader) IsUniqueInLookBack(ctx context.Context, floor, column string) (bool, error) {
	j := r.Job
	if j.sourceCount() != 1 || j.SelectedExpressions() != "" || r.MayHaveEffects() {
		return false, nil
	}
	widened, err := r.widenedIncrements(floor)
	if err != nil {
		return false, err
	}
	rows := widened[0]
	if rows.HasNulls, err = r.hasRowsWithoutValue(ctx, Split{}); err != nil {
		return false, err
	}
	predicates := append(j.selectedAbove(Increment{}), rows.condition(j.SQL))
	name := j.Quote(column)
	repeated := "SELECT " + name + " FROM " + j.FromItem(Split{}) + where(predicates) + " GROUP BY " + name + " HAVING COUNT(*) > 1"
	row, err := r.db.QueryRow(ctx, 0, j.Limit("SELECT 1 FROM ("+repeated+") weft_repeated", 1))
	return row == nil && err == nil, r.db.WrapError("look for repeated values of "+column, err)
}

// condition joins the predicates of the increment.
func (increment Increment) condition(s SQL) string {
	return "(" + strings.Join(increment.conditions(s), " AND ") + ")"
}

func (increment *Increment) lookBack(scale *Newest, floor string) {
	position := scale.placeOf(increment.From)
	if position == nil || increment.Inclusive || increment.From == floor {
		return
	}
	start := scale.startOf(position)
	if strings.Contains(increment.From, "T") { // SQLite compares times as texts
		start = strings.Replace(start, " ", "T", 1)
	}
	if lowest := scale.placeOf(floor); start == "" || lowest != nil && lowest.Cmp(scale.placeOf(start)) >= 0 {
		start = floor
	}
	increment.Until = cmp.Or(increment.Until, increment.From)
	increment.From = start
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

func (r *Reader) hasRowsWithoutValue(ctx context.Context, s Split) (bool, error) {
	return r.hasRows(ctx, s, "("+r.Job.hasNoValue(r.increments[0].Column)+")")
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

// RangeCounter is an incremental reader that lets the engine find late rows, by counting the ranges of earlier runs again.
type RangeCounter interface {
	CountRanges(ctx context.Context, ranges []LocationRange) ([]int64, error)
}

// CountRanges returns how many rows the job selects in each range. It needs one query for each table.
func (r *Reader) CountRanges(ctx context.Context, ranges []LocationRange) ([]int64, error) {
	j := r.Job
	conditions := make([][]string, j.sourceCount())
	for _, one := range ranges {
		from, err1 := splitLocation(one.From, len(conditions))
		until, err2 := splitLocation(one.Until, len(conditions))
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		for i := range conditions {
			rows := Increment{Column: r.increments[i].Column, From: from[i], Until: until[i], Inclusive: one.Inclusive}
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
