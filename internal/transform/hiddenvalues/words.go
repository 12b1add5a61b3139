// Package hiddenvalues finds the values of a hidden column in a column of another table. It returns no value, so none
// can reach a log.
package hiddenvalues

import (
	"iter"
	"strings"
	"unicode"
)

// mostWords is the length of the longest value that is found inside another one.
const mostWords = 8

// Words returns the runs of letters and digits in a value, in lower case.
func Words(value string) []string {
	return strings.FieldsFunc(strings.ToLower(value), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// Phrases yields all words of a value, and then each short run of them.
func Phrases(words []string) iter.Seq[[]string] {
	return func(yield func([]string) bool) {
		goesOn := yield(words)
		for from := range words {
			for to := from + 1; goesOn && to <= min(from+mostWords, len(words)); to++ {
				goesOn = yield(words[from:to])
			}
		}
	}
}
