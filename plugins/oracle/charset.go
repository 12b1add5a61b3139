package oracle

import (
	"bytes"
	"slices"
	"strings"
	"sync"
	"unicode/utf16"
	"unicode/utf8"

	ora "github.com/sijms/go-ora/v2"
	"github.com/sijms/go-ora/v2/converters"
	"golang.org/x/text/encoding/simplifiedchinese"
)

// Oracle's numbers of character sets. The one that Oracle calls UTF8 is CESU-8.
const (
	gb18030   = 854
	cesu8     = 871
	al32utf8  = 873
	al16utf16 = 2000
)

// isUnicode says that U+FFFD is an ordinary character of the set. In all others it marks unknown bytes.
func isUnicode(charset int) bool {
	return charset == gb18030 || charset >= 870 && charset <= al32utf8 || charset >= al16utf16
}

// converterCache has the converters by the number of their character set; some take megabytes.
var converterCache sync.Map

// converterOf returns nil for a character set that neither weft nor the driver knows.
func converterOf(charset int) converters.IStringConverter {
	c, ok := converterCache.Load(charset)
	if !ok {
		c, _ = converterCache.LoadOrStore(charset, newConverter(charset))
	}
	known, _ := c.(converters.IStringConverter)
	return known
}

func newConverter(charset int) converters.IStringConverter {
	c := converters.NewStringConverter(charset)
	switch {
	case charset == gb18030:
		return gb18030Converter{}
	case charset == al32utf8:
		return utf8Converter{c}
	case charset == al16utf16:
		return utf16Converter{c}
	case charset == cesu8:
		return cesu8Converter{c}
	case c == nil || isUnicode(charset):
		return c
	}
	*replacementOf(c) = utf8.RuneError // the driver's is a plain question mark
	if converters.MaxBytePerChar(charset) > 1 {
		return multibyteConverter{c}
	}
	return c
}

// loginConverter serves until the login has told the character set. Without it the driver refuses
// the sets that it does not know.
type loginConverter struct {
	converters.IStringConverter
	driver *ora.Connection
}

// Decode reads the text of an error.
func (c loginConverter) Decode(data []byte) string {
	if own := converterOf(charsetsOf(c.driver).database); own != nil {
		return own.Decode(data)
	}
	return string(data)
}

type multibyteConverter struct{ converters.IStringConverter }

// Decode drops half a character at the end, as Oracle's clients do. The driver returns the bytes
// of the whole text then.
func (c multibyteConverter) Decode(data []byte) string {
	text := c.IStringConverter.Decode(data)
	if text == string(data) && slices.ContainsFunc(data, func(b byte) bool { return b >= utf8.RuneSelf }) {
		return c.Decode(data[:len(data)-1])
	}
	return text
}

// cesu8Converter handles characters above U+FFFF, which are two surrogates of three bytes each.
type cesu8Converter struct{ converters.IStringConverter }

// Encode returns nil for an empty text, as the driver expects.
func (cesu8Converter) Encode(text string) (data []byte) {
	for _, r := range text {
		if utf16.RuneLen(r) == 1 {
			data = utf8.AppendRune(data, r)
			continue
		}
		for _, half := range utf16.AppendRune(nil, r) {
			data = append(data, 0xED, 0x80|byte(half>>6&0x3F), 0x80|byte(half&0x3F))
		}
	}
	return data
}

// Decode leaves a surrogate without its partner, which makes the row dirty.
func (cesu8Converter) Decode(data []byte) string {
	unit := func(b []byte) rune { return rune(b[0]&0xF)<<12 | rune(b[1]&0x3F)<<6 | rune(b[2]&0x3F) }
	var text strings.Builder
	text.Grow(len(data))
	for i := 0; i < len(data); i++ {
		if data[i] == 0xED && i+6 <= len(data) && data[i+3] == 0xED {
			if r := utf16.DecodeRune(unit(data[i:]), unit(data[i+3:])); r != utf8.RuneError {
				text.WriteRune(r)
				i += 5
				continue
			}
		}
		text.WriteByte(data[i])
	}
	return text.String()
}

type gb18030Converter struct{}

// GetLangID implements converters.IStringConverter.
func (gb18030Converter) GetLangID() int { return gb18030 }

// Clone implements converters.IStringConverter.
func (c gb18030Converter) Clone() converters.IStringConverter { return c }

// Encode returns nil for an empty text, as the driver expects.
func (gb18030Converter) Encode(text string) []byte {
	data, _ := simplifiedchinese.GB18030.NewEncoder().String(text) // the set has every character
	return append([]byte(nil), data...)
}

// Decode makes invalid UTF-8 of unknown bytes and of user-defined characters, so that the row is dirty.
func (c gb18030Converter) Decode(data []byte) string {
	text, _ := simplifiedchinese.GB18030.NewDecoder().Bytes(data) // it writes U+FFFD instead
	if bytes.ContainsRune(text, utf8.RuneError) && !bytes.Equal(c.Encode(string(text)), data) {
		return strings.ReplaceAll(string(text), string(utf8.RuneError), "\xff")
	}
	return string(text)
}
