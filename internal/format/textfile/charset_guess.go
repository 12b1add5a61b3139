package textfile

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// GuessEncoding names the character set of whole lines without a byte order mark: UTF-8, GB18030 or
// Windows-1252. It returns "" unless the text is typical of one of them. Any bytes are valid in many others.
func GuessEncoding(text []byte) string {
	if isMostlyUTF8(text) {
		return "UTF-8"
	}
	switch fits, isTypical := looksChinese(text); {
	case isTypical:
		return "GB18030"
	case !fits && looksWestern(text):
		return "Windows-1252"
	}
	return ""
}

// isMostlyUTF8 allows for a few damaged characters, whose rows become dirty.
func isMostlyUTF8(text []byte) bool {
	var good, bad int
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		if text = text[size:]; size > 1 {
			good++
		} else if r == utf8.RuneError {
			bad++
		}
	}
	return good >= 9*bad
}

// looksChinese reports whether text is GB18030, and mostly has the frequent characters of GB2312. Those are
// sorted by their sound, in the rows B0 to D7. Korean and Japanese use the same bytes, but hardly the last
// eight rows. isTypical says that these have their share: of all characters, or of the different ones if a few
// words fill the text.
func looksChinese(text []byte) (fits, isTypical bool) {
	if _, ok := charsetGB18030.Decode(text); !ok {
		return false, false
	}
	var all, frequent, late int
	different, differentLate := map[[2]byte]bool{}, map[[2]byte]bool{}
	for i := 0; i+1 < len(text); i++ {
		row, cell := text[i], text[i+1]
		if row < utf8.RuneSelf {
			continue
		}
		all, i, different[[2]byte{row, cell}] = all+1, i+1, true
		if cell >= 0xa1 && (row >= 0xb0 && row <= 0xd7 || row == 0xa1 || row == 0xa3) {
			frequent++
		}
		if cell >= 0xa1 && row >= 0xd0 && row <= 0xd7 {
			late, differentLate[[2]byte{row, cell}] = late+1, true
		}
	}
	fits = all >= 2 && 5*frequent >= 4*all
	return fits, fits && (20*late >= all || 8*len(differentLate) >= len(different))
}

// The characters beyond ASCII that are usual in the languages of Western Europe.
const (
	westernLetters = "àáâãäåæçèéêëìíîïñòóôõöøùúûüßœ"
	westernPairs   = "öß üß äß ää öö äö öä çã çõ çà çá çé çô çú éé éç éâ éè éî éï ñí ñó ñá ñé ñú íñ éñ úñ óñ áñ aí åå øå"
	westernMarks   = "’´–—…·\u00a0\u00ad" // also inside words
	westernSigns   = "€£§°©®™µ²³½±×«»„“”‘•ºª¿¡"
)

// looksWestern reports whether nearly all bytes beyond ASCII are usual letters in words, or usual signs
// outside them. The letters of Windows-1250 or of DOS are then rare signs, or signs inside words.
func looksWestern(text []byte) bool {
	at := func(i int) rune {
		if i < 0 || i >= len(text) {
			return ' '
		}
		return unicode.ToLower(charmap.Windows1252.DecodeByte(text[i]))
	}
	isLetter := func(r rune) bool { return r >= 'a' && r <= 'z' || strings.ContainsRune(westernLetters, r) }
	var all, odd int
	for i, b := range text {
		if b < utf8.RuneSelf {
			continue
		}
		all++
		switch before, r, after := at(i-1), at(i), at(i+1); {
		case r == utf8.RuneError:
			return false
		case isLetter(r):
			isOddPair := after >= utf8.RuneSelf && isLetter(after) && !strings.Contains(westernPairs, string(r)+string(after))
			if isOddPair || isCzech(before, r, after) {
				odd++
			}
		case strings.ContainsRune(westernMarks, r):
		case !strings.ContainsRune(westernSigns, r), isLetter(before) && isLetter(after):
			odd++
		case r == '³' && before != 'm', (r == '¿' || r == '¡') && isLetter(before), r == '£' && isLetter(after): // Polish
			odd++
		}
	}
	return 50*odd <= all
}

// isCzech reports whether a letter of Windows-1252 stands where only that of Windows-1250 with the same byte is usual: the
// č, ě and ů of Kučera, Němec and Růžena are read as è, ì and ù.
func isCzech(before, r, after rune) bool {
	isInside := after >= 'a' && after <= 'z'
	switch r {
	case 'ì', 'ù':
		return isInside
	case 'è':
		return strings.ContainsRune("aeio", after) || isInside && strings.ContainsRune("aeo", before)
	case 'ø':
		return strings.ContainsRune("áí", before)
	}
	return false
}

// HasNonASCII reports whether text has a byte above 127.
func HasNonASCII(text []byte) bool {
	var all byte
	for _, c := range text {
		all |= c
	}
	return all >= utf8.RuneSelf
}
