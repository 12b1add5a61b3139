package cutover

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
)

// takeFormerCollations turns the collations of an old database into a note. A cut-over has handed these tables to the way
// back, so the application has run with their collations before.
func (c *cutover) takeFormerCollations() {
	isOld := map[string]bool{}
	for _, t := range c.tables {
		isOld[t.spec.TableName()] = t.stored.KeepsTypes
	}
	var former []catalogues.Item
	c.report.Missing = slices.DeleteFunc(c.report.Missing, func(item catalogues.Item) bool {
		isFormer := item.IsCollation() && isOld[item.Table]
		if isFormer {
			former = append(former, item)
		}
		return isFormer
	})
	if former != nil {
		c.report.noteOnce(Finding{Kind: "missing", Text: "the old database keeps its own " + missingText(former)})
	}
}
