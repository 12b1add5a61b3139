package hivetype

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// anyJSON is the type of stored values whose type only their JSON tells.
var anyJSON = &Type{Value: plugins.Column{Kind: plugins.KindString, Nullable: true}}

// caster converts the values of one type, or of a part of it.
type caster struct {
	from, to *Type
	// rules is nil if primitive values stay as they are.
	rules *Rules
	leaf  *leaf
	// bytesAreText says that a Projection finds bytes where a string is declared.
	bytesAreText bool
	// parts follow to.Parts. A field that the stored struct lacks has none.
	parts []*caster
	// target has the place in to of each field of from; -1 for none.
	target []int

	value plugins.Vector
	// fields are the values of a struct, or the keys and values of a map. keys has the place of each key there.
	fields   [][]byte
	keys     map[string]int
	keyTexts []byte
}

func newCaster(from, to *Type, rules *Rules) (c *caster, err error) {
	c = &caster{from: from, to: to, rules: rules, keys: map[string]int{}}
	isJSON := from.Nesting == Primitive && (from.Value.Kind == plugins.KindString || from.Value.Kind == plugins.KindJSON)
	switch {
	case to.Nesting == Primitive && rules == nil:
		return c, nil
	case to.Nesting == Primitive:
		c.leaf, err = newLeaf(from.Column(), to.Value, rules)
		return c, err
	case isJSON:
		c.from = anyJSON
	case from.Nesting != to.Nesting:
		return nil, fmt.Errorf("%s cannot become %s", from, to)
	}
	c.target = slices.Repeat([]int{-1}, len(from.Names))
	for i, part := range to.Parts {
		stored := anyJSON
		if !isJSON {
			at := c.sourceOf(i)
			if at < 0 {
				c.parts = append(c.parts, nil)
				continue
			}
			if stored = from.Parts[at]; to.Nesting == Struct {
				c.target[at] = i
			}
		}
		inner, err := newCaster(stored, part, rules)
		if err != nil {
			return nil, err
		}
		c.parts = append(c.parts, inner)
	}
	return c, nil
}

// sourceOf returns the place in from of a part of to; -1 if there is none.
func (c *caster) sourceOf(part int) int {
	switch {
	case c.to.Nesting == Struct && c.rules.Storage != Delimited && c.rules.Storage != Partition:
		return c.from.field(c.to.Names[part])
	case part < len(c.from.Parts):
		return part
	}
	return -1
}

// appendValue appends the value of a text to a vector of the column.
func (c *caster) appendValue(dst *plugins.Vector, text []byte, n *note) error {
	if c.leaf != nil {
		if err := c.leaf.append(dst, text, n); err != nil || c.leaf.nanos == 0 {
			return err
		}
		return &refusal{plugins.RowPrecision, fmt.Sprintf("%q has nanoseconds: read the column as a string, or set truncateNanos", text)}
	}
	if !plugins.ValidUTF8(text) {
		text, n.change = replaceInvalid(text), replacedBytes
	}
	s, err := Scan(text)
	if err != nil {
		return fmt.Errorf("%.60q is no %s", text, c.to)
	}
	if dst.Data, err = c.appendJSON(dst.Data, s.Value(), n); err == nil {
		dst.EndValue()
	}
	return err
}

// appendJSON appends the JSON of a value in the type to.
func (c *caster) appendJSON(dst, value []byte, n *note) ([]byte, error) {
	switch first, nesting := value[0], c.to.Nesting; {
	case first == '"' && c.bytesAreText:
		c.value.Reset(plugins.KindBytes)
		err := ParseBinary(&c.value, Unquote(value))
		if err == nil {
			c.value.Kind = plugins.KindString
			dst = AppendJSON(dst, &c.value, 0)
		}
		return dst, err
	case first == 'n', nesting == Primitive && c.leaf == nil:
		return append(dst, value...), nil
	case nesting == Primitive:
		return c.appendLeaf(dst, value, n)
	case nesting == Struct && first == '{':
		return c.appendStruct(dst, value, n)
	case nesting == Map && first == '{':
		return c.appendMap(dst, value, n)
	case nesting == Array && first == '[':
		return appendList(dst, value, func(dst, element []byte, _ int) ([]byte, error) { return c.parts[0].appendJSON(dst, element, n) })
	case nesting == Map && first == '[': // pairs
		return appendList(dst, value, func(dst, pair []byte, _ int) ([]byte, error) {
			return appendList(dst, pair, func(dst, half []byte, i int) ([]byte, error) { return c.parts[i%2].appendJSON(dst, half, n) })
		})
	}
	return dst, fmt.Errorf("%.60s is no %s", value, c.to)
}

func appendList(dst, list []byte, element func(dst, value []byte, i int) ([]byte, error)) (_ []byte, err error) {
	if list[0] != '[' {
		return dst, fmt.Errorf("%.60s is no list", list)
	}
	s := Scanner{list[1:]}
	dst = append(dst, '[')
	for i := 0; err == nil && !s.atEnd(); i++ {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst, err = element(dst, s.Value(), i)
	}
	return append(dst, ']'), err
}

// atEnd says that the next token ends an array or an object.
func (s Scanner) atEnd() bool { return IsEnd(s.Token()) }

