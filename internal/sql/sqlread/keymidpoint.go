package sqlread

import (
	"encoding/hex"
	"math/big"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Midpoints guesses values between low and high, the best first. For numbers and times the middle is
// enough. Only the server knows the collation of text, so Midpoints also tries prefixes of low
// followed by letters from all over the alphabet.
func Midpoints(column KeyColumn, low, high string) []string {
	areUUIDs := isUUID().MatchString(low) && isUUID().MatchString(high)
	if column.ReversedUUID && !areUUIDs {
		return nil
	}
	var list []string
	if column.ReversedUUID {
		list = betweenUUIDs(low, high)
	}
	for _, percent := range []int{50, 25, 75} {
		guess, ok := Midpoint(column.Kind, low, high, percent)
		if column.ReversedUUID || column.Kind == plugins.KindString && areUUIDs { // a type uuid takes no other text
			guess, ok = middleUUID(low, high, percent)
		}
		if ok && !slices.Contains(list, guess) {
			list = append(list, guess)
		}
	}
	if column.Kind == plugins.KindString && !column.ReversedUUID {
		list = append(list, lettersAfter(low, high)...)
	}
	return list
}

// letters sample the usual first characters of keys, in search order.
var letters = []string{"m", "f", "t", "5", "c", "j", "p", "w", "2", "8", "s", "b", "z", "一", "木", "А", "가"}

// lettersAfter appends each letter to the common prefix of low and high, and to the next two
// longer prefixes of low.
func lettersAfter(low, high string) []string {
	a, b := []rune(low), []rune(high)
	common := commonPrefix(a, b)
	var list []string
	for keep := common; keep <= min(common+2, len(a)); keep++ {
		for _, letter := range letters {
			list = append(list, string(a[:keep])+letter)
		}
	}
	return list
}

var isUUID = lazyregexp.New(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// betweenUUIDs returns midpoints for a server that compares the last group of a UUID first.
func betweenUUIDs(low, high string) []string {
	var list []string
	for _, percent := range []int{50, 25, 75} {
		if guess, ok := middleUUID(reverseUUIDGroups(low), reverseUUIDGroups(high), percent); ok {
			// Version and variant decide where the server puts a UUID.
			text := []byte(reverseUUIDGroups(guess))
			text[14], text[19] = low[14], low[19]
			list = append(list, string(text))
		}
	}
	return list
}

// reverseUUIDGroups turns 8-4-4-4-12 digits into 12_4_4_4_8 with the groups in reverse,
// and back.
func reverseUUIDGroups(text string) string {
	groups := []string{text[0:8], text[9:13], text[14:18], text[19:23], text[24:36]}
	if text[8] == '-' {
		return groups[4] + "_" + groups[3] + "_" + groups[2] + "_" + groups[1] + "_" + groups[0]
	}
	return text[28:36] + "-" + text[23:27] + "-" + text[18:22] + "-" + text[13:17] + "-" + text[0:12]
}

// middleUUID returns the middle of the hexadecimal digits of two texts of
// equal form.
func middleUUID(low, high string, percent int) (string, bool) {
	a, b := digitsOnly(low), digitsOnly(high)
	guess, ok := middleBytes(a, b, percent)
	if !ok {
		return "", false
	}
	guess = (guess + "00000000000000000000000000000000")[:32]
	out, next := []byte(low), 0
	for i := range out {
		if out[i] != '-' && out[i] != '_' {
			out[i] = guess[next]
			next++
		}
	}
	return string(out), true
}

func digitsOnly(uuid string) string { return strings.NewReplacer("-", "", "_", "").Replace(uuid) }

// Midpoint returns a value between low and high, at percent of the distance. Both are canonical texts
// of kind, and low is the smaller. Numbers and times are exact. Strings are ordered by code points,
// so the server's collation may sort the result elsewhere. ok is false if there is no such value.
func Midpoint(kind plugins.Kind, low, high string, percent int) (guess string, ok bool) {
	switch kind {
	case plugins.KindString:
		return middleText(low, high, percent)
	case plugins.KindBytes:
		return middleBytes(low, high, percent)
	case plugins.KindDecimal:
		return middleDecimal(low, high, percent)
	}
	a, b := keyToInt(kind, low), keyToInt(kind, high)
	if a == nil || b == nil {
		return "", false
	}
	m, ok := middleInt(a, b, percent)
	if !ok {
		return "", false
	}
	return intToKey(kind, m), true
}

// middleInt returns a number m with a < m <= b.
func middleInt(a, b *big.Int, percent int) (*big.Int, bool) {
	distance := new(big.Int).Sub(b, a)
	if distance.Sign() <= 0 {
		return nil, false
	}
	m := new(big.Int).Mul(distance, big.NewInt(int64(percent)))
	m.Quo(m, big.NewInt(100)).Add(m, a)
	if m.Cmp(a) == 0 {
		m.Add(m, big.NewInt(1))
	}
	return m, true
}

// keyToInt parses an integer or a time; nil if text is neither. It returns a big.Int because the
// distance of two 64-bit values needs 65 bits.
func keyToInt(kind plugins.Kind, text string) *big.Int {
	if kind == plugins.KindInt64 || kind == plugins.KindUint64 {
		n, ok := new(big.Int).SetString(text, 10)
		if !ok {
			return nil
		}
		return n
	}
	var v plugins.Vector
	v.Reset(kind)
	// A zero month or day counts as 1.
	if kind != plugins.KindTime {
		text = strings.ReplaceAll(text, "-00", "-01")
	}
	if err := plugins.ParseText(&v, []byte(text)); err != nil || len(v.Ints) != 1 {
		return nil
	}
	return big.NewInt(v.Ints[0])
}

func intToKey(kind plugins.Kind, n *big.Int) string {
	if kind == plugins.KindInt64 || kind == plugins.KindUint64 {
		return n.String()
	}
	var v plugins.Vector
	v.Reset(kind)
	v.AppendInt(n.Int64())
	return string(plugins.AppendText(nil, &v, 0, 6))
}

func middleDecimal(low, high string, percent int) (string, bool) {
	a, ok1 := new(big.Rat).SetString(low)
	b, ok2 := new(big.Rat).SetString(high)
	if !ok1 || !ok2 || a.Cmp(b) >= 0 {
		return "", false
	}
	_, fraction, _ := strings.Cut(low, ".")
	m := new(big.Rat).Sub(b, a)
	m.Mul(m, big.NewRat(int64(percent), 100)).Add(m, a)
	return m.FloatString(len(fraction) + 1), true
}

// comparedRunes is the number of runes after the common prefix that middleText uses.
const comparedRunes = 6

// middleText treats the runes after the common prefix as digits. It skips surrogates.
func middleText(low, high string, percent int) (string, bool) {
	a, b := []rune(low), []rune(high)
	common := commonPrefix(a, b)
	// Digits are 1 to 0x110000 for runes, and 0 after the end of the string.
	base := big.NewInt(0x110001)
	m, ok := middleInt(digitsOf(a[common:], base), digitsOf(b[common:], base), percent)
	if !ok {
		return "", false
	}
	digits := make([]rune, comparedRunes)
	rest := new(big.Int)
	for i := comparedRunes - 1; i >= 0; i-- {
		m.QuoRem(m, base, rest)
		digits[i] = rune(rest.Int64()) - 1
	}
	out := append([]rune(nil), a[:common]...)
	for _, r := range digits {
		if r < 0 {
			break
		}
		if r >= 0xd800 && r <= 0xdfff {
			r = 0xe000
		}
		if out = append(out, r); len(out) > common+1 && r > 0x7f {
			break // more runes would not improve the guess
		}
	}
	return string(out), len(out) > common
}

func digitsOf(text []rune, base *big.Int) *big.Int {
	n := new(big.Int)
	for i := range comparedRunes {
		n.Mul(n, base)
		if i < len(text) {
			n.Add(n, big.NewInt(int64(text[i])+1))
		}
	}
	return n
}

// middleBytes treats eight bytes after the common prefix as a number.
func middleBytes(low, high string, percent int) (string, bool) {
	a, err1 := hex.DecodeString(low)
	b, err2 := hex.DecodeString(high)
	if err1 != nil || err2 != nil {
		return "", false
	}
	common := commonPrefix(a, b)
	eight := func(p []byte) *big.Int {
		var window [8]byte
		copy(window[:], p)
		return new(big.Int).SetBytes(window[:])
	}
	m, ok := middleInt(eight(a[common:]), eight(b[common:]), percent)
	if !ok {
		return "", false
	}
	return hex.EncodeToString(append(a[:common:common], m.FillBytes(make([]byte, 8))...)), true
}

// commonPrefix returns the number of leading elements that are equal.
func commonPrefix[T comparable](a, b []T) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}
