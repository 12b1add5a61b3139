package cdc

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// A position belongs to the log of one server. So the stored data have placeholders for the values of that server, and
// the test spells those of its own server as the release did. Do not adapt these spellings to a later program.

// serverValue is the value of a placeholder. pattern finds it while the data are recorded.
type serverValue struct{ placeholder, pattern, text string }

func exactValue(placeholder, text string) serverValue {
	return serverValue{placeholder, regexp.QuoteMeta(text), text}
}

// releasedLog has a source with a fixed name and address, because digests contain both. Its target is a file of SQLite,
// unless a test sets another one.
type releasedLog struct {
	*syncrig.StoredFolder
	source, target *dbrig.Database
	// args are the source, the target, and the flags for them.
	args []string
}

// namedDatabase returns an empty database on the server with a log.
func namedDatabase(t *testing.T, system, name string) *dbrig.Database {
	if system == "postgresql" {
		return syncrig.NamedPostgres(t, dbrig.Shared.LoggedPostgres(t), name)
	}
	return syncrig.NamedMariaDB(t, dbrig.Shared.LoggedMariaDB(t), name)
}

func newReleasedLog(t *testing.T, release syncrig.Release, system, name string) *releasedLog {
	l := &releasedLog{StoredFolder: release.NewFolder(t, &dbrig.Program, "log-"+system, name), source: namedDatabase(t, system, "released")}
	if system == "postgresql" {
		l.source.Exec("CREATE PUBLICATION weft FOR ALL TABLES")
	}
	l.source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1), (2, 2)")
	l.target = &dbrig.Database{T: t, Plugin: "sqlite", Query: dbrig.QueryOf(t, "sqlite", l.Dir+"/target.db")}
	l.args = append([]string{syncrig.SocketURL(l.source, ""), "sqlite:" + syncrig.WorkingFolder + "/target.db"}, syncrig.SocketFlags("reader")...)
	return l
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
	commit := value(`SELECT max('0/0'::pg_lsn + ('x' || encode(substr(data, 2, 8), 'hex'))::bit(64)::bigint) FROM pg_replication_slots,
		pg_logical_slot_peek_binary_changes(slot_name, NULL, NULL, 'proto_version', '1', 'publication_names', 'weft', 'messages', 'true')
		WHERE database = current_database() AND get_byte(data, 0) = ascii('B')`)
	const position, table = `[0-9A-F]+/[0-9A-F]+ \d+/00000001/\d+ \d+ \d+`, " FROM pg_class c, pg_publication p WHERE relname = 't'"
	return []serverValue{
		{"{after commit}", position + " after", commit + " " + strings.Join(marked[1:], " ") + " after"},
		{"{position}", position, strings.Join(marked, " ")},
		{"{horizon}", `"horizon": \d+`, `"horizon": ` + value("SELECT txid_snapshot_xmin(txid_current_snapshot())")},
		exactValue("{definition}", value(`SELECT md5('{"(1,id,23,-1,t,,)","(2,n,23,-1,f,,)"}{' || 't_pkey'::regclass::oid || '}')`)),
		exactValue("{storage}", value("SELECT left(encode(sha256((concat_ws(' ', c.oid, relfilenode, p.xmin) || chr(10))::bytea), 'hex'), 24)"+table)),
		exactValue("{membership}", value(`SELECT format('"%s %s"', c.oid, p.xmin)`+table)),
		exactValue("{file}", value(`SELECT format('"%s"', relfilenode)`+table)),
		exactValue("{origin}", value(`SELECT format('"%s %s"', datname, oid) FROM pg_database WHERE datname = current_database()`)),
		exactValue("{column version}", value(`SELECT format('"%s"', xmin) FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum = 1`)),
	}
}

// edit changes the JSON files of the folder, and the records of a target that is a database.
func (l *releasedLog) edit(change func(string) string) {
	l.EditJSON(change)
	switch {
	case l.target == nil:
	case l.target.Plugin == "sqlite":
		for _, row := range dbrig.Must(l.target.Query("SELECT name, position FROM _weft_synced"))(l.target.T) {
			l.target.Exec(fmt.Sprintf("UPDATE _weft_synced SET position = '%s' WHERE name = '%s'", change(*row[1]), *row[0]))
		}
	default:
		l.EditTables(l.target, change)
	}
}

