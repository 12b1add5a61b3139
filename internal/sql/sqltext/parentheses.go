package sqltext

import (
	"fmt"
	"strings"
)

// Parenthesize puts SQL in parentheses. It adds a newline if a line comment could hide the closing
// one.
func Parenthesize(sql string) string {
	if strings.Contains(sql, "--") || strings.Contains(sql, "#") {
		sql += "\n"
	}
	return "(" + sql + ")"
}

// Unbalanced describes an unmatched parenthesis, quote or comment; "" if there is none. Such a
// condition could escape the bounds of a split: "1=1) or (1=1" gives every split all rows.
func (s Syntax) Unbalanced(condition string) string {
	_, why := s.topLevelCommas(condition)
	return why
}

// SplitList splits a select list at commas outside of parentheses, strings, names and comments. An
// unbalanced list is one entry.
func (s Syntax) SplitList(list string) []string {
	commas, why := s.topLevelCommas(list)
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

// topLevelCommas returns the offsets of the commas outside of parentheses, or why the text is unbalanced.
func (s Syntax) topLevelCommas(text string) (commas []int, why string) {
	depth, brackets := 0, 0
	for t := range s.Scan(text) {
		switch {
		case t.Kind == Unterminated && t.Text[0] == '/':
			return nil, fmt.Sprintf("the comment at character %d has no end", t.Offset+1)
		case t.Kind == Unterminated:
			return nil, fmt.Sprintf("the %c at character %d has no end", t.Text[0], t.Offset+1)
		case t.Text == "(":
			depth++
		case t.Text == ")":
			if depth--; depth < 0 {
				return nil, fmt.Sprintf("the ) at character %d closes nothing", t.Offset+1)
			}
		case t.Text == "[": // ARRAY[1, 2]
			brackets++
		case t.Text == "]":
			brackets--
		case t.Text == "," && depth == 0 && brackets <= 0:
			commas = append(commas, t.Offset)
		}
	}
	if depth > 0 {
		return nil, fmt.Sprintf("%d ( without )", depth)
	}
	return commas, ""
}
