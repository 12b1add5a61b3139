package expr

import (
	"unicode"
	"unicode/utf8"
)

// characterClass tells the characters apart that a unique mask may exchange.
type characterClass uint8

const (
	keptClass characterClass = iota
	lowerClass
	letterClass
	numberClass
	markClass
	symbolClass
)

// alphabetName stands for the characters of one class in one range of Unicode.
type alphabetName struct {
	first, last rune
	class       characterClass
}

// upperOf returns the capital of a small letter. It returns r unless both have one size in UTF-8, belong only to each
// other, and are both in Latin-1 or both outside of it.
func upperOf(r rune) rune {
	upper := unicode.ToUpper(r)
	if unicode.ToLower(upper) != r || utf8.RuneLen(upper) != utf8.RuneLen(r) || (upper > unicode.MaxLatin1) != (r > unicode.MaxLatin1) {
		return r
	}
	return upper
}

// lowerOf reverses upperOf.
func lowerOf(r rune) rune {
	if lower := unicode.ToLower(r); upperOf(lower) == r {
		return lower
	}
	return r
}

// classOf returns keptClass also for capitals, because they are masked as small letters.
func classOf(r rune) characterClass {
	switch {
	case r == utf8.RuneError, lowerOf(r) != r:
		return keptClass
	case upperOf(r) != r:
		return lowerClass
	case unicode.IsLetter(r):
		return letterClass
	case unicode.IsNumber(r):
		return numberClass
	case unicode.IsMark(r):
		return markClass
	case unicode.Is(unicode.So, r):
		return symbolClass
	}
	return keptClass
}

// scripts are the ranges that the character sets of Russian, Chinese and Korean have completely.
var scripts = [][2]rune{{0x430, 0x44f}, {0x4e00, 0x9fa5}, {0xac00, 0xd7a3}}

// rangeOf returns one of the scripts, or else the block of 128 characters around r, up to the border of a script.
func rangeOf(r rune) (first, last rune) {
	first, last = r&^0x7f, r|0x7f
	for _, script := range scripts {
		switch {
		case r < script[0]:
			last = min(last, script[0]-1)
		case r > script[1]:
			first = max(first, script[1]+1)
		default:
			return script[0], script[1]
		}
	}
	return first, last
}

// alphabetOf returns the sorted characters that may replace one; nil if it stays.
func (m *uniqueMask) alphabetOf(r rune) []rune {
	name := alphabetName{class: classOf(r)}
	if name.class == keptClass {
		return nil
	}
	name.first, name.last = rangeOf(r)
	alphabet := m.alphabets[name]
	if alphabet == nil {
		for other := name.first; other <= name.last; other++ {
			if classOf(other) == name.class {
				alphabet = append(alphabet, other)
			}
		}
		m.alphabets[name] = alphabet
	}
	return alphabet
}
