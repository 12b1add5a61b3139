package parquetfile

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/parquet-go/parquet-go/format"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// Parquet has two forms of a time without a zone: INT64 is the standard, and INT96 is Hive's.

// HasTimes reports whether a column has such times, at any depth.
func HasTimes(c plugins.Column) bool {
	return c.Kind == plugins.KindDatetime || strings.Contains(c.Nested, "timestamp")
}

// TimeForm reports whether an open file has times, and whether all of them have the standard form.
func TimeForm(opened fileformat.TypedFile) (hasTimes, isStandard bool) {
	for _, e := range opened.(*file).meta.Schema {
		if e.Type.Valid && e.Type.V == format.Int96 {
			return true, false
		}
		if t, ok := logicalType(e).(*format.TimestampType); ok && !t.IsAdjustedToUTC {
			hasTimes = true
		}
	}
	return hasTimes, hasTimes
}

// HasOnlyInt96 reports whether an open file has times, and whether none of them is INT64, with or without a zone.
func HasOnlyInt96(opened fileformat.TypedFile) (hasInt96 bool) {
	for _, e := range opened.(*file).meta.Schema {
		if _, isInt64 := logicalType(e).(*format.TimestampType); isInt64 {
			return false
		}
		hasInt96 = hasInt96 || e.Type.Valid && e.Type.V == format.Int96
	}
	return hasInt96
}

// withTimeForm returns the options of a file with these columns.
func withTimeForm(o fileformat.TypedOptions, columns []plugins.Column) fileformat.TypedOptions {
	if slices.ContainsFunc(columns, func(c plugins.Column) bool { return c.HasStandardTimes }) {
		settings := map[string]any{"timestamps": "int64"}
		maps.Copy(settings, o.Settings)
		o.Settings = settings
	}
	return o
}

// HasFarTime reports whether a row that is not refused has a time beyond 64 bits of nanoseconds. Arrow reads INT96 into
// these, and they overflow without an error.
func HasFarTime(c plugins.Column, v *plugins.Vector, refused *plugins.Refusals) bool {
	isFar := func(micros int64) bool { return micros > math.MaxInt64/1000 || micros < math.MinInt64/1000 }
	if !HasTimes(c) || c.Nested == "" && !slices.ContainsFunc(v.Ints, isFar) {
		return false
	}
	isFarAt := func(v *plugins.Vector, i int) bool {
		return v.Kind == plugins.KindDatetime && !v.IsNull(i) && isFar(v.Ints[i])
	}
	for row := range hivetype.RowsWithLeaf(c, v, isFarAt) {
		if !refused.Has(row) {
			return true
		}
	}
	return false
}
