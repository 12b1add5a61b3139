package monitor

import "strings"

// isReleasedChangeOfSource tells a change of the source from one of the target. The unsent changes that weft 0.6.0 has
// stored have only their texts.
func isReleasedChangeOfSource(change string) bool {
	return strings.HasPrefix(change, "table ") || strings.HasPrefix(change, "column ")
}
