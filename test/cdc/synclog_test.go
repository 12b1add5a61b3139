package cdc

import (
	"bytes"
	"context"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// eachLoggedPair runs a test once for each kind of source and of target.
func eachLoggedPair(t *testing.T, test func(t *testing.T, source, target *dbrig.Database)) {
	inLoggedPairs(t, dbrig.SomePairs(dbrig.LoggedSystems), test)
}

func inLoggedPairs(t *testing.T, pairs []dbrig.Pair, test func(t *testing.T, source, target *dbrig.Database)) {
	for _, p := range pairs {
		t.Run(p.String(), func(t *testing.T) { test(t, dbrig.LoggedSystems[p.From](t), dbrig.Systems[p.To](t)) })
	}
}

func TestSyncByLogAppliesTheLastChangeOfEachKey(t *testing.T) {
	inLoggedPairs(t, dbrig.AllPairs(dbrig.LoggedSystems), checkLogSync)
}

func checkLogSync(t *testing.T, source, target *dbrig.Database) {
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE)", "INSERT INTO t VALUES "+dbrig.Numbers(6), "CREATE TABLE idle (id int PRIMARY KEY)",
		"CREATE TABLE child (id int NOT NULL, k varchar(9) NOT NULL, PRIMARY KEY (k, id), FOREIGN KEY (id) REFERENCES t (id))", "INSERT INTO child VALUES (1, 'a'), (6, 'b')")
	flags := dbrig.ByLog("--with", "all")
	source.SyncSays(target, 0, "8 inserted", flags...)
	source.Exec("DELETE FROM child WHERE id = 1", "DELETE FROM t WHERE id = 1", "UPDATE child SET k = 'B'", "UPDATE t SET id = 20 WHERE id = 2",
		"INSERT INTO t VALUES (7, 7), (8, 8)", "DELETE FROM t WHERE id = 7", "UPDATE t SET n = -n WHERE id IN (3, 4)", "UPDATE t SET n = n + 7 WHERE n < 0")
	source.SyncSays(target, 0, "3 inserted, 2 updated, 4 deleted", flags...)
	target.Expect("SELECT id, n FROM t ORDER BY id", "3|4", "4|3", "5|5", "6|6", "8|8", "20|2")
	target.Expect("SELECT id, k FROM child", "6|B")
	source.SyncSays(target, 0, "\nsplits=0\n", append(flags, "-o", "properties")...)
	source.Exec("INSERT INTO idle VALUES (1)").SyncSays(target, 0, "1 change, 2 idle tables", flags...)
	target.Expect("SELECT id FROM idle", "1")
}

func TestSyncByLogThatRunsAgainReadsANewWindow(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewSQLite(t)
	follows(source, target, firstSync)
	flags := dbrig.ByLog("-t", "t", "--state-dir", t.TempDir(), "--run-id", "night")
	source.SyncSays(target, 0, "SUCCEEDED", flags...)
	source.SyncSays(target, 0, "1 idle table", append(flags, "--again", "idle")...)
	source.Exec(increment.change).SyncSays(target, 0, "9 updated", append(flags, "--again", "changed")...)
}

func TestSyncByLogFollowsFiltersAndMasks(t *testing.T) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			source, target := newSource(t), dbrig.NewPostgres(t)
			source.Exec("CREATE TABLE t (mail varchar(9), id int PRIMARY KEY, n int)", "INSERT INTO t (id, n) VALUES "+dbrig.Numbers(1200))
			flags := dbrig.ByLog("--where", "n > 1", "--mask", "mail", "--deletes", "mark")
			source.SyncSays(target, 0, "1199 inserted", flags...)
			source.Exec("UPDATE t SET mail = 'ann', n = CASE id WHEN 2 THEN 0 ELSE 5 END").SyncSays(target, 0, "1 inserted, 1198 updated, 1 deleted", flags...)
			target.Expect("SELECT id, mail, deleted_at IS NULL FROM t WHERE id < 4 ORDER BY id", "1|xxx|t", "2|NULL|f", "3|xxx|t")
			source.Exec("DELETE FROM t WHERE id > 3").SyncSays(target, 2, "would delete 1197 of the 1199 rows", flags...)
			source.SyncSays(target, 0, "1197 deleted", append(flags, "--allow-mass-delete")...)
			source.SyncSays(target, 0, "may depend on the time", "--by", "log", "--where", "now() IS NOT NULL", "--deletes", "mark")
		})
	}
}

