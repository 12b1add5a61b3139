package created

import (
	"testing"
)

// The percentage would refuse one dirty row among one.
func TestDirtyRowKeepsThePositionAndItsOldVersion(t *testing.T) {
	for name, newSource := range loggedSystems {
		t.Run(name, func(t *testing.T) {
			source, target := newSource(t), newPostgres(t)
			source.exec("CREATE TABLE t (id int, part varchar(9) DEFAULT 'x', n int, PRIMARY KEY (id, part))", "INSERT INTO t (id, n) VALUES "+numbers(50))
			flags := byLog("--setting=errorLimit.record=9", "--setting=errorLimit.percentage=5", "--column", "n=cast(if(n = 999, 'x', cast(n as string)) as int)", "-o", "properties")
			source.syncSays(target, 0, "\nrows_written=50\n", flags...)
			source.exec("UPDATE t SET n = CASE id WHEN 1 THEN 999 ELSE n + 1 END").syncSays(target, 0, "\nrows_written=49\nrows_dirty=1\n", flags...)
			source.syncSays(target, 0, "\nrows_read=1\nrows_written=0\nrows_dirty=1\n", flags...)
			target.expect("SELECT n FROM t WHERE id < 3 ORDER BY id", "1", "3")
			source.exec("UPDATE t SET n = 7 WHERE id = 1").syncSays(target, 0, "\nrows_read=1\nrows_written=1\nrows_dirty=0\n", flags...)
			source.syncSays(target, 0, "\nrows_read=0\n", flags...)
			source.equals(target, "SELECT id, n FROM t ORDER BY id")
		})
	}
}

func TestFollowerStreamsATableWithADirtyRow(t *testing.T) {
	source, target := newLoggedMariaDB(t), newPostgres(t)
	source.exec("CREATE TABLE t (id int PRIMARY KEY, v varchar(9))", "INSERT INTO t VALUES (1, 'x'), (2, '2')")
	f := source.follow(target, "--on-gap=fail", "--setting=errorLimit.record=9", "--column", "v=cast(v as int)")
	f.awaitStream()
	source.exec("UPDATE t SET v = '1'")
	eventually(t, "the corrected row", func() bool { return len(target.rows("SELECT id FROM t WHERE v = 1")) == 2 })
	f.stop()
}

// The target is missing the dirty row, so a search of the target cannot find the children of that row.
func TestCascadeReachesTheChildrenOfADirtyRow(t *testing.T) {
	source, target := newLoggedMariaDB(t), newPostgres(t)
	source.exec("CREATE TABLE top (id int PRIMARY KEY, v varchar(9))", "INSERT INTO top VALUES (1, '1'), (2, '2')",
		"CREATE TABLE middle (id int PRIMARY KEY, up int, v varchar(9), FOREIGN KEY (up) REFERENCES top (id) ON DELETE CASCADE)",
		"INSERT INTO middle VALUES (1, 1, 'dirty'), (2, 2, '2')",
		"CREATE TABLE low (id int PRIMARY KEY, up int, v varchar(9), FOREIGN KEY (up) REFERENCES middle (id) ON DELETE CASCADE)",
		"INSERT INTO low VALUES (1, 1, '1'), (2, 2, '2')")
	f := source.follow(target, "--setting=errorLimit.record=9", "--column", "v=cast(v as int)")
	f.awaitStream()
	source.exec("DELETE FROM top WHERE id = 1")
	eventually(t, "the cascade", func() bool { return len(target.rows("SELECT id FROM low")) == 1 })
	f.stop()
	source.equals(target, "SELECT id FROM middle", "SELECT id FROM low")
}
