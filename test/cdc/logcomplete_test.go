package cdc

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// These tests change rows in ways that the log does not show under the name of their table.

const partitionedTable = "CREATE TABLE t (id int PRIMARY KEY, n int) PARTITION BY RANGE (id); " +
	"CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (10); INSERT INTO t VALUES (1, 1)"

func TestLogNoticesPartitionsThatGotRowsOutsideOfIt(t *testing.T) {
	source := dbrig.PostgresOn(t, dbrig.Shared.LoggedPostgres(t)).Exec(partitionedTable, "CREATE PUBLICATION weft FOR TABLE t")
	noticed(source,
		logCase{"CREATE TABLE a (LIKE t INCLUDING ALL) PARTITION BY RANGE (id); CREATE TABLE a1 PARTITION OF a DEFAULT; " +
			"INSERT INTO a VALUES (11, 1); ALTER TABLE t ATTACH PARTITION a FOR VALUES FROM (10) TO (20)", "partition a was added"},
		logCase{"CREATE UNLOGGED TABLE b PARTITION OF t FOR VALUES FROM (20) TO (30); INSERT INTO t VALUES (21, 1); ALTER TABLE b SET LOGGED",
			"b may have been rewritten"},
		increment, // with --on-gap it is another job, whose first run has no stream
		logCase{"CREATE TABLE c PARTITION OF t FOR VALUES FROM (30) TO (40) PARTITION BY RANGE (id); CREATE TABLE c1 PARTITION OF c DEFAULT; " +
			"CREATE TABLE a2 PARTITION OF a FOR VALUES FROM (15) TO (20); INSERT INTO t VALUES (31, 1), (15, 1)", ""})

	source = dbrig.PostgresOn(t, dbrig.Shared.LoggedPostgres(t)).Exec(partitionedTable,
		"CREATE SCHEMA shown; ALTER TABLE low SET SCHEMA shown; CREATE PUBLICATION weft FOR TABLES IN SCHEMA shown")
	noticed(source, increment,
		logCase{"CREATE TABLE shown.a PARTITION OF t FOR VALUES FROM (10) TO (20); INSERT INTO t VALUES (11, 1)", ""},
		logCase{"BEGIN; CREATE TABLE b PARTITION OF t DEFAULT; INSERT INTO t VALUES (21, 1); COMMIT; ALTER TABLE b SET SCHEMA shown", "shown.b was added"})
}

func TestHistoryNoticesAnUnloggedLoadAfterATruncate(t *testing.T) {
	for _, columns := range []string{"n int", "n text"} { // only the second has a TOAST table
		source := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, " + columns + ")")
		run := dbrig.NewUser(t, nil).HistoryOf(source.URL(), dbrig.NewSQLite(t).URL())
		run(0, "SUCCEEDED")
		source.Exec("TRUNCATE t", "INSERT INTO t VALUES (1, 1)")
		run(0, "2 changes")
		source.Exec("BEGIN; SAVEPOINT s; TRUNCATE t; RELEASE s; COMMIT", "GRANT SELECT ON t TO public")
		run(0, "1 change")
		source.Exec("TRUNCATE t", "ALTER TABLE t SET UNLOGGED", "INSERT INTO t VALUES (2, 2)", "ALTER TABLE t SET LOGGED")
		run(1, "as by SET LOGGED")
	}
}

func TestOnlyOrdinaryTablesOfPostgreSQLFollowTheLog(t *testing.T) {
	const otherMethod = "CREATE FUNCTION handler(internal) RETURNS table_am_handler LANGUAGE internal AS 'heap_tableam_handler'; " +
		"CREATE ACCESS METHOD other TYPE TABLE HANDLER handler; "
	// Citus cannot be installed. create_distributed_table() adds this row, with its own extension.
	const takeOver = "INSERT INTO pg_depend SELECT 'pg_class'::regclass, 't'::regclass, 0, tableoid, oid, 0, 'n' FROM pg_extension WHERE extname = 'plpgsql'"
	source, target := dbrig.NewLoggedPostgres(t).Exec(partitionedTable), dbrig.NewSQLite(t)
	follows(source, target, logCase{"SELECT 1", firstSync.why},
		logCase{"CREATE UNLOGGED TABLE rest PARTITION OF t DEFAULT; INSERT INTO t VALUES (11, 1)", "its partition rest is unlogged"},
		logCase{"DROP TABLE rest", "compared   t"},
		logCase{otherMethod + "CREATE TABLE rest PARTITION OF t DEFAULT USING other", "its partition rest has the access method other"},
		logCase{"DROP TABLE rest; " + takeOver, "the extension plpgsql manages the table"})
	dbrig.NewUser(t, nil).HistoryOf(source.URL(), dbrig.NewSQLite(t).URL())(2, "can have no history, because the extension plpgsql")

	source.Exec("DROP PUBLICATION weft", "CREATE TABLE columnar (id int PRIMARY KEY) USING other", "CREATE TABLE plain (id int PRIMARY KEY)")
	followHints(source, dbrig.NewSQLite(t))
	source.Expect("SELECT tablename FROM pg_publication_tables", "plain")
}

