package csvreader

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// header has the names in the first line of a file, and their indexes.
type header struct {
	names []string
	// exact is a case-sensitive index of the names. folded ignores case.
	exact, folded map[string][]int
	// taken counts how often a name was asked for.
	taken map[string]int
}

// newHeader returns the header of names; nil if a file has none.
func newHeader(names []string) *header {
	if names == nil {
		return nil
	}
	h := &header{names: names, exact: map[string][]int{}, folded: map[string][]int{}, taken: map[string]int{}}
	for i, name := range names {
		h.exact[name] = append(h.exact[name], i)
		key := fold(name)
		h.folded[key] = append(h.folded[key], i)
	}
	return h
}

// places returns the indexes of a name. It ignores case if there is no exact match.
func (h *header) places(name string) []int {
	if places := h.exact[name]; places != nil {
		return places
	}
	return h.folded[fold(name)]
}

// String returns the first names, for messages.
func (h *header) String() string {
	const most = 20
	if len(h.names) > most {
		return strings.Join(h.names[:most], ", ") + " ..."
	}
	return strings.Join(h.names, ", ")
}

// hint suggests a delimiter if the header is a single name that contains one, and skipLines if it may be a title.
func (h *header) hint() string {
	for _, delimiter := range []string{";", "\t", "|", ","} {
		if len(h.names) == 1 && strings.Contains(h.names[0], delimiter) {
			return fmt.Sprintf(": set fieldDelimiter to %q", delimiter)
		}
	}
	if len(h.names) == 1 || slices.Contains(h.names, "") {
		return ": if that line is a title, set skipLines"
	}
	return ""
}

// fold returns the same text for all names that are equal under strings.EqualFold.
func fold(name string) string {
	return strings.Map(func(r rune) rune {
		least := r
		for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
			least = min(least, other)
		}
		return least
	}, name)
}
