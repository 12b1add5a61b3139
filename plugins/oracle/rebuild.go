package oracle

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// Each statement of DDL commits, so a table is built anew as a copy. Two renames put it in place. The complete copy
// waits under a name that every run knows. So whoever misses the table between the renames can do the second one.

var rebuilder = &sqldb.Rebuilder{Run: rebuild, FindLoss: findLoss, KeyText: matchText, KeepsValues: keepsValues}

// withShortWaits is sqldb.System.WithShortWaits. By default DDL does not wait for a lock, and it stops no reader.
func withShortWaits(_ context.Context, _ sqldb.Conn, run func() error) error { return run() }

// successorOf names the complete copy of a table.
func successorOf(t sqlconn.Table) sqlconn.Table {
	const shortestLimit = 30
	t.Name, _ = sqldb.StagingNames("", t.Name, shortestLimit)
	return t
}

func renameSQL(from, to sqlconn.Table) string {
	return "ALTER TABLE " + from.Quoted(quotes) + " RENAME TO " + quotes.Quote(to.Name)
}

// completeSwap gives the name of a missing table to its successor, if it has one.
func completeSwap(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error {
	rows, err := c.Query(ctx, "SELECT 1 FROM all_tables WHERE owner = "+ownerSQL+" AND table_name = :b2", t.Schema, successorOf(t).Name)
	if err != nil || len(rows) == 0 {
		return err
	}
	_, err = c.Exec(ctx, renameSQL(successorOf(t), t))
	if hasCode(err, oraNoTable, oraNameInUse) { // another session was faster
		return nil
	}
	return err
}

func rebuild(ctx context.Context, s sqldb.Session, r *sqldb.Rebuild) error {
	o, err := resolve(ctx, s.Query, r.Have.Name)
	if err != nil {
		return err
	}
	next := &tableCopy{Rebuild: r, conn: s, old: o, name: r.Spare.Quoted(quotes), names: map[string]string{}}
	for _, step := range []func(context.Context) error{next.checkLinks, next.refuseRedacted, next.create, next.fill,
		next.addConstraints, next.addIndexes, next.addGrants, next.swap} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// tableCopy is the table that a rebuild makes, under the spare name.
type tableCopy struct {
	*sqldb.Rebuild
	conn sqldb.Conn
	old  object
	name string // quoted
	// names has those of the user's indexes and constraints, by their temporary ones. The old table still holds them.
	names map[string]string
	// keys has the columns of the old and new key constraints, which bring their own indexes.
	keys [][]string
}

func (t *tableCopy) isDropped(column string) bool {
	return slices.ContainsFunc(t.Dropped, func(c sqlddl.Column) bool { return c.Name == column })
}

// key returns the primary key of the copy.
func (t *tableCopy) key() (names []string) {
	if !t.ChangesKey {
		return t.Have.Key
	}
	for _, name := range t.Design.Key {
		names = append(names, cmp.Or(t.Have.Column(name), t.Design.Column(name)).Name)
	}
	return names
}

// create makes the empty copy with its key and comments. It lies in the old tablespace, which may be encrypted.
func (t *tableCopy) create(ctx context.Context) error {
	d := &ddl{Standard: sqlddl.Standard{Quotes: quotes}}
	parts, columns, err := t.columns(ctx, d)
	if err != nil {
		return err
	}
	if key := t.key(); len(key) > 0 {
		parts = append(parts, "PRIMARY KEY ("+quotes.QuoteAll(key)+")")
	}
	space, err := sqlconn.FirstValue(t.old.query(ctx, "SELECT tablespace_name FROM all_tables WHERE owner = :b1 AND table_name = :b2"))
	if err != nil {
		return err
	}
	create := "CREATE TABLE " + t.name + " (" + strings.Join(parts, ", ") + ")"
	if space != "" {
		create += " TABLESPACE " + quotes.Quote(space)
	}
	return sqldb.ExecAll(ctx, t.conn, append([]string{create}, d.CommentsSQL(t.Spare, t.Have.Comment, columns...)...)...)
}

// columns returns those of the copy, with their definitions. A counter goes on where the old one is.
func (t *tableCopy) columns(ctx context.Context, d *ddl) (parts []string, columns []sqlddl.Column, _ error) {
	table, err := describeTable(ctx, t.conn.Query, t.old.Table)
	if err != nil {
		return nil, nil, err
	}
	defaults, err := t.old.defaults(ctx)
	if err != nil {
		return nil, nil, err
	}
	for _, stored := range table.Write.Columns {
		old := t.Have.Column(stored.Name)
		if old == nil {
			return nil, nil, sqlconn.Fatal("", plugins.ReasonChanged, "run the job again", "somebody has altered the table meanwhile")
		}
		if t.isDropped(old.Name) {
			continue
		}
		c := *old
		if i := slices.IndexFunc(t.Changes, func(change sqlddl.Change) bool { return change.New.Name == old.Name }); i >= 0 {
			c = t.Changes[i].New
		}
		if stored.Invisible {
			c.Type += " INVISIBLE"
		}
		part := d.columnSQL(c)
		if c.Default == old.Default && (c.Identity == nil) == (old.Identity == nil) {
			stored.SourceType, stored.Nullable = c.Type, !c.NotNull
			part = columnDefinition(stored, defaults[c.Name], cmp.Or(old.Identity, new(plugins.Identity)))
		}
		parts = append(parts, part)
		columns = append(columns, c)
	}
	for _, change := range t.Changes {
		if change.Old == nil {
			parts = append(parts, d.columnSQL(change.New))
			columns = append(columns, change.New)
		}
	}
	return parts, columns, nil
}

func (t *tableCopy) fill(ctx context.Context) error {
	return t.Fill(ctx, t.name, t.old.Quoted(quotes))
}

// swap puts the copy in place. The renames are in one block, which the server finishes without its client. If it is
// repeated after them, it fails and leaves the table in place.
func (t *tableCopy) swap(ctx context.Context) error {
	table, successor := t.old.Table, successorOf(t.old.Table)
	renames, err := t.renames(ctx)
	if err != nil {
		return err
	}
	if err := t.Confirm(ctx); err != nil {
		return err
	}
	_, err = t.conn.Exec(ctx, "DROP TABLE "+successor.Quoted(quotes)+" PURGE") // that of a killed run
	if err != nil && !isTableMissing(err) {
		return err
	}
	if _, err := t.conn.Exec(ctx, renameSQL(t.Spare, successor)); err != nil {
		return err
	}
	block := "BEGIN " + executeSQL(renameSQL(table, t.Spare)) +
		"BEGIN " + executeSQL(renameSQL(successor, table)) +
		"EXCEPTION WHEN OTHERS THEN " + executeSQL(renameSQL(t.Spare, table)) + "RAISE; END; " +
		executeSQL("DROP TABLE "+t.name+" CASCADE CONSTRAINTS PURGE") + executeSQL(renames...) + "END;"
	return t.Patiently(ctx, func() error {
		if err := t.Confirm(ctx); err != nil {
			return err
		}
		return sqldb.ExecAll(ctx, t.conn, block)
	})
}

func executeSQL(statements ...string) (text string) {
	for _, statement := range statements {
		text += "EXECUTE IMMEDIATE " + sqltext.QuoteText(statement) + "; "
	}
	return text
}

// keepsValues is sqldb.Rebuilder.KeepsValues. Other conversions round, or depend on the formats of the session.
func keepsValues(old, next sqlddl.Column) bool {
	from, to := parseType(old.Type), parseType(next.Type)
	return new(ddl).Covers(next.Type, old.Type) || from.name == "NUMBER" && from.scale == 0 && strings.HasSuffix(to.name, "VARCHAR2")
}

// matchText is sqldb.Rebuilder.KeyText. Oracle 11 has no hash for it. The server refuses a text that gets too long.
func matchText(columns []sqldb.TargetColumn) string {
	var parts []string
	for _, c := range columns {
		name := quotes.Quote(c.Name)
		text := keyText(c.Kind, name)
		switch t := typeOf(c.Column); {
		case t.isLOB:
			text = keyText(c.Kind, "DBMS_LOB.SUBSTR("+name+", 4000, 1)")
		case t.form == readback.WithoutSpacePadding:
			text = "RTRIM(" + name + ")"
		case text == name && !t.isNational:
			text = "TO_CHAR(" + name + ")"
		}
		parts = append(parts, "NVL(LENGTH("+text+"), 0) || ':' || "+text)
	}
	return strings.Join(parts, " || ")
}
