package expr

import "slices"

// connect compiles AND, which false decides (0), and OR, which true decides (1).
func (c *compiler) connect(decides int64, args []*node) *node {
	for k, arg := range args {
		args[k] = c.condition(arg)
	}
	typ := typeBool
	typ.Nullable = anyNullable(args)
	rooms := new([2][window]row)
	return c.lazy(typ, args, func(n *node, rows []row) {
		out := n.vector
		for _, arg := range args {
			arg.run(rows)
			v := arg.vector
			var decided []row
			decided, rows = split(rows, rooms, func(i row) bool { return v.is(i, decides) })
			for _, i := range decided {
				out.ints[i], out.null[i] = decides, false
			}
			if v.nulls {
				n.withoutNulls(arg, rows, &rooms[0])
			}
		}
		for _, i := range rows {
			out.ints[i] = 1 - decides
		}
	})
}

func (c *compiler) not(a *node) *node {
	return c.mapInts(typeBool, c.condition(a), func(x int64) int64 { return 1 - x })
}

func (c *compiler) isNull(a *node) *node {
	return c.lazy(typeBool, []*node{a}, func(n *node, rows []row) {
		a.run(rows)
		for _, i := range rows {
			n.setBool(i, a.null[i])
		}
	})
}

func (c *compiler) isBool(a *node, value int64) *node {
	a = c.condition(a)
	return c.lazy(typeBool, []*node{a}, func(n *node, rows []row) {
		a.run(rows)
		for _, i := range rows {
			n.setBool(i, a.is(i, value))
		}
	})
}

// choose compiles CASE. The arguments are condition, result, ..., else.
func (c *compiler) choose(args []*node) *node {
	var conditions, results []*node
	for ; len(args) > 1; args = args[2:] {
		conditions, results = append(conditions, c.condition(args[0])), append(results, args[1])
	}
	results = append(results, args[0])
	typ := c.unify(results)
	typ.Nullable = anyNullable(results)
	rooms := new([2][window]row)
	return c.lazy(typ, slices.Concat(conditions, results), func(n *node, rows []row) {
		for k, condition := range conditions {
			condition.run(rows)
			v := condition.vector
			chosen, open := split(rows, rooms, func(i row) bool { return v.is(i, 1) })
			results[k].run(chosen)
			n.take(results[k], chosen)
			rows = open // even without rows a branch runs, so that it frees its texts
		}
		otherwise := results[len(conditions)]
		otherwise.run(rows)
		n.take(otherwise, rows)
	})
}

func coalesce(c *compiler, args []*node) *node {
	typ := c.unify(args)
	typ.Nullable = !slices.ContainsFunc(args, func(arg *node) bool { return !arg.typ.Nullable })
	rooms := new([2][window]row)
	return c.lazy(typ, args, func(n *node, rows []row) {
		for _, arg := range args {
			arg.run(rows)
			v := arg.vector
			chosen, open := split(rows, rooms, func(i row) bool { return !v.null[i] })
			n.take(arg, chosen)
			rows = open
		}
		for _, i := range rows {
			n.setNull(i)
		}
	})
}

func nullIf(c *compiler, args []*node) *node {
	return c.shared(args[0], func(a *node) *node {
		return c.choose([]*node{c.compare("=", a, args[1]), c.nullOf(a.typ), a})
	})
}

// extreme compiles greatest (1) and least (-1).
func extreme(sign int) builder {
	return func(c *compiler, args []*node) *node {
		return c.strict(c.unify(args), args, func(n *node, rows []row) {
			for k, i := range rows {
				best := args[0]
				for _, arg := range args[1:] {
					if order(arg, best, i) == sign {
						best = arg
					}
				}
				n.take(best, rows[k:k+1])
			}
		})
	}
}
