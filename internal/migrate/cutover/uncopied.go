package cutover

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/plugins"
)

// This file lets a dry run go on although no sync has copied some tables. One problem names these tables.

func isCopied(t table) bool   { return t.stored.HasRecord }
func isUncopied(t table) bool { return !isCopied(t) }

// awaitsCopy reports whether the command has run no sync, and some table needs its first one.
func (c *cutover) awaitsCopy() bool { return c.last == nil && c.lacksTables() }

// refuseUncopied follows the checks that may have found why a follower fails.
func (c *cutover) refuseUncopied() {
	hint := "run weft cutover --prepare, which copies and checks while the application runs, and shows why a sync fails. A follower copies too"
	if slices.ContainsFunc(c.report.Problems, func(f Finding) bool { return f.Kind == "privileges" || f.Kind == "log" }) {
		hint = "first solve the problems above. Then " + hint
	}
	c.report.refuse("copy", c.namesWhere(isUncopied), "no sync has copied %s yet, so the columns and keys there are not checked", hint)
}

// withoutUncopied removes from the missing objects those tables and partitions that the first sync will create.
func (m *mirror) withoutUncopied(items []catalogues.Item) []catalogues.Item {
	isDue := map[string]bool{}
	for _, t := range m.where(isUncopied) {
		for _, from := range t.sources {
			isDue[from.Schema+"."+from.Name] = true
			isDue[from.Name] = true
		}
	}
	return slices.DeleteFunc(items, func(item catalogues.Item) bool {
		return item.Kind == string(inventory.Tables) && isDue[item.Name] || item.Kind == string(inventory.Partitions) && m.isOneSystem()
	})
}

// listWithUncopied is Options.ListTables for the way back. It adds the tables that the target will have after the first sync.
// The first rule of the job names them.
func (c *cutover) listWithUncopied(ctx context.Context, back *job.Spec) ([]job.Table, error) {
	list, err := c.ListTables(ctx, back)
	if reason := plugins.ReasonOf(err); err != nil && reason != plugins.ReasonNotFound && reason != plugins.ReasonConfig { // a rule may match no table yet
		return nil, err
	}
	isListed := map[plugins.Table]bool{}
	for _, listed := range list {
		for _, from := range listed.Sources {
			isListed[plugins.Table{Schema: from.Schema, Name: from.Name}] = true
			isListed[plugins.Table{Name: from.Name}] = true
		}
	}
	for _, t := range c.where(isUncopied) {
		if from := (plugins.Table{Schema: t.target.Schema, Name: t.target.Name}); !isListed[from] {
			list = append(list, back.NewTable(c.Registry, 0, t.target.String(), []plugins.Table{from}))
		}
	}
	return list, nil
}