func TestFollowerReleasesNoCommitThatWaitsForAStandby(t *testing.T) {
	o := cluster.PostgresOptions{Server: map[string]string{"wal_level": "logical", "max_wal_senders": "4",
		"synchronous_standby_names": "'*'", "synchronous_commit": "local"}}
	testenv.Need(t, "PostgreSQL")
	server := dbrig.Must(cluster.StartPostgres(t.Context(), o))(t)
	t.Cleanup(func() { server.Close() })
	source, target := dbrig.PostgresOn(t, server).Exec(firstSync.change, "CREATE PUBLICATION weft FOR TABLE t"), dbrig.NewPostgres(t)
	f := follow(source, target)
	f.awaitStream()
	for _, level := range []string{"on", "remote_write"} { // in another database, so the stream does not see them
		session := dbrig.Must(pgconn.Connect(t.Context(), server.URL("postgres")))(t)
		defer session.Conn().Close()
		session.Exec(t.Context(), "SET synchronous_commit = "+level+"; CREATE TABLE commit_"+level+" ()")
	}
	const waiting = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
	source.AwaitTrue("(SELECT count(*)" + waiting + ") = 2")
	written := source.Rows("SELECT pg_current_wal_insert_lsn()")[0]
	source.Exec("INSERT INTO t VALUES (10, 10)")
	target.AwaitTrue("EXISTS (SELECT FROM t WHERE id = 10)")
	// The follower tries to confirm at the interval of its status messages.
	source.AwaitTrue("EXISTS (SELECT FROM pg_stat_replication WHERE reply_time > '" + source.Rows("SELECT now() + '2.5 s'")[0] + "')")
	source.Expect("SELECT count(pg_cancel_backend(pid))"+waiting, "2")
	source.AwaitTrue("(SELECT confirmed_flush_lsn >= '" + written + "' AND active" + ownSlots + ")")
	f.stop()
}

func TestSyncByLogNoticesAltersThatTheCatalogueHides(t *testing.T) {
	follows(dbrig.NewLoggedMariaDB(t), dbrig.NewSQLite(t),
		logCase{"CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL); INSERT INTO t VALUES (0, 0), (5, 5)", firstSync.why},
		logCase{lax("ALTER TABLE t MODIFY n int NOT NULL COMMENT 'a'"), ""},
		logCase{"ALTER TABLE t MODIFY id int NOT NULL AUTO_INCREMENT", "ALTER TABLE"},
		logCase{"ALTER TABLE t MODIFY n int; UPDATE t SET n = NULL; " + lax("ALTER TABLE t MODIFY n int NOT NULL"), "ALTER TABLE"})
}

func TestLogNoticesChangesThroughAMergeTable(t *testing.T) {
	source := dbrig.NewLoggedMariaDB(t).Exec(firstSync.change, "ALTER TABLE t ENGINE = MyISAM", "CREATE TABLE cause LIKE t",
		"CREATE TABLE whole (id int PRIMARY KEY, n int) ENGINE = MERGE UNION = (t)",
		"CREATE TRIGGER passes AFTER INSERT ON cause FOR EACH ROW UPDATE t SET n = n + 1")
	noticed(source,
		logCase{"INSERT INTO cause VALUES (1, 1); TRUNCATE cause", ""},
		logCase{"UPDATE whole SET n = 0", "MERGE table"},
		logCase{"TRUNCATE whole; INSERT INTO t VALUES (1, 1)", "MERGE table"})
}

