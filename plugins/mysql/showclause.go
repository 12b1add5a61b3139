package mysql

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// shownSyntax is that of SHOW CREATE TABLE. Strings have escapes under every sql_mode. Names stand in double quotes
// under ANSI_QUOTES.
var shownSyntax = sqltext.Syntax{
	Quotes:      "'\"`",
	Escapes:     func(sql string, start int) bool { return sql[start] == '\'' },
	LineComment: func(string) bool { return false },
}

// clause is a part of a statement.
type clause struct {
	sql    string
	tokens []sqltext.Token
}

// scanShown reads a text of SHOW CREATE TABLE. It unwraps the comments that a server executes, and skips all others.
func scanShown(text string) clause {
	var plain strings.Builder
	end := 0
	for t := range shownSyntax.Scan(text) {
		if t.Kind == sqltext.Comment && (strings.HasPrefix(t.Text, "/*!") || strings.HasPrefix(t.Text, "/*M!")) {
			_, inner, _ := strings.Cut(strings.TrimSuffix(t.Text, "*/"), "!")
			plain.WriteString(text[end:t.Offset] + strings.TrimSpace(strings.TrimLeft(inner, "0123456789")))
			end = t.Offset + len(t.Text)
		}
	}
	text = plain.String() + text[end:]
	tokens := slices.Collect(shownSyntax.Scan(text))
	return clause{text, slices.DeleteFunc(tokens, func(t sqltext.Token) bool { return t.Kind == sqltext.Comment })}
}

// text returns the clause as it is written.
func (c clause) text() string {
	if len(c.tokens) == 0 {
		return ""
	}
	last := c.tokens[len(c.tokens)-1]
	return c.sql[c.tokens[0].Offset : last.Offset+len(last.Text)]
}

// is reports whether the clause begins with these words.
func (c clause) is(words ...string) bool {
	return len(c.tokens) >= len(words) &&
		slices.EqualFunc(c.tokens[:len(words)], words, func(t sqltext.Token, word string) bool { return strings.EqualFold(t.Text, word) })
}

func (c clause) skip(n int) clause { return clause{c.sql, c.tokens[min(n, len(c.tokens)):]} }

// cut splits the clause before the first of the words that stands outside parentheses.
func (c clause) cut(words ...string) (before, from clause) {
	depth := 0
	for i, t := range c.tokens {
		if t.Text == ")" {
			depth--
		}
		if depth <= 0 && slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(t.Text, word) }) {
			return clause{c.sql, c.tokens[:i]}, c.skip(i)
		}
		if t.Text == "(" {
			depth++
		}
	}
	return c, clause{}
}

// group returns the content of the first parentheses, and what follows them.
func (c clause) group() (inner, rest clause) {
	_, from := c.cut("(")
	inner, rest = from.cut(")")
	return inner.skip(1), rest.skip(1)
}

// list splits the clause at commas.
func (c clause) list() []clause {
	var list []clause
	for len(c.tokens) > 0 {
		item, rest := c.cut(",")
		list, c = append(list, item), rest.skip(1)
	}
	return list
}

// split cuts the clause before each of some words. The word that follows NOT, DEFAULT or ON begins nothing.
func (c clause) split(words ...string) (parts []clause) {
	for len(c.tokens) > 0 {
		first := 1
		if (c.is("NOT") || c.is("DEFAULT") || c.is("ON")) && !c.skip(1).is("(") {
			first = 2
		}
		_, rest := c.skip(first).cut(words...)
		parts = append(parts, c.upTo(rest))
		c = rest
	}
	return parts
}

// upTo returns the part of the clause that precedes its rest.
func (c clause) upTo(rest clause) clause {
	return clause{c.sql, c.tokens[:len(c.tokens)-len(rest.tokens)]}
}

func joinClauses(parts []clause, separator string) string {
	texts := make([]string, len(parts))
	for i, part := range parts {
		texts[i] = part.text()
	}
	return strings.Join(texts, separator)
}

// findClause returns the first part that begins with some words, or an empty clause.
func findClause(parts []clause, words ...string) clause {
	if i := slices.IndexFunc(parts, func(part clause) bool { return part.is(words...) }); i >= 0 {
		return parts[i]
	}
	return clause{}
}

// filterClauses returns the parts that begin with one of some words, and the others.
func filterClauses(parts []clause, words ...string) (matching, others []clause) {
	for _, part := range parts {
		if slices.ContainsFunc(words, func(word string) bool { return part.is(word) }) {
			matching = append(matching, part)
		} else {
			others = append(others, part)
		}
	}
	return matching, others
}

func (c clause) isEmpty() bool { return len(c.tokens) == 0 }

// canonical is equal for two clauses that differ only in spaces, in case, and in the quotes of names.
func (c clause) canonical() string {
	words := make([]string, len(c.tokens))
	for i, t := range c.tokens {
		words[i] = pick(t.Text[0] == '\'', t.Text, strings.ToLower(c.skip(i).name()))
	}
	return strings.Join(words, " ")
}

// mentions reports whether the clause has a name. The name of a function does not count.
func (c clause) mentions(name string) bool {
	for ; !c.isEmpty(); c = c.skip(1) {
		if c.tokens[0].Text[0] != '\'' && strings.EqualFold(c.name(), name) && (c.tokens[0].Kind == sqltext.Quoted || !c.skip(1).is("(")) {
			return true
		}
	}
	return false
}

// name returns the name with which the clause begins.
func (c clause) name() string {
	if len(c.tokens) == 0 {
		return ""
	}
	text := c.tokens[0].Text
	if c.tokens[0].Kind == sqltext.Quoted {
		text, _ = sqltext.Quotes(text[0]).Unquote(text)
	}
	return text
}

func (c clause) names() []string {
	var names []string
	for _, item := range c.list() {
		names = append(names, item.name())
	}
	return names
}

var unescaper = strings.NewReplacer(`''`, `'`, `\'`, `'`, `\\`, `\`, `\n`, "\n", `\r`, "\r", `\0`, "\x00", `\Z`, "\x1a")

// unescape returns the value of a string that SHOW CREATE TABLE has written.
func unescape(quoted string) string { return unescaper.Replace(quoted[1 : len(quoted)-1]) }
