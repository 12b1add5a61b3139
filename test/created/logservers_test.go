//go:build long

package created

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

func TestAdvisedSQLKeepsGeneratedColumnsWritable(t *testing.T) {
	o := cluster.PostgresOptions{IsNewest: true, Server: map[string]string{"wal_level": "logical", "max_replication_slots": "50"}}
	server := must(cluster.StartPostgres(t.Context(), o))(t)
	defer server.Close()
	const table, full = "CREATE TABLE t (id int, n int, g int GENERATED ALWAYS AS (n * 2) ", "; ALTER TABLE t REPLICA IDENTITY FULL"
	checkAdvice(t, server,
		adviceCase{"stored and full", table + "STORED, PRIMARY KEY (id))" + full, "SUCCEEDED", ""},
		adviceCase{"stored without a key", table + "STORED)", "SUCCEEDED", ""},
		adviceCase{"stored key", table + "STORED PRIMARY KEY)", "SUCCEEDED", ""},
		adviceCase{"virtual beside a key", table + "VIRTUAL, PRIMARY KEY (id))", "only if no migration", replaceKey},
		adviceCase{"later stored column", numberedTable, "SUCCEEDED", "ALTER TABLE t ADD g int GENERATED ALWAYS AS (n * 2) STORED; " + replaceKey},
		adviceCase{"virtual and full", table + "VIRTUAL, PRIMARY KEY (id))" + full, "would make UPDATE fail", ""},
		adviceCase{"virtual without a key", table + "VIRTUAL)", "would make UPDATE fail", ""})
	checkFullIdentityIsNotAdvised(postgresOn(t, server), "ALTER TABLE t ADD g int GENERATED ALWAYS AS (n * 2) STORED")

	source := postgresOn(t, server).exec(table+"STORED PRIMARY KEY)", "INSERT INTO t VALUES (1, 1)")
	source.followsAdvice()
	source.noticed(increment)
}

// startLogged starts a MySQL with a binary log, or a MariaDB if version is empty.
func startLogged(t *testing.T, version cluster.MySQLVersion, id int, more map[string]string) (server *cluster.Database) {
	o := cluster.Replicated(id)
	o.Server["binlog_format"] = "ROW"
	maps.Copy(o.Server, more)
	if version == "" {
		server = must(cluster.StartMariaDB(t.Context(), o))(t)
	} else {
		server = must(cluster.StartMySQL(t.Context(), version, o))(t)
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
	must(primary.Admin().Exec("RESET BINARY LOGS AND GTIDS"))(t)
	newMySQL(t, replica).exec(fmt.Sprintf("CHANGE REPLICATION SOURCE TO source_host = '127.0.0.1', source_port = %d, "+
		"source_user = 'test', source_password = 'test', source_ssl = 1", primary.Port), "START REPLICA")
}

func TestLoggedSessionsOfMySQL(t *testing.T) {
	for _, version := range []cluster.MySQLVersion{cluster.MySQL57, cluster.MySQL84} {
		t.Run(string(version), func(t *testing.T) {
			server := startLogged(t, version, 1, map[string]string{"gtid_mode": "ON", "enforce_gtid_consistency": "ON"})
			checkLoggedSessions(t, server)
			newMySQL(t, server).exec("INSTALL PLUGIN rpl_semi_sync_master SONAME 'semisync_master.so'")
			checkWaitingCommit(t, server)
		})
	}
}

func TestHistoryFollowsStatementsOfMySQL(t *testing.T) {
	for _, version := range []cluster.MySQLVersion{cluster.MySQL57, cluster.MySQL84} {
		t.Run(string(version), func(t *testing.T) {
			server := startLogged(t, version, 1, nil)
			checkAlters(newLoggedMySQL(t, server), altersOfMySQL)
			checkStatementReach(newLoggedMySQL(t, server))
			checkSwaps(newLoggedMySQL(t, server))
		})
	}
}

// syncEnds checks that a first sync by log does not wait for ever.
func (d *database) syncEnds(target *database) {
	d.t.Helper()
	cmd, out := d.syncCommand(target, byLog("-t", "t")...)
	if err := cmd.Start(); err != nil {
		d.t.Fatal(err)
	}
	limit := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() }) // it may have ended
	defer limit.Stop()
	if err := cmd.Wait(); err != nil {
		d.t.Fatalf("the sync ended with %v:\n%s", err, out)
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
	source, target := newLoggedMySQL(t, server), newSQLite(t)
	source.exec(firstSync.change, "SET GLOBAL group_replication_local_address = '"+server.Addr()+"'",
		"START GROUP_REPLICATION USER = 'test', PASSWORD = 'test'")
	source.awaitTrue("NOT @@super_read_only")
	source.awaitTrue("EXISTS (SELECT 1 FROM information_schema.processlist WHERE state = 'waiting for handler commit')")
	source.syncEnds(target)
	source.follows(target, increment)
}

func TestSyncByLogOfAReplicaWhoseApplierWaitsForItsTurn(t *testing.T) {
	for name, version := range map[string]cluster.MySQLVersion{"mariadb": "", "mysql": cluster.MySQL84} {
		t.Run(name, func(t *testing.T) {
			primary := startLogged(t, version, 1, nil)
			replica := startLogged(t, version, 2, map[string]string{
				"log_slave_updates": "ON", "slave_parallel_workers": "4", "innodb_lock_wait_timeout": "600"})
			admin := newMySQL(t, replica)
			startReplication(t, version, primary, replica)
			origin := newLoggedMySQL(t, primary).exec(firstSync.change, "CREATE TABLE arrived (n int)")
			admin.awaitTrue("EXISTS (SELECT 1 FROM information_schema.tables WHERE table_name = 'arrived')")
			source, target := *origin, newSQLite(t)
			source.address, source.query = replica.Addr(), queryOf(t, "mysql", replica.DSN(origin.name))

			admin.exec("BEGIN", "SELECT n FROM "+origin.name+".t WHERE id = 1 FOR UPDATE")
			origin.exec("UPDATE t SET n = 0 WHERE id = 1", "UPDATE t SET n = 0 WHERE id = 2")
			source.awaitTrue("EXISTS (SELECT 1 FROM information_schema.processlist WHERE state LIKE '%transaction to commit')")
			source.syncEnds(target)
			admin.exec("ROLLBACK")
			source.awaitTrue("(SELECT n FROM t WHERE id = 2) = 0")
			source.follows(target, logCase{"DO 0", ""})
		})
	}
}
