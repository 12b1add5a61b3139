package sync

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSyncFollowsAUniqueValueThatMovesMeanwhile(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, v int)", "INSERT INTO t VALUES (1, 1), (2, 2)")
		target := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, v int UNIQUE)")
		source.SyncSays(target, 0, "2 inserted")
		source.Exec("INSERT INTO t VALUES (3, 1)").SyncSays(target, 1, "FAILED") // the source does have the value twice
		target.Expect("SELECT * FROM t ORDER BY 1", "1|1", "2|2")
		// With this filter, row 1 is gone when weft looks it up.
		source.SyncSays(target, 0, "SUCCEEDED", "--where", "strpos(current_query(), ' IN ' || '(1)') = 0")
		target.Expect("SELECT * FROM t ORDER BY 1", "2|2", "3|1")
	})
}

func TestSyncShiftsRangesThatExcludeEachOther(t *testing.T) {
	const table = "CREATE TABLE t (id int PRIMARY KEY, r int4range, EXCLUDE USING gist (r WITH &&))"
	source, target := dbrig.NewPostgres(t).Exec(table, "INSERT INTO t VALUES (1, '[1,5)'), (2, '[5,9)')"), dbrig.NewPostgres(t).Exec(table)
	source.SyncSays(target, 0, "2 inserted")
	source.Exec("UPDATE t SET r = '[7,9)' WHERE id = 2", "UPDATE t SET r = '[1,7)' WHERE id = 1").SyncSays(target, 0, "2 updated")
	target.Expect("SELECT r FROM t ORDER BY id", "[1,7)", "[7,9)")
}
