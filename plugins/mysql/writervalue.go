package mysql

import (
	"bytes"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// Limits of the server's times, in microseconds or days.
const (

	// maxTimeMicros is MariaDB's end of TIME; MySQL ends at its last whole second
	// and refuses the fractions after it by itself.
	maxTimeMicros = (838*3600+59*60+60)*microsPerSecond - 1
	// maxTimestamp is the end of 32 unsigned bits of seconds, which newer
	// servers keep; older ones refuse what lies beyond 2038 by themselves.
	maxTimestamp = (1<<32 - 1) * microsPerSecond
)

// checksOf returns checks for the limits that the conversion does not know.
func checksOf(c columnInfo) []sqldb.ValueCheck {
	var list []sqldb.ValueCheck
	switch c.Kind {
	case plugins.KindFloat32, plugins.KindFloat64:
		list = append(list, checkFinite)
		if c.unsigned {
			list = append(list, func(v *plugins.Vector, i int) (plugins.RowCode, string) {
				return outOfRangeIf(v.Floats[i] < 0, c, v, i)
			})
		}
	case plugins.KindDecimal:
		if c.unsigned {
			list = append(list, func(v *plugins.Vector, i int) (plugins.RowCode, string) {
				return outOfRangeIf(bytes.HasPrefix(v.Bytes(i), []byte("-")), c, v, i)
			})
		}
	case plugins.KindInt64, plugins.KindUint64:
		list = append(list, integerChecks(c)...)
	case plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp, plugins.KindTime:
		low, high := temporalLimits(c.Kind)
		list = append(list, func(v *plugins.Vector, i int) (plugins.RowCode, string) {
			return outOfRangeIf(v.Ints[i] < low || v.Ints[i] > high, c, v, i)
		})
	case plugins.KindString:
		list = append(list, textChecks(c)...)
	case plugins.KindJSON:
		list = append(list, checkJSONNumber)
	}
	return list
}

// checkJSONNumber refuses a decimal with more digits than a number in JSON keeps, which is a
// double unless it is whole.
func checkJSONNumber(v *plugins.Vector, i int) (plugins.RowCode, string) {
	const certain = 15 // digits that every double keeps
	value := v.Bytes(i)
	if len(value) <= certain || len(bytes.Trim(value, "-0123456789.")) > 0 {
		return "", ""
	}
	if _, err := strconv.ParseUint(strings.TrimPrefix(string(value), "-"), 10, 63); err == nil {
		return "", ""
	}
	x, err := strconv.ParseFloat(string(value), 64)
	exact, ok := new(big.Rat).SetString(string(value))
	kept, _ := new(big.Rat).SetString(strconv.FormatFloat(x, 'f', -1, 64))
	if _, unsigned := strconv.ParseUint(string(value), 10, 64); unsigned == nil || err != nil || !ok || exact.Cmp(kept) == 0 {
		return "", "" // or the server refuses it
	}
	return plugins.RowPrecision, sqldb.QuoteValue(v, i) + " has more digits than a number in JSON keeps"
}

func integerChecks(c columnInfo) []sqldb.ValueCheck {
	switch {
	case c.dataType == "year":
		return []sqldb.ValueCheck{func(v *plugins.Vector, i int) (plugins.RowCode, string) {
			return outOfRangeIf(v.Ints[i] != 0 && (v.Ints[i] < 1901 || v.Ints[i] > 2155), c, v, i)
		}}
	case c.dataType == "bit" && c.Precision < 64:
		return []sqldb.ValueCheck{func(v *plugins.Vector, i int) (plugins.RowCode, string) {
			return outOfRangeIf(uint64(v.Ints[i])>>c.Precision != 0, c, v, i)
		}}
	}
	return nil
}

// allWithinTemporalLimits returns the TargetColumn.AllValid of dates and times, and nil for other kinds.
func allWithinTemporalLimits(kind plugins.Kind) func(*plugins.Vector) bool {
	switch kind {
	case plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp, plugins.KindTime:
		low, high := temporalLimits(kind)
		return func(v *plugins.Vector) bool {
			return !slices.ContainsFunc(v.Ints, func(x int64) bool { return x < low || x > high })
		}
	}
	return nil
}

func temporalLimits(kind plugins.Kind) (low, high int64) {
	first, last := plugins.DaysOf(0, 1, 1), plugins.DaysOf(9999, 12, 31)
	switch kind {
	case plugins.KindTimestamp: // 0 is the server's zero date
		return 1, maxTimestamp + microsPerSecond - 1
	case plugins.KindTime:
		return -maxTimeMicros, maxTimeMicros
	case plugins.KindDatetime:
		return first * microsPerDay, last*microsPerDay + microsPerDay - 1
	}
	return first, last
}

func textChecks(c columnInfo) []sqldb.ValueCheck {
	var list []sqldb.ValueCheck
	// In other character sets only the server knows the size of a text. It is at least a byte per character.
	if c.Length == 0 && c.octets > 0 && c.octets < 1<<30 && c.dataType != "enum" && c.dataType != "set" {
		list = append(list, func(v *plugins.Vector, i int) (plugins.RowCode, string) {
			n := len(v.Bytes(i))
			if n > c.octets && !c.isUTF8() {
				n = utf8.RuneCount(v.Bytes(i))
			}
			if n > c.octets {
				return plugins.RowTooLong, fmt.Sprintf("%s has %d bytes, %s takes %d", sqldb.QuoteValue(v, i), n, c.SourceType, c.octets)
			}
			return "", ""
		})
	}
	if c.dataType == "enum" || c.dataType == "set" {
		list = append(list, checkEnumNumber(c))
	}
	if c.charset == "utf8mb3" || c.charset == "utf8" {
		list = append(list, func(v *plugins.Vector, i int) (plugins.RowCode, string) {
			for _, b := range v.Bytes(i) {
				if b >= 0xf0 { // first of four bytes
					return plugins.RowEncoding, fmt.Sprintf("%s has a character of four bytes, which the character set %s of the column cannot hold", sqldb.QuoteValue(v, i), c.charset)
				}
			}
			return "", ""
		})
	}
	return list
}

// checkEnumNumber refuses a number that is not a member of an ENUM or SET. The server would treat it
// as an index or bit mask ("The ENUM Type", "The SET Type").
func checkEnumNumber(c columnInfo) sqldb.ValueCheck {
	_, list, _ := strings.Cut(c.SourceType, "('")
	members := make(map[string]bool)
	for member := range strings.SplitSeq(strings.TrimSuffix(list, "')"), "','") {
		members[member] = true
	}
	return func(v *plugins.Vector, i int) (plugins.RowCode, string) {
		value := bytes.TrimRight(v.Bytes(i), " ")
		if !readsAsNumber(value) || members[string(value)] {
			return "", ""
		}
		return plugins.RowConversion, fmt.Sprintf("%s is no member of %s", sqldb.QuoteValue(v, i), c.SourceType)
	}
}

// readsAsNumber reports whether the server takes text for a whole number: spaces, a sign, digits.
func readsAsNumber(text []byte) bool {
	text = bytes.TrimSpace(text)
	if len(text) > 0 && (text[0] == '-' || text[0] == '+') {
		text = text[1:]
	}
	for _, b := range text {
		if b < '0' || b > '9' {
			return false
		}
	}
	return len(text) > 0
}

func checkFinite(v *plugins.Vector, i int) (plugins.RowCode, string) {
	if x := v.Floats[i]; math.IsNaN(x) || math.IsInf(x, 0) {
		return plugins.RowOverflow, sqldb.QuoteValue(v, i) + " cannot be stored in MySQL"
	}
	return "", ""
}

func outOfRangeIf(bad bool, c columnInfo, v *plugins.Vector, i int) (plugins.RowCode, string) {
	if !bad {
		return "", ""
	}
	return plugins.RowOverflow, fmt.Sprintf("%s is outside the range of %s", sqldb.QuoteValue(v, i), c.SourceType)
}
