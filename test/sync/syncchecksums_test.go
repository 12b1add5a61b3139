package sync

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const (
	withChecksums = "--reader=serverChecksums=always"
	usesChecksums = "reads only the key ranges that differ"
	summedRows    = "SELECT id, n, note FROM t ORDER BY id"
)

// fillSummed creates the table t with the ids from 1. Each row has about 200 bytes.
func fillSummed(d *dbrig.Database, rows int) *dbrig.Database {
	from, analyze := fmt.Sprintf("generate_series(1, %d) AS seq", rows), "ANALYZE t"
	if d.Plugin == "mysql" {
		from, analyze = fmt.Sprintf("seq_1_to_%d", rows), "ANALYZE TABLE t"
	}
	return d.Exec("CREATE TABLE t (id int PRIMARY KEY, n int, note varchar(200), price decimal(9,2), made date)",
		"INSERT INTO t SELECT seq, seq, REPEAT(MD5(CONCAT(seq)), 6), seq / 4, '2024-02-29' FROM "+from, analyze)
}

// syncSays runs a sync with its log, and checks its exit code and some texts that it prints.
func syncSays(source, target *dbrig.Database, flags []string, code int, texts ...string) string {
	target.T.Helper()
	cmd, out := source.SyncCommand(target, append([]string{"-v"}, flags...)...)
	err := cmd.Run()
	if cmd.ProcessState.ExitCode() != code || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(out.String(), text) }) {
		target.T.Fatalf("weft sync %q ended with %v, want %d and %q:\n%s", flags, err, code, texts, out)
	}
	return out.String()
}

func TestSyncOverASlowLinkMovesOnlyTheRangesThatDiffer(t *testing.T) {
	for _, systems := range [][2]string{{"mariadb", "postgresql"}, {"postgresql", "mariadb"}} {
		t.Run(systems[0], func(t *testing.T) {
			source, fromSource := dbrig.BehindProxy(fillSummed(dbrig.Systems[systems[0]](t), 50_000))
			target, fromTarget := dbrig.BehindProxy(dbrig.Systems[systems[1]](t))
			source.SyncSays(target, 0, "50000 inserted")
			source.Exec("UPDATE t SET n = -n WHERE id IN (1, 20000)", "DELETE FROM t WHERE id IN (2048, 50000)", "INSERT INTO t (id) VALUES (0), (60000)")
			target.Exec("UPDATE t SET note = UPPER(note) WHERE id = 30000", "DELETE FROM t WHERE id = 40000", "INSERT INTO t (id) VALUES (-5)")

			const mostBytes = 2_500_000 // a quarter of the table; the measurement takes most of that
			fromSource.LimitRate(1 << 20)
			fromSource.CutAfter(mostBytes)
			fromTarget.CutAfter(mostBytes)
			syncSays(source, target, nil, 0, usesChecksums, "50000 read", "3 inserted, 3 updated, 3 deleted, 49994 unchanged")
			source.Equals(target, summedRows)

			fromSource.CutAfter(100_000)
			fromTarget.CutAfter(200_000)
			syncSays(source, target, []string{withChecksums, "--fail-on-empty"}, 0, dbrig.NoChanges+", 50000 unchanged")
			if cuts := fromSource.Cuts() + fromTarget.Cuts(); cuts > 0 {
				t.Errorf("the servers have sent too many bytes %d times", cuts)
			}
		})
	}
}

func TestChecksumsKeepTheRulesOfDeletes(t *testing.T) {
	source := fillSummed(dbrig.NewPostgres(t), 6000)
	marked, kept, target := dbrig.NewMariaDB(t), dbrig.NewMariaDB(t), dbrig.NewMariaDB(t)
	mark, keep, apply := []string{withChecksums, "--deletes=mark"}, []string{withChecksums, "--deletes=keep"}, []string{withChecksums}
	syncSays(source, marked, mark, 0, "6000 inserted")
	syncSays(source, kept, keep, 0, "6000 inserted")
	syncSays(source, target, apply, 0, "6000 inserted")

	// The ranges that differ lose nearly all their rows, but the table does not.
	source.Exec("CREATE SCHEMA away", "CREATE TABLE away.t AS SELECT * FROM t WHERE id = 100", "DELETE FROM t WHERE id <= 1500")
	syncSays(source, target, apply, 0, usesChecksums, "0 updated, 1500 deleted, 4500 unchanged")
	syncSays(source, kept, keep, 0, usesChecksums, dbrig.NoChanges+", 4500 unchanged")
	syncSays(source, marked, mark, 0, usesChecksums, "0 updated, 1500 deleted, 4500 unchanged")
	kept.Expect("SELECT COUNT(*) FROM t", "6000")

	source.Exec("INSERT INTO t SELECT * FROM away.t")
	syncSays(source, marked, mark, 0, usesChecksums, "1 inserted, 0 updated, 0 deleted, 4500 unchanged")
	marked.Expect("SELECT COUNT(*), COUNT(deleted_at) FROM t", "6000|1499")

	syncSays(source, target, append(apply, "--where=id > 5000"), 2, "would delete 3500 of the 4500 rows")
	target.Expect("SELECT COUNT(*) FROM t", "4500")
}

