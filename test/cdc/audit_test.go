package cdc

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// auditNow lets a sync that ends check all rows.
const auditNow = "--compare-every=1ms"

// audits runs a sync that must check all rows without an ordinary comparison, and returns the keys that it has reported.
func audits(source, target *dbrig.Database, flags ...string) []string {
	t := target.T
	t.Helper()
	cmd, out := source.SyncCommand(target, dbrig.ByLog(append(flags, auditNow)...)...)
	if err := cmd.Run(); err != nil || strings.Contains(out.String(), "\ncompared ") || strings.Contains(out.String(), "goes on later") {
		t.Fatalf("the audit ended with %v:\n%s", err, out)
	}
	return reportedKeys(out.String())
}

func findsNoDrift(source, target *dbrig.Database, flags ...string) {
	target.T.Helper()
	if keys := audits(source, target, flags...); len(keys) > 0 {
		target.T.Errorf("the audit has reported %q", keys)
	}
}

func secretly(d *dbrig.Database, statements string) {
	d.T.Helper()
	d.Exec("SET sql_log_bin = 0; " + statements + "; SET sql_log_bin = 1")
}

func TestAuditRepairsEditsOfTheTarget(t *testing.T) {
	eachLoggedPair(t, func(t *testing.T, source, target *dbrig.Database) {
		source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(2500), "CREATE TABLE empty (id int PRIMARY KEY)",
			"CREATE TABLE pairs (k varchar(9), day date, v text, PRIMARY KEY (k, day))", "INSERT INTO pairs VALUES ('a''b', '2026-03-01', 'x'), ('b', '2026-03-02', NULL)")
		source.SyncSays(target, 0, "3 tables proved equal as of 20", "--by=log")
		source.SyncSays(target, 0, "SUCCEEDED", dbrig.ByLog()...)
		findsNoDrift(source, target)
		dbrig.Says(t, []string{"mass-delete", "allow", source.URL(), target.URL(), "--table=empty"}, 0, "allowed") // its repair empties it
		target.Exec("UPDATE t SET n = -1 WHERE id IN (1, 1000, 2500)", "DELETE FROM t WHERE id = 1001", "INSERT INTO t VALUES (-5, 0), (9000, 0)",
			"INSERT INTO empty VALUES (1)", "UPDATE pairs SET v = '' WHERE k = 'b'", "UPDATE pairs SET day = '2026-03-05' WHERE v = 'x'")
		source.Exec("UPDATE t SET n = 0 WHERE id = 7")
		dbrig.Same(t, "the drift", []string{"empty extra 1", "pairs changed (b, 2026-03-02)", "pairs extra (a'b, 2026-03-05)", "pairs missing (a'b, 2026-03-01)",
			"t changed 1", "t changed 1000", "t changed 2500", "t extra -5", "t extra 9000", "t missing 1001"}, audits(source, target))
		source.Equals(target, "SELECT * FROM t ORDER BY id", "SELECT count(*) FROM empty", "SELECT k, v FROM pairs WHERE day < '2026-03-03' ORDER BY k")
		source.SyncSays(target, 0, "10 rows repaired since the initial load", dbrig.ByLog(auditNow)...)
	})
}

// MariaDB ignores case, and SQLite sorts capital letters first.
func TestAuditFindsExtraRowsInAnotherOrder(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewSQLite(t)
	source.Exec("CREATE TABLE t (id varchar(20) PRIMARY KEY, n int)",
		"INSERT INTO t SELECT concat(char(if(seq % 2, 65, 97) + seq % 26), seq), seq FROM seq_1_to_14000")
	source.SyncSays(target, 0, "14000 inserted", dbrig.ByLog()...)
	secretly(source, "DELETE FROM t WHERE n IN (1, 2); UPDATE t SET id = upper(id) WHERE n = 4")
	dbrig.Same(t, "the drift", []string{"t extra B1", "t extra c2", "t extra e4", "t missing E4"}, audits(source, target))
	source.Equals(target, "SELECT * FROM t ORDER BY n")
}

