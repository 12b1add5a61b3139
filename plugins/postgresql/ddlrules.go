package postgresql

import (
	"context"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	_ sqlddl.RuleKeeper       = ddl{}
	_ sqlddl.GenerationFitter = ddl{}
	_ sqlddl.Renamer          = ddl{}
)

// AddRule implements sqlddl.RuleKeeper.
func (ddl) AddRule(t *sqlddl.Table, r sqlddl.Rule) []string {
	table := t.Name.Quoted(quotes)
	switch r.Kind {
	case sqlddl.RuleIndex:
		return []string{"CREATE " + pick.If(r.Unique, "UNIQUE ", "") + "INDEX " + quote(r.Name) + " ON " + table + " " + r.Text}
	case sqlddl.RuleCheck:
		r.Text = strings.TrimSpace("CHECK (" + r.Text + ") " + r.Attributes)
	}
	return []string{"ALTER TABLE " + table + " ADD CONSTRAINT " + quote(r.Name) + " " + r.Text}
}

// DropRule implements sqlddl.RuleKeeper.
func (d ddl) DropRule(t *sqlddl.Table, r sqlddl.Rule) []string {
	return []string{d.DropIndex(t, plugins.Index{Name: r.Name, IsConstraint: r.Kind != sqlddl.RuleIndex})}
}

// inspectRules returns the checks and all indexes of a table, each with its whole definition as the text.
func inspectRules(ctx context.Context, query sqlddl.Query, t sqlconn.Table) (rules []sqlddl.Rule, _ error) {
	rows, err := query(ctx, forEachTable+"SELECT true, conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'c' AND conrelid = "+regclass(t)+
		" UNION ALL SELECT false, (SELECT relname FROM pg_class WHERE oid = indexrelid), pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = "+regclass(t))
	for _, row := range rows {
		var r sqlddl.Rule
		var isCheck bool
		sqlconn.Scan(row, &isCheck, &r.Name, &r.Text)
		r.Kind = pick.If(isCheck, sqlddl.RuleCheck, sqlddl.RuleIndex)
		rules = append(rules, r)
	}
	return rules, err
}

// The first servers with stored and with virtual generated columns.
const storedColumnsVersion, virtualColumnsVersion = 12_00_00, 18_00_00

// FitGenerated implements sqlddl.GenerationFitter. A server without virtual columns stores the values.
func (ddl) FitGenerated(ctx context.Context, query sqlddl.Query, t *sqlddl.Table, g plugins.Generated) (_ plugins.Generated, whyNot string, _ error) {
	var row []string
	for _, c := range t.Columns {
		row = append(row, "NULL::"+c.ValueType()+" AS "+quote(c.Name))
	}
	text, err := sqlconn.FirstValue(query(ctx, "SELECT current_setting('server_version_num'), "+
		"(SELECT "+g.Expression+" FROM (SELECT "+strings.Join(row, ", ")+" OFFSET 0) AS sample WHERE false)"))
	if isRefusal(err) {
		return g, "the target cannot compute it: " + serverErrorOf(err).Message, nil
	}
	version, _ := strconv.Atoi(text) // err says why it is no number
	g.IsStored = g.IsStored || version < virtualColumnsVersion
	return g, pick.If(version < storedColumnsVersion, "the target has no generated columns", ""), err
}

// isRefusal reports whether the server has refused a statement, and would do so again.
func isRefusal(err error) bool {
	return serverErrorOf(err) != nil && plugins.ClassOf(wrapWriteError("", err)) != plugins.Transient
}

// FindHolder implements sqlddl.Renamer.
func (ddl) FindHolder(ctx context.Context, query sqlddl.Query, name sqlconn.Table) (table string, isImplied bool, _ error) {
	row, err := sqlconn.FirstRow(query(ctx, "SELECT relname, implied FROM (SELECT indrelid, indisprimary FROM pg_index WHERE indexrelid = "+regclass(name)+
		" UNION ALL SELECT refobjid, true FROM pg_depend JOIN pg_class s ON s.oid = objid AND s.relkind = 'S' WHERE classid = 'pg_class'::regclass AND objid = "+regclass(name)+
		" AND refclassid = 'pg_class'::regclass AND deptype IN ('a', 'i')) holder (id, implied) JOIN pg_class c ON c.oid = id"))
	sqlconn.Scan(row, &table, &isImplied)
	return table, isImplied, err
}

// ListHashed implements sqlddl.Renamer.
func (ddl) ListHashed(ctx context.Context, query sqlddl.Query, schema string) ([]string, error) {
	return sqlconn.FirstColumn(query(ctx, "SELECT DISTINCT t.relname FROM pg_index JOIN pg_class x ON x.oid = indexrelid JOIN pg_class t ON t.oid = indrelid "+
		"JOIN pg_namespace n ON n.oid = t.relnamespace WHERE x.relname ~ '_[0-9a-f]{8}$' AND nspname = coalesce(nullif("+sqltext.QuoteText(schema)+", ''), current_schema()::text)"))
}

// Rename implements sqlddl.Renamer. ALTER TABLE renames any relation, and with an index its constraint.
func (ddl) Rename(name sqlconn.Table, to string) string {
	return "ALTER TABLE " + name.Quoted(quotes) + " RENAME TO " + quote(to)
}

// matchFull begins the Deferral of an exact foreign key, which also has its other attributes.
const matchFull = "MATCH FULL "

// AddForeignKeys implements sqlddl.Dialect.
func (d ddl) AddForeignKeys(t *sqlddl.Table, keys []plugins.ForeignKey) (list []string) {
	for _, k := range keys {
		rest, isFull := strings.CutPrefix(k.Deferral, matchFull)
		k.Deferral = rest
		text := d.ForeignKeySQL(k)
		if isFull {
			k.OnDelete, k.OnUpdate, k.Deferral = "", "", ""
			head := d.ForeignKeySQL(k)
			text = head + " MATCH FULL" + text[len(head):]
		}
		list = append(list, "ALTER TABLE "+t.Name.Quoted(quotes)+" ADD "+text)
	}
	return list
}

// SetAttributes implements sqlddl.Dialect. A column with a default has a sequence, but is no identity.
func (d ddl) SetAttributes(t *sqlddl.Table, change sqlddl.Change) ([]string, error) {
	list, err := d.Standard.SetAttributes(t, change)
	if old, c := change.Old, change.New; old.Identity != nil && old.Default == "" && old.Identity.IsAlways != c.Identity.IsAlways {
		list = append(list, "ALTER TABLE "+t.Name.Quoted(quotes)+" ALTER "+quote(c.Name)+" SET "+generatedWhen(*c.Identity))
	}
	return list, err
}

func generatedWhen(identity plugins.Identity) string {
	return pick.If(identity.IsAlways, "GENERATED ALWAYS", "GENERATED BY DEFAULT")
}
