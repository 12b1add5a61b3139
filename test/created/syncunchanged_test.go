package created

import (
	"testing"
)

const withoutSlots = "\nattempts=0\n"

func TestUnchangedSmallTablesNeedNoSlot(t *testing.T) { eachSystem(t, checkUnchangedTables) }

func checkUnchangedTables(t *testing.T, newDatabase func(*testing.T) *database) {
	source := newDatabase(t).exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "CREATE INDEX by_n ON t (n)", "INSERT INTO t VALUES "+numbers(4),
		"CREATE TABLE blank (id int PRIMARY KEY, name varchar(9))")
	target := newDatabase(t)
	requireWork := func(want string) {
		t.Helper()
		source.syncSays(target, 0, want, "--with", "indexes")
		source.syncSays(target, 0, withoutSlots, "--with", "indexes", "-o", "properties")
		target.expect("SELECT id, n FROM t ORDER BY id", source.rows("SELECT id, n FROM t ORDER BY id")...)
	}
	requireWork("4 inserted")
	requireWork(noChanges + ", 4 unchanged")

	source.exec("UPDATE t SET n = 3 - n WHERE id < 3") // each column keeps its set of values
	requireWork("0 inserted, 2 updated, 0 deleted")
	target.exec("UPDATE t SET n = NULL WHERE id = 4")
	requireWork("0 inserted, 1 updated, 0 deleted")
	target.exec("INSERT INTO blank VALUES (1, '')")
	requireWork("0 inserted, 0 updated, 1 deleted")
	target.exec("DELETE FROM t WHERE id = 4")
	requireWork("1 inserted, 0 updated, 0 deleted")

	source.exec("ALTER TABLE t ADD added int")
	requireWork(noChanges)
	target.expect("SELECT count(*) FROM t WHERE added IS NULL", "4")

	before := target.catalogue()
	target.exec("DROP INDEX by_n" + map[string]string{"mysql": " ON t"}[target.plugin])
	requireWork(noChanges)
	same(t, "the catalogue", before, target.catalogue())
}

// The repeated row takes the place of the deleted one, so the numbers of rows agree.
func TestRepeatedKeyHidesNoDelete(t *testing.T) {
	eachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *database) {
		source := newDatabase(t).exec("CREATE TABLE t (id int, n int)", "INSERT INTO t VALUES "+numbers(3))
		target := newDatabase(t)
		source.syncSays(target, 0, "3 inserted", "--key", "id")
		source.exec("UPDATE t SET id = 2, n = 2 WHERE id = 3")
		source.syncSays(target, 1, "several rows of the source have the key", "--key", "id")
	})
}
