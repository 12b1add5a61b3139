package schemachange

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestDriverMayRebuild(t *testing.T) {
	for name, c := range map[string]struct {
		policy                                string
		appends, isUsers, isInferred, isAsked bool
		wantsStored, wantsRebuild             bool
	}{
		"a mirror":                       {wantsStored: true, wantsRebuild: true},
		"added rows":                     {appends: true, wantsStored: true},
		"inferred types":                 {isInferred: true, wantsStored: true},
		"a table of the user":            {isUsers: true},
		"a table that is handed over":    {isUsers: true, isAsked: true, wantsRebuild: true},
		"a fixed table":                  {policy: Fail, wantsStored: true},
		"added rows in a fixed table":    {policy: Fail, appends: true},
		"a request with only added rows": {appends: true, isAsked: true, wantsStored: true},
	} {
		r := Request{Migration: plugins.Migration{HasAllRows: true, Rebuild: c.isAsked}, Policy: c.policy, CanRebuild: !c.appends}
		d := NewDriver(r, new(plugins.Definition), []plugins.Column{{Name: "id", IsInferred: c.isInferred}})
		if !c.isUsers {
			d.SetStored(&Stored{Table: *tableOf("*id int")})
		}
		if hasStored := d.Stored != nil; hasStored != c.wantsStored || d.MayRebuild() != c.wantsRebuild {
			t.Errorf("%s: the design counts: %v; the run may rebuild: %v", name, hasStored, d.MayRebuild())
		}
	}
}

func TestDriverStoresTheNextDesign(t *testing.T) {
	const last = `{"columns":[{"name":"id","type":"int"}],"key":["id"],"key_known":true,"source_key":true,"comments":{"":"old","id":"old"}}`
	r := Request{Have: tableOf("*id int"), Widen: widenInTests, Parse: func(string) plugins.Column { return plugins.Column{} }}
	d := NewDriver(r, new(plugins.Definition), []plugins.Column{{Name: "id"}, {Name: "n"}})
	d.SetStored(ParseStored(last))
	d.SetWanted(tableOf("*id int, n bigint"))
	plan, err := d.Plan()
	if err != nil {
		t.Fatal(err)
	}
	next := d.NextDesign(plan, Chosen{})
	if comment, isChanged := plan.FollowComment(next, "id", "of the user", "new"); isChanged {
		t.Errorf("the comment of the user becomes %q", comment)
	}
	plan.FollowComment(next, "", "old", "new")
	if got := plan.Changes().Steps; !slices.Equal(got, []string{`column "n" is new`, "the table has another comment"}) {
		t.Errorf("the steps are %q", got)
	}
	const want = `{"columns":[{"name":"id","type":"int"},{"name":"n","type":"bigint"}],"key":["id"],"key_known":true,"source_key":true,"comments":{"":"new","id":"new"}}`
	if got := next.Text(); got != want {
		t.Errorf("the table stores %s, want %s", got, want)
	}
}
