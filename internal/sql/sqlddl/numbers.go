package sqlddl

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// numberType returns the type of a decimal that no type of the target holds for certain. source describes the values, and
// text is the type that holds any. Other columns get text back, and so do those in a table of the user.
func (d *designer) numberType(c *Column, source plugins.Column, text Type, inKey bool) Type {
	if !d.IsNew && d.Known == nil && !d.Rebuild {
		return text
	}
	r := schemachange.NumberRequest{Migration: plugins.Migration{Rebuild: d.Rebuild, HasAllRows: true}, CanRebuild: d.CanRebuild && !d.KeepsOldRows,
		Source: source, Choice: c.Choice, Parse: d.dialect.Parse, KeptType: d.keptType(c.Name)}
	if made := d.Known.design().Column(c.Name); made != nil && !d.IsNew {
		r.Made = &schemachange.Column{Type: d.Known.Types[made.Name], IsMeasured: made.IsMeasured}
	}
	t := d.traits.Numbers.TypeFor(r)
	if t == nil {
		return text
	}
	c.IsMeasured = true
	if c.Source.Digits != nil {
		c.Sizing = &t.Sizing
	}
	chosen := Type{Name: d.traits.Numbers.Floating}
	switch {
	case t.IsText:
		chosen, chosen.Warning = text, "" // the engine gives the reason
		return chosen
	case t.Column.Precision > 0:
		chosen = d.dialect.TypeOf(t.Column, inKey)
	}
	if parent := d.ParentTypes[c.Source.Name]; parent != "" && d.dialect.Covers(parent, chosen.Name) {
		chosen.Name = parent
	}
	chosen.Former = &text
	return chosen
}

// keptType returns NumberRequest.KeptType.
func (d *designer) keptType(column string) string {
	switch {
	case !d.KeepsOldRows || d.IsNew:
	case d.Have != nil && d.Have.Column(column) != nil:
		return d.Have.Column(column).Type
	case d.Known != nil && d.Known.Types[column] != unknown:
		return d.Known.Types[column]
	}
	return ""
}

// becomesText reports whether a type of numbers makes way for a text that weft has chosen by the values.
func becomesText(d Dialect, want schemachange.Column) bool {
	return want.IsMeasured && d.Parse(want.Type).Kind == plugins.KindString
}

// isSearchedBy reports whether a column is in a key or an index. The old rows of a column that has become a text keep the
// zeros at their end, so no new value would find them.
func (t *Table) isSearchedBy(column string) bool {
	return slices.Contains(t.Key, column) ||
		slices.ContainsFunc(t.Indexes, func(index plugins.Index) bool { return slices.Contains(ColumnsOf(index), column) }) ||
		slices.ContainsFunc(t.ForeignKeys, func(k plugins.ForeignKey) bool { return slices.Contains(k.Columns, column) })
}
