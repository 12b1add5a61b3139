package sync

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// spelledValue is a text of the source for a column of an owner. The target spells text in another way. other is another value.
type spelledValue struct{ typ, text, other string }

var spelledInPostgreSQL = []spelledValue{
	{"interval", "00:00:02.500000", "00:00:02.500001"},
	{"interval", "24 hours", "1 day"}, // the server calls these two equal, but they differ on the day of a clock change
	{"interval(0)", "60 minutes", "61 minutes"},
	{"uuid", "A0EEBC999C0B4EF8BB6D6BB9BD380A11", "a0eebc999c0b4ef8bb6d6bb9bd380a12"},
	{"uuid", "A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11", "a0eebc999c0b4ef8bb6d6bb9bd380a12"},
	{"inet", "2001:0DB8:0:0::1/128", "2001:db8::1/64"},
	{"cidr", "10.1", "10.2"},
	{"macaddr", "08-00-2B-01-02-03", "08-00-2B-01-02-04"},
	{"jsonb", `{"b":1e2,  "a":[1.50]}`, `{"b":100,"a":[1.51]}`},
	{"int[]", "{ 1, 02 }", "{2,1}"},
	{"varchar(5)[]", `{"a", "it''s"}`, `{"A","it''s"}`},
	{"numeric(5,2)[]", "{1.5}", "{1.51}"},
	{"numeric", "1.50", "1.51"},
	{"numeric(8,3)", "1.5", "1.501"},
	{"time", "01:02:03.500", "01:02:03.6"},
	{"timetz", "1:02:03.50+01:00", "00:02:03.5+00"},
	{"timestamp", "2024-03-01T01:02:03.500000", "2024-03-01 01:02:03"},
	{"timestamptz", "2024-03-01 01:02:03+01:00", "2024-03-01 01:02:03+00"},
	{"boolean", "yes", "no"},
	{"citext", "Abc", "abc"},
	{"tsvector", "b a b", "a c"},
	{"int4range", "[1, 5]", "[1,5)"},
	{"tstzrange", "[2024-03-01 01:00+01,)", "[2024-03-01 01:00+00,)"},
	{"point", "1.0, 2", "1,3"},
	{"duration", "90 min", "91 min"},
}

var spelledInMariaDB = []spelledValue{
	{"set('a','b','c')", "C,a,a", "a,b"},
	{"enum('red','green')", "RED", "green"},
	{"time(3)", "01:02:03.5", "01:02:03.6"},
	{"json", `{"b":1,  "a":2}`, `{"b":1,"a":3}`},
}

// Row n of the table has value n in its own column, and NULL in the others.
func checkSpellings(t *testing.T, target *dbrig.Database, values []spelledValue) {
	source := dbrig.NewSQLite(t)
	var texts, typed []string
	for n, v := range values {
		texts, typed = append(texts, fmt.Sprintf("c%d text", n)), append(typed, fmt.Sprintf("c%d %s", n, v.typ))
	}
	source.Exec("CREATE TABLE t (id integer PRIMARY KEY, " + strings.Join(texts, ", ") + ")")
	target.Exec("CREATE TABLE t (id bigint PRIMARY KEY, " + strings.Join(typed, ", ") + ")")
	for n, v := range values {
		source.Exec(fmt.Sprintf("INSERT INTO t (id, c%d) VALUES (%[1]d, '%s')", n, v.text))
	}
	u := dbrig.NewUser(t, nil)
	source.SyncSays(target, 0, fmt.Sprint(len(values), " inserted"))
	u.Says(0, "EQUAL", "diff", source.URL(), target.URL(), "--all")
	source.SyncSays(target, 0, "0 inserted, 0 updated, 0 deleted")

	for n, v := range values {
		target.Exec(fmt.Sprintf("UPDATE t SET c%d = '%s' WHERE id = %[1]d", n, v.other))
	}
	if out := u.Says(4, "", "diff", source.URL(), target.URL(), "--all"); strings.Count(out, `"changed"`) != len(values) {
		t.Errorf("want %d changed rows:\n%s", len(values), out)
	}
	source.SyncSays(target, 0, fmt.Sprintf("0 inserted, %d updated, 0 deleted", len(values)))
	u.Says(0, "DONE", "cutover", source.URL(), target.URL(), "--idle=10ms", "--accept-missing")
}

func TestSpellingOfTheTargetIsNoDifference(t *testing.T) {
	t.Run("postgresql", func(t *testing.T) {
		checkSpellings(t, dbrig.NewPostgres(t).Exec("CREATE EXTENSION citext", "CREATE DOMAIN duration AS interval"), spelledInPostgreSQL)
	})
	t.Run("mariadb", func(t *testing.T) { checkSpellings(t, dbrig.NewMariaDB(t), spelledInMariaDB) })
}

func TestSpellingOfAKeyIsNoDifference(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (k text PRIMARY KEY, n int)", "INSERT INTO t VALUES ('08-00-2B-01-02-03', 1), ('08-00-2B-01-02-04', 2), ('08-00-2B-01-02-05', 3)")
	target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (k macaddr PRIMARY KEY, n bigint)")
	source.SyncSays(target, 0, "3 inserted")
	source.Exec("UPDATE t SET n = 7 WHERE n = 2", "DELETE FROM t WHERE n = 3")
	source.SyncSays(target, 0, "0 inserted, 1 updated, 1 deleted")
	target.Expect("SELECT k::text, n FROM t ORDER BY 1", "08:00:2b:01:02:03|1", "08:00:2b:01:02:04|7")
	dbrig.NewUser(t, nil).Says(0, "EQUAL", "diff", source.URL(), target.URL())
}

// Each row but the first has a text that the target refuses, or that a cast would round to the value of the target.
func TestRoundedOrInvalidTextStaysADifference(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, i text, b text, d text)", `INSERT INTO t VALUES (1, '3 sec', 'b10', '{2024-3-1}'),
		(2, '2.6 sec', '10', '{2024-3-1}'), (3, 'soon', '10', '{2024-3-1}'), (4, '3 sec', '101', '{2024-3-1}'), (5, '3 sec', '10', '{"2024-3-1 12:00"}')`)
	target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id bigint PRIMARY KEY, i interval(0), b bit(2), d date[])",
		"INSERT INTO t SELECT n, '3 sec', '10', '{2024-03-01}' FROM generate_series(1, 5) n")
	out := dbrig.NewUser(t, nil).Says(4, "", "diff", source.URL(), target.URL(), "--all")
	if strings.Count(out, `"changed"`) != 4 || strings.Contains(out, `"id":"1"`) {
		t.Errorf("want the rows 2 to 5 as changed:\n%s", out)
	}
}
