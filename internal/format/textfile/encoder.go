package textfile

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/rowblock"
	"github.com/weft-hadoop/weft/plugins"
)

// EncoderOptions are what an Encoder needs to know.
type EncoderOptions struct {
	// Format is how rows are written.
	Format Format
	// OnDelimiter says what happens to values that would not be read back as
	// they are.
	OnDelimiter Policy
	// Replacement is what Replace puts in; it may be empty, and must not
	// hold anything special itself.
	Replacement string
	// Dates is how dates and times are written; nil for the canonical form.
	Dates *DatePattern
	// Columns are the kinds, names and scales of the columns written.
	Columns []plugins.Column
	// From says which column of the batch each of Columns is; -1 for one
	// that is always NULL. nil: the batch has the same columns.
	From []int
}

// Encoder turns batches into text. It is used by one goroutine at a time:
// Begin with a batch, then Append until all its rows are written.
type Encoder struct {
	delimiterCheck
	calendar calendar
	dates    *DatePattern
	outputs  []outputColumn
	refused  *plugins.Refusals
	rows     int
	// absent stands for the columns that the batch does not have.
	absent plugins.Vector
}

// writeMethod selects the code that writes a column. It is chosen once per batch and column, to keep the
// loop over rows fast.
type writeMethod uint8

const (
	copied       writeMethod = iota // bytes of the arena as they are
	signed                          // Ints, in decimal
	day                             // Ints, as a date
	datetime                        // Ints, as date and time
	rendered                        // AppendText
	escaped                         // escaped or quoted where needed
	dated                           // Ints, by the pattern of dates
	asJava                          // floats and decimals, as the hdfswriter of FlinkX and DataX has them
	asBigDecimal                    // floats, as the ftpwriter of FlinkX has them in a decimal
)

// outputColumn is one column of the output.
type outputColumn struct {
	plugins.Column
	// collides means that formatted values may contain a special byte, such as negative numbers with
	// the delimiter '-'.
	collides bool
	// trailer follows every value: the delimiter, or the line end.
	trailer string
	// last is the trailer if it is a single byte.
	last byte
	// leads means that the column is the first of DataX's CSV writer; see quoteLead.
	leads bool
	// from is the column's place in the batch, or -1.
	from int
	// null is the NULL marker with the trailer.
	null        string
	writeMethod writeMethod
	v           *plugins.Vector
	// marks says which values may need quotes or escapes.
	marks []bool
	// spare takes the rewritten values and is then swapped with the vector.
	// Each column has its own: the old values are looked at again when a later
	// column refuses a row (plugins.Refusals).
	spare, trimmed plugins.Vector
}

// NewEncoder returns an Encoder, or says what is wrong with the options.
func NewEncoder(o EncoderOptions) (*Encoder, error) {
	if err := o.validate(); err != nil {
		return nil, fmt.Errorf("text format: %w", err)
	}
	e := &Encoder{delimiterCheck: newDelimiterCheck(o), dates: o.Dates, outputs: make([]outputColumn, len(o.Columns))}
	for i, column := range o.Columns {
		c := outputColumn{Column: column, trailer: o.Format.Delimiter, collides: e.collides(column.Kind), from: i}
		if o.From != nil {
			c.from = o.From[i]
		}
		if i == len(o.Columns)-1 {
			c.trailer = o.Format.LineEnd
		}
		if len(c.trailer) == 1 {
			c.last = c.trailer[0]
		}
		c.null = o.Format.Null + c.trailer
		if i == 0 && e.isDataXCSV(column) {
			c.lead(o.Format)
		}
		e.outputs[i] = c
	}
	return e, nil
}

func (o EncoderOptions) validate() error {
	var errs []error
	if err := o.Format.Validate(); err != nil {
		errs = append(errs, err)
	}
	if len(o.Columns) == 0 {
		errs = append(errs, errors.New("there is no column to write"))
	}
	if o.From != nil && len(o.From) != len(o.Columns) {
		errs = append(errs, fmt.Errorf("%d columns come from %d", len(o.Columns), len(o.From)))
	}
	if o.Format.Quote == 0 && o.OnDelimiter != Replace && (o.OnDelimiter == Escape) != (o.Format.Escape != 0) {
		errs = append(errs, errors.New("the policy escape and an escape character need each other"))
	}
	if o.OnDelimiter == Replace && (strings.ContainsAny(o.Replacement, "\r\n"+o.Format.Delimiter) ||
		o.Replacement == o.Format.Null && o.Replacement != "") {
		errs = append(errs, fmt.Errorf("the replacement %q is itself a delimiter, line end or NULL marker", o.Replacement))
	}
	return errors.Join(errs...)
}

