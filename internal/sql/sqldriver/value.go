package sqldriver

import (
	"fmt"
	"time"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

// DamagedText is a driver's value for a text with bytes that its character set lacks. Each of them has
// become U+FFFD. FlinkX and DataX deliver such a text. In native jobs it makes the row dirty.
type DamagedText string

// kindOf returns the kind of a driver's value in a column of the kind want.
func kindOf(value any, want plugins.Kind) plugins.Kind {
	switch value.(type) {
	case int64:
		return plugins.KindInt64
	case float64:
		return plugins.KindFloat64
	case bool:
		return plugins.KindBool
	case []byte, string:
		if want == plugins.KindBytes {
			return plugins.KindBytes
		}
	case time.Time:
		if want == plugins.KindTimestamp || want == plugins.KindTime {
			return want
		}
		return plugins.KindDatetime
	}
	return plugins.KindString
}

// appendValue appends a value to a vector of the kind that kindOf returns. A nil is NULL.
func appendValue(v *plugins.Vector, value any) {
	switch x := value.(type) {
	case nil:
		v.AppendNull()
	case int64:
		v.AppendInt(x)
	case float64:
		v.AppendFloat(x)
	case bool:
		if x {
			v.AppendInt(1)
		} else {
			v.AppendInt(0)
		}
	case []byte:
		v.AppendBytes(x)
	case string:
		v.AppendString(x)
	case time.Time:
		v.AppendInt(microsOf(x, v.Kind))
	default:
		v.AppendString(fmt.Sprint(x))
	}
}

// microsOf returns a time as a vector of the kind holds it.
func microsOf(t time.Time, kind plugins.Kind) int64 {
	switch kind {
	case plugins.KindTimestamp:
		return t.UnixMicro()
	case plugins.KindTime:
		midnight := time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, t.Location())
		return t.Sub(midnight).Microseconds()
	}
	_, offset := t.Zone()
	return t.UnixMicro() + int64(offset)*1_000_000
}

// checkValue returns the reason why a value cannot be read as its kind, or "".
func checkValue(value any, kind plugins.Kind) (plugins.RowCode, string) {
	isText := true
	switch x := value.(type) {
	case time.Time:
		_, offset := x.Zone()
		switch {
		case offset != 0 && kind != plugins.KindTimestamp:
			return plugins.RowConversion, x.Format(time.RFC3339Nano) + " has an offset, which the column does not keep"
		case x.Nanosecond()%1000 != 0:
			return plugins.RowPrecision, x.Format(time.RFC3339Nano) + " has more digits than microseconds"
		}
		return "", ""
	case string:
		isText = kind == plugins.KindBytes || utf8.ValidString(x)
	case []byte:
		isText = kind == plugins.KindBytes || plugins.ValidUTF8(x)
	}
	if !isText {
		return plugins.RowEncoding, fmt.Sprintf("%.60q is no UTF-8 text", value)
	}
	return "", ""
}

// sizeOf estimates the size of a value in the source, in bytes.
func sizeOf(value any) int {
	switch x := value.(type) {
	case nil:
		return 1
	case string:
		return len(x)
	case DamagedText:
		return len(x)
	case []byte:
		return len(x)
	}
	return 8
}
