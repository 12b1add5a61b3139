package clickhouse

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// An incremental run reads the rows whose column is above the position, up to its largest value. The engine counts the ranges
// of the last runs again, and refuses the run if one has got late rows.

// growingColumn is the column of an incremental job. A location is one of its values: an integer, a day, or a time in UTC with Z.
type growingColumn struct {
	plugins.Column
	// whole says how the table is read.
	whole part
}

// increment is the range of one run. It has no rows if until is empty.
type increment struct {
	growingColumn
	from, until string
}

var _ interface {
	plugins.IncrementComparer
	plugins.RangeReader
	sqlread.RangeCounter
} = (*reader)(nil)

// Grows implements plugins.IncrementalReader.
func (r *reader) Grows() string {
	if r.config.IncreColumn == "" {
		return ""
	}
	return r.Database + "." + r.Table + "." + r.config.IncreColumn
}

// Stream implements plugins.IncrementComparer.
func (r *reader) Stream() plugins.Stream {
	return plugins.Stream{Name: r.config.PositionName, Servers: [][]string{{r.server()}}, Column: r.config.IncreColumn,
		Tables: []string{r.Database + "." + r.Table}, Condition: r.config.Where, Start: new(string(r.config.StartLocation)), Reread: r.config.Reread}
}

// Relate implements plugins.IncrementComparer.
func (r *reader) Relate(_ context.Context, earlier plugins.Stream, _, _ string) (plugins.Relation, error) {
	return r.Compare(r.Stream(), earlier), nil
}

// Compare implements plugins.RangeReader. It compares the texts of the conditions.
func (r *reader) Compare(a, b plugins.Stream) plugins.Relation {
	switch {
	case a.Condition == b.Condition:
		return plugins.Same
	case b.Condition == "":
		return plugins.Within
	}
	return plugins.Unclear
}

// Shares implements plugins.RangeReader.
func (r *reader) Shares(context.Context, plugins.Stream, string, string) (bool, error) {
	return true, nil
}

// Locate implements plugins.RangeReader. A time without an offset is in the zone of the job.
func (r *reader) Locate(ctx context.Context, value string) (string, error) {
	c, err := r.findGrowing(ctx)
	if err != nil {
		return "", err
	}
	return c.locate(value, r.setup.Zone)
}

func (r *reader) findGrowing(ctx context.Context) (c growingColumn, err error) {
	if _, c.whole, err = r.wholePart(ctx); err != nil {
		return c, err
	}
	all, err := r.describe(ctx, r.from())
	if err != nil {
		return c, err
	}
	at := indexOf(all, r.config.IncreColumn)
	if at < 0 {
		return c, fault.Fatal(plugins.ReasonSchema, remedy.Hint("correct %s", remedy.Incremental), "%s has no column %q", r.subject(), r.config.IncreColumn)
	}
	c.Name, c.SourceType, c.Nullable, c.Scale = all[at].name, all[at].typeName, all[at].isNullable(), 6
	switch name := withoutNull(c.SourceType); {
	case name == "UInt64":
		c.Kind = plugins.KindUint64
	case integerName().MatchString(name):
		c.Kind = plugins.KindInt64
	case strings.HasPrefix(name, "DateTime"):
		c.Kind = plugins.KindTimestamp
	case name == "Date", name == "Date32":
		c.Kind = plugins.KindDate
	default:
		return c, fault.Fatal(plugins.ReasonSchema, "name a column of integers, dates or times", "column %q of %s is %s, whose values weft cannot follow", c.Name, r.subject(), name)
	}
	return c, nil
}

// locate returns the one spelling of a value. So a location has only digits and punctuation.
func (c growingColumn) locate(value string, zone *time.Location) (string, error) {
	if value == "" {
		return "", nil
	}
	converter, err := plugins.NewConverter(plugins.Column{Kind: plugins.KindString}, c.Column, zone)
	if err != nil {
		return "", err
	}
	var v plugins.Vector
	var refused plugins.Refusals
	v.Reset(plugins.KindString)
	v.AppendString(value)
	refused.Reset(1)
	if converter.Convert(&v, &refused); refused.Len() > 0 {
		return "", fault.Fatal(plugins.ReasonConfig, "write a number, 2026-03-01, or 2026-03-01 12:00:00", "no place in column %q: %s", c.Name, refused.Rows()[0].Cause)
	}
	return string(plugins.AppendText(nil, &v, 0, c.Scale)), nil
}

// compared returns the condition that the column has a relation, such as ">", to a location.
func (c growingColumn) compared(relation, location string) string {
	switch c.Kind {
	case plugins.KindDate:
		location = literal(location)
	case plugins.KindTimestamp:
		location = fmt.Sprintf("toDateTime64(%s, 6, 'UTC')", literal(strings.TrimSuffix(location, "Z")))
	}
	return identifier(c.Name) + " " + relation + " " + location
}

// between returns the condition for the rows above one location, up to another.
func (c growingColumn) between(from, until string) string {
	switch {
	case until == "":
		return "0"
	case from == "":
		return c.compared("<=", until)
	}
	return c.compared(">", from) + " AND " + c.compared("<=", until)
}

