package expr

import (
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// operator compiles an operator under the name that the parser gave it.
func (c *compiler) operator(name string, args []*node) *node {
	c.what = strings.ToUpper(strings.TrimSuffix(name, " of"))
	a := args[0]
	switch name {
	case "and":
		return c.connect(0, args)
	case "or":
		return c.connect(1, args)
	case "not":
		return c.not(a)
	case "is null":
		return c.isNull(a)
	case "is true":
		return c.isBool(a, 1)
	case "is false":
		return c.isBool(a, 0)
	case "<=>":
		return c.same(a, args[1])
	case "in":
		return c.in(a, args[1:])
	case "between":
		return c.shared(a, func(a *node) *node {
			return c.connect(0, []*node{c.compare(">=", a, args[1]), c.compare("<=", a, args[2])})
		})
	case "case":
		return c.choose(args)
	case "case of":
		return c.shared(a, func(a *node) *node {
			for k := 1; k < len(args)-1; k += 2 {
				args[k] = c.compare("=", a, args[k])
			}
			return c.choose(args[1:])
		})
	case "like":
		return c.like(args)
	case "rlike", "regexp":
		return c.rlike(a, args[1])
	case "||":
		return functions()["concat"].call(c, args)
	case "interval":
		return c.addInterval(a, c.argument(args[1], "integer"), string(args[2].text(0)))
	case "negative":
		c.what = "-"
		return c.arithmetic("negative", c.integer(0), a)
	case "positive":
		c.what = "+"
		return c.argument(a, "number")
	case "~":
		return c.mapInts(typeBigint, c.argument(a, "integer"), func(x int64) int64 { return ^x })
	case "&", "|", "^":
		return c.bitwise(name, c.argument(a, "integer"), c.argument(args[1], "integer"))
	case "+", "-", "*", "/", "%", "div":
		return c.arithmetic(name, a, args[1])
	}
	return c.compare(name, a, args[1])
}

// mapInts applies a function that cannot fail to values that are stored as integers.
func (c *compiler) mapInts(typ plugins.Column, a *node, f func(int64) int64) *node {
	return c.strict(typ, []*node{a}, func(n *node, rows []row) {
		in, out := a.ints, n.ints
		for _, i := range rows {
			out[i] = f(in[i])
		}
	})
}
