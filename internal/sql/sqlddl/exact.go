package sqlddl

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// With createWith schema, a table within one system is exact: the server prints the same definition for both sides.
// What that needs differs much between systems. So this package only carries the words, and the Dialect acts on them.

// Shaper is a Dialect that can make a table exact. Its Rebuilder gives a table the order of columns and the
// partitioning of such a design.
type Shaper interface {
	// Shape completes a design, which has no generated columns and no rules yet. Both have their columns in one order.
	Shape(ctx context.Context, query Query, t *Table, source *plugins.Definition) ([]plugins.Finding, error)
	// WhyRebuilt says why the existing table cannot get the form of next in place; "" if it can. old is the stored design.
	WhyRebuilt(ctx context.Context, query Query, old, next *Table) (string, error)
	// Adjust looks into the catalog, and returns what the table still needs before or after its rows. old may be
	// empty. Its Options, Partitioning and Attributes begin with a question mark if a run has left them unfinished.
	Adjust(ctx context.Context, query Query, old, next *Table, isLoaded bool) ([]Adjustment, error)
}

// Adjustment is one step of Shaper.Adjust. Its statements share a transaction if the server can do that.
type Adjustment struct {
	// What names the result for messages: "the name of its primary key".
	What string
	// Name, if not empty, is one that the statements take in the schema of the table.
	Name       string
	Statements []string
}

// Renamer is a Dialect whose indexes and sequences have names that are unique in their schema.
type Renamer interface {
	// FindHolder returns the table whose index or sequence has a name; "" if there is none. isImplied says that it has
	// come with the table, as its primary key does.
	FindHolder(ctx context.Context, query Query, name sqlconn.Table) (table string, isImplied bool, err error)
	// ListHashed returns the tables of a schema with an index whose name ends like a result of Traits.OtherName.
	ListHashed(ctx context.Context, query Query, schema string) (tables []string, _ error)
	// Rename returns the statement that gives that index or sequence another name.
	Rename(name sqlconn.Table, to string) string
}

// Vacator is a Dialect whose partitions are tables with names of their own.
type Vacator interface {
	// Vacate returns the table to which a partition belongs, and a statement that renames the partition. The statement
	// is empty unless the source's table of that name is no partition any more.
	Vacate(ctx context.Context, query Query, partition sqlconn.Table, source *plugins.Definition) (root sqlconn.Table, statement string, err error)
}

// isExact reports whether the design gets the exact form of its source.
func (d *designer) isExact() bool {
	_, canShape := d.dialect.(Shaper)
	return canShape && d.sameSystem && d.With(WithSchema) && (d.mayRenew() || d.Known.design().IsExact)
}

// shape gives an exact design the further words of its source.
func (d *designer) shape(ctx context.Context, query Query) error {
	t := d.table
	if !t.IsExact {
		return nil
	}
	t.Options, t.Partitioning, t.KeepsOldRows = d.source.Options, d.source.Partitioning, d.KeepsOldRows
	isFolded := t.Name.Name != d.source.Name && t.Name.Name == d.fold(d.source.Name)
	for i, c := range d.source.Columns {
		t.Columns[i].Attributes = c.Attributes
		isFolded = isFolded || d.Listed == nil && t.Columns[i].Name != d.Columns[i].Name
	}
	if isFolded {
		d.report(Warning(remedy.Hint("%s keeps them", remedy.Writer("names", "keep")), "names of the table lose the upper case that they have in the source"))
	}
	found, err := d.dialect.(Shaper).Shape(ctx, query, t, &d.source)
	d.report(found...)
	return err
}

// HasOrderOf reports whether a table has the columns of a design in their order, once it has appended those that it lacks.
func (t *Table) HasOrderOf(design *Table) bool {
	return FirstMisplaced(design, t) == len(design.Columns)
}

// FirstMisplaced returns the index of the first column of a design that a table cannot get in its place by appending
// columns. It returns the number of columns if there is none.
func FirstMisplaced(design, have *Table) int {
	last := -1
	for i, c := range design.Columns {
		at := len(have.Columns)
		if stored := have.Column(c.Name); stored != nil {
			at = slices.IndexFunc(have.Columns, func(other Column) bool { return other.Name == stored.Name })
		}
		if at < last {
			return i
		}
		last = at
	}
	return len(design.Columns)
}