func TestSyncComparesWhatTheLogCannotShow(t *testing.T) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			source, target := newSource(t), dbrig.NewPostgres(t)
			source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(3)).SyncSays(target, 0, "the target is new", dbrig.ByLog()...)
			target.Exec("CREATE TABLE backup AS SELECT * FROM t", "CREATE TABLE positions AS SELECT * FROM _weft_synced")
			const rows = "SELECT * FROM t ORDER BY id"
			compares := func(why string) {
				t.Helper()
				cmd, out := source.SyncCommand(target, dbrig.ByLog()...)
				if err := cmd.Run(); err == nil || !strings.Contains(out.String(), "must be compared") {
					t.Fatalf("--on-gap fail ended with %v:\n%s", err, out)
				}
				source.SyncSays(target, 0, why, "--by", "log")
				dbrig.Same(t, why, source.Rows(rows), target.Rows(rows))
				source.Exec("UPDATE t SET n = n + 1").SyncSays(target, 0, " 0 inserted, 1 updated", dbrig.ByLog()...)
			}
			source.Exec("TRUNCATE t", "INSERT INTO t VALUES (9, 9)")
			compares("truncated")
			target.Exec("DELETE FROM t")
			compares("the target is empty")
			target.Exec("DELETE FROM t", "INSERT INTO t SELECT * FROM backup", "DELETE FROM _weft_synced", "INSERT INTO _weft_synced SELECT * FROM positions")
			compares("compared   t")
			source.Exec("ALTER TABLE t ADD added int DEFAULT 7")
			compares("compared   t")
		})
	}
}

func TestKilledSyncByLogNeedsNoComparison(t *testing.T) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			source, target := newSource(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(20)), dbrig.NewPostgres(t)
			flags := source.WithSlot(dbrig.ByLog("--with", "indexes"))
			source.SyncSays(target, 0, "20 inserted", flags...)
			const rows = "SELECT id, n FROM t ORDER BY id"
			for i, moment := range []string{"rows_written", "weft_update", "DROP TABLE", `ORDER BY "name" FOR UPDATE`} {
				isDue := func(request []byte) bool { return bytes.Contains(request, []byte(moment)) }
				change := func(id int) *dbrig.Database {
					return source.Exec(fmt.Sprintf("UPDATE t SET id = -id WHERE id = %d", id), "UPDATE t SET n = n + 1 WHERE id = 20")
				}
				if out, err := change(i+1).KillSync(target, isDue, flags...)(); err != nil {
					t.Fatalf("resume after a kill at %s: %v\n%s", moment, err, out)
				}
				dbrig.Same(t, "after a resume", source.Rows(rows), target.Rows(rows))
				resume := change(i+6).KillSync(target, isDue, flags...)
				change(i+11).SyncSays(target, 0, "SUCCEEDED", flags...)
				_, _ = resume() // it fails unless it had applied its changes
				dbrig.Same(t, "after an overtaken resume", source.Rows(rows), target.Rows(rows))
			}
		})
	}
}

// sumOfRows is what each transaction of TestRandomSyncsByLog notes about the table.
const sumOfRows = "(SELECT sum((id * 31 + n) % 1009) FROM t)"

// writeInterval paces keepWriting, each of whose transactions reads the whole table.
const writeInterval = 25 * time.Millisecond

