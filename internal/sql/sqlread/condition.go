package sqlread

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// Enclosed puts SQL in parentheses. It adds a newline if a line comment could hide the closing
// one.
func Enclosed(sql string) string {
	if strings.Contains(sql, "--") || strings.Contains(sql, "#") {
		sql += "\n"
	}
	return "(" + sql + ")"
}

// Lexis describes the strings, quoted names and comments of an SQL dialect.
type Lexis struct {
	// Quotes are the characters that begin texts and quoted names.
	Quotes string
	// Escapes reports whether a backslash is an escape character in the string or name at start.
	// If it is nil, a backslash is an ordinary character.
	Escapes func(text string, start int) bool
	// LineComment reports whether text begins with a line comment. If it is nil, -- begins one.
	LineComment func(text string) bool
}

func (l Lexis) isLineComment(text string) bool {
	if l.LineComment == nil {
		return strings.HasPrefix(text, "--")
	}
	return l.LineComment(text)
}

// Unbalanced describes an unmatched parenthesis, quote or comment; "" if there is none. Such a
// condition could escape the bounds of a split: "1=1) or (1=1" gives every split all rows.
func (l Lexis) Unbalanced(condition string) string {
	_, why := l.entries(condition)
	return why
}

// Entries splits a select list at commas outside of parentheses, strings, names and comments. An
// unbalanced list is one entry.
func (l Lexis) Entries(list string) []string {
	commas, why := l.entries(list)
	if why != "" {
		return []string{list}
	}
	var entries []string
	start := 0
	for _, at := range append(commas, len(list)) {
		entries = append(entries, strings.TrimSpace(list[start:at]))
		start = at + 1
	}
	return entries
}

// entries returns the offsets of the top-level commas, or why the text is unbalanced.
func (l Lexis) entries(text string) (commas []int, why string) {
	depth, brackets := 0, 0
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case l.isLineComment(text[i:]):
			line, _, _ := strings.Cut(text[i:], "\n")
			i += len(line)
		case strings.HasPrefix(text[i:], "/*"):
			length := strings.Index(text[i+2:], "*/")
			if length < 0 {
				return nil, fmt.Sprintf("the comment at character %d has no end", i+1)
			}
			i += 2 + length + 1
		case strings.IndexByte(l.Quotes, c) >= 0:
			end := closing(text, i, l.Escapes != nil && l.Escapes(text, i))
			if end < 0 {
				return nil, fmt.Sprintf("the %c at character %d has no end", c, i+1)
			}
			i = end
		case c == '(':
			depth++
		case c == ')':
			if depth--; depth < 0 {
				return nil, fmt.Sprintf("the ) at character %d closes nothing", i+1)
			}
		case c == '[': // ARRAY[1, 2]
			brackets++
		case c == ']':
			brackets--
		case c == ',' && depth == 0 && brackets <= 0:
			commas = append(commas, i)
		}
	}
	if depth > 0 {
		return nil, fmt.Sprintf("%d ( without )", depth)
	}
	return commas, ""
}

// closing returns the offset of the quote that closes the one at start, or -1. A doubled quote is
// treated as two adjacent strings.
func closing(text string, start int, escapes bool) int {
	if text[start] == '[' {
		if _, length := sqlconn.Brackets.Leading(text[start:]); length > 0 {
			return start + length - 1
		}
		return -1
	}
	for i := start + 1; i < len(text); i++ {
		switch {
		case text[i] == '\\' && escapes:
			i++
		case text[i] == text[start]:
			return i
		}
	}
	return -1
}
