package sync

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSyncReplacesFiles(t *testing.T) {
	for _, name := range []string{"t", "t.csv", "t.parquet"} {
		source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(1200))
		folder := t.TempDir() + "/new/"
		weft := func(succeeds bool, text string, args ...string) string {
			t.Helper()
			return dbrig.Job{T: t, Home: t.TempDir()}.Weft(succeeds, args, text) // each has its own state folder
		}
		from, to := source.URL()+"/t", folder+name
		expect := func(rows string) {
			t.Helper()
			back := dbrig.NewSQLite(t)
			if said := weft(true, "", "copy", to, back.URL()+"/t"); strings.Contains(said, ".weft-") {
				t.Errorf("a reader sees the mark:\n%s", said)
			}
			back.Expect("SELECT COUNT(*) FROM t", rows)
		}
		expectReplaced := func(runs int) {
			t.Helper()
			inside, _ := filepath.Glob(folder + "*/.weft-*/replaced")
			beside, _ := filepath.Glob(folder + ".weft-*/replaced")
			if kept, _ := filepath.Glob(folder + "../.weft-replaced-new/*/replaced"); len(inside)+len(beside) > 0 || len(kept) != runs {
				t.Errorf("want the replaced files of %d runs outside of the folder: %q, %q, %q", runs, inside, beside, kept)
			}
		}
		weft(true, "the sync replaces all rows", "sync", from, to, "--dry-run")
		weft(true, "1200 inserted, 0 updated, 0 deleted", "sync", from, to)
		source.Exec("DELETE FROM t WHERE id > 500")
		weft(false, "would delete 700 of the 1200 rows", "sync", from, to)
		expect("1200")
		weft(true, "500 inserted, 0 updated, 1200 deleted", "sync", from, to, "--allow-mass-delete")
		expect("500")
		expectReplaced(0)

		to = folder + "other.csv"
		if err := os.WriteFile(to, []byte("id\n1\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		weft(true, "500 inserted", "sync", from, to, "--take-over")
		expect("500")
		expectReplaced(1)
	}
}
