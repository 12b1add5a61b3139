package sync

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const (
	onlyRecent = "promise    weaker"
	datedRows  = "INSERT INTO t VALUES (1, 1, '2020-01-01 00:00:00'), (2, 2, '2020-01-01 00:00:00'), (3, 3, '2020-01-02 12:00:00'), (4, 4, NULL)"
	datedTable = "CREATE TABLE t (id int PRIMARY KEY, n int, at timestamp NULL)"
)

func TestSyncByColumnReadsOnlyRecentRows(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target := newDatabase(t).Exec(datedTable, datedRows, "CREATE TABLE plain (id int PRIMARY KEY)"), newDatabase(t).AsOwner()
		source.SyncSays(target, 0, "the source has no column at", "--by=at")
		source.Exec("DELETE FROM t WHERE id = 1", "UPDATE t SET n = 0 WHERE id IN (2, 4)",
			"INSERT INTO t VALUES (5, 5, '2020-01-02 11:30:00'), (6, 6, '2020-01-03 00:00:00')")
		source.SyncSays(target, 0, "only the recent rows by at", "--by=at", "--dry-run")
		source.SyncSays(target, 0, "2 inserted, 1 updated, 0 deleted, 1 unchanged", "--by=at")
		target.Expect("SELECT id, n FROM t ORDER BY id", "1|1", "2|2", "3|3", "4|0", "5|5", "6|6")
		source.SyncSays(target, 0, dbrig.NoChanges+", 2 unchanged", "--by=t.at", "--compare-every=1h")
		source.SyncSays(target, 0, "1 updated, 0 deleted", "--by=at", "--look-back=48h")
		source.SyncSays(target, 0, "0 updated, 1 deleted", "--by=at", "--compare-every=1ms")
		source.SyncSays(target, 0, "recent_tables=1", "--by=at", "-o", "properties")
		source.SyncSays(target, 0, "has changed", "--by=at,t.id")
		source.SyncSays(target, 0, dbrig.NoChanges+", 3 unchanged", "--by=t.id", "--look-back=2")
	})
}

// The column has milliseconds since 1970. Row 3 commits 50 minutes late, and row 1 is older than the look-back.
func TestSyncByANumericTimeLooksBackOneHour(t *testing.T) {
	now := time.Now()
	insert := func(id int, age time.Duration) string {
		return fmt.Sprintf("INSERT INTO t VALUES (%d, %d)", id, now.Add(-age).UnixMilli())
	}
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, at bigint NOT NULL)", insert(1, 2*time.Hour), insert(2, 0))
		target := newDatabase(t).AsOwner()
		source.SyncSays(target, 0, "2 inserted", "--by=at")
		source.Exec(insert(3, 50*time.Minute))
		source.SyncSays(target, 0, "1 inserted, 0 updated, 0 deleted, 1 unchanged", "--by=at")
		target.Expect("SELECT id FROM t ORDER BY id", "1", "2", "3")
	})
}

