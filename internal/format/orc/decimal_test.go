package orc

import (
	"math/big"
	"testing"
)

func TestAppendDecimal(t *testing.T) {
	r := newRandom(t)
	for i := range int64(10_000) {
		for _, x := range []int64{i * 1_0001_0001_0001, int64(r.Uint64()) >> r.IntN(64)} {
			scale := r.IntN(19)
			want := big.NewRat(x, int64(powers[scale][1])).FloatString(scale)
			if got := AppendDecimal(nil, x, x>>63, scale); string(got) != want {
				t.Fatalf("%s, want %s", got, want)
			}
		}
	}
}
