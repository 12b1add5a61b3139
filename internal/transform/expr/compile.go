package expr

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

// maxNodes limits the memory of a program. A node takes up to 7 KiB.
const maxNodes = 10_000

// Compile checks the types of the expression for these columns. The program keeps env.
func (e *Expr) Compile(columns []plugins.Column, env *Env) (*Program, error) {
	c := newCompiler(columns, env)
	root := c.compile(e.root)
	if root.typ.Kind == untyped {
		root = c.cast(root, typeString)
	}
	p, err := c.program(root)
	if name, bare := e.Column(); bare && err == nil {
		p.result = columns[c.found[name]]
		p.result.Name, p.result.Constant = "", nil
	}
	return p, err
}

// CompileCondition is Compile for an expression that must be true, false or NULL.
func (e *Expr) CompileCondition(columns []plugins.Column, env *Env) (*Program, error) {
	c := newCompiler(columns, env)
	return c.program(c.condition(c.compile(e.root)))
}

// compiler keeps its first error. After an error its methods return nodes that must not run.
type compiler struct {
	columns []plugins.Column
	found   map[string]int
	printed []int
	env     *Env
	zone    *time.Location
	m       *machine
	// site is the operation that is being compiled.
	site
	nodes int
	err   *Error
}

func newCompiler(columns []plugins.Column, env *Env) *compiler {
	maxValue := min(cmp.Or(env.MaxRowBytes, minBudget), maxBudget)
	budget := min(max(2*maxValue, minBudget), maxBudget)
	return &compiler{
		columns: columns, found: map[string]int{}, env: env, zone: cmp.Or(env.Zone, time.UTC),
		m: &machine{maxValue: maxValue, budget: budget, left: budget, refused: new(plugins.Refusals)},
	}
}

func (c *compiler) program(root *node) (*Program, error) {
	if c.err != nil {
		return nil, c.err
	}
	p := &Program{root: root, m: c.m, result: root.typ, printed: c.printed}
	for _, index := range c.found {
		p.inputs = append(p.inputs, index)
	}
	slices.Sort(p.inputs)
	p.inputs = slices.Compact(p.inputs)
	return p, nil
}

// refuse records an error, and returns NULL in place of the node.
func (c *compiler) refuse(at int, format string, args ...any) *node {
	if c.err == nil {
		c.err = errorAt(at, format, args...)
	}
	return c.nullOf(plugins.Column{})
}

func (c *compiler) compile(s *syntax) *node {
	args := make([]*node, len(s.args))
	for i, arg := range s.args {
		if args[i] = c.compile(arg); c.err != nil {
			return args[i]
		}
		if s.form == formOperator && s.text == "in" && i > 0 && args[i].literal {
			c.nodes-- // the list becomes a set
		}
	}
	c.site = site{what: s.text, at: s.at}
	if c.nodes++; c.nodes > maxNodes {
		return c.refuse(s.at, "the expression has more than %d values and operations: split it, or use IN", maxNodes)
	}
	switch s.form {
	case formBool:
		n := c.literalOf(typeBool)
		n.setBool(0, s.text == "true")
		return spread(n)
	case formNumber:
		return c.number(s.text, s.at)
	case formText:
		return c.text(s.text)
	case formColumn:
		return c.columnNamed(s.text)
	case formCast:
		c.trying = s.text == "try_cast"
		return c.cast(args[0], *s.to)
	case formOperator:
		return c.operator(s.text, args)
	case formCall:
		return functions()[s.text].call(c, args)
	}
	return c.nullOf(plugins.Column{})
}

func (c *compiler) node(typ plugins.Column) *node {
	return &node{vector: newVector(typ.Kind), typ: typ, run: nothing, m: c.m, site: c.site}
}

// literalOf returns a constant. The caller sets the first row and spreads it.
func (c *compiler) literalOf(typ plugins.Column) *node {
	n := c.node(typ)
	n.constant, n.literal = true, true
	return n
}

func spread(n *node) *node {
	n.spread()
	return n
}

func (c *compiler) nullOf(typ plugins.Column) *node {
	n := c.literalOf(nullable(typ))
	n.setNull(0)
	return spread(n)
}

func (c *compiler) text(value string) *node {
	n := c.literalOf(stringOf(max(utf8.RuneCountInString(value), 1)))
	n.data, n.ends[0] = append(make([]byte, 0, len(value)+textBlock), value...), int32(len(value))
	return spread(n)
}

func (c *compiler) integer(value int64) *node {
	n := c.literalOf(typeInt)
	if value != int64(int32(value)) {
		n.typ = typeBigint
	}
	n.ints[0] = value
	return spread(n)
}

// number compiles a literal: an integer if it is one, a double if it has an exponent, else a decimal.
func (c *compiler) number(text string, at int) *node {
	if x, err := strconv.ParseInt(text, 10, 64); err == nil {
		return c.integer(x)
	}
	if strings.ContainsAny(text, "eE") {
		x, err := strconv.ParseFloat(text, 64)
		if err != nil || math.IsInf(x, 0) {
			return c.refuse(at, "this is no number in the range of a double")
		}
		n := c.literalOf(typeDouble)
		n.floats[0] = x
		return spread(n)
	}
	d, ok := parseDecimal([]byte(text))
	if !ok {
		return c.refuse(at, "a number of at most %d digits is needed here", maxDigits)
	}
	n := c.literalOf(decimalOf(max(d.digits(), int(d.scale)), int(d.scale)))
	n.decimals[0] = d
	return spread(n)
}

// strict returns a node that is NULL where an argument is. The kernel computes the other rows.
func (c *compiler) strict(typ plugins.Column, args []*node, kernel func(n *node, rows []row)) *node {
	typ.Nullable = typ.Nullable || c.trying || anyNullable(args)
	n := c.node(typ)
	room := new([window]row)
	n.run = func(rows []row) {
		n.reset()
		live := rows
		for _, arg := range args {
			if arg.run(rows); arg.nulls {
				live = n.withoutNulls(arg, live, room)
			}
		}
		kernel(n, live)
	}
	return c.fold(n, args)
}

// lazy returns a node whose kernel runs the arguments itself.
func (c *compiler) lazy(typ plugins.Column, args []*node, kernel func(n *node, rows []row)) *node {
	n := c.node(typ)
	n.run = func(rows []row) {
		n.reset()
		kernel(n, rows)
	}
	return c.fold(n, args)
}

// fold computes a node at once if its arguments are constant. A node that fails stays as it is,
// because perhaps no row reaches it.
func (c *compiler) fold(n *node, args []*node) *node {
	if c.err != nil || slices.ContainsFunc(args, func(arg *node) bool { return !arg.constant }) {
		return n
	}
	c.m.refused.Reset(1)
	n.run(everyRow[:1])
	if c.m.left < 0 {
		return c.refuse(n.at, "the constant texts of the expression have more than %d bytes together", c.m.budget)
	}
	if c.m.refused.Len() == 0 {
		n.run, n.constant = nothing, true
		n.spread()
	}
	return n
}

// shared computes a node once for all its uses in what build returns.
func (c *compiler) shared(n *node, build func(use *node) *node) *node {
	if n.constant {
		return build(n)
	}
	use := *n
	use.run = nothing
	body := *build(&use)
	run := body.run
	body.run = func(rows []row) {
		n.run(rows)
		run(rows)
	}
	return &body
}
