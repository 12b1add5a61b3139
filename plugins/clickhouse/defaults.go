package clickhouse

import (
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// The server stores the DEFAULT of a column that is not Nullable in the place of a NULL. weft lets it do so, and counts the
// value as adjusted.

// defaultForNull is the change of such a value.
const defaultForNull = "got its DEFAULT in place of NULL"

// takesDefaultForNull is false in a key by which the engine merges rows, because those with NULL would become one. t is nil
// for a new table.
func (w *writer) takesDefaultForNull(t *table, source plugins.Column, c column) bool {
	if t == nil || c.source != "DEFAULT" || !source.Nullable || source.IsArray() || w.isOld() || !w.isAtLeast(23, 7) {
		return false
	}
	return !t.mergesRows() && w.design.Key == nil || !mentions(t.sortingKey, c.name) && !slices.Contains(w.key(), c.name)
}

// marksDefaults reports whether a byte before each value says if the server computes it.
func (w *writer) marksDefaults() bool {
	return slices.ContainsFunc(w.types, func(t *valueType) bool { return t.takesDefault })
}

func (w *writer) rowFormat() string {
	if w.marksDefaults() {
		return "RowBinaryWithDefaults"
	}
	return "RowBinary"
}

// markDefault appends that byte.
func (w *writer) markDefault(t *valueType, v *plugins.Vector, row int) (isDefault bool) {
	if !t.takesDefault || !v.IsNull(row) {
		w.request = append(w.request, 0)
		return false
	}
	w.request = append(w.request, 1)
	w.refused.Adjust(row, t.Name, defaultForNull)
	return true
}
