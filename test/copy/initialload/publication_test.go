package initialload

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSwapIsRefusedIfASubscriberWouldMissIt(t *testing.T) {
	target := dbrig.NewLoggedPostgres(t).Exec("CREATE PUBLICATION onward FOR ALL TABLES", "CREATE TABLE t (id int PRIMARY KEY)")
	load := func(rows string, flags ...string) []string {
		return append([]string{"copy", rig.File(t, "rows.csv", "id\n"+rows), target.URL() + "/t"}, flags...)
	}
	dbrig.Says(t, load("1\n", "--replace"), 0, "also gets the staging tables")
	target.Exec("SELECT pg_create_logical_replication_slot('of_' || current_database(), 'pgoutput')")
	dbrig.Says(t, load("2\n", "--replace"), 2, "would miss the rows", "preSql=TRUNCATE")
	target.Expect("SELECT id FROM t", "1")
	dbrig.Says(t, load("2\n", "--append", `--writer=preSql=TRUNCATE "t"`), 0)
	target.Expect("SELECT id FROM t", "2")
}

func TestSyncBesideASubscriberIsAskedForOnce(t *testing.T) {
	target := dbrig.NewLoggedPostgres(t).Exec("CREATE PUBLICATION onward FOR ALL TABLES", "CREATE TABLE t (id int PRIMARY KEY)",
		"SELECT pg_create_logical_replication_slot('of_' || current_database(), 'pgoutput')")
	u, sync := dbrig.NewUser(t, nil), []string{"sync", rig.File(t, "rows.csv", "id\n1\n"), target.URL() + "/t", "--key=id"}
	u.Says(2, "may stop at their rows", append(sync, "--run-id=asked")...)
	target.Expect("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'", "1")
	u.Says(0, "accepted", "accept", "asked", "always-load")
	u.Says(0, "SUCCEEDED", sync...)
	u.Says(0, "SUCCEEDED", sync...)
	target.Expect("SELECT id FROM t", "1")
}
