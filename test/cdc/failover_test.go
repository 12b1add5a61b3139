//go:build long

package cdc

import (
	"bytes"
	"fmt"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// replication has one database on a primary and on its replica.
type replication struct {
	primary, replica *dbrig.Database
	// promote ends the replication.
	promote func()
	// isReady, if not nil, reports whether the replica has all that it needs beside the rows.
	isReady func() bool
}

// catchUp waits until the replica has all transactions of the primary.
func (r replication) catchUp() {
	count := r.primary.Exec("UPDATE beat SET n = n + 1").Rows("SELECT n FROM beat")[0]
	dbrig.Eventually(r.primary.T, "the replica", func() bool {
		rows, err := r.replica.Query("SELECT n FROM beat")
		return err == nil && len(rows) > 0 && *rows[0][0] == count
	})
}

// checkFailover has one job for each table. The new primary has all that the jobs of kept have read, so their stream
// goes on there. It lacks a
// transaction that those of lost have read from the log, and one that the job of ahead has read with a query.
func checkFailover(t *testing.T, r replication) {
	tables := []string{"kept", "lost", "ahead"}
	for _, table := range append(tables, "beat") {
		r.primary.Exec("CREATE TABLE "+table+" (id int PRIMARY KEY, n int)", "INSERT INTO "+table+" VALUES (1, 1)")
	}
	source, address := dbrig.BehindProxy(r.primary)
	target, requests := dbrig.BehindProxy(dbrig.NewPostgres(t))
	history, u := dbrig.NewSQLite(t), dbrig.NewUser(t, nil)
	syncSays := func(table, want string, flags ...string) {
		t.Helper()
		source.SyncSays(target, 0, want, append(flags, "--by", "log", "-t", table, "--name", table, "--writer", "tls.mode=off")...)
	}
	historySays := func(table string, code int, want string) {
		t.Helper()
		u.HistoryOf(source.URL(), history.URL(), "-t", table, "--name", "history-"+table)(code, want)
	}
	runAll := func() {
		syncSays("kept", "SUCCEEDED", "--on-gap", "fail") // a table streams only in a job that has not changed
		syncSays("lost", "SUCCEEDED")
		syncSays("ahead", "SUCCEEDED")
		historySays("kept", 0, "SUCCEEDED")
		historySays("lost", 0, "SUCCEEDED")
		r.catchUp()
	}
	runAll()
	r.primary.Exec("INSERT INTO kept VALUES (2, 2)")
	dbrig.Eventually(t, "a replica that can take over", func() bool {
		runAll()
		return r.isReady == nil || r.isReady()
	})

	r.primary.Exec("UPDATE kept SET n = 3 WHERE id = 2", "ALTER TABLE ahead ADD added int DEFAULT 7") // the default needs a comparison
	failOver := sync.OnceFunc(func() {
		r.catchUp()
		r.promote()
		r.primary.Exec("INSERT INTO ahead (id) VALUES (9)", "INSERT INTO lost VALUES (9, 9)")
	})
	requests.BeforeRequest(func(piece []byte) {
		if bytes.Contains(piece, []byte("ALTER TABLE")) { // the log range has ended, and no row is read yet
			failOver()
		}
	})
	syncSays("ahead", "1 inserted")
	syncSays("lost", "1 inserted", "--on-gap", "fail")
	historySays("lost", 0, "1 change")

	address.Lead(r.replica.Address)
	for n := range 20 { // the new primary gives out the lost numbers again
		r.replica.Exec(fmt.Sprint("UPDATE beat SET n = ", -n))
	}
	for _, id := range []int{4, 5} {
		r.replica.Exec(fmt.Sprintf("INSERT INTO kept VALUES (%d, %[1]d)", id))
		source.Streams(target, "1 inserted", "-t", "kept", "--name", "kept", "--writer", "tls.mode=off") // no run of the table, so no spool
		historySays("kept", 0, "SUCCEEDED")
	}
	history.Expect("SELECT _op, id, n FROM kept ORDER BY _seq", "copy|1|1", "insert|2|2", "update|2|3", "insert|4|4", "insert|5|5")
	historySays("lost", 2, "gap")
	syncSays("lost", "compared   table lost")
	syncSays("ahead", "compared   table ahead")
	for _, table := range tables {
		query := "SELECT id, n FROM " + table + " ORDER BY id"
		dbrig.Same(t, table, r.replica.Rows(query), target.Rows(query))
	}
}

func TestLogContinuesAfterAFailoverOfMySQL(t *testing.T) {
	for name, version := range map[string]cluster.MySQLVersion{"mariadb": "", "mysql": cluster.MySQL84} {
		t.Run(name, func(t *testing.T) { checkFailover(t, replicatedMySQL(t, version)) })
	}
}

func replicatedMySQL(t *testing.T, version cluster.MySQLVersion) replication {
	settings := map[string]string{"log_slave_updates": "ON"}
	if version != "" {
		settings["gtid_mode"], settings["enforce_gtid_consistency"] = "ON", "ON"
	}
	first, second := startLogged(t, version, 1, settings), startLogged(t, version, 2, settings)
	startReplication(t, version, first, second)
	primary := dbrig.NewLoggedMySQL(t, first)
	replica := *primary
	replica.Address, replica.Query = second.Addr(), dbrig.QueryOf(t, "mysql", second.DSN(primary.Name)+"&multiStatements=true")
	return replication{primary: primary, replica: &replica,
		promote: func() { replica.Exec("STOP REPLICA", "RESET REPLICA ALL", "FLUSH BINARY LOGS") }}
}

func startNewestPostgres(t *testing.T, standbyOf *cluster.Postgres) *cluster.Postgres {
	settings := map[string]string{"wal_level": "logical", "max_wal_senders": "4", "hot_standby_feedback": "on", "primary_slot_name": "standby",
		"sync_replication_slots": "on"}
	server := dbrig.Must(cluster.StartPostgres(t.Context(), cluster.PostgresOptions{IsNewest: true, StandbyOf: standbyOf, Server: settings}))(t)
	t.Cleanup(func() { server.Close() })
	return server
}

func TestLogContinuesAfterAFailoverOfPostgreSQL(t *testing.T) {
	checkFailover(t, replicatedPostgres(t, 5))
}

// replicatedPostgres is ready when its standby has this number of slots.
func replicatedPostgres(t *testing.T, slots int) replication {
	first := startNewestPostgres(t, nil)
	primary := dbrig.PostgresOn(t, first).Exec("CREATE PUBLICATION weft FOR ALL TABLES", "SELECT pg_create_physical_replication_slot('standby', true)")
	second, replica := startNewestPostgres(t, first), *primary
	replica.Address = second.Addr()
	replica.Query = func(statement string) ([][]*string, error) { return second.Query(t.Context(), primary.Name, statement) }
	return replication{primary: primary, replica: &replica,
		promote: func() { replica.Exec("SELECT pg_promote()") },
		isReady: func() bool { // a standby keeps a slot only when that has caught up with it
			primary.Exec("SELECT pg_log_standby_snapshot()")
			replica.Exec("SELECT pg_reload_conf()") // it wakes the process that copies the slots
			return replica.Rows("SELECT count(*) FROM pg_replication_slots WHERE synced AND NOT temporary")[0] == fmt.Sprint(slots)
		}}
}

func TestSlotOfAnEarlierReleaseBecomesAFailoverSlot(t *testing.T) {
	source, target := dbrig.PostgresOn(t, startNewestPostgres(t, nil)).Exec("CREATE PUBLICATION weft FOR ALL TABLES"), dbrig.NewSQLite(t)
	follows(source, target, firstSync)
	slot := source.Rows("SELECT slot_name" + ownSlots)[0]
	source.Exec("SELECT pg_copy_logical_replication_slot('"+slot+"', 'plain')", "SELECT pg_drop_replication_slot('"+slot+"')",
		"SELECT pg_copy_logical_replication_slot('plain', '"+slot+"')", "SELECT pg_drop_replication_slot('plain')")
	source.Expect("SELECT failover"+ownSlots, "f")
	follows(source, target, increment)
	source.Expect("SELECT failover"+ownSlots, "t")
}
