package sqlwrite

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// Rows that are to take the place of others need a key by which they find them.
func TestRowsFindTheirKey(t *testing.T) {
	table := &sqldb.Table{Keys: [][]string{{"id"}, {"a", "B"}, {"made"}}, Columns: []sqldb.TargetColumn{
		{Column: plugins.Column{Name: "id"}, OmittedIsUnique: true}, {Column: plugins.Column{Name: "a"}}, {Column: plugins.Column{Name: "B"}}, {Column: plugins.Column{Name: "made"}, Generated: true}}}
	for _, c := range []struct {
		whole    bool
		named    []string
		writes   string // columns of the job
		key      []int
		refusing string
	}{
		{true, nil, "x id a B", []int{1}, ""},
		{true, []string{"b", "A"}, "x id a B", []int{2, 3}, ""},
		{true, nil, "x a B", []int{1, 2}, ""},
		{true, nil, "a", nil, "(id), (a, B), (made)"},
		{true, nil, "made", nil, "as a whole"},
		{true, []string{"a"}, "id a B", nil, "(a) is no unique key"},
		{false, []string{"a"}, "id a B", []int{0}, ""}, // the server looks at every key
		{false, nil, "a", nil, ""},                     // B has a default
	} {
		config := sqlconfig.UpsertOf(new(sqlconfig.Config))
		sqlconfig.UseKey(config, c.named)
		w := &Mapper{Job: &sqldb.Job{System: sqldb.System{Dialect: sqldb.Dialect{NeedsWholeKey: c.whole}}, Config: config}}
		var target []plugins.Column
		for name := range strings.FieldsSeq(c.writes) {
			target = append(target, plugins.Column{Name: name})
		}
		if diff := cmp.Diff(c.key, sqldb.KeyOf(w.keysOf(table), target)); diff != "" {
			t.Errorf("%+v: (-want +got)\n%s", c, diff)
		}
		found := w.checkKey(table, target)
		if len(found) > 0 != (c.refusing != "") || len(found) > 0 && !strings.Contains(found[0].Text, c.refusing) {
			t.Errorf("%+v: %+v", c, found)
		}
	}
}
