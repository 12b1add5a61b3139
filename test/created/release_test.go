package created

import (
	"os"
	"testing"
)

// weft 0.4.0 has written the run folder, with: weft copy sqlite:a.db/t sqlite:b.db/t --run-id old
func TestChecksumOfTheReleaseStillVerifies(t *testing.T) {
	user := job{t: t, home: t.TempDir()}
	must(0, os.CopyFS(user.home+"/.weft", os.DirFS("testdata/release-0.4.0")))(t)
	for _, name := range []string{"/a.db", "/b.db"} {
		d := &database{t: t, query: queryOf(t, "sqlite", user.home+name)}
		d.exec("CREATE TABLE t (id integer PRIMARY KEY, j json)", "INSERT INTO t VALUES (1, '[1234567890123456789]')",
			"CREATE TABLE _weft_checkpoint (run, split, generation, attempt, sequence, manifest)")
	}
	cmd, out := user.command("verify", "old")
	cmd.Dir = user.home
	if err := cmd.Run(); err != nil {
		t.Errorf("weft verify ended with %v:\n%s", err, out)
	}
}
