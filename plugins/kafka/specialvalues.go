package kafka

import (
	"errors"
	"math"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// The values of ReaderConfig.SpecialValue.
const specialError, specialNull = "error", "null"

// The words of PostgreSQL for the values that no other system has.
const infinity, minusInfinity = "infinity", "-infinity"

// specialDecimals has the words of PostgreSQL by those of Debezium. Those depend on its decimal.handling.mode.
var specialDecimals = map[string]string{"NAN": "NaN", "POSITIVE_INFINITY": "Infinity", "NEGATIVE_INFINITY": "-Infinity",
	"NaN": "NaN", "Infinity": "Infinity", "-Infinity": "-Infinity"}

// The numbers by which Debezium sends infinite times and dates.
const (
	infiniteMillis, minusInfiniteMillis = 9223372036825200000, -9223372036832400000
	infiniteDays, minusInfiniteDays     = 2146033979, -2147472691
)

// infinityOf returns the word for an infinite date or time; "" for any other number.
func infinityOf(kind plugins.Kind, count int64) string {
	isDate, isTime := kind == plugins.KindDate, kind == plugins.KindDatetime
	switch {
	case isDate && count == infiniteDays, isTime && (count == infiniteMillis || count == math.MaxInt64):
		return infinity
	case isDate && count == minusInfiniteDays, isTime && (count == minusInfiniteMillis || count == math.MinInt64):
		return minusInfinity
	}
	return ""
}

const specialAdvice = "the value is infinity or NaN, which only a sync into PostgreSQL keeps. " +
	"Read it as NULL with --reader specialValue=null, or give the column the type string in the setting column"

func hasSpecialValues(kind plugins.Kind) bool {
	return kind == plugins.KindDate || kind == plugins.KindDatetime || kind == plugins.KindTimestamp || kind == plugins.KindDecimal
}

// appendSpecial appends the text of column i if it is infinity or NaN in a topic of changes. It returns false for any other text.
func (d *decoder) appendSpecial(v *plugins.Vector, i int, text []byte) (isSpecial bool, _ error) {
	switch {
	case d.key == nil || len(text) == 0 || text[len(text)-1] <= '9':
	case v.Kind == plugins.KindDecimal:
		isSpecial = specialDecimals[string(text)] != ""
	case hasSpecialValues(v.Kind):
		isSpecial = string(text) == infinity || string(text) == minusInfinity
	}
	switch {
	case !isSpecial:
	case d.config.SpecialValue == specialNull && !slices.Contains(d.key, i):
		v.AppendNull()
	case !d.keepsSpecial[i]:
		return true, dirtyError{column: d.columns[i].Name, code: plugins.RowConversion, advice: specialAdvice, error: errors.New(specialAdvice)}
	case v.Kind == plugins.KindDecimal:
		v.AppendString(specialDecimals[string(text)])
	case string(text) == infinity:
		special.AppendDay(v, special.Infinity)
	default:
		special.AppendDay(v, special.MinusInfinity)
	}
	return isSpecial, nil
}
