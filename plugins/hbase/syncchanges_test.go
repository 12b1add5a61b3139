//go:build long

package hbase

import (
	"strings"
	"testing"
)

func TestDroppedColumnIsReportedAndPruned(t *testing.T) {
	f := newFixture(t)
	u := f.syncUser(t)
	u.Exec("ALTER TABLE t ADD email TEXT; INSERT INTO t VALUES (1, 'a', 'old'), (2, 'b', 'old')")
	u.Changes(2, 0, 0, 0)
	u.Exec("UPDATE t SET email = 'new' WHERE id = 1")
	u.Changes(0, 1, 0, 1)
	must(t, f.Put(t.Context(), cell("1", "a:own", 1, "stays")))
	before := f.cells(t, "")
	u.Exec("ALTER TABLE t DROP email; DELETE FROM t WHERE id = 2")
	for range 2 {
		u.Call("sync", "--deletes=keep").Want(t, 0, "a:email", "--prune")
	}
	equal(t, f.cells(t, ""), before)
	u.Call("sync", "--deletes=keep", "--prune").Want(t, 0, `"a:email" is dropped`)
	equal(t, f.cells(t, ""), []string{"1 a:id=1", "1 a:own=stays", "1 a:v=a", "2 a:id=2", "2 a:v=b"})
	equal(t, strings.Contains(u.Changes(0, 0, 1, 1, "--deletes=apply").Stdout, "email"), false)
}

func TestLogWithARowKeyOfSeveralColumns(t *testing.T) {
	for _, key := range []string{"--key=city,id", "--writer=rowkeyColumn=$(city)#$(id)", "--writer=rowkeyColumn=md5($(city)$(id))"} {
		f := newFixture(t)
		u := f.syncUser(t, key, "--by=log", "--on-gap=fail").UseLoggedSource()
		u.Exec("DROP TABLE t; CREATE TABLE t (city VARCHAR(9), id INT, v INT, PRIMARY KEY (city, id))")
		u.Exec("INSERT INTO t VALUES ('a#_', 1, 0), ('b', 2, 0), ('c', 3, 0)")
		u.Changes(3, 0, 0, 0)
		u.Exec("UPDATE t SET v = 1 WHERE id = 1; DELETE FROM t WHERE id = 2")
		u.Changes(0, 1, 1, 0)
	}
}

func TestLogKeepsRowsWithOneRowKeyApart(t *testing.T) {
	f := newFixture(t)
	u := f.syncUser(t).UseLoggedSource()
	byLog := []string{"--by=log", "--on-gap=fail"}
	u.Exec("DROP TABLE t; CREATE TABLE t (a VARCHAR(9), b VARCHAR(9), v INT, PRIMARY KEY (a, b))")
	u.Exec("INSERT INTO t VALUES ('eu_west', '1', 1), ('us_east', '2', 2)")
	u.Changes(2, 0, 0, 0, byLog...)
	u.Exec("DELETE FROM t WHERE v = 2; INSERT INTO t VALUES ('x_', '_y', NULL)")
	u.Streams(1, 0, 1, 0, byLog...)
	want := []string{"eu_west_1 a:a=eu_west", "eu_west_1 a:b=1", "eu_west_1 a:v=1", "x___y a:a=x_", "x___y a:b=_y"}

	u.Exec("INSERT INTO t VALUES ('eu', 'west_1', 3)")
	u.Fails("one row key", byLog...)
	u.Fails("separator")
	equal(t, f.cells(t, ""), want)
	u.Exec("DELETE FROM t WHERE v = 3")
	u.Changes(0, 0, 0, 0, byLog...)
	equal(t, f.cells(t, ""), want)

	u.Exec("UPDATE t SET a = 'eu', b = 'west_1' WHERE v = 1")
	u.Fails("sync once without --by", byLog...)
	u.Changes(0, 1, 0, 1)
	u.Sync("--by=log").Want(t, 0)

	u.Exec("SET sql_log_bin = 0; DELETE FROM t WHERE v = 1; SET sql_log_bin = 1")
	u.Streams(0, 0, 1, 0, "--by=log", "--compare-every=1ms") // only the audit finds that
	equal(t, f.cells(t, ""), want[3:])
}
