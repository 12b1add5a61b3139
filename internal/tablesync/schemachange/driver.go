package schemachange

import (
	"cmp"
	"fmt"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Driver makes the Request for an existing table of Hive, Iceberg or ClickHouse, and the design that the table stores afterwards.
// A plugin calls NewDriver, SetStored, SetWanted and Plan. It then translates the steps for its system, and stores NextDesign.
type Driver struct {
	Request
	// Stored is the design of the last run. It is nil if the table counts as the user's.
	Stored *Stored
	source []plugins.Column
}

// NewDriver takes a request with the facts of the job and the table. definition may be nil.
func NewDriver(r Request, definition *plugins.Definition, source []plugins.Column) *Driver {
	r.IsDeclared = HasDeclaredTypes(definition, source)
	return &Driver{Request: r, source: source}
}

// SetStored tells what weft has made of the table. design is nil for a table of the user. A run that must not change the
// table and only adds rows ignores the design, because those rows need only fit.
func (d *Driver) SetStored(design *Stored) {
	if design != nil && (d.Policy != Fail || d.CanRebuild) {
		d.Stored, d.Made = design, &design.Table
	}
}

// SetWanted tells what a first run would create today. It has one column for each of the source.
func (d *Driver) SetWanted(design *Table) {
	d.Want = design
	for i := range d.source {
		design.Columns[i].Source = &d.source[i]
	}
}

// Plan compares the designs. Its error says why the table cannot follow, and what to do.
func (d *Driver) Plan() (Plan, error) { return Make(d.Request) }

// MayRebuild reports whether the run may build the table anew. The table must be weft's, unless the user asks for that.
func (d *Driver) MayRebuild() bool {
	hasAllRows := d.CanRebuild && d.HasAllRows
	followsCatalog := (d.IsDeclared || d.HasNewCodes()) && d.Made != nil && d.Policy != Fail
	return hasAllRows && (d.Rebuild || followsCatalog)
}

// IsToldToFollow reports whether the job lets the run change a table of the user, too.
func (d *Driver) IsToldToFollow() bool { return d.Rebuild || d.Policy == Follow }

// RefuseNewColumn returns the error for a column of the source that the run must not add.
func (d *Driver) RefuseNewColumn(name string) error {
	return refusal(remedy.Hint("add it with %s, or leave it out with %s", remedy.Writer("schemaChange", "add"), remedy.Drop),
		"%w", fault.OfMissingColumns(fmt.Errorf("%s has no column %q", d.Name, name), name))
}

// NextDesign returns what the table stores for the next run; nil if the table is the user's.
func (d *Driver) NextDesign(plan Plan, chosen Chosen) *Stored {
	if plan.Made == nil {
		return nil
	}
	next := *cmp.Or(d.Stored, new(Stored))
	next.Table, next.Choices = *plan.Made, chosen.Stored()
	return &next
}

// FollowComment notes the comment of the source in the next design. If the table gets another comment, it adds a step, and
// returns that comment. column is "" for the comment of the table.
func (p *Plan) FollowComment(next *Stored, column, have, want string) (comment string, isChanged bool) {
	comment = next.FollowComment(column, have, want)
	if comment != have {
		p.Steps = append(p.Steps, Step{Text: CommentChange(column)})
	}
	return comment, comment != have
}

// CommentChange describes the step that changes a comment. column is "" for the comment of the table.
func CommentChange(column string) string {
	if column == "" {
		return "the table has another comment"
	}
	return fmt.Sprintf("column %q has another comment", column)
}
