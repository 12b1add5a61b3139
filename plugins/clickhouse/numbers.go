package clickhouse

import (
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

var numberLimits = schemachange.NumberLimits{Digits: 76, Scale: 76}

// sizeNumbers chooses the types of the decimals that no Decimal holds for certain. made is nil for a new table.
func (w *writer) sizeNumbers(source []plugins.Column, made *schemachange.Table, canRebuild bool) {
	if d := w.setup.Definition; d != nil && d.System == "clickhouse" { // its integers of 256 bits keep their types
		return
	}
	w.numbers = schemachange.NumberTypes{}
	for i, c := range source {
		name := c.Name
		if len(w.config.Column) > 0 {
			name = w.config.Column[i]
		}
		w.numbers[i] = numberLimits.TypeFor(schemachange.NumberRequest{Migration: w.setup.Migration, CanRebuild: canRebuild,
			Source: c, Choice: w.chosen.Of[i], Made: made.Column(name), Parse: w.valuesOf})
	}
}

// withNumberType gives a wanted column the type that sizeNumbers has chosen, if it has.
func (c column) withNumberType(t *schemachange.NumberType) column {
	if t != nil {
		c.former, c.typeName, c.isMeasured = c.typeName, typeFor(t.Column), true
	}
	return c
}
