package schemacopy

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

// parse reads objects such as "view v=1>column t.a,enum e": the ID, a definition, and the needs. An object with a dot in
// its name is a part of the table before it. Only table t is copied.
func parse(texts ...string) *catalogue {
	idOf := func(text string) id {
		kind, name, _ := strings.Cut(text, " ")
		return id{Kind: kind, Name: name}
	}
	l := &sqlschema.Listing{Origin: "source"}
	for _, text := range texts {
		text, needs, _ := strings.Cut(text, ">")
		name, definition, _ := strings.Cut(text, "=")
		o := object{ID: idOf(name), Schema: "s", Definition: definition, Create: []string{"create " + name}, Drop: []string{"drop " + name}}
		if table, _, ok := strings.Cut(o.Name, "."); ok {
			o.Of = idOf("table " + table)
		}
		for need := range strings.FieldsFuncSeq(needs, func(r rune) bool { return r == ',' }) {
			o.Needs = append(o.Needs, idOf(need))
		}
		switch o.Kind {
		case sqlschema.KindTable, sqlschema.KindColumn:
			o.Role, o.Table = sqlschema.TablePart, o.Name
		case "view":
			o.Due = sqlschema.AfterRows
		case "trigger":
			o.Due = sqlschema.AtCutover
		case "comment":
			o.Role, o.Of, o.Needs = sqlschema.Setting, o.Needs[0], nil
		case "enum":
			o.SetAside = []string{"set aside " + name}
		case "sequence":
			o.HoldsData = true
		case "old":
			o.Role = sqlschema.Leftover
		}
		l.Objects = append(l.Objects, o)
	}
	return newCatalogue(l)
}

// compareTexts takes all objects of the target as weft's, except those whose name begins with "my". A definition can
// only be extended in place.
func compareTexts(source, target []string) *comparison {
	c := &comparison{source: parse(source...), target: parse(target...), records: records{},
		scope: &scope{schemas: map[string]string{"s": "s"}, tables: map[sqlconn.Table]string{{Schema: "s", Name: "t"}: "t"}}}
	c.wanted = c.source.choose(c.scope)
	for _, o := range c.target.byID {
		if !strings.HasPrefix(o.Name, "my") && o.Role <= sqlschema.Setting {
			c.records[o.ID] = record{ID: o.ID, Origin: "source", IsMade: true, Source: digest(o.Definition), Target: c.targetDigest(o), Basis: c.target.basisOf(o)}
		}
	}
	c.alter = func(have, want object, _ string) sqlschema.Alteration {
		if !strings.HasPrefix(want.Definition, have.Definition) {
			return sqlschema.Alteration{}
		}
		return sqlschema.Alteration{Statements: []string{"alter " + want.String()}, OnlyWidens: want.Kind == "enum"}
	}
	return c
}

func linesOf(p plan) (lines []string) {
	for _, s := range p.steps {
		lines = append(lines, s.statements...)
	}
	for _, m := range p.missing {
		if !m.OfTables {
			lines = append(lines, "missing "+m.Name+": "+m.Reason)
		}
	}
	for _, o := range p.stale {
		lines = append(lines, strings.TrimSpace("stale "+o.Name+" "+o.keptBecause))
	}
	return lines
}

