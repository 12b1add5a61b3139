package kafka

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// mysqlTokens is the unread part of a statement of MySQL or MariaDB.
type mysqlTokens []sqltext.Token

var mysqlSyntax = sqltext.Syntax{
	Quotes:  "'\"`",
	Escapes: func(text string, start int) bool { return text[start] != '`' },
	LineComment: func(text string) bool {
		rest, hasDashes := strings.CutPrefix(text, "--")
		return text[0] == '#' || hasDashes && (rest == "" || rest[0] <= ' ')
	},
}

// dollar stands for $ in a token, because MySQL takes it for a letter.
const dollar = "\uffff"

// scanMySQL drops semicolons and comments, except the comments that the server executes.
func scanMySQL(text string) (s mysqlTokens) {
	for t := range mysqlSyntax.Scan(strings.ReplaceAll(text, "$", dollar)) {
		first, rest, hasDot := strings.Cut(t.Text, ".")
		switch {
		case t.Kind == sqltext.Word && hasDot: // the scanner takes 2024db.t for a number
			s = append(s, sqltext.Token{Text: first}, sqltext.Token{Kind: sqltext.Symbol, Text: "."})
			s = append(s, scanMySQL(rest)...)
		case t.Kind != sqltext.Comment && t.Text != ";":
			s = append(s, t)
		case strings.HasPrefix(t.Text, "/*!") || strings.HasPrefix(t.Text, "/*M!"):
			_, inner, _ := strings.Cut(strings.TrimSuffix(t.Text, "*/"), "!")
			s = append(s, scanMySQL(strings.TrimLeft(inner, "0123456789"))...)
		}
	}
	return s
}

// index returns the place of the first of some keywords, or -1.
func (s mysqlTokens) index(words ...string) int {
	return slices.IndexFunc(s, func(t sqltext.Token) bool { return slices.Contains(words, strings.ToUpper(t.Text)) })
}

func (s mysqlTokens) has(words ...string) bool { return s.index(words...) >= 0 }

// hasAt reports whether one of the keywords is at a place.
func (s mysqlTokens) hasAt(place int, words ...string) bool {
	return place < len(s) && s[place:place+1].has(words...)
}

// skip reads the next token if it is one of the keywords.
func (s *mysqlTokens) skip(words ...string) bool {
	if !s.hasAt(0, words...) {
		return false
	}
	*s = (*s)[1:]
	return true
}

// skipAll reads tokens while they are among the keywords.
func (s *mysqlTokens) skipAll(words ...string) {
	for s.skip(words...) {
	}
}

func (s *mysqlTokens) identifier() string {
	if len(*s) == 0 {
		return ""
	}
	t := (*s)[0]
	*s = (*s)[1:]
	if t.Kind == sqltext.Quoted {
		quote := t.Text[:1]
		t.Text = strings.ReplaceAll(t.Text[1:len(t.Text)-1], quote+quote, quote)
	}
	return strings.ReplaceAll(t.Text, dollar, "$")
}

// tableName has no database if that is unknown.
type tableName struct{ database, table string }

// name reads the name of a table, whose default database is given.
func (s *mysqlTokens) name(database string) tableName {
	s.skipAll("IF", "NOT", "EXISTS", ".")
	first := s.identifier()
	if s.skip(".") {
		return tableName{first, s.identifier()}
	}
	return tableName{database, first}
}

// items splits a list at the commas outside of parentheses.
func (s mysqlTokens) items() (items []mysqlTokens) {
	depth, start := 0, 0
	for i, t := range s {
		switch {
		case t.Text == "(":
			depth++
		case t.Text == ")":
			depth--
		case t.Text == "," && depth == 0:
			items = append(items, s[start:i])
			start = i + 1
		}
	}
	return append(items, s[start:])
}

func (s mysqlTokens) isUnterminated() bool {
	return len(s) > 0 && s[len(s)-1].Kind == sqltext.Unterminated
}
