package expr

import (
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestDecimalsAsText(t *testing.T) {
	random, fast := rand.New(rand.NewPCG(*seed, 2)), 0
	for range 200_000 {
		scale := random.IntN(20)
		d := decimal{small: int64(random.Uint64()) >> random.IntN(64), scale: int32(scale)}
		if random.IntN(4) == 0 {
			d.small = powers[random.IntN(len(powers))] - random.Int64N(2)
		}
		want := new(big.Rat).SetFrac(d.whole(), largePower(d.scale)).FloatString(scale)
		data := d.append([]byte("99-9.999"))
		if got, ok := parseDecimal(data[8:]); string(data[8:]) != want || !ok || got != d {
			t.Fatalf("%+v becomes %s and then %+v", d, data[8:], got)
		}
		if x, ok := parseScaled(data, 8, len(data), scale); ok {
			if fast++; x != d.small {
				t.Fatalf("%s is read as %d", want, x)
			}
		}
		at := 8 + random.IntN(len(want))
		data[at] = "/:x \x00\xb0\xff"[random.IntN(7)]
		_, ok := parseDecimal(data[8:])
		if _, fastOK := parseScaled(data, 8, len(data), scale); ok || fastOK {
			t.Fatalf("%q is read as a number", data[8:])
		}
	}
	if fast < 10_000 {
		t.Errorf("only %d texts took the short way", fast)
	}
	for text := range strings.FieldsSeq("- + . -. 1.2.3 e5 1e 1e1001 --1 NaN 1_000 0x10") {
		if d, ok := parseDecimal([]byte(text)); ok {
			t.Errorf("%s is read as %+v", text, d)
		}
	}
}
