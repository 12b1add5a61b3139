package expr

import (
	"bytes"
	"math"

	"github.com/weft-hadoop/weft/plugins"
)

// cast converts a node. Unlike the conversion into a target it rounds and cuts, as SQL does.
func (c *compiler) cast(a *node, to plugins.Column) *node {
	to.Nullable = false
	switch {
	case a.typ.Kind == untyped:
		return c.nullOf(to)
	case covers(to, a.typ):
		return a.as(to)
	}
	n := c.conversion(a, to)
	if a.literal && !n.constant {
		c.refuse(a.at, "this value is no %s", typeName(to))
	}
	if c.err != nil {
		return c.nullOf(to)
	}
	return n
}

// covers reports whether all values of from are values of to, and are stored in the same way.
func covers(to, from plugins.Column) bool {
	switch {
	case to.Kind == plugins.KindInt64 && from.Kind == plugins.KindUint64:
		return width(from) < width(to)
	case isInteger(to.Kind) && from.Kind == plugins.KindBool,
		to.Kind == plugins.KindFloat64 && from.Kind == plugins.KindFloat32:
		return true
	case to.Kind == plugins.KindBytes && storageOf(from.Kind) == inData && to.Length == 0,
		to.Kind == plugins.KindString && from.Kind == plugins.KindJSON && to.Length == 0:
		return true
	case to.Kind != from.Kind:
		return false
	case isInteger(to.Kind):
		return width(from) <= width(to)
	case to.Kind == plugins.KindDecimal:
		return to.Precision == 0 || from.Precision > 0 && from.Precision <= to.Precision && from.Scale == to.Scale
	case hasFraction(to.Kind):
		return to.Scale == plugins.AnyScale || to.Scale == 6 || from.Scale != plugins.AnyScale && from.Scale <= to.Scale
	}
	return to.Length == 0 || from.Length > 0 && from.Length <= to.Length
}

func (c *compiler) conversion(a *node, to plugins.Column) *node {
	from := a.typ.Kind
	if from == plugins.KindString && storageOf(to.Kind) != inData {
		a = c.part(a, a.typ, func(text []byte) (int, int) {
			if len(text) > 0 && text[0] > ' ' && text[len(text)-1] > ' ' {
				return 0, len(text)
			}
			rest := bytes.TrimLeft(text, " \t\r\n")
			start := len(text) - len(rest)
			return start, start + len(bytes.TrimRight(rest, " \t\r\n"))
		})
	}
	numeric := isNumber(from) || from == plugins.KindBool
	switch {
	case to.Kind == plugins.KindString:
		return c.limited(c.asText(a), to)
	case to.Kind == plugins.KindBytes && storageOf(from) == inData:
		return c.limited(a.as(typeBytes), to)
	case to.Kind == plugins.KindDecimal && (numeric || from == plugins.KindString):
		return c.toDecimal(a, to)
	case isInteger(to.Kind) && (numeric || from == plugins.KindString):
		return c.toInteger(a, to)
	case isFloat(to.Kind) && numeric:
		return c.toFloat(a, to)
	case to.Kind == plugins.KindBool && numeric:
		return c.compare("<>", a, c.integer(0))
	case to.Kind == plugins.KindJSON && from == plugins.KindDecimal:
		return c.asText(a.as(a.typ)).as(to) // not as written: .5 is no JSON
	case to.Kind == plugins.KindDate && (hasDay(from) || from == plugins.KindString):
		return c.mapInts(to, c.cast(a, typeDatetime), func(wall int64) int64 { return floorDiv(wall, microsPerDay) })
	case to.Kind == plugins.KindTime && hasDay(from):
		clock := plugins.Column{Kind: to.Kind, Scale: a.typ.Scale}
		return c.cast(c.mapInts(clock, c.cast(a, typeDatetime), func(wall int64) int64 { return floorMod(wall, microsPerDay) }), to)
	case hasFraction(to.Kind) && from == to.Kind:
		unit := powers[6-to.Scale]
		if to.Kind == plugins.KindTime {
			return c.mapInts(to, a, func(micros int64) int64 { return micros - micros%unit })
		}
		return c.mapInts(to, a, func(micros int64) int64 { return micros - floorMod(micros, unit) })
	case hasFraction(to.Kind):
		whole := plugins.Column{Kind: to.Kind, Scale: a.typ.Scale}
		if from == plugins.KindString {
			whole.Scale = plugins.AnyScale
		}
		return c.cast(c.convert(a, whole), to)
	}
	return c.convert(a, to)
}

