package cdc

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestAnswerLetsASyncByLogCompareOnce(t *testing.T) {
	source := dbrig.NewLoggedPostgres(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(10))
	target, state := dbrig.Systems["sqlite"](t), t.TempDir()
	strict := source.WithSlot(dbrig.ByLog())
	source.SyncSays(target, 0, "10 inserted", strict...)

	source.Exec("ALTER TABLE t ALTER n TYPE bigint USING n + 1")
	source.SyncSays(target, 2, "weft accept gap", append([]string{"--run-id=gap", "--state-dir", state}, strict...)...)
	dbrig.Says(t, []string{"accept", "gap", "compare", "--state-dir", state}, 0, "compares all rows")
	source.SyncSays(target, 0, "10 updated", strict...)

	source.Exec("ALTER TABLE t ALTER n TYPE int USING n + 1")
	source.SyncSays(target, 2, "must be compared", strict...)
}

func TestFollowerGoesOnAfterAnAnswer(t *testing.T) {
	source := dbrig.NewLoggedPostgres(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(1200))
	target := dbrig.Systems["sqlite"](t).Exec("PRAGMA journal_mode = WAL") // so that the test can read at any time
	f := follow(source, target)
	f.awaitStates("t=streaming")
	source.Exec("DELETE FROM t")
	f.AwaitRound("FAILED")
	f.Says(0, "1200 of the 1200 rows", "accept", f.Loop, "delete")
	target.AwaitTrue("(SELECT count(*) FROM t) = 0")
}
