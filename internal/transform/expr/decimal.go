package expr

import (
	"bytes"
	"cmp"
	"math"
	"math/big"
	"math/bits"
	"strconv"
)

// maxDigits limits the digits of a decimal, and so the time of an operation.
const maxDigits = 1000

// decimal is a whole number divided by 10 to the power of scale, which is not negative. The whole
// number is in small if it fits, and else in large. Nobody changes a large number once it is set.
type decimal struct {
	small int64
	large *big.Int
	scale int32
}

var powers = [...]int64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18}

// smallDigits is the number of digits that always fit small.
const smallDigits = 18

func largePower(n int32) *big.Int {
	if n <= smallDigits {
		return big.NewInt(powers[n])
	}
	return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil)
}

func fromLarge(x *big.Int, scale int32) decimal {
	if x.IsInt64() {
		return decimal{small: x.Int64(), scale: scale}
	}
	return decimal{large: x, scale: scale}
}

func fromUnsigned(x uint64) decimal {
	if x <= math.MaxInt64 {
		return decimal{small: int64(x)}
	}
	return decimal{large: new(big.Int).SetUint64(x)}
}

func (d decimal) whole() *big.Int {
	if d.large != nil {
		return d.large
	}
	return big.NewInt(d.small)
}

func magnitude(x int64) uint64 {
	return uint64(x ^ x>>63 - x>>63)
}

func add64(a, b int64) (sum int64, ok bool) {
	sum = a + b
	return sum, (sum^a)&(sum^b) >= 0
}

func subtract64(a, b int64) (difference int64, ok bool) {
	difference = a - b
	return difference, (a^b)&(difference^a) >= 0
}

func multiply64(a, b int64) (product int64, ok bool) {
	high, low := bits.Mul64(uint64(a), uint64(b))
	return int64(low), int64(high)-(a>>63)&b-(b>>63)&a == int64(low)>>63
}

func (d decimal) sign() int {
	if d.large != nil {
		return d.large.Sign()
	}
	return cmp.Compare(d.small, 0)
}

// digits counts the digits of the whole number.
func (d decimal) digits() int {
	return len(bytes.TrimPrefix(d.whole().Append(nil, 10), []byte{'-'}))
}

// within reports whether the whole number has at most so many digits.
func (d decimal) within(precision int) bool {
	if d.large == nil {
		return precision > smallDigits || magnitude(d.small) < uint64(powers[precision])
	}
	// A digit takes more than 3.32 bits.
	return d.large.BitLen()*100 <= precision*332 || d.large.CmpAbs(largePower(int32(precision))) < 0
}

// extend appends zeros to reach a scale that is not smaller.
func (d decimal) extend(scale int32) decimal {
	by := scale - d.scale
	if by == 0 {
		return d
	}
	if d.large == nil && by <= smallDigits {
		if x, ok := multiply64(d.small, powers[by]); ok {
			return decimal{small: x, scale: scale}
		}
	}
	return fromLarge(new(big.Int).Mul(d.whole(), largePower(by)), scale)
}

type rounding uint8

const (
	halfUp rounding = iota // a half goes away from zero
	halfEven
	towardZero
	down
	up
)

// away reports whether an inexact quotient moves away from zero. half compares the remainder
// with half of the divisor.
func (r rounding) away(half int, negative, odd bool) bool {
	switch r {
	case halfUp:
		return half >= 0
	case halfEven:
		return half > 0 || half == 0 && odd
	case down:
		return negative
	case up:
		return !negative
	}
	return false
}

// round returns the number with the given scale. A negative scale rounds to tens, hundreds and
// so on, and the result has the scale 0.
func (d decimal) round(scale int32, r rounding) decimal {
	by := d.scale - scale
	switch {
	case by <= 0:
		return d.extend(scale)
	case d.large == nil && by <= smallDigits:
		unit := powers[by]
		q, rest := d.small/unit, int64(magnitude(d.small%unit))
		if rest != 0 && r.away(cmp.Compare(2*rest, unit), d.small < 0, q&1 != 0) {
			q += d.small>>63 | 1
		}
		d = decimal{small: q, scale: scale}
	default:
		d = fromLarge(quotient(d.whole(), largePower(by), r), scale)
	}
	if scale < 0 {
		return d.extend(0)
	}
	return d
}

