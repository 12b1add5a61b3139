package sqlmigrate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A plain copy may name a key for the table that it creates. Nobody has promised that the rows fit it, so the key follows
// the rows, and only if they do. The stored design lacks the key, so later runs treat it like one that the user has added.

// addsAskedKey reports whether the run tries to give its table that key.
func (m *Migrator) addsAskedKey(p *Plan) bool {
	return p != nil && m.Config.AsksForKey() && slices.EqualFunc(p.Design.AskedKey, m.Config.KeyColumns(), strings.EqualFold)
}

// NoteUnusedKey warns if a plain copy names a key that its existing table neither has nor gets.
func (m *Migrator) NoteUnusedKey(t *sqldb.Table) []plugins.Finding {
	key := m.Config.KeyColumns()
	if !m.Config.AsksForKey() || m.Plan != nil && m.Plan.Creates || m.addsAskedKey(m.Plan) || len(sqldb.KeyNamed(t.Keys, key)) > 0 {
		return nil
	}
	hint := remedy.Hint("add the key with SQL, or leave %s out", remedy.Key.Named("updateKey"))
	return []plugins.Finding{sqlddl.Warning(hint, "table %s exists without the key (%s), and a plain copy gives a key only to a table that it creates", m.Target, strings.Join(key, ", "))}
}

// addAskedKey adds the key, or warns that the rows do not fit it.
func (cr creator) addAskedKey(ctx context.Context, p *Plan) error {
	key := p.Design.AskedKey
	have, err := cr.Inspect(ctx, cr.Target)
	if err != nil || have.HasUniqueKey(key) {
		return err
	}
	warn := func(why string, hint plugins.Advice) {
		text := fmt.Sprintf("table %s has all rows, but not the key (%s): %s", cr.Target, strings.Join(key, ", "), why)
		cr.Setup.Log.Warn(text, "subject", "writer", "hint", hint)
	}
	hasNull := sqldb.JoinEach("%s IS NULL", cr.QuotedColumns(key), " OR ")
	rows, err := cr.Conn.Query(ctx, cr.System.Limit("SELECT 1 AS one FROM "+cr.Quoted(cr.Target)+" WHERE "+hasNull, 1))
	if err != nil {
		return err
	}
	if len(rows) > 0 {
		warn("a row has NULL in it", remedy.Hint("leave such rows out with %s, or name other columns in %s", remedy.Where, remedy.Key.Named("updateKey")))
		return nil
	}
	err = cr.CreatedList().SetAfter(ctx, cr.askedKeyStatements(p, have), p.Made)
	if err == nil || ctx.Err() != nil || !cr.System.IsPermanent(err) {
		return err
	}
	if row, _ := cr.System.RefusedRow(err); row.Code == plugins.RowDuplicate {
		warn("several rows have the same values in it", remedy.Hint("%s into a new table keeps one row of each key", remedy.Upsert))
	} else {
		warn(err.Error(), remedy.Hint("name other columns in %s, or give them another type with %s", remedy.Key.Named("updateKey"), remedy.Type))
	}
	return nil
}

// askedKeyStatements returns the SQL that adds the key to table have. That is a unique index if the table has another primary key.
func (cr creator) askedKeyStatements(p *Plan, have *sqlddl.Table) []string {
	key, traits := p.Design.AskedKey, cr.Dialect.Traits()
	if traits.KeyInCreate && p.Creates && len(have.Key) == 0 && len(cr.Config.PreSQL) == 0 { // preSql may have changed the table
		return cr.recreateWithKey(p.Design)
	}
	var list []string
	for _, name := range key {
		if old := have.Column(name); old != nil && !old.NotNull && traits.Transactional {
			next := *old
			next.NotNull = true
			statements, _ := cr.Dialect.SetAttributes(have, sqlddl.Change{Old: old, New: next}) // the server refuses a key that needs them
			list = append(list, statements...)
		}
	}
	if !traits.KeyInCreate && len(have.Key) == 0 {
		return append(list, "ALTER TABLE "+cr.Quoted(cr.Target)+" ADD PRIMARY KEY ("+strings.Join(cr.QuotedColumns(key), ", ")+")")
	}
	index := plugins.Index{Name: traits.OtherName(cr.Target.Name, cr.Target.Name+"_key"), Unique: true}
	for _, name := range key {
		index.Columns = append(index.Columns, plugins.IndexColumn{Name: name})
	}
	return append(list, cr.Dialect.AddIndexes(p.Design, []plugins.Index{index})...)
}

// recreateWithKey returns the SQL that creates a new table again, with its rows and the key. The indexes follow later.
func (cr creator) recreateWithKey(design *sqlddl.Table) []string {
	keyed := *design
	keyed.Key, keyed.Columns = design.AskedKey, slices.Clone(design.Columns)
	var stored []string
	for i, c := range keyed.Columns {
		keyed.Columns[i].NotNull = c.NotNull || slices.Contains(keyed.Key, c.Name)
		if c.Generated == nil {
			stored = append(stored, c.Name)
		}
	}
	table, columns := cr.Quoted(cr.Target), strings.Join(cr.QuotedColumns(stored), ", ")
	spare := cr.Quoted(sqlconn.Table{Schema: cr.Target.Schema, Name: "_weft_rows_without_key"})
	return slices.Concat(
		[]string{"CREATE TABLE " + spare + " AS SELECT " + columns + " FROM " + table, "DROP TABLE " + table},
		cr.createStatements(&keyed, nil),
		[]string{"INSERT INTO " + table + " (" + columns + ") SELECT " + columns + " FROM " + spare, "DROP TABLE " + spare})
}
