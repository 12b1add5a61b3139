package serde

import (
	"bytes"
	"math"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// RowFormat is how the values of a row make a line. One goroutine uses it at a time.
type RowFormat interface {
	// Split returns the fields of a line as the texts of a delimited file: bytes are base64, nested
	// values are JSON, and nil is NULL. They are valid until the next call.
	Split(line []byte) ([][]byte, *plugins.RowError)

	// appendField appends value i of v as a field, with the punctuation that belongs to that
	// column. It returns an error for a value that would not be read back.
	appendField(dst []byte, column int, v *plugins.Vector, i int) ([]byte, *plugins.RowError)
	// forbidden returns the characters that a text must not have.
	forbidden() string
}

// EncoderOptions are what an Encoder needs to know.
type EncoderOptions struct {
	Format RowFormat
	// Target are the columns of the batches.
	Target []plugins.Column
	// From says which column of the batch each field of a line is; -1 for one that is always
	// NULL. nil: the line has the columns of the batch.
	From []int
	// Replacement takes the place of characters that the format cannot hold; nil makes the row dirty.
	Replacement *string
	// OnlyFinite makes rows with NaN or infinity dirty.
	OnlyFinite bool
}

// Encoder turns batches into lines. It has the methods of textfile.Encoder.
type Encoder struct {
	EncoderOptions
	nested   *hivetype.Normalizer
	replacer *strings.Replacer
	spares   []plugins.Vector
	null     plugins.Vector
	// lines are those of the batch. Row i is lines[offsets[i]:offsets[i+1]], and empty if it is refused.
	lines   []byte
	offsets []int
}

// NewEncoder returns an Encoder.
func NewEncoder(o EncoderOptions) (*Encoder, error) {
	e := &Encoder{EncoderOptions: o, spares: make([]plugins.Vector, len(o.Target))}
	e.null.Reset(plugins.KindString)
	e.null.AppendNull()
	if o.From == nil {
		for i := range o.Target {
			e.From = append(e.From, i)
		}
	}
	if o.Replacement != nil {
		var pairs []string
		for _, c := range o.Format.forbidden() {
			pairs = append(pairs, string(c), *o.Replacement)
		}
		e.replacer = strings.NewReplacer(pairs...)
	}
	var err error
	e.nested, err = hivetype.NewNormalizer(o.Target)
	return e, err
}

// Begin encodes the rows of b, and adds those that cannot be written to refused. It replaces values of b with the
// values that a reader gets, so that the hashes match the file.
func (e *Encoder) Begin(b *plugins.Batch, refused *plugins.Refusals) {
	const keepBytes = 16 << 20 // one huge row must not hold its memory
	e.nested.Normalize(b, refused)
	if e.OnlyFinite {
		e.refuseNotFinite(b, refused)
	}
	if e.replacer != nil {
		e.replace(b)
	}
	if cap(e.lines) > keepBytes {
		e.lines = nil
	}
	e.lines, e.offsets = e.lines[:0], append(e.offsets[:0], 0)
	for row := range b.Rows {
		if !refused.Has(row) {
			e.addLine(b, row, refused)
		}
		e.offsets = append(e.offsets, len(e.lines))
	}
}

func (e *Encoder) addLine(b *plugins.Batch, row int, refused *plugins.Refusals) {
	lines := e.lines
	for column, from := range e.From {
		v, i := &e.null, 0
		if from >= 0 {
			v, i = &b.Columns[from], row
		}
		var refusal *plugins.RowError
		if lines, refusal = e.Format.appendField(lines, column, v, i); refusal != nil {
			refusal.Index, refusal.Column = row, e.Target[from].Name
			refused.Add(*refusal)
			return
		}
	}
	e.lines = append(lines, '\n')
}

// refuseNotFinite refuses the rows that have NaN or infinity at any depth.
func (e *Encoder) refuseNotFinite(b *plugins.Batch, refused *plugins.Refusals) {
	for i, c := range e.Target {
		v := &b.Columns[i]
		isFloat := c.Kind == plugins.KindFloat32 || c.Kind == plugins.KindFloat64
		if !isFloat && (c.Nested == "" || !hasSpecialNumber(v.Data)) {
			continue
		}
		values, err := hivetype.ValuesOf(c)
		for row := 0; row < b.Rows && err == nil; row++ {
			var isBad bool
			switch {
			case v.IsNull(row):
			case !isFloat:
				values.Reset()
				isBad = values.Parse(v.Bytes(row)) == nil && hasNotFinite(values)
			case v.Text:
				isBad = hasSpecialNumber(v.Bytes(row))
			default:
				isBad = isNotFinite(v.Floats[row])
			}
			if isBad {
				refused.Add(plugins.RowError{Index: row, Column: c.Name, Code: plugins.RowOverflow, Cause: "the JsonSerDe of Hive 3 cannot read a file with NaN or infinity"})
			}
		}
	}
}

func hasSpecialNumber(text []byte) bool {
	return bytes.Contains(text, []byte("NaN")) || bytes.Contains(text, []byte("Inf"))
}

func isNotFinite(x float64) bool { return math.IsNaN(x) || math.IsInf(x, 0) }

func hasNotFinite(v *hivetype.Values) bool {
	return slices.ContainsFunc(v.Leaf.Floats, isNotFinite) || slices.ContainsFunc(v.Parts, hasNotFinite)
}

// replace replaces the forbidden characters in columns of text.
func (e *Encoder) replace(b *plugins.Batch) {
	for column := range b.Columns {
		v, spare := &b.Columns[column], &e.spares[column]
		if v.Kind != plugins.KindString || !bytes.ContainsAny(v.Data, e.Format.forbidden()) {
			continue
		}
		spare.Reset(v.Kind)
		for i := range v.Len() {
			if v.IsNull(i) {
				spare.AppendNull()
			} else {
				spare.AppendString(e.replacer.Replace(string(v.Bytes(i))))
			}
		}
		*v, *spare = *spare, *v
	}
}

// Append appends lines from row on until dst has limitBytes or more, and returns the next row.
func (e *Encoder) Append(dst []byte, row, limitBytes int) ([]byte, int) {
	for ; row+1 < len(e.offsets) && len(dst) < limitBytes; row++ {
		dst = append(dst, e.lines[e.offsets[row]:e.offsets[row+1]]...)
	}
	return dst, row
}
