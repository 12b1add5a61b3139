package cdc

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const ownSlots = " FROM pg_replication_slots WHERE database = current_database()"

func TestSyncByLogNoticesWhatPostgreSQLDoesNotLog(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t)
	const large = "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 500) i)"
	follows(source, target, firstSync,
		logCase{"SET synchronous_commit = off; " + increment.change, ""},
		logCase{"ALTER TABLE t ALTER n TYPE int USING n * 100", "rewritten"},
		logCase{"CREATE TYPE mood AS ENUM ('sad'); ALTER TABLE t ADD large text, ADD m mood DEFAULT 'sad'; UPDATE t SET large = " + large, "columns"},
		logCase{increment.change + "; UPDATE t SET id = -id WHERE id < 3", ""},
		logCase{"ALTER TYPE mood RENAME VALUE 'sad' TO 'blue'", "columns"},
		logCase{"ALTER TABLE t REPLICA IDENTITY FULL; UPDATE t SET id = id + 100", ""},
		logCase{"ALTER TABLE t ADD twice int GENERATED ALWAYS AS (n * 2) STORED, ADD x xml", "columns"},
		logCase{increment.change + `, x = '<?xml version="1.0" standalone="yes"?><a/>'`, ""},
		logCase{increment.change + ", x = NULL, large = NULL; ALTER TABLE t ALTER twice DROP EXPRESSION", "columns"},
		logCase{"ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id) DEFERRABLE", "keys"},
		logCase{"UPDATE t SET id = id + 1", "deferrable"})
	target.Exec(`UPDATE _weft_synced SET position = regexp_replace(position, ' \d+","job"', ' 1","job"')`) // as if its mark were from another life
	follows(source, target, logCase{increment.change, "the source was restored"})
}

func TestSyncByLogFollowsPartitions(t *testing.T) {
	follows(dbrig.NewLoggedPostgres(t), dbrig.NewSQLite(t),
		logCase{"CREATE TABLE t (id int PRIMARY KEY, n int) PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (5); " +
			"CREATE TABLE rest (n int, id int PRIMARY KEY); ALTER TABLE t ATTACH PARTITION rest DEFAULT; INSERT INTO t VALUES " + dbrig.Numbers(9), firstSync.why},
		logCase{"UPDATE t SET id = id + 10 WHERE id IN (1, 7)", ""},
		logCase{"TRUNCATE low", "a partition was truncated"},
		logCase{"CREATE TABLE high (LIKE t INCLUDING ALL); INSERT INTO high VALUES (100, 0)", ""},
		logCase{"ALTER TABLE t ATTACH PARTITION high FOR VALUES FROM (100) TO (200)", "partitions"},
		logCase{"ALTER TABLE t DETACH PARTITION high", "partitions"},
		logCase{"ALTER PUBLICATION weft SET (publish_via_partition_root)", "publish_via_partition_root"})
}

func TestSyncByLogNoticesALostSlot(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t), dbrig.NewSQLite(t)
	follows(source, target, firstSync)
	follows(source.Exec(increment.change), target, logCase{"SELECT pg_replication_slot_advance(slot_name, pg_current_wal_lsn())" + ownSlots, "begins after"}, increment)
	follows(source.Exec("DROP PUBLICATION weft", increment.change), target, logCase{"CREATE PUBLICATION weft FOR TABLE t", "publication"}, increment)
	follows(source.Exec("ALTER PUBLICATION weft DROP TABLE t", increment.change), target, logCase{"ALTER PUBLICATION weft ADD TABLE t", "publication"})

	source.Exec(increment.change, "ALTER SYSTEM SET max_slot_wal_keep_size = 0", "SELECT pg_reload_conf()")
	dbrig.Eventually(t, "the loss of the slot", func() bool {
		return source.Exec("SELECT pg_switch_wal()", "CHECKPOINT").Rows("SELECT wal_status" + ownSlots)[0] == "lost"
	})
	follows(source.Exec("ALTER SYSTEM SET max_slot_wal_keep_size = '9GB'"), target, logCase{"SELECT pg_reload_conf()", "begins after"})
	if err := dbrig.Shared.LoggedPostgres(t).Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	source.Exec(increment.change).SyncSays(target, 0, "GB left", dbrig.ByLog()...)

	slot := source.Rows("SELECT slot_name" + ownSlots)[0]
	for _, flags := range [][]string{nil, {"--drop", slot}} {
		cmd, out := dbrig.Job{T: t, Home: t.TempDir()}.Command(append([]string{"slots", source.URL()}, flags...)...)
		cmd.Env = append(cmd.Env, "WEFT_SOURCE_PASSWORD=test")
		if err := cmd.Run(); err != nil || !strings.Contains(out.String(), slot) {
			t.Fatalf("weft slots %q ended with %v:\n%s", flags, err, out)
		}
	}
	source.Expect("SELECT count(*)"+ownSlots, "0")
	follows(source, target, logCase{increment.change, "begins after"})
}

func TestFirstCopyWaitsForATransactionThatIsOlderThanItsPublication(t *testing.T) {
	server := dbrig.Shared.LoggedPostgres(t)
	source, target := dbrig.PostgresOn(t, server).Exec("CREATE PUBLICATION weft"), dbrig.NewSQLite(t)
	follows(source, target, logCase{firstSync.change, `ALTER PUBLICATION "weft" ADD TABLE "public"."t"`})
	session := dbrig.Must(pgconn.Connect(t.Context(), server.URL(source.Name)))(t)
	defer session.Close(t.Context())
	dbrig.Must(session.Exec(t.Context(), "BEGIN; INSERT INTO t VALUES (10, 10)").ReadAll())(t)
	syncWaits(source.Exec("ALTER PUBLICATION weft ADD TABLE t"), target, func() { dbrig.Must(session.Exec(t.Context(), "COMMIT").ReadAll())(t) })
	follows(source, target, logCase{"SELECT 1", ""})
}

func TestSyncByLogPrintsTheGrantsOfPostgreSQL(t *testing.T) {
	dbrig.NewPostgres(t).Exec(firstSync.change).SyncSays(dbrig.NewSQLite(t), 2, "SET wal_level = logical", "--by", "log")
	source, target := dbrig.PostgresOn(t, dbrig.Shared.LoggedPostgres(t)).AsOwner(), dbrig.NewSQLite(t)
	followHints(source.Exec(firstSync.change, "CREATE TABLE keyless AS SELECT 1 AS n", "GRANT SELECT ON t, keyless TO "+source.User), target)
	source.Exec("UPDATE keyless SET n = 2") // the hint has not broken the application
	follows(source, target, logCase{"SELECT 1", firstSync.why}, increment)
}
