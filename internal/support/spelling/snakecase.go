package spelling

import (
	"strings"
	"unicode"
)

// This file spells the name of a table or a column in snake_case. It divides a name at its capital letters and at
// its punctuation, so OrderID and "Order Id" both become order_id.

// SnakeCase returns a name in lower case, with an underscore between its words. Letters of all scripts, digits and underscores stay,
// so a result does not change again. A name without any of these stays as it is.
//
// Tables are named by these rules, so a change of them would rename the columns of existing jobs.
func SnakeCase(name string) string {
	letters := []rune(name)
	var out strings.Builder
	var last, lastLetter rune // lastLetter is 0 until the word has a letter
	isDivided := false
	for i, r := range letters {
		switch {
		case r == '\'' || r == '’':
			continue
		case r != '_' && !unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark):
			isDivided, lastLetter = true, 0
			continue
		}
		if (isDivided || beginsWord(lastLetter, letters[i:])) && last != 0 && last != '_' && r != '_' {
			out.WriteByte('_')
		}
		out.WriteRune(unicode.ToLower(r))
		isDivided, last = false, r
		if unicode.IsLetter(r) {
			lastLetter = r
		} else if r == '_' {
			lastLetter = 0
		}
	}
	if last == 0 {
		return name
	}
	return out.String()
}

func isCapital(r rune) bool { return unicode.ToLower(r) != r }

// beginsWord reports whether rest begins with the capital of a new word. before is the previous letter of the word, or 0.
func beginsWord(before rune, rest []rune) bool {
	isLower := func(i int) bool { return i < len(rest) && unicode.IsLower(rest[i]) }
	if !isCapital(rest[0]) {
		return false
	}
	if before != 0 && !isCapital(before) {
		return true
	}
	isPlural := isLower(1) && rest[1] == 's' && !isLower(2) // as in UserIDs
	return isLower(1) && !isPlural
}
