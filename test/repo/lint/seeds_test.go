package lint

import (
	"regexp"
	"testing"
)

// ownSeed matches a seed from the clock, from the generator of the process, or directly from the environment.
var ownSeed = regexp.MustCompile(`(?i)(seed|first) :?= (uint64\(time\.Now|rand\.Uint64\()|(NewPCG|NewSource)\((uint64\()?(time\.Now|rand\.)|Getenv\("WEFT_SEED"`)

// .ci/run must check the same things each time, and the seed that make test-all prints must repeat a failure.
func TestRandomTestsTakeTheCommonSeed(t *testing.T) {
	if !ownSeed.MatchString("seed := " + "uint64(time.Now().UnixNano())") {
		t.Fatal("the pattern misses a seed from the clock")
	}
	for _, f := range parsed(t) {
		if found := ownSeed.Find(f.Source); found != nil && f.Test() {
			t.Errorf("%s has %s: call testenv.Seed", f.Path, found)
		}
	}
}
