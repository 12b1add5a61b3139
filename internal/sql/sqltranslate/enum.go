package sqltranslate

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// membersOf returns the members of an enum in their order; nil for another type.
func membersOf(c plugins.ColumnDefinition) (members []string) {
	if c.CustomType != nil && len(c.CustomType.Members) > 0 {
		return c.CustomType.Members
	}
	list, isEnum := strings.CutPrefix(c.Type, "enum(")
	if !isEnum {
		return nil
	}
	for t := range mysqlSyntax.Scan(list) {
		if t.Kind == sqltext.Quoted {
			members = append(members, strings.ReplaceAll(t.Text[1:len(t.Text)-1], "''", "'")) // Enum refuses other escapes
		}
	}
	return members
}

// isEnumType reports whether a column has the enum type of PostgreSQL with a name.
func (t *Table) isEnumType(name string) bool {
	return slices.ContainsFunc(t.Source.Columns, func(c plugins.ColumnDefinition) bool {
		return c.CustomType != nil && len(c.CustomType.Members) > 0 && (c.CustomType.Name == name || strings.HasSuffix(c.CustomType.Name, "."+name))
	})
}

// The longest members: in characters for MySQL, and in bytes for PostgreSQL.
const maxMySQLMember, maxPostgreSQLMember = 255, 63

// Enum returns the members of column i, if it is an enum; otherwise nil. The error says why the target cannot have it.
// Table.Columns need only their Source.
func (t *Table) Enum(i int) (members []string, err error) {
	defer catch(&err)
	found := membersOf(t.Source.Columns[i])
	if found == nil {
		return nil, nil
	}
	if t.isInKey(t.Columns[i].Source.Name) {
		refuse("it is part of a key, and an enum neither sorts nor joins as a text does")
	}
	for n, member := range found {
		switch {
		case !isPlain(member):
			refuse("a member has a backslash, a control character or a character of four bytes")
		case slices.Contains(found[:n], member):
			refuse("it has a member twice")
		case t.toMySQL() && strings.HasSuffix(member, " "):
			refuse("the target removes the spaces at the end of a member")
		case t.toMySQL() && utf8.RuneCountInString(member) > maxMySQLMember, !t.toMySQL() && len(member) > maxPostgreSQLMember:
			refuse("a member is too long for the target")
		}
	}
	return found, nil
}

// isInKey reports whether a column is in the primary key or a foreign key, or is a unique key by itself.
func (t *Table) isInKey(name string) bool {
	return slices.Contains(t.Source.Key, name) ||
		slices.ContainsFunc(t.Source.ForeignKeys, func(k plugins.ForeignKey) bool { return slices.Contains(k.Columns, name) }) ||
		slices.ContainsFunc(t.Source.Indexes, func(x plugins.Index) bool { return x.Unique && len(x.Columns) == 1 && x.Columns[0].Name == name })
}
