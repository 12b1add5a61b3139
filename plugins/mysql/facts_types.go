package mysql

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// typeSynonyms are the other names of types that the setting types may use.
var typeSynonyms = map[string]string{"integer": "int", "bool": "tinyint", "boolean": "tinyint", "dec": "decimal", "fixed": "decimal", "character": "char",
	"nchar": "char", "nvarchar": "varchar"}

// largeTypeBytes are the sizes of the types that are stored outside their row.
var largeTypeBytes = map[string]int{"tinytext": 1<<8 - 1, "text": 1<<16 - 1, "mediumtext": 1<<24 - 1, "longtext": 1 << 30,
	"tinyblob": 1<<8 - 1, "blob": 1<<16 - 1, "mediumblob": 1<<24 - 1, "longblob": 1 << 30, "json": 1 << 30}

// integerBytes are the widths of the integer types.
var integerBytes = map[string]int{"tinyint": 1, "smallint": 2, "mediumint": 3, "int": 4, "bigint": 8}

// membersOf returns the members in the declared type of an ENUM or a SET.
func membersOf(declared string) (members []string) {
	for t := range sqltext.MySQL.Scan(declared) {
		if t.Kind == sqltext.Quoted {
			members = append(members, strings.ReplaceAll(t.Text[1:len(t.Text)-1], "''", "'"))
		}
	}
	return members
}

// isGarbledMember reports whether only a query can spell a member. The catalog shows some letters as ?, and escapes others.
func isGarbledMember(member string) bool { return strings.ContainsAny(member, `?\`) }

// hasMembers reports whether a type, named as in data_type of the catalog, is ENUM or SET.
func hasMembers(dataType string) bool { return dataType == "enum" || dataType == "set" }
