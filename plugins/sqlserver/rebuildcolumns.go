package sqlserver

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// columnChanges returns those of a rebuild, with NOT NULL for the primary key. The server does not add that by itself.
func columnChanges(r *sqldb.Rebuild) []sqlddl.Change {
	changes, key := slices.Clone(r.Changes), r.Have.Key
	if r.ChangesKey {
		key = r.Design.Key
	}
	for _, name := range key {
		old := r.Have.Column(name)
		i := slices.IndexFunc(changes, func(c sqlddl.Change) bool { return strings.EqualFold(c.New.Name, name) })
		if i < 0 && !old.NotNull {
			i = len(changes)
			changes = append(changes, sqlddl.Change{Old: old, New: *old})
		}
		if i >= 0 {
			changes[i].New.NotNull = true
		}
	}
	return changes
}

// replacesColumn reports whether ALTER COLUMN cannot do a change, not even in an empty table and by way of a text.
func replacesColumn(change sqlddl.Change) bool {
	if change.Old == nil {
		return false
	}
	from, to := parseType(change.Old.Type), parseType(change.New.Type)
	becomesBytes := kinds[to.name] == plugins.KindBytes && kinds[from.name] != plugins.KindBytes
	return (change.Old.Identity == nil) != (change.New.Identity == nil) || !from.isPlain() || !to.isPlain() || becomesBytes
}

// checkColumnPermissions reports the GRANT or DENY on a replaced column as a loss.
func checkColumnPermissions(ctx context.Context, c sqldb.Conn, r *sqldb.Rebuild, changes []sqlddl.Change) error {
	const query = "SELECT c.name FROM sys.database_permissions p JOIN sys.columns c ON c.object_id = p.major_id AND c.column_id = p.minor_id " +
		"WHERE p.class = 1 AND p.major_id = OBJECT_ID(@p1)"
	names, err := sqlconn.FirstColumn(c.Query(ctx, query, r.Have.Name.Quoted(quotes)))
	for _, change := range changes {
		if err == nil && replacesColumn(change) && slices.Contains(names, change.Old.Name) {
			err = r.Lose(fmt.Sprintf("the permissions on column %q", change.Old.Name), "the column is dropped and added again")
		}
	}
	return err
}

// redefine returns the statements that give an empty table without indexes any other columns.
func (d ddl) redefine(t sqlconn.Table, changes []sqlddl.Change, dropped []sqlddl.Column) []string {
	alter := "ALTER TABLE " + t.Quoted(quotes)
	var drops, others []string // the drops come first, because a table has one identity
	for _, c := range dropped {
		drops = append(drops, dropColumnSQL(t, c)...)
	}
	for _, change := range changes {
		old, c := change.Old, change.New
		if replacesColumn(change) {
			drops = append(drops, dropColumnSQL(t, *old)...)
			old = nil
		}
		if old == nil {
			others = slices.Concat(others, []string{alter + " ADD " + d.columnSQL(c)}, commentsSQL(t, "", c))
			continue
		}
		others = append(others, dropDefaultSQL(t, *old)...)
		// ALTER COLUMN needs an implicit conversion. Each plain type has one to a text, and all but bytes have one from it.
		from, to := parseType(old.Type), parseType(c.Type)
		if from.name != to.name && c.Identity == nil && kinds[to.name] != plugins.KindBytes {
			others = append(others, d.alterColumnSQL(t, sqlddl.Column{Name: c.Name, Type: "nvarchar(50)"}))
		}
		others = slices.Concat(others, []string{d.alterColumnSQL(t, c)}, addDefaultSQL(t, c))
	}
	if drops == nil {
		return others
	}
	const filler = "[_weft_filler]" // a table cannot lose its last column
	return slices.Concat([]string{alter + " ADD " + filler + " varchar(1) NULL"}, drops, others, []string{alter + " DROP COLUMN " + filler})
}

// keepsValues is sqldb.Rebuilder.KeepsValues. Another code page turns characters into question marks, and a number
// that is too long for a varchar becomes a star.
func keepsValues(old, next sqlddl.Column) bool {
	from, to := parseType(old.Type), parseType(next.Type)
	if to.is("char", "varchar", "text") && old.Collation != next.Collation {
		return false
	}
	return ddl{}.Covers(next.Type, old.Type) || (kinds[from.name] == plugins.KindInt64 || from.is("decimal", "numeric")) && to.is("nvarchar")
}

// keyDigest is sqldb.Rebuilder.KeyText. No collation applies to a hash.
func keyDigest(columns []sqldb.TargetColumn) string {
	var parts []string
	for _, c := range columns {
		hash := hashOf(cast(comparedValue(c), shortBytes))
		parts = append(parts, "CASE WHEN "+quotes.Quote(c.Name)+" IS NULL THEN "+nullHash+" ELSE "+hash+" END")
	}
	return cast(hashOf(strings.Join(parts, " + ")), "binary(32)")
}

// comparedValue returns an expression whose bytes do not depend on the size of a column's type.
func comparedValue(c sqldb.TargetColumn) string {
	name, t := quotes.Quote(c.Name), parseType(c.SourceType)
	text := cast(keyText(kinds[t.name], name), "nvarchar(4000)")
	trim := func(text, last string) string {
		return "REPLACE(RTRIM(REPLACE(" + text + ", '" + last + "', ' ')), ' ', '" + last + "')"
	}
	switch {
	case t.is("real", "float"):
		return cast(name, "float")
	case t.is("time"):
		return cast(name, "time(7)")
	case t.is("uniqueidentifier"):
		return "LOWER(" + text + ")"
	case kinds[t.name] == plugins.KindDecimal && t.scale > 0: // the text of money has only two decimals
		return trim(trim(cast(cast(name, fmt.Sprintf("decimal(38,%d)", t.scale)), "nvarchar(50)"), "0"), ".")
	}
	return "RTRIM(" + text + ")"
}
