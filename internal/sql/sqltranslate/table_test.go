package sqltranslate

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// The servers judge the meaning of translations in test/copy/created. These tests have what random rows cannot show.

func newTable(system string, columns ...string) *Table {
	t := &Table{Source: &plugins.Definition{System: system, Collation: "c:en_US.UTF-8"},
		Target: Target{ExactCollation: "bin", IndexesExpressions: true, MakesUUIDs: true, IsUTF8: true, KeepsInstants: true}}
	kinds := map[string]plugins.Kind{"int": plugins.KindInt64, "date": plugins.KindDate, "datetime": plugins.KindDatetime, "timestamp": plugins.KindTimestamp, "varchar": plugins.KindString}
	for _, column := range columns {
		words := append(strings.Fields(column), "")
		c := plugins.Column{Name: words[0], Kind: kinds[words[1]], Length: 40}
		t.Columns = append(t.Columns, Column{Source: c, Target: c})
		t.Source.Columns = append(t.Source.Columns, plugins.ColumnDefinition{Type: words[1], Collation: words[2]})
	}
	return t
}

func want(t *testing.T, subject, got string, err error, wanted string) {
	t.Helper()
	if err != nil {
		got = "refused: " + err.Error()
	}
	if !strings.HasPrefix(got, wanted) {
		t.Errorf("%s becomes %q, want %q", subject, got, wanted)
	}
}

func TestChecksOfMySQL(t *testing.T) {
	table := newTable(mysql, "i int", "flag int", "d date", "z timestamp", "v varchar utf8mb4_0900_ai_ci", "l varchar latin1_bin")
	table.Columns[1].IsOverridden, table.Columns[1].Target.Kind = true, plugins.KindBool
	for condition, wanted := range map[string]string{
		"`flag` = 1":                             `("flag"::integer = 1)`,
		"`d` is null or `d` > '2000-01-01'":      `(("d" IS NULL) OR ("d" > DATE '2000-01-01'))`,
		"`d` is not null or `i` = 0":             "refused: it tests a date for NULL",
		"(`d` is null) = (`i` is null)":          "refused: it tests a date for NULL",
		"(`d` > '2000-01-01' or `i`) is true":    "refused: it tests a date for NULL",
		"coalesce(`d` > '2000-01-01',`i`)":       "refused: it tests a date for NULL",
		"`d` > '2000-00-01'":                     "refused: weft translates only valid dates",
		"`z` > '2000-01-01'":                     "refused: it needs the values of column z, whose values depend on a time zone",
		"`v` <> ''":                              "refused: the collation of column v",
		"length(`l`) < 9":                        "refused: column l has other bytes",
		"char_length(`v`) > char_length('a\\n')": "refused: a text in it has a backslash",
		"`i` > 0; DROP TABLE t":                  "refused: weft does not translate ;",
		"(`i` >":                                 "refused: weft cannot read it",
	} {
		got, err := table.Check(plugins.Check{Expression: condition, Columns: []string{"i"}})
		want(t, condition, got, err, wanted)
	}
}

func TestChecksThatTheTargetCannotBear(t *testing.T) {
	for wanted, change := range map[string]func(*Table, *plugins.Check){
		"(`z` > TIMESTAMP '2000-01-01 00:00:00')":         func(*Table, *plugins.Check) {},
		"refused: it is NOT VALID":                        func(_ *Table, c *plugins.Check) { c.Attributes = "NOT VALID" },
		"refused: it needs the values of column z":        func(t *Table, _ *plugins.Check) { t.Target.KeepsInstants = false },
		"refused: the target has no checks":               func(t *Table, _ *plugins.Check) { t.Target.ExactCollation = "" },
		"refused: column z has a type of your choice":     func(t *Table, _ *plugins.Check) { t.Columns[0].IsOverridden = true },
		"refused: the target allows no check on the AUTO": func(t *Table, _ *plugins.Check) { t.Source.Columns[0].Identity = new(plugins.Identity) },
		"refused: the target allows no check on column z": func(t *Table, _ *plugins.Check) {
			t.Source.ForeignKeys = []plugins.ForeignKey{{Columns: []string{"z"}, OnDelete: "SET NULL"}}
		},
	} {
		table := newTable(postgresql, "z timestamp")
		check := plugins.Check{Expression: "(z > '2000-01-01 00:00:00+00'::timestamp with time zone)", Columns: []string{"z"}}
		change(table, &check)
		got, err := table.Check(check)
		want(t, "the check", got, err, wanted)
	}
}

func TestUniqueIndexOnLower(t *testing.T) {
	index := plugins.OtherIndex{Unique: true, Elements: []string{"lower((v)::text)"}}
	const refused = "refused: the target would take texts for equal"
	for locale, wanted := range map[string]string{"c:C.UTF-8": "(((lower(`v` COLLATE utf8mb4_bin) COLLATE bin)))", "c:C": refused, "c:tr_TR.UTF-8": refused, "i:en_US.UTF-8": refused} {
		table := newTable(postgresql, "v varchar")
		table.Source.Collation = locale
		got, _, err := table.Index(index)
		want(t, "the index under "+locale, got, err, wanted)
	}
	index.Elements = []string{"(lower(`v`))"}
	got, _, err := newTable(mysql, "v varchar utf8mb4_bin").Index(index)
	want(t, "the index of MySQL", got, err, `((lower("v")), (lower("v" COLLATE "C")))`)
}

func TestDefaults(t *testing.T) {
	for _, c := range [][4]string{
		{postgresql, "datetime", "(now() - '01:30:00'::interval)", "(now(6) - INTERVAL 5400 second)"},
		{postgresql, "datetime", "(now() + '1 mon'::interval)", "(now(6) + INTERVAL 1 month)"},
		{postgresql, "timestamp", "timezone('utc'::text, now())", ""}, // the zone of the session would shift it
		{postgresql, "date", "(CURRENT_DATE + 1)", "(curdate() + INTERVAL 1 DAY)"},
		{postgresql, "int", "('-5'::integer)::bigint", "-5"},
		{mysql, "datetime", "((now() + interval 2 month))", "(now() + INTERVAL '2 month')"},
		{mysql, "date", "(curdate() + 1)", ""},
		{mysql, "varchar", "(uuid())", "gen_random_uuid()"},
		{mysql, "varchar", "(user())", ""},
	} {
		table, got := newTable(c[0], "c "+c[1]), ""
		table.Source.Columns[0].Default = &plugins.Default{Expression: c[2]}
		if d := table.Default(0); d != nil && d.Literal != nil {
			got = *d.Literal
		} else if d != nil {
			got = d.Expression
		}
		if got != c[3] {
			t.Errorf("%s becomes %q, want %q", c[2], got, c[3])
		}
	}
}
