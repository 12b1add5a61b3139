package elasticsearch

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// decoder turns hits into rows. It passes over each document once.
type decoder struct {
	columns      []valueDecoder
	fields, meta pathNode
	// source says that searches ask for _source. They ask for all of it: to select fields, the server parses
	// the document and rounds each fraction to a double.
	source      bool
	maxRowBytes int
}

// pathNode is a step in the paths of the columns.
type pathNode struct {
	columns  []int // whose path ends here
	children map[string]*pathNode
	items    map[int]*pathNode // the children whose names may be places in an array
}

func (n *pathNode) add(path string, column int) {
	for name := range strings.SplitSeq(path, ".") {
		if n.children == nil {
			n.children, n.items = map[string]*pathNode{}, map[int]*pathNode{}
		}
		if n.children[name] == nil {
			n.children[name] = &pathNode{}
		}
		if item, ok := fieldpath.Item(name); ok {
			n.items[item] = n.children[name]
		}
		n = n.children[name]
	}
	n.columns = append(n.columns, column)
}

func newDecoder(setup plugins.Setup, specs []textfile.ColumnSpec, x *index) (_ *decoder, err error) {
	d := &decoder{columns: make([]valueDecoder, len(setup.Columns)), maxRowBytes: setup.MaxRowBytes}
	for i, column := range setup.Columns {
		c, f := &d.columns[i], x.field(column.Name)
		if len(specs) > 0 {
			f.format = cmp.Or(specs[i].Format, f.format)
		}
		if c.Column, c.zone = column, time.UTC; setup.Dialect != plugins.DialectNative && c.Kind == plugins.KindTimestamp {
			c.zone = setup.Zone // the old tools pass a time without a zone on as it is
		}
		c.dates, _ = parseDateFormats(f.format)
		if isNumber(c.Kind) {
			if c.exact, err = plugins.NewConverter(plugins.Column{Kind: plugins.KindString}, column, nil); err != nil {
				return nil, err
			}
		}
		switch {
		case c.Constant != nil:
		case c.Name == metaID, c.Name == metaIndex, c.Name == metaRouting, c.Name == metaSource:
			d.meta.add(c.Name, i)
			d.source = d.source || c.Name == metaSource
		default:
			d.fields.add(c.Name, i)
			d.source = true
		}
	}
	return d, nil
}

// decode appends a hit to the batch, as a row or as a refused row. It returns the hit's sort value.
func (d *decoder) decode(b *plugins.Batch, hit string) (sequence int64) {
	for i := range d.columns {
		d.columns[i].found = d.columns[i].found[:0]
	}
	size := 1
	for key, value := range gjson.Parse(hit).ForEach {
		switch key.Str {
		case "sort":
			sequence = gjson.Parse(strings.TrimPrefix(value.Raw, "[")).Int()
		case metaSource:
			d.collect(&d.fields, value)
		}
		if n := d.meta.children[key.Str]; n != nil {
			d.collect(n, value)
		}
	}
	for i := range d.columns {
		for _, f := range d.columns[i].found {
			size += len(f.value.Raw)
		}
	}
	var refusal *plugins.RowError
	if size > d.maxRowBytes {
		refusal = &plugins.RowError{Code: plugins.RowTooLarge, Cause: fmt.Sprintf("the columns have %d bytes; maxRowBytes is %d", size, d.maxRowBytes)}
	}
	for i := 0; i < len(d.columns) && refusal == nil; i++ {
		refusal = d.columns[i].appendTo(&b.Columns[i])
	}
	if refusal == nil {
		b.EndRow(size)
		return sequence
	}
	refusal.Raw = strings.Clone(plugins.CutRaw(hit))
	b.Refuse(*refusal, size)
	return sequence
}

// collect gives a value to the columns at and below a node. For the server {"a.b": 1},
// {"a": {"b": 1}} and {"a": [{"b": 1}]} all have the field a.b.
func (d *decoder) collect(n *pathNode, value gjson.Result) {
	for _, i := range n.columns {
		d.columns[i].found = append(d.columns[i].found, foundValue{value: value})
	}
	d.descend(n, value)
}

func (d *decoder) descend(n *pathNode, value gjson.Result) {
	if n.children == nil || value.Type != gjson.JSON {
		return
	}
	for key, inner := range value.ForEach {
		if key.Type == gjson.String {
			d.collectMember(n, key.Str, inner)
			continue
		}
		if item := n.items[int(key.Num)]; item != nil {
			d.collect(item, inner)
		}
		d.descend(n, inner)
	}
}

