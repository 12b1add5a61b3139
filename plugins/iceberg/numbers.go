package iceberg

import (
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

var numberLimits = schemachange.NumberLimits{Digits: 38, Scale: 38}

// sizeNumbers chooses the types of the decimals that no decimal of Iceberg holds for certain. made is nil for a new table.
func (w *writer) sizeNumbers(columns []plugins.Column, made *schemachange.Table, canRebuild bool) {
	w.numbers = schemachange.NumberTypes{}
	for i, name := range w.fieldNames(columns) {
		w.numbers[i] = numberLimits.TypeFor(schemachange.NumberRequest{Migration: w.setup.Migration, CanRebuild: canRebuild,
			Source: columns[i], Choice: w.chosen.Of[i], Made: made.Column(name), Parse: valuesOf})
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
