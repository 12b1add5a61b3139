//go:build long

package hive

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func march(day int) string { return fmt.Sprintf("--partition=dt=2026-03-%02d", day) }

// PostgreSQL forgets the log that a run confirms, so an old day must confirm none.
func TestDailySnapshotsByLog(t *testing.T) {
	w, server := newWorld(t, cluster.Hive3), shared.LoggedPostgres(t)
	database, err := server.NewDatabase(t.Context())
	must(t, err)
	change := func(statements ...string) { must(t, server.Exec(t.Context(), database, statements...)) }
	night := func(partition string, flags ...string) rig.Ran {
		return w.Weft(t, append([]string{"sync", "postgresql://test@" + server.Addr() + "/" + database, "hive://" + w.hive.MetastoreAddr + "/" + w.database,
			"--by=log", partition, "--state-dir", w.state, "--reader=password=file:" + rig.File(t, "password", "test")}, flags...)...)
	}
	change("CREATE TABLE t (id int PRIMARY KEY, v int)", "INSERT INTO t SELECT generate_series(1, 2000), 1", "CREATE PUBLICATION weft FOR ALL TABLES")
	night(march(1), "--run-id=first").Want(t, 0)
	change("UPDATE t SET v = 2 WHERE id = 1")
	night(march(2)).Want(t, 0)
	change("UPDATE t SET v = 3 WHERE id = 1")
	night(march(1), "--run-id=first", "--again=cleared").Want(t, 0, "dt=2026-03-01 of "+w.database+".t stays as it is")
	night(march(3), "--on-gap=fail").Want(t, 0, "1999 unchanged")
	w.want(w.query("SELECT v, dt FROM t WHERE id = 1"), "1|2026-03-01", "2|2026-03-02", "3|2026-03-03")

	change("TRUNCATE t")
	w.refused(night(march(4)), "E3030", "would get only 0 rows, and the snapshot dt=2026-03-03 has 2000")
	w.refused(night("--partition=dt=undated"), "E3030")
	w.want(w.query("SHOW PARTITIONS t"), "dt=2026-03-01", "dt=2026-03-02", "dt=2026-03-03")
	night(march(4), "--allow-mass-delete").Want(t, 0)
	night(march(1), "--replace-old-day", "--allow-mass-delete").Want(t, 0)
	w.want(w.query("SELECT v, dt FROM t WHERE id = 1"), "2|2026-03-02", "3|2026-03-03")
}

func TestDailySnapshotsWithDynamicKeys(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	const columns = " (id bigint) PARTITIONED BY (dt string, name string) STORED AS ORC"
	w.query("CREATE EXTERNAL TABLE routed"+columns, "CREATE TABLE acid"+columns+" TBLPROPERTIES ('transactional'='true')")
	file := rig.File(t, "rows.csv", "")
	night := func(table string, day int, rows string, flags ...string) rig.Ran {
		must(t, os.WriteFile(file, []byte("id,name\n"+rows), 0o644))
		return w.Weft(t, slices.Concat([]string{"sync", file, "hive://" + w.hive.MetastoreAddr + "/" + w.database + "/" + table,
			march(day) + ",name", "--type=id=bigint", "--state-dir", w.state, "--writer=jdbcUrl=" + w.hive.JDBCURL()}, flags)...)
	}
	for _, table := range []string{"routed", "acid"} {
		night(table, 1, "1,a\n"+strings.Repeat("2,b\n", 999)).Want(t, 0)
		w.refused(night(table, 2, ""), "E3030")
		night(table, 2, "", "--allow-mass-delete").Want(t, 0)
		night(table, 3, "").Want(t, 0) // the day before has no partition
		night(table, 1, "3,a\n").Want(t, 0, "stays as it is")
		w.want(w.query("SELECT * FROM "+table+" WHERE name = 'a'"), "1|2026-03-01|a")
	}

	// Half a day is no snapshot to keep.
	night("routed", 4, "4,a\n4,b\n").Want(t, 0)
	program.PointsFor(t).Kill(t, "sync.rename.replaced.after", 0)
	night("routed", 4, "5,a\n5,b\n", "--run-id=killed").Want(t, -1)
	night("routed", 5, "6,a\n").Want(t, 0)
	w.refused(night("routed", 4, "6,a\n"), "its commit has stopped halfway", "weft resume killed")
	w.Weft(t, "resume", "killed", "--state-dir", w.state).Want(t, 0)
	night("routed", 4, "6,a\n").Want(t, 0, "stays as it is")
	w.want(w.query("SELECT id, name FROM routed WHERE dt = '2026-03-04'"), "5|a", "5|b")
}

