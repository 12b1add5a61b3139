package dbrig

import (
	"maps"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// Pair names the systems of a source and of a target, as Systems does.
type Pair struct{ From, To string }

// String returns the name of the pair's subtest.
func (p Pair) String() string { return p.From + " to " + p.To }

// AllPairs joins each of these sources with each of Systems.
func AllPairs(sources map[string]func(*testing.T) *Database) (pairs []Pair) {
	for _, from := range slices.Sorted(maps.Keys(sources)) {
		for _, to := range slices.Sorted(maps.Keys(Systems)) {
			pairs = append(pairs, Pair{from, to})
		}
	}
	return pairs
}

// SomePairs is AllPairs for a test in which the work of the source does not depend on the target, nor the other way round.
// Each system is a source and a target at least once. The flag -combinations adds the other pairs.
func SomePairs(sources map[string]func(*testing.T) *Database) []Pair {
	usual := []Pair{{"mariadb", "postgresql"}, {"postgresql", "mariadb"}, {"postgresql", "sqlite"}}
	if sources["sqlite"] != nil {
		usual[2].From = "sqlite"
	}
	return rig.Sample(usual, slices.DeleteFunc(AllPairs(sources), func(p Pair) bool { return slices.Contains(usual, p) })...)
}
