package sqlserver

import (
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// maskedSuffix ends the Rest of a column that has a dynamic data mask.
const maskedSuffix = "\x00masked"

func dropDefaultSQL(t sqlconn.Table, c sqlddl.Column) []string {
	name := strings.TrimSuffix(c.Rest, maskedSuffix)
	if name == "" {
		return nil
	}
	return []string{"ALTER TABLE " + t.Quoted(quotes) + " DROP CONSTRAINT " + quotes.Quote(name)}
}

func addDefaultSQL(t sqlconn.Table, c sqlddl.Column) []string {
	if c.Default == "" || c.Identity != nil {
		return nil
	}
	return []string{"ALTER TABLE " + t.Quoted(quotes) + " ADD DEFAULT " + c.Default + " FOR " + quotes.Quote(c.Name)}
}

// alterColumnSQL repeats the collation, which would otherwise become that of the database.
func (d ddl) alterColumnSQL(t sqlconn.Table, c sqlddl.Column) string {
	plain := sqlddl.Column{Name: c.Name, Type: c.Type, Collation: c.Collation, NotNull: c.NotNull}
	return "ALTER TABLE " + t.Quoted(quotes) + " ALTER COLUMN " + d.columnSQL(plain)
}

func dropColumnSQL(t sqlconn.Table, c sqlddl.Column) []string {
	return append(dropDefaultSQL(t, c), "ALTER TABLE "+t.Quoted(quotes)+" DROP COLUMN "+quotes.Quote(c.Name))
}

// DropColumn implements sqlddl.Dialect. It fails for a table with views, and so leaves that to a rebuild, which
// refreshes them.
func (ddl) DropColumn(t *sqlddl.Table, c sqlddl.Column) []string {
	guard := "IF EXISTS (SELECT 1 FROM " + viewsAbove(t.Name) + ") RAISERROR (N'A view would mix up the remaining columns.', 16, 1)"
	return append([]string{guard}, dropColumnSQL(t.Name, c)...)
}

// DropIndex implements sqlddl.Dialect.
func (ddl) DropIndex(t *sqlddl.Table, dropped plugins.Index) string {
	return index{Index: sqlcatalog.Index{Name: dropped.Name, IsConstraint: dropped.IsConstraint}}.dropSQL(t.Name)
}

func isIndexed(t *sqlddl.Table, column string) bool {
	return slices.ContainsFunc(t.Indexes, func(index plugins.Index) bool { return slices.Contains(sqlddl.ColumnsOf(index), column) })
}

// SetAttributes implements sqlddl.Dialect. NOT NULL needs ALTER COLUMN, which an index forbids, and which may remove a mask.
func (d ddl) SetAttributes(t *sqlddl.Table, change sqlddl.Change) (list []string, _ error) {
	old, c := *change.Old, change.New
	if c.Default != old.Default {
		list = slices.Concat(dropDefaultSQL(t.Name, old), addDefaultSQL(t.Name, c))
	}
	if c.Comment != old.Comment {
		list = slices.Concat(list, []string{dropCommentSQL(t.Name, c.Name)}, commentsSQL(t.Name, "", c))
	}
	switch {
	case !c.NotNull || old.NotNull:
	case !isIndexed(t, c.Name) && !strings.HasSuffix(old.Rest, maskedSuffix):
		list = append(list, d.alterColumnSQL(t.Name, c))
	case list == nil:
		return nil, errors.New("it still takes NULL, because it has an index or a mask")
	}
	return list, nil
}

// SetTableAttributes implements sqlddl.Dialect. A table has no collation.
func (ddl) SetTableAttributes(old, next *sqlddl.Table) []string {
	if old.Comment == next.Comment {
		return nil
	}
	return append([]string{dropCommentSQL(next.Name, "")}, commentsSQL(next.Name, next.Comment)...)
}

// dropCommentSQL removes the comment of a column, or with "" that of the table, if there is one.
func dropCommentSQL(t sqlconn.Table, column string) string {
	declare, place := commentPlace(t, column)
	id, minor := "OBJECT_ID("+textLiteral(t.Quoted(quotes))+")", "0"
	if column != "" {
		minor = "(SELECT c.column_id FROM sys.columns c WHERE c.object_id = " + id + " AND c.name = " + textLiteral(column) + ")"
	}
	return declare + "IF EXISTS " + commentOf + id + " AND e.minor_id = " + minor + ") " +
		"EXEC sys.sp_dropextendedproperty N'MS_Description', " + place
}
