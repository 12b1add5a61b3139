package expr

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"slices"
	"strconv"
)

// Batches hold decimals as text, so these conversions are most of the cost of computing with them.
// The usual sizes are converted eight digits at a time, without branches that depend on the length.

const zeroDigits = '0' * lowBits

// eightDigits returns the number in the last n bytes of a word of text, with n from 0 to 8.
func eightDigits(word uint64, n int) (x int64, ok bool) {
	word = (word ^ zeroDigits) &^ (^uint64(0) >> (8 * uint(n)))
	ok = (word|(word+(0x80-10)*lowBits))&highBits == 0
	word = (word*10 + word>>8) & 0x00ff00ff00ff00ff
	word = (word*100 + word>>16) & 0x0000ffff0000ffff
	return int64(uint32(word*10_000 + word>>32)), ok
}

// parseScaled reads data[start:end] if it has up to 16 whole digits and exactly scale digits after
// the point. It gives up at the start of data, because it looks at the bytes before the text.
func parseScaled(data []byte, start, end, scale int) (x int64, ok bool) {
	point := end - scale - count(scale > 0)
	if start < 8 || point <= start || scale > 8 || scale > 0 && data[point] != '.' {
		return 0, false
	}
	minus := count(data[start] == '-')
	size := point - start - minus
	if size < 1 || size > min(16, smallDigits-scale) {
		return 0, false
	}
	whole, wholeOK := eightDigits(binary.LittleEndian.Uint64(data[point-8:]), min(size, 8))
	if size > 8 {
		high, highOK := eightDigits(binary.LittleEndian.Uint64(data[point-16:]), size-8)
		whole, wholeOK = high*1e8+whole, wholeOK && highOK
	}
	fraction, fractionOK := eightDigits(binary.LittleEndian.Uint64(data[end-8:]), scale)
	return (whole*powers[scale] + fraction) * int64(1-2*minus), wholeOK && fractionOK
}

// digitWord returns the eight digits of a number below 10^8, the first in the lowest byte.
func digitWord(x uint64) uint64 {
	x = x/10_000 | x%10_000<<32
	hundreds := x * 10_486 >> 20 & 0x0000007f0000007f
	x = hundreds | (x-100*hundreds)<<16
	tens := x * 103 >> 10 & 0x000f000f000f000f
	return tens | (x-10*tens)<<8
}

// appendShort appends the text of a number of at most 16 digits with a scale below 8.
func (d decimal) appendShort(dst []byte) []byte {
	dst = slices.Grow(dst, 32)
	room, scale, x := dst[len(dst):len(dst)+32], uint(d.scale), magnitude(d.small)
	room[0] = '-'
	at, droppable := uint(count(d.small < 0)), 7-scale
	if x >= 1e8 {
		word := digitWord(x / 1e8)
		zeros := uint(bits.TrailingZeros64(word)) / 8
		binary.LittleEndian.PutUint64(room[at:], (word|zeroDigits)>>(8*zeros))
		at, droppable, x = at+8-zeros, 0, x%1e8
	}
	word := digitWord(x)
	zeros := min(uint(bits.TrailingZeros64(word))/8, droppable)
	word |= zeroDigits
	binary.LittleEndian.PutUint64(room[at:], word>>(8*zeros))
	point := at + 8 - zeros - scale
	room[point] = '.'
	binary.LittleEndian.PutUint64(room[point+1:], word>>(64-8*scale))
	return dst[:len(dst)+int(point+scale)+count(scale > 0)]
}

// parseDecimal reads [+-]digits[.digits][e[+-]digits].
func parseDecimal(text []byte) (d decimal, ok bool) {
	digits := text
	if len(digits) > 0 && digits[0] == '-' {
		digits = digits[1:]
	}
	if len(digits) > smallDigits+1 {
		return parseLongDecimal(text)
	}
	var x int64
	point := -1
	for k, b := range digits {
		switch {
		case isDigit(b):
			x = x*10 + int64(b-'0')
		case b == '.' && point < 0 && len(digits) > 1:
			point = k
		default:
			return parseLongDecimal(text)
		}
	}
	if point >= 0 {
		d.scale = int32(len(digits) - 1 - point)
	} else if len(digits) > smallDigits {
		return parseLongDecimal(text)
	}
	if d.small = x; len(digits) < len(text) {
		d.small = -x
	}
	return d, len(digits) > 0
}

func parseLongDecimal(text []byte) (d decimal, ok bool) {
	if len(text) > 2*maxDigits {
		return d, false
	}
	exponent := 0
	if e := bytes.IndexAny(text, "eE"); e >= 0 {
		var err error
		if exponent, err = strconv.Atoi(string(text[e+1:])); err != nil || exponent < -maxDigits || exponent > maxDigits {
			return d, false
		}
		text = text[:e]
	}
	negative := len(text) > 0 && text[0] == '-'
	if negative || len(text) > 0 && text[0] == '+' {
		text = text[1:]
	}
	whole, fraction, _ := bytes.Cut(text, []byte{'.'})
	// The digits are read in groups that fit small.
	var group, count int64
	for _, part := range [...][]byte{whole, fraction} {
		for _, b := range part {
			if !isDigit(b) {
				return d, false
			}
			if group, count = group*10+int64(b-'0'), count+1; count == smallDigits {
				d, group, count = d.multiply(decimal{small: powers[count]}).add(decimal{small: group}), 0, 0
			}
		}
	}
	if d = d.multiply(decimal{small: powers[count]}).add(decimal{small: group}); negative {
		d = d.negate()
	}
	if d.scale = int32(len(fraction) - exponent); d.scale < 0 {
		d = d.extend(0)
	}
	return d, len(whole)+len(fraction) > 0 && d.scale <= maxDigits && d.within(maxDigits)
}

// append appends the plain text, with exactly scale digits after the point.
func (d decimal) append(dst []byte) []byte {
	if d.large != nil || d.scale > smallDigits {
		return d.appendLong(dst)
	}
	if magnitude(d.small) < 1e16 && d.scale < 8 {
		return d.appendShort(dst)
	}
	var room [24]byte
	at, x := len(room), magnitude(d.small)
	for range d.scale {
		at--
		room[at], x = byte('0'+x%10), x/10
	}
	if d.scale > 0 {
		at--
		room[at] = '.'
	}
	for more := true; more; more = x > 0 {
		at--
		room[at], x = byte('0'+x%10), x/10
	}
	if d.small < 0 {
		at--
		room[at] = '-'
	}
	return append(dst, room[at:]...)
}

func (d decimal) appendLong(dst []byte) []byte {
	first := len(dst)
	if d.sign() < 0 {
		first++
	}
	dst = d.whole().Append(dst, 10)
	if d.scale == 0 {
		return dst
	}
	if missing := int(d.scale) + 1 - (len(dst) - first); missing > 0 {
		dst = slices.Insert(dst, first, bytes.Repeat([]byte{'0'}, missing)...)
	}
	return slices.Insert(dst, len(dst)-int(d.scale), '.')
}
