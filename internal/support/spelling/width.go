package spelling

import (
	"unicode"

	"golang.org/x/text/width"
)

// This file tells how many columns a text takes on a terminal. Tables and the marks below a line of a job file
// need that, because a Chinese character takes two columns.

// RuneWidth returns 2 for a wide character such as a Chinese one, 0 for a combining or invisible one, and otherwise 1.
func RuneWidth(r rune) int {
	switch kind := width.LookupRune(r).Kind(); {
	case unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf):
		return 0
	case kind == width.EastAsianWide || kind == width.EastAsianFullwidth:
		return 2
	}
	return 1
}

// Width returns the width of one line without control characters.
func Width(text string) (columns int) {
	for _, r := range text {
		columns += RuneWidth(r)
	}
	return columns
}
