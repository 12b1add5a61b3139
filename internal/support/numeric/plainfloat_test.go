package numeric

import (
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
)

// agree reports whether the text was taken.
func agree(t *testing.T, text string) bool {
	t.Helper()
	n, ok := ParsePlain([]byte(text))
	if !ok {
		return false
	}
	want, err := strconv.ParseFloat(text, 64)
	if err != nil || math.Float64bits(n.Float()) != math.Float64bits(want) {
		t.Fatalf("%s is %v, want %v (%v)", text, n.Float(), want, err)
	}
	printed := strconv.FormatFloat(want, 'f', n.scale, 64)
	if n.SurvivesAsDouble() && strings.TrimLeft(printed, "-0") != strings.TrimLeft(text, "-0") {
		t.Fatalf("%s is printed as %s", text, printed)
	}
	return true
}

func TestRandomNumbersAgreeWithStrconv(t *testing.T) {
	random := rand.New(rand.NewPCG(47, 1))
	for range 200_000 {
		digits := strconv.FormatUint(random.Uint64N(1e18)>>random.IntN(60), 10)
		digits = strings.Repeat("0", random.IntN(maxDigits-len(digits))) + digits
		if at := random.IntN(len(digits)); at > 0 {
			digits = digits[:at] + "." + digits[at:]
		}
		if !agree(t, digits) || !agree(t, "-"+digits) {
			t.Fatalf("%s is not taken", digits)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range []string{"", "-", ".", "1.", ".5", "1.2.3", "-0.0", "9007199254740993", "9007199254740995", "4503599627370496.5",
		"9999999999999999999", "18446744073709551616", "0.99999999999999999", "0.000000000000000001", "1e5"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) { agree(t, text) })
}
