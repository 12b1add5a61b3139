package hive

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
)

var numberLimits = schemachange.NumberLimits{Digits: decimalDigits, Scale: decimalDigits}

// sizeNumbers chooses the types of the wanted decimals that no DECIMAL holds for certain. A partition key stays a text,
// because it could never be widened.
func (w *writer) sizeNumbers(d *definition) {
	d.numbers = schemachange.NumberTypes{}
	for i := range d.wanted {
		want := &d.wanted[i]
		if slices.ContainsFunc(w.config.keys, func(key string) bool { return strings.EqualFold(key, want.Name) }) || indexOf(d.Keys, want.Name) >= 0 {
			continue
		}
		t := numberLimits.TypeFor(schemachange.NumberRequest{Migration: w.setup.Migration, CanRebuild: d.canRebuild && w.config.SyncSettings().Removes(),
			Source: *want.Source, Choice: want.Choice, Made: d.made.Table.Column(want.Name), Parse: valuesOf})
		if t != nil {
			want.Type, _ = hivetype.Of(t.Column)
			d.numbers[i], want.Former, want.IsMeasured = t, "string", true
		}
	}
}
