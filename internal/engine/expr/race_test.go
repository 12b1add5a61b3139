//go:build race

package expr

// The race detector drops items of sync.Pool at random, and json.Valid then allocates.
const raceEmptiesPools = true
