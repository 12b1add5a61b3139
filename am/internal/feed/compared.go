package feed

import (
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
)

// comparisons finds the tables that a sync by log reads whole again and again. Their rows are right, so nothing else would
// show the load on the source. A follower keeps one value for all its rounds. Its zero value is ready.
type comparisons struct {
	// lastCode has the reason of each table whose last run was a comparison.
	lastCode map[string]decide.Code
	lasting  map[string]changelog.ComparedTable
}

// noteRun follows a run of a table. It warns when a follower begins to compare the table again and again.
func (c *comparisons) noteRun(table string, way job.SyncWay, warn *slog.Logger) {
	if way.ComparedCode == "" {
		c.noteApplied(table)
		return
	}
	if c.lastCode == nil {
		c.lastCode, c.lasting = map[string]decide.Code{}, map[string]changelog.ComparedTable{}
	}
	code := decide.Code(way.ComparedCode)
	isRepeated := c.lastCode[table] == code && code != decide.ComparisonDue
	c.lastCode[table] = code
	if !code.Lasts() && !isRepeated {
		delete(c.lasting, table)
		return
	}
	if c.lasting[table].Code != way.ComparedCode {
		warn.Warn("each round reads all rows of "+table+", because "+way.ComparedBecause, "subject", "reader", "hint", way.Remedy)
	}
	c.lasting[table] = changelog.ComparedTable{Table: table, Code: way.ComparedCode, Because: way.ComparedBecause, Remedy: way.Remedy}
}

// noteApplied says that a table has taken its changes from the log.
func (c *comparisons) noteApplied(table string) {
	delete(c.lastCode, table)
	delete(c.lasting, table)
}

// keepOnly forgets the tables that the job no longer has.
func (c *comparisons) keepOnly(tables []job.Table) {
	isListed := map[string]bool{}
	for _, t := range tables {
		isListed[t.Name] = true
	}
	for table := range c.lastCode {
		if tables != nil && !isListed[table] {
			c.noteApplied(table)
		}
	}
}

// list returns the tables by their names.
func (c *comparisons) list() []changelog.ComparedTable {
	return slices.SortedFunc(maps.Values(c.lasting), func(a, b changelog.ComparedTable) int { return strings.Compare(a.Table, b.Table) })
}
