package spelling

import (
	"slices"
	"strings"
)

// IsTypo reports whether two different names are so close that one is probably a misspelling of the other. It is stricter
// than Nearest, because its answer refuses a job. Numbered names such as line1 and line2 differ on purpose, and so do id
// and _id, or date and rate.
func IsTypo(a, b string) bool {
	if a == b || strings.HasPrefix(a, "_") != strings.HasPrefix(b, "_") || digitsOf(a) != digitsOf(b) {
		return false
	}
	a, b = Fold(a), Fold(b)
	if edits := distance(a, b); edits != 1 {
		return edits == 0
	}
	longest := max(len([]rune(a)), len([]rune(b)))
	hasSameLetters := strings.Trim(a, b) == "" && strings.Trim(b, a) == "" // as after a swapped or doubled letter
	return longest >= 5 || longest >= 3 && hasSameLetters
}

// IsSameWord is IsTypo for a name that may be absent on purpose. It accepts only another case, other separators, and a
// swapped or doubled letter after the first one. Other edits often give another word: stage and state, item and items,
// lat and alt, uid and uuid.
func IsSameWord(a, b string) bool {
	if !IsTypo(a, b) {
		return false
	}
	short, long := []rune(Fold(a)), []rune(Fold(b))
	if len(short) > len(long) {
		short, long = long, short
	}
	at := 0 // the first difference
	for at < len(short) && short[at] == long[at] {
		at++
	}
	if len(short) < len(long) {
		return at > 1 && long[at] == long[at-1]
	}
	// Of the single edits, only a swap changes a second letter.
	return at == len(short) || at > 0 && !slices.Equal(short[at+1:], long[at+1:])
}

func digitsOf(name string) string {
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return r < '0' || r > '9' }), " ")
}
