//go:build long

package days

import (
	"crypto/rand"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func newName() string { return "d" + strings.ToLower(rand.Text()) }

// checkDays loads into a table whose rows 1, 2 and 3 are of three days. ids returns its sorted ids, with commas.
func checkDays(t *testing.T, target string, isPartitionedByDay bool, ids func() string) {
	user, oneDay := dbrig.NewUser(t, nil), rig.File(t, "day.csv", "id,dt\n5,2026-12-02\n")
	want := func(want string) {
		t.Helper()
		if got := ids(); got != want {
			t.Errorf("the table has the ids %s, want %s", got, want)
		}
	}
	user.Says(2, "--where", "copy", oneDay, target, "--replace", "--partition=dt=2026-12-03")
	if out := user.Says(0, "", "copy", oneDay, target, "--replace", "--partition=dt=2026-12-02"); strings.Contains(out, "WARN") {
		t.Errorf("a good night has a warning:\n%s", out)
	}
	want("1,3,5")
	if !isPartitionedByDay {
		return
	}
	user.Says(1, "2 of its 3 partitions would go", "copy", oneDay, target, "--replace", "--partition=dt")
	want("1,3,5")
	twoDays := rig.File(t, "days.csv", "id,dt\n6,2026-12-01\n7,2026-12-02\n")
	user.Says(0, "", "copy", twoDays, target, "--replace", "--partition=dt")
	want("6,7")
	nightly := []string{"copy", oneDay, target, "--replace", "--partition=dt", "--run-id=night"}
	user.Says(1, "--allow-mass-delete", nightly...)
	user.Says(0, "", append(nightly, "--allow-mass-delete")...)
	want("5")
	user.Says(0, "", "copy", rig.File(t, "next.csv", "id,dt\n8,2026-12-09\n"), target, "--replace")
	want("8")
}

func TestDaysOfClickHouse(t *testing.T) {
	server := dbrig.Must(cluster.BorrowClickHouse(t.Context(), "UTC"))(t)
	defer server.Close()
	for _, partitioning := range []string{"PARTITION BY dt", "PARTITION BY toYYYYMM(dt)", "PARTITION BY (dt, id % 2)", ""} {
		database := newName()
		dbrig.Must(server.Query(t.Context(), "default", "CREATE DATABASE "+database))(t)
		query := func(statement string) string { return dbrig.Must(server.Query(t.Context(), database, statement))(t) }
		query("CREATE TABLE t (id UInt32, dt Date) ENGINE = MergeTree " + partitioning + " ORDER BY id")
		query("INSERT INTO t VALUES (1, '2026-12-01'), (2, '2026-12-02'), (3, '2026-12-03')")
		checkDays(t, "clickhouse://"+server.Addr+"/"+database+"/t", partitioning == "PARTITION BY dt", func() string {
			return query("SELECT arrayStringConcat(arraySort(groupArray(id)), ',') FROM t")
		})
	}
}

func TestDaysOfIceberg(t *testing.T) {
	catalog := dbrig.Must(cluster.BorrowIceberg(t.Context()))(t)
	defer catalog.Close()
	const create = `create 2, {"id":"long","dt":"date"}` + "\n"
	const fill = `rows [1,"2026-12-01"]` + "\n" + `rows [2,"2026-12-02"]` + "\n" + `rows [3,"2026-12-03"]` + "\ncommit\n"
	newTable := func(script string) (url string, ids func() string) {
		database := newName()
		dbrig.Must(catalog.Script(t.Context(), database+".t", script))(t)
		return "iceberg+" + catalog.URL + "/" + database + "/t", func() string {
			var ids []string
			for _, row := range dbrig.Must(catalog.Rows(t.Context(), database+".t"))(t) {
				ids = append(ids, row[1:strings.Index(row, ",")])
			}
			return strings.Join(ids, ",")
		}
	}
	for _, transform := range []string{"identity", "day"} {
		url, ids := newTable(create + `partition "` + transform + `", "dt"` + "\n" + fill)
		checkDays(t, url, transform == "identity", ids)
	}
	for _, c := range []struct {
		script string
		code   int
		text   string
	}{
		{create + `partition "month", "dt"` + "\n" + fill, 2, "its files mix those rows with others"},
		{create + fill + `partition "identity", "dt"`, 1, "may mix the partition"},
	} {
		url, ids := newTable(c.script)
		loader(t, rig.File(t, "day.csv", "id\n5\n"), url)(c.code, c.text, "2026-12-02", "--replace")
		dbrig.Same(t, "the ids", []string{"1,2,3"}, []string{ids()})
	}
}

func TestOtherDaysOfClickHouseDecideAboutARename(t *testing.T) {
	server := dbrig.Must(cluster.BorrowClickHouse(t.Context(), "UTC"))(t)
	defer server.Close()
	database := newName()
	dbrig.Must(server.Query(t.Context(), "default", "CREATE DATABASE "+database))(t)
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, name text, fax text)", "INSERT INTO t VALUES (1, 'Ann', 'f')")
	day := func(n string, code int, text string) {
		t.Helper()
		target := "clickhouse://" + server.Addr + "/" + database + "/t"
		dbrig.Says(t, []string{"copy", source.URL() + "/t", target, "--replace", "--partition=dt=2026-12-0" + n, "--where=id = " + n}, code, text)
	}
	day("1", 0, "1 written")
	source.Exec("ALTER TABLE t DROP fax", "ALTER TABLE t ADD gift text", "INSERT INTO t VALUES (2, 'Bob', 'g')")
	day("2", 0, "1 written")
	source.Exec("ALTER TABLE t RENAME gift TO card", "INSERT INTO t VALUES (3, 'Cy', 'h')")
	day("3", 2, "--rename card=gift")
}
