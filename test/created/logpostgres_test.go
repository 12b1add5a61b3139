package created

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

const ownSlots = " FROM pg_replication_slots WHERE database = current_database()"

func TestSyncByLogNoticesWhatPostgreSQLDoesNotLog(t *testing.T) {
	source, target := newLoggedPostgres(t), newPostgres(t)
	const large = "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 500) i)"
	source.follows(target, firstSync,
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
	target.exec(`UPDATE _weft_synced SET position = regexp_replace(position, ' \d+","job"', ' 1","job"')`) // as if its mark were from another life
	source.follows(target, logCase{increment.change, "the source was restored"})
}

func TestSyncByLogFollowsPartitions(t *testing.T) {
	newLoggedPostgres(t).follows(newSQLite(t),
		logCase{"CREATE TABLE t (id int PRIMARY KEY, n int) PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (5); " +
			"CREATE TABLE rest (n int, id int PRIMARY KEY); ALTER TABLE t ATTACH PARTITION rest DEFAULT; INSERT INTO t VALUES " + numbers(9), firstSync.why},
		logCase{"UPDATE t SET id = id + 10 WHERE id IN (1, 7)", ""},
		logCase{"TRUNCATE low", "a partition was truncated"},
		logCase{"CREATE TABLE high (LIKE t INCLUDING ALL); INSERT INTO high VALUES (100, 0)", ""},
		logCase{"ALTER TABLE t ATTACH PARTITION high FOR VALUES FROM (100) TO (200)", "partitions"},
		logCase{"ALTER TABLE t DETACH PARTITION high", "partitions"},
		logCase{"ALTER PUBLICATION weft SET (publish_via_partition_root)", "publish_via_partition_root"})
}

func TestSyncByLogNoticesALostSlot(t *testing.T) {
	source, target := newLoggedPostgres(t), newSQLite(t)
	source.follows(target, firstSync)
	source.exec(increment.change).follows(target, logCase{"SELECT pg_replication_slot_advance(slot_name, pg_current_wal_lsn())" + ownSlots, "begins after"}, increment)
	source.exec("DROP PUBLICATION weft", increment.change).follows(target, logCase{"CREATE PUBLICATION weft FOR TABLE t", "publication"}, increment)
	source.exec("ALTER PUBLICATION weft DROP TABLE t", increment.change).follows(target, logCase{"ALTER PUBLICATION weft ADD TABLE t", "publication"})

	source.exec(increment.change, "ALTER SYSTEM SET max_slot_wal_keep_size = 0", "SELECT pg_reload_conf()")
	eventually(t, "the loss of the slot", func() bool {
		return source.exec("SELECT pg_switch_wal()", "CHECKPOINT").rows("SELECT wal_status" + ownSlots)[0] == "lost"
	})
	source.exec("ALTER SYSTEM SET max_slot_wal_keep_size = '9GB'").follows(target, logCase{"SELECT pg_reload_conf()", "begins after"})
	if err := shared.LoggedPostgres(t).Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	source.exec(increment.change).syncSays(target, 0, "GB left", byLog()...)

	slot := source.rows("SELECT slot_name" + ownSlots)[0]
	for _, flags := range [][]string{nil, {"--drop", slot}} {
		cmd, out := job{t: t, home: t.TempDir()}.command(append([]string{"slots", source.url()}, flags...)...)
		cmd.Env = append(cmd.Env, "WEFT_SOURCE_PASSWORD=test")
		if err := cmd.Run(); err != nil || !strings.Contains(out.String(), slot) {
			t.Fatalf("weft slots %q ended with %v:\n%s", flags, err, out)
		}
	}
	source.expect("SELECT count(*)"+ownSlots, "0")
	source.follows(target, logCase{increment.change, "begins after"})
}

func TestFirstCopyWaitsForATransactionThatIsOlderThanItsPublication(t *testing.T) {
	server := shared.LoggedPostgres(t)
	source, target := postgresOn(t, server).exec("CREATE PUBLICATION weft"), newSQLite(t)
	source.follows(target, logCase{firstSync.change, `ALTER PUBLICATION "weft" ADD TABLE "public"."t"`})
	session := must(pgconn.Connect(t.Context(), server.URL(source.name)))(t)
	defer session.Close(t.Context())
	must(session.Exec(t.Context(), "BEGIN; INSERT INTO t VALUES (10, 10)").ReadAll())(t)
	source.exec("ALTER PUBLICATION weft ADD TABLE t").syncWaits(target, func() { must(session.Exec(t.Context(), "COMMIT").ReadAll())(t) })
	source.follows(target, logCase{"SELECT 1", ""})
}

func TestSyncByLogPrintsTheGrantsOfPostgreSQL(t *testing.T) {
	newPostgres(t).exec(firstSync.change).syncSays(newSQLite(t), 2, "SET wal_level = logical", "--by", "log")
	source, target := postgresOn(t, shared.LoggedPostgres(t)).asOwner(), newSQLite(t)
	source.exec(firstSync.change, "CREATE TABLE keyless AS SELECT 1 AS n", "GRANT SELECT ON t, keyless TO "+source.user).followHints(target)
	source.exec("UPDATE keyless SET n = 2") // the hint has not broken the application
	source.follows(target, logCase{"SELECT 1", firstSync.why}, increment)
}
