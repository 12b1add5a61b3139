package schemachange

import (
	"fmt"
	"testing"
)

func TestRenamesNeedTheKindAndThePlace(t *testing.T) {
	const old = "id int, a int, b int, z int"
	ofUser := func(r *Request) { r.Made = nil }
	for name, c := range map[string]struct {
		source, want string
		edit         func(*Request)
	}{
		"two renames":           {"id int, x int, y int, z int", "map[x:[a] y:[b]]", nil},
		"a rename and a drop":   {"id int, x int, z int", "map[x:[a b]]", nil},
		"another place":         {"id int, b int, z int, x int", "map[]", nil},
		"another kind":          {"id int, x date, b int, z int", "map[]", nil},
		"an appended column":    {"id int, x int, a int, b int", "map[x:[z]]", nil},
		"lost long ago":         {"id int, x int, b int, z int", "map[]", func(r *Request) { r.Made.Columns[1].IsStale = true }},
		"the user's table":      {"id int, x int, b int, z int", "map[x:[a]]", ofUser},
		"the user's own column": {"id int, a int, b int, x int", "map[]", ofUser},
	} {
		r := Request{Want: tableOf(c.source), Have: tableOf(old), Made: tableOf(old), Widen: widenInTests}
		if c.edit != nil {
			c.edit(&r)
		}
		plan, err := Make(r)
		if got := fmt.Sprint(plan.Changes().OldNames); got != c.want || err != nil {
			t.Errorf("%s: got %s, want %s (%v)", name, got, c.want, err)
		}
	}
}
