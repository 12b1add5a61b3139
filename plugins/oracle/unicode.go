package oracle

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/sijms/go-ora/v2/converters"
)

// These types replace the driver's converters for Unicode. Those make a list of runes of each
// text, which takes many times its size.

type utf8Converter struct{ converters.IStringConverter }

// Encode returns nil for an empty text, as the driver expects.
func (utf8Converter) Encode(text string) []byte { return append([]byte(nil), text...) }

type utf16Converter struct{ converters.IStringConverter }

// Encode returns nil for an empty text, as the driver expects.
func (utf16Converter) Encode(text string) []byte {
	if text == "" {
		return nil
	}
	data := make([]byte, 0, 2*utf8.RuneCountInString(text))
	for _, r := range text {
		if utf16.RuneLen(r) == 2 {
			high, low := utf16.EncodeRune(r)
			data, r = binary.BigEndian.AppendUint16(data, uint16(high)), low
		}
		data = binary.BigEndian.AppendUint16(data, uint16(r))
	}
	return data
}

// Decode makes U+FFFD of a surrogate without its partner.
func (c utf16Converter) Decode(data []byte) string {
	if len(data)%2 != 0 {
		return c.IStringConverter.Decode(data)
	}
	var text strings.Builder
	text.Grow(len(data) / 2)
	for ; len(data) > 0; data = data[2:] {
		r := rune(binary.BigEndian.Uint16(data))
		if utf16.IsSurrogate(r) && len(data) >= 4 {
			if r = utf16.DecodeRune(r, rune(binary.BigEndian.Uint16(data[2:]))); r != utf8.RuneError {
				data = data[2:]
			}
		}
		text.WriteRune(r)
	}
	return text.String()
}
