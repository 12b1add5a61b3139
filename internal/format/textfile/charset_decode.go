package textfile

import (
	"bytes"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

// Decode returns a single value of the character set in UTF-8. The result may be text itself.
// ok is false if text has bytes that are not characters.
func (c Charset) Decode(text []byte) (decoded []byte, ok bool) {
	if c.encoding == nil {
		return text, plugins.ValidUTF8(text)
	}
	decoded, err := c.encoding.NewDecoder().Bytes(text)
	return decoded, err == nil && !bytes.ContainsRune(decoded, utf8.RuneError)
}
