package cutover

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/tablesync"
)

// This file refuses a target of the source's own system that has other tables than its source, or further rules.

// comparesDefinitions is false for a mirror with masks. That is refused already, and a definition may show a hidden value.
func (c *cutover) comparesDefinitions() bool {
	return c.isOneSystem() && !slices.ContainsFunc(c.tables, func(t table) bool { return t.deviates(tablesync.Masked) })
}

func (c *cutover) findDifferences(ctx context.Context) ([]schemacopy.Difference, error) {
	if !c.comparesDefinitions() {
		return nil, nil
	}
	suspended, err := c.suspendedTriggers(ctx)
	if err != nil {
		return nil, err
	}
	list, err := c.listings.Differences(ctx, suspended)
	if err != nil || !slices.ContainsFunc(list, func(d schemacopy.Difference) bool { return d.Way == schemacopy.Translated }) {
		return list, err
	}
	created, err := c.readList(ctx, sqldb.CreatedTable)
	isOwn := map[string]bool{}
	for _, t := range c.tables {
		_, isOwn[t.name] = created[t.target]
	}
	for i, d := range list {
		if d.Way == schemacopy.Translated && !isOwn[d.Table] { // weft has not chosen this form
			list[i].Way = schemacopy.Changed
		}
	}
	return list, err
}

// refuseDifferences adds the problems "different" and "extra", and notes for what needs no decision. first begins the hint
// for the tables.
func (c *cutover) refuseDifferences(list []schemacopy.Difference, first string) {
	byWay := map[schemacopy.Way][]catalogues.Item{}
	var rebuilds []string
	for _, d := range list {
		item := catalogues.ItemOf(d.Missing)
		switch d.Way {
		case schemacopy.Absent, schemacopy.Changed:
			if d.Way == schemacopy.Absent && slices.ContainsFunc(c.report.Missing, func(known catalogues.Item) bool { return isSamePart(known, d) }) {
				continue
			}
			d.Way, item.Kind = schemacopy.Changed, "different "+item.Kind
			if flag := "--rebuild " + d.Table; d.Table != "" && !slices.Contains(rebuilds, flag) {
				rebuilds = append(rebuilds, flag)
			}
		case schemacopy.Extra:
			item.Kind = "extra " + item.Kind
		}
		byWay[d.Way] = append(byWay[d.Way], item)
	}
	for _, items := range byWay {
		slices.SortStableFunc(items, func(a, b catalogues.Item) int { return strings.Compare(a.Kind, b.Kind) })
	}
	c.report.Missing = append(c.report.Missing, slices.Concat(byWay[schemacopy.Changed], byWay[schemacopy.Extra])...)
	hint := "change them in the target: --missing-sql FILE writes both forms, and the SQL that weft knows"
	if rebuilds != nil {
		hint += ". Or hand their tables to weft, which copies them again: add " + strings.Join(rebuilds, " ") + ", best with --prepare"
	}
	c.refuseItems("different", byWay[schemacopy.Changed], "the target has ", first+hint, "keeps them as they are")
	c.refuseItems("extra", byWay[schemacopy.Extra], "the target has ",
		"the source does not have them, and they would act on the rows. Drop them in the target: --missing-sql FILE writes the statements", "keeps them")
	if items := byWay[schemacopy.Translated]; items != nil {
		c.report.Notes = append(c.report.Notes, Finding{Kind: "different", Text: "the target's server has another form of " + missingText(items)})
	}
	if items := byWay[schemacopy.Harmless]; items != nil {
		c.report.Notes = append(c.report.Notes, Finding{Kind: "extra", Text: "only the target has " + missingText(items)})
	}
}

// isSamePart reports whether a missing item, whose name ends with those of a table and a part, stands for an absent part.
func isSamePart(known catalogues.Item, d schemacopy.Difference) bool {
	table := d.Table[strings.LastIndex(d.Table, ".")+1:]
	name, _, _ := strings.Cut(d.Name, " on ")
	name = strings.Trim(name[strings.LastIndex(name, ".")+1:], `"`)
	isOfKind := known.Kind == d.Plural() || d.Kind == "constraint" || d.Kind == "index"
	return isOfKind && strings.HasSuffix("."+known.Name, "."+table+"."+name)
}
