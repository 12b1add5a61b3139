package infer

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/numeric"
	"github.com/weft-hadoop/weft/plugins"
)

// Guard converts the texts of a column whose type was inferred. Nobody has asked for that type, so Guard
// refuses the values that it would change, such as 007.
type Guard struct {
	Column plugins.Column
	Next   textfile.Converter

	converted plugins.Vector
}

// Convert implements textfile.Converter.
func (g *Guard) Convert(v *plugins.Vector, refused *plugins.Refusals) {
	if g.convertPlain(v) {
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

// convertPlain reads each value once, for its test and its conversion. It changes nothing unless all pass.
func (g *Guard) convertPlain(v *plugins.Vector) bool {
	c, appendPlain := &g.Column, plainAppenders[g.Column.Kind]
	if appendPlain == nil || c.Rules != "" || c.ReadAs != nil || !c.Nullable || v.Kind != plugins.KindString {
		return false
	}
	g.converted.Reset(c.Kind)
	for i := range v.Len() {
		if v.IsNull(i) {
			g.converted.AppendNull()
		} else if !appendPlain(&g.converted, v.Bytes(i)) {
			return false
		}
	}
	*v, g.converted = g.converted, *v
	return true
}

// plainAppenders append the value of a text, if that has a usual form.
var plainAppenders = map[plugins.Kind]func(v *plugins.Vector, text []byte) bool{
	plugins.KindFloat64: appendPlainDouble,
	plugins.KindBool:    appendPlainBool,
}

func appendPlainDouble(v *plugins.Vector, text []byte) bool {
	n, ok := numeric.ParsePlain(text)
	if !ok || isCode(text) || len(text) > exactDigits && !n.SurvivesAsDouble() && !fitsDouble(text) {
		return false
	}
	v.AppendFloat(n.Float())
	return true
}

func appendPlainBool(v *plugins.Vector, text []byte) bool {
	switch string(text) {
	case "t", "true":
		v.AppendInt(1)
	case "f", "false":
		v.AppendInt(0)
	default:
		return false
	}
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