func (c *caster) appendLeaf(dst, token []byte, n *note) (_ []byte, err error) {
	text := Unquote(token)
	if c.rules.Storage == JSON {
		text = JSONText(token, c.to.Value.Kind, c.rules)
	} else if c.from.Value.Kind == plugins.KindBytes {
		c.value.Reset(plugins.KindBytes)
		if err := ParseBinary(&c.value, text); err != nil {
			return dst, err
		}
		text = bytes.Clone(c.value.Bytes(0))
	}
	c.value.Reset(c.to.Value.Kind)
	if err := c.leaf.append(&c.value, text, n); err != nil {
		return dst, err
	}
	if c.leaf.nanos != 0 { // JSON has room for them
		return fmt.Appendf(plugins.AppendText(append(dst, '"'), &c.value, 0, 6), `%03d"`, c.leaf.nanos), nil
	}
	return AppendJSON(dst, &c.value, 0), nil
}

func (c *caster) appendStruct(dst, object []byte, n *note) (_ []byte, err error) {
	c.fields = slices.Grow(c.fields[:0], len(c.parts))[:len(c.parts)]
	clear(c.fields)
	s := Scanner{object[1:]}
	for i := 0; !s.atEnd(); i++ {
		name, value, at := s.Token(), s.Value(), -1
		if c.from == anyJSON {
			at = c.to.field(string(Unquote(name)))
		} else if i < len(c.target) {
			at = c.target[i]
		}
		if at >= 0 {
			c.fields[at] = value
		}
	}
	dst = append(dst, '{')
	for i, value := range c.fields {
		if i > 0 {
			dst = append(dst, ',')
		}
		if dst = append(AppendString(dst, c.to.Names[i]), ':'); value == nil {
			dst = append(dst, "null"...)
		} else if dst, err = c.parts[i].appendJSON(dst, value, n); err != nil {
			return dst, err
		}
	}
	return append(dst, '}'), nil
}

// appendMap leaves out entries whose key is NULL. Of equal keys LazySimpleSerDe keeps the first value, and the
// others keep the last.
func (c *caster) appendMap(dst, object []byte, n *note) (_ []byte, err error) {
	const lost = "lost an entry whose key is NULL or there twice"
	c.fields, c.keyTexts = c.fields[:0], c.keyTexts[:0]
	clear(c.keys)
	for s := (Scanner{object[1:]}); !s.atEnd(); {
		start := len(c.keyTexts)
		if c.keyTexts, err = c.parts[0].appendJSON(c.keyTexts, s.Token(), n); err != nil {
			return dst, err
		}
		key, value := c.keyTexts[start:], s.Value()
		switch at, isKnown := c.keys[string(key)]; {
		case !isKnown && key[0] != 'n':
			c.keys[string(key)], c.fields = len(c.fields), append(c.fields, key, value)
		case isKnown && (c.rules == nil || c.rules.Storage != Delimited):
			c.fields[at+1], n.change = value, lost
		default:
			n.change = lost
		}
	}
	dst = append(dst, '{')
	for i := 0; i < len(c.fields) && err == nil; i += 2 {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst, err = c.parts[1].appendJSON(append(AppendString(dst, Unquote(c.fields[i])), ':'), c.fields[i+1], n)
	}
	return append(dst, '}'), err
}

// Projection gives the structs in JSON values exactly the fields of a declared type. It finds them by name.
// It also reads bytes as text where that type has a string, because some writers of Parquet do not annotate their strings.
type Projection struct {
	root  *caster
	text  []byte
	spare plugins.Vector
}

// NewProjection returns the projection of the type of one column to that of another; nil if it would change nothing. from may
// be without a type.
func NewProjection(from, to plugins.Column) *Projection {
	t, err := TypeOf(to)
	if err != nil || to.Nested == "" {
		return nil
	}
	root, _ := newCaster(anyJSON, t, nil) // JSON can be of any type
	stored, err := TypeOf(from)
	if hasTexts := err == nil && root.findBytes(stored); !hasTexts && !strings.Contains(to.Nested, "struct<") {
		return nil
	}
	return &Projection{root: root}
}

// findBytes sets bytesAreText in c and its parts, and reports whether it has set any.
func (c *caster) findBytes(stored *Type) (found bool) {
	if stored.Nesting != c.to.Nesting {
		return false
	}
	c.bytesAreText = stored.Nesting == Primitive && stored.Value.Kind == plugins.KindBytes && c.to.Value.Kind == plugins.KindString
	for i, part := range c.parts {
		if stored.Nesting == Struct {
			i = stored.field(c.to.Names[i])
		}
		found = i >= 0 && part.findBytes(stored.Parts[i]) || found
	}
	return found || c.bytesAreText
}

// Apply returns a value with the declared fields, which is valid until the next call. A value of another
// shape stays as it is.
func (p *Projection) Apply(value []byte) []byte {
	s, err := Scan(value)
	if err == nil {
		p.text, err = p.root.appendJSON(p.text[:0], s.Value(), new(note))
	}
	if err != nil {
		return value
	}
	return p.text
}

// ApplyToAll is Apply for the values of a vector.
func (p *Projection) ApplyToAll(v *plugins.Vector) {
	p.spare.Reset(v.Kind)
	for i := range v.Len() {
		if v.IsNull(i) {
			p.spare.AppendNull()
		} else {
			p.spare.AppendBytes(p.Apply(v.Bytes(i)))
		}
	}
	*v, p.spare = p.spare, *v
}
