package readback

import (
	"bytes"
	"strconv"
)

// HasLongNumber reports whether a JSON text has a number that is neither an integer of 64 bits nor the text of a double.
func HasLongNumber(text []byte) bool {
	isInString := false
	for i := 0; i < len(text); i++ {
		switch char := text[i]; {
		case char == '\\':
			i++
		case char == '"':
			isInString = !isInString
		case !isInString && (char == '-' || '0' <= char && char <= '9'):
			start := i
			for i+1 < len(text) && isNumeral(text[i+1]) {
				i++
			}
			if losesDigits(text[start : i+1]) {
				return true
			}
		}
	}
	return false
}

func losesDigits(number []byte) bool {
	if len(number) <= doubleDigits && !bytes.ContainsAny(number, "eE") || isInteger64(number) {
		return false
	}
	x, err := strconv.ParseFloat(string(number), 64)
	if err != nil { // the server refuses it
		return false
	}
	var shortest, kept, given [32]byte
	return !bytes.Equal(appendCanonicalNumber(given[:0], number), appendCanonicalNumber(kept[:0], strconv.AppendFloat(shortest[:0], x, 'e', -1, 64)))
}
