package monitor

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// noteColumns keeps the source's columns of a table that was planned.
func (m *Monitor) noteColumns(table string, reader job.Side, plan *job.Plan) {
	columns := plan.Source
	if columns == nil {
		columns = plan.Columns
	}
	types := map[string]string{}
	for _, c := range columns {
		if c.Constant == nil && !isNamedAfterValue(c.Name, string(reader.Config)) {
			types[validText(c.Name)] = typeOf(c)
		}
	}
	if len(types) == 0 { // a folder without files
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.columns[validText(table)] = types
}

// numberInName matches a name that begins with a number, or has a date.
var numberInName = lazyregexp.New(`^-?\d|(19|20)\d\d[-_/]?\d\d`)

// isNamedAfterValue reports whether a column has its name from an expression or a constant in the settings of the reader. Such a
// name may have values, and changes with the variables of the job. MySQL calls the column of the text 'abc' abc.
func isNamedAfterValue(name, settings string) bool {
	if strings.ContainsAny(name, "'(") {
		return true
	}
	if !strings.Contains(settings, name) {
		return false
	}
	if numberInName().MatchString(name) {
		return true
	}
	text := "'" + name + "'"
	const space = `(?:\s|\\[nrt])*` // the settings are JSON
	return strings.Contains(settings, text) &&
		regexp.MustCompile(`(?i)(select|,|")`+space+regexp.QuoteMeta(validText(text))+space+`(,|from\b|")`).MatchString(settings)
}

// schemaChanges says how the source differs from the one that the job saw last, and updates the state. The changes of
// the target follow. isOfSource says that the list has more than those.
func (m *Monitor) schemaChanges(state *checkpoint.Notices, r *job.Result) (changes []string, isOfSource bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	changes = tableChanges(state, r)
	if state.Columns == nil {
		state.Columns = map[string]map[string]string{}
	}
	isTold := map[string]bool{}
	for _, table := range slices.Sorted(maps.Keys(m.columns)) {
		if before, isKnown := state.Columns[table]; isKnown {
			found := columnChanges(table, before, m.columns[table])
			changes = append(changes, found...)
			isTold[table] = len(found) > 0
		}
		state.Columns[table] = m.columns[table]
	}
	return append(changes, targetChanges(job.SchemaReportOf(r), isTold)...), len(changes) > 0
}

// targetChanges says what the run has done to its targets. It leaves out the steps of a table whose changes are told already.
func targetChanges(report job.SchemaReport, isTold map[string]bool) (changes []string) {
	for _, t := range report.Altered {
		table, target := validText(t.Table), "the target"
		if table != "" {
			target += " of " + table
		}
		if t.IsRebuilt {
			changes = append(changes, target+" is rebuilt")
		}
		if isTold[table] {
			continue
		}
		for _, step := range t.Steps {
			changes = append(changes, target+": "+validText(step))
		}
	}
	for _, table := range report.DroppedTables {
		changes = append(changes, "the target "+validText(table)+" is dropped")
	}
	for _, line := range report.ObjectLines() {
		changes = append(changes, "in the target, weft has "+validText(line))
	}
	return changes
}

func tableChanges(state *checkpoint.Notices, r *job.Result) (changes []string) {
	if len(r.Tables) == 0 {
		return nil
	}
	var tables []string
	for _, t := range r.Tables {
		tables = append(tables, validText(t.Table))
	}
	slices.Sort(tables)
	for _, table := range tables {
		if _, isKnown := slices.BinarySearch(state.Tables, table); !isKnown && state.Tables != nil {
			changes = append(changes, "table "+table+" is new")
		}
	}
	for _, table := range state.Tables {
		if _, exists := slices.BinarySearch(tables, table); !exists {
			changes = append(changes, "table "+table+" is gone")
			delete(state.Columns, table)
		}
	}
	state.Tables = tables
	return changes
}

func columnChanges(table string, before, now map[string]string) (changes []string) {
	prefix := "column "
	if table != "" {
		prefix += table + "."
	}
	for name, kind := range now {
		if old, isKnown := before[name]; !isKnown {
			changes = append(changes, fmt.Sprintf("%s%s is new: %s", prefix, name, kind))
		} else if old != kind {
			changes = append(changes, fmt.Sprintf("%s%s was %s and is %s", prefix, name, old, kind))
		}
	}
	for name := range before {
		if _, exists := now[name]; !exists {
			changes = append(changes, prefix+name+" is gone")
		}
	}
	slices.Sort(changes)
	return changes
}
