package sqlfront

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
)

// firstByte is the character that stands for the byte 0 in a stored text.
const firstByte = 0x10FF00

// Bytes returns a text that a server sends as these bytes, whatever its character set is. PostgreSQL
// itself stores only valid UTF-8.
func Bytes(data string) string {
	var text strings.Builder
	for _, b := range []byte(data) {
		text.WriteRune(firstByte + rune(b))
	}
	return text.String()
}

// Encode returns a stored text in a character set.
func Encode(charset encoding.Encoding, text []byte) ([]byte, error) {
	if !bytes.HasPrefix(text, []byte(string(rune(firstByte)))[:2]) {
		return encoding.ReplaceUnsupported(charset.NewEncoder()).Bytes(text)
	}
	data := make([]byte, 0, len(text)/utf8.UTFMax)
	for _, r := range string(text) {
		data = append(data, byte(r-firstByte))
	}
	return data, nil
}
