package expr

import (
	"math"

	"github.com/weft-hadoop/weft/plugins"
)

const (
	// usualPrecision is the largest precision of Hive, Oracle and SQL Server.
	usualPrecision = 38
	// A quotient has a scale between these, unless the dividend has a larger one.
	minQuotientScale, maxQuotientScale = 6, 18
)

// arithmetic compiles +, -, *, /, %, div, pmod, and negative, which subtracts from 0.
func (c *compiler) arithmetic(operator string, a, b *node) *node {
	a, b = c.argument(a, "number"), c.argument(b, "number")
	switch {
	case isFloat(a.typ.Kind) || isFloat(b.typ.Kind):
		n := c.floatArithmetic(operator, c.cast(a, typeDouble), c.cast(b, typeDouble))
		if operator == "div" {
			return c.cast(n, typeBigint)
		}
		return n
	case fitsBigint(a.typ) && fitsBigint(b.typ) && operator != "/":
		return c.integerArithmetic(operator, a, b)
	}
	typ := resultType(operator, exactType(a), exactType(b))
	n := c.decimalArithmetic(operator, typ, c.cast(a, typeDecimal), c.cast(b, typeDecimal))
	if operator == "div" {
		return c.cast(n, typeBigint)
	}
	return n
}

func divides(operator string) bool {
	return operator == "/" || operator == "%" || operator == "div" || operator == "pmod"
}

func (n *node) divisionByZero(i row) { n.fail(i, plugins.RowOverflow, "division by zero") }

func (c *compiler) integerArithmetic(operator string, a, b *node) *node {
	var f func(x, y int64) (int64, bool)
	switch operator {
	case "+":
		f = add64
	case "-", "negative":
		f = subtract64
	case "*":
		f = multiply64
	case "div":
		f = func(x, y int64) (int64, bool) { return x / y, x != math.MinInt64 || y != -1 }
	case "%":
		f = func(x, y int64) (int64, bool) { return x % y, true }
	default:
		f = func(x, y int64) (int64, bool) { return floorMod(x, y), true }
	}
	division := divides(operator)
	return c.strict(typeBigint, []*node{a, b}, func(n *node, rows []row) {
		x, y, out := a.ints, b.ints, n.ints
		for _, i := range rows {
			var ok bool
			if division && y[i] == 0 {
				n.divisionByZero(i)
			} else if out[i], ok = f(x[i], y[i]); !ok {
				n.overflow(i)
			}
		}
	})
}

// floorMod returns the remainder with the sign of the divisor.
func floorMod(x, y int64) int64 {
	rest := x % y
	if rest != 0 && rest^y < 0 {
		rest += y
	}
	return rest
}

// floorDiv divides by a positive number and rounds down.
func floorDiv(x, y int64) int64 { return x/y + x%y>>63 }

func (c *compiler) floatArithmetic(operator string, a, b *node) *node {
	var f func(x, y float64) float64
	switch operator {
	case "+":
		f = func(x, y float64) float64 { return x + y }
	case "-":
		f = func(x, y float64) float64 { return x - y }
	case "negative":
		f = func(_, y float64) float64 { return -y }
	case "*":
		f = func(x, y float64) float64 { return x * y }
	case "/", "div":
		f = func(x, y float64) float64 { return x / y }
	case "%":
		f = math.Mod
	default:
		f = func(x, y float64) float64 { return math.Mod(math.Mod(x, y)+y, y) }
	}
	division := divides(operator)
	return c.strict(typeDouble, []*node{a, b}, func(n *node, rows []row) {
		for _, i := range rows {
			x, y := a.floats[i], b.floats[i]
			n.floats[i] = f(x, y)
			if division && y == 0 {
				n.divisionByZero(i)
			} else if math.IsInf(n.floats[i], 0) && !math.IsInf(x, 0) && !math.IsInf(y, 0) {
				n.overflow(i)
			}
		}
	})
}

