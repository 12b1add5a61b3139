package sqlread

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Describe implements plugins.Describer: the server's own description of the
// result of the query, with what the catalog adds for a table. The columns of several tables are those of the
// first, and as wide as the widest. With Setup.ReadsAll the further columns of the others follow.
func (r *Reader) Describe(ctx context.Context) ([]plugins.Column, error) {
	op := "describe " + r.Job.Subject(Split{})
	if err := r.Job.Resolve(ctx, r.db); err != nil {
		return nil, r.db.WrapError(op, err)
	}
	columns, err := r.describeOne(ctx, Split{})
	if err != nil {
		return nil, err
	}
	matcher, isStrict := r.db.(ColumnMatcher)
	isStrict = isStrict && r.Setup.Dialect != plugins.DialectFlinkX && r.Setup.Dialect != plugins.DialectDataX
	var parts []part
	for i, c := range columns {
		parts = append(parts, part{Split{}, i, c})
		if r.Job.SameName(c.Name, r.Job.IncrementName()) {
			columns[i].MayHaveOffset = false // an increment compares the stored texts
		}
	}
	for _, s := range slices.Collect(r.Job.wholeSplits())[1:] {
		others, err := r.describeOne(ctx, s)
		if err != nil {
			return nil, err
		}
		for i := range columns {
			at := i // queries match by position, tables by name
			if r.Job.Column.All() && len(r.Job.Endpoints[s.Endpoint].Queries) == 0 {
				at = slices.IndexFunc(others, func(c plugins.Column) bool { return r.Job.SameName(c.Name, columns[i].Name) })
			}
			if at >= 0 && at < len(others) {
				if isStrict {
					widenScale(&columns[i], others[at])
				}
				widen(&columns[i], others[at])
				parts = append(parts, part{s, i, others[at]})
			} else if r.readsAll(s) {
				columns[i].Nullable = true
			}
		}
		for _, c := range others {
			if c.Nullable = true; r.readsAll(s) && !r.Job.hasColumn(columns, c.Name) {
				columns, parts = append(columns, c), append(parts, part{s, len(columns), c})
			}
		}
	}
	if isStrict && r.Job.sourceCount() > 1 {
		if err := r.refuseUnlike(matcher, columns, parts); err != nil {
			return nil, err
		}
	}
	return columns, nil
}

// ColumnMatcher is a Database that does not convert the values of a table to the types of the plan.
type ColumnMatcher interface {
	// MatchColumn returns an error if it cannot deliver a column as the planned one.
	MatchColumn(got, planned plugins.Column) error
}

// part is what one of several tables has for a column of the reader.
type part struct {
	split  Split
	index  int
	column plugins.Column
}

// refuseUnlike refuses in the plan what MatchPlan would refuse after the first tables have been written.
func (r *Reader) refuseUnlike(matcher ColumnMatcher, columns []plugins.Column, parts []part) error {
	for _, p := range parts {
		if matcher.MatchColumn(p.column, columns[p.index]) == nil {
			continue
		}
		other := parts[slices.IndexFunc(parts, func(o part) bool { return o.index == p.index })]
		if at := slices.IndexFunc(parts, func(o part) bool { return o.index == p.index && matcher.MatchColumn(o.column, columns[p.index]) == nil }); at >= 0 {
			other = parts[at]
		}
		return sqlconn.Fatal("merge the tables", plugins.ReasonSchema, "give the column one type in all tables, or read views that cast it to one",
			"column %s is %s in %s, but %s in %s", p.column.Name, other.column.SourceType, r.Job.Subject(other.split), p.column.SourceType, r.Job.Subject(p.split))
	}
	return nil
}

// widenScale gives c as many digits after the point as the same column of another table has.
func widenScale(c *plugins.Column, other plugins.Column) {
	switch {
	case c.Kind != other.Kind || other.Scale <= c.Scale:
	case HasFraction(c.Kind) && c.Scale != plugins.AnyScale:
		c.Scale = other.Scale
	case c.Kind == plugins.KindDecimal && c.Precision > 0:
		c.Precision, c.Scale = c.Precision+other.Scale-c.Scale, other.Scale
	}
}

// widen makes room in c for the values of the same column of another table. It changes no kind and no scale.
func widen(c *plugins.Column, other plugins.Column) {
	if c.IsUUID != other.IsUUID || !reflect.DeepEqual(c.List, other.List) {
		*c = c.AsText()
	}
	if c.Kind != other.Kind {
		return
	}
	c.Nullable = c.Nullable || other.Nullable
	if c.Length != 0 && (other.Length == 0 || other.Length > c.Length) {
		c.Length = other.Length
	}
	if c.Bits > 0 && other.Bits > c.Bits && c.Kind != plugins.KindString {
		c.Bits = other.Bits
	}
	if c.Kind == plugins.KindDecimal && c.Precision > 0 && other.Precision > 0 {
		c.Precision = max(c.Precision, other.Precision-other.Scale+c.Scale)
	}
}