func (d *decoder) collectMember(n *pathNode, key string, value gjson.Result) {
	name, rest, dotted := strings.Cut(key, ".")
	switch n = n.children[name]; {
	case n == nil:
	case !dotted:
		d.collect(n, value)
	default:
		for _, i := range n.columns {
			d.columns[i].found = append(d.columns[i].found, foundValue{member: rest, value: value})
		}
		d.collectMember(n, rest, value)
	}
}

// foundValue is a value of a column, or one member of it.
type foundValue struct {
	member string
	value  gjson.Result
}

// valueDecoder makes the values of one column.
type valueDecoder struct {
	plugins.Column
	found []foundValue // in the current document
	dates dateFormats
	zone  *time.Location // of dates that have none
	text  []byte
	// exact checks width, precision and scale of numbers. It converts the vector one.
	exact   *plugins.Converter
	one     plugins.Vector
	refused plugins.Refusals
}

// value joins what was found: members become an object, and several values a list.
func (c *valueDecoder) value() gjson.Result {
	switch {
	case c.Constant != nil && c.Kind == plugins.KindJSON && gjson.Valid(*c.Constant):
		return gjson.Parse(*c.Constant)
	case c.Constant != nil:
		return gjson.Result{Type: gjson.String, Str: *c.Constant, Raw: string(appendString(nil, []byte(*c.Constant)))}
	case len(c.found) == 0:
		return gjson.Result{}
	case len(c.found) == 1 && c.found[0].member == "":
		return c.found[0].value
	}
	var values, members []string
	for _, f := range c.found {
		if f.member == "" {
			values = append(values, f.value.Raw)
		} else {
			members = append(members, string(appendString(nil, []byte(f.member)))+":"+f.value.Raw)
		}
	}
	if len(members) > 0 {
		values = append(values, "{"+strings.Join(members, ",")+"}")
	}
	if len(values) == 1 {
		return gjson.Parse(values[0])
	}
	return gjson.Parse("[" + strings.Join(values, ",") + "]")
}

func (c *valueDecoder) refuse(code plugins.RowCode, format string, args ...any) *plugins.RowError {
	return &plugins.RowError{Column: c.Name, Code: code, Cause: fmt.Sprintf(format, args...)}
}

func (c *valueDecoder) appendTo(v *plugins.Vector) *plugins.RowError {
	value, textual := c.value(), c.Kind == plugins.KindString || c.Kind == plugins.KindJSON
	if !textual && value.IsArray() {
		if n := value.Get("#").Int(); n > 1 {
			return c.refuse(plugins.RowConversion, `the field has %d values; read it with "type": "json"`, n)
		}
		value = value.Get("0")
	}
	text := value.Raw
	if value.Type == gjson.String && c.Kind != plugins.KindJSON {
		text = value.Str
	}
	switch {
	case value.Type == gjson.Null, text == "" && !textual && c.Kind != plugins.KindBytes:
		v.AppendNull()
		return nil
	case isDated(c.Kind):
		return c.appendDate(v, text)
	case c.Kind == plugins.KindInt64 || c.Kind == plugins.KindUint64:
		if whole, fraction, _ := strings.Cut(text, "."); strings.Trim(fraction, "0") == "" {
			text = whole
		}
	}
	if c.exact != nil && (c.Length > 0 || c.Precision > 0 || c.Kind == plugins.KindDecimal && strings.ContainsAny(text, "eE")) {
		return c.appendExact(v, text)
	}
	c.text = append(c.text[:0], text...)
	if err := plugins.ParseText(v, c.text); err != nil {
		code := plugins.RowConversion
		if e, ok := errors.AsType[*plugins.ParseError](err); ok {
			code = e.Code
		}
		return c.refuse(code, "%v", err)
	}
	return nil
}

func (c *valueDecoder) appendExact(v *plugins.Vector, text string) *plugins.RowError {
	c.one.Reset(plugins.KindString)
	c.one.AppendString(text)
	c.refused.Reset(1)
	if c.exact.Convert(&c.one, &c.refused); c.refused.Len() > 0 {
		return &c.refused.Rows()[0]
	}
	v.Append(&c.one, 0)
	return nil
}

func (c *valueDecoder) appendDate(v *plugins.Vector, text string) *plugins.RowError {
	switch t, ok := c.dates.parse(text, c.zone); {
	case !ok:
		return c.refuse(plugins.RowConversion, "%.60q is no date in the format of the field", text)
	case t.Nanosecond()%1000 != 0:
		return c.refuse(plugins.RowPrecision, `%.60q has nanoseconds; read it with "type": "string"`, text)
	case c.Kind != plugins.KindDate:
		v.AppendInt(t.UnixMicro())
	case t.UnixMicro()%day != 0:
		return c.refuse(plugins.RowPrecision, `%.60q has a time of day; read it with "type": "timestamp"`, text)
	default:
		v.AppendInt(t.UnixMicro() / day)
	}
	return nil
}
