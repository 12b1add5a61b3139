package textfile

import (
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Dates in another form than the canonical one. Few jobs want them, so they are not
// made fast.

func isDated(kind plugins.Kind) bool {
	return kind == plugins.KindDate || kind == plugins.KindDatetime || kind == plugins.KindTimestamp
}

// parseTexts parses a vector that is in text form.
func (c *outputColumn) parseTexts(refused *plugins.Refusals) {
	if !c.v.Text {
		return
	}
	c.spare.Reset(c.v.Kind)
	for row := range c.v.Len() {
		if c.v.IsNull(row) {
			c.spare.AppendNull()
			continue
		}
		if err := plugins.ParseText(&c.spare, c.v.Bytes(row)); err != nil {
			c.spare.AppendNull()
			refused.Add(plugins.RowError{Index: row, Column: c.Name, Code: plugins.RowConversion, Cause: err.Error()})
		}
	}
	c.v = &c.spare
}

// instantOf interprets the wall-clock time of a value as UTC.
func instantOf(v *plugins.Vector, row int) time.Time {
	if v.Kind == plugins.KindDate {
		return time.Unix(v.Ints[row]*86_400, 0).UTC()
	}
	return time.UnixMicro(v.Ints[row]).UTC()
}
