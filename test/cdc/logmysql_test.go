package cdc

import (
	"bufio"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// logCase changes the table t. why is a part of the reason to compare it; "" if the log has the change.
type logCase struct{ change, why string }

// follows runs each change and a sync by log, after which both tables t must be equal.
func follows(d *dbrig.Database, target *dbrig.Database, cases ...logCase) {
	d.T.Helper()
	for _, c := range cases {
		d.T.Log(c.change)
		if d.Exec(c.change); c.why == "" {
			d.SyncSays(target, 0, "SUCCEEDED", dbrig.ByLog("-t", "t")...)
		} else {
			d.SyncSays(target, 0, c.why, "--by", "log", "-t", "t")
		}
		const rows = "SELECT * FROM t ORDER BY id"
		dbrig.Same(d.T, c.change, d.Rows(rows), target.Rows(rows))
	}
}

var (
	firstSync = logCase{"CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES " + dbrig.Numbers(9), "is new"}
	increment = logCase{"UPDATE t SET n = n + 1", ""}
)

// inSession returns a change for which only its session has a setting.
func inSession(name, value, change string) string {
	return "SET SESSION " + name + " = " + value + "; " + change + "; SET SESSION " + name + " = DEFAULT"
}

func TestSyncByLogNoticesWhatMariaDBDoesNotLog(t *testing.T) {
	source, target := checkBinlogEvents(t, dbrig.Shared.LoggedMariaDB(t))
	follows(source, target,
		logCase{"SET GLOBAL log_bin_compress = 1, GLOBAL log_bin_compress_min_len = 10; UPDATE t SET n = -n; ALTER TABLE t COMMENT 'compressed'; SET GLOBAL log_bin_compress = 0", ""},
		logCase{"BEGIN; UPDATE t SET n = 1; SAVEPOINT s; DELETE FROM t; INSERT INTO plain VALUES (1); ROLLBACK TO s; COMMIT", "rolled back"},
		logCase{"SET STATEMENT lock_wait_timeout = 5 FOR TRUNCATE t; INSERT INTO t VALUES (1, 1)", "truncated"},
		logCase{"ALTER TABLE t ADD SYSTEM VERSIONING; UPDATE t SET n = 2", "system-versioned"})
}

func checkBinlogEvents(t *testing.T, server *cluster.Database) (source, target *dbrig.Database) {
	source, target = dbrig.NewLoggedMySQL(t, server), dbrig.NewSQLite(t)
	other := dbrig.NewLoggedMySQL(t, server).Name
	follows(source, target,
		logCase{"CREATE TABLE top (id int PRIMARY KEY, n int); INSERT INTO top VALUES " + dbrig.Numbers(9) +
			"; CREATE TABLE middle (id int PRIMARY KEY, n int, FOREIGN KEY (id) REFERENCES top (id) ON DELETE CASCADE ON UPDATE CASCADE); INSERT INTO middle SELECT * FROM top; " +
			firstSync.change + "; ALTER TABLE t ADD CONSTRAINT up FOREIGN KEY (id) REFERENCES middle (id) ON DELETE CASCADE ON UPDATE CASCADE", firstSync.why},
		logCase{"UPDATE top SET n = 0; INSERT INTO top VALUES (10, 10); FLUSH BINARY LOGS; UPDATE t SET n = 5; FLUSH BINARY LOGS", ""},
		logCase{"DELETE FROM top WHERE id = 1", "cascaded"},
		logCase{"UPDATE top SET id = 20 WHERE id = 2", "cascaded"},
		logCase{"CREATE TABLE " + other + ".t LIKE t; TRUNCATE " + other + ".t; DROP TABLE " + other + ".t; CREATE TABLE plain (t int) ENGINE MyISAM; ALTER TABLE t ADD INDEX (n); ANALYZE TABLE t", ""},
		logCase{inSession("binlog_row_image", "MINIMAL", increment.change), "binlog_row_image"},
		logCase{"CREATE TABLE cause (n int); CREATE TRIGGER hidden AFTER INSERT ON cause FOR EACH ROW UPDATE t SET n = n + 1; INSERT INTO cause VALUES (1)", ""},
		logCase{inSession("binlog_format", "STATEMENT", "INSERT INTO cause VALUES (1)"), "binlog_format"},
		logCase{"XA START 'a'; DELETE FROM t; XA END 'a'; XA PREPARE 'a'; XA ROLLBACK 'a'", "XA"},
		logCase{"XA START 'b'; UPDATE t SET n = 3; XA END 'b'; XA COMMIT 'b' ONE PHASE", ""})
	late := dbrig.NewLoggedMySQL(t, server).Exec("XA START 'c'; UPDATE " + source.Name + ".t SET n = 4; XA END 'c'; XA PREPARE 'c'")
	follows(source, target, logCase{"DO 0", "XA"})
	late.Exec("XA COMMIT 'c'")
	follows(source, target, logCase{"DO 0", "XA"},
		logCase{"ALTER TABLE t DROP FOREIGN KEY up; ALTER TABLE t PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (5), PARTITION high VALUES LESS THAN MAXVALUE)", ""},
		increment,
		logCase{"/* tidy */ alter table `" + source.Name + "` . t /*!50100 drop partition low */", "ALTER TABLE"},
		logCase{"CREATE TABLE ghost LIKE t; INSERT INTO ghost VALUES (7, 7); RENAME TABLE t TO gone, ghost TO t", "RENAME TABLE"})
	return source, target
}

func TestSyncByLogNoticesALostBinlog(t *testing.T) {
	checkLostBinlog(t, dbrig.Shared.LoggedMariaDB(t), "RESET MASTER")
}

func checkLostBinlog(t *testing.T, server *cluster.Database, reset string) {
	source, target := dbrig.NewLoggedMySQL(t, server), dbrig.NewSQLite(t)
	follows(source.Exec(reset), target, firstSync)
	// The new log has another second of creation, and grows beyond the old position through the same offsets.
	source.AwaitTrue("UNIX_TIMESTAMP() > " + source.Rows("SELECT UNIX_TIMESTAMP()")[0])
	follows(source.Exec("DROP TABLE t", reset), target, logCase{strings.Replace(firstSync.change, "(9, 9)", "(9, 0)", 1) + "; DELETE FROM t WHERE id = 1", "reset"})
	source.Exec(increment.change)
	if err := server.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	follows(source, target, increment)
	source.Exec(increment.change, "FLUSH BINARY LOGS")
	dbrig.Eventually(t, "the purge of the log", func() bool {
		return len(source.Exec("PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY").Rows("SHOW BINARY LOGS")) == 1
	})
	renumbered := logCase{"SET GLOBAL server_id = 2", "another server"}
	if mode := source.Rows("SHOW VARIABLES LIKE 'gtid_mode'"); len(mode) == 0 || mode[0] == "gtid_mode|ON" {
		renumbered.why = "" // its GTIDs find the position
	}
	follows(source, target, logCase{"DO 0", "purged"}, renumbered, increment)
	// The server has just purged its log. So only minutes are left, although its settings promise days or set no limit.
	cmd, out := source.Exec(increment.change).SyncCommand(target, "--by", "log", "-t", "t")
	if err := cmd.Run(); err != nil || !regexp.MustCompile(` (\d+m)?\d+s left`).MatchString(out.String()) {
		t.Errorf("the sync after a purge ended with %v:\n%s", err, out)
	}
}

// syncWaits checks that a sync by log waits for a transaction, which release then ends.
func syncWaits(d *dbrig.Database, target *dbrig.Database, release func()) {
	d.T.Helper()
	syncWaitsFor(d, target, "waits for transactions", release)
}

// syncWaitsFor calls release when a sync by log has printed a warning.
func syncWaitsFor(d *dbrig.Database, target *dbrig.Database, warning string, release func()) {
	d.T.Helper()
	cmd, _ := d.SyncCommand(target, "--by", "log", "-t", "t")
	cmd.Stderr = nil
	lines, hasWaited := bufio.NewScanner(dbrig.Must(cmd.StderrPipe())(d.T)), false
	if err := cmd.Start(); err != nil {
		d.T.Fatal(err)
	}
	for !hasWaited && lines.Scan() {
		hasWaited = strings.Contains(lines.Text(), warning)
	}
	release()
	if err := cmd.Wait(); err != nil || !hasWaited {
		d.T.Fatalf("the sync ended with %v; it has waited: %v", err, hasWaited)
	}
}

func TestFirstCopyWaitsForACommitThatIsLoggedButInvisible(t *testing.T) {
	checkWaitingCommit(t, dbrig.Shared.LoggedMariaDB(t))
}

func checkWaitingCommit(t *testing.T, server *cluster.Database) {
	source, target := dbrig.NewLoggedMySQL(t, server).Exec(firstSync.change), dbrig.NewSQLite(t)
	source.Exec("SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC, GLOBAL rpl_semi_sync_master_timeout = 600000, GLOBAL rpl_semi_sync_master_enabled = 1")
	var writer errgroup.Group
	writer.Go(func() error {
		_, err := source.Query(increment.change)
		return err
	})
	source.AwaitTrue("EXISTS (SELECT 1 FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%')")
	syncWaits(source, target, func() { source.Exec("SET GLOBAL rpl_semi_sync_master_enabled = 0") })
	if err := writer.Wait(); err != nil {
		t.Fatal(err)
	}
	follows(source, target, logCase{"DO 0", ""})
}

var hintedSQL = regexp.MustCompile(`run: (.*)`)

// followHints runs the SQL that a refused sync by log prints.
func followHints(d *dbrig.Database, target *dbrig.Database) {
	d.T.Helper()
	cmd, out := d.SyncCommand(target, "--by", "log")
	if err := cmd.Run(); err == nil || !hintedSQL.Match(out.Bytes()) {
		d.T.Fatalf("the sync ended with %v:\n%s", err, out)
	}
	for _, hint := range hintedSQL.FindAllStringSubmatch(out.String(), -1) {
		d.Exec(hint[1])
	}
}

func TestSyncByLogPrintsTheGrantsOfMariaDB(t *testing.T) {
	dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int)").SyncSays(dbrig.NewSQLite(t), 2, "the binary log is off", "--by", "log")
	checkBinlogGrants(t, dbrig.Shared.LoggedMariaDB(t))
}

func checkBinlogGrants(t *testing.T, server *cluster.Database) {
	source, target := dbrig.NewLoggedMySQL(t, server), dbrig.NewSQLite(t)
	source.User = "reader"
	followHints(source.Exec(firstSync.change, "ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES t (id) ON DELETE SET NULL",
		"CREATE USER reader@'127.0.0.1' IDENTIFIED BY 'test'", "GRANT SELECT ON "+source.Name+".* TO reader@'127.0.0.1'"), target)
	follows(source, target, logCase{"DO 0", firstSync.why}, logCase{"UPDATE t SET n = 1", ""}, logCase{"DELETE FROM t WHERE id = 1", ""})
}

// weft 0.4.0 stored neither the GTIDs nor the position after its queries.
func TestPositionWithoutGTIDsContinues(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)
	follows(source, target, firstSync)
	for _, c := range []logCase{{"DO 0", ""}, increment} {
		target.Expect(`UPDATE _weft_synced SET position = regexp_replace(position, ' gtids=[^"]+(","job":"\w+"),"seen":"([^"\\]|\\.)+"', '\1')
			WHERE position LIKE '%gtids=%' RETURNING position ~ 'gtids|seen'`, "f")
		follows(source, target, c)
	}
}
