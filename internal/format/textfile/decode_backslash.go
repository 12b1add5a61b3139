package textfile

import (
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// unescape adds buf[from:escape] to the scratch buffer, and then the meaning of the escape sequence
// at escape. It returns where the sequence ends. At least one byte must follow the backslash.
func (d *Decoder) unescape(from, escape int) (end int) {
	d.scratch = append(d.scratch, d.buf[from:escape]...)
	rest := d.buf[escape+1 : d.end]
	names, meanings := "0bnrtZ", "\x00\b\n\r\t\x1a" // of MySQL's LOAD DATA
	if d.format.JavaEscapes {
		if r, size := numberedRune(rest); size > 0 {
			d.scratch = utf8.AppendRune(d.scratch, r)
			return escape + 1 + size
		}
		names, meanings = "abefnrtv", "\a\b\x1b\f\n\r\t\v"
	}
	b := rest[0]
	if at := strings.IndexByte(names, b); at >= 0 {
		b = meanings[at]
	}
	d.scratch = append(d.scratch, b)
	return escape + 2
}

// numberedRune reads a character that is given by its number, after the backslash: 101, o101, d065,
// x41, u0041, or a pair of surrogates. size is 0 if p begins with none of them.
func numberedRune(p []byte) (r rune, size int) {
	r, size = numberedUnit(p)
	if utf16.IsSurrogate(r) && size+1 < len(p) && p[size] == '\\' {
		if low, n := numberedUnit(p[size+1:]); utf16.IsSurrogate(low) {
			return utf16.DecodeRune(r, low), size + 1 + n
		}
	}
	return r, size
}

// numberedUnit is numberedRune for one unit of UTF-16.
func numberedUnit(p []byte) (r rune, size int) {
	from, digits, base := 1, 3, 8
	switch p[0] {
	case 'u', 'U':
		digits, base = 4, 16
	case 'x', 'X':
		digits, base = 2, 16
	case 'd', 'D':
		base = 10
	case 'o', 'O':
	case '0', '1', '2', '3', '4', '5', '6', '7':
		from = 0
	default:
		return 0, 0
	}
	if size = from + digits; size > len(p) {
		return 0, 0
	}
	n, err := strconv.ParseUint(string(p[from:size]), base, 16)
	if err != nil {
		return 0, 0
	}
	return rune(n), size
}
