package tablefiles

import (
	"github.com/weft-hadoop/weft/internal/support/spreadsheet"
	"github.com/weft-hadoop/weft/plugins"
)

// formulaEscaper puts a quote before the texts that a spreadsheet would execute. It changes the batch, so that the
// checksums are those of the file. It has a spare vector for each column, because dirty rows look at the old values.
type formulaEscaper []plugins.Vector

func (spares formulaEscaper) escape(b *plugins.Batch) {
	for i := range spares {
		v, spare := &b.Columns[i], &spares[i]
		if v.Kind != plugins.KindString || !hasFormula(v) {
			continue
		}
		spare.Reset(v.Kind)
		for row := range v.Len() {
			if spreadsheet.IsFormula(v.Bytes(row)) {
				spare.Data = append(spare.Data, spreadsheet.FormulaGuard...)
			}
			spare.Append(v, row)
		}
		*v, *spare = *spare, *v
	}
}

func hasFormula(v *plugins.Vector) bool {
	for row := range v.Len() {
		if spreadsheet.IsFormula(v.Bytes(row)) {
			return true
		}
	}
	return false
}

// headerName returns a name as the header has it.
func (c *WriterConfig) headerName(name string) string {
	if c.form.escapesFormulas {
		return spreadsheet.EscapeFormula(name)
	}
	return name
}
