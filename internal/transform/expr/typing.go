package expr

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// untyped is the kind of the literal NULL.
const untyped = plugins.KindInvalid

var (
	typeBool      = plugins.Column{Kind: plugins.KindBool}
	typeInt       = plugins.Column{Kind: plugins.KindInt64, Length: 4}
	typeBigint    = plugins.Column{Kind: plugins.KindInt64}
	typeDouble    = plugins.Column{Kind: plugins.KindFloat64}
	typeDecimal   = plugins.Column{Kind: plugins.KindDecimal}
	typeString    = plugins.Column{Kind: plugins.KindString}
	typeBytes     = plugins.Column{Kind: plugins.KindBytes}
	typeDate      = plugins.Column{Kind: plugins.KindDate}
	typeDatetime  = plugins.Column{Kind: plugins.KindDatetime, Scale: plugins.AnyScale}
	typeTimestamp = plugins.Column{Kind: plugins.KindTimestamp, Scale: plugins.AnyScale}
)

// maxLength is the largest length that a computed type declares.
const maxLength = 1 << 30

func stringOf(length int) plugins.Column {
	if length > maxLength {
		length = 0
	}
	return plugins.Column{Kind: plugins.KindString, Length: length}
}

func decimalOf(precision, scale int) plugins.Column {
	return plugins.Column{Kind: plugins.KindDecimal, Precision: max(precision, 1), Scale: scale}
}

func nullable(typ plugins.Column) plugins.Column {
	typ.Nullable = true
	return typ
}

func anyNullable(nodes []*node) bool {
	return slices.ContainsFunc(nodes, func(n *node) bool { return n.typ.Nullable })
}

// plainType drops what belongs to a column but not to values computed from it. A decimal
// without a precision has no fixed scale either: each value has its own.
func plainType(c plugins.Column) plugins.Column {
	typ := plugins.Column{Kind: c.Kind, Nullable: c.Nullable}
	switch {
	case c.Kind == plugins.KindDecimal:
		if c.Precision > 0 && c.Scale >= 0 {
			typ.Precision, typ.Scale = max(c.Precision, c.Scale), c.Scale
		}
	case hasFraction(c.Kind):
		typ.Scale = c.Scale
	case isInteger(c.Kind), c.Kind == plugins.KindString, c.Kind == plugins.KindBytes:
		typ.Length = max(c.Length, 0)
	}
	return typ
}

func isInteger(k plugins.Kind) bool { return k == plugins.KindInt64 || k == plugins.KindUint64 }
func isFloat(k plugins.Kind) bool   { return k == plugins.KindFloat32 || k == plugins.KindFloat64 }
func isNumber(k plugins.Kind) bool  { return isInteger(k) || isFloat(k) || k == plugins.KindDecimal }

func hasDay(k plugins.Kind) bool {
	return k == plugins.KindDate || k == plugins.KindDatetime || k == plugins.KindTimestamp
}

func hasFraction(k plugins.Kind) bool {
	return k == plugins.KindTime || k == plugins.KindDatetime || k == plugins.KindTimestamp
}

// width returns the bytes of an integer type.
func width(typ plugins.Column) int {
	if typ.Length < 1 || typ.Length > 8 {
		return 8
	}
	return typ.Length
}

// typeName spells a type as CAST does.
func typeName(typ plugins.Column) string {
	switch typ.Kind {
	case untyped:
		return "NULL"
	case plugins.KindInt64, plugins.KindUint64:
		name := [...]string{"tinyint", "smallint", "mediumint", "int", "bigint"}[min(width(typ), 5)-1]
		if typ.Kind == plugins.KindUint64 {
			name += " unsigned"
		}
		return name
	case plugins.KindFloat32:
		return "float"
	case plugins.KindFloat64:
		return "double"
	case plugins.KindDecimal:
		if typ.Precision > 0 {
			return fmt.Sprintf("decimal(%d,%d)", typ.Precision, typ.Scale)
		}
	}
	return typ.Kind.String()
}

// exactType returns the decimal type that holds all values of an integer or decimal node.
func exactType(n *node) plugins.Column {
	switch {
	case n.typ.Kind == plugins.KindInt64 && n.literal:
		return decimalOf(decimal{small: n.ints[0]}.digits(), 0)
	case n.typ.Kind == plugins.KindInt64:
		return decimalOf([...]int{3, 5, 7, 10, 12, 15, 17, 19}[width(n.typ)-1], 0)
	case n.typ.Kind == plugins.KindUint64:
		return decimalOf([...]int{3, 5, 8, 10, 13, 15, 17, 20}[width(n.typ)-1], 0)
	}
	return plugins.Column{Kind: plugins.KindDecimal, Precision: n.typ.Precision, Scale: n.typ.Scale}
}