// slotFile has the name of the replication slot that the release has created.
const slotFile = "/slot"

func (l *releasedLog) slots() []string {
	if l.source.Plugin != "postgresql" {
		return nil
	}
	return l.source.Rows("SELECT slot_name FROM pg_replication_slots WHERE database = current_database()")
}

func (l *releasedLog) pack() {
	t := l.source.T
	for _, v := range l.serverValues() {
		l.edit(func(text string) string {
			return regexp.MustCompile(v.pattern).ReplaceAllLiteralString(text, v.placeholder)
		})
	}
	for _, slot := range l.slots() {
		dbrig.Must(0, os.WriteFile(l.Dir+slotFile, []byte(slot), 0o644))(t)
	}
	for _, run := range dbrig.Must(filepath.Glob(l.Dir + "/state/runs/*"))(t) {
		if id := filepath.Base(run); id != syncrig.KilledRun && id != syncrig.FinishedRun { // no test needs the others
			dbrig.Must(0, os.RemoveAll(run))(t)
		}
	}
	l.Pack()
}

func (l *releasedLog) unpack() {
	l.Unpack()
	if slot, err := os.ReadFile(l.Dir + slotFile); err == nil {
		l.source.Exec(fmt.Sprintf("SELECT pg_create_logical_replication_slot('%s', 'pgoutput')", slot))
	}
	for _, v := range l.serverValues() {
		l.edit(strings.NewReplacer(v.placeholder, v.text).Replace)
	}
}

const thirdRow = "INSERT INTO t VALUES (3, 3)"

// restore brings the source and the folder into the recorded state, and then makes three changes in the source.
func (l *releasedLog) restore() {
	l.source.Exec(thirdRow)
	l.unpack()
	syncrig.Relay(l.Dir, l.source)
	l.source.Exec("DELETE FROM t WHERE id = 1", "UPDATE t SET n = 7 WHERE id = 2", "INSERT INTO t VALUES (4, 4)")
}

// continueLog runs a case with both systems. record must leave the source with thirdRow.
func continueLog(t *testing.T, release syncrig.Release, name string, record, prove func(*releasedLog)) {
	for system := range dbrig.LoggedSystems {
		if release.Records() {
			t.Run("record "+system, func(t *testing.T) {
				l := newReleasedLog(t, release, system, name)
				stop := syncrig.Relay(l.Dir, l.source)
				record(l)
				stop()
				l.pack()
			})
		}
		t.Run(system, func(t *testing.T) {
			l := newReleasedLog(t, release, system, name)
			l.restore()
			prove(l)
		})
	}
}

func (l *releasedLog) succeeds(text string, args ...string) {
	l.source.T.Helper()
	l.Run(args...).Want(l.source.T, 0, text)
}

// proveLogSync edits a row of the target, which only a comparison would repair.
func (l *releasedLog) proveLogSync() {
	l.target.Exec("UPDATE t SET n = 0 WHERE id = 3")
	l.succeeds("1 inserted, 1 updated, 1 deleted", l.command("sync", dbrig.ByLog()...)...)
	l.succeeds("1 idle table", l.command("sync", dbrig.ByLog()...)...)
	l.target.Expect("SELECT id, n FROM t ORDER BY id", "2|7", "3|0", "4|4")
}

// proveAuditOnRequest follows proveLogSync in a mirror of 0.5.0, whose audit repairs the row only on request.
func (l *releasedLog) proveAuditOnRequest() {
	l.succeeds(`"only_reports":true`, l.command("sync", "--by=log", "-o", "json")...)
	l.succeeds("SUCCEEDED", l.command("sync", dbrig.ByLog()...)...) // the first sync of a changed job is a run
	l.succeeds("table t: 1 row repaired", l.command("sync", dbrig.ByLog(auditNow)...)...)
	l.target.Expect("SELECT id, n FROM t ORDER BY id", "2|7", "3|3", "4|4")
}

