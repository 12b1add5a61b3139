package testenv

import (
	"os"
	"strconv"
	"testing"
)

// SeedVariable names the seed of all random tests. make test-all sets it, and .ci/run does not.
const SeedVariable = "WEFT_SEED"

// Seed returns the seed for a random test, and logs it. It is 1 without SeedVariable, so the test does the same each time.
func Seed(t testing.TB) uint64 {
	t.Helper()
	return SeedOr(t, 1)
}

// SeedOr is Seed for a test that needs a certain seed by default, such as one that has found a fault.
func SeedOr(t testing.TB, seed uint64) uint64 {
	t.Helper()
	if text := os.Getenv(SeedVariable); text != "" {
		var err error
		if seed, err = strconv.ParseUint(text, 10, 64); err != nil {
			t.Fatalf("%s must be a whole number from 0: %v", SeedVariable, err)
		}
	}
	t.Logf("%s=%d", SeedVariable, seed)
	return seed
}
