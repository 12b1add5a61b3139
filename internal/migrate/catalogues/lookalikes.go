package catalogues

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// HidesInRules reports whether a job hides columns in only some of its tables, so that a new table may show them.
func HidesInRules(spec *job.Spec) bool {
	return spec.Dialect == plugins.DialectNative && slices.ContainsFunc(spec.Rules, hidesColumns)
}

func hidesColumns(r job.Rule) bool {
	steps := transform.Steps(r.Transforms)
	return len(steps.Concealed()) > 0 || steps.ListsColumns()
}

// hidingRule is a rule that hides columns. It still counts when its tables are gone.
type hidingRule struct {
	index int
	// steps begin with those of the job. concealed and masked are their columns.
	steps             transform.Steps
	concealed, masked []string
	tables            []job.Table
}

// lookalikeSearch finds the columns of a table that another rule hides. It reads the columns of a table only if it needs them.
type lookalikeSearch struct {
	Options
	rules   []*hidingRule
	members map[plugins.Table]*member
	columns map[string]map[string]bool // by the name of the table
}

func newLookalikeSearch(o Options, tables []job.Table, members []*member) *lookalikeSearch {
	s := &lookalikeSearch{Options: o, members: map[plugins.Table]*member{}, columns: map[string]map[string]bool{}}
	for _, m := range members {
		s.members[m.Table] = m
	}
	byRule := map[int][]job.Table{}
	for _, t := range tables {
		byRule[t.Rule] = append(byRule[t.Rule], t)
	}
	for i, r := range o.Spec.Rules {
		if steps := s.stepsOf(i); hidesColumns(r) {
			s.rules = append(s.rules, &hidingRule{i, steps, steps.Concealed(), steps.Masked(), byRule[i]})
		}
	}
	return s
}

func (s *lookalikeSearch) stepsOf(rule int) transform.Steps {
	return slices.Concat(s.Spec.Transforms, s.Spec.Rules[rule].Transforms)
}

// mayShow is false for a table that is safe with any columns. A rule that lists its columns has decided about each.
func (s *lookalikeSearch) mayShow(t job.Table) bool {
	own := s.stepsOf(t.Rule)
	isShown := func(name string) bool { return !own.Hides(name) }
	return slices.ContainsFunc(s.rules, func(r *hidingRule) bool {
		return r.index != t.Rule && (r.steps.ListsColumns() && !own.ListsColumns() || slices.ContainsFunc(r.concealed, isShown))
	})
}

// columnsOf returns the names of the columns that the job reads of a table, in lower case.
func (s *lookalikeSearch) columnsOf(ctx context.Context, t job.Table) (map[string]bool, error) {
	if names, isKnown := s.columns[t.Name]; isKnown {
		return names, nil
	}
	names := map[string]bool{}
	for _, source := range t.Sources {
		if m := s.members[source]; m != nil && m.listed == nil {
			maps.Copy(names, m.columns)
		}
	}
	if len(names) == 0 {
		columns, err := s.describeTable(ctx, t)
		if err != nil {
			return nil, err
		}
		for _, c := range columns {
			names[strings.ToLower(c.Name)] = true
		}
	}
	s.columns[t.Name] = names
	return names, nil
}

// lookalike has the columns of a table that a rule hides in its own tables.
type lookalike struct {
	rule *hidingRule
	// original names one of those tables. isCopy says that the table also has most of its other columns.
	original string
	isCopy   bool
	columns  []string
}

// find returns nil if a table is safe. The name of a masked column is enough. One that is only left out counts in a copy.
// isSuspect may clear a column that the names accuse.
func (s *lookalikeSearch) find(ctx context.Context, t job.Table, columns map[string]bool, isSuspect func(*hidingRule, string) bool) (found *lookalike) {
	own := s.stepsOf(t.Rule)
	shown := slices.DeleteFunc(slices.Sorted(maps.Keys(columns)), own.Hides)
	for _, r := range s.rules {
		hidden := only(shown, func(name string) bool {
			return hasName(r.concealed, name) || !own.ListsColumns() && r.steps.Omits(name)
		})
		if len(hidden) == 0 {
			continue
		}
		suspects := func(names []string) []string {
			return only(names, func(name string) bool { return isSuspect(r, name) })
		}
		if copied := s.findOriginal(ctx, r, columns, hidden); copied != nil {
			hidden = only(hidden, func(name string) bool { return !slices.Contains(copied.columns, name) })
			copied.columns = suspects(copied.columns)
			if len(copied.columns) > 0 {
				return copied
			}
		}
		if found != nil {
			continue
		}
		if masked := suspects(only(hidden, func(name string) bool { return hasName(r.masked, name) })); len(masked) > 0 {
			found = &lookalike{rule: r, original: strings.Join(s.Spec.Rules[r.index].Match, ","), columns: masked}
		}
	}
	return found
}

// findOriginal looks for a table of the rule that has one of the hidden columns, and most of whose other columns are in columns.
func (s *lookalikeSearch) findOriginal(ctx context.Context, r *hidingRule, columns map[string]bool, hidden []string) *lookalike {
	for _, t := range r.tables {
		originals, err := s.columnsOf(ctx, t)
		if err != nil { // it may have any columns
			return &lookalike{r, t.Name, true, hidden}
		}
		shared := only(hidden, func(name string) bool { return originals[name] })
		if len(shared) == 0 {
			continue
		}
		others := maps.Clone(originals)
		delete(others, shared[0])
		if HasMost(columns, others) {
			return &lookalike{r, t.Name, true, shared}
		}
	}
	return nil
}

func only(names []string, isWanted func(string) bool) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !isWanted(name) })
}

// text takes the words for the table that would show the columns.
func (l *lookalike) text(table string) string {
	if l.isCopy {
		return fmt.Sprintf("the job hides %s.%s, and %s looks like a copy that would show it", l.original, l.columns[0], table)
	}
	return fmt.Sprintf("the job masks %s.%s, and %s has a column of that name", l.original, l.columns[0], table)
}

func (l *lookalike) advice(spec *job.Spec, t job.Table) plugins.Advice {
	table := t.Sources[0].Name
	var keeps []plugins.Advice
	for _, name := range l.columns {
		keeps = append(keeps, remedy.Hint("%s", keepColumn(table, name)))
	}
	forAll := fmt.Sprintf("As %s it is hidden in all tables", remedy.ShellWord("*."+l.columns[0]))
	if spec.FrontEnd().HasFile() {
		forAll = `A pattern in "match" lets a rule take later tables too`
	} else if !hasName(l.rule.concealed, l.columns[0]) {
		forAll = "A list of columns without the name of a table holds for all tables"
	}
	return remedy.Hint("hide %s.%s too, or leave the table out. %s. %s: %s", table, strings.Join(l.columns, ", "), forAll, asItIs, remedy.Join(" ", keeps...))
}

// HasMost reports whether a table has more than half of some columns. That holds if there are none.
func HasMost(table, columns map[string]bool) bool {
	shared := 0
	for name := range columns {
		if table[name] {
			shared++
		}
	}
	return len(columns) == 0 || 2*shared > len(columns)
}
