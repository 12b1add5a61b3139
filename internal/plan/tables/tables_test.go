package tables_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

type config struct {
	URL      string         `json:"url"`
	Password plugins.Secret `json:"password"`
	Table    []string       `json:"table"`
	Path     string         `json:"path"`
	Where    string         `json:"where"`
	From     int64          `json:"from"`
}

func (*config) Validate() []plugins.Finding { return nil }

// source has the names of the tables of each schema. Those of views begin with v_.
type source map[string][]string

func (s source) List(_ context.Context, _ plugins.Config, _ plugins.Setup, schema string) (list []plugins.Table, _ error) {
	if schema == "" {
		schema = "shop"
	}
	for _, name := range s[schema] {
		list = append(list, plugins.Table{Schema: schema, Name: name, IsView: strings.HasPrefix(name, "v_")})
	}
	return list, nil
}

func (source) Select(_ plugins.Config, list []plugins.Table) (plugins.Edits, error) {
	var names []string
	for _, t := range list {
		names = append(names, t.Schema+"."+t.Name)
	}
	return plugins.Edits{"/table": names}, nil
}

// list loads a job with these rules, whose writer has no plugins.TableTarget, and lists its tables.
func list(t *testing.T, s source, rules string) (*job.Spec, []job.Table, error) {
	t.Helper()
	return listWithLog(t, s, rules, nil)
}

func listWithLog(t *testing.T, s source, rules string, log *slog.Logger) (*job.Spec, []job.Table, error) {
	t.Helper()
	o, err := loadJob(t, s, nil, rules)
	if err != nil {
		return nil, nil, err
	}
	o.Log = log
	all, err := tables.List(t.Context(), o)
	return o.Spec, all, err
}

func loadJob(t *testing.T, s plugins.TableSource, reader plugins.Reader, rules string) (tables.Options, error) {
	t.Helper()
	newConfig := func() plugins.Config { return new(config) }
	registry, err := plugins.NewRegistry(plugins.Plugin{Name: "db", Source: s, URLs: &plugins.URLs{ServerKeys: []string{"url"}},
		NewReaderConfig: newConfig, NewWriterConfig: newConfig,
		NewReader: func(plugins.Config, plugins.Setup) (plugins.Reader, error) { return reader, nil },
		NewWriter: func(plugins.Config, plugins.Setup) (plugins.Writer, error) { return nil, nil }})
	if err != nil {
		t.Fatal(err)
	}
	spec, found := jobfile.Parse("j.json", []byte(`{"weft": 1, "job": {"content": [{"reader": {"name": "db", "parameter": {"where": "true"}},
"writer": {"name": "db", "parameter": {"path": "/{table}"}},
"tables": [`+rules+`]}]}}`), jobfile.Options{Registry: registry})
	for _, d := range found {
		if d.Severity == plugins.Fail {
			return tables.Options{}, d
		}
	}
	return tables.Options{Spec: spec, Registry: registry}, nil
}

var shop = source{"shop": {"users", "Items", "orders_0", "orders_1", "tmp_a", "v_sales"}, "old_0": {"users"}, "old_1": {"users"},
	"twins": {"a", "A"}, "odd": {"a b"}}

func TestRulesSelectTables(t *testing.T) {
	for rules, want := range map[string]string{
		`{"match": "*"}`: "Items>/Items orders_0>/orders_0 orders_1>/orders_1 tmp_a>/tmp_a users>/users",
		`{"match": ["tmp_.*", "absent"], "skip": true}, {"match": "orders_[0-1]", "as": "orders"}, {"match": "*"}`: "Items>/Items orders>/orders users>/users",
		`{"match": ["v_sales", "items"]}`:                                               "Items>/Items v_sales>/v_sales",
		`{"match": "orders_1", "skip": true}, {"match": "orders_[0-1]"}`:                "orders_0>/orders_0",
		`{"match": "absent", "optional": true}, {"match": ["users", "u.*"]}`:            "users>/users",
		`{"match": "users", "schema": "old_[0-1]", "as": "old"}`:                        "old>/old",
		`{"match": "*", "schema": "old_[0-1]", "writer": {"path": "{schema}/{table}"}}`: "old_0.users>old_0/users old_1.users>old_1/users",
		`{"match": "users"}, {"match": "[u].*|tmp_a", "schema": "shop"}`:                "shop.tmp_a>/tmp_a users>/users",
	} {
		_, all, err := list(t, shop, rules)
		var got []string
		for _, table := range all {
			got = append(got, table.Name+">"+table.Target)
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s: %v, %v; want %s", rules, got, err, want)
		}
	}
}

