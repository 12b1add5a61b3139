package cli

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/rowdigest"
	"github.com/weft-hadoop/weft/internal/support/weaker"
)

func TestLookBackLeavesWhatTheOwnerHasErased(t *testing.T) {
	j := newTimedTable(t)
	j.exec("INSERT INTO t VALUES (3, NULL), (5, '2020-01-01 10:00:00')")
	load := j.copyOf("keyed", "--incremental=dt", "--upsert")
	load().want(t, 0, " 4 read")
	j.exec("DELETE FROM keyed WHERE id IN (2, 3); INSERT INTO t VALUES (4, '2020-01-01 10:00:00'), (6, NULL)")
	load().want(t, 0, " 2 read")
	if err := os.RemoveAll(j.dir + "/.weft"); err != nil {
		t.Fatal(err)
	}
	load().want(t, 0, " 0 read")
	j.exec("ALTER TABLE keyed ADD note TEXT; ALTER TABLE t ADD note TEXT; INSERT INTO t (id) VALUES (7)")
	load().want(t, 0, " 1 read").times(t, 0, weaker.RewrittenRows.Message())
	j.wantLoaded("1 4 5 6 7")
	j.exec("UPDATE t SET note = 'changed' WHERE id = 3")
	load().want(t, 0, " 1 read")
	j.wantLoaded("1 3 4 5 6 7")
}

// The digests of a run count only once it has committed. Row 5 commits after the plan of the resumed run.
func TestLookBackOfAResumedRun(t *testing.T) {
	j := newTimedTable(t)
	j.exec("INSERT INTO t (id) VALUES (9)")
	load := j.copyOf("keyed", "--incremental=id", "--upsert")
	load().want(t, 0)
	j.exec("DELETE FROM keyed WHERE id = 2; INSERT INTO t VALUES (3, NULL), (4, 'no time')")
	load("--run-id=late").want(t, errcode.ExitErrorLimit)
	j.exec("INSERT INTO t (id) VALUES (5)")
	weft(t, nil, "resume", "late", "--error-limit=1", "--state-dir", j.dir+"/.weft").want(t, 0)
	load().want(t, 0, " 0 dirty")
	j.wantLoaded("1 3 5 9")
	load().want(t, 0, " 0 read")
}

// countTo begins a query whose table n has the numbers i from 1 on.
func countTo(last int) string {
	return fmt.Sprintf("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d) ", last)
}

// The ids are a million apart. Of the two late rows, only the second is among the last 1000. An upsert also finds
// the rows below its look-back.
func TestLookBackCoversRowsWithSparseIDs(t *testing.T) {
	for _, command := range [][]string{{"copy", "--incremental=id", "--upsert"}, {"sync", "--by=id"}} {
		j := newDailyJob(t, "", "")
		j.exec("CREATE TABLE t (id INTEGER PRIMARY KEY, dt DATETIME); " + countTo(1200) + "INSERT INTO t (id) SELECT i * 1000000 FROM n")
		load := func(more ...string) ran {
			args := append(command, "sqlite:"+j.dir+"/db/t", "sqlite:"+j.dir+"/target.db/t", "--state-dir", j.dir+"/.weft")
			return weft(t, nil, append(args, more...)...)
		}
		late := func() ran {
			return weft(t, nil, "copy", "sqlite:"+j.dir+"/target.db", "-", "--query", "SELECT 'late:' || coalesce(group_concat(id), '') || '.' AS ids FROM t WHERE id % 10 = 1")
		}
		load().want(t, 0)
		j.exec("INSERT INTO t (id) VALUES (100000001), (300000001)")
		load().want(t, 0)
		late().want(t, 0, map[string]string{"copy": "late:100000001,300000001.", "sync": "late:300000001."}[command[0]])
		j.exec("INSERT INTO t (id) VALUES (1100000001)")
		load(map[string]string{"copy": "--reader=lookBack=1000", "sync": "--look-back=1000"}[command[0]]).want(t, 0)
		late().want(t, 0, map[string]string{"copy": "late:100000001,300000001,1100000001.", "sync": "late:300000001."}[command[0]])
	}
}

func TestLookBackOverMoreRowsThanItRemembers(t *testing.T) {
	j := newTimedTable(t)
	j.exec(countTo(rowdigest.MaxDigests+1) + "INSERT INTO t (id) SELECT i + 10 FROM n")
	load := j.copyOf("keyed", "--incremental=dt", "--upsert")
	load().want(t, 0)
	quiet := load()
	quiet.want(t, 0, " 0 read")
	if strings.Contains(quiet.stdout+quiet.stderr, weaker.RewrittenRows.Message()) {
		t.Error("a run without rows has reported rewritten ones")
	}
	j.exec("DELETE FROM keyed WHERE id > 10; INSERT INTO t (id) VALUES (5)")
	load().want(t, 0, weaker.RewrittenRows.Message())
	j.exec("DELETE FROM keyed WHERE id > 10 AND (SELECT count(*) FROM keyed) < 20") // only the rows of one group may be back
	j.wantLoaded("1 2 5")
}

