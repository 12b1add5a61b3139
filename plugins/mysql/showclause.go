package mysql

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// shownSyntax describes the answer of SHOW CREATE TABLE. Strings have escapes under every sql_mode. Names stand in double
// quotes under ANSI_QUOTES.
var shownSyntax = sqltext.Syntax{
	Quotes:      "'\"`",
	Escapes:     func(sql string, start int) bool { return sql[start] == '\'' },
	LineComment: func(string) bool { return false },
}

// scanShown reads a text of SHOW CREATE TABLE. It unwraps the comments that a server executes, and skips all others.
func scanShown(text string) sqltext.Tokens {
	return shownSyntax.Tokens(shownSyntax.UnwrapMySQLComments(text))
}

func joinClauses(parts []sqltext.Tokens, separator string) string {
	texts := make([]string, len(parts))
	for i, part := range parts {
		texts[i] = part.Text()
	}
	return strings.Join(texts, separator)
}

// findClause returns the first part that begins with some words, or an empty clause.
func findClause(parts []sqltext.Tokens, words ...string) sqltext.Tokens {
	if i := slices.IndexFunc(parts, func(part sqltext.Tokens) bool { return part.HasPrefix(words...) }); i >= 0 {
		return parts[i]
	}
	return nil
}

// filterClauses returns the parts that begin with one of some words, and the others.
func filterClauses(parts []sqltext.Tokens, words ...string) (matching, others []sqltext.Tokens) {
	for _, part := range parts {
		if slices.ContainsFunc(words, func(word string) bool { return part.HasPrefix(word) }) {
			matching = append(matching, part)
		} else {
			others = append(others, part)
		}
	}
	return matching, others
}

var unescaper = strings.NewReplacer(`''`, `'`, `\'`, `'`, `\\`, `\`, `\n`, "\n", `\r`, "\r", `\0`, "\x00", `\Z`, "\x1a")

// unescape returns the value of a string that SHOW CREATE TABLE has written.
func unescape(quoted string) string { return unescaper.Replace(quoted[1 : len(quoted)-1]) }
