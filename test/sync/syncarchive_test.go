package sync

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func newOrders(t *testing.T) *dbrig.Database {
	return dbrig.NewSQLite(t).Exec("CREATE TABLE t (id int PRIMARY KEY, year int)", "INSERT INTO t VALUES (1, 2019), (2, 2019), (3, 2026)")
}

func TestSyncAcceptsAFilteredCopyOnlyWhileTheSourceHasItsRows(t *testing.T) {
	source, archive, part := newOrders(t), dbrig.NewSQLite(t), dbrig.NewSQLite(t)
	source.CopyTo(archive, 0, "--where", "year < 2020")
	source.CopyTo(part, 0, "--where", "year < 2020")
	source.SyncSays(part, 0, "1 inserted")
	source.Exec("DELETE FROM t WHERE year < 2020").SyncSays(archive, 1, "may be an archive")
	archive.Expect("SELECT count(*) FROM t", "2")
	source.SyncSays(part, 0, "2 deleted")
}

func TestSyncRefusesAnArchiveWhoseOldRowsHaveExpired(t *testing.T) {
	source, archive := newOrders(t), dbrig.NewSQLite(t)
	source.CopyTo(archive, 0)
	source.Exec("DELETE FROM t", "INSERT INTO t VALUES (4, 2027)").CopyTo(archive, 0, "--append")
	archive.Exec("DELETE FROM t WHERE year < 2020")
	source.Exec("DELETE FROM t").SyncSays(archive, 1, "may be an archive")
	source.SyncSays(archive, 0, "2 deleted", "--take-over", "--allow-mass-delete")
	source.SyncSays(archive, 0, dbrig.NoChanges)
}

func TestAnotherQueryIsAnotherSource(t *testing.T) {
	source, target := newOrders(t).Exec("CREATE TABLE other AS SELECT id + 5 AS id, year FROM t"), *dbrig.NewSQLite(t)
	target.Name += "/result"
	sync := func(query string, code int, want string) {
		t.Helper()
		source.SyncSays(&target, code, want, "--key=id", "--query", query)
	}
	sync("SELECT id, year FROM t WHERE year IN (2019)", 0, "2 inserted")
	sync("select id, year from t where year in (2025, 2026) -- the next night", 0, "2 deleted")
	sync("SELECT id, year FROM other", 1, "another source")
	sync("SELECT id, year, 1 AS added FROM t", 0, "2 inserted")
}
