package typedfile

import (
	"bytes"
	"fmt"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// truncateNanos is the reader's setting that cuts times to microseconds.
const truncateNanos = "truncateNanos"

// NanosHint returns Source.NanosHint for a reader of files, which has the setting below the name of the format.
func NanosHint(setup plugins.Setup, format *fileformat.TypedFormat) string {
	return remedy.InCause(setup, "cut them with %s", remedy.Reader(format.Name+"."+truncateNanos, "true"))
}

// timeColumn is a column of times. A file may have nanoseconds, but a vector ends at microseconds.
// The extra digits are cut if the job says so, and kept if it reads the column as a string. Otherwise
// the row is dirty.
type timeColumn struct {
	field     *Field
	column    int // of the chunk
	truncates bool
	hint      string
	// texts are the values of the chunk if the file returned them in text form; else it is empty.
	texts, spare plugins.Vector
}

// cutNanos splits the text of a time after its microseconds.
func cutNanos(text []byte) (micros, nanos []byte) {
	if point := bytes.IndexByte(text, '.'); point >= 0 && len(text) == point+10 {
		return text[:point+7], text[point+7:]
	}
	return text, nil
}

// parse brings v out of text form, and leaves out the nanoseconds.
func (c *timeColumn) parse(v *plugins.Vector, adjusted *plugins.Adjustments, refused *plugins.Refusals) {
	if c.texts.Reset(v.Kind); !v.Text {
		return
	}
	*v, c.texts = c.texts, *v
	for i := range c.texts.Len() {
		text := c.texts.Bytes(i)
		micros, nanos := cutNanos(text)
		switch {
		case c.texts.IsNull(i):
			v.AppendNull()
		case plugins.ParseText(v, micros) != nil:
			v.AppendNull()
			refused.Add(plugins.RowError{Index: i, Column: c.field.Name, Code: plugins.RowOverflow, Cause: fmt.Sprintf("%q is out of range", text)})
		case nanos == nil:
		case c.truncates:
			if a := adjusted.Add(i, c.field.Name, "cut to microseconds"); a != nil {
				a.Show(text, micros)
			}
		case c.field.Kind != plugins.KindString:
			refused.Add(plugins.RowError{Index: i, Column: c.field.Name, Code: plugins.RowPrecision,
				Cause: fmt.Sprintf("%q has nanoseconds: %s, or list the columns in the setting column of the reader, and give this one the type string",
					text, c.hint)})
		}
	}
}

// restore adds the nanoseconds again after the times were converted to strings, which end with
// 6 digits of microseconds.
func (c *timeColumn) restore(v *plugins.Vector) {
	if c.texts.Len() == 0 || c.truncates || v.Kind != plugins.KindString {
		return
	}
	c.spare.Reset(v.Kind)
	for i := range v.Len() {
		if v.IsNull(i) {
			c.spare.AppendNull()
			continue
		}
		_, nanos := cutNanos(c.texts.Bytes(i))
		c.spare.Data = append(c.spare.Data, v.Bytes(i)...)
		c.spare.AppendBytes(nanos)
	}
	*v, c.spare = c.spare, *v
}
