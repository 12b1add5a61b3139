package initialload

import (
	"bytes"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// The sums of the rows as addLargeTable has made them.
var firstRows = fmt.Sprintf("%[1]d|%[1]d|0", rows)

const changesOfRows = "SELECT count(*), count(DISTINCT id), sum(n - id) FROM t"

const (
	openTransactions    = "pg_stat_activity WHERE datname = current_database() AND state = 'idle in transaction'"
	endOpenTransactions = "SELECT pg_terminate_backend(pid, 60000) FROM " + openTransactions
	// The oldest transaction holds the snapshot, and the later ones have joined it.
	endLaterTransactions = endOpenTransactions + " AND xact_start > (SELECT min(xact_start) FROM " + openTransactions + ")"
)

const replaceColumn = "ALTER TABLE t ADD newer int; UPDATE t SET newer = n; ALTER TABLE t DROP n; ALTER TABLE t RENAME newer TO n"

func TestRowsThatMoveBetweenBlocksAreReadOnce(t *testing.T) {
	for _, flags := range [][]string{nil, {"--setting", "consistency=snapshot"}} {
		t.Run(fmt.Sprint(flags), func(t *testing.T) {
			l := newLoad(dbrig.NewPostgres(t))
			var reads int
			var mu sync.Mutex
			l.toSource.BeforeRequest(func(piece []byte) {
				if bytes.Contains(piece, []byte(readsBlocks)) {
					mu.Lock()
					defer mu.Unlock()
					reads++
					l.source.Exec("UPDATE t SET n = n + 1 WHERE id % 7 = 0")
				}
			})
			l.Says(0, "SUCCEEDED", l.copyArgs(flags...)...)
			l.target.Expect(changesOfRows, firstRows)
			mu.Lock()
			defer mu.Unlock()
			if reads < 2 {
				t.Errorf("the copy has read %d ranges of blocks", reads)
			}
		})
	}
}

func TestTableIsLoadedAgainWithoutItsSnapshot(t *testing.T) {
	for name, fault := range map[string]string{
		"its session ends":             endOpenTransactions,
		"the table is rewritten":       "VACUUM FULL t",
		"another table takes its name": "ALTER TABLE t RENAME TO old; ALTER TABLE next RENAME TO t",
		"a column is replaced":         replaceColumn,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoad(dbrig.NewPostgres(t))
			l.source.Exec("CREATE TABLE next AS SELECT * FROM t ORDER BY id DESC", "ALTER TABLE next ADD PRIMARY KEY (id)")
			var once sync.Once
			var joins atomic.Int64
			l.toSource.BeforeRequest(func(piece []byte) {
				if bytes.Contains(piece, []byte(joinsSnapshot)) && joins.Add(1) > 1 { // the plan has tried the snapshot of the run
					once.Do(func() { l.source.Exec("DELETE FROM t WHERE id % 3 = 0", fault) })
				}
			})
			l.Says(0, "the table is loaded again", l.copyArgs("--table", "t")...)
			l.source.Equals(l.target, sumOfRows)
			l.target.Expect(primaryKey, "t_pkey|PRIMARY KEY (id)")
			l.requireNoStaging("t")
		})
	}
}

func TestRangeOfBlocksIsRepeatedInItsSnapshot(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	reads := before(l.toSource, readsBlocks, func() {
		l.source.Exec("UPDATE t SET n = n + 1", endLaterTransactions)
	})
	ran := l.Start(l.copyArgs("-o", "json")...).Wait(t)
	ran.Want(t, 0)
	l.target.Expect(changesOfRows, firstRows)
	if got := ran.Result(t); reads.Load() <= int64(got.Splits) || got.RowsWritten != rows {
		t.Errorf("the copy has read %d ranges, and its summary has %+v", reads.Load(), got)
	}
}

func TestSecondLoadStaysInTheSnapshotOfTheRun(t *testing.T) {
	for _, tables := range [][]string{{"t"}, {"t", "u"}} {
		t.Run(fmt.Sprint(tables), func(t *testing.T) {
			l := newLoad(dbrig.NewPostgres(t))
			for _, name := range tables[1:] {
				addLargeTable(l.source, name)
			}
			before(l.toTarget, buildsKey, func() { l.source.Exec("UPDATE t SET n = 0") })
			l.Says(0, "the table is loaded again", l.copyArgs(append(l.addPaddedKeys(), "--setting", "errorLimit.record=2", "--setting", "consistency=snapshot")...)...)
			l.requireEachKeyOnce()
			l.requireNoStaging(tables...)
		})
	}
}

func TestTableWithAConditionIsReadInTheOrderOfItsKey(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	reads := before(l.toSource, readsBlocks, nil)
	l.Says(0, "SUCCEEDED", l.copyArgs("--where", "n > 0")...)
	l.source.Equals(l.target, sumOfRows)
	if reads.Load() > 0 {
		t.Error("the copy has read ranges of blocks")
	}
}

// In a snapshot of the run, a sync by a column plans its tables before they begin.
func TestFirstSyncByAColumnKeepsItsPlan(t *testing.T) {
	l := newLoad(dbrig.NewPostgres(t))
	args := []string{"sync", l.sourceURL, l.targetURL, "--by", "n", "--setting", "consistency=snapshot", "-v"}
	if out := l.Says(0, "SUCCEEDED", args...); strings.Contains(out, "loaded again") || strings.Contains(out, "older than a new position") {
		t.Errorf("the sync has lost its first plan:\n%s", out)
	}
	l.source.Equals(l.target, sumOfRows)
}
