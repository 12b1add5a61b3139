package iceberg

import (
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

var numberLimits = schemachange.NumberLimits{Digits: 38, Scale: 38}

// sizeNumbers chooses the types of the decimals that no decimal of Iceberg holds for certain. have and made are nil for a new table.
func (w *writer) sizeNumbers(columns []plugins.Column, have, made *schemachange.Table, canRebuild bool) {
	w.numbers = schemachange.NumberTypes{}
	for i, name := range w.fieldNames(columns) {
		r := schemachange.NumberRequest{Migration: w.setup.Migration, CanRebuild: canRebuild,
			Source: columns[i], Choice: w.chosen.Of[i], Made: made.Column(name), Parse: valuesOf}
		if old := have.Column(name); old != nil && !w.config.SyncSettings().Removes() {
			r.KeptType = old.Type
		}
		w.numbers[i] = numberLimits.TypeFor(r)
	}
}

// markMeasured notes in the outline of the job's columns which of them sizeNumbers has typed.
func (w *writer) markMeasured(outline *schemachange.Table) {
	for i := range outline.Columns {
		if w.numbers[i] != nil {
			outline.Columns[i].IsMeasured, outline.Columns[i].Former = true, "string"
		}
	}
}
