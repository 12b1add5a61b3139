package cdc

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// A position belongs to the log of one server. So the stored data have placeholders for the values of that server, and
// the test spells those of its own server as 0.5.0 did. Do not adapt these spellings to a later program.

// serverValue is the value of a placeholder. pattern finds it while the data are recorded.
type serverValue struct{ placeholder, pattern, text string }

func exactValue(placeholder, text string) serverValue {
	return serverValue{placeholder, regexp.QuoteMeta(text), text}
}

// releasedLog has a source with a fixed name and address, because digests contain both. Its target is a file of SQLite.
type releasedLog struct {
	*syncrig.StoredFolder
	source, target *dbrig.Database
	// args are the source, the target, and the flags for them.
	args []string
}

const releasedDatabase = "released"

func newReleasedLog(t *testing.T, system, name string) *releasedLog {
	l := &releasedLog{StoredFolder: syncrig.Release050.NewFolder(t, &dbrig.Program, "log-"+system, name)}
	var url string
	if system == "postgresql" {
		server := dbrig.Shared.LoggedPostgres(t)
		admin := dbrig.PostgresOn(t, server)
		admin.Exec("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = '"+releasedDatabase+"'",
			"DROP DATABASE IF EXISTS "+releasedDatabase, "CREATE DATABASE "+releasedDatabase)
		l.source = &dbrig.Database{T: t, Plugin: admin.Plugin, Address: admin.Address,
			Query: func(statement string) ([][]*string, error) {
				return server.Query(t.Context(), releasedDatabase, statement)
			}}
		l.source.Exec("CREATE PUBLICATION weft FOR ALL TABLES")
		url = "postgresql://test@/" + releasedDatabase + "?host=" + syncrig.WorkingFolder
	} else {
		server := dbrig.Shared.LoggedMariaDB(t)
		l.source = dbrig.NewMySQL(t, server).Exec("CREATE OR REPLACE DATABASE " + releasedDatabase)
		l.source.Query = dbrig.QueryOf(t, "mysql", server.DSN(releasedDatabase))
		url = "mysql://test@localhost/" + releasedDatabase + "?socket=" + syncrig.WorkingFolder + "/" + socketName
	}
	l.source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1), (2, 2)")
	l.target = &dbrig.Database{T: t, Query: dbrig.QueryOf(t, "sqlite", l.Dir+"/target.db")}
	l.args = []string{url, "sqlite:" + syncrig.WorkingFolder + "/target.db", "--reader=password=file:" + syncrig.WorkingFolder + "/password", "--reader=tls.mode=off"}
	return l
}

// socketName is the one that a client of PostgreSQL expects.
const socketName = ".s.PGSQL.5432"

// relay passes the connections to the socket in the working folder on to the source, until stop is called.
func (l *releasedLog) relay() (stop func()) {
	t := l.source.T
	folder := dbrig.Must(os.Open(l.Dir))(t) // the whole path may be too long for a socket
	listener := dbrig.Must(net.Listen("unix", fmt.Sprintf("/proc/self/fd/%d/%s", folder.Fd(), socketName)))(t)
	pass := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // the other end notices a failure
		to.Close()
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			if server, err := net.Dial("tcp", l.source.Address); err == nil {
				go pass(client, server)
				go pass(server, client)
			}
		}
	}()
	return func() {
		listener.Close()
		folder.Close()
	}
}

func (l *releasedLog) command(verb string, flags ...string) []string {
	return append(append([]string{verb}, l.args...), flags...)
}

// serverValues returns the values of the source as it is now.
func (l *releasedLog) serverValues() []serverValue {
	if l.source.Plugin == "postgresql" {
		return l.valuesOfPostgres()
	}
	t := l.source.T
	status := strings.Split(l.source.Rows("SHOW MASTER STATUS")[0], "|")
	file := dbrig.Must(os.ReadFile(filepath.Join(filepath.Dir(l.source.Rows("SELECT @@log_bin_basename")[0]), status[0])))(t)
	position := fmt.Sprintf(`\"%s\" %s %d %s`, status[0], status[1], binary.LittleEndian.Uint32(file[4:]),
		l.source.Rows("SELECT concat(@@server_id, '/ gtids=', @@gtid_binlog_pos)")[0])
	return []serverValue{{"{position}", `\\"binlog\.\d+\\" \d+ \d+ 1/ gtids=0-1-\d+`, position}}
}

