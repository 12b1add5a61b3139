package xlsxfile

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"strconv"
	"unicode/utf16"
)

// maxStringBytes limits the memory of the shared strings.
const maxStringBytes = 256 << 20

// sharedStrings are the texts that cells refer to by number.
type sharedStrings struct {
	data []byte
	ends []int32
}

func (s *sharedStrings) at(number []byte) ([]byte, bool) {
	i, err := strconv.Atoi(string(number))
	switch {
	case err != nil || i < 0 || i >= len(s.ends):
		return nil, false
	case i == 0:
		return s.data[:s.ends[0]], true
	}
	return s.data[s.ends[i-1]:s.ends[i]], true
}

func (w *Workbook) readStrings(part string) error {
	t, err := w.tokensOf(part)
	for s := &w.strings; err == nil; {
		var token xml.Token
		token, err = t.next()
		if start, ok := token.(xml.StartElement); ok && start.Name.Local == "si" {
			s.data, err = t.appendText(s.data, false)
			if s.ends = append(s.ends, int32(len(s.data))); len(s.data)+4*len(s.ends) > maxStringBytes {
				return fmt.Errorf("the different texts of the workbook have more than %d MiB", maxStringBytes>>20)
			}
		}
	}
	if err == io.EOF {
		return nil
	}
	return fmt.Errorf("part %q: %w", part, err)
}

// unescape replaces the escapes of characters that XML lacks, such as _x000D_.
func unescape(text []byte) []byte {
	if !bytes.Contains(text, []byte("_x")) {
		return text
	}
	const size = len("_x000D_")
	var out []byte
	for len(text) > 0 {
		var units []uint16
		for len(text) >= size && text[0] == '_' && text[1] == 'x' && text[size-1] == '_' {
			unit, err := strconv.ParseUint(string(text[2:size-1]), 16, 16)
			if err != nil {
				break
			}
			units, text = append(units, uint16(unit)), text[size:]
		}
		if out = append(out, string(utf16.Decode(units))...); units == nil {
			out, text = append(out, text[0]), text[1:]
		}
	}
	return out
}
