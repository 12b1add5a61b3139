package spelling

import "strings"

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

func digitsOf(name string) string {
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return r < '0' || r > '9' }), " ")
}
