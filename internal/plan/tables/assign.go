package tables

import (
	"cmp"
	"maps"
	"regexp"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

// Assigned is a table of the source, with the rule that takes it.
type Assigned struct {
	plugins.Table
	// In is the "schema" of a rule that can match the table; empty for that of the connection.
	In string `json:"in,omitempty"`
	// Label is the name of the table in a run, unless a rule merges it.
	Label string `json:"label"`
	// Rule is the index of the rule, or -1. Skipped says that the rule leaves the table out.
	Rule    int  `json:"rule"`
	Skipped bool `json:"skipped,omitempty"`
}

// IsSelected reports whether the job moves the table.
func (a Assigned) IsSelected() bool { return a.Rule >= 0 && !a.Skipped }

// Schemas returns the sorted schemas of some rules. "" is that of the connection, which also a job without rules has.
func Schemas(rules []job.Rule) (names []string) {
	for _, rule := range rules {
		if names = append(names, rule.Schemas...); len(rule.Schemas) == 0 {
			names = append(names, "")
		}
	}
	if len(rules) == 0 {
		return []string{""}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// Assign applies rules to the tables of some schemas, without I/O. It returns all tables, also with the error for which
// List would refuse a rule.
func Assign(rules []job.Rule, listed map[string][]plugins.Table) (all []Assigned, err error) {
	c := &catalogue{list: func(schema string) ([]plugins.Table, error) { return slices.Clone(listed[schema]), nil }}
	for i, rule := range rules {
		for _, entry := range rule.Match { // one by one, so that a mistake does not hide the other entries
			for _, schema := range Schemas(rules[i : i+1]) {
				_, refused := c.take(i, job.Rule{Match: []string{entry}, Schemas: []string{schema}, Skip: rule.Skip, Optional: rule.Optional || err != nil})
				if refused != nil && err == nil { // the members of a range that exist
					_, _ = c.take(i, job.Rule{Match: []string{entry}, Schemas: []string{schema}, Skip: rule.Skip, Optional: true})
				}
				err = cmp.Or(err, refused)
			}
		}
	}
	seen := make(map[identity]bool)
	for _, schema := range slices.Sorted(maps.Keys(listed)) {
		all = slices.Grow(all, len(listed[schema]))
		for _, t := range listed[schema] {
			id := identity{t.Schema, t.Name, t.Data}
			if len(listed) > 1 {
				if seen[id] {
					continue
				}
				seen[id] = true
			}
			a := Assigned{Table: t, In: schema, Label: nameOf(t, schema != ""), Rule: -1}
			if owner, isTaken := c.owners[id]; isTaken {
				a.Rule, a.Skipped = owner.rule, owner.skips
			}
			all = append(all, a)
		}
	}
	return all, err
}

// Entry returns the entry of "match" that selects this table and no other, whatever its name looks like.
func Entry(t plugins.Table) string {
	if !t.IsView && (t.Name == job.MatchAll || naming.IsRegexp(t.Name)) {
		return "(" + regexp.QuoteMeta(t.Name) + "){1}"
	}
	return naming.EscapeRanges(t.Name)
}