func (l *releasedLog) recordLogSync() {
	l.source.Exec(thirdRow)
	l.RunOld(0, l.command("sync", dbrig.ByLog()...)...)
}

func TestSyncByLogContinuesRelease050(t *testing.T) {
	continueLog(t, syncrig.Release050, "sync", (*releasedLog).recordLogSync, func(l *releasedLog) {
		l.proveLogSync()
		l.proveAuditOnRequest()
	})
}

func TestSyncByLogContinuesRelease060(t *testing.T) {
	continueLog(t, syncrig.Release060, "sync", (*releasedLog).recordLogSync, (*releasedLog).proveLogSync)
}

// The audit of the release has repaired two rows. Today's audit keeps its proof and its count, and repairs without a request.
func TestAuditContinuesRelease060(t *testing.T) {
	continueLog(t, syncrig.Release060, "audit", func(l *releasedLog) {
		l.recordLogSync()
		l.target.Exec("UPDATE t SET n = 0 WHERE id < 3")
		l.RunOld(0, l.command("sync", dbrig.ByLog(auditNow)...)...)
	}, func(l *releasedLog) {
		t := l.source.T
		proved := l.target.Rows("SELECT position ->> '$.audit.proved' FROM _weft_synced")[0]
		const neverDue = "--compare-every=876000h"
		l.target.Exec("UPDATE t SET n = 0 WHERE id = 3")
		l.Run(l.command("sync", dbrig.ByLog(neverDue, "-o", "json")...)...).Want(t, 0, `"proved":"`+proved+`"`, `"repaired_rows":2`)
		l.target.Expect("SELECT id, n FROM t ORDER BY id", "2|7", "3|0", "4|4")

		l.succeeds("3 rows repaired since the initial load", l.command("sync", dbrig.ByLog(auditNow)...)...)
		l.target.Expect("SELECT id, n FROM t ORDER BY id", "2|7", "3|3", "4|4")
		ran := l.Run(l.command("sync", "--by=log", "-o", "json")...)
		if ran.Want(t, 0, `"audit"`); strings.Contains(ran.Stdout, `"only_reports":true`) {
			t.Errorf("the audit no longer repairs this mirror:\n%s", ran.Stdout)
		}
	})
}

func TestSyncByLogContinuesAKilledStreamOfRelease050(t *testing.T) {
	continueKilledStream(t, syncrig.Release050, func(l *releasedLog) {
		l.proveLogSync()
		l.proveAuditOnRequest()
	})
}

func TestSyncByLogContinuesAKilledStreamOfRelease060(t *testing.T) {
	continueKilledStream(t, syncrig.Release060, (*releasedLog).proveLogSync)
}

func continueKilledStream(t *testing.T, release syncrig.Release, prove func(*releasedLog)) {
	continueLog(t, release, "killed-stream", func(l *releasedLog) {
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
		await("the stream of this round or the next", "SELECT 1 FROM _weft_synced WHERE name LIKE '_weft stream %'")
		dbrig.Must(0, cmd.Process.Kill())(t)
		_ = cmd.Wait() // it was killed
		l.target.Expect("SELECT count(*) FROM _weft_synced WHERE name LIKE '_weft stream %'", "1")
		if l.source.Plugin == "postgresql" {
			l.source.AwaitTrue("NOT EXISTS (SELECT FROM pg_replication_slots WHERE active AND database = current_database())")
		}
	}, func(l *releasedLog) {
		prove(l)
		l.target.Expect("SELECT name FROM _weft_synced", "t")
	})
}

func (l *releasedLog) history(flags ...string) []string {
	return l.command("copy", append(flags, "--history", syncrig.StateFlag)...)
}

// proveHistory expects the three changes that follow thirdRow, and each earlier one once.
func (l *releasedLog) proveHistory() {
	l.succeeds("3 changes", l.history()...)
	l.succeeds("0 changes", l.history()...)
	l.target.Expect("SELECT _op, id FROM t ORDER BY _seq, id", "copy|1", "copy|2", "insert|3", "delete|1", "update|2", "insert|4")
}

