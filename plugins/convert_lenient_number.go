package plugins

import (
	"bytes"
	"fmt"
	"math"
	"strconv"
)

func isFloat(k Kind) bool { return k == KindFloat32 || k == KindFloat64 }

// otherThanZero takes every number but 0 for true, as DataX and MySQL do.
func otherThanZero(_ *Converter, dst, _ *Vector, _ int, _ problem) string {
	dst.AppendInt(1)
	return "taken for true"
}

// looseBool takes true and false in any case, with spaces around them.
func looseBool(c *Converter, dst, src *Vector, i int, _ problem) string {
	text := bytes.TrimSpace(src.Bytes(i))
	switch {
	case bytes.EqualFold(text, []byte("true")), string(text) == "1":
		dst.AppendInt(1)
	case bytes.EqualFold(text, []byte("false")), string(text) == "0":
		dst.AppendInt(0)
	default:
		x, known := postgresqlBools[string(bytes.ToLower(text))]
		if _, system := c.to.Rules.parts(); !known || system != postgresqlSystem {
			return ""
		}
		dst.AppendInt(x)
	}
	return "read as true or false"
}

// postgresqlBools are the other words that PostgreSQL takes.
var postgresqlBools = map[string]int64{"t": 1, "y": 1, "yes": 1, "on": 1, "f": 0, "n": 0, "no": 0, "off": 0}

// widenByText makes the double that has the text of a float, as the tools do: 19.99 stays 19.99.
func widenByText(c *Converter, dst, src *Vector, i int) problem {
	c.scratch = strconv.AppendFloat(c.scratch[:0], src.Floats[i], 'e', -1, 32)
	x, _ := strconv.ParseFloat(string(c.scratch), 64) // strconv wrote it
	dst.AppendFloat(x)
	return fine
}

// numberOf parses value i, a number or a text. It ignores surrounding spaces.
func (c *Converter) numberOf(src *Vector, i int) (decimal, bool) {
	c.scratch = appendPlain(c.scratch[:0], src, i)
	return splitDecimal(bytes.TrimSpace(c.scratch), &c.digits)
}

// wholeNumber takes numbers whose fraction is zero in whatever form, and rounds or
// cuts others where the target or the tool does that.
func wholeNumber(c *Converter, dst, src *Vector, i int, _ problem) string {
	d, ok := c.numberOf(src, i)
	if !ok {
		return ""
	}
	change, text := "read as a whole number", []byte(nil)
	switch {
	case len(d.significant()) == 0:
		text = d.append(nil, 0)
	case c.to.Rules.roundsNumbers():
		if dialect, _ := c.to.Rules.parts(); dialect == DialectFlinkX && isFloat(src.Kind) && !c.to.Rules.IsOlder() {
			// FlinkX sends a binary float, and the server rounds its halves to the even number.
			d, _ = splitDecimal(strconv.AppendFloat(nil, math.RoundToEven(src.Floats[i]), 'f', 0, 64), &c.digits)
		}
		change, text = "rounded to a whole number", d.rounded(0).append(nil, 0)
	case c.to.Rules.cutsNumbers(c.from, c.to):
		change, text = "cut to a whole number", d.append(nil, 0)
	default:
		return ""
	}
	x, err := parseFixed(dst.Kind, text)
	if err != nil {
		return ""
	}
	dst.AppendInt(x)
	return change
}

// nearestFloat rounds a number to the nearest float. It refuses an infinite result.
func nearestFloat(c *Converter, dst, src *Vector, i int, _ problem) string {
	bits, change := 64, "rounded to a double"
	if dst.Kind == KindFloat32 {
		bits, change = 32, "rounded to a float"
	}
	c.scratch = appendPlain(c.scratch[:0], src, i)
	text := bytes.TrimSpace(c.scratch)
	if bytes.ContainsAny(text, "xX_") {
		return "" // no number of a database
	}
	x, err := strconv.ParseFloat(string(text), bits)
	if err != nil || math.IsInf(x, 0) {
		return ""
	}
	if src.Kind == KindString {
		change = "read as a number"
	}
	dst.AppendFloat(x)
	return change
}

func roundedTo(scale int) string {
	switch scale {
	case 0:
		return "rounded to a whole number"
	case 1:
		return "rounded to 1 place"
	}
	return fmt.Sprintf("rounded to %d places", scale)
}

// roundDecimal rounds half away from zero to the places that the target has.
func roundDecimal(c *Converter, dst, src *Vector, i int, _ problem) string {
	d, ok := c.numberOf(src, i)
	if !ok {
		return ""
	}
	scale, change := c.to.Scale, "read as a number"
	if unbounded(c.to) {
		scale = len(d.fraction)
	}
	if len(d.significant()) > scale {
		d, change = d.rounded(scale), roundedTo(scale)
	}
	if c.to.Precision > 0 && len(d.whole) > c.to.Precision-scale {
		return ""
	}
	dst.Data = d.append(dst.Data, scale)
	dst.EndValue()
	return change
}

// rounded returns the number with scale places, rounded half away from zero. Its
// digits are a copy.
func (d decimal) rounded(scale int) decimal {
	if len(d.fraction) <= scale {
		return d
	}
	digits := append(append([]byte{'0'}, d.whole...), d.fraction[:scale]...)
	if d.fraction[scale] >= '5' {
		at := len(digits) - 1
		for ; digits[at] == '9'; at-- {
			digits[at] = '0'
		}
		digits[at]++
	}
	point := len(digits) - scale
	return decimal{negative: d.negative, whole: bytes.TrimLeft(digits[:point], "0"), fraction: digits[point:]}
}