// describeOne returns the columns of one table or query.
func (r *Reader) describeOne(ctx context.Context, s Split) ([]plugins.Column, error) {
	op := "describe " + r.Job.Subject(s)
	list, err := r.catalogColumns(ctx, s)
	if err != nil {
		return nil, r.db.WrapError(op, err)
	}
	if err := r.Job.CheckNames(r.Setup.Table, list); err != nil {
		return nil, r.db.WrapError(op, err)
	}
	result, err := r.db.ResultColumns(ctx, s.Endpoint, r.Job.Statement(s, r.withInvisible(s, list), nil))
	if err != nil {
		return nil, r.explainMissing(ctx, s, r.db.WrapError(op, err))
	}
	columns, err := r.Job.ReaderColumns(result)
	if err != nil {
		return nil, r.db.WrapError(op, err)
	}
	for i, origin := range r.Job.Origins(s, columns) {
		r.Job.enrich(&columns[i], origin, list)
	}
	return columns, nil
}

// enrich adds what only the catalog knows of a column; origin names it there and is
// empty for an expression.
func (s SQL) enrich(c *plugins.Column, origin string, list []TableColumn) {
	i := slices.IndexFunc(list, func(t TableColumn) bool { return s.SameName(t.Name, origin) })
	if i < 0 {
		return
	}
	known := list[i]
	if known.Column.Kind != plugins.KindInvalid {
		name := c.Name
		*c = known.Column
		c.Name = name
	}
	if s.SameName(c.Name, origin) {
		c.Name = known.Name
	}
	c.SourceType = known.Type
	c.IsUUID = c.IsUUID || known.IsUUID
	c.Nullable = known.Nullable || known.BecomesNull
	if isText := c.Kind == plugins.KindString || c.Kind == plugins.KindBytes; isText && known.Length > 0 {
		c.Length = known.Length
	}
}

// catalogColumns returns the catalog's columns of the split's table; nil for a query.
func (r *Reader) catalogColumns(ctx context.Context, s Split) ([]TableColumn, error) {
	e := r.Job.Endpoints[s.Endpoint]
	if len(e.Queries) > 0 {
		return nil, nil
	}
	return r.db.TableColumns(ctx, s.Endpoint, e.Tables[s.Table])
}

// worksWithoutCondition reports whether the job has a condition, and the server takes the query without it.
func (r *Reader) worksWithoutCondition(ctx context.Context, s Split) bool {
	if r.Job.Where == "" {
		return false
	}
	plain := r.Job
	plain.Config = new(*plain.Config)
	plain.Where = ""
	_, err := r.db.ResultColumns(ctx, s.Endpoint, plain.Statement(s, nil, nil))
	return err == nil
}

// explainMissing adds a similar name to a "no such table" error, unless the job's condition is the cause.
func (r *Reader) explainMissing(ctx context.Context, s Split, err error) error {
	var classed *plugins.Error
	e := r.Job.Endpoints[s.Endpoint]
	if !errors.As(err, &classed) || len(e.Tables) == 0 {
		return err
	}
	if classed.Class == plugins.Fatal && classed.Reason != plugins.ReasonAuth && r.worksWithoutCondition(ctx, s) {
		classed.Hint = cmp.Or(classed.Hint, "correct the condition")
		if r.Setup.Table != "" {
			classed.Hint, classed.Advice = remedy.Hint("%s applies to every table, and %s to one", remedy.Where, remedy.TableWhere.To("TABLE:CONDITION")).Fields()
		}
		return err
	}
	if !r.db.IsTableMissing(err) {
		return err
	}
	table := e.Tables[s.Table]
	names, listErr := r.db.ListTables(ctx, s.Endpoint, table)
	if near := spelling.Nearest(table.Name, names); listErr == nil && near != "" {
		classed.Hint = "did you mean " + near + "?"
	}
	return fault.OfMissingTable(err, table.Name)
}

// DescribeSchemaChange describes how the columns in the catalog differ from the plan; "" if it finds
// nothing.
func (r *Reader) DescribeSchemaChange(ctx context.Context, s Split) string {
	list, err := r.catalogColumns(ctx, s)
	if err != nil || len(list) == 0 || s.Endpoint != 0 || s.Table != 0 {
		return ""
	}
	var parts []string
	known := make([]bool, len(list))
	for n, origin := range r.Job.Origins(s, r.Setup.Columns) {
		if origin == "" {
			continue
		}
		c := r.Setup.Columns[n]
		i := slices.IndexFunc(list, func(t TableColumn) bool { return r.Job.SameName(t.Name, origin) })
		if i >= 0 {
			known[i] = true
		}
		switch {
		case i < 0:
			parts = append(parts, fmt.Sprintf("column %s (%s) is gone", c.Name, c.SourceType))
		case list[i].Type != c.SourceType:
			parts = append(parts, fmt.Sprintf("column %s was %s and is %s", c.Name, c.SourceType, list[i].Type))
		case list[i].Nullable && !c.Nullable:
			parts = append(parts, fmt.Sprintf("column %s took no NULL and does now", c.Name))
		}
	}
	for i, t := range list {
		if r.Job.Column.All() && !t.Hidden && !known[i] { // added columns count only where the job moves all
			parts = append(parts, fmt.Sprintf("column %s (%s) is new", t.Name, t.Type))
		}
	}
	return strings.Join(parts, "; ")
}