func TestChecksumsKeepTheOldVersionOfADirtyRow(t *testing.T) {
	source, target := fillSummed(dbrig.NewMariaDB(t), 6000), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "6000 inserted")
	source.Exec("UPDATE t SET n = -1, note = CHAR(0) WHERE id = 10", "DELETE FROM t WHERE id = 11")
	// The percentage is that of the table, and not that of the rows near the change.
	syncSays(source, target, []string{withChecksums, "--setting=errorLimit.percentage=0.1"}, 0, usesChecksums, "1 dirty", "0 updated, 1 deleted")
	target.Expect("SELECT id, n FROM t WHERE id IN (10, 11)", "10|10")
}

func TestRecordOfASyncWithChecksumsDescribesTheWholeTable(t *testing.T) {
	source, backup, target := fillSummed(dbrig.NewPostgres(t), 6000), fillSummed(dbrig.NewPostgres(t), 6000), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "6000 inserted")
	source.Exec("UPDATE t SET n = 0 WHERE id BETWEEN 5000 AND 5300")
	syncSays(source, target, []string{withChecksums}, 0, usesChecksums, "301 updated")
	target.Expect("SELECT position::json->>'rows' FROM _weft_synced", "6000")

	stranger := fillSummed(dbrig.NewPostgres(t), 6000).Exec("UPDATE t SET n = 0")
	if out, _ := stranger.SyncCommand(target, withChecksums); out.Run() == nil {
		t.Fatal("another source has changed the table")
	}
	syncSays(backup, target, []string{withChecksums}, 0, usesChecksums, "301 updated")
}

func TestSyncReadsAllRowsWhereChecksumsProveNothing(t *testing.T) {
	source, target := fillSummed(dbrig.NewPostgres(t), 3000), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "3000 inserted")
	for _, c := range []struct{ flag, want string }{
		{"--writer=preSql=UPDATE t SET n = 0 WHERE id = 7", "1 updated"},
		{"--column=n=n + 1", "3000 updated"},
		{"--slots=1", "3000 updated"}, // most rows differ
	} {
		if out := syncSays(source, target, []string{withChecksums, c.flag}, 0, c.want); strings.Contains(out, usesChecksums) {
			t.Errorf("%s uses checksums", c.flag)
		}
	}
	file := dbrig.NewSQLite(t)
	source.SyncSays(file, 0, "3000 inserted")
	syncSays(source, file, []string{withChecksums}, 0, "neither MySQL", "3000 unchanged")
}

// A row changes in a range that was found equal, before the ranges that differ are read.
func TestChecksumsKeepTheForeignKeysOfABusySource(t *testing.T) {
	direct := fillSummed(dbrig.NewPostgres(t), 3000).Exec("CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES t)", "INSERT INTO child VALUES "+dbrig.Numbers(3000))
	source, link := dbrig.BehindProxy(direct)
	target, flags := dbrig.NewPostgres(t), []string{withChecksums, "--with=all", "--reader=tls.mode=off"}
	syncSays(source, target, flags, 0, "6000 inserted")
	source.Exec("UPDATE child SET parent = 1 WHERE id = 5")
	var isParentPlanned, hasChanged atomic.Bool
	link.BeforeRequest(func(piece []byte) {
		isRead := bytes.Contains(piece, []byte("COPY"))
		if isRead && bytes.Contains(piece, []byte(`"note"`)) { // its sample
			isParentPlanned.Store(true)
		}
		if isRead && isParentPlanned.Load() && !hasChanged.Swap(true) {
			if _, err := direct.Query("INSERT INTO t (id) VALUES (9000); UPDATE child SET parent = 9000 WHERE id = 5"); err != nil {
				t.Error(err)
			}
		}
	})
	syncSays(source, target, append(flags, "--slots=1", "--setting=consistency=split"), 0, usesChecksums) // the tables share no snapshot
	target.Expect("SELECT parent FROM child WHERE id = 5", "9000")
	source.Equals(target, summedRows)
}

func TestKilledSyncWithChecksumsIsResumed(t *testing.T) {
	source, target := fillSummed(dbrig.NewMariaDB(t), 6000), dbrig.NewPostgres(t)
	source.SyncSays(target, 0, "6000 inserted", "--with=indexes")
	for n, request := range []string{"FROM STDIN", `"t" WHERE ("id" IN`} {
		source.Exec(fmt.Sprintf("UPDATE t SET n = -n WHERE id = %d", 100+n), fmt.Sprintf("DELETE FROM t WHERE id = %d", 5000+n))
		var hasSummed atomic.Bool
		resume := source.KillSync(target, func(piece []byte) bool {
			if bytes.Contains(piece, []byte("sha256")) {
				hasSummed.Store(true)
			}
			return hasSummed.Load() && bytes.Contains(piece, []byte(request))
		}, withChecksums)
		if resume == nil {
			t.Fatalf("the sync has not sent %s after checksums", request)
		}
		want := fmt.Sprintf("0 inserted, 1 updated, 1 deleted, %d unchanged", 5998-n)
		if out, err := resume(); err != nil || !strings.Contains(out, want) {
			t.Fatalf("after a kill at %s: %v\n%s", request, err, out)
		}
		source.Equals(target, summedRows)
	}
}
