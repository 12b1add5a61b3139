package expr

import (
	"bytes"
	"slices"
	"strings"
)

// In a random id, the places of its letters, capitals and digits are enough to recognize it. So version 2 of the pseudonyms
// mixes each id over its whole alphabet. The result is an id of the same kind, at the same place. It does not depend on the
// text around the id, so a key has one pseudonym in a column, in an array and in JSON.

// idKind says how an id is spelled.
type idKind uint8

const (
	noID idKind = iota
	// uuidID has hyphens. It and hexID ignore case, and have one result for the same 32 digits.
	uuidID
	hexID
	// base36ID has letters of one case. In the kinds below it, case is a part of the value.
	base36ID
	mixedHexID
	base62ID
	base64ID
	base64URLID
)

const (
	hexDigits    = "0123456789abcdef"
	base36Digits = "0123456789abcdefghijklmnopqrstuvwxyz"
	base62Digits = base36Digits + "ABCDEFGHIJKLMNOPQRSTUVWXYZ"

	// leastIDLength is that of a short hash. Shorter codes, such as those of the post, keep their pattern.
	leastIDLength = 8
	uuidLength    = 36
	uuidDigits    = 32
	// mostAddressLength is the limit of an e-mail address.
	mostAddressLength = 254
)

var idAlphabets = [...]string{base36ID: base36Digits, mixedHexID: hexDigits + "ABCDEF", base62ID: base62Digits,
	base64ID: base62Digits + "+/", base64URLID: base62Digits + "-_"}

// foundID is the place of an id in a text.
type foundID struct {
	start, end int
	kind       idKind
}

func isASCIIDigit(b byte) bool   { return '0' <= b && b <= '9' }
func isSmallLetter(b byte) bool  { return 'a' <= b && b <= 'z' }
func isCapital(b byte) bool      { return 'A' <= b && b <= 'Z' }
func isAlphanumeric(b byte) bool { return isASCIIDigit(b) || isSmallLetter(b) || isCapital(b) }
func isInToken(b byte) bool      { return isAlphanumeric(b) || strings.IndexByte("+/-_", b) >= 0 }

func isHexText(text []byte) bool { return len(bytes.Trim(text, idAlphabets[mixedHexID])) == 0 }

func hasBothCases(text []byte) bool {
	return slices.ContainsFunc(text, isSmallLetter) && slices.ContainsFunc(text, isCapital)
}

func hasLetterAfterDigit(text []byte) bool {
	first := slices.IndexFunc(text, isASCIIDigit)
	return first >= 0 && slices.ContainsFunc(text[first:], func(b byte) bool { return isSmallLetter(b) || isCapital(b) })
}

// isWords reports whether letters and digits have the pattern of names and numbers, such as AnnMiller85 or DE8937040044.
func isWords(piece []byte) bool {
	if hasLetterAfterDigit(piece) {
		return false
	}
	for i, b := range piece {
		if beginsWord := i+1 < len(piece) && isSmallLetter(piece[i+1]); isCapital(b) && !beginsWord {
			return !hasBothCases(piece)
		}
	}
	return true
}

// endOf returns the first index from start whose character does not belong.
func endOf(text []byte, start int, belongs func(byte) bool) int {
	for start < len(text) && belongs(text[start]) {
		start++
	}
	return start
}

// findIDs returns the ids of a text in their order. In an e-mail address only hexadecimal ones count, because its case must not.
func findIDs(text []byte) (ids []foundID) {
	for at := 0; at < len(text); {
		end := endOf(text, at, isInToken)
		ids = appendIDsOfToken(ids, text[:end], at)
		at = end + 1
	}
	if len(text) <= mostAddressLength && bytes.ContainsRune(text, '@') && !bytes.ContainsAny(text, ` ",:`) {
		ids = slices.DeleteFunc(ids, func(id foundID) bool { return id.kind != uuidID && id.kind != hexID })
	}
	return ids
}

// appendIDsOfToken looks at text[start:], which has only the characters of Base64. That is one id, or its pieces may be ids.
func appendIDsOfToken(ids []foundID, text []byte, start int) []foundID {
	before, hasUUID, hasRandomCase := len(ids), false, false
	for at := start; at < len(text); {
		end := at + uuidLength
		if end <= len(text) && isUUID(text[at:end]) && endOf(text, end, isAlphanumeric) == end {
			ids, hasUUID = append(ids, foundID{at, end, uuidID}), true
		} else {
			end = endOf(text, at, isAlphanumeric)
			piece := text[at:end]
			hasRandomCase = hasRandomCase || hasBothCases(piece) && !isWords(piece)
			if prefix, kind := kindOfPiece(piece); kind != noID {
				ids = append(ids, foundID{at + prefix, end, kind})
			}
		}
		at = end + 1
	}
	token := text[start:]
	isStandard, isForURL := bytes.ContainsAny(token, "+/"), bytes.ContainsAny(token, "-_")
	switch {
	case hasUUID || !hasRandomCase || len(token) < leastIDLength || isStandard == isForURL:
		return ids
	case isStandard:
		return append(ids[:before], foundID{start, len(text), base64ID})
	}
	return append(ids[:before], foundID{start, len(text), base64URLID})
}

// kindOfPiece takes only letters and digits. The id begins after prefix.
func kindOfPiece(piece []byte) (prefix int, _ idKind) {
	if len(piece) < leastIDLength || isWords(piece) {
		return 0, noID
	}
	if piece[0] == '0' && (piece[1] == 'x' || piece[1] == 'X') {
		prefix = len("0x")
	}
	digits := piece[prefix:]
	isCaseless := !hasBothCases(digits) || len(digits) >= uuidDigits
	switch {
	case len(digits) >= leastIDLength && isHexText(digits) && hasLetterAfterDigit(digits) && isCaseless:
		return prefix, hexID
	case isHexText(piece):
		return 0, mixedHexID
	case hasBothCases(piece):
		return 0, base62ID
	}
	return 0, base36ID
}