// condition checks that a node is true, false or NULL.
func (c *compiler) condition(n *node) *node {
	if n.typ.Kind != plugins.KindBool && n.typ.Kind != untyped {
		c.refuse(n.at, "a condition is needed here, but the type is %s: compare the value with something", typeName(n.typ))
		return c.nullOf(typeBool)
	}
	return c.cast(n, typeBool)
}

func isTextLiteral(n *node) bool { return n.literal && n.typ.Kind == plugins.KindString && !n.nulls }

// adapt reads a literal text as a value that goes with the kind, as in day > '2026-03-01'.
func (c *compiler) adapt(n *node, kind plugins.Kind) *node {
	switch {
	case !isTextLiteral(n), kind == untyped, storageOf(kind) == inData:
		return n
	case isNumber(kind):
		return c.number(string(n.text(0)), n.at)
	case kind == plugins.KindDate && len(n.text(0)) > len("2006-01-02"):
		return c.cast(n, typeDatetime)
	case hasFraction(kind):
		return c.cast(n, plugins.Column{Kind: kind, Scale: plugins.AnyScale})
	}
	return c.cast(n, plugins.Column{Kind: kind})
}

// common returns the type that holds the values of all nodes. It adapts literal texts in place.
func (c *compiler) common(nodes []*node) plugins.Column {
	kind := untyped
	for _, n := range nodes {
		if kind == untyped && !isTextLiteral(n) {
			kind = n.typ.Kind
		}
	}
	var typ plugins.Column
	exact := decimalOf(1, 0)
	for i, n := range nodes {
		n = c.adapt(n, kind)
		nodes[i] = n
		if isInteger(n.typ.Kind) || n.typ.Kind == plugins.KindDecimal {
			exact = widerDecimal(exact, exactType(n))
		}
		wider, ok := widerType(typ, n.typ)
		if !ok {
			c.refuse(n.at, "%s cannot mix %s and %s: convert one of them with CAST", c.what, typeName(typ), typeName(n.typ))
		}
		typ = wider
	}
	if typ.Kind == plugins.KindDecimal {
		return exact
	}
	if typ.Kind == untyped {
		return typeString
	}
	typ.Nullable = false
	return typ
}

func widerDecimal(a, b plugins.Column) plugins.Column {
	scale := max(a.Scale, b.Scale)
	precision := max(a.Precision-a.Scale, b.Precision-b.Scale) + scale
	if a.Precision == 0 || b.Precision == 0 || precision > maxDigits {
		return typeDecimal
	}
	return decimalOf(precision, scale)
}

// widerType returns a type for the values of both. The digits of decimals are left open.
func widerType(a, b plugins.Column) (typ plugins.Column, ok bool) {
	switch {
	case a.Kind == untyped:
		return b, true
	case b.Kind == untyped:
		return a, true
	case a.Kind == b.Kind, hasDay(a.Kind) && hasDay(b.Kind):
		if a.Kind != b.Kind {
			a.Kind = plugins.KindDatetime
		}
		if min(a.Length, b.Length) == 0 {
			a.Length, b.Length = 0, 0
		}
		if min(a.Scale, b.Scale) == plugins.AnyScale {
			a.Scale, b.Scale = plugins.AnyScale, plugins.AnyScale
		}
		return plugins.Column{Kind: a.Kind, Length: max(a.Length, b.Length), Scale: max(a.Scale, b.Scale)}, true
	case isNumber(a.Kind) && isNumber(b.Kind):
		if isFloat(a.Kind) || isFloat(b.Kind) {
			return typeDouble, true
		}
		if isInteger(a.Kind) && isInteger(b.Kind) && fitsBigint(a) && fitsBigint(b) {
			return typeBigint, true
		}
		return typeDecimal, true
	case storageOf(a.Kind) == inData && storageOf(b.Kind) == inData:
		if a.Kind == plugins.KindBytes || b.Kind == plugins.KindBytes {
			return typeBytes, true
		}
		return typeString, true
	}
	return a, false
}

func fitsBigint(typ plugins.Column) bool {
	return typ.Kind == plugins.KindInt64 || typ.Kind == plugins.KindUint64 && width(typ) < 8
}

// unify converts the nodes in place to their common type, and returns it.
func (c *compiler) unify(nodes []*node) plugins.Column {
	typ := c.common(nodes)
	for i, n := range nodes {
		nodes[i] = c.cast(n, typ)
	}
	return typ
}