// newTableOfValues has the rows 1 to 3 with the value A. Its target rejects the value "bad".
func newTableOfValues(t *testing.T) *dailyJob {
	j := newDailyJob(t, "", "")
	j.exec(`CREATE TABLE t (id INTEGER PRIMARY KEY, dt DATETIME, v TEXT); ALTER TABLE keyed ADD v TEXT CHECK (v <> 'bad');
		INSERT INTO t (id, v) VALUES (1, 'A'), (2, 'A'), (3, 'A')`)
	return j
}

func TestLookBackAfterAFailedRunLeavesErasedRows(t *testing.T) {
	j := newTableOfValues(t)
	load := j.copyOf("keyed", "--incremental=id", "--upsert")
	load().want(t, 0)
	j.exec("DELETE FROM keyed WHERE id = 2; UPDATE t SET v = 'B' WHERE id = 1; INSERT INTO t (id, v) VALUES (4, 'bad')")
	load().want(t, errcode.ExitErrorLimit)
	j.exec("UPDATE t SET v = 'A'")
	load().want(t, 0, " 2 read")
	load().want(t, 0, " 0 read")
	load("--until=0", "--from=-5").want(t, 0)
	load().want(t, 0, " 0 read")
	j.exec("DELETE FROM t WHERE id = 2")
	j.wantSameRows("v")
	j.wantLoaded("1 3 4")
}

func TestLookBackBesideADroppedColumn(t *testing.T) {
	j := newTableOfValues(t)
	load := j.copyOf("keyed", "--incremental=id", "--upsert")
	load().want(t, 0)
	j.exec("DELETE FROM keyed WHERE id = 2; ALTER TABLE t DROP v; UPDATE t SET dt = '2020-01-01 10:00:00' WHERE id = 1")
	load().want(t, 0, " 1 read")
	j.exec("DELETE FROM t WHERE id = 2")
	j.wantSameRows()
	j.wantLoaded("1 3")
}

func TestLookBackDoubtsRowsThatChangeBeforeAResume(t *testing.T) {
	j := newTableOfValues(t)
	load := j.copyOf("keyed", "--incremental=id", "--upsert")
	j.exec("CREATE TRIGGER broken AFTER INSERT ON keyed BEGIN DELETE FROM missing; END")
	if load("--run-id=first").code == 0 {
		t.Fatal("the run has succeeded")
	}
	j.exec("DROP TRIGGER broken; UPDATE t SET v = 'B'")
	weft(t, nil, "resume", "first", "--state-dir", j.dir+"/.weft").want(t, 0)
	j.wantSameRows("v")
	j.exec("UPDATE t SET v = 'A'")
	load().want(t, 0)
	j.wantSameRows("v")
}

func TestLookBackFollowsTransforms(t *testing.T) {
	j := newTableOfValues(t)
	load := j.copyOf("keyed", "--incremental=id", "--upsert")
	load("--column=v=lower(v)").want(t, 0)
	j.exec("UPDATE t SET v = 'B' WHERE id = 1")
	load("--column=v=lower(v)").want(t, 0, " 1 read")
	load("--column=v=upper(v)").want(t, 0, " 3 read", weaker.RewrittenRows.Message())
	j.wantSameRows("v")
	j.exec("UPDATE t SET v = 'C' WHERE id = 2")
	if err := os.RemoveAll(j.dir + "/.weft"); err != nil {
		t.Fatal(err)
	}
	load("--column=v=upper(v)").want(t, 0, " 3 read") // the ledger has no digests of a hidden column
	j.wantSameRows("v")
}

func TestLookBackWhileAllTimesAreNull(t *testing.T) {
	j := newTableOfValues(t)
	load := j.copyOf("keyed", "--incremental=dt", "--upsert")
	load().want(t, 0, " 3 read")
	j.exec("DELETE FROM keyed WHERE id = 1; UPDATE t SET v = 'B' WHERE id = 2")
	load().want(t, 0, " 1 read")
	j.wantLoaded("2 3")
	j.exec("DELETE FROM keyed")
	load().want(t, 0, " 3 read")
	j.exec("UPDATE t SET dt = '2020-01-01 10:00:00' WHERE id = 2")
	load().want(t, 0, " 1 read")
	j.exec("UPDATE t SET dt = '2019-01-01 10:00:00' WHERE id = 3; DELETE FROM t WHERE id = 1")
	load().want(t, 0, " 1 read")
	load().want(t, 0, " 0 read")
	j.wantSameRows("v")
}

func TestAppendWarnsOnceWhileAllTimesAreNull(t *testing.T) {
	const warning = "leaves them out until they get a time"
	j := newTimedTable(t)
	j.exec("UPDATE t SET dt = NULL")
	load := j.copyOf("dst", "--incremental=dt")
	load().want(t, 0, warning)
	load().want(t, 0).times(t, 0, warning)
	j.exec("UPDATE t SET dt = '2020-01-01 10:00:00'")
	load().want(t, 0, " 2 read")
	j.wantLoaded("1 2")
}
