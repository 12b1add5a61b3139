package hivetype

import (
	"bytes"
	"cmp"
	"math"
	"strconv"

	"github.com/weft-hadoop/weft/plugins"
)

func isDigit(c byte) bool { return c-'0' <= 9 }

// number is a decimal number of any size: 0.digits times ten to the power of point.
type number struct {
	isNegative bool
	// digits has no zero at either end.
	digits []byte
	point  int
}

// parse reads digits with an optional sign and point.
func (d *number) parse(text []byte, takesExponent bool) bool {
	d.isNegative, d.digits, d.point = len(text) > 0 && text[0] == '-', d.digits[:0], 0
	if d.isNegative || len(text) > 0 && text[0] == '+' {
		text = text[1:]
	}
	hasDigit, hasPoint := false, false
	for i, c := range text {
		switch {
		case c == '0' && len(d.digits) == 0:
			if hasDigit = true; hasPoint {
				d.point--
			}
			continue
		case isDigit(c):
			if d.digits, hasDigit = append(d.digits, c), true; !hasPoint {
				d.point++
			}
			continue
		case c == '.' && !hasPoint:
			hasPoint = true
			continue
		case c|0x20 != 'e' || !takesExponent || len(text)-i > 6:
			return false
		}
		exponent, err := strconv.Atoi(string(text[i+1:]))
		d.point, hasDigit = d.point+exponent, hasDigit && err == nil
		break
	}
	d.trim()
	return hasDigit
}

func (d *number) trim() {
	if d.digits = d.digits[:len(bytes.TrimRight(d.digits, "0"))]; d.isZero() {
		d.point, d.isNegative = 0, false
	}
}

func (d *number) isZero() bool { return len(d.digits) == 0 }

// shorten leaves a number of places, and reports whether the value has changed. It rounds half away from zero, or cuts.
func (d *number) shorten(places int, rounds bool) bool {
	keep := d.point + places
	if keep >= len(d.digits) {
		return false
	}
	isUp := rounds && keep >= 0 && d.digits[keep] >= '5'
	if d.digits = d.digits[:max(keep, 0)]; isUp {
		if d.digits = bytes.TrimRight(d.digits, "9"); d.isZero() {
			d.digits, d.point = append(d.digits, '0'), d.point+1
		}
		d.digits[len(d.digits)-1]++
	}
	d.trim()
	return true
}

// append appends the canonical text with a number of places.
func (d *number) append(dst []byte, places int) []byte {
	if d.isNegative {
		dst = append(dst, '-')
	}
	for i := min(d.point-1, 0); i < d.point+places; i++ {
		if i == d.point {
			dst = append(dst, '.')
		}
		if i >= 0 && i < len(d.digits) {
			dst = append(dst, d.digits[i])
		} else {
			dst = append(dst, '0')
		}
	}
	return dst
}

// numeric returns the text of a number. A boolean is 1 or 0.
func (l *leaf) numeric(text []byte) []byte {
	if l.from.Kind == plugins.KindBool || l.parses(JSON) {
		switch string(text) {
		case "true":
			return []byte("1")
		case "false":
			return []byte("0")
		}
	}
	return text
}

// zeroInJSON appends 0, which Hive 4 reads in JSON for a text that is no number.
func (l *leaf) zeroInJSON(dst *plugins.Vector, n *note) bool {
	if !l.parses(JSON) || l.rules.IsHive3 {
		return false
	}
	n.change = "read as 0"
	return plugins.ParseText(dst, []byte("0")) == nil
}

func (l *leaf) toInteger(dst *plugins.Vector, text []byte, n *note) bool {
	const mostDigits = 19
	digits, isExact := l.numeric(text), l.parses(Delimited)
	if !isExact {
		digits = trim(digits)
	}
	if !l.number.parse(digits, !isExact) {
		return l.zeroInJSON(dst, n)
	}
	isCut := l.number.shorten(0, false)
	if l.number.point > mostDigits {
		return false
	}
	l.scratch = l.number.append(l.scratch[:0], 0)
	x, err := strconv.ParseInt(string(l.scratch), 10, 8*cmp.Or(l.to.Length, 8))
	if err != nil {
		return false
	}
	if isCut || l.from.Kind == plugins.KindString && bytes.ContainsAny(text, ".eE") {
		n.change = "cut to an integer"
	}
	dst.AppendInt(x)
	return true
}

func (l *leaf) toDecimal(dst *plugins.Vector, text []byte, n *note) bool {
	if text = l.numeric(text); !l.rules.IsHive3 || !l.parses(Delimited) {
		text = bytes.Trim(text, " ")
	}
	if !l.number.parse(text, true) {
		return false
	}
	precision, scale := cmp.Or(l.to.Precision, 10), l.to.Scale
	isRounded := l.number.shorten(scale, true)
	if l.number.point > precision-scale {
		return false
	}
	if isRounded {
		n.change = "rounded to " + strconv.Itoa(scale) + " places"
	}
	dst.Data = l.number.append(dst.Data, scale)
	dst.EndValue()
	return true
}

func floatBits(k plugins.Kind) int {
	if k == plugins.KindFloat32 {
		return 32
	}
	return 64
}

// storedFloat returns the double that a stored float or double becomes. Hive 3 converts through the text in ORC.
func (l *leaf) storedFloat(text []byte) float64 {
	bits := floatBits(l.from.Kind)
	if l.rules.Storage == ORC && l.rules.IsHive3 {
		bits = 64
	}
	x, _ := strconv.ParseFloat(string(text), bits) // the text is canonical
	return x
}

// toFloat reads texts as Java does.
func (l *leaf) toFloat(dst *plugins.Vector, text []byte, n *note) bool {
	bits := floatBits(l.to.Kind)
	if isFloat(l.from.Kind) {
		x := l.storedFloat(text)
		if bits == 32 {
			x = float64(float32(x))
		}
		dst.AppendFloat(x)
		return true
	}
	text = trim(l.numeric(text))
	switch word := string(text); word {
	case "NaN", "+NaN", "-NaN":
		dst.AppendFloat(math.NaN())
		return true
	case "Infinity", "+Infinity", "-Infinity":
	default:
		isSuffixed := len(text) > 1 && bytes.ContainsAny(text[len(text)-1:], "fFdD")
		if isSuffixed {
			text = text[:len(text)-1]
		}
		if !l.number.parse(text, true) {
			return l.zeroInJSON(dst, n)
		}
		if isSuffixed {
			n.change = respelled
		}
	}
	x, err := strconv.ParseFloat(string(text), bits)
	if err != nil { // too large, and so infinite
		n.change = respelled
	}
	dst.AppendFloat(x)
	return true
}

// appendJavaFloat appends the text of Java's Double.toString or Float.toString.
func appendJavaFloat(dst []byte, x float64, bits int) []byte {
	abs := math.Abs(x)
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return plugins.AppendText(dst, &plugins.Vector{Kind: plugins.KindFloat64, Floats: []float64{x}}, 0, 0)
	}
	form := byte('f')
	if abs != 0 && (abs < 1e-3 || abs >= 1e7) {
		form = 'E'
	}
	digits, exponent, hasExponent := bytes.Cut(strconv.AppendFloat(nil, x, form, -1, bits), []byte("E"))
	if dst = append(dst, digits...); bytes.IndexByte(digits, '.') < 0 {
		dst = append(dst, ".0"...)
	}
	if power, _ := strconv.Atoi(string(exponent)); hasExponent {
		dst = strconv.AppendInt(append(dst, 'E'), int64(power), 10)
	}
	return dst
}
