package created

import (
	"strings"
	"testing"
)

const (
	onlyRecent = "promise    weaker"
	datedRows  = "INSERT INTO t VALUES (1, 1, '2020-01-01 00:00:00'), (2, 2, '2020-01-01 00:00:00'), (3, 3, '2020-01-02 12:00:00'), (4, 4, NULL)"
	datedTable = "CREATE TABLE t (id int PRIMARY KEY, n int, at timestamp NULL)"
)

func TestSyncByColumnReadsOnlyRecentRows(t *testing.T) {
	eachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *database) {
		source, target := newDatabase(t).exec(datedTable, datedRows, "CREATE TABLE plain (id int PRIMARY KEY)"), newDatabase(t).asOwner()
		source.syncSays(target, 0, "the source has no column at", "--by=at")
		source.exec("DELETE FROM t WHERE id = 1", "UPDATE t SET n = 0 WHERE id IN (2, 4)",
			"INSERT INTO t VALUES (5, 5, '2020-01-02 11:30:00'), (6, 6, '2020-01-03 00:00:00')")
		source.syncSays(target, 0, "only the recent rows by at", "--by=at", "--dry-run")
		source.syncSays(target, 0, "2 inserted, 1 updated, 0 deleted, 1 unchanged", "--by=at")
		target.expect("SELECT id, n FROM t ORDER BY id", "1|1", "2|2", "3|3", "4|0", "5|5", "6|6")
		source.syncSays(target, 0, noChanges+", 2 unchanged", "--by=t.at", "--compare-every=1h")
		source.syncSays(target, 0, "1 updated, 0 deleted", "--by=at", "--look-back=48h")
		source.syncSays(target, 0, "0 updated, 1 deleted", "--by=at", "--compare-every=1ms")
		source.syncSays(target, 0, "recent_tables=1", "--by=at", "-o", "properties")
		source.syncSays(target, 0, "has changed", "--by=at,t.id")
		source.syncSays(target, 0, noChanges+", 3 unchanged", "--by=t.id", "--look-back=2")
	})
}

func TestSyncByColumnComparesInDoubt(t *testing.T) {
	source, target := newPostgres(t).exec(strings.Replace(datedTable, "timestamp", "timestamptz", 1), datedRows), newPostgres(t)
	says := func(code int, want string, flags ...string) {
		t.Helper()
		source.syncSays(target, code, want, append(flags, "--by=at")...)
	}
	says(0, "the target is new")
	says(0, onlyRecent, "--setting", "consistency=snapshot")
	target.exec("TRUNCATE t")
	says(0, "the target is empty")
	target.exec("DROP TABLE t", "CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE CHECK (n < 99), at timestamptz)", "INSERT INTO t VALUES (9, 9, NULL)")
	says(0, "created again")
	says(0, "has changed", "--column", "n=nullif(n, 1)")
	says(0, onlyRecent, "--column", "n=nullif(n, 1)")
	says(0, "has changed", "--where", "id > 1")
	says(0, "1 inserted", "--where", "id > 0")
	source.syncSays(target, 0, "3 deleted", "--where", "id = 1")
	says(0, "has no position")
	source.exec("DELETE FROM t WHERE id = 3")
	says(0, "below the position")
	source.exec("UPDATE t SET id = 7 WHERE id = 1") // the old row keeps the unique value
	says(1, "that compares all rows")
	says(0, "has not succeeded")
	source.exec("INSERT INTO t VALUES (8, 99, NULL)")
	says(0, "1 dirty", "--setting", "errorLimit.record=1")
	source.exec("DELETE FROM t WHERE id = 8")
	says(0, "had dirty rows")
	source.exec("ALTER TABLE t ADD added int DEFAULT 5")
	says(0, "columns of the target change")
	target.expect("SELECT id, n, added FROM t ORDER BY id", "2|2|5", "4|4|5", "7|1|5")
	says(0, "a transform hides at", "--drop", "at", "--take-over")
	target.expect("SELECT position::json -> 'position' FROM _weft_synced", "NULL")
	source.exec("UPDATE t SET at = now() + interval '3 hours'")
	says(0, "in the future")
	says(2, "does not suit", "--look-back=5")
	source.syncSays(target, 2, "need a column", "--compare-every=1h")
	job{t: t, home: t.TempDir()}.weft(false, []string{"sync", newSQLite(t).exec(datedTable).url(), t.TempDir() + "/", "--by=at"}, "must read all")
}

// In SQLite, rows without parents cause only a warning.
func TestSyncByColumnRepairsForeignKeys(t *testing.T) {
	for _, target := range []*database{newPostgres(t), newMariaDB(t)} {
		source := newPostgres(t).exec("CREATE TABLE p (id int PRIMARY KEY, n int)", "INSERT INTO p VALUES "+numbers(4),
			datedTable, datedRows, "ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES p ON DELETE CASCADE")
		flags := []string{"--by=at", "--with=all"}
		source.syncSays(target, 0, "8 inserted", flags...)
		source.syncSays(target, 0, noChanges, flags...) // the new key may have altered the table
		source.exec("DELETE FROM p WHERE id = 1").syncSays(target, 0, "recent by at", flags...)
		target.expect("SELECT id FROM t ORDER BY id", "2", "3", "4")
	}
}
