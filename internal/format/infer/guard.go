package infer

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// Guard converts the texts of a column whose type was inferred. Nobody has asked for that type, so Guard
// refuses the values that it would change, such as 007.
type Guard struct {
	Column plugins.Column
	Next   textfile.Converter
}

// Convert implements textfile.Converter.
func (g Guard) Convert(v *plugins.Vector, refused *plugins.Refusals) {
	before := refused.Len()
	if changes := changesOf(g.Column.Kind); changes != nil {
		for i := range v.Len() {
			if text := v.Bytes(i); len(text) > 0 && changes(text) {
				refused.Add(plugins.RowError{Index: i, Column: g.Column.Name, Code: plugins.RowConversion,
					Cause: fmt.Sprintf("%.60q would change as %s", text, g.Column.SourceType)})
			}
		}
	}
	if g.Next.Convert(v, refused); refused.Len() == before {
		return
	}
	rows := refused.Rows()
	for i := range rows {
		if rows[i].Column == g.Column.Name {
			rows[i].Cause += "; the type was inferred: give one in fieldTypes, or set inferRows to 0"
		}
	}
}

// changesOf returns the test for texts that the converter takes, but inference would not; nil if there are none.
func changesOf(kind plugins.Kind) func(text []byte) bool {
	switch kind {
	case plugins.KindInt64:
		return func(text []byte) bool { return text[0] <= '0' && isCode(text) }
	case plugins.KindDecimal:
		return isCode
	case plugins.KindFloat64:
		return func(text []byte) bool {
			return len(text) > maxNumberBytes || isCode(text) || text[len(text)-1]-'0' <= 9 && !fitsDouble(text)
		}
	case plugins.KindBool:
		return func(text []byte) bool { return len(text) == 1 && text[0]-'0' <= 1 }
	case plugins.KindTimestamp:
		return func(text []byte) bool { return !hasZone(text) }
	}
	return nil
}