// asText converts a node to a string of the length that its type needs.
func (c *compiler) asText(a *node) *node {
	switch a.typ.Kind {
	case untyped:
		return c.nullOf(stringOf(1))
	case plugins.KindString:
		return a
	case plugins.KindJSON:
		return a.as(typeString)
	case plugins.KindInt64:
		return c.strict(stringOf(exactType(a).Precision+1), []*node{a}, func(n *node, rows []row) {
			for _, i := range rows {
				n.put(i, decimal{small: a.ints[i]}.append(n.data))
			}
		})
	case plugins.KindDecimal:
		if a.asWritten != nil {
			return a.asWritten()
		}
		typ := typeString
		if a.typ.Precision > 0 {
			typ.Length = a.typ.Precision + len("-0.")
		}
		return c.strict(typ, []*node{a}, func(n *node, rows []row) {
			for _, i := range rows {
				n.put(i, a.decimals[i].append(n.data))
			}
		})
	case plugins.KindBytes:
		return c.convert(a, typeString).as(stringOf(a.typ.Length))
	}
	const longest = len("-292277-01-01 00:00:00.000000")
	return c.convert(a, typeString).as(stringOf(longest))
}

// limited cuts strings or bytes to the length of the type.
func (c *compiler) limited(a *node, to plugins.Column) *node {
	if covers(to, a.typ) {
		return a.as(to)
	}
	return c.part(a, to, func(text []byte) (int, int) {
		if to.Kind == plugins.KindBytes {
			return 0, min(len(text), to.Length)
		}
		return 0, skipRunes(text, int64(to.Length))
	})
}

// convert converts as a writer does: it neither rounds nor cuts. Neither type is a decimal.
func (c *compiler) convert(a *node, to plugins.Column) *node {
	converter, err := plugins.NewConverter(a.typ, nullable(to), c.zone)
	if err != nil || a.typ.Kind == plugins.KindDecimal || to.Kind == plugins.KindDecimal {
		c.refuse(a.at, "%s cannot become %s", typeName(a.typ), typeName(to))
		return c.nullOf(to)
	}
	converter.RefuseLooseTexts()
	reason := "the value is no " + typeName(to)
	if hasDay(a.typ.Kind) {
		reason = "the time does not exist in the zone " + c.zone.String()
	}
	var v plugins.Vector
	var refused plugins.Refusals
	return c.strict(to, []*node{a}, func(n *node, rows []row) {
		v.Reset(a.typ.Kind)
		a.appendTo(&v, rows)
		refused.Reset(len(rows))
		converter.Convert(&v, &refused)
		for k, i := range rows {
			if !refused.Has(k) {
				n.load(i, &v, k)
			}
		}
		for _, r := range refused.Rows() {
			n.fail(rows[r.Index], r.Code, reason) // the converter's cause quotes the value
		}
	})
}

// decimalReader returns a function that reads the numbers or texts of a node as decimals.
func decimalReader(a *node) func(i row) (decimal, bool) {
	switch a.typ.Kind {
	case plugins.KindDecimal:
		return func(i row) (decimal, bool) { return a.decimals[i], true }
	case plugins.KindUint64:
		return func(i row) (decimal, bool) { return fromUnsigned(uint64(a.ints[i])), true }
	case plugins.KindString:
		return func(i row) (decimal, bool) { return parseDecimal(a.text(i)) }
	case plugins.KindFloat32, plugins.KindFloat64:
		return func(i row) (decimal, bool) { return decimalOfFloat(a.floats[i], floatBits(a.typ)) }
	}
	return func(i row) (decimal, bool) { return decimal{small: a.ints[i]}, true }
}

