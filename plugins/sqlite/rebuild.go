package sqlite

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// A table is built anew in one transaction, from the text of its statement. So it keeps all that weft does not know of.

var rebuilder = &sqldb.Rebuilder{Run: rebuild, KeepsForeignKeys: true, KeyText: hexOfKey}

func hexOfKey(columns []sqldb.TargetColumn) string {
	var names []string
	for _, c := range columns {
		names = append(names, quotes.Quote(c.Name))
	}
	return sqldb.JoinEach("iif(%[1]s IS NULL, 'N', hex(%[1]s))", names, " || ',' || ")
}

func rebuild(ctx context.Context, s sqldb.Session, r *sqldb.Rebuild) error {
	// With the old rules, views and foreign keys do not follow a renamed table.
	if _, err := s.Exec(ctx, "PRAGMA legacy_alter_table = ON"); err != nil {
		return err
	}
	err := sqldb.WithTransaction(ctx, s, func() error { return rebuildInTransaction(ctx, s, r) })
	return cmp.Or(err, sqldb.ExecAll(ctx, s, "PRAGMA legacy_alter_table = OFF"))
}

func rebuildInTransaction(ctx context.Context, s sqldb.Session, r *sqldb.Rebuild) error {
	if err := r.Confirm(ctx); err != nil {
		return err
	}
	statement, err := statementOf(ctx, s.Query, r.Have.Name)
	if err != nil {
		return err
	}
	parts, err := s.Query(ctx, "SELECT type, name, sql FROM main.sqlite_schema WHERE tbl_name = ? COLLATE NOCASE "+
		"AND type IN ('index', 'trigger') AND sql IS NOT NULL ORDER BY rowid", r.Have.Name.Name)
	if err != nil {
		return err
	}
	table, old := quotes.Quote(r.Have.Name.Name), quotes.Quote(r.Spare.Name)
	create := "CREATE TABLE " + table + " " + ddl{sqlddl.Standard{Quotes: quotes}}.reshape(definitionOf(statement), r)
	if err := sqldb.ExecAll(ctx, s, "ALTER TABLE "+table+" RENAME TO "+old, create); err != nil {
		return err
	}
	if err := r.Fill(ctx, table, old); err != nil {
		return err
	}
	if _, err := s.Exec(ctx, "DROP TABLE "+old); err != nil {
		return err
	}
	for _, row := range parts {
		var kind, name, create string
		sqlconn.Scan(row, &kind, &name, &create)
		if err := r.Restore(ctx, kind, name, create); err != nil {
			return err
		}
	}
	return nil
}

// entry is a column or a constraint in CREATE TABLE.
type entry struct {
	text string
	// words has its tokens outside of parentheses.
	words []string
}

func (e entry) has(word string) bool {
	return slices.ContainsFunc(e.words, func(other string) bool { return strings.EqualFold(other, word) })
}

func (e entry) isConstraint() bool {
	return slices.Contains([]string{"CONSTRAINT", "PRIMARY", "UNIQUE", "CHECK", "FOREIGN"}, strings.ToUpper(e.words[0]))
}

// name returns word i without its quotes.
func (e entry) name(i int) string {
	word := e.words[i]
	if !strings.ContainsAny(word[:1], "'\"`[") {
		return word
	}
	last := word[len(word)-1:]
	return strings.ReplaceAll(word[1:len(word)-1], last+last, last)
}

// splitDefinition returns the entries in the parentheses of CREATE TABLE, and the options after them.
func splitDefinition(definition string) (entries []entry, options string) {
	var next entry
	depth, start := 0, 0
	for t := range (sqltext.Syntax{Quotes: "'\"`["}).Scan(definition) {
		switch {
		case t.Kind == sqltext.Comment:
		case depth == 0:
			depth = 1
		case depth == 1 && t.Text == ")":
			return append(entries, next), definition[t.Offset+1:]
		case depth == 1 && t.Text == ",":
			entries = append(entries, next)
			next = entry{}
		default:
			if next.words == nil {
				start = t.Offset
			}
			if depth == 1 {
				next.words = append(next.words, t.Text)
			}
			depth += map[string]int{"(": 1, ")": -1}[t.Text]
			next.text = definition[start : t.Offset+len(t.Text)]
		}
	}
	return entries, ""
}

// reshape returns a definition with the new columns and keys.
func (d ddl) reshape(definition string, r *sqldb.Rebuild) string {
	entries, options := splitDefinition(definition)
	var columns, constraints []string
	hasKey := false
	define := func(c sqlddl.Column) {
		columns = append(columns, d.columnSQL(c))
		hasKey = hasKey || c.Identity != nil
	}
	for _, e := range entries {
		at := slices.IndexFunc(r.Changes, func(c sqlddl.Change) bool { return c.Old != nil && c.Old.Name == e.name(0) })
		switch {
		case e.isConstraint():
			if !e.has("PRIMARY") && !(e.has("CONSTRAINT") && r.IsOwn(e.name(1))) {
				constraints = append(constraints, e.text)
			}
		case slices.ContainsFunc(r.Dropped, func(c sqlddl.Column) bool { return c.Name == e.name(0) }):
		case at >= 0:
			define(r.Changes[at].New)
		case e.has("PRIMARY") && r.ChangesKey:
			c := *r.Have.Column(e.name(0))
			c.Identity = nil
			define(c)
		default:
			columns = append(columns, e.text)
			hasKey = hasKey || e.has("PRIMARY")
		}
	}
	for _, change := range r.Changes {
		if change.Old == nil {
			define(change.New)
		}
	}
	key := r.Have.Key
	if r.ChangesKey {
		key = r.Design.Key
	}
	if len(key) > 0 && !hasKey {
		columns = append(columns, "PRIMARY KEY ("+quotes.QuoteAll(key)+")")
	}
	for _, k := range r.Design.ForeignKeys {
		k.Schema = ""
		constraints = append(constraints, d.ForeignKeySQL(k))
	}
	return "(\n  " + strings.Join(append(columns, constraints...), ",\n  ") + "\n)" + options
}
