package plugins

import (
	"bytes"
	"strconv"
)

// decimal is a decimal number parsed: slices of the text it was read
// from, without sign, without zeros in front.
type decimal struct {
	negative bool
	whole    []byte // digits before the point, without leading zeros; may be empty
	fraction []byte // digits after the point, trailing zeros included
}

// splitDecimal parses [+-]digits[.digits][e[+-]digits]. It needs at least one digit before
// or after the point. It does no arithmetic, so numbers of any length are exact. The result
// points into text, or into room if there is an exponent.
func splitDecimal(text []byte, room *[]byte) (d decimal, ok bool) {
	if len(text) > 0 && (text[0] == '-' || text[0] == '+') {
		d.negative = text[0] == '-'
		text = text[1:]
	}
	point := len(text)
	for i, c := range text {
		switch {
		case c >= '0' && c <= '9':
		case c == '.' && point == len(text):
			point = i
		case c == 'e' || c == 'E':
			number, ok := splitDecimal(text[:i], nil)
			number.negative = d.negative
			return number.shifted(text[i+1:], room, ok)
		default:
			return decimal{}, false
		}
	}
	if point < len(text) {
		d.fraction = text[point+1:]
	}
	d.whole = text[:point]
	if len(d.whole)+len(d.fraction) == 0 {
		return decimal{}, false
	}
	for len(d.whole) > 0 && d.whole[0] == '0' {
		d.whole = d.whole[1:]
	}
	return d, true
}

// maxExponent keeps a short text from expanding to very many digits. Doubles need up to 308.
const maxExponent = 400

// shifted moves the decimal point by an exponent, and stores the digits in room. Java and
// Hive's text files write ten million as 1.0E7. The argument ok says whether d is valid.
func (d decimal) shifted(exponent []byte, room *[]byte, ok bool) (decimal, bool) {
	n, err := strconv.Atoi(string(exponent))
	if !ok || err != nil || n < -maxExponent || n > maxExponent {
		return decimal{}, false
	}
	before := max(-n-len(d.whole), 0)
	point := before + len(d.whole) + n
	digits := append(append(zeros((*room)[:0], before), d.whole...), d.fraction...)
	*room = zeros(digits, point-len(digits))
	d.whole, d.fraction = bytes.TrimLeft((*room)[:point], "0"), (*room)[point:]
	return d, true
}

func zeros(dst []byte, n int) []byte {
	for ; n > 0; n-- {
		dst = append(dst, '0')
	}
	return dst
}

// significant returns the fraction without trailing zeros.
func (d decimal) significant() []byte {
	f := d.fraction
	for len(f) > 0 && f[len(f)-1] == '0' {
		f = f[:len(f)-1]
	}
	return f
}

// isZero reports whether the number is 0, so that a sign means nothing.
func (d decimal) isZero() bool { return len(d.whole) == 0 && len(d.significant()) == 0 }

// append appends the canonical text with exactly scale digits after the point. The caller
// has checked that only zeros are dropped.
func (d decimal) append(dst []byte, scale int) []byte {
	if d.negative && !d.isZero() {
		dst = append(dst, '-')
	}
	if len(d.whole) == 0 {
		dst = append(dst, '0')
	}
	dst = append(dst, d.whole...)
	if scale <= 0 {
		return dst
	}
	dst = append(append(dst, '.'), d.fraction[:min(scale, len(d.fraction))]...)
	for n := len(d.fraction); n < scale; n++ {
		dst = append(dst, '0')
	}
	return dst
}
