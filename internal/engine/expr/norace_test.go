//go:build !race

package expr

const raceEmptiesPools = false
