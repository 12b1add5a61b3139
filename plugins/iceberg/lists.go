package iceberg

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// ownTypeOf returns the type of a new field. A key or a partition cannot be a list, and a uuid is partitioned only by buckets.
func (w *writer) ownTypeOf(c plugins.Column, name string) (*hivetype.Type, error) {
	needsText := func(partition string) bool {
		return schemachange.Mentions(partition, name) && (c.IsArray() || !strings.Contains(strings.ToLower(partition), "bucket"))
	}
	switch {
	case slices.ContainsFunc(w.config.Partition, needsText):
		return hivetype.TypeOf(c.AsText())
	case c.IsArray() && !slices.Contains(w.keyNames(), c.Name):
		return hivetype.ListOf(c), nil
	}
	return hivetype.TypeOf(c)
}

// formerTypeOf returns schemachange.Column.Former. Only arrays have one, and UUIDs from other systems than Iceberg.
func (w *writer) formerTypeOf(c plugins.Column) string {
	if d := w.setup.Definition; c.IsArray() || c.IsUUID && (d == nil || d.System != "iceberg") {
		return "string"
	}
	return ""
}

// noteOwnTypes notes the fields to which the next plan of this run could give another type, because weft has chosen theirs.
func (m *migrator) noteOwnTypes() {
	m.d.mayRetype = nil
	for i, want := range m.wanted.Fields {
		isOwn := m.w.chosen.Of[i].Type == "" && want.Type.spelling() == m.d.fields[m.d.written[i]].Type.spelling()
		m.d.mayRetype = append(m.d.mayRetype, m.followsCatalog() && isOwn)
	}
}

// targetFor returns the written columns. Their lists take the arrays of the source.
func (d *design) targetFor(source []plugins.Column) []plugins.Column {
	target := pick.At(d.columns, d.written)
	for i := range target {
		if target[i] = hivetype.TakingArrays(target[i], source[i]); target[i].List != nil {
			target[i].List.MayBecomeText = d.mayRetype[i]
		}
	}
	return target
}

// asArrays lets a rebuild read the texts of an old field as the arrays that its source has.
func (w *writer) asArrays(old plugins.Column, f field) plugins.Column {
	at := slices.Index(w.design.written, indexOfID(w.design.fields, f.ID))
	if at >= 0 && old.Kind == plugins.KindString && w.survey.Columns[at].IsArray() {
		old.List = w.survey.Columns[at].List
	}
	return old
}

// takesArrayTexts reports whether a rebuild changes old lists to a text, in which the new rows have arrays of PostgreSQL.
func (w *writer) takesArrayTexts(old plugins.Column, next field) bool {
	d, at := w.setup.Definition, slices.Index(w.design.written, indexOfID(w.design.fields, next.ID))
	hasTexts := d != nil && d.System == "postgresql" && at >= 0 && w.survey.Columns[at].Kind == plugins.KindString
	return hasTexts && next.Type.name == "string" && hivetype.ListIn(old) != nil
}

// hasTime reports whether a type has a time of day at any depth.
func (t fieldType) hasTime() bool {
	return t.name == "time" || slices.ContainsFunc(t.parts, func(part field) bool { return part.Type.hasTime() })
}
