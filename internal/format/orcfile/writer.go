package orcfile

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/plugins"
)

// stripeBytes is how much memory a stripe may take. A job that copies ORC files holds two stripes.
const stripeBytes = 24 << 20

// writer writes one file.
type writer struct {
	*orc.Writer
	columns []column
	vectors []orc.Vector
}

// column brings the values of a column into the form of package orc.
type column struct {
	typ *orc.Type
	// nested reads the JSON of a nested column; nil for the others.
	nested *hivetype.Values
	valid  []uint64
}

func create(file io.Writer, columns []plugins.Column, o fileformat.TypedOptions) (fileformat.TypedWriter, error) {
	options, err := parseOptions(o)
	if err != nil {
		return nil, err
	}
	w := &writer{vectors: make([]orc.Vector, len(columns))}
	rows := &orc.Type{Kind: orc.Struct}
	settings := orc.WriterOptions{Compression: options.compression, StripeBytes: stripeBytes, Julian: o.IsJulian}
	rows.Names = namesInFile(columns)
	number := 1
	for _, c := range columns {
		t, err := hivetype.TypeOf(c)
		if err != nil {
			return nil, err
		}
		typ, err := toORC(t)
		if err != nil {
			return nil, fmt.Errorf("column %q: %w", c.Name, err)
		}
		var values *hivetype.Values
		if t.Nesting != hivetype.Primitive {
			if values, err = hivetype.NewValues(t); err != nil {
				return nil, err
			}
		}
		w.columns = append(w.columns, column{typ: typ, nested: values})
		rows.Children = append(rows.Children, typ)
		isSame := func(name string) bool { return strings.EqualFold(name, c.Name) }
		if i := slices.IndexFunc(options.bloom, isSame); i >= 0 {
			settings.BloomFilters = append(settings.BloomFilters, number)
			options.bloom = slices.Delete(options.bloom, i, i+1)
		}
		number += places(typ)
	}
	if len(options.bloom) > 0 {
		return nil, fmt.Errorf("orc.bloomFilters names %q, which is no column", options.bloom[0])
	}
	w.Writer, err = orc.NewWriter(file, rows, settings)
	return w, err
}

// namesInFile returns the names in lower case, because Hive 3.1 finds no others. Names that differ only in
// their case stay as they are.
func namesInFile(columns []plugins.Column) []string {
	names, uses := make([]string, len(columns)), map[string]int{}
	for i, c := range columns {
		names[i] = strings.ToLower(c.Name)
		uses[names[i]]++
	}
	for i, c := range columns {
		if uses[names[i]] > 1 {
			names[i] = c.Name
		}
	}
	return names
}

// Write implements fileformat.TypedWriter.
func (w *writer) Write(columns []plugins.Vector, from, to int) error {
	for i := range columns {
		if err := w.columns[i].take(&w.vectors[i], &columns[i], from, to); err != nil {
			return err
		}
	}
	return w.Writer.Write(w.vectors, 0, to-from)
}

// take sets v to the values [from, to) of source.
func (c *column) take(v *orc.Vector, source *plugins.Vector, from, to int) error {
	if c.nested != nil {
		return c.parse(v, source, from, to)
	}
	v.Len, v.Nulls = to-from, source.Nulls
	if source.Nulls > 0 {
		v.Valid = c.validOf(source, from, to)
	}
	switch {
	case c.typ.Kind == orc.Decimal:
		return c.decimals(v, source, from, to)
	case source.InData():
		v.Offsets, v.Data = source.Offsets[from:to+1], source.Data
	case c.typ.Kind == orc.Float || c.typ.Kind == orc.Double:
		v.Floats = source.Floats[from:to]
	default:
		v.Ints = source.Ints[from:to]
	}
	return nil
}

// validOf returns the bits of source that begin at the index from.
func (c *column) validOf(source *plugins.Vector, from, to int) []uint64 {
	words := source.Valid[from/64:]
	shift := from % 64
	if shift == 0 {
		return words
	}
	c.valid = c.valid[:0]
	for i := range (to - from + 63) / 64 {
		word := words[i] >> shift
		if i+1 < len(words) {
			word |= words[i+1] << (64 - shift)
		}
		c.valid = append(c.valid, word)
	}
	return c.valid
}

// decimals reads the texts of a decimal column.
func (c *column) decimals(v *orc.Vector, source *plugins.Vector, from, to int) error {
	v.Ints, v.High = v.Ints[:0], v.High[:0]
	isLong := false
	for i := from; i < to; i++ {
		low, high, err := c.decimal(source, i)
		if err != nil {
			return err
		}
		v.Ints, v.High = append(v.Ints, low), append(v.High, high)
		isLong = isLong || high != low>>63
	}
	if !isLong {
		v.High = v.High[:0]
	}
	return nil
}

func (c *column) decimal(source *plugins.Vector, i int) (low, high int64, err error) {
	if source.IsNull(i) {
		return 0, 0, nil
	}
	low, high, ok := orc.ParseDecimal(source.Bytes(i), c.typ.Scale)
	if !ok {
		return 0, 0, fmt.Errorf("%q is not of the type %s", source.Bytes(i), c.typ)
	}
	return low, high, nil
}

// refuse implements TypedFormat.Refuse.
func refuse(_ fileformat.TypedOptions, c plugins.Column, v *plugins.Vector, refused *plugins.Refusals) {
	const lastSecond = `"1969-12-31 23:59:59.`
	var isBad func(row int) bool
	switch {
	case c.Kind == plugins.KindTimestamp:
		isBad = func(row int) bool { return !orc.HoldsInstant(v.Ints[row]) }
	case c.Nested != "" && bytes.Contains(v.Data, []byte(lastSecond)):
		values, err := hivetype.ValuesOf(c)
		if err != nil {
			return // create reports it
		}
		isBad = func(row int) bool {
			values.Reset()
			return values.Parse(v.Bytes(row)) == nil && hasBadInstant(values)
		}
	default:
		return
	}
	for row := range v.Len() {
		if !v.IsNull(row) && isBad(row) {
			refused.Add(plugins.RowError{Index: row, Column: c.Name, Code: plugins.RowOverflow,
				Cause: "ORC cannot hold an instant inside the last second before 1970"})
		}
	}
}

func hasBadInstant(v *hivetype.Values) bool {
	if v.Leaf.Kind == plugins.KindTimestamp {
		return slices.ContainsFunc(v.Leaf.Ints, func(micros int64) bool { return !orc.HoldsInstant(micros) })
	}
	return slices.ContainsFunc(v.Parts, hasBadInstant)
}
