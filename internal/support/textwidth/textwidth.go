// Package textwidth tells how many columns a text takes on a terminal. Tables and the marks below a line of a job file
// need that, because a Chinese character takes two columns.
package textwidth

import (
	"unicode"

	"golang.org/x/text/width"
)

// OfRune returns 2 for a wide character such as a Chinese one, 0 for a combining or invisible one, and otherwise 1.
func OfRune(r rune) int {
	switch kind := width.LookupRune(r).Kind(); {
	case unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf):
		return 0
	case kind == width.EastAsianWide || kind == width.EastAsianFullwidth:
		return 2
	}
	return 1
}

// Of returns the width of one line without control characters.
func Of(text string) (columns int) {
	for _, r := range text {
		columns += OfRune(r)
	}
	return columns
}
