package jobedit

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/naming"
)

// RuleEditor changes the rules in a text. It adds and removes names of tables, but leaves the patterns and the settings
// of rules as they are. After an error the text may be half changed.
type RuleEditor struct {
	Text      *jobtext.Text
	Catalogue *outline.Catalogue
	// Load reads the text. It is called again after changes.
	Load func(*jobtext.Text) (*outline.Outline, error)

	rules []job.Rule
}

func rulePath(i int) jobtext.Path { return jobtext.ContentPath("tables", i) }

// find returns the tables with these labels, as the text now assigns them.
func (e *RuleEditor) find(labels []string) (found, all []tables.Assigned, err error) {
	o, err := e.Load(e.Text)
	if err != nil {
		return nil, nil, err
	}
	e.rules = o.Rules()
	all, _ = e.Catalogue.Tables(o) // the change may be the cure of a refused rule
	wanted := make(map[string]bool, len(labels))
	for _, label := range labels {
		wanted[label] = true
	}
	for _, t := range all {
		if wanted[t.Label] {
			found = append(found, t)
		}
	}
	if len(found) < len(wanted) {
		return nil, nil, apierror.Refusal("choose tables", "reload the list", "the source has no such table")
	}
	return found, all, nil
}

func hasSettings(r job.Rule) bool {
	return r.As != "" || len(r.Reader)+len(r.Writer)+len(r.Transforms) > 0
}

// entries returns the items of "match" as they are written.
func (e *RuleEditor) entries(rule int) []*jsontree.Node {
	n := e.Text.Get(rulePath(rule).To("match"))
	if n != nil && n.Kind != jsontree.Array {
		return []*jsontree.Node{n}
	}
	return cmp.Or(n, &jsontree.Node{}).Items
}

func entryOf(t tables.Assigned) string { return jobtext.Literal(tables.Entry(t.Table)) }

// naming returns the indices of the entries of a rule that are names of these tables. A rule with several schemas
// names no single table.
func (e *RuleEditor) naming(rule int, list []tables.Assigned) (indices []int) {
	if len(e.rules[rule].Schemas) > 1 {
		return nil
	}
	entries, places := e.entries(rule), make(map[string]int)
	for i, n := range entries {
		places[strings.ToLower(n.Text)] = i
	}
	for i, n := range entries {
		places[n.Text] = i
	}
	for _, t := range list {
		i, found := places[entryOf(t)]
		if !found {
			i, found = places[strings.ToLower(entryOf(t))]
		}
		if found {
			indices = append(indices, i)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(indices)))
}

// fewEdits is how many entries of a list are changed one by one. More are written anew, without the comments among them.
const fewEdits = 20

// changeEntries removes some entries of a rule and adds others. A rule without entries is removed.
func (e *RuleEditor) changeEntries(rule int, remove []int, add []tables.Assigned) (err error) {
	path, entries := rulePath(rule).To("match"), e.entries(rule)
	switch changes := len(remove) + len(add); {
	case changes == 0:
		return nil
	case len(remove) == len(entries) && len(add) == 0:
		return e.Text.Remove(rulePath(rule))
	case changes <= fewEdits && e.Text.Get(path).Kind == jsontree.Array:
		for i, t := range add {
			err = cmp.Or(err, e.Text.Insert(path, len(entries)+i, entryOf(t)))
		}
		for _, i := range slices.Backward(remove) {
			err = cmp.Or(err, e.Text.Remove(path.To(i)))
		}
		return err
	}
	var list []any
	for i, n := range entries {
		if _, isRemoved := slices.BinarySearch(remove, i); !isRemoved {
			list = append(list, jobtext.Raw(e.Text.Bytes[n.Start:n.End]))
		}
	}
	for _, t := range add {
		list = append(list, entryOf(t))
	}
	return e.Text.Set(path, list)
}

// byRule calls do for the tables of each rule and schema, from the last rule to the first, so that do may add and
// remove rules at that place.
func byRule(list []tables.Assigned, do func(rule int, list []tables.Assigned) error) error {
	type place struct {
		rule   int
		schema string
	}
	groups := make(map[place][]tables.Assigned)
	for _, t := range list {
		groups[place{t.Rule, t.In}] = append(groups[place{t.Rule, t.In}], t)
	}
	for _, p := range slices.SortedFunc(maps.Keys(groups), func(a, b place) int { return cmp.Or(b.rule-a.rule, cmp.Compare(a.schema, b.schema)) }) {
		if err := do(p.rule, groups[p]); err != nil {
			return err
		}
	}
	return nil
}

