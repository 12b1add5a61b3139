package sqlite

import (
	"bytes"
	"math"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// targetColumn describes a target column. Its checks refuse values that SQLite would silently change.
func targetColumn(c plugins.Column, hasDefault, isGenerated, isRowid bool) sqldb.TargetColumn {
	c.Untyped = c.SourceType == "" // ANY converts texts, unless its table is strict
	t := sqldb.TargetColumn{Column: c, Generated: isGenerated, Optional: c.Nullable || hasDefault || isRowid, OmittedIsUnique: isRowid || c.Nullable && !hasDefault}
	switch {
	case isGenerated:
		t.Form = readback.Computed
	case c.Kind == plugins.KindDecimal:
		t.Checks, t.Bind = []sqldb.ValueCheck{checkDigits}, bindDecimal
		if c.Precision == 0 || c.Precision > exactDigits {
			t.Refuses = longNumbers
		}
		if c.Precision == 0 {
			t.Form = readback.JSONContent // 1.50 becomes 1.5
		}
	case c.Kind == plugins.KindJSON:
		t.Form, t.JSON.MaxDepth = readback.JSONContent, maxJSONDepth
		if hasNumericAffinity(c.SourceType) {
			t.Checks, t.Refuses = []sqldb.ValueCheck{checkJSONDigits}, longNumbers
		}
	case c.Kind == plugins.KindFloat64:
		t.Checks, t.Refuses = []sqldb.ValueCheck{checkNotNaN}, "NaN"
	case c.Kind == plugins.KindString && hasNumericAffinity(c.SourceType):
		t.Checks = []sqldb.ValueCheck{checkStaysText}
	}
	return t
}

// hasNumericAffinity reports whether a text column turns 007 into a number. SQLite does that for unknown
// types such as STRING.
func hasNumericAffinity(declared string) bool {
	declared = strings.ToUpper(declared)
	return declared != "" && !strings.Contains(declared, "CHAR") && !strings.Contains(declared, "CLOB") && !strings.Contains(declared, "TEXT")
}

// plainFraction matches the fractions that SQLite prints as they are: without needless zeros, and not below 0.0001.
var plainFraction = lazyregexp.New(`^-?([1-9]\d*\.\d*[1-9]|0\.0{0,3}[1-9](\d*[1-9])?)$`)

// checkStaysText refuses text that would change by becoming a number.
func checkStaysText(v *plugins.Vector, i int) (plugins.RowCode, string) {
	text := string(v.Bytes(i))
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && strconv.FormatInt(n, 10) == text {
		return "", ""
	}
	if len(text) <= exactDigits && plainFraction().MatchString(text) {
		return "", ""
	}
	number := strings.Trim(text, " \t\n\v\f\r")
	if _, err := strconv.ParseFloat(number, 64); (err == nil || strings.Contains(err.Error(), "range")) && strings.Trim(number, "+-.0123456789eE") == "" {
		return plugins.RowConversion, strconv.Quote(text) + " would become a number, since the column's type is none that SQLite keeps as text"
	}
	return "", ""
}

// maxJSONDepth is the most levels that the JSON functions of SQLite read.
const maxJSONDepth = 1000

// exactDigits is how many digits SQLite keeps of a number that is no integer of 64 bits.
const exactDigits = 15

const longNumbers = "numbers of more than 15 digits that are not 64-bit integers"

// checkJSONDigits is checkDigits for a JSON value that is a single number, which SQLite stores as one.
func checkJSONDigits(v *plugins.Vector, i int) (plugins.RowCode, string) {
	if len(bytes.Trim(v.Bytes(i), "+-.0123456789eE")) > 0 {
		return "", ""
	}
	return checkDigits(v, i)
}

// bindDecimal removes a fraction of zeros. SQLite parses a number with a point as a double, which
// rounds large integers.
func bindDecimal(v *plugins.Vector, i int) any {
	text := string(v.Bytes(i))
	if whole, fraction, _ := strings.Cut(text, "."); strings.Trim(fraction, "0") == "" {
		return whole
	}
	return text
}

// checkDigits refuses decimals with digits that would be lost.
func checkDigits(v *plugins.Vector, i int) (plugins.RowCode, string) {
	text := string(v.Bytes(i))
	whole, fraction, _ := strings.Cut(text, ".")
	digits := strings.Trim(strings.TrimLeft(whole, "-")+fraction, "0")
	if _, err := strconv.ParseInt(whole, 10, 64); len(digits) <= exactDigits || err == nil && strings.Trim(fraction, "0") == "" {
		return "", ""
	}
	return plugins.RowPrecision, text + " has more than 15 digits, of which SQLite would lose some"
}

// checkNotNaN refuses NaN, which SQLite takes for NULL.
func checkNotNaN(v *plugins.Vector, i int) (plugins.RowCode, string) {
	if math.IsNaN(v.Floats[i]) {
		return plugins.RowConversion, "NaN would become NULL"
	}
	return "", ""
}
