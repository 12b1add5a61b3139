package ledger

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// Each run has a new state folder, so the counts of the earlier ones come from the ledger.
func TestLateRowsOnAnyMachine(t *testing.T) {
	for name, newDatabase := range map[string]func(*testing.T) *dbrig.Database{"mariadb": dbrig.NewMariaDB, "postgresql": dbrig.NewPostgres} {
		t.Run(name, func(t *testing.T) {
			u := dbrig.NewUser(t, nil)
			source := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, changed timestamp NULL)", "INSERT INTO t VALUES (1, '2020-01-01 10:00:00')")
			target := dbrig.NewSQLite(t)
			load := func(mode string) []string {
				return []string{"copy", source.URL() + "/t", target.URL() + "/by_" + mode, "--incremental=changed", "--" + mode, "--state-dir=" + t.TempDir()}
			}
			u.Says(0, "", load("append")...)
			u.Says(0, "", load("upsert")...)
			source.Exec("INSERT INTO t VALUES (2, '2020-01-01 09:59:00')")
			u.Says(0, "rows of the look-back: 1", load("append")...)
			source.Exec("INSERT INTO t VALUES (3, NULL)")
			u.Says(0, " 0 read", load("append")...)
			target.Expect("SELECT id FROM by_append ORDER BY id", "1", "2")
			target.Exec("DELETE FROM by_upsert", "INSERT INTO by_upsert (id) VALUES (9)")
			u.Says(0, " 2 read", load("upsert")...)
			target.Expect("SELECT id FROM by_upsert ORDER BY id", "2", "3", "9")
			source.Exec("UPDATE t SET changed = '2020-01-01 10:00:00' WHERE id = 3") // row 1 has that time too
			u.Says(2, "has missed 1 row", load("append")...)
		})
	}
}

func TestZeroDateIsReadLikeANull(t *testing.T) {
	for _, column := range []string{"datetime NOT NULL", "datetime(3) NULL", "timestamp NULL", "date NULL"} {
		u, target := dbrig.NewUser(t, nil), dbrig.NewSQLite(t)
		source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, changed "+column+", KEY (changed))", "INSERT INTO t VALUES (1, '2020-01-01')")
		night := func() {
			u.Says(0, "", "copy", source.URL()+"/t", target.URL()+"/upserted", "--incremental=changed", "--upsert")
			u.Says(0, "", "sync", source.URL()+"/t", target.URL()+"/synced", "--by=changed")
		}
		night()
		source.Exec("SET STATEMENT sql_mode = '' FOR INSERT INTO t VALUES (2, '0000-00-00'), (3, '2020-01-02')")
		night()
		target.Expect("SELECT id FROM upserted ORDER BY id", "1", "2", "3")
		target.Expect("SELECT id FROM synced ORDER BY id", "1", "2", "3")
	}
}

// Row 1 leaves the first range while row 4 enters it, so its count stays the same. The owner has erased row 2.
func TestUpsertFindsALateRowBehindAnUpdate(t *testing.T) {
	for name, newDatabase := range map[string]func(*testing.T) *dbrig.Database{"mariadb": dbrig.NewMariaDB, "postgresql": dbrig.NewPostgres} {
		t.Run(name, func(t *testing.T) {
			u, target := dbrig.NewUser(t, nil), dbrig.NewSQLite(t)
			source := newDatabase(t).Exec("CREATE TABLE t (note text, id int PRIMARY KEY, changed timestamp NULL)",
				"INSERT INTO t VALUES ('a', 1, '2020-01-01'), ('a', 2, '2020-01-02'), ('a', 3, '2020-01-03')")
			load := []string{"copy", source.URL() + "/t", target.URL() + "/t", "--incremental=changed", "--upsert"}
			u.Says(0, "", load...)
			target.Exec("DELETE FROM t WHERE id = 2")
			source.Exec("UPDATE t SET changed = '2020-01-04' WHERE id = 1", "INSERT INTO t VALUES ('late', 4, '2020-01-02')")
			u.Says(0, "rows of the look-back: 1", load...)
			target.Expect("SELECT id FROM t ORDER BY id", "1", "3", "4")
		})
	}
}
