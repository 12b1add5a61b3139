package upgrade

import (
	"slices"
	"strings"
)

// HasChangeOfSource reports whether the unsent changes of a notice include one of the source. weft 0.6.0 has stored only
// their texts.
func HasChangeOfSource(unsent []string) bool {
	return slices.ContainsFunc(unsent, func(change string) bool {
		return strings.HasPrefix(change, "table ") || strings.HasPrefix(change, "column ")
	})
}
