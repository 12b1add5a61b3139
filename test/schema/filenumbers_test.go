package schema

import (
	"os"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestLongDecimalsAreNumbersInFiles(t *testing.T) {
	source, dir := dbrig.NewPostgres(t).Exec("CREATE TABLE t (v numeric)", "INSERT INTO t VALUES (900), (1000)"), t.TempDir()
	export := func(name string, flags ...string) []string {
		return append([]string{"copy", source.URL() + "/t", dir + name, "--append"}, flags...)
	}
	dbrig.Says(t, export("/new.parquet"), 0)
	dbrig.Says(t, export("/dt=2026-03-01/old.orc", "--type=v=string"), 0)
	source.Exec("INSERT INTO t VALUES (1 / 3.0)")
	dbrig.Says(t, export("/new.parquet"), 0)
	dbrig.Says(t, export("/dt=2026-03-01/old.orc"), 0, `column "v" is string`)
	dbrig.Says(t, export("/dt=2026-03-02/old.orc"), 0, `column "v" is string`)
	source.Exec("INSERT INTO t VALUES (1 / 300000.0)")
	dbrig.Says(t, export("/new.parquet"), 3, "'v=round(`v`, 20)'")
	dbrig.Says(t, export("/new.parquet", "--column=v=round(`v`, 20)"), 0)
	dbrig.Says(t, []string{"copy", dir + "/new.parquet", source.URL() + "/back"}, 0)
	source.Expect("SELECT max(v)::int, count(*) FROM back", "1000|9")
}

func TestUntypedAndComputedNumbersAreNumbersInFiles(t *testing.T) {
	back, dir := dbrig.NewPostgres(t), t.TempDir()
	if err := os.WriteFile(dir+"/t.csv", []byte("v\n9.5\n10.5\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	dbrig.Says(t, []string{"copy", dir + "/t.csv", dir + "/computed.parquet", "--column=v=v*v*v*v*v"}, 0)
	dbrig.Says(t, []string{"copy", dir + "/t.csv", "sqlite:" + dir + "/t.db"}, 0)
	const query = "--query=SELECT sum(v) AS v, '00' || 7 AS code FROM t GROUP BY t.v UNION SELECT 1.25e-30, NULL"
	dbrig.Says(t, []string{"copy", "sqlite:" + dir + "/t.db", dir + "/sums.parquet", query}, 0)
	dbrig.Says(t, []string{"copy", "sqlite:" + dir + "/t.db", back.URL() + "/texts", query}, 0, `column "v": the numbers become text`)
	for _, name := range []string{"computed", "sums"} {
		dbrig.Says(t, []string{"copy", dir + "/" + name + ".parquet", back.URL() + "/" + name}, 0)
	}
	back.Expect("SELECT max(v)::float8, max(code), (SELECT max(v)::int FROM computed) FROM sums", "10.5|007|127628")
}

func TestColumnOfAWorkbookHasOneKind(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id bigint, day date, f float8, mean numeric)",
		"INSERT INTO t VALUES (1, '2020-01-01', 1, 20), (1234567890123456789, '1850-01-01', 'NaN', 31 / 3.0)")
	file := t.TempDir() + "/t.xlsx"
	dbrig.Says(t, []string{"copy", source.URL() + "/t", file}, 0, "1 value: mean rounded to 15 digits",
		`"id": all its cells are text`, `"day": all its cells are text`, `"f": all its cells are text`)
	dbrig.Says(t, []string{"copy", file, source.URL() + "/back"}, 0)
	source.Expect("SELECT max(id::bigint), sum(mean)::float8 FROM back", "1234567890123456789|30.3333333333333")
}
