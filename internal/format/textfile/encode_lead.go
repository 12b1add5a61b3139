package textfile

import (
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// The CSV writer of DataX quotes the first field of a row if it is empty or begins with #.
// Readers would else skip the row as an empty line or a comment.

// isDataXCSV reports whether the column follows the CSV writer of DataX.
func (e *Encoder) isDataXCSV(c plugins.Column) bool {
	return e.format.Quote != 0 && c.Rules == plugins.RulesOf(plugins.DialectDataX, "text")
}

// lead makes c the first column. Without last, all its values go through appendValue.
func (c *outputColumn) lead(f Format) {
	c.leads, c.last = true, 0
	c.null = string(quoteLead([]byte(f.Null), 0, f.Quote)) + c.trailer
}

// quoteLead quotes the first field, dst[start:], if it needs that. Such a field has no quote in it.
func quoteLead(dst []byte, start int, quote byte) []byte {
	if len(dst) > start && dst[start] != '#' {
		return dst
	}
	return append(slices.Insert(dst, start, quote), quote)
}
