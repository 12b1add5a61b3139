//go:build long

package matrix

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"
)

func TestMatrix(t *testing.T) {
	seed := seedOf(t)
	sample := slices.Clone(systems)
	if *sampleSize > 0 {
		rank := func(s system) string { return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, seed, s.name))) }
		slices.SortFunc(sample, func(a, b system) int { return cmp.Compare(rank(a), rank(b)) })
		sample = sample[:min(*sampleSize, len(sample))]
	}
	allPairs(t, seed, sample, sample)
}
