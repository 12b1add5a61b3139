package created

import (
	"os"
	"path/filepath"
	"testing"
)

// backUpHome returns the function that restores the state folder of the user.
func (u user) backUpHome() (restore func()) {
	saved := filepath.Join(u.t.TempDir(), "home")
	if err := os.CopyFS(saved, os.DirFS(u.home)); err != nil {
		u.t.Fatal(err)
	}
	return func() {
		if err := os.RemoveAll(u.home); err != nil {
			u.t.Fatal(err)
		}
		if err := os.CopyFS(u.home, os.DirFS(saved)); err != nil {
			u.t.Fatal(err)
		}
	}
}

func TestHistoryNoticesRestores(t *testing.T) {
	eachLog(t, func(t *testing.T, source *database, u user) {
		target := newSQLite(t)
		run := u.historyOf(source.exec(numberedTable, "INSERT INTO t VALUES (1, 1)").url(), target.url())
		change := func() {
			source.exec("UPDATE t SET n = n + 1")
			run(0, "1 change")
		}
		run(0, "SUCCEEDED")
		restoreState := u.backUpHome()
		change()
		restoreState()
		run(2, "the state folder does not know")
		run(2, "--on-gap restart")
		run(0, "has a gap", "--on-gap=restart")

		target.exec("CREATE TABLE saved AS SELECT * FROM t", "CREATE TABLE saved_records AS SELECT * FROM _weft_synced")
		change()
		target.exec("DELETE FROM t", "INSERT INTO t SELECT * FROM saved", "DELETE FROM _weft_synced", "INSERT INTO _weft_synced SELECT * FROM saved_records")
		run(2, "was restored or replaced")
		run(0, "has a gap", "--on-gap=skip")
		run(0, "0 changes")
		change()
		target.expect("SELECT _op, n FROM t ORDER BY _seq", "copy|1", "update|2", "truncate|NULL", "copy|2", "update|4")
	})
}