// newRule returns a rule for tables of one schema. It has the settings of the rule like, unless that is -1.
func (e *RuleEditor) newRule(list []tables.Assigned, like int) jobtext.Pairs {
	var names []any
	for _, t := range list {
		names = append(names, entryOf(t))
	}
	rule := jobtext.Pairs{"match", names}
	if len(names) == 1 {
		rule[1] = names[0]
	}
	if list[0].In != "" {
		rule = append(rule, "schema", jobtext.Literal(naming.EscapeRanges(list[0].In)))
	}
	for _, key := range []string{"optional", "as", "reader", "writer", "transform"} {
		if raw := e.Text.Raw(rulePath(like).To(key)); raw != "" {
			rule = append(rule, key, raw)
		}
	}
	return rule
}

// listRule returns the last rule before end that only names tables of a schema, and that skips or takes them; or -1.
func (e *RuleEditor) listRule(end int, schema string, skips bool) int {
	for i, r := range slices.Backward(e.rules[:end]) {
		isPattern := func(entry string) bool { return entry == job.MatchAll || naming.IsRegexp(entry) }
		if r.Skip == skips && !r.Optional && !hasSettings(r) && slices.Equal(tables.Schemas(e.rules[i:i+1]), []string{schema}) && !slices.ContainsFunc(r.Match, isPattern) {
			return i
		}
	}
	return -1
}

// unname removes the names of tables from the rules that have them and fit.
func (e *RuleEditor) unname(labels []string, fits func(job.Rule) bool) (found []tables.Assigned, err error) {
	for {
		before := e.Text.String()
		if found, _, err = e.find(labels); err != nil {
			return nil, err
		}
		err = byRule(found, func(rule int, list []tables.Assigned) error {
			if rule < 0 || !fits(e.rules[rule]) {
				return nil
			}
			return e.changeEntries(rule, e.naming(rule, list), nil)
		})
		if err != nil || e.Text.String() == before {
			return found, err
		}
	}
}

// Select makes the job move the tables with these labels.
func (e *RuleEditor) Select(labels []string) error {
	return e.requiring(func() error { return e.selectTables(labels) })
}

// requiring makes a change, and undoes what Deselect has done to the rules of the tables that it selects again. An
// optional rule would let a renamed table pass without its masks. A rule stays optional if it would be refused otherwise.
func (e *RuleEditor) requiring(change func() error) error {
	_, all, err := e.find(nil)
	if err != nil {
		return err
	}
	skipped := make(map[string]bool)
	for _, t := range all {
		if t.Skipped {
			skipped[t.Label] = true
		}
	}
	if err := change(); err != nil || !slices.ContainsFunc(e.rules, func(r job.Rule) bool { return r.Optional }) {
		return err
	}
	if _, all, err = e.find(nil); err != nil {
		return err
	}
	returned := slices.DeleteFunc(all, func(t tables.Assigned) bool { return !t.IsSelected() || !skipped[t.Label] })
	return byRule(returned, func(rule int, list []tables.Assigned) error {
		if r := e.rules[rule]; !r.Optional || !hasSettings(r) || len(e.naming(rule, list)) == 0 {
			return nil
		}
		trial := slices.Clone(e.rules[:rule+1])
		for i := range trial {
			trial[i].Optional = i < rule
		}
		if _, refused := tables.Assign(trial, e.Catalogue.BySchema); refused != nil {
			return nil
		}
		return e.Text.Remove(rulePath(rule).To("optional"))
	})
}

func (e *RuleEditor) selectTables(labels []string) error {
	found, err := e.unname(labels, func(r job.Rule) bool { return r.Skip })
	if err != nil {
		return err
	}
	// A table that a pattern skips gets a rule before it, with the settings that it would have without that pattern.
	unskipped := slices.Clone(e.rules)
	for i := range unskipped {
		if unskipped[i].Skip {
			unskipped[i].Match = nil
		}
	}
	var added []jobtext.Pairs
	if skipped := slices.DeleteFunc(slices.Clone(found), func(t tables.Assigned) bool { return !t.Skipped }); len(skipped) > 0 {
		all, _ := tables.Assign(unskipped, e.Catalogue.BySchema)
		next := make(map[string]int)
		for _, t := range all {
			next[t.Label] = t.Rule
		}
		for i := range skipped {
			skipped[i].Rule = next[skipped[i].Label]
		}
		_ = byRule(skipped, func(like int, list []tables.Assigned) error { // this function has no error
			added = append(added, e.newRule(list, like))
			return nil
		})
	}
	err = byRule(found, func(rule int, list []tables.Assigned) error {
		if rule >= 0 {
			return nil
		} else if i := e.listRule(len(e.rules), list[0].In, false); i >= 0 {
			return e.changeEntries(i, nil, list)
		}
		return e.Text.Insert(jobtext.ContentPath("tables"), e.Text.Get(jobtext.ContentPath("tables")).Len(), e.newRule(list, -1))
	})
	for _, rule := range added {
		err = cmp.Or(err, e.Text.Insert(jobtext.ContentPath("tables"), slices.IndexFunc(e.rules, func(r job.Rule) bool { return r.Skip }), rule))
	}
	return err
}