func TestPlan(t *testing.T) {
	const before, after, cutover = sqlschema.BeforeRows, sqlschema.AfterRows, sqlschema.AtCutover
	for _, test := range []struct {
		name, source, target string
		stage                sqlschema.Stage
		want                 string
	}{
		{"needs come first", "view a>view b;view b>function f;function f", "", after, "create function f;create view b;create view a"},
		{"a view waits for the rows", "view a>function f;function f", "", before, "create function f"},
		{"a trigger waits", "table t;trigger t.x;comment c>trigger t.x", "table t", after, ""},
		{"the cut-over", "table t;trigger t.x;comment c>trigger t.x", "table t", cutover, "create trigger t.x;create comment c"},
		{"a table of another job", "table u;trigger u.x", "table u", cutover, ""},
		{"a table that is left out", "table u;view v>table u", "", after, "missing v: it needs table u, which the target lacks"},
		{"dependents go first", "", "function f;view a>view b;view b>function f;comment c>view a", before, "drop view a;drop view b;drop function f"},
		{"the user's objects stay", "", "function f;view my>function f", after, "stale f view my needs it"},
		{"the user's other form", "view my=2", "view my=1", after, "missing my: the target has it in another form, and weft has not made it; drop it there"},
		{"the user's enum is widened", "enum my=ab", "enum my=a", before, "alter enum my"},
		{"data waits for prune", "", "sequence n", after, "stale n"},
		{"a lost comment", "view v", "view v;comment c>view v", after, "drop comment c"},
		{"in place", "view a=12;view b>view a", "view a=1;view b>view a", after, "alter view a"},
		{"dependents come back", "view a=2;view b>view a;comment c>view b", "view a=1;view b>view a;comment c>view b", after,
			"drop view b;drop view a;create view a;create view b;create comment c"},
		{"a view on a changing column", "table t;column t.a=text;view v>column t.a", "table t;column t.a=int;view v>column t.a", before, "drop view v"},
		{"a view on a lost column", "table t;view v=12", "table t;column t.a;view v=1>column t.a", before, "drop view v"},
		{"a view on another column", "table t;column t.a=text;column t.b;view v>column t.b", "table t;column t.a=int;column t.b;view v>column t.b", before, ""},
		{"an enum in use loses a member", "enum e=b;table t;column t.a>enum e;function f>enum e", "enum e=ab;table t;column t.a>enum e;function f>enum e", before,
			"drop function f;set aside enum e;create enum e;create function f"},
		{"a free leftover", "", "old o", after, "drop old o"},
		{"a leftover in use", "table t;column t.a", "old o;table t;column t.a>old o", after,
			"missing o: it is the old form of an object that the source has changed, and column t.a still needs it"},
		{"objects that need each other", "", "view a>view b;view b>view a", after, "drop view a;drop view b"},
	} {
		split := func(text string) []string {
			return slices.DeleteFunc(strings.Split(text, ";"), func(s string) bool { return s == "" })
		}
		got := linesOf(compareTexts(split(test.source), split(test.target)).plan(test.stage, nil))
		if diff := cmp.Diff(test.want, strings.Join(got, ";")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.name, diff)
		}
	}
}

func TestRecordsDecide(t *testing.T) {
	view := id{Kind: "view", Name: "v"}
	c := compareTexts([]string{"table t", "column t.a=narrow", "view v=as written>column t.a"}, []string{"table t", "column t.a=wide", "view v=respelled>column t.a"})
	r := c.records[view]
	r.Source, r.Basis = digest("as written"), c.source.basisOf(c.source.byID[view])
	c.records[view] = r
	for _, stage := range []sqlschema.Stage{sqlschema.BeforeRows, sqlschema.AfterRows} {
		if lines := linesOf(c.plan(stage, nil)); lines != nil {
			t.Errorf("a respelled view on a column that stays wider gets %q", lines)
		}
	}

	c = compareTexts(nil, []string{"view v", "sequence n"})
	c.prunes, c.records[view] = true, record{ID: view, Origin: "another source", IsMade: true}
	if lines := linesOf(c.plan(sqlschema.AfterRows, nil)); !slices.Equal(lines, []string{"drop sequence n"}) {
		t.Errorf("--prune beside the view of another source does %q", lines)
	}
}

func TestCheckKnowsEarlierFailures(t *testing.T) {
	c := compareTexts([]string{"table t", "function f=1", "function g=2", "trigger t.x>function f", "trigger t.y", "comment c>trigger t.y"}, []string{"table t"})
	for _, name := range []string{"f", "g"} {
		c.records[id{Kind: "function", Name: name}] = record{Failure: "denied", Failed: digest("1")}
	}
	want := []Missing{
		{Kind: "function", Name: "f", Reason: "denied", SQL: "create function f"},
		{Kind: "trigger", Name: "t.x", Reason: "it needs function f, which the target lacks", SQL: "create trigger t.x"},
		{Kind: "function", Name: "g", Reason: "weft has not copied it yet", SQL: "create function g", AtCutover: true},
		{Kind: "trigger", Name: "t.y", Reason: "it waits for the cut-over", SQL: "create trigger t.y", AtCutover: true},
	}
	if diff := cmp.Diff(want, c.check()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
