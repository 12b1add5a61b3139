package sync

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSummaryNamesWeakerGuarantees(t *testing.T) {
	source, target, u := dbrig.NewPostgres(t), dbrig.NewPostgres(t), dbrig.NewUser(t, nil)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1), (2)", "CREATE TABLE u (id int PRIMARY KEY)")
	if said := u.Says(0, "SUCCEEDED", "sync", source.URL(), target.URL(), "--allow-mass-delete", "-o", "json"); strings.Contains(said, `"weaker"`) {
		t.Errorf("a sync without a delete has promised less:\n%s", said)
	}
	source.Exec("DELETE FROM t WHERE id = 1")
	source.SyncSays(target, 0, "weaker     the sync has deleted rows without the guard against mass deletes (t)\n", "--allow-mass-delete")
	source.SyncSays(target, 0, `"row_security"`, "--reader", "session=SET row_security = on", "-o", "json")
	target.Exec("ALTER TABLE t ADD CHECK (id < 3)")
	source.Exec("INSERT INTO t VALUES (3)")
	source.SyncSays(target, 0, `"dirty_rows"`, "--setting", "errorLimit.record=1", "-o", "json")
}

func TestSummaryNamesSettingsThatAllowALoss(t *testing.T) {
	source, target, u := dbrig.NewPostgres(t), dbrig.NewPostgres(t), dbrig.NewUser(t, nil)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)", "CREATE TABLE keyless AS SELECT 1 AS id")
	target.Exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (2)")
	u.Says(0, `"no_consistency"`, "copy", source.URL(), target.URL(), "--table=t", "--upsert", "--setting=consistency=none", "-o", "json")
	u.Says(0, `"merged_keys"`, "copy", source.URL(), target.URL(), "--table=t", "--upsert", "--setting=mergeDuplicateKeys=true", "-o", "json")
	u.Says(0, `"at_least_once"`, "copy", source.URL(), target.URL(), "--table=keyless", "--append", "--writer=exactlyOnce=false", "-o", "json")
	source.Exec("CREATE FUNCTION own() RETURNS int LANGUAGE sql AS 'SELECT 1'")
	unsearched := []string{"copy", source.URL(), target.URL() + "/t", "--query=SELECT own() AS id", "--upsert"}
	u.Says(2, "weft cannot search it first", append(unsearched, "--run-id=asked")...)
	u.Says(0, "accepted", "accept", "asked", "always-load")
	for range 2 {
		u.Says(0, `"unsearched_keys"`, append(unsearched, "-o", "json")...)
	}
	source.SyncSays(target, 0, `"take_over"`, "--table=t", "--take-over", "-o", "json")
}

func TestSummaryNamesTheAssumedTimeZone(t *testing.T) {
	const note = `times without a zone become instants, as in column "at", and weft takes them for UTC`
	source, target, u := dbrig.NewMariaDB(t), dbrig.NewPostgres(t), dbrig.NewUser(t, nil)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, at datetime)", "INSERT INTO t VALUES (1, '2026-03-01 12:00:00')")
	source.SyncSays(target, 0, note, "--type=datetime=timestamptz", "--dry-run")
	source.SyncSays(target, 0, "time zone  "+note+"; --setting timezone=ZONE", "--type=datetime=timestamptz")
	if said := u.Says(0, "1 updated", "sync", source.URL(), target.URL(), "--setting", "timezone=Asia/Kolkata"); strings.Contains(said, note) {
		t.Errorf("the job has named its zone:\n%s", said)
	}
	target.Expect("SELECT (at AT TIME ZONE 'UTC')::text FROM t", "2026-03-01 06:30:00")
}
