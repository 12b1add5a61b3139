package expr

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// comparable converts the nodes in place so that order can compare them.
func (c *compiler) comparable(nodes []*node) {
	has := func(test func(plugins.Kind) bool) bool {
		return slices.ContainsFunc(nodes, func(n *node) bool { return test(n.typ.Kind) })
	}
	numbers := has(isNumber)
	single := has(func(k plugins.Kind) bool { return k == plugins.KindFloat32 })
	for k, n := range nodes {
		if single {
			n = c.adapt(n, plugins.KindFloat32)
		}
		switch {
		case numbers && n.typ.Kind == plugins.KindBool:
			nodes[k] = n.as(typeInt) // as in active = 1
		case single && n.literal && n.typ.Kind == plugins.KindDecimal:
			nodes[k] = c.cast(n, plugins.Column{Kind: plugins.KindFloat32}) // the float 0.1 is not the double 0.1
		}
	}
	typ := c.common(nodes)
	if typ.Kind == plugins.KindDecimal {
		typ = typeDecimal // decimals of different scales can be compared
	}
	for k, n := range nodes {
		nodes[k] = c.cast(n, typ)
	}
}

// order compares the values of a row in two nodes of one kind, and returns -1, 0 or 1.
func order(a, b *node, i row) int {
	switch {
	case a.typ.Kind == plugins.KindUint64:
		return cmp.Compare(uint64(a.ints[i]), uint64(b.ints[i]))
	case a.ints != nil:
		return cmp.Compare(a.ints[i], b.ints[i])
	case a.floats != nil:
		return cmp.Compare(-b.floats[i], -a.floats[i]) // NaN equals itself and is the largest
	case a.decimals != nil:
		return a.decimals[i].compare(b.decimals[i])
	}
	return bytes.Compare(a.text(i), b.text(i))
}

func (c *compiler) compare(operator string, a, b *node) *node {
	args := []*node{a, b}
	c.comparable(args)
	a, b = args[0], args[1]
	// results are for less, equal and greater.
	var results [3]int64
	switch operator {
	case "<":
		results = [3]int64{1, 0, 0}
	case "<=":
		results = [3]int64{1, 1, 0}
	case ">":
		results = [3]int64{0, 0, 1}
	case ">=":
		results = [3]int64{0, 1, 1}
	case "<>", "!=":
		results = [3]int64{1, 0, 1}
	default:
		results = [3]int64{0, 1, 0}
	}
	return c.strict(typeBool, args, func(n *node, rows []row) {
		out := n.ints
		switch {
		case a.ints != nil && a.typ.Kind != plugins.KindUint64:
			x, y := a.ints, b.ints
			for _, i := range rows {
				out[i] = results[1+count(x[i] > y[i])-count(x[i] < y[i])]
			}
		case a.starts != nil && results[0] == results[2]:
			for _, i := range rows {
				out[i] = results[count(bytes.Equal(a.text(i), b.text(i)))]
			}
		default:
			for _, i := range rows {
				out[i] = results[1+order(a, b, i)]
			}
		}
	})
}

// count is 1 for true. It compiles to no branch.
func count(b bool) int {
	if b {
		return 1
	}
	return 0
}

// same compiles <=>, for which NULL is a value like any other.
func (c *compiler) same(a, b *node) *node {
	args := []*node{a, b}
	c.comparable(args)
	a, b = args[0], args[1]
	return c.lazy(typeBool, args, func(n *node, rows []row) {
		a.run(rows)
		b.run(rows)
		for _, i := range rows {
			n.setBool(i, a.null[i] == b.null[i] && (a.null[i] || order(a, b, i) == 0))
		}
	})
}

func (c *compiler) in(a *node, list []*node) *node {
	if slices.ContainsFunc(list, func(n *node) bool { return !n.constant }) {
		return c.shared(a, func(a *node) *node {
			for k, element := range list {
				list[k] = c.compare("=", a, element)
			}
			return c.connect(1, list)
		})
	}
	nodes := append([]*node{a}, list...)
	if c.comparable(nodes); c.err != nil {
		return c.nullOf(typeBool)
	}
	a = nodes[0]
	list = slices.DeleteFunc(nodes[1:], func(n *node) bool { return n.nulls && n.null[0] })
	hasNull := len(list) < len(nodes)-1
	var contains func(i row) bool
	switch {
	case a.ints != nil:
		contains = setOf(a, list, func(n *node, i row) int64 { return n.ints[i] }, cmp.Compare)
	case a.floats != nil:
		contains = setOf(a, list, func(n *node, i row) float64 { return n.floats[i] }, cmp.Compare)
	case a.decimals != nil:
		contains = setOf(a, list, func(n *node, i row) decimal { return n.decimals[i] }, decimal.compare)
	case len(list) <= 8:
		contains = func(i row) bool {
			text := a.text(i)
			return slices.ContainsFunc(list, func(n *node) bool { return bytes.Equal(n.text(0), text) })
		}
	default:
		contains = setOf(a, list, func(n *node, i row) []byte { return n.text(i) }, bytes.Compare)
	}
	typ := typeBool
	typ.Nullable = hasNull
	return c.strict(typ, []*node{a}, func(n *node, rows []row) {
		for _, i := range rows {
			found := contains(i)
			if n.setBool(i, found); hasNull && !found {
				n.setNull(i)
			}
		}
	})
}

// setOf returns a function that looks for a row's value among constants.
func setOf[T any](a *node, constants []*node, value func(*node, row) T, compare func(T, T) int) func(row) bool {
	set := make([]T, len(constants))
	for k, n := range constants {
		set[k] = value(n, 0)
	}
	slices.SortFunc(set, compare)
	return func(i row) bool {
		_, found := slices.BinarySearchFunc(set, value(a, i), compare)
		return found
	}
}