func (l *releasedLog) valuesOfPostgres() []serverValue {
	value := func(query string) string { return l.source.Rows(query)[0] }
	marked := strings.Split(value(`SELECT lsn, system_identifier || '/00000001/' || oid, txid_current() % 4294967296, floor(extract(epoch FROM now()))::bigint
		FROM pg_control_system(), pg_database, pg_logical_emit_message(true, 'weft', ''::text) AS lsn WHERE datname = current_database()`), "|")
	// A stream stores where the commit of its last transaction begins. The message Begin has that place.
	commit := value(`SELECT '0/0'::pg_lsn + ('x' || encode(substr(data, 2, 8), 'hex'))::bit(64)::bigint FROM pg_replication_slots,
		pg_logical_slot_peek_binary_changes(slot_name, NULL, NULL, 'proto_version', '1', 'publication_names', 'weft', 'messages', 'true')
		WHERE database = current_database() AND get_byte(data, 0) = ascii('B') ORDER BY 1 DESC LIMIT 1`)
	const position, table = `[0-9A-F]+/[0-9A-F]+ \d+/00000001/\d+ \d+ \d+`, " FROM pg_class c, pg_publication p WHERE relname = 't'"
	return []serverValue{
		{"{after commit}", position + " after", commit + " " + strings.Join(marked[1:], " ") + " after"},
		{"{position}", position, strings.Join(marked, " ")},
		{"{horizon}", `"horizon": \d+`, `"horizon": ` + value("SELECT txid_snapshot_xmin(txid_current_snapshot())")},
		exactValue("{definition}", value(`SELECT md5('{"(1,id,23,-1,t,,)","(2,n,23,-1,f,,)"}{' || 't_pkey'::regclass::oid || '}')`)),
		exactValue("{storage}", value("SELECT left(encode(sha256((concat_ws(' ', c.oid, relfilenode, p.xmin) || chr(10))::bytea), 'hex'), 24)"+table)),
		exactValue("{membership}", value(`SELECT format('"%s %s"', c.oid, p.xmin)`+table)),
		exactValue("{file}", value(`SELECT format('"%s"', relfilenode)`+table)),
		exactValue("{column version}", value(`SELECT format('"%s"', xmin) FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum = 1`)),
	}
}

// edit changes the records in the target, and the files of the state folder.
func (l *releasedLog) edit(change func(string) string) {
	l.EditJSON(change)
	for _, row := range dbrig.Must(l.target.Query("SELECT name, position FROM _weft_synced"))(l.target.T) {
		l.target.Exec(fmt.Sprintf("UPDATE _weft_synced SET position = '%s' WHERE name = '%s'", change(*row[1]), *row[0]))
	}
}

// slotFile has the name of the replication slot that the release has created.
const slotFile = "/slot"

func (l *releasedLog) pack() {
	t := l.source.T
	for _, v := range l.serverValues() {
		l.edit(func(text string) string {
			return regexp.MustCompile(v.pattern).ReplaceAllLiteralString(text, v.placeholder)
		})
	}
	if l.source.Plugin == "postgresql" {
		slot := l.source.Rows("SELECT slot_name FROM pg_replication_slots WHERE database = current_database()")[0]
		dbrig.Must(0, os.WriteFile(l.Dir+slotFile, []byte(slot), 0o644))(t)
	}
	dbrig.Must(0, os.RemoveAll(l.Dir+"/state/runs"))(t) // they have ended, and their windows name positions of this server
	l.Pack()
}

func (l *releasedLog) unpack() {
	l.Unpack()
	if l.source.Plugin == "postgresql" {
		l.source.Exec(fmt.Sprintf("SELECT pg_create_logical_replication_slot('%s', 'pgoutput')", dbrig.Must(os.ReadFile(l.Dir+slotFile))(l.source.T)))
	}
	for _, v := range l.serverValues() {
		l.edit(strings.NewReplacer(v.placeholder, v.text).Replace)
	}
}

const thirdRow = "INSERT INTO t VALUES (3, 3)"

