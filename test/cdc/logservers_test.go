//go:build long

package cdc

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestAdvisedSQLKeepsGeneratedColumnsWritable(t *testing.T) {
	o := cluster.PostgresOptions{IsNewest: true, Server: map[string]string{"wal_level": "logical", "max_replication_slots": "50"}}
	server := dbrig.Must(cluster.StartPostgres(t.Context(), o))(t)
	defer server.Close()
	const table, full = "CREATE TABLE t (id int, n int, g int GENERATED ALWAYS AS (n * 2) ", "; ALTER TABLE t REPLICA IDENTITY FULL"
	checkAdvice(t, server,
		adviceCase{"stored and full", table + "STORED, PRIMARY KEY (id))" + full, "SUCCEEDED", ""},
		adviceCase{"stored without a key", table + "STORED)", "SUCCEEDED", ""},
		adviceCase{"stored key", table + "STORED PRIMARY KEY)", "SUCCEEDED", ""},
		adviceCase{"virtual beside a key", table + "VIRTUAL, PRIMARY KEY (id))", "only if no schema change", replaceKey},
		adviceCase{"later stored column", dbrig.NumberedTable, "SUCCEEDED", "ALTER TABLE t ADD g int GENERATED ALWAYS AS (n * 2) STORED; " + replaceKey},
		adviceCase{"virtual and full", table + "VIRTUAL, PRIMARY KEY (id))" + full, "would make UPDATE fail", ""},
		adviceCase{"virtual without a key", table + "VIRTUAL)", "would make UPDATE fail", ""})
	checkFullIdentityIsNotAdvised(dbrig.PostgresOn(t, server), "ALTER TABLE t ADD g int GENERATED ALWAYS AS (n * 2) STORED")

	source := dbrig.PostgresOn(t, server).Exec(table+"STORED PRIMARY KEY)", "INSERT INTO t VALUES (1, 1)")
	followsAdvice(source)
	noticed(source, increment)
}

// startLogged starts a MySQL with a binary log, or a MariaDB if version is empty.
func startLogged(t *testing.T, version cluster.MySQLVersion, id int, more map[string]string) (server *cluster.Database) {
	o := cluster.Replicated(id)
	o.Server["binlog_format"] = "ROW"
	maps.Copy(o.Server, more)
	if version == "" {
		server = dbrig.Must(cluster.StartMariaDB(t.Context(), o))(t)
	} else {
		server = dbrig.Must(cluster.StartMySQL(t.Context(), version, o))(t)
	}
	t.Cleanup(func() { server.Close() })
	return server
}

// startReplication lets a server of startLogged follow another one from now on.
func startReplication(t *testing.T, version cluster.MySQLVersion, primary, replica *cluster.Database) {
	if version == "" {
		if err := replica.Follow(t.Context(), primary); err != nil {
			t.Fatal(err)
		}
		return
	}
	dbrig.Must(primary.Admin().Exec("RESET BINARY LOGS AND GTIDS"))(t)
	dbrig.NewMySQL(t, replica).Exec(fmt.Sprintf("CHANGE REPLICATION SOURCE TO source_host = '127.0.0.1', source_port = %d, "+
		"source_user = 'test', source_password = 'test', source_ssl = 1", primary.Port), "START REPLICA")
}

func TestLoggedSessionsOfMySQL(t *testing.T) {
	for _, version := range []cluster.MySQLVersion{cluster.MySQL57, cluster.MySQL84} {
		t.Run(string(version), func(t *testing.T) {
			server := startLogged(t, version, 1, map[string]string{"gtid_mode": "ON", "enforce_gtid_consistency": "ON"})
			checkLoggedSessions(t, server)
			dbrig.NewMySQL(t, server).Exec("INSTALL PLUGIN rpl_semi_sync_master SONAME 'semisync_master.so'")
			checkWaitingCommit(t, server)
		})
	}
}

