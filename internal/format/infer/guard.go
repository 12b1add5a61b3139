package infer

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/plainfloat"
	"github.com/weft-hadoop/weft/plugins"
)

// Guard converts the texts of a column whose type was inferred. Nobody has asked for that type, so Guard
// refuses the values that it would change, such as 007.
type Guard struct {
	Column plugins.Column
	Next   textfile.Converter

	doubles plugins.Vector
}

// Convert implements textfile.Converter.
func (g *Guard) Convert(v *plugins.Vector, refused *plugins.Refusals) {
	if g.convertPlainDoubles(v) {
		return
	}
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

// convertPlainDoubles reads each value once, for its test and its conversion. It changes nothing unless all pass.
func (g *Guard) convertPlainDoubles(v *plugins.Vector) bool {
	if c := &g.Column; c.Kind != plugins.KindFloat64 || c.Rules != "" || c.ReadAs != nil || !c.Nullable || v.Kind != plugins.KindString {
		return false
	}
	g.doubles.Reset(plugins.KindFloat64)
	for i := range v.Len() {
		if v.IsNull(i) {
			g.doubles.AppendNull()
			continue
		}
		text := v.Bytes(i)
		n, ok := plainfloat.Parse(text)
		if !ok || isCode(text) || len(text) > exactDigits && !n.SurvivesAsDouble() && !fitsDouble(text) {
			return false
		}
		g.doubles.AppendFloat(n.Float())
	}
	*v, g.doubles = g.doubles, *v
	return true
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
