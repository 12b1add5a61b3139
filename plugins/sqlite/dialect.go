package sqlite

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/sqlconn"
	"github.com/weft-hadoop/weft/internal/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// quotes enclose the names of SQLite.
const quotes = sqlconn.Quotes('"')

// lexis describes strings, names and comments.
var lexis = sqlread.Lexis{Quotes: "'\"`", Escapes: func(string, int) bool { return false },
	Remark: func(text string) bool { return strings.HasPrefix(text, "--") }}

// textSQL formats an expression for a sqlread.Tuple.
func textSQL(kind plugins.Kind, expression string) string {
	if kind == plugins.KindBytes {
		return "lower(hex(" + expression + "))"
	}
	return expression
}

// literal writes a value of a key. The type of a literal counts: 5 and '5' are not equal.
func literal(kind plugins.Kind, text string) string {
	switch kind {
	case plugins.KindInt64, plugins.KindDecimal:
		return text
	case plugins.KindBytes:
		return "x'" + text + "'"
	}
	return "'" + strings.ReplaceAll(text, "'", "''") + "'"
}
