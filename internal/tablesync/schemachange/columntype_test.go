package schemachange

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

var valuesInTests = map[string]plugins.Column{
	"int": {Kind: plugins.KindInt64, Length: 4}, "bigint": {Kind: plugins.KindInt64, Length: 8},
	"text(9)": {Kind: plugins.KindString, Length: 9}, "text(99)": {Kind: plugins.KindString, Length: 99}, "uuid": {Kind: plugins.KindString},
	"json": {Kind: plugins.KindJSON}, "jsonb": {Kind: plugins.KindJSON},
	"number": {Kind: plugins.KindDecimal}, "money": {Kind: plugins.KindDecimal, Precision: 18, Scale: 2},
}

// oneColumn is a table of one column, and the run that looks at it.
type oneColumn struct {
	// made is empty in a table of the user.
	made, left, have string
	want, former     string
	choice           Choice
	flags            string
}

func (c oneColumn) plan(t *testing.T) Plan {
	t.Helper()
	table := func(column Column) *Table {
		column.Name = "c"
		return &Table{Columns: []Column{column}, IsKeyKnown: true}
	}
	r := Request{Have: table(Column{Type: c.have}), Want: table(Column{Type: c.want, Former: c.former, Choice: c.choice, Source: new(valuesInTests[c.want])}),
		IsDeclared: true, CanRebuild: !strings.Contains(c.flags, "append"), IsExact: strings.Contains(c.flags, "exact"),
		Widen: widenInTests, Parse: func(typ string) plugins.Column { return valuesInTests[typ] }}
	r.Want.Columns[0].Source.HasGrown = strings.Contains(c.flags, "grown")
	if strings.Contains(c.flags, "add") {
		r.Policy = Follow
	}
	r.HasAllRows, r.Rebuild, r.Table = true, strings.Contains(c.flags, "rebuild"), "t"
	if c.made != "" {
		r.Made = table(Column{Type: c.made, Left: c.left})
	}
	plan, err := Make(r)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func TestTypeOfAnExistingColumn(t *testing.T) {
	auto, asked := Choice{IsAuto: true}, Choice{Type: "chosen", IsInJob: true}
	for name, c := range map[string]struct {
		oneColumn
		result string
	}{
		"a former type stays":               {oneColumn{made: "text(99)", have: "text(99)", want: "number", former: "text(99)"}, "text(99) better"},
		"also in an append":                 {oneColumn{made: "text(99)", have: "text(99)", want: "number", former: "text(99)", flags: "append"}, "text(99) better"},
		"it is not widened":                 {oneColumn{made: "int", have: "int", want: "bigint", former: "int"}, "int better"},
		"nor in a table of the user":        {oneColumn{have: "int", want: "bigint", former: "int"}, "int"},
		"until a rebuild":                   {oneColumn{made: "text(99)", have: "text(99)", want: "number", former: "text(99)", flags: "rebuild"}, "number"},
		"or auto":                           {oneColumn{made: "text(99)", have: "text(99)", want: "number", former: "text(99)", choice: auto}, "number"},
		"the user has bettered it":          {oneColumn{made: "text(99)", have: "money", want: "number", former: "text(99)"}, "money"},
		"and a rebuild keeps that":          {oneColumn{made: "text(99)", have: "money", want: "number", former: "text(99)", flags: "rebuild"}, "money"},
		"a changed source has today's type": {oneColumn{made: "int", have: "int", want: "number", former: "text(99)"}, "number"},

		"a rebuild keeps a wider type":     {oneColumn{made: "text(9)", have: "text(99)", want: "text(9)", flags: "rebuild"}, "text(99)"},
		"unless weft has left it":          {oneColumn{made: "text(9)", left: "text(99)", have: "text(99)", want: "text(9)", flags: "rebuild"}, "text(9)"},
		"or the table is exact":            {oneColumn{made: "text(9)", have: "text(99)", want: "text(9)", flags: "rebuild exact"}, "text(9)"},
		"it keeps another kind":            {oneColumn{made: "text(9)", have: "int", want: "text(9)", flags: "rebuild"}, "int"},
		"but no narrower type":             {oneColumn{made: "bigint", have: "int", want: "bigint", flags: "rebuild"}, "bigint"},
		"a type that holds the new source": {oneColumn{made: "text(9)", have: "bigint", want: "int"}, "bigint"},
		"and one of another kind":          {oneColumn{made: "text(9)", have: "uuid", want: "text(99)"}, "uuid"},
		"but not a merely longer one":      {oneColumn{made: "text(9)", have: "text(99)", want: "int"}, "int"},
		"auto ends it":                     {oneColumn{made: "text(9)", have: "text(99)", want: "text(9)", choice: auto}, "text(9)"},

		"an owner's column stays narrow": {oneColumn{have: "int", want: "bigint"}, "int"},
		"until its source grows":         {oneColumn{have: "int", want: "bigint", flags: "grown"}, "bigint"},
		"or the job asks for that":       {oneColumn{have: "int", want: "bigint", flags: "add"}, "bigint"},
		"it never gets another kind":     {oneColumn{have: "jsonb", want: "json", flags: "grown add"}, "jsonb"},
		"unless the job names it":        {oneColumn{have: "jsonb", want: "json", choice: asked}, "json"},

		"a table is handed over":   {oneColumn{have: "uuid", want: "text(99)", flags: "rebuild"}, "uuid"},
		"with a limit for numbers": {oneColumn{have: "money", want: "number", flags: "rebuild"}, "money"},
		"with a text for numbers":  {oneColumn{have: "text(99)", want: "int", flags: "rebuild"}, "int"},

		"the job asks for a smaller size": {oneColumn{made: "text(99)", have: "text(99)", want: "text(9)", choice: asked}, "text(9)"},
		"an append cannot give it":        {oneColumn{made: "text(99)", have: "text(99)", want: "text(9)", choice: asked, flags: "append"}, "text(99) warned"},
		"the next sync can":               {oneColumn{made: "text(9)", left: "text(99)", have: "text(99)", want: "text(9)", choice: asked}, "text(9)"},
		"the user has altered it since":   {oneColumn{made: "text(9)", have: "text(99)", want: "text(9)", choice: asked}, "text(99)"},
	} {
		plan, got := c.plan(t), c.have
		for _, step := range plan.Steps {
			got = step.New.Type
		}
		typ := got
		if len(plan.BetterTypes) > 0 {
			got += " better"
		}
		if len(plan.Findings) > 0 {
			got += " warned"
		}
		if got != c.result {
			t.Errorf("%s: got %q, want %q", name, got, c.result)
		}
		if plan.Made == nil {
			continue
		}
		next := c.oneColumn
		next.made, next.left, next.have = plan.Made.Columns[0].Type, plan.Made.Columns[0].Left, typ
		next.flags = strings.ReplaceAll(next.flags, "rebuild", "")
		if again := next.plan(t); again.Steps != nil || again.Made.Columns[0].Type != next.made || again.Made.Columns[0].Left != next.left {
			t.Errorf("%s: the next run changes %v, and stores %v", name, again.Steps, again.Made)
		}
	}
}

func TestWiderTypeThatWeftLeavesIsNotTheUsers(t *testing.T) {
	plan := oneColumn{made: "text(99)", have: "text(99)", want: "text(9)"}.plan(t)
	if plan.Steps != nil || plan.Made.Columns[0].Left != "text(99)" {
		t.Errorf("got the steps %v and the design %v", plan.Steps, plan.Made)
	}
}

func TestExactTableIsNotWidenedBeyondItsSource(t *testing.T) {
	const old, wanted, both = "decimal(10,2)", "decimal(11,1)", "decimal(12,2)"
	table := func(typ string) *Table { return &Table{Columns: []Column{{Name: "c", Type: typ}}, IsKeyKnown: true} }
	for isExact, want := range map[bool]Step{false: {Kind: Widen, New: Column{Type: both}}, true: {Kind: Retype, New: Column{Type: wanted}}} {
		r := Request{Have: table(old), Made: table(old), Want: table(wanted), IsDeclared: true, CanRebuild: true, IsExact: isExact}
		r.HasAllRows = true
		r.Widen = func(have, want Column) (string, bool) {
			if have.Type == want.Type {
				return have.Type, true
			}
			return both, true
		}
		plan, err := Make(r)
		if err != nil || len(plan.Steps) != 1 || plan.Steps[0].Kind != want.Kind || plan.Steps[0].New.Type != want.New.Type {
			t.Errorf("exact is %t: got %+v and %v, want %+v", isExact, plan.Steps, err, want)
		}
	}
}
