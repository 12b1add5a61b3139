package cdc

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// The percentage would refuse one dirty row among one.
func TestDirtyRowKeepsThePositionAndItsOldVersion(t *testing.T) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			source, target := newSource(t), dbrig.NewPostgres(t)
			source.Exec("CREATE TABLE t (id int, part varchar(9) DEFAULT 'x', n int, PRIMARY KEY (id, part))", "INSERT INTO t (id, n) VALUES "+dbrig.Numbers(50))
			flags := dbrig.ByLog("--setting=errorLimit.record=9", "--setting=errorLimit.percentage=5", "--column", "n=cast(if(n = 999, 'x', cast(n as string)) as int)", "-o", "properties")
			source.SyncSays(target, 0, "\nrows_written=50\n", flags...)
			source.Exec("UPDATE t SET n = CASE id WHEN 1 THEN 999 ELSE n + 1 END").SyncSays(target, 0, "\nrows_written=49\nrows_dirty=1\n", flags...)
			source.SyncSays(target, 0, "\nrows_read=1\nrows_written=0\nrows_dirty=1\n", flags...)
			target.Expect("SELECT n FROM t WHERE id < 3 ORDER BY id", "1", "3")
			source.Exec("UPDATE t SET n = 7 WHERE id = 1").SyncSays(target, 0, "\nrows_read=1\nrows_written=1\nrows_dirty=0\n", flags...)
			source.SyncSays(target, 0, "\nrows_read=0\n", flags...)
			source.Equals(target, "SELECT id, n FROM t ORDER BY id")
		})
	}
}

func TestFollowerStreamsATableWithADirtyRow(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, v varchar(9))", "INSERT INTO t VALUES (1, 'x'), (2, '2')")
	f := follow(source, target, "--on-gap=fail", "--setting=errorLimit.record=9", "--column", "v=cast(v as int)")
	f.awaitStream()
	f.Says(0, "table t: its proof leaves out 1 dirty row", "status", f.Loop)
	source.Exec("UPDATE t SET v = '1'")
	dbrig.Eventually(t, "the corrected row", func() bool { return len(target.Rows("SELECT id FROM t WHERE v = 1")) == 2 })
	f.stop()
}

// The target is missing the dirty row, so a search of the target cannot find the children of that row.
func TestCascadeReachesTheChildrenOfADirtyRow(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE top (id int PRIMARY KEY, v varchar(9))", "INSERT INTO top VALUES (1, '1'), (2, '2')",
		"CREATE TABLE middle (id int PRIMARY KEY, up int, v varchar(9), FOREIGN KEY (up) REFERENCES top (id) ON DELETE CASCADE)",
		"INSERT INTO middle VALUES (1, 1, 'dirty'), (2, 2, '2')",
		"CREATE TABLE low (id int PRIMARY KEY, up int, v varchar(9), FOREIGN KEY (up) REFERENCES middle (id) ON DELETE CASCADE)",
		"INSERT INTO low VALUES (1, 1, '1'), (2, 2, '2')")
	f := follow(source, target, "--setting=errorLimit.record=9", "--column", "v=cast(v as int)")
	f.awaitStream()
	source.Exec("DELETE FROM top WHERE id = 1")
	dbrig.Eventually(t, "the cascade", func() bool { return len(target.Rows("SELECT id FROM low")) == 1 })
	f.stop()
	source.Equals(target, "SELECT id FROM middle", "SELECT id FROM low")
}
