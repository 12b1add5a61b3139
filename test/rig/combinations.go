package rig

import (
	"flag"
	"slices"
)

var allCombinations = flag.Bool("combinations", false, "also play the combinations whose parts other cases cover")

// Sample returns the cases that a test plays. It adds the further ones only with the flag -combinations. A further case
// must combine only what the usual cases or other tests cover.
func Sample[T any](usual []T, further ...T) []T {
	if !*allCombinations {
		return usual
	}
	return slices.Concat(usual, further)
}
