package job

import (
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// WithDigits returns columns for a call of Map, in which the writer may choose the types of decimals by their values. No
// value is known yet. The jobs of FlinkX and DataX keep their types.
func (s *Spec) WithDigits(columns []plugins.Column) []plugins.Column {
	columns = slices.Clone(columns)
	for i, c := range columns {
		if s.Dialect == plugins.DialectNative && c.Kind == plugins.KindDecimal && !c.IsInferred {
			columns[i].Digits = new(plugins.Digits)
		}
	}
	return columns
}