func quotient(a, b *big.Int, r rounding) *big.Int {
	q, rest := new(big.Int).QuoRem(a, b, new(big.Int))
	sign := a.Sign() * b.Sign()
	if rest.Sign() != 0 && r.away(rest.Lsh(rest, 1).CmpAbs(b), sign < 0, q.Bit(0) != 0) {
		q.Add(q, big.NewInt(int64(sign)))
	}
	return q
}

func aligned(a, b decimal) (decimal, decimal) {
	if a.scale < b.scale {
		return a.extend(b.scale), b
	}
	return a, b.extend(a.scale)
}

func (d decimal) compare(e decimal) int {
	if d.scale != e.scale {
		d, e = aligned(d, e)
	}
	if d.large == nil && e.large == nil {
		return cmp.Compare(d.small, e.small)
	}
	return d.whole().Cmp(e.whole())
}

func (d decimal) negate() decimal {
	if d.large == nil && d.small != math.MinInt64 {
		return decimal{small: -d.small, scale: d.scale}
	}
	return fromLarge(new(big.Int).Neg(d.whole()), d.scale)
}

func (d decimal) add(e decimal) decimal {
	if d.scale != e.scale {
		d, e = aligned(d, e)
	}
	if x, ok := add64(d.small, e.small); ok && d.large == nil && e.large == nil {
		return decimal{small: x, scale: d.scale}
	}
	return fromLarge(new(big.Int).Add(d.whole(), e.whole()), d.scale)
}

func (d decimal) subtract(e decimal) decimal { return d.add(e.negate()) }

func (d decimal) multiply(e decimal) decimal {
	if x, ok := multiply64(d.small, e.small); ok && d.large == nil && e.large == nil {
		return decimal{small: x, scale: d.scale + e.scale}
	}
	return fromLarge(new(big.Int).Mul(d.whole(), e.whole()), d.scale+e.scale)
}

// divide returns the quotient with the given scale. The divisor is not zero.
func (d decimal) divide(e decimal, scale int32, r rounding) decimal {
	if scale+e.scale < d.scale {
		e = e.extend(d.scale - scale)
	}
	by := scale + e.scale - d.scale
	if d.large == nil && e.large == nil && by <= smallDigits {
		divisor, negative := magnitude(e.small), d.small^e.small < 0
		if high, low := bits.Mul64(magnitude(d.small), uint64(powers[by])); high < divisor {
			if q, rest := bits.Div64(high, low, divisor); q < math.MaxInt64 {
				if rest != 0 && r.away(cmp.Compare(rest, divisor-rest), negative, q&1 != 0) {
					q++
				}
				if negative {
					q = -q
				}
				return decimal{small: int64(q), scale: scale}
			}
		}
	}
	return fromLarge(quotient(new(big.Int).Mul(d.whole(), largePower(by)), e.whole(), r), scale)
}

// remainder has the sign of d. The divisor is not zero.
func (d decimal) remainder(e decimal) decimal {
	if d, e = aligned(d, e); d.large == nil && e.large == nil {
		return decimal{small: d.small % e.small, scale: d.scale}
	}
	return fromLarge(new(big.Int).Rem(d.whole(), e.whole()), d.scale)
}

// float returns the nearest float of 32 or 64 bits. It is infinite if the number is too large.
func (d decimal) float(size int) float64 {
	if size == 64 && d.large == nil && magnitude(d.small) < 1<<53 && d.scale <= smallDigits {
		return float64(d.small) / float64(powers[d.scale]) // both are exact, so only the division rounds
	}
	var room [32]byte
	x, _ := strconv.ParseFloat(string(d.append(room[:0])), size)
	return x
}

// decimalOfFloat returns the shortest decimal that reads back as the float.
func decimalOfFloat(x float64, size int) (d decimal, ok bool) {
	var room [32]byte
	return parseDecimal(strconv.AppendFloat(room[:0], x, 'f', -1, size))
}