func TestSyncByLogNoticesStatementsThatAFilterDrops(t *testing.T) {
	o := cluster.Replicated(2)
	o.Server["binlog_format"], o.Server["binlog_ignore_db"] = "ROW", "mysql"
	testenv.Need(t, "MariaDB")
	server := dbrig.Must(cluster.StartMariaDB(t.Context(), o))(t)
	t.Cleanup(func() { server.Close() })
	source, target := dbrig.NewLoggedMySQL(t, server), dbrig.NewSQLite(t)
	source.Exec(firstSync.change, "CREATE TABLE `目-a` LIKE t", "ALTER TABLE `目-a` PARTITION BY HASH (id) PARTITIONS 2", "INSERT INTO `目-a` SELECT * FROM t")
	source.SyncSays(target, 0, "18 inserted", dbrig.ByLog()...)
	source.Exec(increment.change).SyncSays(target, 0, "9 updated", dbrig.ByLog()...)
	source.Exec("USE mysql; TRUNCATE " + source.Name + ".t; ALTER TABLE " + source.Name + ".`目-a` TRUNCATE PARTITION p1")
	source.SyncSays(target, 0, "14 deleted", "--by", "log", "--allow-mass-delete")
}

func TestSyncByLogRefusesAReplicaWithoutGTIDsThatLogsNothing(t *testing.T) {
	o := cluster.Replicated(2)
	o.Server["binlog_format"] = "ROW"
	testenv.Need(t, "MariaDB")
	server := dbrig.Must(cluster.StartMariaDB(t.Context(), o))(t)
	t.Cleanup(func() { server.Close() })
	source, target := dbrig.NewLoggedMySQL(t, server).Exec(firstSync.change), dbrig.NewSQLite(t)
	reader := *source
	reader.User = "reader"
	source.Exec("CREATE USER reader@'127.0.0.1' IDENTIFIED BY 'test'",
		"GRANT SELECT, REPLICATION SLAVE, REPLICATION CLIENT, PROCESS ON *.* TO reader@'127.0.0.1'")
	reader.SyncSays(target, 0, "9 inserted", dbrig.ByLog()...)

	host, port, _ := strings.Cut(dbrig.Shared.LoggedMariaDB(t).Addr(), ":")
	source.Exec("CHANGE MASTER 'named' TO master_host = '"+host+"', master_port = "+port+", master_use_gtid = no", "START SLAVE 'named' SQL_THREAD")
	source.SyncSays(target, 2, "does not log what it replicates", dbrig.ByLog()...)
	reader.SyncSays(target, 2, "does not log what it replicates", dbrig.ByLog()...)
	source.Exec("STOP SLAVE 'named'", "RESET SLAVE 'named' ALL")
	reader.SyncSays(target, 2, "grant SLAVE MONITOR", dbrig.ByLog()...)
	source.Exec("GRANT SLAVE MONITOR ON *.* TO reader@'127.0.0.1'")
	reader.SyncSays(target, 0, "SUCCEEDED", dbrig.ByLog()...)
}

func TestSyncByLogFollowsAPromotedReplicaUntilItReplicatesAgain(t *testing.T) {
	o := cluster.Replicated(2)
	o.Server["binlog_format"] = "ROW"
	testenv.Need(t, "MariaDB")
	server := dbrig.Must(cluster.StartMariaDB(t.Context(), o))(t)
	t.Cleanup(func() { server.Close() })
	source, target := dbrig.NewLoggedMySQL(t, server), dbrig.NewSQLite(t)
	source.Exec("SET GLOBAL gtid_slave_pos = '7-1-5'", firstSync.change).SyncSays(target, 0, "9 inserted", dbrig.ByLog()...)
	// Only a comparison of all rows finds a change that the log lacks.
	const unlogged = "SET STATEMENT sql_log_bin = 0 FOR DELETE FROM t WHERE id = 1"
	source.Exec(unlogged, increment.change).SyncSays(target, 0, "8 updated", dbrig.ByLog()...)
	if rows := target.Rows("SELECT count(*) FROM t"); rows[0] != "9" {
		t.Fatalf("the sync has not followed the log: %v rows", rows)
	}
	source.Exec("SET GLOBAL gtid_slave_pos = '7-1-6'").SyncSays(target, 0, "1 deleted", "--by", "log")
}
