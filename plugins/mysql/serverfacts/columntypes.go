package serverfacts

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// TypeSynonyms are the other names of types that the setting types may use.
var TypeSynonyms = map[string]string{"integer": "int", "bool": "tinyint", "boolean": "tinyint", "dec": "decimal", "fixed": "decimal", "character": "char",
	"nchar": "char", "nvarchar": "varchar"}

// LargeTypeBytes are the sizes of the types that are stored outside their row.
var LargeTypeBytes = map[string]int{"tinytext": 1<<8 - 1, "text": 1<<16 - 1, "mediumtext": 1<<24 - 1, "longtext": 1 << 30,
	"tinyblob": 1<<8 - 1, "blob": 1<<16 - 1, "mediumblob": 1<<24 - 1, "longblob": 1 << 30, "json": 1 << 30}

// IntegerBytes are the widths of the integer types.
var IntegerBytes = map[string]int{"tinyint": 1, "smallint": 2, "mediumint": 3, "int": 4, "bigint": 8}

// MembersOf returns the members in the declared type of an ENUM or a SET.
func MembersOf(declared string) (members []string) {
	for t := range sqltext.MySQL.Scan(declared) {
		if t.Kind == sqltext.Quoted {
			members = append(members, strings.ReplaceAll(t.Text[1:len(t.Text)-1], "''", "'"))
		}
	}
	return members
}

// IsGarbledMember reports whether only a query can spell a member. The catalog shows some letters as ?, and escapes others.
func IsGarbledMember(member string) bool { return strings.ContainsAny(member, `?\`) }

// HasMembers reports whether a type, named as in data_type of the catalog, is ENUM or SET.
func HasMembers(dataType string) bool { return dataType == "enum" || dataType == "set" }
