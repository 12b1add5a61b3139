package schemacopy

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

// This file finds how a target would still differ from its source after Finish. That happens when the user has restored
// the schema, and the source has changed since: weft changes only what it has made.

// Way says how an object differs.
type Way int

// The ways in which an object differs.
const (
	// Absent is a part of a table that the target lacks.
	Absent Way = iota
	// Changed is a part of a table, or an event, that the target has in another form.
	Changed
	// Translated is Changed between two products, such as MySQL and MariaDB. The target may have no better form.
	Translated
	// Extra is only in the target, and changes, refuses or hides rows.
	Extra
	// Harmless is only in the target, and does nothing to rows.
	Harmless
)

const kindColumnOrder = "column order"

// Difference is an object in which the two sides differ. Its SQL makes the target equal.
type Difference struct {
	Missing
	Way Way
	// Table is the name in the job of the table that has the object. It is empty if the object is in no table of the job.
	Table string
}

// Differences returns the table parts that differ, and the objects that only the target has. suspended has the triggers
// and events that the cut-over will resume. It changes nothing. Where Listings.Missing returns nothing, it returns nothing too.
func (l *Listings) Differences(ctx context.Context, suspended []sqldb.Trigger) (list []Difference, _ error) {
	err := l.use(ctx, true, func(s *session) error {
		isSuspended := map[id]bool{}
		for _, t := range suspended {
			if s.system.IDOf != nil {
				isSuspended[s.system.IDOf(t.Kind, t.Schema, t.Name)] = true
			}
		}
		list = s.differences(isSuspended)
		return nil
	})
	return list, err
}

func (c *comparison) differences(isSuspended map[id]bool) (list []Difference) {
	for _, want := range c.wanted.ordered {
		table, have := c.scope.nameInJob(c.source.rootOf(want)), c.target.byID[want.ID]
		switch {
		case have != nil && have.IsDisabled != want.IsDisabled && !isSuspended[want.ID]:
			list = append(list, replacement(have, want, "it is enabled on only one side", Changed, ""))
		case want.Role != sqlschema.TablePart || table == "":
		case have == nil && c.target.byID[want.Of] != nil && !c.hasTwin(c.target, want):
			list = append(list, Difference{missingOf(want, "the target lacks it"), Absent, table})
		case have != nil && !c.isCurrent(have, want):
			way := Changed
			if c.source.Product != c.target.Product {
				way = Translated
			}
			list = append(list, replacement(have, want, "the source has "+want.Definition+", and the target has "+have.Definition, way, table))
		case have != nil && want.Kind == sqlschema.KindTable && !slices.Equal(c.source.columnsOf(want, c.target), c.target.columnsOf(have, c.source)):
			list = append(list, Difference{Missing{Kind: kindColumnOrder, Name: want.Name, Reason: "the target has the columns in another order"}, Changed, table})
		}
	}
	return append(list, c.extras()...)
}

// replacement returns a difference whose SQL drops the target's object and creates the source's, if both are known.
func replacement(have, want *object, reason string, way Way, table string) Difference {
	d := Difference{missingOf(want, reason), way, table}
	if d.SQL != "" {
		d.SQL = strings.Join(slices.Concat(have.Drop, want.Create), ";\n")
	}
	return d
}

// hasTwin reports whether a side has a check of the other side under another name.
func (c *comparison) hasTwin(side *catalogue, part *object) bool {
	return part.Kind == sqlschema.KindCheck && slices.ContainsFunc(side.dependents[part.Of], func(other *object) bool {
		return other.Kind == part.Kind && c.isCurrent(other, part)
	})
}

// columnsOf returns the columns of a table that the other side has too, in their order.
func (c *catalogue) columnsOf(table *object, other *catalogue) (names []string) {
	columns := slices.DeleteFunc(slices.Clone(c.dependents[table.ID]), func(o *object) bool {
		return o.Kind != sqlschema.KindColumn || o.Of != table.ID || other.byID[o.ID] == nil
	})
	slices.SortFunc(columns, func(a, b *object) int { return cmp.Compare(a.Position, b.Position) })
	for _, column := range columns {
		names = append(names, column.Name)
	}
	return names
}

// extras returns the objects that only the target has, in the tables and schemas of the job. It leaves out those that
// weft has made, which a sync drops or names as stale.
func (c *comparison) extras() (list []Difference) {
	for i := range c.target.Objects {
		have := &c.target.Objects[i]
		root := c.target.rootOf(have)
		table := c.scope.nameInJob(root)
		switch {
		case have.Role == sqlschema.Prerequisite && have.ActsOnRows: // the source may have it too, to stop its writers
			list = append(list, Difference{Missing{Kind: have.Kind, Name: have.Name, Reason: "it refuses all writes", SQL: strings.Join(have.Drop, ";\n")}, Extra, ""})
		case c.source.byID[have.ID] != nil, have.Of != (id{}) && c.source.byID[have.Of] == nil: // that object is named instead
		case table == "" && (root.Kind == sqlschema.KindTable && root != have || !c.wanted.hasSchema[root.Schema]):
		case have.Role == sqlschema.Prerequisite, have.Role == sqlschema.Leftover, have.Role == sqlschema.Setting && len(have.Drop) == 0:
		case have.Kind == "table setting": // MySQL lists the options of a table with its engine, unless that is InnoDB
		case have.Kind == sqlschema.KindLocale, have.Role == sqlschema.Standalone && have.Table != "" && c.scope.copies(have):
		case c.isLost(have), c.hasTwin(c.source, have), c.source.hides(have.Kind, have.Schema), standsForAll(have):
		default:
			d := Difference{Missing{Kind: have.Kind, Name: have.Name, Reason: "only the target has it", SQL: strings.Join(have.Drop, ";\n")}, Harmless, table}
			if have.ActsOnRows || have.Due == sqlschema.AtCutover && !have.IgnoresRows {
				d.Way = Extra
			}
			list = append(list, d)
		}
	}
	return list
}

func standsForAll(o *object) bool { return o.Name == o.Schema+"."+sqlschema.AllNames }

// hides reports whether the account cannot see the objects of a kind in a schema.
func (c *catalogue) hides(kind, schema string) bool {
	return c.byID[id{Kind: kind, Name: schema + "." + sqlschema.AllNames}] != nil
}