// limit adds the range to the condition of a split, which may be empty. A nil increment adds nothing.
func (n *increment) limit(condition string) string {
	if n == nil {
		return condition
	}
	return "(" + cmp.Or(condition, "1") + ") AND " + n.between(n.from, n.until)
}

// aggregate returns one row about the rows that the job selects, and that match a condition.
func (r *reader) aggregate(ctx context.Context, c growingColumn, list, condition string) ([]string, error) {
	from, settings := r.from(), ""
	if c.whole.Final {
		from += " FINAL"
	}
	if c.whole.AllFinal {
		settings = " SETTINGS final = 1"
	}
	return r.askList(ctx, "SELECT %s FROM %s %s%s", list, from, r.where(condition), settings)
}

// largest returns the location of the largest value among the rows that match a condition; "" if there is none.
func (r *reader) largest(ctx context.Context, c growingColumn, condition string) (string, error) {
	value := "max(" + identifier(c.Name) + ")"
	if c.Kind == plugins.KindTimestamp {
		value = "toString(" + value + ", 'UTC')"
	}
	row, err := r.aggregate(ctx, c, "count("+identifier(c.Name)+"), "+value, condition)
	if len(row) != 2 || row[0] == "0" {
		return "", err
	}
	return c.locate(row[1], time.UTC)
}

// Until implements plugins.IncrementalReader. It holds back the rows of today in a column of dates, because more may follow.
func (r *reader) Until(ctx context.Context) (location string, ok bool, err error) {
	if r.Grows() == "" {
		return "", false, nil
	}
	if r.increment == nil {
		if r.increment, err = r.findIncrement(ctx); err != nil {
			return "", true, err
		}
	}
	return cmp.Or(r.increment.until, r.increment.from), true, nil
}

func (r *reader) findIncrement(ctx context.Context) (*increment, error) {
	c, err := r.findGrowing(ctx)
	if err != nil {
		return nil, err
	}
	n := &increment{growingColumn: c}
	if n.from, err = c.locate(cmp.Or(r.setup.StartLocation, string(r.config.StartLocation)), r.setup.Zone); err != nil {
		return nil, err
	}
	terms := []string{"1"}
	if n.from != "" {
		terms[0] = c.compared(">", n.from)
	}
	if r.setup.Until != nil {
		limit, err := c.locate(*r.setup.Until, r.setup.Zone)
		if err != nil {
			return nil, err
		}
		terms = append(terms, c.between("", limit))
	} else if c.Kind == plugins.KindDate {
		terms = append(terms, c.compared("<", time.Now().In(cmp.Or(r.setup.Zone, time.UTC)).Format(time.DateOnly)))
	}
	if n.until, err = r.largest(ctx, c, strings.Join(terms, " AND ")); err == nil && r.setup.Until == nil {
		err = r.refuseUnreachable(ctx, n)
	}
	if err != nil {
		return nil, err
	}
	return n, nil
}

// refuseUnreachable looks for rows that no run would read: those without a number, and those of a table that has begun anew.
func (r *reader) refuseUnreachable(ctx context.Context, n *increment) error {
	name := identifier(n.Name)
	if n.Nullable {
		row, err := r.aggregate(ctx, n.growingColumn, "count()", name+" IS NULL")
		if err != nil {
			return err
		}
		hasNulls := integer(strings.Join(row, "")) > 0
		if hasNulls && (n.Kind == plugins.KindDate || n.Kind == plugins.KindTimestamp) { // such a row may get its time later
			weaker.Report(r.setup.Log, weaker.WaitingRows)
		} else if hasNulls {
			return fault.Fatal(plugins.ReasonPosition, remedy.Hint("%s; give these rows a value. To leave them out, add %s IS NOT NULL to the job's where", remedy.NothingChanged, name),
				"%s has rows whose %s is NULL, and no run would read them", r.subject(), n.Name)
		}
	}
	if n.until != "" || r.setup.StartLocation == "" {
		return nil
	}
	row, err := r.aggregate(ctx, n.growingColumn, "count(), countIf("+n.compared(">=", n.from)+")", "")
	if len(row) != 2 || row[0] == "0" || row[1] != "0" {
		return err
	}
	return fault.Fatal(plugins.ReasonPosition,
		remedy.Hint("%s; if the table was filled anew, call %s. If its newest rows were only deleted, wait for a new one",
			remedy.NothingChanged, remedy.Command("position reset", remedy.AnyJob)),
		"all values of %s in %s are below the position %s", n.Name, r.subject(), n.from)
}

// CountRanges implements sqlread.RangeCounter. It follows Until.
func (r *reader) CountRanges(ctx context.Context, ranges []sqlread.LocationRange) (counts []int64, _ error) {
	var conditions []string
	for _, one := range ranges {
		conditions = append(conditions, "("+r.increment.between(one.From, one.Until)+")")
	}
	list := join(conditions, func(condition string) string { return "countIf" + condition })
	row, err := r.aggregate(ctx, r.increment.growingColumn, list, strings.Join(conditions, " OR "))
	for _, text := range row {
		counts = append(counts, integer(text))
	}
	return counts, err
}
