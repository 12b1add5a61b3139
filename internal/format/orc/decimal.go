package orc

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"strconv"
)

// Decimals are numbers of 128 bits without their point. They are kept as two halves: the lower
// 64 bits as int64 or uint64, and the upper 64 bits as int64, which has the sign.

// ten19 is the largest power of ten within 64 bits.
const ten19 = 10_000_000_000_000_000_000

// powers has the powers of ten up to 10^38 as upper and lower half.
var powers = func() (p [MaxPrecision + 1][2]uint64) {
	p[0] = [2]uint64{0, 1}
	for i := 1; i < len(p); i++ {
		over, low := bits.Mul64(p[i-1][1], 10)
		p[i] = [2]uint64{p[i-1][0]*10 + over, low}
	}
	return p
}()

// magnitude returns the number without its sign.
func magnitude(low uint64, high int64) (uint64, uint64) {
	if high >= 0 {
		return uint64(high), low
	}
	low, borrow := bits.Sub64(0, low, 0)
	return -uint64(high) - borrow, low
}

// fitsDigits says that the number has at most so many digits.
func fitsDigits(low uint64, high int64, digits int) bool {
	upper, lower := magnitude(low, high)
	limit := powers[digits]
	return upper < limit[0] || upper == limit[0] && lower < limit[1]
}

// AppendDecimal appends the number as text, with exactly scale digits after the point.
func AppendDecimal(to []byte, low, high int64, scale int) []byte {
	if high < 0 {
		to = append(to, '-')
	}
	upper, lower := magnitude(uint64(low), high)
	if upper == 0 && lower < 1e16 && uint(scale) < 16 {
		return appendSmallDecimal(to, lower, scale)
	}
	var room [44]byte
	digits := room[:0]
	if upper == 0 {
		digits = strconv.AppendUint(digits, lower, 10)
	} else {
		// upper is less than 2^63 and therefore less than 10^19.
		first, last := bits.Div64(upper, lower, ten19)
		digits = strconv.AppendUint(digits, first, 10)
		digits = appendPadded(digits, last)
	}
	whole := len(digits) - scale
	if whole <= 0 {
		to = append(to, '0')
	} else {
		to = append(to, digits[:whole]...)
		digits = digits[whole:]
	}
	if scale == 0 {
		return to
	}
	to = append(to, '.')
	for ; whole < 0; whole++ {
		to = append(to, '0')
	}
	return append(to, digits...)
}

// appendSmallDecimal is AppendDecimal for up to 16 digits without a sign.
func appendSmallDecimal(to []byte, x uint64, scale int) []byte {
	const zeros = 0x3030303030303030
	first, last := eightDigits(x/1e8), eightDigits(x%1e8)
	start := bits.TrailingZeros64(first) / 8
	if first == 0 {
		start += bits.TrailingZeros64(last) / 8
	}
	var digits [16]byte
	binary.LittleEndian.PutUint64(digits[:], first|zeros)
	binary.LittleEndian.PutUint64(digits[8:], last|zeros)
	point := len(digits) - scale
	if to = append(to, digits[min(start, point-1):point]...); scale == 0 {
		return to
	}
	return append(append(to, '.'), digits[point:]...)
}

// eightDigits returns the digits of a number below 10^8, with the first one in the lowest byte. It divides
// all parts of the word at once: by 10,000, then by 100, then by 10.
func eightDigits(x uint64) uint64 {
	x = x/1e4 | x%1e4<<32
	hundreds := x * 10486 >> 20 & 0x7f_0000007f
	x = hundreds | (x-100*hundreds)<<16
	tens := x * 103 >> 10 & 0x000f_000f_000f_000f
	return tens | (x-10*tens)<<8
}

// appendShortDecimal is AppendDecimal without zeros at the end, as Hive writes decimals.
func appendShortDecimal(to []byte, low, high int64, scale int) []byte {
	to = AppendDecimal(to, low, high, scale)
	if scale == 0 {
		return to
	}
	return bytes.TrimSuffix(bytes.TrimRight(to, "0"), []byte{'.'})
}

// appendPadded appends 19 digits.
func appendPadded(to []byte, v uint64) []byte {
	var room [19]byte
	for i := len(room) - 1; i >= 0; i-- {
		room[i] = byte('0' + v%10)
		v /= 10
	}
	return append(to, room[:]...)
}

// ParseDecimal parses a number such as -12.50 and returns its unscaled value for the given
// scale. ok is false if the text is invalid, would lose digits, or has more than 38 digits.
func ParseDecimal(text []byte, scale int) (low, high int64, ok bool) {
	at := 0
	negative := len(text) > 0 && text[0] == '-'
	if negative || len(text) > 0 && text[0] == '+' {
		at = 1
	}
	var upper, lower uint64
	digits, behind, point := 0, 0, false
	for ; at < len(text); at++ {
		c := text[at]
		if c == '.' && !point {
			point = true
			continue
		}
		d := uint64(c - '0')
		if d > 9 {
			return 0, 0, false
		}
		digits++
		if point {
			if behind == scale {
				if d != 0 {
					return 0, 0, false
				}
				continue
			}
			behind++
		}
		if upper == 0 && lower < ten19/10 {
			lower = lower*10 + d
		} else if upper, lower, ok = timesTen(upper, lower, d); !ok {
			return 0, 0, false
		}
	}
	if digits == 0 {
		return 0, 0, false
	}
	upper, lower, ok = timesPower(upper, lower, scale-behind)
	if !ok {
		return 0, 0, false
	}
	if negative {
		var borrow uint64
		lower, borrow = bits.Sub64(0, lower, 0)
		upper = -upper - borrow
	}
	return int64(lower), int64(upper), true
}

func timesTen(upper, lower, plus uint64) (uint64, uint64, bool) {
	if upper >= powers[MaxPrecision-1][0] && (upper > powers[MaxPrecision-1][0] || lower >= powers[MaxPrecision-1][1]) {
		return 0, 0, false
	}
	over, low := bits.Mul64(lower, 10)
	low, carry := bits.Add64(low, plus, 0)
	return upper*10 + over + carry, low, true
}

// timesPower multiplies a number without a sign by 10^n, n at least 0.
func timesPower(upper, lower uint64, n int) (uint64, uint64, bool) {
	if upper == 0 && lower == 0 {
		return 0, 0, true
	}
	if n > MaxPrecision {
		return 0, 0, false
	}
	if n <= 19 && upper == 0 {
		upper, lower = bits.Mul64(lower, powers[n][1])
		limit := powers[MaxPrecision]
		return upper, lower, upper < limit[0] || upper == limit[0] && lower < limit[1]
	}
	for ok := true; n > 0; n-- {
		if upper, lower, ok = timesTen(upper, lower, 0); !ok {
			return 0, 0, false
		}
	}
	return upper, lower, true
}

// rescale brings a number with from digits after the point to one with to digits. It is not ok if
// digits other than 0 would be lost, or if the number gets more than 38 digits.
func rescale(low uint64, high int64, from, to int) (uint64, int64, bool) {
	upper, lower := magnitude(low, high)
	ok := true
	if from <= to {
		upper, lower, ok = timesPower(upper, lower, to-from)
	}
	for ; from > to && ok && upper|lower != 0; from-- {
		q, r := upper/10, upper%10
		lower, r = bits.Div64(r, lower, 10)
		upper, ok = q, r == 0
	}
	if high < 0 {
		var borrow uint64
		lower, borrow = bits.Sub64(0, lower, 0)
		upper = -upper - borrow
	}
	return lower, int64(upper), ok
}