// Begin looks at the values of all columns and prepares Append. Rows that the
// policy refuses are added to refused, which has been Reset for this batch;
// those it holds already are not written either. With Replace, values in b
// change. b and refused must stay as they are until the last Append.
func (e *Encoder) Begin(b *plugins.Batch, refused *plugins.Refusals) {
	e.refused, e.rows = refused, b.Rows
	for e.absent.Len() < b.Rows {
		e.absent.AppendNull()
	}
	for i := range e.outputs {
		c := &e.outputs[i]
		if c.from < 0 {
			c.v = &e.absent
			continue
		}
		c.v = &b.Columns[c.from]
		e.prepare(c, refused)
	}
}

// prepare chooses how the column is written.
func (e *Encoder) prepare(c *outputColumn, refused *plugins.Refusals) {
	if c.v.Kind == plugins.KindString && e.isDataXCSV(c.Column) {
		e.trim(c, refused)
		if c.leads && e.format.Null == "" {
			c.v.Nulls, c.v.Valid = 0, c.v.Valid[:0] // two quotes are read back as an empty text
		}
	}
	defer c.useToolForm()
	switch {
	case e.dates != nil && (isDated(c.v.Kind) || c.v.Kind == plugins.KindTime && c.Rules == plugins.RulesOf(plugins.DialectDataX, "text")):
		c.writeMethod = dated
		c.parseTexts(refused)
	case plain(c.v):
		c.writeMethod = copied
		if !e.clean(c.v) {
			c.writeMethod = e.inspect(c, refused)
		}
	case c.collides:
		c.writeMethod = e.inspect(c, refused)
	default:
		c.writeMethod = typed(c.v.Kind)
	}
}

// typed says how values are written that cannot hold anything special.
func typed(kind plugins.Kind) writeMethod {
	switch kind {
	case plugins.KindInt64:
		return signed
	case plugins.KindDate:
		return day
	case plugins.KindDatetime, plugins.KindTimestamp:
		return datetime
	}
	return rendered
}

// Append appends the rows of the batch given to Begin, from row from on, and
// stops after the first row with which dst has limitBytes or more. It returns
// the buffer and the next row; that is the batch's number of rows when nothing
// is left.
func (e *Encoder) Append(dst []byte, from, limitBytes int) ([]byte, int) {
	checked := e.refused.Len() > 0
	for row := from; row < e.rows; row++ {
		if len(dst) >= limitBytes {
			return dst, row
		}
		if checked && e.refused.Has(row) {
			continue
		}
		dst = e.AppendRow(dst, row)
	}
	return dst, e.rows
}

// AppendRow appends one row of the batch given to Begin. It may change the free capacity of dst.
func (e *Encoder) AppendRow(dst []byte, row int) []byte {
	const short = len(rowblock.Short{})
	outputs := e.outputs
	for i := range outputs {
		c := &outputs[i]
		v, at := c.v, len(dst)
		if at+len(room{}) > cap(dst) {
			dst = slices.Grow(dst, len(room{}))
		}
		free, n := (*room)(dst[at:at+len(room{})]), -1
		switch {
		case c.last == 0:
		case v.IsNull(row):
			if len(c.null) == len(`\N,`) {
				free[0], free[1], n = c.null[0], c.null[1], 2
			}
		case c.writeMethod == copied:
			if from, to := int(v.Offsets[row]), int(v.Offsets[row+1]); to-from <= short && from+short <= len(v.Data) {
				rowblock.CopyShort((*rowblock.Short)(free[:]), (*rowblock.Short)(v.Data[from:from+short]))
				n = to - from
			}
		case c.writeMethod == signed:
			n = putInt(free, v.Ints[row])
		case c.writeMethod == datetime:
			n = e.calendar.putDatetime(free, v.Ints[row], c.Scale)
		case c.writeMethod == day:
			n = e.calendar.putDay(free, v.Ints[row])
		}
		if n < 0 {
			dst = e.appendValue(dst, c, row)
			continue
		}
		free[n] = c.last
		dst = dst[:at+n+1]
	}
	return dst
}

// appendValue appends any value with its trailer.
func (e *Encoder) appendValue(dst []byte, c *outputColumn, row int) []byte {
	start := len(dst)
	switch {
	case c.v.IsNull(row):
		return append(dst, c.null...)
	case c.writeMethod == copied:
		value := c.v.Bytes(row)
		if len(value) > hugeBytes {
			dst = slices.Grow(dst, len(value)+bufferBytes) // the rest of the row must not copy it again
		}
		dst = append(dst, value...)
	case c.writeMethod == asBigDecimal:
		dst = appendBigDecimal(dst, c.v, row)
	case c.writeMethod == asJava:
		dst = plugins.AppendJavaNumber(dst, c.v, row)
	case c.writeMethod == dated:
		dst = e.dates.AppendTime(dst, instantOf(c.v, row))
	case c.writeMethod == escaped && c.marks[row]:
		dst = e.appendQuotedOrEscaped(dst, e.text(c, row))
	default:
		dst = plugins.AppendText(dst, c.v, row, c.Scale)
	}
	if c.last == 0 {
		if c.leads {
			dst = quoteLead(dst, start, e.format.Quote)
		}
		return append(dst, c.trailer...)
	}
	return append(dst, c.last)
}
