// Package spelling guesses which name was meant by one that does not exist: a key of a job, a
// column, a table. Messages ask "did you mean ...?" with it. The package also spells names in snake_case and in pinyin, and
// measures how wide a text is on a terminal.
package spelling

import (
	"slices"
	"strings"
)

// Nearest returns the candidate that was probably meant by word: one that differs only in case and
// separators, or in few letters, or the only one that begins with word. It returns "" if there is
// none.
func Nearest(word string, candidates []string) string {
	best, bestDistance := "", 1+max(1, len(word)/3)
	for _, c := range slices.Sorted(slices.Values(candidates)) {
		if Fold(c) == Fold(word) {
			return c
		}
		if d := distance(Fold(word), Fold(c)); d < bestDistance {
			best, bestDistance = c, d
		}
	}
	if best == "" && len(word) >= 3 {
		return beginsWith(Fold(word), candidates)
	}
	return best
}

// beginsWith returns the only candidate that begins with word, or "".
func beginsWith(word string, candidates []string) string {
	found := ""
	for _, c := range candidates {
		if strings.HasPrefix(Fold(c), word) {
			if found != "" {
				return ""
			}
			found = c
		}
	}
	return found
}

// Fold drops what people mix up: case, underscores, dashes, dots and spaces.
func Fold(s string) string {
	return withoutSeparators.Replace(strings.ToLower(s))
}

// distance counts insertions, deletions, replacements and swaps of
// neighbours between two words (optimal string alignment distance).
func distance(a, b string) int {
	x, y := []rune(a), []rune(b)
	before, last, row := make([]int, len(y)+1), make([]int, len(y)+1), make([]int, len(y)+1)
	for j := range last {
		last[j] = j
	}
	for i := 1; i <= len(x); i++ {
		row[0] = i
		for j := 1; j <= len(y); j++ {
			cost := 1
			if x[i-1] == y[j-1] {
				cost = 0
			}
			row[j] = min(last[j]+1, row[j-1]+1, last[j-1]+cost)
			if i > 1 && j > 1 && x[i-1] == y[j-2] && x[i-2] == y[j-1] {
				row[j] = min(row[j], before[j-2]+1)
			}
		}
		before, last, row = last, row, before
	}
	return last[len(y)]
}

// DidYouMean returns the question with the answer of Nearest, or "".
func DidYouMean(word string, candidates []string) string {
	if best := Nearest(word, candidates); best != "" {
		return `did you mean "` + best + `"?`
	}
	return ""
}

var withoutSeparators = strings.NewReplacer("_", "", "-", "", ".", "", " ", "")
