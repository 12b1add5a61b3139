package initialload

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// The requests of the commit. The swap is one transaction, so a kill at its first rename takes it back.
const (
	swaps         = "RENAME TO"
	dropsReplaced = "DROP TABLE IF EXISTS"
)

const stagingTables = `SELECT tablename FROM pg_tables WHERE tablename LIKE '\_weft\_%\_new\_t'`

// killBefore kills the run "first" when it sends a request to the target.
func (l load) killBefore(request string, flags ...string) {
	started := make(chan *rig.Running, 1)
	sent := before(l.toTarget, request, func() { (<-started).Kill(l.T) })
	running := l.Start(l.copyArgs(flags...)...)
	started <- running
	running.Wait(l.T)
	requireSome(l.T, sent, request)
}

func (l load) clean() {
	l.T.Helper()
	l.Says(0, "removed", "clean", "--state-dir", filepath.Join(l.Home, ".weft"), "-D", "clean.runs=1ms", "--yes")
}

func TestFailedCopyIsRemovedWithoutTheTableOfTheUser(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	l.target.Exec("CREATE TABLE t (id bigint PRIMARY KEY, n int CHECK (n < 0))", "INSERT INTO t VALUES (0, -1)")
	const tableAndRows = "SELECT tableoid, * FROM t"
	mine := l.target.Rows(tableAndRows)
	l.Says(3, "FAILED", l.copyArgs("--append", "--where", "id < 10")...)
	l.Says(3, "from scratch", "resume", "first", "--from-scratch")
	l.target.Expect(tableAndRows, mine...)
	l.clean()
	l.target.Expect(tableAndRows, mine...)
}

func TestFailedLoadLosesOnlyItsStagingTable(t *testing.T) {
	fail := func(t *testing.T) load {
		l := newLoad(dbrig.NewPostgres(t))
		l.source.Exec("UPDATE t SET n = 1 WHERE id > 5", "UPDATE t SET n = 40000 WHERE id = 7", "ANALYZE t")
		l.Says(3, "FAILED", l.copyArgs("--append", "--type", "n=smallint")...)
		if len(l.target.Rows(stagingTables)) != 1 {
			t.Fatal("the run has left no staging table")
		}
		l.target.Exec("INSERT INTO t VALUES (0, 5)")
		return l
	}
	t.Run("weft clean", func(t *testing.T) {
		l := fail(t)
		l.clean()
		l.requireNoStaging("t")
		l.target.Expect("TABLE t", "0|5")
	})
	t.Run("from scratch", func(t *testing.T) {
		l := fail(t)
		l.source.Exec("UPDATE t SET n = 1 WHERE id = 7")
		l.Says(0, "SUCCEEDED", "resume", "first", "--from-scratch")
		l.requireNoStaging("t")
		l.source.Equals(l.target, sumOfRows+" WHERE id > 0")
		l.target.Expect("SELECT n FROM t WHERE id = 0", "5")
	})
}

func TestForeignRowsStayAfterTheLoadIsGivenUp(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	before(l.toTarget, buildsKey, func() { l.target.Exec("INSERT INTO t VALUES (0, 5), (5, 0)") })
	const flags = "--upsert --give-up first"
	l.Says(1, "start a run with a new id and "+flags+"\n", l.copyArgs()...)
	l.Says(0, "SUCCEEDED", append([]string{"copy", l.sourceURL, l.targetURL}, strings.Fields(flags)...)...)
	l.source.Equals(l.target, sumOfRows+" WHERE id > 0")
	l.target.Expect("SELECT n FROM t WHERE id = 0", "5")
	l.requireNoStaging("t")
}

func TestRunThatWasGivenUpInItsCommitDoesNotSucceed(t *testing.T) {
	for mode, refusal := range map[string]string{"--append": "a later run has given this one up", "--replace": "has replaced the target since"} {
		t.Run(mode, func(t *testing.T) {
			l := newLoad(dbrig.NewPostgres(t))
			l.killBefore(swaps, mode)
			l.Says(0, "SUCCEEDED", "copy", l.sourceURL, l.targetURL, mode, "--where", "id = 1", "--give-up", "first")
			l.Says(1, refusal, "resume", "first")
			l.target.Expect("TABLE t", "1|1")
		})
	}
}

func TestLoadWithoutItsStagingTableDoesNotSucceed(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	l.killBefore(swaps)
	l.target.Exec("DROP TABLE " + l.target.Rows(stagingTables)[0])
	l.Says(1, "start a run with a new id and --give-up first", "resume", "first")
	l.Says(0, "SUCCEEDED", "copy", l.sourceURL, l.targetURL, "--give-up", "first")
	l.source.Equals(l.target, sumOfRows)
}

func TestLoadCreatesItsDroppedTableAgain(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	l.killBefore(swaps)
	l.target.Exec("DROP TABLE t")
	l.Says(0, "SUCCEEDED", l.copyArgs()...)
	l.source.Equals(l.target, sumOfRows, primaryKey)
	l.requireNoStaging("t")
}

func TestTableOfAnUnfinishedCommitStillFollowsItsSource(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	l.killBefore(dropsReplaced)
	l.source.Exec("ALTER TABLE t ADD later int DEFAULT 1")
	l.Says(0, "SUCCEEDED", "copy", l.sourceURL, l.targetURL, "--upsert", "--give-up", "first")
	l.target.Expect("SELECT sum(later) FROM t", fmt.Sprint(rows))
	l.requireNoStaging("t")
}
