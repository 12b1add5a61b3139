package sync

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const withoutSlots = "\nattempts=0\n"

func TestUnchangedSmallTablesNeedNoSlot(t *testing.T) { dbrig.EachSystem(t, checkUnchangedTables) }

func checkUnchangedTables(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
	source := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "CREATE INDEX by_n ON t (n)", "INSERT INTO t VALUES "+dbrig.Numbers(4),
		"CREATE TABLE blank (id int PRIMARY KEY, name varchar(9))")
	target := newDatabase(t)
	requireWork := func(want string) {
		t.Helper()
		source.SyncSays(target, 0, want, "--with", "indexes")
		source.SyncSays(target, 0, withoutSlots, "--with", "indexes", "-o", "properties")
		target.Expect("SELECT id, n FROM t ORDER BY id", source.Rows("SELECT id, n FROM t ORDER BY id")...)
	}
	requireWork("4 inserted")
	requireWork(dbrig.NoChanges + ", 4 unchanged")

	source.Exec("UPDATE t SET n = 3 - n WHERE id < 3") // each column keeps its set of values
	requireWork("0 inserted, 2 updated, 0 deleted")
	target.Exec("UPDATE t SET n = NULL WHERE id = 4")
	requireWork("0 inserted, 1 updated, 0 deleted")
	target.Exec("INSERT INTO blank VALUES (1, '')")
	source.SyncSays(target, 2, "would delete 1 of the 1 rows of table blank", "--with", "indexes")
	source.SyncSays(target, 0, "0 inserted, 0 updated, 1 deleted", "--with", "indexes", "--allow-mass-delete")
	requireWork(dbrig.NoChanges)
	target.Exec("DELETE FROM t WHERE id = 4")
	requireWork("1 inserted, 0 updated, 0 deleted")

	source.Exec("ALTER TABLE t ADD added int")
	requireWork(dbrig.NoChanges)
	target.Expect("SELECT count(*) FROM t WHERE added IS NULL", "4")

	before := target.Catalogue()
	target.Exec("DROP INDEX by_n" + map[string]string{"mysql": " ON t"}[target.Plugin])
	requireWork(dbrig.NoChanges)
	dbrig.Same(t, "the catalogue", before, target.Catalogue())
}

// The repeated row takes the place of the deleted one, so the numbers of rows agree.
func TestRepeatedKeyHidesNoDelete(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := newDatabase(t).Exec("CREATE TABLE t (id int, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(3))
		target := newDatabase(t)
		source.SyncSays(target, 0, "3 inserted", "--key", "id")
		source.Exec("UPDATE t SET id = 2, n = 2 WHERE id = 3")
		source.SyncSays(target, 1, "several rows of the source have the key", "--key", "id")
	})
}
