package textfile

import (
	"bytes"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/plugins"
)

// How the writers of FlinkX and DataX write values, where that is not the canonical text.

// BigDecimalRules are those of a decimal in FlinkX's ftpwriter. It keeps the places of each value.
const BigDecimalRules plugins.Rules = "flinkx/ftp"

// useToolForm makes a column of floats or decimals use the texts of Java and Hive.
func (c *outputColumn) useToolForm() {
	isNumber := c.v.Kind == plugins.KindFloat32 || c.v.Kind == plugins.KindFloat64 ||
		c.v.Kind == plugins.KindDecimal && c.Rules == plugins.RulesOf(plugins.DialectFlinkX, "text")
	if isNumber && c.Rules != "" && !c.Rules.IsOlder() && (c.writeMethod == rendered || c.writeMethod == copied) {
		c.writeMethod = asJava
		if c.Rules == BigDecimalRules {
			c.writeMethod = asBigDecimal
		}
	}
}

// appendBigDecimal appends a float as a BigDecimal of its Java text: 1.23456789E7 is 12345678.9, and
// 1.0E10 is 1.0E+10.
func appendBigDecimal(dst []byte, v *plugins.Vector, row int) []byte {
	const smallestPlain = -6
	start := len(dst)
	dst = plugins.AppendJavaNumber(dst, v, row)
	mantissa, power, found := bytes.Cut(dst[start:], []byte("E"))
	exponent, _ := strconv.Atoi(string(power)) // 0 if there is none
	places := len(mantissa) - bytes.IndexByte(mantissa, '.') - 1 - exponent
	switch {
	case !found || exponent < smallestPlain:
		return dst
	case places < 0:
		return slices.Insert(dst, len(dst)-len(power), '+')
	}
	point := start + bytes.IndexByte(mantissa, '.')
	dst = slices.Delete(dst[:start+len(mantissa)], point, point+1)
	switch {
	case exponent < 0:
		return slices.Insert(dst, point-1, []byte("0.00000"[:1-exponent])...)
	case places > 0:
		return slices.Insert(dst, point+exponent, '.')
	}
	return dst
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