// Deselect makes the job leave out the tables with these labels. A rule with settings stays and becomes optional, so
// that a table has its masks again when it is selected again.
func (e *RuleEditor) Deselect(labels []string) error {
	found, err := e.unname(labels, func(r job.Rule) bool { return !r.Skip && !hasSettings(r) })
	if err != nil {
		return err
	}
	found = slices.DeleteFunc(found, func(t tables.Assigned) bool { return !t.IsSelected() })
	first := len(e.rules)
	err = byRule(found, func(rule int, list []tables.Assigned) error {
		first = rule
		if len(e.naming(rule, list)) == 0 {
			return nil
		}
		return e.Text.Set(rulePath(rule).To("optional"), true)
	})
	for i := range found {
		found[i].Rule = first
	}
	return cmp.Or(err, byRule(found, func(_ int, list []tables.Assigned) error {
		if i := e.listRule(first, list[0].In, true); i >= 0 {
			return e.changeEntries(i, nil, list)
		}
		return e.Text.Insert(jobtext.ContentPath("tables"), first, append(e.newRule(list, -1), "skip", true))
	}))
}

// AddPattern adds a rule for a list of names and patterns, as copyjob.Options.Tables has them. One that skips comes
// before all rules that it would otherwise follow in vain. One that selects comes last.
func (e *RuleEditor) AddPattern(list string, skips bool) error {
	_, _, err := e.find(nil)
	if err != nil {
		return err
	}
	entries := copyjob.Patterns([]string{list})
	if slices.Contains(entries, "") {
		return apierror.Refusal("pattern", "write a name, or a pattern such as order_*", "it is empty")
	}
	rule, at := jobtext.Pairs{"match", entries}, len(e.rules)
	if len(entries) == 1 {
		rule[1] = entries[0]
	}
	if schemas := tables.Schemas(e.rules); len(schemas) == 1 && schemas[0] != "" {
		rule = append(rule, "schema", e.Text.Raw(rulePath(0).To("schema")))
	}
	if skips {
		rule, at = append(rule, "skip", true), 0
	}
	if err := e.Text.Insert(jobtext.ContentPath("tables"), at, rule); err != nil {
		return err
	}
	_, _, err = e.find(nil)
	return err
}

// RemoveRule removes a rule with its settings.
func (e *RuleEditor) RemoveRule(index int) error {
	return e.requiring(func() error { return e.Text.Remove(rulePath(index)) })
}

// OwnRule returns the index of a rule for this table alone, or for the tables that are merged with it. If there is none,
// it adds one with the settings that the table has, before the rule that takes it.
func (e *RuleEditor) OwnRule(label string) (int, error) {
	found, all, err := e.find([]string{label})
	if err != nil {
		return 0, err
	}
	t := found[0]
	if !t.IsSelected() {
		return 0, apierror.Refusal(label, "select it first", "the job does not move this table")
	}
	isShared := slices.ContainsFunc(all, func(other tables.Assigned) bool { return other.Rule == t.Rule && other.Label != label })
	if r := e.rules[t.Rule]; r.As != "" || !isShared && !slices.Contains(r.Match, job.MatchAll) {
		return t.Rule, nil
	}
	rule := e.newRule(found, t.Rule)
	skipped := slices.DeleteFunc(all, func(other tables.Assigned) bool { return !other.Skipped })
	if len(e.naming(t.Rule, skipped)) > 0 { // Deselect has made the old rule optional for another table
		rule = withoutKey(rule, "optional")
	}
	if err := e.changeEntries(t.Rule, e.naming(t.Rule, found), nil); err != nil {
		return 0, err
	}
	return t.Rule, e.Text.Insert(jobtext.ContentPath("tables"), t.Rule, rule)
}

func withoutKey(o jobtext.Pairs, key string) (rest jobtext.Pairs) {
	for pair := range slices.Chunk(o, 2) {
		if pair[0] != key {
			rest = append(rest, pair...)
		}
	}
	return rest
}
