package hive

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// covers reports whether a column keeps every value of another one. A string has the text of any value but bytes.
func covers(wide, narrow metastore.Column) bool {
	w, errWide := columnOf(wide)
	n, errNarrow := columnOf(narrow)
	switch {
	case errWide != nil || errNarrow != nil || w.Nested != "":
		return sqlddl.SameType(wide.Type, narrow.Type)
	case w.Kind == plugins.KindString && w.Length == 0:
		return n.Kind != plugins.KindBytes
	}
	return sqlddl.Covers(w, n)
}

// The most digits of a DECIMAL, and those that a DOUBLE always gives back.
const decimalDigits, doubleDigits = 38, 15

// commonType returns a type that keeps the values of two columns. A date becomes a time only in a rewritten file,
// because Hive shows NULL for it in text, and may shift it in ORC.
func commonType(have, want metastore.Column, isRewritten bool) (_ string, ok bool) {
	a, errA := columnOf(have)
	b, errB := columnOf(want)
	if errA != nil || errB != nil || a.Nested != "" || b.Nested != "" {
		return "", false
	}
	has := func(kind plugins.Kind) bool { return a.Kind == kind || b.Kind == kind }
	scale := max(a.Scale, b.Scale)
	digits := max(wholeDigits(a), wholeDigits(b)) + scale
	switch {
	case covers(want, have) && !strings.HasPrefix(want.Type, "char"):
		return want.Type, true
	case has(plugins.KindBytes):
		return "binary", has(plugins.KindString) && (isRewritten || a.Kind == plugins.KindBytes)
	case isExact(a) && isExact(b) && digits <= decimalDigits:
		return fmt.Sprintf("decimal(%d,%d)", digits, scale), true
	case fitsDouble(a) && fitsDouble(b):
		return "double", true
	case has(plugins.KindDate) && has(plugins.KindDatetime) && (isRewritten || a.Kind == plugins.KindDatetime):
		return "timestamp", true
	}
	return "string", true
}

func isExact(c plugins.Column) bool {
	return c.Kind == plugins.KindInt64 || c.Kind == plugins.KindDecimal
}

// wholeDigits returns the digits of an exact number before its point.
func wholeDigits(c plugins.Column) int {
	if c.Kind == plugins.KindInt64 {
		return sqlddl.IntegerDigits(c)
	}
	return c.Precision - c.Scale
}

func fitsDouble(c plugins.Column) bool {
	return c.Kind == plugins.KindFloat32 || c.Kind == plugins.KindFloat64 || isExact(c) && wholeDigits(c)+c.Scale <= doubleDigits
}

func fileTypeOf(t *metastore.Table) string { return fileTypes[simpleName(t.Storage.InputFormat)] }

// hasNamesInFiles reports whether Hive or Spark may find the columns of a table's files by their names.
func hasNamesInFiles(t *metastore.Table) bool {
	return fileTypeOf(t) != text || simpleName(t.Storage.Serializer) == "JsonSerDe"
}

func isBucketColumn(t *metastore.Table, name string) bool {
	return slices.Contains(t.Storage.BucketColumns(), name)
}

// whyNotWidened says why not all engines can read the old files of a column as another type; "" if they can.
func whyNotWidened(t *metastore.Table, have, want metastore.Column) string {
	old, errOld := columnOf(have)
	wide, errWide := columnOf(want)
	isOfInt32 := func(c plugins.Column) bool { return c.Kind == plugins.KindInt64 && c.Length <= 4 }
	switch {
	case isBucketColumn(t, have.Name):
		return "another type would put the rows into other buckets"
	case isOfSpark(t):
		return "Spark would go on reading the old type, which it has in the properties of the table"
	case errOld != nil || errWide != nil || old.Nested != "" || !sqlddl.Covers(wide, old) || strings.HasPrefix(have.Type, "char"):
		return "the old files cannot be read as that type"
	case fileTypeOf(t) == parquet && old.Kind != plugins.KindString && !(isOfInt32(old) && isOfInt32(wide)):
		return "Spark, Impala and some versions of Hive could no longer read its Parquet files"
	}
	return ""
}

// isConvertedByHive reports whether Hive reads the old files of a column as its commonType. Hive 3 shifts retyped times.
func isConvertedByHive(t *metastore.Table, have metastore.Column) bool {
	if fileTypeOf(t) == orc {
		return t.IsOfHive4() || have.Type != "timestamp"
	}
	return simpleName(t.Storage.Serializer) == "LazySimpleSerDe"
}