func TestAuditKeepsFiltersMasksAndSoftDeletes(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int, mail varchar(20))", "INSERT INTO t SELECT seq, seq, concat('secret', seq) FROM seq_1_to_9")
	flags := []string{"--where=n < 9", "--mask=t.mail", "--deletes=mark", "--column=loaded=now()"}
	source.SyncSays(target, 0, "8 inserted", dbrig.ByLog(flags...)...)
	source.Exec("DELETE FROM t WHERE id IN (1, 2)").SyncSays(target, 0, "2 deleted", dbrig.ByLog(flags...)...)
	findsNoDrift(source, target, flags...)
	secretly(source, "INSERT INTO t VALUES (2, 2, 'secret'); UPDATE t SET n = 10 WHERE id = 3; UPDATE t SET n = 0 WHERE id = 9; UPDATE t SET mail = NULL WHERE id = 4")
	dbrig.Same(t, "the drift", []string{"t changed 4", "t extra 3", "t missing 2", "t missing 9"}, audits(source, target, flags...))
	target.Expect("SELECT id FROM t WHERE deleted_at IS NOT NULL OR mail LIKE '%secret%' ORDER BY id", "1", "3")

	kept := dbrig.NewPostgres(t)
	source.SyncSays(kept, 0, "8 inserted", dbrig.ByLog("--deletes=keep")...)
	secretly(source, "DELETE FROM t WHERE id = 5")
	findsNoDrift(source, kept, "--deletes=keep")
}

// The server stores 'A' as 'a', and '60 minutes' as '01:00:00'.
func TestAuditAsksTheServerAboutRespelledValues(t *testing.T) {
	for column, target := range map[string]*dbrig.Database{"enum('a', 'b')": dbrig.NewMariaDB(t), "interval": dbrig.NewPostgres(t)} {
		value, other := "'A'", "'b'"
		if target.Plugin == "postgresql" {
			value, other = "'60 minutes'", "'2 hours'"
		}
		source := dbrig.NewLoggedMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, v varchar(20))", fmt.Sprintf("INSERT INTO t VALUES (1, %s), (2, %[1]s)", value))
		target.Exec("CREATE TABLE t (id int PRIMARY KEY, v " + column + ")")
		source.SyncSays(target, 0, "2 inserted", dbrig.ByLog()...)
		target.Exec("UPDATE t SET v = " + other + " WHERE id = 2")
		dbrig.Same(t, column, []string{"t changed 2"}, audits(source, target))
		target.Expect("SELECT count(DISTINCT v) FROM t", "1")
	}
}

func TestAuditOfMergedShards(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)
	schemas := []string{source.Name + "_01", source.Name + "_02"}
	for _, schema := range schemas {
		source.Exec("CREATE SCHEMA "+schema, "CREATE TABLE "+schema+".orders (id int PRIMARY KEY, n int)", "INSERT INTO "+schema+".orders VALUES (1, 0), (2, 0)")
	}
	j := shardedJob(source, target, schemas, dbrig.Settings{"updateKey": []string{"shard", "id"}, "sync": dbrig.Settings{"by": "log", "compareEvery": "1ms"}},
		dbrig.Settings{"columns": dbrig.Settings{"shard": "substr(source_schema(), length(source_schema()) - 1)"}})
	says(j, "4 inserted", true)
	secretly(source, "DELETE FROM "+schemas[0]+".orders WHERE id = 1; UPDATE "+schemas[1]+".orders SET n = 1 WHERE id = 2")
	says(j, "0 inserted, 1 updated, 1 deleted", false)
	target.Expect("SELECT shard, id, n FROM orders ORDER BY 1, 2", "01|2|0", "02|1|0", "02|2|1")
}

// In one of both orders, a repair comes before that of the row which it needs.
func TestAuditRepairsLinkedTables(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)
	source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1), (2, 2)", "CREATE TABLE child (id int PRIMARY KEY, FOREIGN KEY (id) REFERENCES t (id))",
		"INSERT INTO child VALUES (1), (2)")
	flags := dbrig.ByLog("--with=all", auditNow)
	source.SyncSays(target, 0, "4 inserted", flags...)
	secretly(source, "INSERT INTO t VALUES (3, 3); INSERT INTO child VALUES (3); DELETE FROM child WHERE id = 1; DELETE FROM t WHERE id = 1")
	source.SyncSays(target, 0, "the target has refused a repair of the audit", flags...)
	source.Equals(target, "SELECT * FROM t ORDER BY id", "SELECT * FROM child ORDER BY id")
}

