package sync

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestKilledSyncResumesUnlessALaterOneHasRun(t *testing.T) {
	for _, newTarget := range []func(*testing.T) *dbrig.Database{dbrig.NewMariaDB, dbrig.NewPostgres} {
		source, target := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(20)), newTarget(t)
		source.SyncSays(target, 0, "20 inserted")
		const rows = "SELECT id, n FROM t ORDER BY id"
		change := []string{"DELETE FROM t WHERE id = (SELECT min(id) FROM t)", "UPDATE t SET n = n + 1 WHERE id = 20", "INSERT INTO t SELECT max(id) + 1, 0 FROM t"}
		for _, moment := range []string{"rows_written", "weft_update", "DROP TABLE"} {
			isDue := func(request []byte) bool { return bytes.Contains(request, []byte(moment)) }
			resume := source.Exec(change...).KillSync(target, isDue)
			if out, err := resume(); err != nil || !strings.Contains(out, "1 inserted, 1 updated, 1 deleted") {
				t.Fatalf("resume after a kill at %s: %v\n%s", moment, err, out)
			}
			dbrig.Same(t, "after a resume", source.Rows(rows), target.Rows(rows))

			resume = source.Exec(change...).KillSync(target, isDue)
			source.Exec(change...).SyncSays(target, 0, "SUCCEEDED")
			if out, err := resume(); err == nil && moment != "DROP TABLE" { // then it had applied its changes
				t.Errorf("a run that was killed at %s and overtaken succeeds:\n%s", moment, out)
			}
			dbrig.Same(t, "after an overtaken resume", source.Rows(rows), target.Rows(rows))
		}
	}
}

// changeAtRandom edits the tables of TestRandomSyncs.
func changeAtRandom(d *dbrig.Database, random *rand.Rand) {
	for range 4 {
		some, n := fmt.Sprintf(" WHERE id %% %d = %d", 20+random.IntN(200), random.IntN(20)), random.IntN(1_000_000)
		table := []string{"by_number", "by_text", "keyless"}[random.IntN(3)]
		switch random.IntN(4) {
		case 0:
			d.Exec("DELETE FROM " + table + some)
		case 1:
			d.Exec(fmt.Sprintf("UPDATE %s SET n = CASE WHEN n IS NULL THEN %d END%s", table, n, some))
		case 2:
			d.Exec(fmt.Sprintf("INSERT INTO %s (id, k) VALUES (%d, 'Z%[2]d'), (-%[2]d, '_é%[2]d')", table, 10_000+n))
		case 3: // neighbours swap their unique values
			low := 2 * random.IntN(2000)
			d.Exec(fmt.Sprintf("UPDATE by_number SET u = -1 - u WHERE u IN (%d, %d)", low, low+1), fmt.Sprintf("UPDATE by_number SET u = u + %d WHERE u < 0", 2*low+2))
		}
	}
}

// Each night changes the source, and may change its schema, edit or restore the target, and kill a sync. No sync has the
// state folder of another.
func TestRandomSyncs(t *testing.T) {
	inPairs(t, dbrig.SomePairs(dbrig.Systems), func(t *testing.T, _ string, source *dbrig.Database, newTarget func(*testing.T) *dbrig.Database) {
		target := newTarget(t)
		syncAtRandom(t, source, target, func(random *rand.Rand) {
			if due := random.Int64N(300); target.Plugin != "sqlite" {
				var requests atomic.Int64
				source.KillSync(target, func([]byte) bool { return requests.Add(1) > due })
			}
		}, func(want string, flags ...string) { source.SyncSays(target, 0, want, flags...) })
	})
}

// syncAtRandom runs the nights. disturb runs a sync with a kill, and syncSays one that must succeed.
func syncAtRandom(t *testing.T, source, target *dbrig.Database, disturb func(*rand.Rand), syncSays func(want string, flags ...string)) {
	seed := testenv.Seed(t)
	random := rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(t.Name())))))
	rows := make([]string, 5000) // more than a batch
	for i := range rows {
		rows[i] = fmt.Sprintf("(%d, '%c%[1]d', %[1]d, %[1]d)", i, []rune("aB_éZ-")[random.IntN(6)])
	}
	const columns = " (id int NOT NULL, k varchar(20) NOT NULL, n int, u int"
	source.Exec("CREATE TABLE by_number"+columns+", PRIMARY KEY (id), UNIQUE (u))", "CREATE TABLE by_text"+columns+", PRIMARY KEY (k, id))",
		"CREATE TABLE keyless"+columns+")", "INSERT INTO by_number VALUES "+strings.Join(rows, ", "),
		"INSERT INTO by_text SELECT * FROM by_number", "INSERT INTO keyless SELECT * FROM by_number WHERE id < 50")
	for night := range *dbrig.SyncNights {
		changeAtRandom(source, random)
		if random.IntN(3) == 0 {
			source.Exec(fmt.Sprintf("ALTER TABLE by_text ADD c%d int", night), fmt.Sprintf("UPDATE by_text SET c%d = id WHERE id < 9", night))
		}
		if night > 0 && random.IntN(3) == 0 {
			target.Exec("DROP TABLE by_number", "CREATE TABLE by_number"+strings.ReplaceAll(columns, "int", "bigint")+", PRIMARY KEY (id), UNIQUE (u))",
				"INSERT INTO by_number SELECT * FROM first_night")
		} else if night > 0 {
			changeAtRandom(target, random)
		}
		disturb(random)
		syncSays("SUCCEEDED", "--with", "indexes")
		for _, table := range []string{"by_number", "by_text", "keyless"} {
			query := "SELECT * FROM " + table + " ORDER BY id"
			if want, got := source.Rows(query), target.Rows(query); !slices.Equal(want, got) {
				dbrig.Same(t, fmt.Sprintf("%s in night %d", table, night), want, got)
			}
		}
		syncSays(dbrig.NoChanges, "--exclude", "keyless", "--with", "indexes")
		if night == 0 {
			target.Exec("CREATE TABLE first_night AS SELECT * FROM by_number")
		}
	}
}
