package iceberg

import (
	"math"
	"slices"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/plugins"
)

// metrics describe the values of one field. Queries skip files by them, so a wrong bound loses rows.
type metrics struct {
	nulls, nans  int64
	lower, upper []byte // nil if there is no value
}

// boundLength is Iceberg's default for the characters of a bound.
const boundLength = 16

func (m *metrics) addValue(t *hivetype.Type, value []byte) {
	switch {
	case value == nil:
		m.nulls++
	case lake.IsFloat(t.Value.Kind) && math.IsNaN(lake.FloatOf(value)):
		m.nans++
	case m.lower == nil:
		m.lower, m.upper = append([]byte{}, value...), append([]byte{}, value...)
	case lake.CompareValues(t, value, m.lower) < 0:
		m.lower = append(m.lower[:0], value...)
	case lake.CompareValues(t, value, m.upper) > 0:
		m.upper = append(m.upper[:0], value...)
	}
}

func (m *metrics) addVector(t *hivetype.Type, v *plugins.Vector) {
	value := make([]byte, 0, 64)
	if len(v.Ints) > 0 && v.Nulls == 0 && v.Kind != plugins.KindBool {
		m.addValue(t, lake.AppendInteger(value, t, slices.Min(v.Ints)))
		m.addValue(t, lake.AppendInteger(value, t, slices.Max(v.Ints)))
		return
	}
	for row := range v.Len() {
		if v.IsNull(row) {
			m.nulls++
		} else {
			value = lake.AppendValue(value[:0], t, v, row)
			m.addValue(t, value)
		}
	}
}

func (m *metrics) summary() object {
	summary := object{"contains_null": m.nulls > 0, "contains_nan": m.nans > 0}
	if m.lower != nil {
		summary["lower_bound"], summary["upper_bound"] = m.lower, m.upper
	}
	return summary
}

// addTo writes the metrics into the details of a file. Engines disagree on the order of NaN and of UUIDs, so these get no bounds.
func (m *metrics) addTo(details object, t *hivetype.Type, rows int64, hasBounds bool) {
	add := func(key string, value any) {
		pairs, _ := details[key].([]any)
		details[key] = append(pairs, object{"key": int64(t.ID), "value": value})
	}
	add("value_counts", rows)
	add("null_value_counts", m.nulls)
	if lake.IsFloat(t.Value.Kind) {
		add("nan_value_counts", m.nans)
	}
	if !hasBounds || m.lower == nil || m.nans > 0 || t.FixedBytes > 0 {
		return
	}
	lower, upper := m.lower, m.upper
	if kind := t.Value.Kind; (kind == plugins.KindString || kind == plugins.KindBytes) && t.ID != deletedPathID {
		if lower, upper = truncate(t, lower, boundLength), truncate(t, upper, boundLength); len(upper) < len(m.upper) {
			upper = raised(upper, kind)
		}
	}
	if upper != nil {
		add("lower_bounds", lower)
		add("upper_bounds", upper)
	}
}

// raised returns a value above all that begin with prefix; nil if there is none.
func raised(prefix []byte, kind plugins.Kind) []byte {
	for end := len(prefix); end > 0; end-- {
		candidate := slices.Clone(prefix[:end])
		if candidate[end-1]++; candidate[end-1] != 0 && (kind == plugins.KindBytes || utf8.Valid(candidate)) {
			return candidate
		}
	}
	return nil
}