func TestAuditReadsOnlyRangesWithOtherChecksums(t *testing.T) {
	direct, target := dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)
	direct.Exec("CREATE TABLE t (id int PRIMARY KEY, v text)", "INSERT INTO t SELECT seq, repeat(md5(seq), 8) FROM seq_1_to_40000")
	source, link := dbrig.BehindProxy(direct)
	flags := []string{"--reader=serverChecksums=always", "--reader=tls.mode=off", "--deletes=mark"}
	source.SyncSays(target, 0, "40000 inserted", dbrig.ByLog(flags...)...)
	var pages atomic.Int64
	link.BeforeRequest(func(request []byte) {
		if text := string(request); strings.Contains(text, "`v` FROM") && strings.Contains(text, "ORDER BY") {
			pages.Add(1)
		}
	})
	if findsNoDrift(source, target, flags...); pages.Load() > 0 {
		t.Errorf("the audit has read %d pages of rows", pages.Load())
	}
	target.Exec("UPDATE t SET v = '' WHERE id = 10500", "INSERT INTO t VALUES (50000, '')")
	if dbrig.Same(t, "the drift", []string{"t changed 10500", "t extra 50000"}, audits(source, target, flags...)); pages.Load() == 0 {
		t.Error("the test does not notice pages")
	}
}

// The stream has the change of a commit that waits for a standby, and no query sees it yet.
func TestAuditWaitsForACommitThatIsLoggedButInvisible(t *testing.T) {
	o := cluster.PostgresOptions{Server: map[string]string{"wal_level": "logical", "max_wal_senders": "4",
		"synchronous_standby_names": "'absent'", "synchronous_commit": "local"}}
	testenv.Need(t, "PostgreSQL")
	server := dbrig.Must(cluster.StartPostgres(t.Context(), o))(t)
	t.Cleanup(func() { server.Close() })
	source := dbrig.PostgresOn(t, server).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1), (2, 2)", "CREATE PUBLICATION weft FOR TABLE t")
	target := dbrig.NewSQLite(t).Exec("PRAGMA journal_mode = wal")
	f := follow(source, target, "--compare-every=1s", "--audit-budget=50")
	f.awaitStream()
	session := dbrig.Must(pgconn.Connect(t.Context(), server.URL(source.Name)))(t)
	defer session.Conn().Close()
	session.Exec(t.Context(), "SET synchronous_commit = on; UPDATE t SET n = 10 WHERE id = 1")
	f.AwaitMessage(t, "waits for transactions that are open in the source")
	source.Expect("SELECT n FROM t WHERE id = 1", "1")
	target.Expect("SELECT n FROM t WHERE id = 1", "10")
	source.Expect("SELECT count(pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'", "1")
	f.awaitProof()
	if keys := reportedKeys(f.stop().Stderr); len(keys) > 0 {
		t.Errorf("the audit has reported %q", keys)
	}
}

func TestDriftReachesNoticesMetricsAndStatus(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t).Exec("CREATE TABLE t (id varchar(9) PRIMARY KEY)", "INSERT INTO t VALUES ('a')"), dbrig.NewPostgres(t)
	notices := make(chan string, 10)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a short body fails the test below
		notices <- string(body)
	}))
	defer hook.Close()
	metrics := t.TempDir()
	site := rig.File(t, "weft-site.json", fmt.Sprintf(`{"metrics": {"textfileDir": %q},
		"notices": {"team": {"format": "webhook", "url": %q, "on": ["drift"], "repeat": "1s"}}}`, metrics, hook.URL))
	user := dbrig.NewUser(t, nil)
	user.Env = []string{"WEFT_CONF_DIR=" + filepath.Dir(site)}
	flags := []string{"--name=shop", "--audit-budget=50"}
	wantNotice := func(rows int) {
		t.Helper()
		dbrig.Eventually(t, "a notice", func() bool { return len(notices) > 0 })
		body := <-notices
		if !strings.Contains(body, `"event":"drift"`) || !strings.Contains(body, fmt.Sprintf(`"rows_drifted":%d,"tables":["t"]`, rows)) || strings.Contains(body, "mykey") {
			t.Fatalf("want %d rows and no key in %s", rows, body)
		}
	}
	f := followAs(user, source, target, append(flags, "--compare-every=1s")...)
	f.awaitStream()
	target.Exec("INSERT INTO t VALUES ('mykey1'), ('mykey2')")
	wantNotice(2)
	f.awaitProof()
	f.Says(0, "2 rows repaired since the initial load", "status", f.Loop)
	f.stop()

	target.Exec("INSERT INTO t VALUES ('mykey3')")
	f.Says(0, "table t: 1 row repaired", slices.Concat([]string{"sync", source.URL(), target.URL(), "--by=log", auditNow, "--run-id=once"}, flags)...)
	wantNotice(1)
	f.Says(0, "1 extra row, with the key id = mykey3", "logs", "once")
	var published string
	for _, file := range dbrig.Must(filepath.Glob(metrics + "/*.prom"))(t) {
		published += string(dbrig.Must(os.ReadFile(file))(t))
	}
	for _, want := range []string{`weft_table_repaired_rows_total{weft_job="shop",table="t"} 3`, `weft_audit_overdue_tables{weft_job="shop"} 0`,
		`weft_table_proved_timestamp_seconds{weft_job="shop",table="t"} 1`} {
		if !strings.Contains(published, want) {
			t.Errorf("the metrics lack %s:\n%s", want, published)
		}
	}
}

