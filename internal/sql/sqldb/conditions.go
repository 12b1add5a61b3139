package sqldb

import (
	"fmt"
	"strings"
)

// EqualColumns compares quoted columns of two aliases.
func EqualColumns(a string, aColumns []string, b string, bColumns []string) string {
	terms := make([]string, len(aColumns))
	for i := range terms {
		terms[i] = a + "." + aColumns[i] + " = " + b + "." + bColumns[i]
	}
	return strings.Join(terms, " AND ")
}

// Exists returns the condition that a FROM clause has a row which meets a condition.
func Exists(from, condition string) string {
	return "EXISTS (SELECT 1 FROM " + from + " WHERE " + condition + ")"
}

// KeysPerStatement stays below the depth of expressions that SQLite takes.
const KeysPerStatement = 500

// JoinEach formats each name, and joins the results.
func JoinEach(format string, names []string, separator string) string {
	parts := make([]string, len(names))
	for i, name := range names {
		parts[i] = fmt.Sprintf(format, name)
	}
	return strings.Join(parts, separator)
}
