package sqlserver

import (
	"encoding/binary"
	"slices"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/transform"
)

const (
	codePageBig5 = 950
	codePageUTF8 = 65001
)

// encodings has the code pages of all collations but UTF-8.
var encodings = map[int]encoding.Encoding{
	437: charmap.CodePage437, 850: charmap.CodePage850, 874: charmap.Windows874,
	932: japanese.ShiftJIS, 936: simplifiedchinese.GBK, 949: korean.EUCKR, codePageBig5: traditionalchinese.Big5,
	1250: charmap.Windows1250, 1251: charmap.Windows1251, 1252: charmap.Windows1252, 1253: charmap.Windows1253, 1254: charmap.Windows1254,
	1255: charmap.Windows1255, 1256: charmap.Windows1256, 1257: charmap.Windows1257, 1258: charmap.Windows1258,
}

// codePage encodes the texts of char, varchar and text.
type codePage struct {
	number  int
	encoder *encoding.Encoder // nil for UTF-8 and for unknown pages
	buffer  []byte
}

func newCodePage(number int) *codePage {
	p := &codePage{number: number}
	if e := encodings[number]; e != nil {
		p.encoder = e.NewEncoder()
	}
	return p
}

// encode returns a text in the code page, valid until the next call. ok is false if the page
// lacks one of its characters.
func (p *codePage) encode(text []byte) (encoded []byte, ok bool) {
	if p.number == codePageUTF8 || isASCII(text) {
		return text, true
	}
	if p.encoder == nil {
		return nil, false
	}
	for p.buffer = p.buffer[:0]; ; {
		start := len(p.buffer)
		var n int
		var err error
		p.buffer, n, err = transform.Append(p.encoder, p.buffer, text)
		if p.number == codePageBig5 && !isPlainBig5(p.buffer[start:]) {
			return nil, false
		}
		if err == nil {
			return p.buffer, true
		}
		r, size := utf8.DecodeRune(text[n:])
		code, ok := privateCodes()[p.number][r]
		if !ok {
			return nil, false
		}
		p.buffer, text = binary.BigEndian.AppendUint16(p.buffer, code), text[n+size:]
	}
}

// isPlainBig5 says that a text has none of the extensions that Go's Big5 has and Windows lacks.
func isPlainBig5(text []byte) bool {
	for i := 0; i < len(text); i++ {
		if text[i] < utf8.RuneSelf {
			continue
		}
		if code := binary.BigEndian.Uint16(text[i:]); code < 0xa140 || code > 0xf9fe || code >= 0xc6a1 && code <= 0xc8fe {
			return false
		}
		i++
	}
	return true
}

func isASCII(text []byte) bool {
	for _, c := range text {
		if c >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// appendUTF16 appends a text as nvarchar holds it.
func appendUTF16(dst, text []byte) []byte {
	dst = slices.Grow(dst, 2*len(text))
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		if text = text[size:]; r > 0xffff {
			var high rune
			high, r = utf16.EncodeRune(r)
			dst = append(dst, byte(high), byte(high>>8))
		}
		dst = append(dst, byte(r), byte(r>>8))
	}
	return dst
}
