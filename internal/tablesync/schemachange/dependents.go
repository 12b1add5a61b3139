package schemachange

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// DropRulesOf removes each check, index, generation and partitioning whose text may name a column that is left out,
// renamed or changed. Omitted has a line for each of them already.
func DropRulesOf(d *plugins.Definition, column string) {
	d.Checks = slices.DeleteFunc(slices.Clone(d.Checks), func(c plugins.Check) bool { return slices.Contains(c.Columns, column) })
	d.OtherIndexes = slices.DeleteFunc(slices.Clone(d.OtherIndexes), func(index plugins.OtherIndex) bool { return slices.Contains(index.Columns, column) })
	for i, c := range d.Columns {
		if c.Generated != nil && Mentions(c.Generated.Expression, column) {
			d.Columns[i].Generated = nil
		}
	}
	if Mentions(d.Partitioning, column) {
		d.Partitioning = ""
	}
}

// Mentions reports whether SQL may name a column: it has the name as a whole word, in any case.
func Mentions(sql, name string) bool {
	isSeparator := func(c rune) bool { return strings.ContainsRune(" \t\n`\"[](),.+-*/%|<>=!:~&^", c) }
	words := func(s string) string { return strings.Join(strings.FieldsFunc(strings.ToLower(s), isSeparator), " ") }
	if words(name) == "" {
		return strings.Contains(sql, name)
	}
	return strings.Contains(" "+words(sql)+" ", " "+words(name)+" ")
}
