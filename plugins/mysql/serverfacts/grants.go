package serverfacts

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// ShowsTriggers reports whether the result of SHOW GRANTS has the privilege TRIGGER for a table. Without it the catalog
// leaves the triggers out, and gives no error.
func ShowsTriggers(grants []string, name sqlconn.Table, ignoresCase bool) (isGranted bool) {
	name = TableName(name.Schema, name.Name, ignoresCase)
	for _, grant := range grants {
		s := sqltext.MySQL.MySQLTokens(grant)
		if s.Begins("REVOKE") {
			return false
		}
		if on := s.Index("ON"); on > 0 && s[:on].Has("ALL", "TRIGGER") {
			s = s[on+1:]
			isEverywhere := s.Begins("*")
			schema, table := s.ReadTable("")
			scope := TableName(strings.ReplaceAll(schema, `\_`, "_"), table, ignoresCase)
			isGranted = isGranted || isEverywhere || scope == name || scope.Schema == name.Schema && table == "*"
		}
	}
	return isGranted
}

// TableName returns the name of a table in the form in which a server compares it.
func TableName(schema, name string, ignoresCase bool) sqlconn.Table {
	if ignoresCase {
		schema, name = strings.ToLower(schema), strings.ToLower(name)
	}
	return sqlconn.Table{Schema: schema, Name: name}
}