func TestDailySnapshotsOfAHistory(t *testing.T) {
	w := newLoggedWorld(t, cluster.Hive3)
	changes := "hive://" + w.hive.MetastoreAddr + "/" + w.database + "_changes"
	w.query("CREATE DATABASE " + w.database + "_changes")
	merge := func(day int) rig.Ran {
		return w.Weft(t, "sync", changes, "hive://"+w.hive.MetastoreAddr+"/"+w.database, "--current", march(day), "--state-dir", w.state)
	}
	for day, change := range []string{"CREATE TABLE t (id int PRIMARY KEY) SELECT 1 AS id", "UPDATE t SET id = 2"} {
		w.change(change)
		w.Weft(t, "copy", w.url, changes, "--history=mergeable", march(day+1), "--state-dir", w.state,
			"--reader=password=file:"+rig.File(t, "password", "test")).Want(t, 0)
		merge(day+1).Want(t, 0)
	}
	merge(1).Want(t, 0, "stays as it is")
	w.want(w.query("SELECT * FROM t"), "1|2026-03-01", "2|2026-03-02")
}

func TestTwoSyncsIntoOneTableKeepTheirSeries(t *testing.T) {
	w := newLoggedWorld(t, cluster.Hive3)
	w.change("CREATE TABLE t (id int PRIMARY KEY, region char(2))", "INSERT INTO t VALUES (1, 'cn'), (2, 'us')")
	night := func(day int, want string) {
		t.Helper()
		for _, market := range []string{"cn", "us"} {
			w.renew(want, march(day)+",market="+market, "--where=region = '"+market+"'")
		}
	}
	night(1, "1 inserted")
	w.change("INSERT INTO t VALUES (3, 'cn'), (4, 'us')")
	night(2, "1 inserted, 0 updated, 0 deleted, 1 unchanged")

	w.query("ALTER TABLE t DROP PARTITION (dt='2026-03-01')")
	night(3, "2 unchanged")
	w.want(w.query("SELECT id, market FROM t WHERE dt = '2026-03-03'"), "1|cn", "3|cn", "2|us", "4|us")
	records, err := filepath.Glob(w.folder("t") + "/.weft-synced-????????????????")
	if err != nil || len(records) != 4 {
		t.Errorf("four partitions have the records %q: %v", records, err)
	}
}

func TestKeepDaysDropsOldPartitions(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	const columns = " (id bigint) PARTITIONED BY (dt string, name string) STORED AS ORC"
	w.query("CREATE EXTERNAL TABLE routed"+columns, "CREATE TABLE acid"+columns+" TBLPROPERTIES ('transactional'='true')")
	file := rig.File(t, "rows.csv", "id,name\n1,a\n2,b\n")
	night := func(table string, day int, flags ...string) rig.Ran {
		return w.Weft(t, slices.Concat([]string{"sync", file, "hive://" + w.hive.MetastoreAddr + "/" + w.database + "/" + table, "--keep-days=2",
			march(day) + ",name", "--type=id=bigint", "--state-dir", w.state, "--writer=jdbcUrl=" + w.hive.JDBCURL()}, flags)...)
	}
	for _, table := range []string{"routed", "acid"} {
		w.query("ALTER TABLE " + table + " ADD PARTITION (dt='2026-02-01', name='foreign')")
		night(table, 1).Want(t, 0)
		night(table, 2).Want(t, 0)
		night(table, 3).Want(t, 0, "removed    1 old day")
		w.want(w.query("SHOW PARTITIONS "+table), "dt=2026-02-01/name=foreign",
			"dt=2026-03-02/name=a", "dt=2026-03-02/name=b", "dt=2026-03-03/name=a", "dt=2026-03-03/name=b")
	}
	records := slices.DeleteFunc(w.query("SHOW TBLPROPERTIES acid"), func(row string) bool { return !strings.HasPrefix(row, syncPropertyPrefix) })
	if len(records) != 2 {
		t.Errorf("two days have the records %q", records)
	}

	// The run is killed after it has dropped the partitions, and another partition uses one of their folders.
	folder := w.folder("routed")
	w.query("ALTER TABLE routed ADD PARTITION (dt='pinned', name='a') LOCATION 'file://" + folder + "/dt=2026-03-02/name=a'")
	program.PointsFor(t).Kill(t, "sync.remove.data.before", 0)
	night("routed", 4, "--run-id=killed").Want(t, -1)
	night("routed", 4, "--run-id=killed").Want(t, 0, "removed    1 old day")
	w.want(w.query("SELECT id, dt FROM routed WHERE dt NOT IN ('2026-03-03', '2026-03-04')"), "1|pinned")
	folders, err := filepath.Glob(folder + "/dt=2026-03-0[12]/*")
	if err != nil || len(folders) != 1 {
		t.Errorf("the old days have the folders %q, want only the pinned one: %v", folders, err)
	}
	if records, err := filepath.Glob(folder + "/.weft-synced-????????????????"); err != nil || len(records) != 2 {
		t.Errorf("two days have the records %q: %v", records, err)
	}
}
