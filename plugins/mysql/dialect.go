package mysql

import (
	"encoding/hex"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// dialect is how MySQL and MariaDB spell names and values.
func dialect() sqlread.SQL {
	return sqlread.SQL{Quotes: quotes, Syntax: syntax, CaseInsensitive: true, HasZeroDates: true, Literal: literal, KeyText: keyText, InUnicode: inUnicode}
}

func inUnicode(column string) string { return "CONVERT(" + column + " USING utf8mb4)" }

// quote quotes an identifier.
func quote(name string) string { return quotes.Quote(name) }

// keyText formats an expression for a sqlread.Tuple.
func keyText(kind plugins.Kind, expression string) string {
	if kind == plugins.KindBytes {
		return "LOWER(HEX(" + expression + "))"
	}
	return expression
}

// literal writes a value so that it means the same under every sql_mode.
// Text that holds a backslash, a quote or a control character is written in
// hexadecimal with its character set; the server converts such a constant to
// the column's, and compares in the column's collation.
func literal(kind plugins.Kind, text string) string {
	switch kind {
	case plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal:
		return text
	case plugins.KindBytes:
		return "x'" + text + "'"
	}
	if strings.ContainsFunc(text, func(r rune) bool { return r == '\'' || r == '\\' || r == '"' || unicode.IsControl(r) }) {
		return "_utf8mb4 x'" + hex.EncodeToString([]byte(text)) + "'"
	}
	return "'" + text + "'"
}

// syntax describes strings, names and comments. A backslash escapes only in strings.
var syntax = sqltext.MySQL
