package hive

import (
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// query is the job's SELECT. The body becomes a subquery, and Hive 3 allows no WITH clause there.
type query struct{ with, body string }

// queryToken matches a comment, something in quotes, a word, or any other character.
var queryToken = lazyregexp.New(`(?s)--[^\n]*|/\*.*?\*/|'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|` + "`[^`]*`" + `|\w+|\S`)

// parseQuery finds the WITH clause. It refuses a text that would not stay within the parentheses of a subquery.
func parseQuery(text string) (query, error) {
	var first string
	depth, begin, end := 0, -1, -1 // of the body
	for _, at := range queryToken().FindAllStringIndex(text, -1) {
		token := strings.ToUpper(text[at[0]:at[1]])
		if strings.HasPrefix(token, "--") || strings.HasPrefix(token, "/*") {
			continue
		}
		if first == "" {
			first = token
		}
		switch {
		case end >= 0:
			return query{}, errors.New("the query has several statements")
		case token == ";":
			end = at[0]
		case token == "(":
			depth++
		case token == ")" && depth > 0:
			depth--
		case token == ")" || token == "'" || token == `"` || token == "`":
			return query{}, fmt.Errorf("the query has an unmatched %s at %.30q", token, text[at[0]:])
		case begin < 0 && depth == 0 && (token == "SELECT" || token == "FROM"):
			begin = at[0]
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
