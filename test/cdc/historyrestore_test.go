package cdc

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// backUpHome returns the function that restores the state folder of the user.
func backUpHome(u dbrig.User) (restore func()) {
	saved := filepath.Join(u.T.TempDir(), "home")
	if err := os.CopyFS(saved, os.DirFS(u.Home)); err != nil {
		u.T.Fatal(err)
	}
	return func() {
		if err := os.RemoveAll(u.Home); err != nil {
			u.T.Fatal(err)
		}
		if err := os.CopyFS(u.Home, os.DirFS(saved)); err != nil {
			u.T.Fatal(err)
		}
	}
}

const loseLedger = "DELETE FROM _weft_checkpoint WHERE split = -2"

func TestHistoryContinuesOnAnyMachine(t *testing.T) {
	eachLog(t, func(t *testing.T, source *dbrig.Database, u dbrig.User) {
		target := dbrig.NewSQLite(t)
		source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)")
		night := func(on dbrig.User, want string) { on.HistoryOf(source.URL(), target.URL())(0, want) }
		night(u, "SUCCEEDED")
		// The position stays in the ledger of t, although the new table comes first.
		source.Exec("UPDATE t SET n = 2", "CREATE TABLE a (id integer PRIMARY KEY)")
		night(dbrig.NewUser(t, nil), "1 change")
		source.Exec("UPDATE t SET n = 3")
		night(u, "1 change")

		files, err := filepath.Glob(u.Home + "/.weft/jobs/*/*/log.json")
		if err != nil || len(files) != 1 || os.Truncate(files[0], 0) != nil {
			t.Fatal(files, err)
		}
		source.Exec("UPDATE t SET n = 4")
		night(u, "1 change")
		target.Expect("SELECT _op, n FROM t ORDER BY _seq", "copy|1", "update|2", "update|3", "update|4")
	})
}

func TestHistoryNoticesRestores(t *testing.T) {
	eachLog(t, func(t *testing.T, source *dbrig.Database, u dbrig.User) {
		target := dbrig.NewSQLite(t)
		run := u.HistoryOf(source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)").URL(), target.URL())
		change := func() {
			source.Exec("UPDATE t SET n = n + 1")
			run(0, "1 change")
		}
		run(0, "SUCCEEDED")
		restoreState := backUpHome(u)
		change()
		restoreState()
		run(0, "0 changes")
		restoreState()
		target.Exec(loseLedger)
		run(2, "the state folder does not know")
		run(2, "--on-gap restart")
		run(0, "has a gap", "--on-gap=restart")

		target.Exec("CREATE TABLE saved AS SELECT * FROM t", "CREATE TABLE saved_records AS SELECT * FROM _weft_synced")
		change()
		target.Exec("DELETE FROM t", "INSERT INTO t SELECT * FROM saved", "DELETE FROM _weft_synced", "INSERT INTO _weft_synced SELECT * FROM saved_records")
		run(2, "was restored or replaced")
		run(0, "has a gap", "--on-gap=skip")
		run(0, "0 changes")
		change()
		target.Expect("SELECT _op, n FROM t ORDER BY _seq", "copy|1", "update|2", "truncate|NULL", "copy|2", "update|4")
	})
}

func TestHistoryDoesNotBeginAgainInTheFolderOfANewDay(t *testing.T) {
	source := dbrig.NewLoggedMariaDB(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)")
	days := t.TempDir() + "/t/dt=2026-03-0"
	dbrig.NewUser(t, nil).HistoryOf(source.URL()+"/t", days+"1", "--format=csv")(0, "1 written")
	source.Exec("DELETE FROM t")
	next := dbrig.NewUser(t, nil).HistoryOf(source.URL()+"/t", days+"2", "--format=csv")
	next(2, "historyName")
	next(0, "1 change", "--reader=historyName=default")
}
