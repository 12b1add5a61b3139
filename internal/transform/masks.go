package transform

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// repeatingMasks give many values the same result.
var repeatingMasks = []string{"mask", "mask_first_n", "mask_last_n", "mask_show_first_n", "mask_show_last_n"}

// UniqueMaskHint says how a masked column stays unique.
var UniqueMaskHint = remedy.Hint("%s keeps masked values unique", remedy.MaskKey.To("file:KEYFILE"))

// Masks has the columns of the source that a job replaces by an expression, in lower case. The value is true if that masks,
// hashes or blanks the column. The record of a copy stores it.
type Masks map[string]bool

// Hides reports whether a column is masked, hashed or blanked.
func (m Masks) Hides(column string) bool { return m[strings.ToLower(column)] }

// Shows reports whether a column has no expression, or one that changes only its case or its outer spaces.
func (m Masks) Shows(column string) bool {
	_, isReplaced := m[strings.ToLower(column)]
	return !isReplaced
}

// Masks never returns nil. A nil Program has no masks.
func (p *Program) Masks() Masks {
	masks := Masks{}
	if p == nil {
		return masks
	}
	masked := p.steps.Masked()
	for i, l := range p.lineage {
		if l.isComputed && l.source >= 0 && p.wholeValueOf(i) != l.source {
			name := p.source[l.source].Name
			masks[strings.ToLower(name)] = slices.ContainsFunc(masked, sameName(name))
		}
	}
	for _, m := range p.RenamedMasks() {
		masks[strings.ToLower(m.Original)] = true
	}
	return masks
}

// HasRepeatingMask reports whether a column of the result has passed a mask that gives many values the same result.
func (list Steps) HasRepeatingMask(column string) bool {
	return slices.ContainsFunc(list.ExpressionsOf(column), func(text string) bool {
		e, err := expr.Parse(text)
		return err == nil && slices.ContainsFunc(repeatingMasks, e.Calls)
	})
}

// ExpressionsOf returns the expressions that a column of the result has passed through.
func (list Steps) ExpressionsOf(name string) (texts []string) {
	if len(list) == 0 {
		return nil
	}
	before, last := list[:len(list)-1], list[len(list)-1]
	if last.SnakeCase {
		for _, spelling := range before.spellingsOf(name) {
			texts = append(texts, before.ExpressionsOf(spelling)...)
		}
		return texts
	}
	for _, r := range last.Rename {
		if strings.EqualFold(r.To, name) {
			if slices.Contains(last.Optional, r.From) { // the table may have the new name already
				texts = slices.Concat(before, Steps{{Columns: last.Columns}}).ExpressionsOf(name)
			}
			name = r.From
			break
		}
	}
	for _, c := range last.Columns {
		if !strings.EqualFold(c.Name, name) {
			continue
		}
		texts = append(texts, c.Expression)
		if e, err := expr.Parse(c.Expression); err == nil {
			for _, input := range e.Columns() {
				texts = append(texts, before.ExpressionsOf(input)...)
			}
		}
		return texts
	}
	return append(texts, before.ExpressionsOf(name)...)
}

// UniqueMaskKey returns the name of the key, if the only change of a column of the source is a unique mask; otherwise "".
func (list Steps) UniqueMaskKey(column string) (key string) {
	for _, s := range list {
		if is := sameName(column); s.replaces(is) {
			at := slices.IndexFunc(s.Columns, func(c Computed) bool { return is(c.Name) })
			if key != "" || at < 0 {
				return ""
			}
			if key = uniqueMaskKey(s.Columns[at]); key == "" {
				return ""
			}
		}
		if i := slices.IndexFunc(s.Rename, func(r Rename) bool { return strings.EqualFold(r.From, column) }); i >= 0 {
			column = s.Rename[i].To
		}
	}
	return key
}

// uniqueMaskKey returns the name of the key, if an expression is only the unique mask of the column that it replaces.
func uniqueMaskKey(c Computed) string {
	e, err := expr.Parse(c.Expression)
	if err != nil {
		return ""
	}
	if column, key, ok := e.UniqueMaskOf(); ok && strings.EqualFold(column, c.Name) {
		return key
	}
	return ""
}

// anyText matches the declared types that take each text of their length, unlike an enum or an address.
var anyText = lazyregexp.New(`(?i)^(n?(var)?char|bpchar|(tiny|medium|long|n|ci)?text)`)

// takesUniqueMask reports whether the declared type of a column holds the unique masks of its values.
func takesUniqueMask(c plugins.Column) bool {
	if c.Bits != 0 || c.List != nil || c.Untyped || c.IsInferred || c.Constant != nil {
		return false
	}
	return c.Kind != plugins.KindString || c.IsUUID || anyText().MatchString(c.SourceType)
}

// defineMasked returns what still holds for a column with a unique mask.
func defineMasked(c plugins.Column, was plugins.ColumnDefinition) plugins.ColumnDefinition {
	d := plugins.ColumnDefinition{Comment: was.Comment, NotNull: was.NotNull}
	if takesUniqueMask(c) {
		d.Type, d.Collation, d.Identity, d.Referred = was.Type, was.Collation, was.Identity, was.Referred
	}
	return d
}

// keyName is resultName for a column of a key or an index. These also hold for a column with a unique mask.
func (p *Program) keyName(name string) (string, bool) {
	for i, l := range p.lineage {
		if l.isMaskedUniquely && p.source[l.source].Name == name {
			return p.Columns[i].Name, true
		}
	}
	return p.resultName(name)
}

// checkSelfReferences refuses a foreign key within a table if a unique mask is on only one of its sides.
func (p *Program) checkSelfReferences(d *plugins.Definition) error {
	for _, key := range d.ForeignKeys {
		for i := 0; refersToItself(d, key) && i < len(key.Columns); i++ {
			from, to := key.Columns[i], key.References[i]
			_, hasFrom := p.keyName(from)
			_, hasTo := p.keyName(to)
			if hasFrom && hasTo && p.steps.UniqueMaskKey(from) != p.steps.UniqueMaskKey(to) {
				return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "transform", Hint: "mask both columns with the same key",
					Err: fmt.Errorf("column %s refers to column %s, but the job masks them differently, so rows would refer to other rows", from, to)}
			}
		}
	}
	return nil
}

func refersToItself(d *plugins.Definition, key plugins.ForeignKey) bool {
	return key.Table == d.Name && (key.Schema == "" || key.Schema == d.Schema)
}
