package expr

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// In most collations of MySQL, the key Müller is equal to MULLER. A foreign key may have either spelling, so both need equal
// pseudonyms. A text therefore loses what its collation ignores before it is masked. The tables below only join letters that the
// server takes for equal, so unique columns stay unique.
// Keys that differ in ß and ss, or that only the collation of a language takes for equal, get different pseudonyms.

// accentless matches the collations of Unicode that ignore all accents. Those of a language keep some apart.
var accentless = lazyregexp.New(`^(utf8|ucs2|utf16|utf32)(mb[34])?_(general|unicode|unicode_520|0900_ai|uca1400_ai)_ci$`)

// swedishLetters has the accented letters of latin1_swedish_ci, and swedishBases the letters that they are equal to.
const swedishLetters, swedishBases = "àáâãçðèéêëìíîïñòóôõùúûüýæ", "aaaacdeeeeiiiinoooouuuyyä"

// IgnoresCase reports whether the pseudonyms of a column depend on its collation.
func IgnoresCase(collation string) bool {
	return strings.HasSuffix(collation, "_ci") || strings.EqualFold(collation, "NOCASE") || collation == "citext"
}

// foldingOf returns the function that gives equal texts of a collation one spelling, but for the case of words.
func foldingOf(collation string) func(text []byte) []byte {
	base := func(r rune) rune { return r }
	switch {
	case !IgnoresCase(collation):
		return func(text []byte) []byte { return text }
	case collation == "latin1_swedish_ci":
		base = func(r rune) rune {
			if at := slices.Index([]rune(swedishLetters), r); at >= 0 {
				return []rune(swedishBases)[at]
			}
			return r
		}
	case accentless().MatchString(collation):
		base = withoutAccent
	}
	return func(text []byte) []byte {
		folded := bytes.Map(func(r rune) rune {
			if r < utf8.RuneSelf {
				return r
			}
			return pick.If(lowerOf(r) == r, base(r), upperOf(base(lowerOf(r))))
		}, text)
		lower := slices.Clone(folded)
		for i, b := range lower {
			lower[i] = pick.If(isCapital(b), b+'a'-'A', b)
		}
		// Case is a part of the value of some ids, and must not be here.
		return pick.If(slices.Equal(findIDs(folded), findIDs(lower)), folded, lower)
	}
}

// withoutAccent returns the letter from a to z on which a Latin letter is built.
func withoutAccent(r rune) rune {
	const lastLatinA, firstVietnamese, lastVietnamese = 0x17e, 0x1ea0, 0x1ef9
	if r > lastLatinA && (r < firstVietnamese || r > lastVietnamese) && r != 'ơ' && r != 'ư' {
		return r
	}
	if base := norm.NFD.String(string(r))[0]; isSmallLetter(base) || isCapital(base) {
		return rune(base)
	}
	return r
}
