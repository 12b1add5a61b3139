package sqlmigrate

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// A file with only a header makes a table of texts. The first rows of the job then decide about the types, while the table is
// still empty. A column that cannot change stays text, because that loses nothing.

// migrate is sqlddl.Migrate for a table that may get its first rows.
func (cr creator) migrate(ctx context.Context, p *Plan, r schemachange.Request, have *sqlddl.Table, next *sqlddl.Made) (sqlddl.Migration, error) {
	untyped, err := cr.untypedColumns(ctx, p, have)
	if err != nil {
		return sqlddl.Migration{}, err
	}
	changing := r
	changing.Untyped = slices.DeleteFunc(slices.Clone(untyped), func(name string) bool { return !cr.takesFirstType(have, *p.Design.Column(name)) })
	m, err := sqlddl.Migrate(cr.Dialect, changing, have, p.Known, next)
	if err != nil && len(changing.Untyped) > 0 { // a view or the job's schemaChange may forbid it
		changing.Untyped = nil
		m, err = sqlddl.Migrate(cr.Dialect, changing, have, p.Known, next)
	}
	for _, name := range untyped {
		if !slices.ContainsFunc(m.Steps, func(step schemachange.Step) bool { return step.Old.Name == name }) {
			warning := sqlddl.Warning("", "column %q stays text, because the table was made from a file without rows; its values are now %s", name, p.Design.Column(name).Type)
			m.Findings = append(m.Findings, warning)
		}
	}
	return m, err
}

// untypedColumns returns the columns of text that weft has made without values, and for which the source now has another type.
func (cr creator) untypedColumns(ctx context.Context, p *Plan, have *sqlddl.Table) (names []string, _ error) {
	if p.Known == nil || p.Known.IsDeclared {
		return nil, nil
	}
	isText := func(typ string) bool { return typ != "" && cr.Dialect.Parse(typ).Kind == plugins.KindString }
	for _, c := range p.Design.Columns {
		old := have.Column(c.Name)
		hasFirstType := c.Source.IsInferred && c.Source.HasFirstValues && !isText(c.Type)
		if hasFirstType && old != nil && isText(old.Type) && isText(p.Known.Types[c.Name]) && !p.Known.IsChosen(c.Name) {
			names = append(names, old.Name)
		}
	}
	if names == nil {
		return nil, nil
	}
	rows, err := cr.Conn.Query(ctx, cr.System.Limit("SELECT 1 AS one FROM "+cr.Quoted(cr.Target), 1))
	if err != nil || len(rows) > 0 {
		return nil, cr.System.WrapError("read table "+cr.Target.String(), err)
	}
	return names, nil
}

// takesFirstType reports whether the server can give an empty column of text the wanted type.
func (cr creator) takesFirstType(have *sqlddl.Table, want sqlddl.Column) bool {
	old := have.Column(want.Name)
	_, err := cr.Dialect.Alter(have, []sqlddl.Change{sqlddl.FirstType(old, want.Type)})
	return err == nil && cr.Dialect.Traits().RetypesEmptyColumns
}
