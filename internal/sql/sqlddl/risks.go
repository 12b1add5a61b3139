package sqlddl

import (
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// Risks says where a design is stricter than its source.
type Risks struct {
	// Wider has the columns of texts and bytes that a key has made shorter than their source.
	Wider map[string]*Wider `json:"wider,omitempty"`
	// Coarser names the columns in which the target may take different values of the source for equal.
	Coarser []string `json:"coarser,omitempty"`
	// IsTranslated says that the rules come from another system.
	IsTranslated bool `json:"translated,omitempty"`
}

// Wider is the form in which a column holds all values of its source.
type Wider struct {
	Type string `json:"type"`
	// Prefix is how much of each value an index can have; 0 if the column can be in no index.
	Prefix int `json:"prefix,omitempty"`
}

// longestPrefix is enough to tell most values apart.
const longestPrefix = 255

// AnyIsCoarser reports whether a unique key of some columns may refuse rows that the source tells apart.
func (r Risks) AnyIsCoarser(columns []string) bool {
	return slices.ContainsFunc(columns, func(name string) bool { return slices.Contains(r.Coarser, name) })
}

// findRisks follows Dialect.Fit.
func (d *designer) findRisks() {
	risks := Risks{Wider: map[string]*Wider{}, IsTranslated: d.translation != nil}
	for i := range d.table.Columns {
		d.keepKeyLength(&d.table.Columns[i])
		c := d.table.Columns[i]
		if wider := d.widerForm(c); wider != nil {
			risks.Wider[c.Name] = wider
		}
		if d.isCoarser(c) {
			risks.Coarser = append(risks.Coarser, c.Name)
		}
	}
	d.table.Risks = risks
}

// keepKeyLength is for a run that adds rows, and may design fewer keys than the table has. It must not widen a column
// beyond what such a key can hold.
func (d *designer) keepKeyLength(c *Column) {
	old, made := d.Known.design(), d.madeColumn(c.Name)
	if d.CanRebuild || made.Type == "" || c.IsGiven || c.Source.Length > 0 || c.Type != d.dialect.TypeOf(c.Source, false).Name {
		return
	}
	isInKey := slices.ContainsFunc(old.Indexes, func(x plugins.Index) bool { return RefusesDuplicates(x) && slices.Contains(ColumnsOf(x), c.Name) }) ||
		slices.ContainsFunc(old.ForeignKeys, func(k plugins.ForeignKey) bool { return slices.Contains(k.Columns, c.Name) })
	narrowed := *c
	narrowed.Type = made.Type
	if isInKey && d.widerForm(narrowed) != nil {
		*c = narrowed
	}
}

// widerForm returns nil if a column holds all values of its source, or if weft has not chosen its type.
func (d *designer) widerForm(c Column) *Wider {
	if c.IsGiven || c.Source.Kind != plugins.KindString && c.Source.Kind != plugins.KindBytes {
		return nil
	}
	wide, narrow := d.dialect.TypeOf(c.Source, false).Name, d.dialect.Parse(c.Type)
	if narrow.Kind != c.Source.Kind || narrow.Length == 0 || c.Source.Length > 0 && c.Source.Length <= narrow.Length ||
		SameType(wide, c.Type) || !d.dialect.Covers(wide, c.Type) {
		return nil
	}
	wider := &Wider{Type: wide}
	if d.traits.IndexesPrefixes {
		wider.Prefix = min(narrow.Length, longestPrefix)
	}
	return wider
}

func (d *designer) isCoarser(c Column) bool {
	from, to := c.Source, d.dialect.Parse(c.ValueType())
	isTime := from.Kind >= plugins.KindDate && from.Kind <= plugins.KindTimestamp
	_, digits := SplitType(from.SourceType)
	switch {
	case c.IsOverridden:
		return true
	case d.sameSystem:
		return false
	case from.Kind == plugins.KindTimestamp && to.Kind == plugins.KindDatetime && !d.IsUTC: // an hour comes twice in autumn
		return true
	case isTime: // SQLite tells the spellings of a time apart
		return d.source.System == "sqlite" || len(digits) > 0 && digits[0] > SecondDigits(to)
	}
	return from.Untyped || to.Kind == plugins.KindString && d.traits.IgnoresEndSpaces
}

// mayExceedIndex reports whether whole values of a column can be too long for an index. An index that the table has
// already stays until that happens.
func (d *designer) mayExceedIndex(index plugins.Index, c *Column) bool {
	isMade := slices.ContainsFunc(d.Known.design().Indexes, func(made plugins.Index) bool {
		return !d.Rebuild && slices.Equal(ColumnsOf(made), ColumnsOf(index))
	})
	limit := d.traits.IndexEntryBytes
	return c.Source.Length == 0 || limit > 0 && c.Source.Length > limit && !index.Unique && !isMade
}