func TestSyncByColumnComparesInDoubt(t *testing.T) {
	source, target := dbrig.NewPostgres(t).Exec(strings.Replace(datedTable, "timestamp", "timestamptz", 1), datedRows), dbrig.NewPostgres(t)
	says := func(code int, want string, flags ...string) {
		t.Helper()
		source.SyncSays(target, code, want, append(flags, "--by=at")...)
	}
	says(0, "the target is new")
	says(0, onlyRecent, "--setting", "consistency=snapshot")
	target.Exec("TRUNCATE t")
	says(0, "the target is empty")
	target.Exec("DROP TABLE t", "CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE CHECK (n < 99), at timestamptz)", "INSERT INTO t VALUES (9, 9, NULL)")
	says(0, "created again")
	says(0, "has changed", "--column", "n=nullif(n, 1)")
	says(0, onlyRecent, "--column", "n=nullif(n, 1)")
	says(0, "has changed", "--where", "id > 1")
	says(0, "1 inserted", "--where", "id > 0")
	source.SyncSays(target, 0, "3 deleted", "--where", "id = 1")
	says(0, "has no position")
	source.Exec("DELETE FROM t WHERE id = 3")
	says(0, "below the position")
	source.Exec("UPDATE t SET id = 7 WHERE id = 1") // the old row keeps the unique value
	says(1, "that compares all rows")
	says(0, "has not succeeded")
	source.Exec("INSERT INTO t VALUES (8, 99, NULL)")
	says(0, "1 dirty", "--setting", "errorLimit.record=1")
	source.Exec("DELETE FROM t WHERE id = 8")
	says(0, "had dirty rows")
	source.Exec("ALTER TABLE t ADD added int DEFAULT 5")
	says(0, "columns of the target change")
	target.Expect("SELECT id, n, added FROM t ORDER BY id", "2|2|5", "4|4|5", "7|1|5")
	says(0, "a transform hides at", "--drop", "at", "--take-over")
	target.Expect("SELECT position::json -> 'position' FROM _weft_synced", "NULL")
	source.Exec("UPDATE t SET at = now() + interval '3 hours'")
	says(0, "in the future")
	says(2, "does not suit", "--look-back=5")
	source.SyncSays(target, 2, "need a column", "--compare-every=1h")
	dbrig.Job{T: t, Home: t.TempDir()}.Weft(false, []string{"sync", dbrig.NewSQLite(t).Exec(datedTable).URL(), t.TempDir() + "/", "--by=at"}, "a column does not tell")
}

// In SQLite, rows without parents cause only a warning.
func TestSyncByColumnRepairsForeignKeys(t *testing.T) {
	for _, target := range []*dbrig.Database{dbrig.NewPostgres(t), dbrig.NewMariaDB(t)} {
		source := dbrig.NewPostgres(t).Exec("CREATE TABLE p (id int PRIMARY KEY, n int)", "INSERT INTO p VALUES "+dbrig.Numbers(4),
			datedTable, datedRows, "ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES p ON DELETE CASCADE")
		flags := []string{"--by=at", "--with=all"}
		source.SyncSays(target, 0, "8 inserted", flags...)
		source.SyncSays(target, 0, dbrig.NoChanges, flags...) // the new key may have altered the table
		source.Exec("DELETE FROM p WHERE id = 1").SyncSays(target, 0, "recent by at", flags...)
		target.Expect("SELECT id FROM t ORDER BY id", "2", "3", "4")
	}
}

// A sync by a column sees no deletes. So it cannot tell a new key Red from a key red that has changed its case.
func TestSyncByColumnKeepsKeysApartThatDifferInCase(t *testing.T) {
	const caseless = "CREATE TABLE t (k varchar(9) COLLATE utf8mb4_general_ci PRIMARY KEY, n bigint)"
	const rows = "SELECT k, n FROM t ORDER BY n"
	flags := []string{"--by", "n", "--look-back", "0", "--writer", "schemaChange=ignore"}
	begin := func(source *dbrig.Database, table string) (target *dbrig.Database) {
		target = dbrig.NewMariaDB(source.T).Exec(caseless)
		source.Exec(table, "INSERT INTO t VALUES ('red', 1), ('blue', 2)").SyncSays(target, 0, "2 inserted", flags...)
		return target
	}
	t.Run("the source tells them apart", func(t *testing.T) {
		source := dbrig.NewPostgres(t)
		target := begin(source, "CREATE TABLE t (k varchar(9) PRIMARY KEY, n bigint)")
		source.Exec("INSERT INTO t VALUES ('Red', 3)").SyncSays(target, 4, "only the target takes for equal", flags...)
		target.Expect(rows, "red|1", "blue|2")
		source.Exec("DELETE FROM t WHERE k = 'red'").SyncSays(target, 0, "1 inserted, 0 updated, 1 deleted", flags...)
		target.Expect(rows, "blue|2", "Red|3")
	})
	t.Run("the source has the same collation", func(t *testing.T) {
		source := dbrig.NewMariaDB(t)
		target := begin(source, caseless)
		source.Exec("UPDATE t SET k = 'Red', n = 3 WHERE n = 1").SyncSays(target, 0, "0 inserted, 1 updated", flags...)
		target.Expect(rows, "blue|2", "Red|3")
	})
}
