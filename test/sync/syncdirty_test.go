package sync

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// A row may be refused by the reader, by a transform or by the target.
func TestDirtyRowKeepsItsOldVersion(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id int, part text, n int, m text, v text, PRIMARY KEY (id, part))",
		"INSERT INTO t SELECT column1, 'x', 1, '1', 'old' FROM (VALUES "+dbrig.Numbers(5)+")")
	target := dbrig.NewPostgres(t)
	flags := []string{"--setting=errorLimit.record=9", "--column", "m=cast(m as int)"}
	source.SyncSays(target, 0, "5 inserted", flags...)
	source.Exec("UPDATE t SET v = 'new'", "UPDATE t SET n = 'one' WHERE id = 1", "UPDATE t SET m = 'one' WHERE id = 2",
		"UPDATE t SET v = 'a' || char(0) WHERE id = 3", "DELETE FROM t WHERE id = 4")
	source.SyncSays(target, 0, "0 inserted, 1 updated, 1 deleted", flags...)
	target.Expect("SELECT id, v FROM t ORDER BY id", "1|old", "2|old", "3|old", "5|new")
}

func TestSyncOfAFileDeletesNothingBesideALineWithoutAKey(t *testing.T) {
	target := dbrig.NewSQLite(t)
	sync := func(lines, want string) {
		t.Helper()
		file := rig.File(t, "t.csv", "n,id\n"+lines)
		dbrig.Job{T: t, Home: t.TempDir()}.Weft(true, []string{"sync", file, target.URL(), "--key=id", "--setting=errorLimit.record=9",
			"--reader", `column=[{"name":"n","type":"int"},{"name":"id","type":"int"}]`, "--reader", "header=true", "--encoding=UTF-8"}, want)
	}
	sync("1,1\n2,2\n3,3\n4,4\n", "4 inserted")
	sync("one,1\n2,2\n3,3\n", "1 deleted")
	sync("1,1\n2\n", "cannot read the key of a dirty row")
	sync("1,1\n2,2\n3,3 \xa0\n", "cannot read the key of a dirty row")
	sync("1,1\n2,2\n3,#3\n", "cannot read the key of a dirty row")
	target.Expect("SELECT id, n FROM t ORDER BY id", "1|1", "2|2", "3|3")
	sync("1,1\n2,2\n", "1 deleted")
}

func TestOldVersionOfADirtyRowIsNamedWhenItHoldsAUniqueValue(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id int PRIMARY KEY, code int NOT NULL UNIQUE, n int)", "INSERT INTO t VALUES (1, 1, 1), (2, 2, 2)")
	target, flags := dbrig.NewPostgres(t), []string{"--with=all", "--setting=errorLimit.record=9"}
	source.SyncSays(target, 0, "2 inserted", flags...)
	source.Exec("UPDATE t SET code = 9, n = 'one' WHERE id = 1", "UPDATE t SET code = 1 WHERE id = 2")
	source.SyncSays(target, 1, "correct the dirty rows in the source", flags...)
	source.Exec("UPDATE t SET n = 1").SyncSays(target, 0, "2 updated", flags...)
}

func TestCodeWidensAColumnWhoseNumbersWeftHasGuessed(t *testing.T) {
	target := dbrig.NewSQLite(t)
	sync := func(table, lines string, succeeds bool, want string, flags ...string) {
		t.Helper()
		args := []string{"sync", rig.File(t, "t.csv", "id,zip\n"+lines), target.URL() + "/" + table, "--key=id"}
		dbrig.Job{T: t, Home: t.TempDir()}.Weft(succeeds, append(args, flags...), want)
	}
	sync("guessed", "1,10115\n", true, "1 inserted")
	sync("guessed", "1,10115\n2,01067\n", true, "1 inserted")
	target.Expect("SELECT zip FROM guessed ORDER BY id", "10115", "01067")
	sync("chosen", "1,007\n", true, "1 inserted", "--type", "zip=integer")
	sync("chosen", "1,007\n2,008\n", true, "1 inserted")
}
