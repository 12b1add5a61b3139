package typedfile

import (
	"cmp"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// conversion checks the values that a file returns, and converts them to the types of the job.
type conversion struct {
	from, to []plugins.Column
	// declared trusts the types of the file. anyDigits is for chunks with a decimal that is longer
	// than its type says.
	declared, anyDigits *plugins.BatchConverter
	dates               []dateTexts
	times               []timeColumn
	// casts has the Caster of each field that has one, and projections likewise.
	casts       []Caster
	projections []*hivetype.Projection
	nullText    *string
	// original are the vectors of the chunk as the file returned them, for dirty rows.
	original []plugins.Vector
}

// newConversion returns the conversion of columns of a file to as many fields.
func (s *Source) newConversion(from []plugins.Column, fields []*Field) (c *conversion, err error) {
	c = &conversion{from: from, nullText: s.NullText, casts: make([]Caster, len(from)), projections: make([]*hivetype.Projection, len(from))}
	limited, unlimited := slices.Clone(from), slices.Clone(from)
	truncates := s.Options.Settings[truncateNanos] == true || plugins.RulesOf(s.Dialect, "") != ""
	for i, f := range fields {
		c.to = append(c.to, f.Column)
		switch kind := from[i].Kind; {
		case f.Cast != nil:
			if c.casts[i], err = f.Cast(from[i]); err != nil {
				return nil, err
			}
			limited[i], unlimited[i] = f.Column, f.Column
		case from[i].Nested != "" && from[i].Nested != f.Nested:
			c.projections[i] = hivetype.NewProjection(from[i], f.Column)
		case kind == plugins.KindDecimal:
			unlimited[i].Precision, unlimited[i].Scale = 0, 0
		case kind == plugins.KindTime || kind == plugins.KindDatetime || kind == plugins.KindTimestamp:
			c.times = append(c.times, timeColumn{field: f, column: i, truncates: truncates || f.Rules != "", hint: cmp.Or(s.NanosHint, "set "+truncateNanos)})
		case kind == plugins.KindString && f.DateFormat != "" && (f.Typed().Kind == plugins.KindDate || f.Typed().Kind == plugins.KindDatetime):
			pattern, err := textfile.NewDatePattern(f.DateFormat)
			if err != nil {
				return nil, err
			}
			c.dates = append(c.dates, dateTexts{name: f.Name, column: i, pattern: pattern, keepsEmpty: f.ReadAs != nil})
		}
	}
	if c.declared, err = plugins.NewBatchConverter(limited, c.to, s.Zone); err == nil {
		c.anyDigits, err = plugins.NewBatchConverter(unlimited, c.to, s.Zone)
	}
	if err == nil && s.Dialect == plugins.DialectFlinkX {
		c.declared.BlankIsNull()
		c.anyDigits.BlankIsNull()
	}
	return c, err
}

// NewConversion returns a function that checks the values of TypedFile.Read, and converts them in place.
func (s *Source) NewConversion(from, to []plugins.Column) (func(*plugins.Batch, *plugins.Refusals), error) {
	fields := make([]*Field, len(to))
	for i, c := range to {
		fields[i] = &Field{Column: c}
	}
	c, err := s.newConversion(from, fields)
	return c.apply, err
}

// apply converts the chunk in place.
func (c *conversion) apply(chunk *plugins.Batch, refused *plugins.Refusals) {
	c.original = append(c.original[:0], chunk.Columns...)
	converter := c.declared
	refused.ResetFor(chunk)
	for i := range chunk.Columns {
		if c.nullText != nil && chunk.Columns[i].Kind == plugins.KindString {
			replaceByNull(&chunk.Columns[i], *c.nullText)
		}
		switch v := &chunk.Columns[i]; {
		case c.casts[i] != nil:
			c.casts[i].Convert(v, refused)
		case v.Kind == plugins.KindDecimal && v.Text:
			v.Text, converter = false, c.anyDigits
		case (v.Kind == plugins.KindString || v.Kind == plugins.KindJSON) && c.to[i].Kind != plugins.KindBytes:
			if c.projections[i] != nil {
				c.projections[i].ApplyToAll(v)
			}
			refuseInvalidUTF8(v, c.to[i].Name, refused)
		}
	}
	for i := range c.dates {
		c.dates[i].rewrite(&chunk.Columns[c.dates[i].column], refused)
	}
	for i := range c.times {
		c.times[i].parse(&chunk.Columns[c.times[i].column], &chunk.Adjusted, refused)
	}
	converter.Convert(chunk, refused)
	for i := range c.times {
		c.times[i].restore(&chunk.Columns[c.times[i].column])
	}
	for i, rows := 0, refused.Rows(); i < len(rows); i++ {
		rows[i].Raw = plugins.RawOf(c.from, c.original, rows[i].Index)
	}
}

// replaceByNull gives v new buffers, because the old ones are kept for dirty rows.
func replaceByNull(v *plugins.Vector, text string) {
	var replaced plugins.Vector
	replaced.Reset(v.Kind)
	for i := range v.Len() {
		if v.IsNull(i) || string(v.Bytes(i)) == text {
			replaced.AppendNull()
		} else {
			replaced.AppendBytes(v.Bytes(i))
		}
	}
	*v = replaced
}

// refuseInvalidUTF8 checks all texts at once, and single ones only if that fails.
func refuseInvalidUTF8(v *plugins.Vector, column string, refused *plugins.Refusals) {
	if hivetype.IsUTF8(v) {
		return
	}
	for i := range v.Len() {
		if !plugins.ValidUTF8(v.Bytes(i)) {
			refused.Add(plugins.RowError{Index: i, Column: column, Code: plugins.RowEncoding, Cause: "the text is not valid UTF-8: read the column as binary"})
		}
	}
}
