package expr

import (
	"math"

	"github.com/weft-hadoop/weft/plugins"
)

// mapDecimals applies a function to a node of integers or decimals.
func (c *compiler) mapDecimals(typ plugins.Column, a *node, f func(decimal) decimal) *node {
	a = c.cast(a, typeDecimal)
	typ.Nullable = false
	return c.strict(typ, []*node{a}, func(n *node, rows []row) {
		in := a.decimals
		for _, i := range rows {
			n.setDecimal(i, f(in[i]))
		}
	})
}

// roundDecimals brings a node of decimals to a scale.
func (c *compiler) roundDecimals(typ plugins.Column, a *node, scale int32, r rounding) *node {
	usual := r == halfUp && scale >= 0
	return c.strict(typ, []*node{a}, func(n *node, rows []row) {
		in, out, bound := a.decimals, n.decimals, n.smallBound()
		for _, i := range rows {
			d := &in[i]
			if by := uint32(d.scale - scale); usual && by <= smallDigits && d.large == nil {
				unit := uint64(powers[by])
				if x := (magnitude(d.small) + unit/2) / unit; x < bound {
					out[i] = decimal{small: int64(x) * (d.small>>63 | 1), scale: scale}
					continue
				}
			}
			n.setDecimal(i, d.round(scale, r))
		}
	})
}

// mapFloats applies a function to a node of floats. A finite number must stay finite.
func (c *compiler) mapFloats(typ plugins.Column, a *node, f func(float64) float64) *node {
	return c.strict(typ, []*node{a}, func(n *node, rows []row) {
		for _, i := range rows {
			if n.floats[i] = f(a.floats[i]); math.IsInf(n.floats[i], 0) && !math.IsInf(a.floats[i], 0) {
				n.overflow(i)
			}
		}
	})
}

func absolute(c *compiler, args []*node) *node {
	switch a := args[0]; a.typ.Kind {
	case plugins.KindUint64:
		return a
	case plugins.KindInt64:
		return c.strict(typeBigint, args, func(n *node, rows []row) {
			for _, i := range rows {
				if n.ints[i] = int64(magnitude(a.ints[i])); n.ints[i] < 0 {
					n.overflow(i)
				}
			}
		})
	case plugins.KindDecimal:
		return c.mapDecimals(a.typ, a, func(d decimal) decimal {
			if d.sign() < 0 {
				return d.negate()
			}
			return d
		})
	}
	return c.mapFloats(args[0].typ, args[0], math.Abs)
}

func sign(c *compiler, args []*node) *node {
	a := args[0]
	if isFloat(a.typ.Kind) {
		return c.mapFloats(typeDouble, a, func(x float64) float64 {
			if math.IsNaN(x) {
				return x
			}
			return float64(count(x > 0) - count(x < 0))
		})
	}
	return c.cast(c.mapDecimals(decimalOf(1, 0), a, func(d decimal) decimal { return decimal{small: int64(d.sign())} }), typeInt)
}

// roundedType leaves room for a carry.
func roundedType(from plugins.Column, places int) plugins.Column {
	if from.Precision == 0 {
		return typeDecimal
	}
	carry := count(places < from.Scale)
	return boundedDecimal(from.Precision-from.Scale+carry, max(places, 0), from.Precision)
}

func rounded(r rounding) builder {
	return func(c *compiler, args []*node) *node {
		a, places := args[0], c.fixedInt(args, 1, "number of places", 0)
		if places < -usualPrecision || places > usualPrecision {
			return c.refuse(args[1].at, "%s takes from -%d to %d places", c.what, usualPrecision, usualPrecision)
		}
		scale := int32(places)
		switch size := floatBits(a.typ); {
		case isFloat(a.typ.Kind):
			// The shortest text counts, as in Hive: 1.005 is a little less as a double, but becomes 1.01.
			return c.mapFloats(a.typ, a, func(x float64) float64 {
				if d, finite := decimalOfFloat(x, size); finite && d.scale > scale {
					return d.round(scale, r).float(size)
				}
				return x
			})
		case isInteger(a.typ.Kind) && places >= 0:
			return a
		}
		n := c.roundDecimals(roundedType(exactType(a), int(places)), c.cast(a, typeDecimal), scale, r)
		if isInteger(a.typ.Kind) {
			return c.cast(n, plugins.Column{Kind: a.typ.Kind})
		}
		return n
	}
}

// whole compiles floor and ceil.
func whole(r rounding, f func(float64) float64) builder {
	return func(c *compiler, args []*node) *node {
		if isFloat(args[0].typ.Kind) {
			return c.cast(c.mapFloats(typeDouble, args[0], f), typeBigint)
		}
		return rounded(r)(c, args)
	}
}

// truncate compiles trunc, which takes a number and places, or a date and a unit.
func truncate(c *compiler, args []*node) *node {
	if len(args) == 2 && args[1].typ.Kind == plugins.KindString {
		return truncateDate(c, c.argument(args[0], "date"), args[1])
	}
	return function{"number, [integer]", rounded(towardZero)}.call(c, args)
}

// realFunction compiles a function of doubles that is NULL below a bound.
func realFunction(f func(float64) float64, lowest float64) builder {
	return func(c *compiler, args []*node) *node {
		typ := typeDouble
		typ.Nullable = lowest >= 0
		return c.strict(typ, args, func(n *node, rows []row) {
			for _, i := range rows {
				if x := args[0].floats[i]; x < lowest {
					n.setNull(i)
				} else if n.floats[i] = f(x); math.IsInf(n.floats[i], 0) && !math.IsInf(x, 0) {
					n.overflow(i)
				}
			}
		})
	}
}

// log10 is exact for powers of ten. math.Log10(1000) is not.
func log10(x float64) float64 {
	y := math.Log10(x)
	if nearest := math.Round(y); math.Abs(nearest) <= 308 && math.Pow10(int(nearest)) == x {
		return nearest
	}
	return y
}

func power(c *compiler, args []*node) *node {
	return c.strict(typeDouble, args, func(n *node, rows []row) {
		for _, i := range rows {
			x, y := args[0].floats[i], args[1].floats[i]
			if n.floats[i] = math.Pow(x, y); math.IsInf(n.floats[i], 0) && !math.IsInf(x, 0) && !math.IsInf(y, 0) {
				n.overflow(i)
			}
		}
	})
}
