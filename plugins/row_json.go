package plugins

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"unicode/utf8"
)

// MaxRawValueBytes limits the size of one value in RawOf, before JSON escaping. It keeps
// dirty rows readable.
const MaxRawValueBytes = 4096

// RawOf renders row i of the vectors, which are of the columns given, as a JSON
// object of texts in their order: canonical text (AppendText), NULL as null.
// Bad UTF-8 is replaced, as encoding/json does; a value beyond
// MaxRawValueBytes is cut and says so.
func RawOf(columns []Column, vectors []Vector, i int) string {
	dst := append(make([]byte, 0, 256), '{')
	for c := range vectors {
		if c > 0 {
			dst = append(dst, ',')
		}
		dst = append(appendJSONText(dst, columns[c].Name), ':')
		if v := &vectors[c]; v.IsNull(i) {
			dst = append(dst, "null"...)
		} else {
			text := rawText(v, i, columns[c].Scale)
			if columns[c].Tagged {
				text = bytes.TrimPrefix(text, []byte("'"))
			}
			dst = appendJSONText(dst, CutRaw(string(text[:min(len(text), MaxRawValueBytes+1)])))
		}
	}
	return string(append(dst, '}'))
}

// rawText returns the text of a value, including any digits beyond scale.
func rawText(v *Vector, i, scale int) []byte {
	if !v.Text && isFractional(v.Kind) {
		scale = textScale(v.Ints[i], scale)
	}
	return textOf(v, i, scale)
}

// textOf is AppendText, but does not copy a string, which may be huge.
func textOf(v *Vector, i, scale int) []byte {
	if v.Kind == KindString || v.Kind == KindJSON {
		return v.Bytes(i)
	}
	return AppendText(nil, v, i, scale)
}

// appendJSONText appends a JSON string. A byte that is no UTF-8 becomes the escape \ufffd, where encoding/json would write that
// character itself. So a reader can tell the two apart. Targets hold lists in this form, so it must stay.
func appendJSONText(dst []byte, s string) []byte {
	dst = append(dst, '"')
	from := 0
	for at, r := range s {
		if r == utf8.RuneError && !strings.HasPrefix(s[at:], "\uFFFD") {
			dst, from = append(appendEscaped(dst, s[from:at]), `\ufffd`...), at+1
		}
	}
	return append(appendEscaped(dst, s[from:]), '"')
}

// appendEscaped appends a JSON string without its quotes.
func appendEscaped(dst []byte, s string) []byte {
	text := bytes.NewBuffer(dst)
	encoder := json.NewEncoder(text)
	encoder.SetEscapeHTML(false) // people read it
	_ = encoder.Encode(s)        // a string always has a JSON form
	return slices.Delete(bytes.TrimSuffix(text.Bytes(), []byte("\"\n")), len(dst), len(dst)+1)
}

// CutRaw shortens a text to MaxRawValueBytes and says so.
func CutRaw(s string) string {
	if len(s) <= MaxRawValueBytes {
		return s
	}
	return strings.ToValidUTF8(s[:MaxRawValueBytes], "") + "… (cut)"
}
