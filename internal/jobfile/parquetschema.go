package jobfile

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// parquetField matches the type and the name of a field in the text of a Parquet schema.
var parquetField = lazyregexp.New(`(?:required|optional|repeated)\s+(\w+)(?:\s*\(\d+\))?\s+([^\s;({]+)`)

// storedAs has the Hive types that each type of Parquet stores.
var storedAs = map[string][]string{
	"binary": {"string", "varchar", "char", "binary"}, "int32": {"tinyint", "smallint", "int", "date"}, "int64": {"bigint"},
	"int96": {"timestamp"}, "float": {"float"}, "double": {"double"}, "boolean": {"boolean"}, "fixed_len_byte_array": {"decimal"},
}

// restatesColumns reports whether the key is a parquetSchema of DataX with the names and types of
// the writer's columns. Such a schema changes nothing.
func restatesColumns(u *usedKey) bool {
	columns := u.around[0].Get("column")
	if u.path != "parquetSchema" || columns == nil {
		return false
	}
	fields := parquetField().FindAllStringSubmatch(strings.ToLower(u.member.Value.Text), -1)
	if len(fields) != len(columns.Items) {
		return false
	}
	for i, c := range columns.Items {
		declared := c.Get("type")
		if declared == nil || !isOneOf(c.Get("name"), fields[i][2]) {
			return false
		}
		if hive, _, _ := strings.Cut(strings.ToLower(declared.Text), "("); !slices.Contains(storedAs[fields[i][1]], hive) {
			return false
		}
	}
	return true
}
