package sqldriver

import (
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// appendDirect appends the values that drivers usually give for decimals, dates and small
// floats, without a converter. It returns false for all others.
func appendDirect(v *plugins.Vector, c *plugins.Column, value any) bool {
	switch x := value.(type) {
	case string:
		return c.Kind == plugins.KindDecimal && appendDecimal(v, c, x)
	case []byte:
		return c.Kind == plugins.KindDecimal && appendDecimal(v, c, x)
	case float64:
		if c.Kind == plugins.KindFloat32 && float64(float32(x)) == x {
			v.AppendFloat(x)
			return true
		}
	case time.Time:
		const day = 86_400
		if c.Kind == plugins.KindDate && x.Location() == time.UTC && x.Unix()%day == 0 && x.Nanosecond() == 0 {
			v.AppendInt(x.Unix() / day)
			return true
		}
	}
	return false
}

// appendDecimal appends a text that fits the column and is canonical, except for missing
// zeros at its end.
func appendDecimal[T string | []byte](v *plugins.Vector, c *plugins.Column, text T) bool {
	start, point, isZero := 0, len(text), true
	if len(text) > 0 && text[0] == '-' {
		start = 1
	}
	for i := start; i < len(text); i++ {
		switch digit := text[i]; {
		case digit >= '0' && digit <= '9':
			isZero = isZero && digit == '0'
		case digit == '.' && point == len(text) && i+1 < len(text):
			point = i
		default:
			return false
		}
	}
	whole, fraction := point-start, max(len(text)-point-1, 0)
	if whole == 0 || whole > 1 && text[start] == '0' || isZero && start > 0 {
		return false
	}
	if c.Precision > 0 && (whole > c.Precision-c.Scale || fraction > c.Scale) {
		return false
	}
	v.Data = append(v.Data, text...)
	if fraction == 0 && c.Scale > 0 {
		v.Data = append(v.Data, '.')
	}
	for range c.Scale - fraction {
		v.Data = append(v.Data, '0')
	}
	v.EndValue()
	return true
}
