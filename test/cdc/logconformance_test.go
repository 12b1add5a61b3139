//go:build long

package cdc

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/cdc/cdctest"
	"github.com/weft-hadoop/weft/plugins/mysql"
	"github.com/weft-hadoop/weft/plugins/postgresql"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// logSuite creates the tables of cdctest. Its readers connect to the address of d at that time, with some further settings.
func logSuite(d *dbrig.Database, plugin plugins.Plugin, settings map[string]any) cdctest.Suite {
	for table := range cdctest.Tables {
		d.Exec(fmt.Sprintf("CREATE TABLE t%d (id int PRIMARY KEY, v varchar(100))", table))
	}
	transaction := func(end string) func([]cdctest.Write) error {
		return func(writes []cdctest.Write) error {
			statements := []string{"BEGIN"}
			for _, w := range writes {
				statements = append(statements, fmt.Sprintf(map[cdc.Op]string{
					cdc.Insert: "INSERT INTO t%[1]d VALUES (%[2]d, '%[3]s')",
					cdc.Update: "UPDATE t%[1]d SET v = '%[3]s' WHERE id = %[2]d",
					cdc.Delete: "DELETE FROM t%[1]d WHERE id = %[2]d",
				}[w.Op], w.Table, w.ID, w.Value))
			}
			_, err := d.Query(strings.Join(append(statements, end), "; "))
			return err
		}
	}
	return cdctest.Suite{Commit: transaction("COMMIT"), Rollback: transaction("ROLLBACK"),
		NewReader: func(table int, setup plugins.Setup) (plugins.Reader, error) {
			settings["url"], settings["table"] = "jdbc:"+d.Plugin+"://"+d.Address+"/"+d.Name, fmt.Sprint("t", table)
			settings["username"], settings["password"] = "test", "test"
			config := plugin.NewReaderConfig()
			if err := json.Unmarshal(dbrig.Must(json.Marshal(settings))(d.T), config); err != nil {
				return nil, err
			}
			if found := config.Validate(); len(found) > 0 {
				return nil, fmt.Errorf("%v", found)
			}
			return plugin.NewReader(config, setup)
		}}
}

// checkLog runs cdctest across a failover. lose runs on the new primary.
func (r replication) checkLog(t *testing.T, plugin plugins.Plugin, settings map[string]any, lose string) {
	current := *r.primary
	suite := logSuite(&current, plugin, settings)
	suite.FailOver = func() error {
		r.catchUp()
		r.promote()
		current = *r.replica
		return nil
	}
	suite.Lose = func() error {
		_, err := current.Query(lose)
		return err
	}
	cdctest.Check(t, suite)
}

const beatTable = "CREATE TABLE beat (id int PRIMARY KEY, n int); INSERT INTO beat VALUES (1, 1)"

func TestBinlogConforms(t *testing.T) {
	for name, c := range map[string]struct {
		version cluster.MySQLVersion
		// countAborted counts the connections that the server has logged as aborted, after the statement logAborted.
		lose, logAborted, countAborted string
	}{
		"mariadb": {"", "RESET MASTER", "DO 0", "SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'Aborted_clients'"},
		"mysql": {cluster.MySQL84, "RESET BINARY LOGS AND GTIDS", "SET GLOBAL log_error_verbosity = 3",
			"SELECT count(*) FROM performance_schema.error_log WHERE data LIKE 'Aborted%'"},
	} {
		t.Run(name, func(t *testing.T) {
			r := replicatedMySQL(t, c.version)
			r.primary.Exec(beatTable, c.logAborted)
			promote := r.promote
			r.promote = func() { // the reads so far have ended early, by an error and by a cancel
				dbrig.Eventually(t, "only the dump of the replica", func() bool {
					return r.primary.Rows("SELECT count(*) FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'")[0] == "1"
				})
				r.primary.Expect(c.countAborted, "0")
				promote()
			}
			r.checkLog(t, mysql.Plugin(), map[string]any{}, c.lose)
		})
	}
}

const dropOwnSlot = "SELECT pg_drop_replication_slot(slot_name)" + ownSlots

func TestLogOfPostgreSQLConforms(t *testing.T) {
	r := replicatedPostgres(t, 1)
	r.primary.Exec(beatTable, "SELECT pg_create_logical_replication_slot('suite', 'pgoutput', failover => true)")
	dbrig.Eventually(t, "the slot on the standby", func() bool {
		r.catchUp()
		r.primary.Exec("SELECT pg_replication_slot_advance('suite', pg_current_wal_lsn())")
		return r.isReady()
	})
	r.checkLog(t, postgresql.Plugin(), map[string]any{"slot": "suite"}, dropOwnSlot)
}

// withoutWalSenders starts a server that refuses each replication connection, as a pooler does.
func withoutWalSenders(t *testing.T) *dbrig.Database {
	server := dbrig.Must(cluster.StartPostgres(t.Context(), cluster.PostgresOptions{Server: map[string]string{"wal_level": "logical", "max_wal_senders": "0"}}))(t)
	t.Cleanup(func() { server.Close() })
	return dbrig.PostgresOn(t, server).Exec("CREATE PUBLICATION weft FOR ALL TABLES")
}

func TestLogOfPostgreSQLNeedsNoReplicationConnection(t *testing.T) {
	source := withoutWalSenders(t)
	suite := logSuite(source, postgresql.Plugin(), map[string]any{})
	suite.Lose = func() error {
		_, err := source.Query(dropOwnSlot)
		return err
	}
	cdctest.Check(t, suite)

	target := dbrig.NewSQLite(t)
	source.SyncSays(target, 0, "SUCCEEDED", dbrig.ByLog()...)
	source.Exec("INSERT INTO t0 VALUES (-1, 'streamed')")
	source.Streams(target, "the log is read with SQL functions")
	f := follow(source, target, "--on-gap=fail")
	f.awaitStream()
	source.Exec("INSERT INTO t0 VALUES (-2, 'followed')")
	f.awaitStream()
	f.stop()
	source.Equals(target, "SELECT * FROM t0 ORDER BY id")
}