func TestHistoryFollowsStatementsOfMySQL(t *testing.T) {
	for _, version := range []cluster.MySQLVersion{cluster.MySQL57, cluster.MySQL84} {
		t.Run(string(version), func(t *testing.T) {
			server := startLogged(t, version, 1, nil)
			checkAlters(dbrig.NewLoggedMySQL(t, server), altersOfMySQL)
			checkStatementReach(dbrig.NewLoggedMySQL(t, server))
			checkSwaps(dbrig.NewLoggedMySQL(t, server))
		})
	}
}

// syncEnds checks that a first sync by log does not wait for ever.
func syncEnds(d *dbrig.Database, target *dbrig.Database) {
	d.T.Helper()
	cmd, out := d.SyncCommand(target, dbrig.ByLog("-t", "t")...)
	if err := cmd.Start(); err != nil {
		d.T.Fatal(err)
	}
	limit := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() }) // it may have ended
	defer limit.Stop()
	if err := cmd.Wait(); err != nil {
		d.T.Fatalf("the sync ended with %v:\n%s", err, out)
	}
}

func groupSettings() map[string]string {
	return map[string]string{
		"gtid_mode": "ON", "enforce_gtid_consistency": "ON", "performance_schema": "ON", "report_host": "127.0.0.1",
		"plugin_load_add": "group_replication.so", "group_replication_start_on_boot": "OFF",
		"group_replication_bootstrap_group": "ON", "group_replication_communication_stack": "MYSQL",
		"group_replication_group_name": "11111111-2222-3333-4444-555555555555"}
}

func TestSyncByLogOfGroupReplication(t *testing.T) {
	server := startLogged(t, cluster.MySQL84, 1, groupSettings())
	source, target := dbrig.NewLoggedMySQL(t, server), dbrig.NewSQLite(t)
	source.Exec(firstSync.change, "SET GLOBAL group_replication_local_address = '"+server.Addr()+"'",
		"START GROUP_REPLICATION USER = 'test', PASSWORD = 'test'")
	source.AwaitTrue("NOT @@super_read_only")
	source.AwaitTrue("EXISTS (SELECT 1 FROM information_schema.processlist WHERE state = 'waiting for handler commit')")
	syncEnds(source, target)
	follows(source, target, increment)
}

func TestSyncByLogOfAReplicaWhoseApplierWaitsForItsTurn(t *testing.T) {
	for name, version := range map[string]cluster.MySQLVersion{"mariadb": "", "mysql": cluster.MySQL84} {
		t.Run(name, func(t *testing.T) {
			primary := startLogged(t, version, 1, nil)
			replica := startLogged(t, version, 2, map[string]string{
				"log_slave_updates": "ON", "slave_parallel_workers": "4", "innodb_lock_wait_timeout": "600"})
			admin := dbrig.NewMySQL(t, replica)
			startReplication(t, version, primary, replica)
			origin := dbrig.NewLoggedMySQL(t, primary).Exec(firstSync.change, "CREATE TABLE arrived (n int)")
			admin.AwaitTrue("EXISTS (SELECT 1 FROM information_schema.tables WHERE table_name = 'arrived')")
			source, target := *origin, dbrig.NewSQLite(t)
			source.Address, source.Query = replica.Addr(), dbrig.QueryOf(t, "mysql", replica.DSN(origin.Name))

			admin.Exec("BEGIN", "SELECT n FROM "+origin.Name+".t WHERE id = 1 FOR UPDATE")
			origin.Exec("UPDATE t SET n = 0 WHERE id = 1", "UPDATE t SET n = 0 WHERE id = 2")
			source.AwaitTrue("EXISTS (SELECT 1 FROM information_schema.processlist WHERE state LIKE '%transaction to commit')")
			syncEnds(&source, target)
			admin.Exec("ROLLBACK")
			source.AwaitTrue("(SELECT n FROM t WHERE id = 2) = 0")
			follows(&source, target, logCase{"DO 0", ""})
		})
	}
}
