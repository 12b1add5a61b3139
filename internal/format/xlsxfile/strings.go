package xlsxfile

import (
	"bufio"
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf16"
)

// maxStringBytes limits the memory of the shared strings.
const maxStringBytes = 256 << 20

// ErrTooManyTexts is the error of a workbook whose shared strings would take more memory.
var ErrTooManyTexts = fmt.Errorf("the different texts of the workbook have more than %d MiB", maxStringBytes>>20)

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

// readStrings takes the memory of many texts in one step, because a growing buffer leaves several times its size behind.
func (w *Workbook) readStrings(part string, limitBytes int) error {
	const fewBytes = 1 << 20
	mostBytes, err := w.measureStrings(part, limitBytes)
	if err != nil {
		return err
	}
	s := &w.strings
	return w.eachString(part, func(text []byte) error {
		if len(s.data)+len(text)+endBytes*len(s.ends) > limitBytes {
			return ErrTooManyTexts
		}
		if len(s.data) > fewBytes && cap(s.data) < mostBytes {
			s.data = append(make([]byte, 0, mostBytes), s.data...)
		}
		s.data = append(s.data, text...)
		s.ends = append(s.ends, int32(len(s.data)))
		return nil
	})
}

// endBytes is the memory of an entry of sharedStrings.ends.
const endBytes = 4

// measureStrings returns how many bytes the texts have at most. It refuses those that are certainly above the limit. It only
// looks for the tags of texts, because parsing the XML takes many times as long.
func (w *Workbook) measureStrings(part string, limitBytes int) (mostBytes int, _ error) {
	if f := w.parts[strings.ToLower(part)]; f != nil && f.UncompressedSize64 <= uint64(limitBytes) {
		return int(f.UncompressedSize64), nil
	}
	content, err := w.open(part)
	if err != nil {
		return 0, err
	}
	input := bufio.NewReaderSize(content, maxTokenBytes)
	leastBytes, inGuide := 0, false
	for leastBytes <= limitBytes {
		piece, err := input.ReadSlice('<')
		if err != nil { // the parser reports each error but the end
			return min(mostBytes, limitBytes), nil
		}
		tag, text, _ := bytes.Cut(piece[:len(piece)-1], []byte(">"))
		name, _, _ := bytes.Cut(tag, []byte(" "))
		if bytes.HasPrefix(name, []byte("/")) {
			continue
		}
		switch string(name[bytes.IndexByte(name, ':')+1:]) {
		case "si":
			leastBytes, inGuide = leastBytes+endBytes, false
		case "rPh":
			inGuide = true
		case "t":
			if !inGuide {
				leastBytes, mostBytes = leastBytes+leastBytesOf(text), mostBytes+len(text)
			}
		}
	}
	return 0, ErrTooManyTexts
}

// leastBytesOf returns how short a text of XML can become when its escapes are replaced.
func leastBytesOf(text []byte) int {
	saved := len("#x10FFFF;")*bytes.Count(text, []byte("&")) + len("x000D_")*bytes.Count(text, []byte("_x")) + bytes.Count(text, []byte("\r"))
	return max(0, len(text)-saved)
}

// eachString calls use with each text, which is valid only during the call.
func (w *Workbook) eachString(part string, use func([]byte) error) error {
	var text []byte
	t, err := w.tokensOf(part)
	for err == nil {
		var token xml.Token
		token, err = t.next()
		if start, ok := token.(xml.StartElement); ok && start.Name.Local == "si" {
			text, err = t.appendText(text[:0], false)
			if err := use(text); err != nil {
				return err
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