// PostgreSQL refuses to look for a text that is no UUID.
func TestAuditLeavesAKeyThatTheSourceRefusesToAComparison(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t), dbrig.NewMariaDB(t)
	source.Exec("CREATE TABLE t (id uuid PRIMARY KEY, n int)", "INSERT INTO t SELECT md5(i::text)::uuid, i FROM generate_series(1, 9) i")
	target.Exec("CREATE TABLE t (id char(36) PRIMARY KEY, n int)")
	f := follow(source, target, source.WithSlot([]string{"--compare-every=2s", "--audit-budget=50"})...)
	f.awaitStream()
	target.Exec("INSERT INTO t VALUES ('junk', 0)")
	target.AwaitTrue("NOT EXISTS (SELECT 1 FROM t WHERE id = 'junk')")
	f.awaitStream()
	target.Exec("UPDATE t SET n = 0 WHERE n = 1")
	f.awaitProof()
	ended := f.stop()
	for _, want := range []string{"drift in t: an extra row, with a key that the source cannot have", "2 rows repaired since the initial load"} {
		if !strings.Contains(ended.Stdout+ended.Stderr, want) {
			t.Errorf("the follower has not said %q:\n%s%s", want, ended.Stdout, ended.Stderr)
		}
	}
	source.Equals(target, "SELECT * FROM t ORDER BY n")
}

// cp932 has two codes for the first character of this surname, and a literal becomes the other one.
func TestAuditAndDiffFindAKeyWithTwoCodes(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE t (id varchar(9) CHARSET cp932 PRIMARY KEY, n int)", "INSERT INTO t VALUES ('a', 1), (_cp932 x'EEE08BB4', 2)",
		"CREATE TABLE unmapped (id varchar(9) CHARSET gbk PRIMARY KEY, n int)", "INSERT INTO unmapped VALUES ('a', 1), (_gbk x'AAA1', 2)")
	source.SyncSays(target, 0, "4 inserted", "--by=log")
	target.Exec("UPDATE t SET n = 9 WHERE n = 2", "DELETE FROM unmapped WHERE n = 2")
	dbrig.Says(t, source.Diff(target), 4, "t different", "unmapped different")
	source.SyncSays(target, 0, "SUCCEEDED", "--by=log", auditNow)
	source.Equals(target, "SELECT * FROM t ORDER BY n", "SELECT * FROM unmapped ORDER BY n")
}

func TestAuditFindsASecondSpellingOfAKey(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t), dbrig.NewMariaDB(t)
	source.Exec("CREATE TABLE t (id numeric PRIMARY KEY, n int)", "INSERT INTO t VALUES (1.5, 1), (2, 2), (3.10, 3), (10, 4)")
	const asText = "--type=id=varchar(20)"
	source.SyncSays(target, 0, "4 inserted", dbrig.ByLog(asText)...)
	findsNoDrift(source, target, asText)
	for _, twin := range []string{"02", "1.50"} {
		target.Exec("INSERT INTO t VALUES ('" + twin + "', 9)")
		source.SyncSays(target, 0, "drift in t", dbrig.ByLog(asText, auditNow)...)
		source.Equals(target, "SELECT n FROM t ORDER BY n")
	}
}

// MariaDB stores the key 3.10 as 3.1000000000.
func TestAuditRepairsATableWithALongDecimalKey(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t), dbrig.NewMariaDB(t)
	source.Exec("CREATE TABLE t (id numeric PRIMARY KEY, n int)", "INSERT INTO t VALUES (1.5, 1), (2, 2), (3.10, 3), (10, 4)")
	source.SyncSays(target, 0, "4 inserted", dbrig.ByLog()...)
	source.Exec("UPDATE t SET id = 2.00 WHERE id = 2", "INSERT INTO t VALUES (7.250, 5)")
	findsNoDrift(source, target)

	target.Exec("UPDATE t SET n = 9 WHERE id = 3.1", "DELETE FROM t WHERE id = 1.5", "INSERT INTO t VALUES (2.5, 9)")
	if keys := audits(source, target); len(keys) != 3 {
		t.Errorf("the audit has reported %q, want a changed, a missing and an extra row", keys)
	}
	source.Equals(target, "SELECT n FROM t ORDER BY id")
	findsNoDrift(source, target)
}
