package sync

import (
	"fmt"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// These runs of 0.6.0 were killed with their rows in a staging table of MariaDB or PostgreSQL.

// swappingPostgres names the data that were recorded on PostgreSQL 18. On 15.20 the release refills a table in place of a swap.
const swappingPostgres = "postgresql-18"

func namedDatabase(t *testing.T, system, name string) *dbrig.Database {
	switch {
	case system == "mariadb":
		return syncrig.NamedMariaDB(t, dbrig.Shared.MariaDB(t), name)
	case system == swappingPostgres && syncrig.Release060.Records():
		return syncrig.NamedPostgres(t, dbrig.Shared.NewestPostgres(t), name)
	}
	return syncrig.NamedPostgres(t, dbrig.Shared.Postgres(t), name)
}

// continueBehindSocket runs cases whose run folders name their target.
func continueBehindSocket(t *testing.T, system string, cases ...syncrig.StoredCase) {
	syncrig.Release060.Continue(t, &dbrig.Program, system, func(t *testing.T, dir string) syncrig.StoredTarget {
		d := namedDatabase(t, system, "released")
		stop := syncrig.Relay(dir, d)
		target := storedTarget(d, append([]string{syncrig.SocketURL(d, "/t")}, syncrig.SocketFlags("writer")...)...)
		target.Save = func() (records, rows string) {
			stop()
			return syncrig.SaveTables(d)
		}
		target.Restore = func(records, rows string) { syncrig.RestoreTables(d, records, rows) }
		return target
	}, cases...)
}

// The moments of a copy through a staging table. The rows are in the target at the last two.
var (
	copyInUnit        = syncrig.Moment{Name: "in-unit", Point: "copy.offer.unit.before"}
	copyCommitPlanned = syncrig.Moment{Name: "commit-planned", Point: "copy.rename.commit.after"}
	copySwapped       = syncrig.Moment{Name: "swapped", Point: "copy.create.data.before", Skip: 2} // before the note of the swap
	copyCommitDone    = syncrig.Moment{Name: "commit-done", Point: "copy.create.result.before"}
)

func TestReplaceContinuesRelease060OnServers(t *testing.T) {
	for _, system := range []string{"mariadb", "postgresql"} {
		t.Run(system, func(t *testing.T) {
			continueBehindSocket(t, system, syncrig.UnfinishedReplace(copyInUnit, copyCommitPlanned, copySwapped, copyCommitDone)...)
		})
	}
	t.Run(swappingPostgres, func(t *testing.T) {
		continueBehindSocket(t, swappingPostgres, syncrig.UnfinishedReplace(copySwapped)...)
	})
}

func TestSyncContinuesRelease060RunsOnServers(t *testing.T) {
	for _, system := range []string{"mariadb", "postgresql"} {
		t.Run(system, func(t *testing.T) {
			continueBehindSocket(t, system, syncrig.Unfinished(syncrig.InUnit, syncrig.CommitPlanned)...)
		})
	}
}

func TestInitialLoadContinuesRelease060(t *testing.T) {
	continueBehindSocket(t, "postgresql", append(syncrig.UnfinishedLaterKey(copyInUnit, copyCommitPlanned), syncrig.LaterKey)...)
}

// The plan of the killed sync has only the key range whose checksums differ. The rows of the other ranges must stay.
func TestSyncByChecksumsContinuesRelease060(t *testing.T) {
	const rows = 5000
	const changes = "UPDATE t SET n = 0 WHERE id = 7; DELETE FROM t WHERE id = 8"
	open := func(t *testing.T, at syncrig.Moment) (f *syncrig.StoredFolder, source, target *dbrig.Database) {
		f = syncrig.Release060.NewFolder(t, &dbrig.Program, "postgresql", "checksums-killed-"+at.Name)
		source = namedDatabase(t, "postgresql", "released_source").Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(rows), "ANALYZE t")
		return f, source, namedDatabase(t, "postgresql", "released")
	}
	sync := func(source, target *dbrig.Database) []string {
		locations := []string{"sync", syncrig.SocketURL(source, "/t"), syncrig.SocketURL(target, "/t"), withChecksums}
		return slices.Concat(locations, syncrig.SocketFlags("reader"), syncrig.SocketFlags("writer"))
	}
	for _, at := range []syncrig.Moment{syncrig.InUnit, syncrig.CommitPlanned} {
		if syncrig.Release060.Records() {
			t.Run("record "+at.Name, func(t *testing.T) {
				f, source, target := open(t, at)
				stop := syncrig.Relay(f.Dir, source)
				f.RunOld(0, sync(source, target)...)
				source.Exec(changes)
				f.KillOld(at, sync(source, target))
				stop()
				f.PackTables(target)
				f.Pack()
			})
		}
		t.Run(at.Name, func(t *testing.T) {
			f, source, target := open(t, at)
			source.Exec(changes)
			f.Unpack()
			f.UnpackTables(target)
			f.WantFormat(syncrig.KilledRun, 5)
			syncrig.Relay(f.Dir, source)
			f.Run("resume", syncrig.KilledRun, syncrig.StateFlag).Want(t, 0, fmt.Sprintf("0 inserted, 1 updated, 1 deleted, %d unchanged", rows-2))
			source.Equals(target, "SELECT * FROM t ORDER BY id")
			f.Run(sync(source, target)...).Want(t, 0, dbrig.NoChanges)
		})
	}
}
