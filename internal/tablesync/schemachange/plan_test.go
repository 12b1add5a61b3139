package schemachange

import (
	"slices"
	"strings"
	"testing"
)

// tableOf reads "*id int, name text(9)!", where * is the key and ! is NOT NULL.
func tableOf(text string) *Table {
	t := &Table{IsKeyKnown: true}
	for column := range strings.SplitSeq(text, ", ") {
		column, isKey := strings.CutPrefix(column, "*")
		column, notNull := strings.CutSuffix(column, "!")
		name, typ, _ := strings.Cut(column, " ")
		t.Columns = append(t.Columns, Column{Name: name, Type: typ, NotNull: notNull})
		if isKey {
			t.Key = append(t.Key, name)
		}
	}
	return t
}

func widenInTests(have, want Column) (string, bool) {
	for _, family := range [][]string{{"int", "bigint"}, {"text(9)", "text(99)"}, {"jsonb", "json"}} {
		if a, b := slices.Index(family, have.Type), slices.Index(family, want.Type); a >= 0 && b >= 0 {
			return family[max(a, b)], true
		}
	}
	return "", false
}

func TestMakeChoosesTheWay(t *testing.T) {
	const old = "*id int, n bigint!, s text(99)"
	const retyped = "*id int, n text(9)!, s text(99)"
	for name, c := range map[string]struct {
		source string
		edit   func(*Request)
		want   string
	}{
		"no change":                {old, nil, ""},
		"a wider type":             {"*id bigint, n bigint, s text(99)", nil, "widen allowNull"},
		"a smaller size stays":     {"*id int, n bigint!, s text(9)", nil, ""},
		"a narrower type":          {"*id int, n int!, s text(99)", nil, "retype rebuilt"},
		"a rename":                 {"*id int, m bigint!, s text(99)", nil, "add retire"},
		"a pruned rename":          {"*id int, m bigint!, s text(99)", func(r *Request) { r.Prune = true }, "add drop"},
		"a lost key":               {"id int, n bigint!, s text(99)", nil, "rekey rebuilt"},
		"the user's type and more": {old, func(r *Request) { r.Have, r.Prune = tableOf(retyped+", own int"), true }, ""},
		"inferred types":           {retyped, func(r *Request) { r.IsDeclared = false }, ""},
		"the user's table":         {retyped, func(r *Request) { r.Made = nil }, ""},
		"a table handed over":      {retyped, func(r *Request) { r.Made, r.Rebuild = nil, true }, "retype rebuilt"},
		"a topic":                  {retyped, func(r *Request) { r.HasAllRows = false }, "refused"},
		"the policy fail":          {old + ", m int", func(r *Request) { r.Policy = Fail }, "refused"},
		"the policy ignore":        {retyped, func(r *Request) { r.Policy = Ignore }, ""},
		"an obstacle":              {old + ", m int", func(r *Request) { r.Obstacle = func([]Step) (string, error) { return "no room", nil } }, "add rebuilt"},
	} {
		r := Request{Want: tableOf(c.source), Have: tableOf(old), Made: tableOf(old), IsDeclared: true, CanRebuild: true, Widen: widenInTests}
		r.HasAllRows = true
		if c.edit != nil {
			c.edit(&r)
		}
		plan, err := Make(r)
		var words []string
		for _, step := range plan.Steps {
			words = append(words, string(step.Kind))
		}
		if err != nil {
			words = append(words, "refused")
		} else if plan.WhyRebuilt != "" {
			words = append(words, "rebuilt")
		}
		if got := strings.Join(words, " "); got != c.want {
			t.Errorf("%s: got %q, want %q (%v)", name, got, c.want, err)
		}
	}
}
