package textfile

import (
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/format/rowblock"
	"github.com/weft-hadoop/weft/plugins"
)

// Typed returns the column of a text file as the dialect means it: DataX has one
// type for dates and times, and calls it date. Its double is a text. Digits after the second are as many
// as a value has, unless the job says how many. Texts become values by the dialect's
// rules.
func Typed(c plugins.Column, d plugins.Dialect) plugins.Column {
	c.Rules = plugins.RulesOf(d, "text")
	switch {
	case d == plugins.DialectDataX && c.Kind == plugins.KindDate:
		c.Kind, c.Scale = plugins.KindDatetime, plugins.AnyScale
	case d == plugins.DialectDataX && c.Kind == plugins.KindFloat64:
		c.Kind, c.Rules = plugins.KindString, plugins.DataXNumber
	case d == plugins.DialectDataX && c.Kind == plugins.KindString:
		c.Rules = plugins.DataXField
	case c.Scale == 6 && (c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp):
		c.Scale = plugins.AnyScale
	}
	return c
}

// OfText marks a result of Typed whose values the file has as texts that may be empty.
func OfText(c plugins.Column) plugins.Column {
	isText := c.Kind == plugins.KindString || c.Kind == plugins.KindBytes || c.Kind == plugins.KindJSON
	if !isText && c.Rules == plugins.RulesOf(plugins.DialectFlinkX, "text") {
		c.Rules = plugins.FlinkXField
	}
	return c
}

// Starred returns a column of an ORC or Parquet file as a job reads it with "*". DataX passes on
// the texts of Hive's classes. That matters only for kinds that have more than one text.
func Starred(c plugins.Column, d plugins.Dialect) plugins.Column {
	switch c.Kind {
	case plugins.KindFloat32, plugins.KindFloat64, plugins.KindDecimal, plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
		if d == plugins.DialectDataX {
			return plugins.Column{Name: c.Name, Kind: plugins.KindString, Nullable: true, SourceType: c.SourceType, Rules: plugins.DataXField}
		}
	}
	return c
}

// NoNull is a NULL marker that no text equals, because it is not UTF-8.
const NoNull = "\xff\xff\xff"

// Typing converts rows that were read as texts to the kinds of their columns. It keeps the lines of
// a batch, to report a refused row with its original line.
//
//	t.Begin()                      // for each batch
//	t.EndRow(b, row.Raw, size)     // for each row whose texts were appended to b
//	t.Finish(b)                    // b now holds values; refused rows have left it
//
// Not safe for concurrent use.
type Typing struct {
	columns []Converter
	planned []plugins.Column
	// refused has the refused rows of the batch, each with the cause of its first column. refusedIn has those of each column.
	refused   plugins.Refusals
	refusedIn []plugins.Refusals
	spare     plugins.Vector
	// texts shows the batch as it was read. A converter leaves that memory alone until its next call.
	texts []plugins.Vector
	// lines holds the lines of the batch, spans where each of them is; last is the
	// last line of a full batch, which may be a huge one and is not copied.
	lines []byte
	spans []rowblock.Span
	last  []byte
}

// NewTyping returns a Typing from the columns texts, as they are read, to those
// of the plan. The error is that of plugins.NewBatchConverter.
func NewTyping(texts, columns []plugins.Column, zone *time.Location) (*Typing, error) {
	c, err := plugins.NewBatchConverter(texts, columns, zone)
	if err != nil {
		return nil, err
	}
	t := &Typing{planned: columns, refusedIn: make([]plugins.Refusals, len(c.Columns()))}
	for _, column := range c.Columns() {
		t.columns = append(t.columns, column)
	}
	return t, nil
}

// Converter converts the texts of one column in place, as plugins.Converter does.
type Converter interface {
	Convert(v *plugins.Vector, refused *plugins.Refusals)
}

// ConvertWith replaces the converter of a column.
func (d *BatchDecoder) ConvertWith(column int, c Converter) { d.typing.columns[column] = c }