func (l *releasedLog) recordHistory() {
	l.RunOld(0, l.history()...)
	l.source.Exec(thirdRow)
	l.RunOld(0, l.history("--run-id="+syncrig.FinishedRun)...)
}

func TestHistoryContinuesRelease050(t *testing.T) {
	continueLog(t, syncrig.Release050, "history", (*releasedLog).recordHistory, (*releasedLog).proveHistory)
}

func TestHistoryContinuesRelease060(t *testing.T) {
	continueLog(t, syncrig.Release060, "history", (*releasedLog).recordHistory, func(l *releasedLog) {
		l.WantFormat(syncrig.FinishedRun, 5)
		l.succeeds("SUCCEEDED", "resume", syncrig.FinishedRun, syncrig.StateFlag) // it must not append its change again
		l.proveHistory()
	})
}

// The stored position lies after thirdRow, so only the spool of the killed run has that change.
func TestHistoryResumesTheSpoolOfRelease060(t *testing.T) {
	for _, at := range []syncrig.Moment{{Name: "in-unit", Point: "copy.offer.unit.before"}, {Name: "planned", Point: "copy.rename.plan.after"}} {
		t.Run(at.Name, func(t *testing.T) {
			continueLog(t, syncrig.Release060, "history-killed-"+at.Name, func(l *releasedLog) {
				l.RunOld(0, l.history()...)
				l.source.Exec(thirdRow)
				l.KillOld(at, l.command("copy", "--history"))
			}, func(l *releasedLog) {
				l.WantFormat(syncrig.KilledRun, 5)
				l.succeeds("SUCCEEDED", "resume", syncrig.KilledRun, syncrig.StateFlag)
				l.proveHistory()
			})
		})
	}
}

// renewIcebergDigest lets the later record of an Iceberg table count again. It follows a digest of the property weft.sync,
// whose placeholders have got other values.
func (l *releasedLog) renewIcebergDigest() {
	read := func(name string) gjson.Result {
		return gjson.ParseBytes(dbrig.Must(os.ReadFile(l.Dir + "/lake/shop/t/metadata/" + name))(l.source.T))
	}
	table := read("v2.metadata.json")
	digest := sha256.Sum256([]byte(table.Get("table-uuid").Str + table.Get(`properties.weft\.sync`).Str))
	l.EditJSON(strings.NewReplacer(read("weft-sync.json").Get("follows").Str, fmt.Sprintf("%x", digest)).Replace)
}

// Iceberg has no stream, so a sync applies its spool. A comparison would also find the changes after thirdRow.
func TestSyncByLogResumesTheSpoolOfRelease060(t *testing.T) {
	const lake = "iceberg://shop/t?warehouse=file://" + syncrig.WorkingFolder + "/lake"
	open := func(t *testing.T) *releasedLog {
		l := newReleasedLog(t, syncrig.Release060, "postgresql", "iceberg-killed-in-unit")
		l.target, l.args = nil, append([]string{syncrig.SocketURL(l.source, "/t"), lake}, syncrig.SocketFlags("reader")...)
		return l
	}
	if syncrig.Release060.Records() {
		t.Run("record", func(t *testing.T) {
			l := open(t)
			stop := syncrig.Relay(l.Dir, l.source)
			l.RunOld(0, l.command("sync", dbrig.ByLog()...)...)
			l.source.Exec(thirdRow)
			l.KillOld(syncrig.InUnit, l.command("sync", dbrig.ByLog()...))
			stop()
			l.pack()
		})
	}
	l := open(t)
	l.restore()
	l.renewIcebergDigest()
	hasRows := func(want ...string) {
		back := dbrig.NewSQLite(t)
		l.succeeds("SUCCEEDED", "copy", lake, back.URL()+"/t")
		back.Expect("SELECT id, n FROM t ORDER BY id", want...)
	}
	l.WantFormat(syncrig.KilledRun, 5)
	l.succeeds("SUCCEEDED", "resume", syncrig.KilledRun, syncrig.StateFlag)
	hasRows("1|1", "2|2", "3|3")
	l.succeeds("1 inserted, 1 updated, 1 deleted", l.command("sync", dbrig.ByLog()...)...)
	hasRows("2|7", "3|3", "4|4")
}