func TestMistakesAreRefused(t *testing.T) {
	for rules, want := range map[string]string{
		`{"match": "user"}`:                                     `tables[0]: no table matches "user" did you mean "users"?`,
		`{"match": ["users", "absent"]}`:                        `no table matches "absent"`,
		`{"match": "orders_[0-2]"}`:                             `no table matches "orders_2"`,
		`{"match": "orders_*"}`:                                 `write "orders_.*"`,
		`{"match": "v_.*"}`:                                     `and no views`,
		`{"match": "*", "schema": "empty"}`:                     `the account sees no table there`,
		`{"match": "*", "skip": true}`:                          `the rules select no table`,
		`{"match": "*", "schema": "twins"}`:                     `tables "twins.A" and "twins.a" have the same target`,
		`{"match": "*", "writer": {"path": "/all"}}`:            `have the same target`,
		`{"match": "*"}, {"match": "tmp_.*", "skip": true}`:     `tables[1]: "tmp_.*" has no effect, because tables[0] takes its tables`,
		`{"match": "*"}, {"match": "users", "optional": true}`:  `"users" has no effect`,
		`{"match": "tmp_a", "as": "users"}, {"match": "users"}`: `both give a table the name "users"`,
		`{"match": "*", "reader": {"url": "elsewhere"}}`:        `j.json:3:38: a rule cannot change "url"`,
		`{"match": "*", "writer": {"password": "x"}}`:           `a rule cannot change "password"`,
		`{"match": "*", "reader": {"wher": ""}}`:                `j.json:3:38: unknown option "wher"`,
		`{"match": "(a.*"}`:                                     `is no pattern of tables`,
		`{"match": "*", "schema": "old_(.*"}`:                   `is no name, range or pattern of schemas`,
		`{"match": "a", "skip": true, "as": "b"}`:               `cannot have settings`,
		`{"as": "b"}`: `the rule has no "match"`,
		``:            `not empty`,
	} {
		_, _, err := list(t, shop, rules)
		if err == nil || !strings.Contains(err.Error()+" "+plugins.FindingOf("", err).Hint, want) {
			t.Errorf("%s: %v %s; want %s", rules, err, plugins.FindingOf("", fmt.Errorf("%w", err)).Hint, want)
		}
	}
}

func TestSkippedNameThatIsMissingIsReported(t *testing.T) {
	var warnings job.Warnings
	_, _, err := listWithLog(t, shop, `{"match": ["user", "none_.*"], "skip": true}, {"match": "gone", "skip": true, "optional": true}, {"match": "*"}`,
		slog.New(warnings.Handler()))
	if got := warnings.List(); err != nil || len(got) != 1 || !strings.Contains(got[0].Message, `skips "user"`) || !strings.Contains(got[0].Hint, "users") {
		t.Errorf("warnings %v, %v", got, err)
	}
}

func TestTableHasTheSettingsOfItsRule(t *testing.T) {
	spec, all, err := list(t, shop, `{"match": "orders_.*", "as": "orders", "reader": {"where": null, "from": 9007199254740993, "path": "{schema}.{table}"}}`)
	if err != nil {
		t.Fatal(err)
	}
	one, err := spec.ForTable(all[0])
	if want := `{"from":9007199254740993,"path":"shop.orders","table":["shop.orders_0","shop.orders_1"]}`; err != nil || string(one.Reader.Config) != want {
		t.Errorf("%s, %v; want %s", one.Reader.Config, err, want)
	}
}

func TestNameThatNeedsQuotesFailsOnlyItsTable(t *testing.T) {
	spec, all, err := list(t, shop, `{"match": "*", "schema": ["odd", "old_0"]}`)
	if err != nil || len(all) != 2 {
		t.Fatal(all, err)
	}
	if _, err := spec.ForTable(all[0]); err == nil || !strings.Contains(err.Error(), `cannot stand for "a b"`) {
		t.Errorf("table %s: %v", all[0].Name, err)
	}
	if _, err := spec.ForTable(all[1]); err != nil {
		t.Errorf("table %s: %v", all[1].Name, err)
	}
}

func TestTooManyTablesAreRefused(t *testing.T) {
	large := source{}
	for i := range tables.Max + 1 {
		large["shop"] = append(large["shop"], fmt.Sprint("t", i))
	}
	if _, _, err := list(t, large, `{"match": "*"}`); err == nil || !strings.Contains(err.Error(), "more than 100000 tables") {
		t.Error(err)
	}
}
