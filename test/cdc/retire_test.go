package cdc

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestRetiredFollowerLeavesOnlyItsRows(t *testing.T) {
	source := dbrig.NewLoggedPostgres(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)", "CREATE TABLE lost (id int PRIMARY KEY)")
	target := dbrig.NewPostgres(t)
	const slots = "SELECT count(*) FROM pg_replication_slots WHERE database = current_database()"
	const tables = "SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY 1"
	f := follow(source, target, "--name=shop")
	f.awaitStates("lost=streaming t=streaming")
	source.Exec("DROP TABLE lost", "INSERT INTO t VALUES (2, 2)")
	f.awaitStates("t=streaming")
	target.AwaitTrue("(SELECT count(*) FROM t) = 2")

	f.Says(0, "the newest run of job shop is", "status", "shop")
	f.Says(0, "nothing was changed", "retire", "shop")
	source.Expect(slots, "1")

	f.Says(0, "job shop is retired", "retire", "shop", "--yes")
	source.Expect(slots, "0")
	target.Expect(tables, "lost", "t")
	target.Expect("SELECT count(*) FROM t", "2")
	f.Says(8, "no run has this name", "retire", "shop")
}

func TestRetireFindsTheSlotWithoutTheWayOfTheSync(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)"), dbrig.NewPostgres(t)
	const slots = "SELECT count(*) FROM pg_replication_slots WHERE database = current_database()"
	user := dbrig.NewUser(t, nil)
	user.Says(0, "SUCCEEDED", "sync", source.URL(), target.URL(), "--by=log")
	user.Says(0, "SUCCEEDED", "sync", source.URL(), dbrig.NewPostgres(t).URL(), "--by=log", "--name=other")
	source.Expect(slots, "2")
	user.Says(0, "is retired", "retire", source.URL(), target.URL(), "--yes")
	source.Expect(slots, "1")
}
