package sync

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncContinuesRelease050InIceberg(t *testing.T) { continueInIceberg(t, syncrig.Release050) }
func TestSyncContinuesRelease060InIceberg(t *testing.T) { continueInIceberg(t, syncrig.Release060) }

// The table has a catalogue in the working folder, so the paths in its manifests stay valid.
func continueInIceberg(t *testing.T, release syncrig.Release) {
	const table = "iceberg://shop/t?warehouse=file://" + syncrig.WorkingFolder + "/lake"
	sync := []string{"sync", "sqlite:" + syncrig.WorkingFolder + "/source.db/t", table, "--by=id", "--look-back=1", "--compare-every=876000h",
		`--writer=properties={"weft.max-snapshots":"3","history.expire.min-snapshots-to-keep":"1","weft.expired-files-kept-ms":"0"}`}
	open := func() (*syncrig.StoredFolder, *dbrig.Database) {
		f := release.NewFolder(t, &dbrig.Program, "iceberg", "expired")
		return f, &dbrig.Database{T: t, Query: dbrig.QueryOf(t, "sqlite", f.Dir+"/source.db")}
	}
	if release.Records() {
		f, source := open()
		source.Exec(dbrig.NumberedTable)
		for id := 1; id <= 6; id++ {
			source.Exec("UPDATE t SET n = n + 1", fmt.Sprintf("INSERT INTO t VALUES (%d, 0)", id))
			f.RunOld(0, sync...)
		}
		f.Pack()
	}

	f, source := open()
	f.Unpack()
	lists := dbrig.Must(filepath.Glob(f.Dir + "/lake/shop/t/metadata/weft-expired-*.txt"))(t)
	if len(lists) != 1 {
		t.Fatalf("the lists of expired files are %q", lists)
	}
	expired := strings.Fields(string(dbrig.Must(os.ReadFile(lists[0]))(t)))
	expired = slices.DeleteFunc(expired, func(line string) bool { return strings.HasPrefix(line, "sequence=") })
	source.Exec("UPDATE t SET n = 9", "INSERT INTO t VALUES (7, 9)") // a sync from the position misses the older rows
	f.Run(sync...).Want(t, 0, "1 inserted, 2 updated, 0 deleted")
	for _, name := range append(expired, lists[0]) {
		_, below, _ := strings.Cut(name, "/lake/")
		if _, err := os.Stat(f.Dir + "/lake/" + below); err == nil {
			t.Errorf("%s has expired, but is still there", below)
		}
	}
	back := dbrig.NewSQLite(t)
	f.Run("copy", table, back.URL()+"/t").Want(t, 0)
	back.Expect("SELECT id, n FROM t ORDER BY id", "1|2", "2|2", "3|2", "4|2", "5|9", "6|9", "7|9")
}