// Typing returns what converts the texts.
func (d *BatchDecoder) Typing() *Typing { return d.typing }

// Wrap replaces the converter of a column by one that uses it.
func (t *Typing) Wrap(column int, wrap func(Converter) Converter) {
	t.columns[column] = wrap(t.columns[column])
}

// Begin forgets the lines of the batch before.
func (t *Typing) Begin() { t.lines, t.spans, t.last = t.lines[:0], t.spans[:0], nil }

// EndRow ends a row of b, of sourceBytes in the source, and keeps its line. The line of
// the row that makes b full must stay as it is until Finish.
func (t *Typing) EndRow(b *plugins.Batch, line []byte, sourceBytes int) {
	from := int32(len(t.lines))
	if b.EndRow(sourceBytes); b.Full() {
		t.last = line
	} else {
		t.lines = append(t.lines, line...)
	}
	t.spans = append(t.spans, rowblock.Span{From: from, To: int32(len(t.lines))})
}

// endRows is EndRow for all lines of a block.
func (t *Typing) endRows(b *plugins.Batch, block []byte, lines []rowblock.Span) {
	base, spans := int32(len(t.lines)), rowblock.Grow(t.spans, len(lines))
	for _, line := range lines {
		spans = append(spans, rowblock.Span{From: base + line.From, To: base + line.To})
	}
	t.lines, t.spans = append(rowblock.Grow(t.lines, len(block)), block...), spans
	b.Rows += len(lines)
	b.BytesRead += int64(len(block))
}

// line returns the line of a row.
func (t *Typing) line(row int) []byte {
	if row == len(t.spans)-1 && t.last != nil {
		return t.last
	}
	return t.lines[t.spans[row].From:t.spans[row].To]
}

// rawLine returns enough of a refused line for plugins.CutRaw.
func rawLine(line []byte) string {
	return string(line[:min(len(line), keepRaw)])
}

// Finish converts the columns of b in place. Rows that have no value there leave
// the batch for b.Refused.
func (t *Typing) Finish(b *plugins.Batch) {
	defer func() { t.last = nil }() // it points into the decoder's buffer
	t.refused.Reset(b.Rows)
	t.texts = append(t.texts[:0], b.Columns[:len(t.columns)]...)
	for i, c := range t.columns {
		refused := &t.refusedIn[i]
		refused.ResetFor(b)
		c.Convert(&b.Columns[i], refused)
		for _, e := range refused.Rows() {
			t.refused.Add(e)
		}
	}
	if t.refused.Len() == 0 {
		return
	}
	b.Adjusted.Leave(t.refused.Rows())
	earlier := len(b.Refused)
	for _, e := range t.refused.Rows() {
		e.Raw, e.Values = rawLine(t.line(e.Index)), t.valuesOf(b, e.Index)
		e.Index = (&plugins.Batch{Refused: b.Refused[:earlier]}).RowNumber(e.Index)
		b.Refused = append(b.Refused, e)
	}
	slices.SortFunc(b.Refused, func(x, y plugins.RowError) int { return x.Index - y.Index })
	for i := range b.Columns {
		t.spare.Reset(b.Columns[i].Kind)
		for row := range b.Rows {
			if !t.refused.Has(row) {
				t.spare.Append(&b.Columns[i], row)
			}
		}
		b.Columns[i], t.spare = t.spare, b.Columns[i]
	}
	b.Rows -= t.refused.Len()
}

// valuesOf returns a refused row of the converted batch as a JSON object with all columns. It has the converted values, and
// the text of each field that has none. It copies no whole field, because that may be huge.
func (t *Typing) valuesOf(b *plugins.Batch, row int) string {
	shown := slices.Clone(b.Columns[:len(t.columns)])
	for i := range shown {
		if t.refusedIn[i].Has(row) {
			shown[i] = t.texts[i]
		}
	}
	return plugins.RawOf(t.planned, shown, row)
}
