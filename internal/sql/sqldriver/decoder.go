package sqldriver

import (
	"database/sql"
	"encoding/hex"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// column is one column of a result.
type column struct {
	// Column says what its values are delivered as.
	plugins.Column
	// BatchIndex is its place in the batch; -1 for a column of the key that is only read for
	// the position.
	BatchIndex int
}

// decoder turns the rows of one result into vectors. One goroutine at a time.
type decoder struct {
	columns    []column
	keyColumns int // the first keys columns are the key
	// hideKeys hides columns that the job did not ask for from dirty rows.
	hideKeys bool
	// lenient delivers DamagedText values.
	lenient bool
	// respellings is nil unless the target is of the same system, and would keep a text as it is.
	respellings *respellings
	// respell is empty, or has the result of System.Respell for each column.
	respell []func(any) any
	// zones has the zone of the texts without an offset, by the index of their column of instants. Other columns have UTC.
	zones map[int]*time.Location
	// reinterpret is that of the System; it may be nil.
	reinterpret func(plugins.Column, any) (any, string)

	values   []any
	pointers []any
	lastKey  []any // the key of the last row; nil if there was none
	// converters convert values whose kind differs from their column's.
	converters map[conversion]*plugins.Converter
	scratch    plugins.Vector
	refused    plugins.Refusals
}

// conversion identifies a converter by column and source kind.
type conversion struct {
	column int
	from   plugins.Kind
}

// newDecoder returns the decoder of a result whose first keys columns are the key.
func newDecoder(columns []column, keys int, hideKeys bool) *decoder {
	d := &decoder{columns: columns, keyColumns: keys, hideKeys: hideKeys, values: make([]any, len(columns)),
		pointers: make([]any, len(columns)), zones: map[int]*time.Location{}, converters: make(map[conversion]*plugins.Converter)}
	for i := range d.values {
		d.pointers[i] = &d.values[i]
	}
	return d
}

// decodeRow adds the current row of a result to the batch: to its vectors, or to its refused
// rows. The caller adds constants and calls EndRow if taken is true.
func (d *decoder) decodeRow(rows *sql.Rows, b *plugins.Batch, maxRowBytes int) (size int, taken bool, err error) {
	if err := rows.Scan(d.pointers...); err != nil {
		return 0, false, fmt.Errorf("read row: %w", err)
	}
	defer clear(d.values) // large values must not stay while the driver reads the next row
	d.lastKey = append(d.lastKey[:0], d.values[:d.keyColumns]...)
	for i, respell := range d.respell {
		if respell != nil {
			d.values[i] = respell(d.values[i])
		}
	}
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
		if c.BatchIndex < 0 {
			continue
		}
		code, cause := d.append(&b.Columns[c.BatchIndex], i, d.values[i])
		if code != "" && d.reinterpret != nil {
			if other, hint := d.reinterpret(c.Column, d.values[i]); other != nil {
				code, _ = d.append(&b.Columns[c.BatchIndex], i, other) // the first cause shows the stored value
			} else if hint != "" {
				cause += " (" + hint + ")"
			}
		}
		if code != "" {
			b.Refuse(plugins.RowError{Column: c.Name, Code: code, Cause: "column " + c.Name + ": " + cause, Raw: d.raw()}, size)
			return size, false, nil
		}
		if d.respellings != nil {
			d.respellings.notice(&c.Column, &b.Columns[c.BatchIndex], d.values[i])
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
	if c.Tagged {
		value = sqlconn.Tag(value)
	}
	if appendDirect(v, c, value) {
		return "", ""
	}
	if text, ok := value.(DamagedText); ok && !d.lenient {
		return plugins.RowEncoding, fmt.Sprintf("%.60q had bytes that its character set lacks; select the column as bytes to keep them", text)
	}
	kind := kindOf(value, c.Kind)
	if code, cause := checkValue(value, kind); code != "" {
		return code, cause
	}
	if kind == c.Kind {
		appendValue(v, value)
		return "", ""
	}
	d.scratch.Reset(kind)
	appendValue(&d.scratch, value)
	convert, ok := d.converters[conversion{i, kind}]
	if !ok {
		to := *c
		to.Nullable = true
		convert, _ = plugins.NewConverter(plugins.Column{Name: c.Name, Kind: kind, Scale: plugins.AnyScale}, to, d.zones[i]) // nil: there is none
		d.converters[conversion{i, kind}] = convert
	}
	if convert == nil {
		return plugins.RowConversion, fmt.Sprintf("%s is no %s", plugins.CutRaw(string(plugins.AppendText(nil, &d.scratch, 0, 6))), c.SourceType)
	}
	d.refused.Reset(1)
	if convert.Convert(&d.scratch, &d.refused); d.refused.Len() > 0 {
		e := d.refused.Rows()[0]
		return e.Code, e.Cause
	}
	v.Append(&d.scratch, 0)
	return "", ""
}

// LastKey returns the key of the last row as a tuple of texts; nil if there was no row.
func (d *decoder) LastKey() ([]string, error) {
	if len(d.lastKey) == 0 {
		return nil, nil
	}
	key := make([]string, d.keyColumns)
	for i, value := range d.lastKey {
		c := d.columns[i].Column
		if d.scratch.Reset(c.Kind); appendDirect(&d.scratch, &plugins.Column{Kind: c.Kind}, value) {
			key[i] = string(plugins.AppendText(nil, &d.scratch, 0, 6))
			continue
		}
		kind := kindOf(value, c.Kind)
		doubt, _ := checkValue(value, kind)
		d.scratch.Reset(kind)
		appendValue(&d.scratch, value)
		switch {
		case value == nil || kind != c.Kind || doubt != "":
			return nil, fmt.Errorf("column %s of the key holds %v, which is no %s: the rows behind it cannot be found", c.Name, value, c.SourceType)
		case kind == plugins.KindBytes:
			key[i] = hex.EncodeToString(d.scratch.Bytes(0))
		default:
			key[i] = string(plugins.AppendText(nil, &d.scratch, 0, 6))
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
		if c.BatchIndex < 0 && d.hideKeys {
			continue
		}
		var v plugins.Vector
		v.Reset(kindOf(d.values[i], c.Kind))
		appendValue(&v, d.values[i])
		columns, vectors = append(columns, plugins.Column{Name: c.Name, Scale: plugins.AnyScale}), append(vectors, v)
	}
	return plugins.RawOf(columns, vectors, 0)
}
