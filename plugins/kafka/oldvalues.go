package kafka

import (
	"errors"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// oldValue is a field as an old tool writes it. A bare text is JSON already.
type oldValue struct {
	text              string
	isBare, isOmitted bool
}

func (e *oldEncoder) valuesOf(b *plugins.Batch, row int) (values []oldValue, err error) {
	values = make([]oldValue, len(e.columns))
	for i, c := range e.columns {
		if values[i], err = e.valueOf(c, &b.Columns[i], row); err != nil {
			return nil, fmt.Errorf("the field %q: %w", e.names[i], err)
		}
	}
	return values, nil
}

// valueOf returns one field of a row. Addax writes numbers without quotes, and leaves out a NULL. FlinkX 1.10 and ChunJun write
// each value as a string. For NULL, FlinkX writes the string "null", and the master branch of ChunJun writes JSON's null.
func (e *oldEncoder) valueOf(c plugins.Column, v *plugins.Vector, row int) (_ oldValue, err error) {
	if v.IsNull(row) {
		return oldValue{text: "null", isBare: e.config.RecordsOf == toolChunJun, isOmitted: e.isAddax()}, nil
	} else if v.Kind == plugins.KindBytes {
		return e.bytesValue(v.Bytes(row))
	}
	switch text := string(plugins.AppendText(nil, v, row, plugins.AnyScale)); {
	case c.Bits == 1, v.Kind == plugins.KindBool:
		return oldValue{text: strconv.FormatBool(text == "1" || text == "true"), isBare: e.isAddax()}, nil
	case v.Kind == plugins.KindInt64, v.Kind == plugins.KindUint64:
		_, tooLarge := strconv.ParseInt(text, 10, 64)
		return oldValue{text: text, isBare: e.isAddax() && tooLarge == nil}, nil
	case v.Kind == plugins.KindFloat32, v.Kind == plugins.KindFloat64, v.Kind == plugins.KindDecimal && e.isAddax():
		return e.doubleValue(text, v.Kind == plugins.KindDecimal)
	case v.Kind == plugins.KindDatetime, v.Kind == plugins.KindTimestamp:
		return e.timeValue(c, strings.TrimSuffix(text, "Z"))
	case v.Kind == plugins.KindDate && e.isAddax():
		return e.timeValue(c, text+" 00:00:00")
	case v.Kind == plugins.KindTime && e.isAddax():
		return e.timeValue(c, "1970-01-01 "+text)
	default:
		return oldValue{text: text}, nil
	}
}

func (e *oldEncoder) bytesValue(data []byte) (oldValue, error) {
	separator := ", "
	switch {
	case e.isAddax():
		separator = ","
	case e.config.RecordsOf == toolFlinkX:
	case plugins.ValidUTF8(data):
		return oldValue{text: string(data)}, nil
	default:
		return oldValue{}, errors.New("ChunJun writes bytes as text, but these are no UTF-8")
	}
	numbers := make([]string, len(data))
	for i, c := range data {
		numbers[i] = strconv.Itoa(int(int8(c)))
	}
	return oldValue{text: "[" + strings.Join(numbers, separator) + "]", isBare: e.isAddax()}, nil
}

// doubleValue is Java's text of a double. A decimal keeps the digits that a double would lose.
func (e *oldEncoder) doubleValue(text string, isDecimal bool) (oldValue, error) {
	x, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return oldValue{}, err
	} else if e.isAddax() && (math.IsNaN(x) || math.IsInf(x, 0)) {
		return oldValue{text: "null", isBare: true}, nil
	}
	e.number.Reset(plugins.KindFloat64)
	e.number.AppendFloat(x)
	const exactDigits = 15
	if java := string(plugins.AppendJavaNumber(nil, &e.number, 0)); !isDecimal || len(text) <= exactDigits || isSameNumber(java, text) {
		text = java
	}
	return oldValue{text: text, isBare: e.isAddax()}, nil
}

func isSameNumber(a, b string) bool {
	x, _ := new(big.Rat).SetString(a)
	y, _ := new(big.Rat).SetString(b)
	return x != nil && y != nil && x.Cmp(y) == 0
}

// timeValue is the time on the clocks of the job's zone. The tools differ in the digits of the fraction.
func (e *oldEncoder) timeValue(c plugins.Column, text string) (oldValue, error) {
	moment, err := time.Parse(time.DateTime, text)
	if c.Kind == plugins.KindTimestamp {
		moment = moment.In(e.config.zone)
	}
	text, fraction, _ := strings.Cut(moment.Format(time.DateTime+".999999"), ".")
	digits := 0
	switch {
	case e.isAddax() && len(fraction) > 3:
		digits = 6
	case e.isAddax():
	case e.config.RecordsOf == toolFlinkX:
		digits = 1
	default:
		digits = c.Scale
	}
	if fraction += strings.Repeat("0", max(0, digits-len(fraction))); fraction != "" {
		text += "." + fraction
	}
	return oldValue{text: text}, err
}
