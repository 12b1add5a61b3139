package hbaseclient

import (
	"bytes"
	"strings"
	"testing"
)

// Each operation is compared with its definition, for all short keys of the bytes at which mistakes happen.
func TestRanges(t *testing.T) {
	keys := [][]byte{nil}
	for i := 0; len(keys[i]) < 2; i++ {
		for _, b := range []byte{0, 1, 0xfe, 0xff} {
			keys = append(keys, append(bytes.Clone(keys[i]), b))
		}
	}
	for _, start := range keys {
		for _, stop := range keys {
			for _, other := range keys {
				r := Range{start, stop}
				for _, key := range keys {
					in, above, prefixed := r.contains(key), bytes.Compare(key, other) > 0, bytes.HasPrefix(key, other)
					if r.After(other).contains(key) != (in && above) || r.Intersect(PrefixRange(other)).contains(key) != (in && prefixed) ||
						r.behind(PrefixRange(other)).contains(key) != (in && above && !prefixed) {
						t.Fatalf("range %q and %q: wrong for the key %q", r, other, key)
					}
				}
			}
		}
	}
	if rest := (Range{}).After([]byte(strings.Repeat("\xff", MaxKeyBytes))); !rest.IsEmpty() {
		t.Errorf("after the last possible key: %q", rest)
	}
}
