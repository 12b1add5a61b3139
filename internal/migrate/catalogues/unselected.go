package catalogues

import (
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

// Unselected is a table or a view of the source that the job neither moves nor excludes, although the target has a table of its name.
type Unselected struct {
	// Name is the name that it would have in the run.
	Name   string
	Source plugins.Table
	Target sqlconn.Table
}

// findUnselected looks into one schema of the source. prefix begins the names.
func (s *movedSchema) findUnselected(rules []job.Rule, schema, prefix string) (list []Unselected) {
	for _, name := range slices.Sorted(maps.Keys(s.source.tables)) {
		from, to := s.source.tables[name], s.target.table(name)[inventory.Tables]
		_, isMoved := s.tables[name]
		switch {
		case isMoved, s.written[strings.ToLower(name)], from[inventory.Tables] == nil && from[inventory.Views] == nil:
		case to == nil, to[0].Detail != "", s.isPartOfCopied(from): // a partition shares the fate of its table
		case sqlconn.IsOwn(name), migrationToolOf(name, from) != "", isExcluded(rules, name):
		default:
			list = append(list, Unselected{prefix + name, plugins.Table{Schema: schema, Name: name}, sqlconn.Table{Schema: s.targetName, Name: to[0].Table}})
		}
	}
	return list
}

// isExcluded reports whether a rule that skips tables matches a name.
func isExcluded(rules []job.Rule, table string) bool {
	isTable := func(name string) bool { return strings.EqualFold(name, table) }
	matches := func(entry string) bool {
		if naming.IsRegexp(entry) {
			pattern, err := naming.CompileRegexp(entry)
			return isTable(entry) || err == nil && pattern.MatchString(table)
		}
		names, _ := naming.ExpandRanges(entry) // the list of tables has refused a wrong entry
		return isTable(entry) || entry == job.MatchAll || slices.ContainsFunc(names, isTable)
	}
	return slices.ContainsFunc(rules, func(rule job.Rule) bool { return rule.Skip && slices.ContainsFunc(rule.Match, matches) })
}
