package textfile

import (
	"bytes"

	"github.com/weft-hadoop/weft/plugins"
)

// How the writers of FlinkX and DataX write values, where that is not the canonical text.

// useToolForm makes a column of floats or decimals use the texts of Java and Hive.
func (c *outputColumn) useToolForm() {
	isNumber := c.v.Kind == plugins.KindFloat32 || c.v.Kind == plugins.KindFloat64 ||
		c.v.Kind == plugins.KindDecimal && c.Rules == plugins.RulesOf(plugins.DialectFlinkX, "text")
	if isNumber && c.Rules != "" && !c.Rules.IsOlder() && (c.writeMethod == rendered || c.writeMethod == copied) {
		c.writeMethod = asJava
	}
}

// trim removes spaces and control characters around texts, as the CSV writer of DataX does. That
// writer does not quote an empty text, which is then NULL if the NULL marker is empty.
func (g *delimiterCheck) trim(c *outputColumn, refused *plugins.Refusals) {
	c.trimmed.Reset(c.v.Kind)
	for i := range c.v.Len() {
		if c.v.IsNull(i) {
			c.trimmed.AppendNull()
			continue
		}
		text := bytes.TrimFunc(c.v.Bytes(i), func(r rune) bool { return r <= ' ' })
		if len(text) < len(c.v.Bytes(i)) {
			if a := refused.Adjust(i, c.Name, "spaces around it removed"); a != nil {
				a.Show(c.v.Bytes(i), text)
			}
		}
		if len(text) == 0 && g.format.Null == "" {
			c.trimmed.AppendNull()
		} else {
			c.trimmed.AppendBytes(text)
		}
	}
	*c.v, c.trimmed = c.trimmed, *c.v
}
