package sqldriver

import (
	"database/sql"
	"encoding/hex"
	"fmt"

	"github.com/weft-hadoop/weft/plugins"
)

// column is one column of a result.
type column struct {
	// Column says what its values are delivered as.
	plugins.Column
	// Out is its place in the batch; -1 for a column of the key that is only read for
	// the position.
	Out int
}

// decoder turns the rows of one result into vectors. One goroutine at a time.
type decoder struct {
	columns []column
	keys    int // the first keys columns are the key
	// discreet hides columns that the job did not ask for from dirty rows.
	discreet bool
	// lenient delivers Damaged texts.
	lenient bool

	values   []any
	pointers []any
	last     []any // the key of the last row; nil if there was none
	// converters convert values whose kind differs from their column's.
	converters map[conversion]*plugins.Converter
	one        plugins.Vector
	refused    plugins.Refusals
}

// conversion identifies a converter by column and source kind.
type conversion struct {
	column int
	from   plugins.Kind
}

// newDecoder returns the decoder of a result whose first keys columns are the key.
func newDecoder(columns []column, keys int, discreet bool) *decoder {
	d := &decoder{columns: columns, keys: keys, discreet: discreet, values: make([]any, len(columns)),
		pointers: make([]any, len(columns)), converters: make(map[conversion]*plugins.Converter)}
	for i := range d.values {
		d.pointers[i] = &d.values[i]
	}
	return d
}

// Row adds the current row of a result to the batch: to its vectors, or to its refused
// rows. The caller adds constants and calls EndRow if taken is true.
func (d *decoder) Row(rows *sql.Rows, b *plugins.Batch, maxRowBytes int) (size int, taken bool, err error) {
	if err := rows.Scan(d.pointers...); err != nil {
		return 0, false, fmt.Errorf("read row: %w", err)
	}
	defer clear(d.values) // large values must not stay while the driver reads the next row
	d.last = append(d.last[:0], d.values[:d.keys]...)
	for _, value := range d.values {
		size += sizeOf(value)
	}
	if size > maxRowBytes {
		b.Refuse(plugins.RowError{Code: plugins.RowTooLarge, Raw: d.raw(),
			Cause: fmt.Sprintf("the row has at least %d bytes, the limit is %d (maxRowBytes)", size, maxRowBytes)}, size)
		return size, false, nil
	}
	for i := range d.columns {
		c := &d.columns[i]
		if c.Out < 0 {
			continue
		}
		if code, cause := d.append(&b.Columns[c.Out], i, d.values[i]); code != "" {
			b.Refuse(plugins.RowError{Column: c.Name, Code: code, Cause: "column " + c.Name + ": " + cause, Raw: d.raw()}, size)
			return size, false, nil
		}
	}
	return size, true, nil
}

// append appends a value to the vector of column i, or says why it does not fit.
func (d *decoder) append(v *plugins.Vector, i int, value any) (plugins.RowCode, string) {
	if value == nil {
		v.AppendNull()
		return "", ""
	}
	c := &d.columns[i].Column
	if appendDirect(v, c, value) {
		return "", ""
	}
	if text, ok := value.(Damaged); ok && !d.lenient {
		return plugins.RowEncoding, fmt.Sprintf("%.60q had bytes that its character set lacks; select the column as bytes to keep them", text)
	}
	kind := kindOf(value, c.Kind)
	if code, cause := doubtful(value, kind); code != "" {
		return code, cause
	}
	if kind == c.Kind {
		put(v, value)
		return "", ""
	}
	d.one.Reset(kind)
	put(&d.one, value)
	convert, ok := d.converters[conversion{i, kind}]
	if !ok {
		to := *c
		to.Nullable = true
		convert, _ = plugins.NewConverter(plugins.Column{Name: c.Name, Kind: kind, Scale: plugins.AnyScale}, to, nil) // nil: there is none
		d.converters[conversion{i, kind}] = convert
	}
	if convert == nil {
		return plugins.RowConversion, fmt.Sprintf("%s is no %s", plugins.CutRaw(string(plugins.AppendText(nil, &d.one, 0, 6))), c.SourceType)
	}
	d.refused.Reset(1)
	if convert.Convert(&d.one, &d.refused); d.refused.Len() > 0 {
		e := d.refused.Rows()[0]
		return e.Code, e.Cause
	}
	v.Append(&d.one, 0)
	return "", ""
}

// Last returns the key of the last row as a tuple of texts; nil if there was no row.
func (d *decoder) Last() ([]string, error) {
	if len(d.last) == 0 {
		return nil, nil
	}
	key := make([]string, d.keys)
	for i, value := range d.last {
		c := d.columns[i].Column
		if d.one.Reset(c.Kind); appendDirect(&d.one, &plugins.Column{Kind: c.Kind}, value) {
			key[i] = string(plugins.AppendText(nil, &d.one, 0, 6))
			continue
		}
		kind := kindOf(value, c.Kind)
		doubt, _ := doubtful(value, kind)
		d.one.Reset(kind)
		put(&d.one, value)
		switch {
		case value == nil || kind != c.Kind || doubt != "":
			return nil, fmt.Errorf("column %s of the key holds %v, which is no %s: the rows behind it cannot be found", c.Name, value, c.SourceType)
		case kind == plugins.KindBytes:
			key[i] = hex.EncodeToString(d.one.Bytes(0))
		default:
			key[i] = string(plugins.AppendText(nil, &d.one, 0, 6))
		}
	}
	return key, nil
}

// raw renders the row as a JSON object of texts. A key that the job does not ask for
// helps to find the row.
func (d *decoder) raw() string {
	var columns []plugins.Column
	var vectors []plugins.Vector
	for i, c := range d.columns {
		if c.Out < 0 && d.discreet {
			continue
		}
		var v plugins.Vector
		v.Reset(kindOf(d.values[i], c.Kind))
		put(&v, d.values[i])
		columns, vectors = append(columns, plugins.Column{Name: c.Name, Scale: plugins.AnyScale}), append(vectors, v)
	}
	return plugins.RawOf(columns, vectors, 0)
}
