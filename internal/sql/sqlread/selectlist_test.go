package sqlread

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// The result has exactly the columns that the job gives. A column of the key is read
// once only where the job's own is that very column.
func TestColumnsOfTheKey(t *testing.T) {
	s := Split{Key: []KeyColumn{{Name: "id", Kind: plugins.KindInt64}, {Name: "phone", Kind: plugins.KindString}}, Ordered: true}
	for _, c := range []struct {
		column, plan []string
		list         string
		outs         []int
	}{
		{[]string{"*"}, []string{"name", "phone", "id"}, "`id`, `phone`, `name`", []int{2, 1, 0}},
		{[]string{"name", "PHONE", "id"}, []string{"name", "phone", "id"}, "`id`, `phone`, `name`", []int{2, 1, 0}},
		{[]string{"md5(phone) as phone", "id"}, []string{"phone", "id"}, "`id`, `phone`, md5(phone) as phone", []int{1, -1, 0}},
		{[]string{"id+1000 as id", "phone"}, []string{"id", "phone"}, "`id`, `phone`, id+1000 as id", []int{-1, 1, 0}},
		{[]string{"name id", "id phone"}, []string{"id", "phone"}, "`id`, `phone`, name id, id phone", []int{-1, -1, 0, 1}},
		{[]string{"id", "''", "id", "''"}, []string{"id", "column_2", "id_2", "column_4"}, "`id`, `phone`, '', `id`, ''", []int{0, -1, 1, 2, 3}},
		{[]string{"id, name", "concat(phone", "'x') p"}, []string{"id", "name", "p"}, "`id`, `phone`, `name`, concat(phone,'x') p", []int{0, -1, 1, 2}},
		{[]string{"a.*", "1"}, []string{"id", "phone", "name", "1"}, "`id`, `phone`, a.*, 1", []int{-1, -1, 0, 1, 2, 3}},
	} {
		j := testJob(t, func(cfg *Config, _ *sqlconn.Endpoint) {
			for _, name := range c.column {
				cfg.Column = append(cfg.Column, sqlconn.ColumnSpec{Name: name})
			}
		})
		plan := make([]plugins.Column, len(c.plan))
		for i := range plan {
			plan[i].Name = c.plan[i]
		}
		list := strings.Join(j.SelectFor(s, plan).List, ", ")
		outs, _, err := j.BatchIndexes(s, plan)
		if diff := cmp.Diff(c.outs, outs); list != c.list || diff != "" || err != nil {
			t.Errorf("%v: %s, %v %s", c.column, list, err, diff)
		}
	}
}

// Every column has a name of its own, and keeps that of the result where it can.
func TestNamesAreDistinct(t *testing.T) {
	names := func(list ...string) []plugins.Column {
		columns := make([]plugins.Column, len(list))
		for i := range list {
			columns[i].Name = list[i]
		}
		return columns
	}
	anyCase := testJob(t, nil)
	exact := anyCase
	exact.CaseInsensitive = false
	for _, c := range []struct {
		j         Job
		got, want []plugins.Column
	}{
		{anyCase, names("id", "ID", "id_2", "", "", "id"), names("id", "ID_3", "id_2", "column_4", "column_5", "id_4")},
		{exact, names("userId", "userid", "userid"), names("userId", "userid", "userid_2")},
		{exact, names("", "column_1"), names("column_1_2", "column_1")},
	} {
		got, err := c.j.ReaderColumns(c.got)
		if diff := cmp.Diff(c.want, got); diff != "" || err != nil {
			t.Errorf("%v %s", err, diff)
		}
	}
}

// FlinkX and DataX read what connection names, and nothing that stands beside it.
func TestOldJobsReadConnectionAlone(t *testing.T) {
	ends := []sqlconn.Endpoint{{Key: "connection[0]"}, {Key: ""}}
	for dialect, want := range map[plugins.Dialect]int{plugins.DialectNative: 2, plugins.DialectFlinkX: 1, plugins.DialectDataX: 1} {
		config := NewConfig()
		j, err := NewJob(&config, testSQL, plugins.Setup{Dialect: dialect}, ends, nil)
		if err != nil || len(j.Endpoints) != want || j.Endpoints[0].Key != "connection[0]" {
			t.Errorf("%s: %+v, %v", dialect, j.Endpoints, err)
		}
	}
}

// FlinkX delivers what customSql gives, in its order; column says only how many
// columns there are. Where their numbers differ, column names them.
func TestColumnsOfCustomSQL(t *testing.T) {
	for _, c := range []struct {
		found []string
		want  string
	}{
		{[]string{"total", "day"}, "*"},
		{[]string{"n", "day"}, "`n`, `day`"}, // the same
		{[]string{"day", "n", "more"}, "`n`, `day`"},
	} {
		config := NewConfig()
		config.CustomSQL = "SELECT ..."
		if err := json.Unmarshal([]byte(`[{"name": "n"}, {"name": "day"}]`), &config.Column); err != nil {
			t.Fatal(err)
		}
		ends := []sqlconn.Endpoint{{Queries: []string{config.CustomSQL}}}
		j, err := NewJob(&config, testSQL, plugins.Setup{Dialect: plugins.DialectFlinkX}, ends, nil)
		if err != nil {
			t.Fatal(err)
		}
		a := &answers{more: make([]plugins.Column, len(c.found)-1)}
		if err := j.Resolve(t.Context(), a); err != nil {
			t.Fatal(err)
		}
		plan := make([]plugins.Column, 2)
		for i := range plan {
			plan[i].Name = c.found[i]
			if len(c.found) > len(plan) {
				plan[i].Name = config.Column[i].Name
			}
		}
		// A container has the plan alone.
		j, err = NewJob(&config, testSQL, plugins.Setup{Dialect: plugins.DialectFlinkX, Columns: plan}, ends, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(j.SelectFor(Split{}, plan).List, ", "); got != c.want {
			t.Errorf("%v: %s, want %s", c.found, got, c.want)
		}
	}
}