// continueLog runs a case with both systems. record must leave the source with thirdRow.
func continueLog(t *testing.T, name string, record, prove func(*releasedLog)) {
	for system := range dbrig.LoggedSystems {
		if syncrig.Release050.Records() {
			t.Run("record "+system, func(t *testing.T) {
				l := newReleasedLog(t, system, name)
				dbrig.Must(0, os.WriteFile(l.Dir+"/password", []byte("test"), 0o600))(t)
				stop := l.relay()
				record(l)
				stop()
				l.pack()
			})
		}
		t.Run(system, func(t *testing.T) {
			l := newReleasedLog(t, system, name)
			l.source.Exec(thirdRow)
			l.unpack()
			defer l.relay()()
			l.source.Exec("DELETE FROM t WHERE id = 1", "UPDATE t SET n = 7 WHERE id = 2", "INSERT INTO t VALUES (4, 4)")
			prove(l)
		})
	}
}

func (l *releasedLog) succeeds(text string, args ...string) {
	l.source.T.Helper()
	l.Run(args...).Want(l.source.T, 0, text)
}

// proveLogSync edits a row of the target, which only a comparison would repair. The audit does so only on request.
func (l *releasedLog) proveLogSync() {
	l.target.Exec("UPDATE t SET n = 0 WHERE id = 3")
	l.succeeds("1 inserted, 1 updated, 1 deleted", l.command("sync", dbrig.ByLog()...)...)
	l.succeeds("1 idle table", l.command("sync", dbrig.ByLog()...)...)
	l.target.Expect("SELECT id, n FROM t ORDER BY id", "2|7", "3|0", "4|4")
	l.succeeds(`"only_reports":true`, l.command("sync", "--by=log", "-o", "json")...)
	l.succeeds("SUCCEEDED", l.command("sync", dbrig.ByLog()...)...) // the first sync of a changed job is a run
	l.succeeds("table t: 1 row repaired", l.command("sync", dbrig.ByLog(auditNow)...)...)
	l.target.Expect("SELECT id, n FROM t ORDER BY id", "2|7", "3|3", "4|4")
}

func TestSyncByLogContinuesRelease050(t *testing.T) {
	continueLog(t, "sync", func(l *releasedLog) {
		l.source.Exec(thirdRow)
		l.RunOld(0, l.command("sync", dbrig.ByLog()...)...)
	}, (*releasedLog).proveLogSync)
}

func TestSyncByLogContinuesAKilledStreamOfRelease050(t *testing.T) {
	continueLog(t, "killed-stream", func(l *releasedLog) {
		t := l.source.T
		await := func(what, query string) {
			dbrig.Eventually(t, what, func() bool {
				rows, err := l.target.Query(query) // the file may be locked
				return err == nil && len(rows) > 0
			})
		}
		l.RunOld(0, l.command("sync", dbrig.ByLog()...)...)
		cmd := l.OldCommand(l.command("sync", dbrig.ByLog("--every=100ms")...)...)
		dbrig.Must(0, cmd.Start())(t)
		l.source.Exec("INSERT INTO t VALUES (3, 0)")
		await("the third row", "SELECT 1 FROM t WHERE id = 3")
		await("the stream", "SELECT 1 FROM _weft_synced WHERE name LIKE '_weft stream %'")
		l.source.Exec("UPDATE t SET n = 3 WHERE id = 3")
		await("the update", "SELECT 1 FROM t WHERE n = 3")
		dbrig.Must(0, cmd.Process.Kill())(t)
		_ = cmd.Wait() // it was killed
		l.target.Expect("SELECT count(*) FROM _weft_synced WHERE name LIKE '_weft stream %'", "1")
		if l.source.Plugin == "postgresql" {
			l.source.AwaitTrue("NOT EXISTS (SELECT FROM pg_replication_slots WHERE active AND database = current_database())")
		}
	}, func(l *releasedLog) {
		l.proveLogSync()
		l.target.Expect("SELECT name FROM _weft_synced", "t")
	})
}

func TestHistoryContinuesRelease050(t *testing.T) {
	history := func(l *releasedLog) []string { return l.command("copy", "--history", syncrig.StateFlag) }
	continueLog(t, "history", func(l *releasedLog) {
		l.RunOld(0, history(l)...)
		l.source.Exec(thirdRow)
		l.RunOld(0, history(l)...)
	}, func(l *releasedLog) {
		l.succeeds("3 changes", history(l)...)
		l.succeeds("0 changes", history(l)...)
		l.target.Expect("SELECT _op, id FROM t ORDER BY _seq, id", "copy|1", "copy|2", "insert|3", "delete|1", "update|2", "insert|4")
	})
}
