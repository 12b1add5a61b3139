package numeric

import (
	"math"
	"math/bits"
)

// This file reads numbers such as -44.456603812748966 with one division. That is several times faster than
// strconv, which reads all other forms.

// maxDigits fit into a uint64.
const maxDigits = 19

var powersOfTen = func() (powers [maxDigits + 1]uint64) {
	powers[0] = 1
	for i := 1; i < len(powers); i++ {
		powers[i] = 10 * powers[i-1]
	}
	return powers
}()

// reciprocals has (2^128-1)/d - 2^64 for each power of ten d, shifted so that its highest bit is set.
var reciprocals = func() (list [maxDigits + 1]uint64) {
	for i, power := range powersOfTen {
		divisor := power << bits.LeadingZeros64(power)
		list[i], _ = bits.Div64(^divisor, math.MaxUint64, divisor)
	}
	return list
}()

// divide is bits.Div64 for a divisor with a known reciprocal, by the method of Möller and Granlund. The instruction for that
// division is slow on older processors.
func divide(high, low, divisor, reciprocal uint64) (quotient, remainder uint64) {
	quotient, fraction := bits.Mul64(reciprocal, high)
	fraction, carry := bits.Add64(fraction, low, 0)
	quotient += high + carry + 1
	remainder = low - quotient*divisor
	_, isTooLarge := bits.Sub64(fraction, remainder, 0) // a branch would be mispredicted
	quotient -= isTooLarge
	remainder += divisor & -isTooLarge
	if remainder >= divisor {
		return quotient + 1, remainder - divisor
	}
	return quotient, remainder
}

// Plain is digits/10^scale.
type Plain struct {
	digits     uint64
	scale      int
	isNegative bool
}

// ParsePlain takes a minus, and at most 19 digits with a point between two of them.
func ParsePlain(text []byte) (n Plain, ok bool) {
	if n.isNegative = len(text) > 0 && text[0] == '-'; n.isNegative {
		text = text[1:]
	}
	count := len(text)
	for i, c := range text {
		switch {
		case c-'0' <= 9:
			n.digits = n.digits*10 + uint64(c-'0')
		case c == '.' && n.scale == 0 && i > 0 && i < len(text)-1:
			n.scale = len(text) - 1 - i
			count--
		default:
			return n, false
		}
	}
	return n, count > 0 && count <= maxDigits
}

// nearest returns the nearest double as mantissa·2^exponent. digits must not be 0.
func (n Plain) nearest() (mantissa uint64, exponent int) {
	up, down := bits.LeadingZeros64(n.digits), bits.LeadingZeros64(powersOfTen[n.scale])
	dividend, divisor := n.digits<<up, powersOfTen[n.scale]<<down
	quotient, remainder := divide(dividend>>1, dividend<<63, divisor, reciprocals[n.scale]) // it has 63 or 64 bits
	extra := bits.Len64(quotient) - 53
	mantissa = quotient >> extra
	rest, half := quotient&(1<<extra-1), uint64(1)<<(extra-1)
	tieGoesUp := min(remainder, 1) | mantissa&1
	mantissa += (rest + half - 1 + tieGoesUp) >> extra
	return mantissa, extra - 63 - up + down
}

// Float returns what strconv.ParseFloat returns.
func (n Plain) Float() (x float64) {
	if n.digits != 0 {
		const bias, mantissaBits = 1023, 52
		mantissa, exponent := n.nearest()
		x = math.Float64frombits(uint64(exponent+bias+mantissaBits-1)<<mantissaBits + mantissa) // its first bit raises the exponent
	}
	if n.isNegative {
		return -x
	}
	return x
}

// SurvivesAsDouble reports whether Float, printed with as many digits, is sure to give the same digits.
func (n Plain) SurvivesAsDouble() bool {
	if n.digits == 0 {
		return true
	}
	mantissa, exponent := n.nearest()
	if exponent >= 0 || exponent <= -64 {
		return false
	}
	shift := uint(-exponent)
	high, low := bits.Mul64(mantissa, powersOfTen[n.scale])
	whole, fraction := high<<(64-shift)|low>>shift, low<<(64-shift)
	const half = 1 << 63
	return whole == n.digits && fraction < half || whole+1 == n.digits && fraction > half && n.digits%10 != 0
}