func floatBits(typ plugins.Column) int {
	if typ.Kind == plugins.KindFloat32 {
		return 32
	}
	return 64
}

func (c *compiler) toDecimal(a *node, to plugins.Column) *node {
	if a.typ.Kind == plugins.KindDecimal {
		return c.roundDecimals(to, a, int32(to.Scale), halfUp)
	}
	read := decimalReader(a)
	return c.strict(to, []*node{a}, func(n *node, rows []row) {
		for _, i := range rows {
			d, ok := read(i)
			switch {
			case !ok:
				n.fail(i, plugins.RowConversion, "the value is no number")
			case to.Precision > 0:
				n.setDecimal(i, d.round(int32(to.Scale), halfUp))
			default:
				n.setDecimal(i, d)
			}
		}
	})
}

// setDecimal sets a value that has the scale of the node's type, if it has no more digits.
func (n *node) setDecimal(i row, d decimal) {
	precision := n.typ.Precision
	if precision == 0 {
		precision = maxDigits
	}
	if d.within(precision) && d.scale <= maxDigits {
		n.decimals[i] = d
	} else {
		n.overflow(i)
	}
}

// smallBound returns the number below which every small value fits the node's decimal type.
func (n *node) smallBound() uint64 {
	if n.typ.Precision == 0 || n.typ.Precision > smallDigits {
		return math.MaxInt64
	}
	return uint64(powers[n.typ.Precision])
}

func (c *compiler) toInteger(a *node, to plugins.Column) *node {
	read := decimalReader(a)
	if isFloat(a.typ.Kind) {
		// The shortest text of a large float is not its value.
		read = func(i row) (decimal, bool) {
			x := math.Trunc(a.floats[i])
			switch {
			case x >= 0 && x < 1<<64:
				return fromUnsigned(uint64(x)), true
			case x >= math.MinInt64 && x < 0:
				return decimal{small: int64(x)}, true
			}
			return fromUnsigned(math.MaxUint64).negate(), !math.IsNaN(x) // outside every range
		}
	}
	size := 8 * width(to)
	low, high := int64(-1)<<(size-1), int64(math.MaxInt64)>>(64-size)
	if to.Kind == plugins.KindUint64 {
		low, high = 0, high<<1&math.MaxInt64|1
	}
	return c.strict(to, []*node{a}, func(n *node, rows []row) {
		for _, i := range rows {
			d, ok := read(i)
			switch d = d.round(0, towardZero); {
			case !ok:
				n.fail(i, plugins.RowConversion, "the value is no number")
			case d.large == nil && d.small >= low && d.small <= high:
				n.ints[i] = d.small
			case d.large != nil && low == 0 && size == 64 && d.large.IsUint64():
				n.ints[i] = int64(d.large.Uint64())
			default:
				n.overflow(i)
			}
		}
	})
}

func (c *compiler) toFloat(a *node, to plugins.Column) *node {
	read, size := decimalReader(a), floatBits(to)
	return c.strict(to, []*node{a}, func(n *node, rows []row) {
		for _, i := range rows {
			var x, before float64
			switch {
			case a.floats != nil:
				x, before = float64(float32(a.floats[i])), a.floats[i]
			case a.typ.Kind == plugins.KindInt64 && size == 64:
				x = float64(a.ints[i])
			default:
				d, _ := read(i)
				x = d.float(size)
			}
			if n.floats[i] = x; math.IsInf(x, 0) && !math.IsInf(before, 0) {
				n.overflow(i)
			}
		}
	})
}