// appendWithIDs is version 2 of the pseudonym of a text that is no integer.
func (m *uniqueMask) appendWithIDs(dst, text []byte) []byte {
	ids := findIDs(text)
	if len(ids) > 0 {
		text = bytes.Clone(text)
		for _, id := range ids {
			m.mixID(text[id.start:id.end], id.kind)
		}
		ids = findIDs(text) // the loop ends at the latest with this text
	}
	for {
		text = m.replaceCharacters(text, false, ids)
		if !isPlainInteger(text) && slices.Equal(findIDs(text), ids) {
			return append(dst, text...)
		}
	}
}

// mixID changes an id in place. A result of another kind is mixed again, which keeps the mapping one to one.
func (m *uniqueMask) mixID(id []byte, kind idKind) {
	switch kind {
	case uuidID:
		m.mixUUID(id)
		return
	case hexID:
		m.mixHex(id)
		return
	}
	isUpper := kind == base36ID && slices.ContainsFunc(id, isCapital)
	if isUpper {
		copy(id, bytes.ToLower(id))
	}
	whole := []foundID{{0, len(id), kind}}
	for isMixed := false; !isMixed; isMixed = slices.Equal(findIDs(id), whole) {
		m.shuffleIn(idAlphabets[kind], id)
	}
	if isUpper {
		copy(id, bytes.ToUpper(id))
	}
}

// shuffleIn changes a text whose characters are all in an alphabet.
func (m *uniqueMask) shuffleIn(alphabet string, text []byte) {
	digits := make([]digit, len(text))
	for i, b := range text {
		digits[i] = digit{strings.IndexByte(alphabet, b), len(alphabet)}
	}
	m.shuffle([]byte("id "+alphabet), digits)
	for i, d := range digits {
		text[i] = alphabet[d.value]
	}
}

// mixUUID lets a UUID such as 00000000-0000-0000-0000-000000000001 keep its pattern, because that is not random.
func (m *uniqueMask) mixUUID(id []byte) {
	if !hasLetterAfterDigit(id) {
		copy(id, m.replaceCharacters(id, true, nil))
		return
	}
	digits := bytes.ReplaceAll(id, []byte("-"), nil)
	m.mixHex(digits)
	for i, b := range id {
		if b != '-' {
			id[i], digits = digits[0], digits[1:]
		}
	}
}

// mixHex gives all spellings of a number the same digits. Letters of one case keep it.
func (m *uniqueMask) mixHex(id []byte) {
	digits := bytes.ToLower(id)
	class := uuidClassOf(digits)
	for isMixed := false; !isMixed; isMixed = hasLetterAfterDigit(digits) && uuidClassOf(digits) == class {
		if class.version == 0 {
			m.shuffleIn(hexDigits, digits)
		} else {
			m.shuffleStandardUUID(digits)
		}
	}
	switch {
	case hasBothCases(id):
		m.mixCase(digits, id)
	case slices.ContainsFunc(id, isCapital):
		digits = bytes.ToUpper(digits)
	}
	copy(id, digits)
}

// mixCase gives small hexadecimal digits both cases, by a keyed hash of the clear spelling.
func (m *uniqueMask) mixCase(digits, spelling []byte) {
	var letters []int
	for i, b := range digits {
		if isSmallLetter(b) {
			letters = append(letters, i)
		}
	}
	cases := make([]digit, len(letters))
	for i := range cases {
		cases[i].radix = 2
	}
	cases[0].value = 1
	for isMixed := len(cases) < 2; !isMixed; isMixed = slices.Contains(cases, digit{0, 2}) && slices.Contains(cases, digit{1, 2}) {
		m.shuffle(append([]byte("case "), spelling...), cases)
	}
	for n, i := range letters {
		digits[i] -= byte(cases[n].value) * ('a' - 'A')
	}
}

// The places of the version and the variant among the 32 digits of a UUID, and the variants of RFC 9562.
const (
	versionDigit, variantDigit = 12, 16
	standardVariants           = "89ab"
)

// uuidClass is what a pseudonym keeps of 32 hexadecimal digits, so that each check that takes the value takes it too.
type uuidClass struct {
	// version is the digit of a UUID of RFC 9562; 0 for any other value.
	version            byte
	isRefusedByMariaDB bool
}

func uuidClassOf(digits []byte) (c uuidClass) {
	if len(digits) != uuidDigits {
		return c
	}
	version, variant := digits[versionDigit], string(digits[variantDigit:variantDigit+2])
	if '1' <= version && version <= '8' && strings.Contains(standardVariants, variant[:1]) {
		c.version = version
	}
	c.isRefusedByMariaDB = version >= '8' && "01" <= variant && variant <= "80"
	return c
}

// shuffleStandardUUID changes all bits but those of the version and the variant.
func (m *uniqueMask) shuffleStandardUUID(text []byte) {
	alphabetAt := func(i int) string {
		switch i {
		case versionDigit:
			return string(text[i])
		case variantDigit:
			return standardVariants
		}
		return hexDigits
	}
	digits := make([]digit, len(text))
	for i, b := range text {
		digits[i] = digit{strings.IndexByte(alphabetAt(i), b), len(alphabetAt(i))}
	}
	m.shuffle(append([]byte("uuid "), text[versionDigit]), digits)
	for i, d := range digits {
		text[i] = alphabetAt(i)[d.value]
	}
}
