package jobedit

import (
	"cmp"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A rule for "*" takes the tables that the source gets later. If such a rule has a schema or settings, it stays when the
// user no longer wants those tables, behind a rule that skips "*". So a table that is ticked later still gets its masks.

func matchesAll(r job.Rule) bool { return slices.Contains(r.Match, job.MatchAll) }

// takesFuture reports whether a rule has "*", and no earlier one skips all its tables.
func takesFuture(r job.Rule, earlier []job.Rule) bool {
	hides := func(other job.Rule) bool {
		return other.Skip && matchesAll(other) && slices.Equal(other.Schemas, r.Schemas)
	}
	return !r.Skip && matchesAll(r) && !slices.ContainsFunc(earlier, hides)
}

// TakesFuture reports whether a rule for "*" takes the tables that the source gets later.
func TakesFuture(rules []job.Rule) bool {
	for i, r := range rules {
		if takesFuture(r, rules[:i]) {
			return true
		}
	}
	return false
}

func labelsOf(all []tables.Assigned, isWanted func(tables.Assigned) bool) (labels []string) {
	for _, t := range all {
		if isWanted(t) {
			labels = append(labels, t.Label)
		}
	}
	return labels
}

// SelectFuture says whether the job takes the tables that the source gets later. The present ones stay as they are.
func (e *RuleEditor) SelectFuture(selects bool) error {
	_, all, err := e.find(nil)
	if err != nil {
		return err
	}
	if selects {
		return cmp.Or(e.takeFuture(), e.Deselect(labelsOf(all, func(t tables.Assigned) bool { return !t.IsSelected() })))
	}
	return cmp.Or(e.leaveFuture(), e.Select(labelsOf(all, tables.Assigned.IsSelected)))
}

// SelectAll selects or leaves out all tables, also future ones, by the pattern "*". It selects no views.
func (e *RuleEditor) SelectAll(selects bool) error {
	_, all, err := e.find(nil)
	if err != nil {
		return err
	}
	if selects {
		return cmp.Or(e.takeFuture(), e.Select(labelsOf(all, func(t tables.Assigned) bool { return !t.IsView })))
	}
	return cmp.Or(e.leaveFuture(), e.Deselect(labelsOf(all, tables.Assigned.IsSelected)))
}

// takeFuture lets a rule take all tables that no other one matches.
func (e *RuleEditor) takeFuture() (err error) {
	for i, r := range slices.Backward(e.rules) {
		if r.Skip && matchesAll(r) {
			err = cmp.Or(err, e.Text.Remove(rulePath(i)))
		}
	}
	list := jobtext.ContentPath("tables")
	for _, schema := range tables.Schemas(e.rules) {
		takesAll := func(r job.Rule) bool {
			return !r.Skip && matchesAll(r) && slices.Contains(tables.Schemas([]job.Rule{r}), schema)
		}
		if slices.ContainsFunc(e.rules, takesAll) {
			continue
		}
		rule := jobtext.Pairs{"match", job.MatchAll}
		if schema != "" {
			rule = append(rule, "schema", jobtext.Literal(schema))
		}
		err = cmp.Or(err, e.Text.Insert(list, e.Text.Get(list).Len(), rule))
	}
	return err
}

// leaveFuture puts each rule for "*" out of effect.
func (e *RuleEditor) leaveFuture() (err error) {
	for i, r := range slices.Backward(e.rules) {
		switch {
		case !takesFuture(r, e.rules[:i]):
		case len(r.Match) == 1 && len(r.Schemas) == 0 && !hasSettings(r):
			err = cmp.Or(err, e.Text.Remove(rulePath(i)))
		default:
			rule := jobtext.Pairs{"match", job.MatchAll}
			if schema := e.Text.Raw(rulePath(i).To("schema")); schema != "" {
				rule = append(rule, "schema", schema)
			}
			err = cmp.Or(err, e.Text.Insert(jobtext.ContentPath("tables"), i, append(rule, "skip", true)))
		}
	}
	return err
}