// keepWriting commits and rolls back transactions until ctx ends.
func keepWriting(d *dbrig.Database, ctx context.Context, random *rand.Rand, ids *atomic.Int64) error {
	for ticks := time.Tick(writeInterval); ctx.Err() == nil; <-ticks {
		statements := []string{"BEGIN", "UPDATE note SET commits = commits + 1"}
		for range 1 + random.IntN(3) {
			fresh := ids.Add(1)
			old := random.Int64N(fresh)
			statements = append(statements, []string{
				fmt.Sprintf("INSERT INTO t (id, n) VALUES (%d, %d)", fresh, old),
				fmt.Sprintf("DELETE FROM t WHERE id = %d", old),
				fmt.Sprintf("UPDATE t SET id = %d WHERE id = %d", fresh, old),
				fmt.Sprintf("UPDATE t SET n = n + 1 WHERE id %% %d = 0", 1+random.IntN(3000)),
				fmt.Sprintf("SAVEPOINT s; DELETE FROM t WHERE id = %d; ROLLBACK TO SAVEPOINT s", old),
			}[random.IntN(5)])
		}
		end := []string{"ROLLBACK", "COMMIT"}[min(random.IntN(5), 1)]
		if _, err := d.Query(strings.Join(append(statements, "UPDATE note SET total = "+sumOfRows, end), "; ")); err != nil {
			return err
		}
	}
	return nil
}

// A sync by log leaves the target as the source was after one of its commits, and not before the sync began.
func TestRandomSyncsByLog(t *testing.T) { eachLoggedPair(t, checkRandomLogSyncs) }

func checkRandomLogSyncs(t *testing.T, source, target *dbrig.Database) {
	seed := testenv.Seed(t)
	random := rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(t.Name())))))
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(10_000),
		"CREATE TABLE note (id int PRIMARY KEY, commits int, total bigint)", "INSERT INTO note SELECT 1, 0, "+sumOfRows)
	ctx, stop := context.WithCancel(t.Context())
	var writers errgroup.Group
	defer writers.Wait()
	defer stop()
	var ids atomic.Int64
	ids.Store(10_000)
	for i := range uint64(2) {
		writers.Go(func() error { return keepWriting(source, ctx, rand.New(rand.NewPCG(seed, i)), &ids) })
	}
	flags := source.WithSlot([]string{"--by", "log", "--with", "indexes"})
	strict := append([]string{"--on-gap", "fail"}, flags...)
	source.SyncSays(target, 0, "SUCCEEDED", flags...)
	for night := range *dbrig.SyncNights {
		if random.IntN(4) == 0 {
			source.Exec(fmt.Sprintf("ALTER TABLE t ADD c%d int DEFAULT %[1]d", night)).SyncSays(target, 0, "compared   t", flags...)
		}
		source.Exec("BEGIN; UPDATE note SET commits = commits + 1; UPDATE t SET n = n + 1; UPDATE note SET total = " + sumOfRows + "; COMMIT")
		if due := random.Int64N(200); target.Plugin != "sqlite" {
			var requests atomic.Int64
			source.KillSync(target, func([]byte) bool { return requests.Add(1) > due }, strict...)
		}
		commits := source.Rows("SELECT commits FROM note")[0]
		source.SyncSays(target, 0, "SUCCEEDED", strict...)
		target.Expect("SELECT count(*) FROM note WHERE commits >= "+commits+" AND total = "+sumOfRows, "1")
	}
	stop()
	if err := writers.Wait(); err != nil {
		t.Fatal(err)
	}
	source.SyncSays(target, 0, "SUCCEEDED", strict...)
	const rows = "SELECT * FROM t ORDER BY id"
	if want, got := source.Rows(rows), target.Rows(rows); !slices.Equal(want, got) {
		dbrig.Same(t, "at the end", want, got)
	}
	source.SyncSays(target, 0, dbrig.NoChanges, strict...)
}