// resultType returns the type of an operation on two decimals. Only a quotient is rounded.
func resultType(operator string, a, b plugins.Column) plugins.Column {
	if a.Precision == 0 || b.Precision == 0 || operator == "div" {
		return typeDecimal
	}
	wholeA, wholeB := a.Precision-a.Scale, b.Precision-b.Scale
	whole, scale := max(wholeA, wholeB)+1, max(a.Scale, b.Scale)
	switch operator {
	case "negative":
		return b
	case "*":
		whole, scale = wholeA+wholeB, a.Scale+b.Scale
	case "/":
		whole, scale = wholeA+b.Scale, max(min(a.Scale+b.Precision+1, maxQuotientScale), minQuotientScale, a.Scale)
	case "%":
		whole = min(wholeA, wholeB)
	case "pmod":
		whole = wholeB
	}
	return boundedDecimal(whole, scale, max(a.Precision, b.Precision))
}

// boundedDecimal gives up whole digits, but keeps 18 of them, to stay within the usual precision
// or that of the operands. A created table can then hold the result as a number.
func boundedDecimal(whole, scale, operands int) plugins.Column {
	whole = min(whole, max(max(usualPrecision, operands)-scale, smallDigits))
	if whole+scale > maxDigits {
		return typeDecimal
	}
	return decimalOf(whole+scale, scale)
}

func (c *compiler) decimalArithmetic(operator string, typ plugins.Column, a, b *node) *node {
	var f func(x, y decimal) decimal
	switch operator {
	case "+":
		f = decimal.add
	case "-", "negative":
		f = decimal.subtract
	case "*":
		f = decimal.multiply
	case "/":
		f = func(x, y decimal) decimal {
			if typ.Precision == 0 {
				return x.divide(y, max(x.scale, maxQuotientScale), halfUp)
			}
			return x.divide(y, int32(typ.Scale), halfUp)
		}
	case "div":
		f = func(x, y decimal) decimal { return x.divide(y, 0, towardZero) }
	case "%":
		f = decimal.remainder
	default:
		f = func(x, y decimal) decimal { return x.remainder(y).add(y).remainder(y) }
	}
	division, room := divides(operator), new([window]row)
	return c.strict(typ, []*node{a, b}, func(n *node, rows []row) {
		x, y := a.decimals, b.decimals
		if typ.Precision > 0 && !division {
			rows = n.smallArithmetic(operator, x, y, rows, room)
		}
		for _, i := range rows {
			if division && y[i].sign() == 0 {
				n.divisionByZero(i)
			} else {
				n.setDecimal(i, f(x[i], y[i]))
			}
		}
	})
}

// smallArithmetic adds, subtracts or multiplies what fits 64 bits, and returns the other rows.
func (n *node) smallArithmetic(operator string, x, y *[window]decimal, rows []row, room *[window]row) []row {
	out, bound, scale, rest := n.decimals, n.smallBound(), int32(n.typ.Scale), room[:0]
	if scale > smallDigits {
		return rows
	}
	product, sum := operator == "*", operator == "+"
	for _, i := range rows {
		a, b := &x[i], &y[i]
		var result int64
		var ok bool
		if product {
			result, ok = multiply64(a.small, b.small)
		} else {
			left, leftOK := multiply64(a.small, powers[scale-a.scale])
			right, rightOK := multiply64(b.small, powers[scale-b.scale]*int64(2*count(sum)-1))
			result, ok = add64(left, right)
			ok = ok && leftOK && rightOK
		}
		if ok && a.large == nil && b.large == nil && magnitude(result) < bound {
			out[i] = decimal{small: result, scale: scale}
		} else {
			rest = append(rest, i)
		}
	}
	return rest
}

func (c *compiler) bitwise(operator string, a, b *node) *node {
	return c.strict(typeBigint, []*node{a, b}, func(n *node, rows []row) {
		for _, i := range rows {
			switch x, y := a.ints[i], b.ints[i]; operator {
			case "&":
				n.ints[i] = x & y
			case "|":
				n.ints[i] = x | y
			default:
				n.ints[i] = x ^ y
			}
		}
	})
}
