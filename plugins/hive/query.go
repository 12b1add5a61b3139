package hive

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// query is the job's SELECT. The body becomes a subquery, and Hive 3 allows no WITH clause there.
type query struct{ with, body string }

// hiveQL describes strings and names. A backslash escapes only in strings.
var hiveQL = sqltext.Syntax{Quotes: "'\"`", Escapes: func(sql string, start int) bool { return sql[start] != '`' }}

// parseQuery finds the WITH clause. It refuses a text that would not stay within the parentheses of a subquery.
func parseQuery(text string) (query, error) {
	var first string
	depth, begin, end := 0, -1, -1 // of the body
	for t := range hiveQL.Scan(text) {
		token := strings.ToUpper(t.Text)
		if t.Kind == sqltext.Comment {
			continue
		}
		first = cmp.Or(first, token)
		switch {
		case end >= 0:
			return query{}, errors.New("the query has several statements")
		case token == ";":
			end = t.Offset
		case token == "(":
			depth++
		case token == ")" && depth > 0:
			depth--
		case token == ")" || t.Kind == sqltext.Unterminated:
			return query{}, fmt.Errorf("the query has an unmatched %c at %.30q", token[0], text[t.Offset:])
		case begin < 0 && depth == 0 && (token == "SELECT" || token == "FROM"):
			begin = t.Offset
		}
	}
	if end < 0 {
		end = len(text)
	}
	switch {
	case depth > 0:
		return query{}, errors.New("the query has an unmatched (")
	case first == "WITH" && begin >= 0:
		return query{with: text[:begin], body: text[begin:end]}, nil
	case first == "SELECT" || first == "FROM" || first == "(":
		return query{body: text[:end]}, nil
	}
	return query{}, fmt.Errorf("the query is no SELECT: %.30q", text)
}

// hasSeveralStatements reports whether a statement follows a semicolon.
func hasSeveralStatements(text string) bool {
	isEnded := false
	for t := range hiveQL.Scan(text) {
		switch {
		case t.Text == ";":
			isEnded = true
		case isEnded && t.Kind != sqltext.Comment:
			return true
		}
	}
	return false
}
