package created

import (
	"os"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// weft 0.4.0 has written the run folder, with: weft copy sqlite:a.db/t sqlite:b.db/t --run-id old
func TestChecksumOfTheReleaseStillVerifies(t *testing.T) {
	user := dbrig.Job{T: t, Home: t.TempDir()}
	dbrig.Must(0, os.CopyFS(user.Home+"/.weft", os.DirFS("testdata/release-0.4.0")))(t)
	for _, name := range []string{"/a.db", "/b.db"} {
		d := &dbrig.Database{T: t, Query: dbrig.QueryOf(t, "sqlite", user.Home+name)}
		d.Exec("CREATE TABLE t (id integer PRIMARY KEY, j json)", "INSERT INTO t VALUES (1, '[1234567890123456789]')",
			"CREATE TABLE _weft_checkpoint (run, split, generation, attempt, sequence, manifest)")
	}
	cmd, out := user.Command("verify", "old")
	cmd.Dir = user.Home
	if err := cmd.Run(); err != nil {
		t.Errorf("weft verify ended with %v:\n%s", err, out)
	}
}
