package sqlmigrate_test

import (
	"strings"
	"testing"

	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

// syncUndeclaredNull plans a run while column v of the source is NOT NULL. The run then reads a NULL there.
func syncUndeclaredNull(t *testing.T, m *kit.Mirror) *kit.Run {
	t.Helper()
	redefine(m, "id INTEGER PRIMARY KEY, v TEXT NOT NULL", "(1, 'a')")
	r := m.Plan("t")
	redefine(m, "id INTEGER PRIMARY KEY, v TEXT", "(1, 'a'), (2, NULL)")
	kit.Must(t, r.Prepare())
	kit.Must(t, r.Load())
	kit.Must(t, r.Commit())
	return r
}

func TestNotNullOfANewTableGivesWayToARowOfTheSource(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	m.RepeatsSteps = true
	syncUndeclaredNull(t, m)
	m.Target.Want(columns, "id INTEGER NOT NULL", "v TEXT")
	m.WantEqual("t")
}

func TestNotNullOfAnExistingTableGivesWayAndDoesNotReturn(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	redefine(m, "id INTEGER PRIMARY KEY, v TEXT NOT NULL", "(1, 'old')")
	m.Sync("t")
	syncUndeclaredNull(t, m)
	m.Target.Want(columns, "id INTEGER NOT NULL", "v TEXT")
	m.WantEqual("t")

	redefine(m, "id INTEGER PRIMARY KEY, v TEXT NOT NULL", "(1, 'a')")
	m.Sync("t")
	m.Target.Want(columns, "id INTEGER NOT NULL", "v TEXT")
}

func TestNotNullOfTheUserMakesADirtyRow(t *testing.T) {
	t.Parallel()
	m := kit.NewMirror(t)
	m.Target.Exec("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, v TEXT NOT NULL)")
	r := syncUndeclaredNull(t, m)
	if len(r.Dirty) != 1 || r.Dirty[0].Code != plugins.RowNull {
		t.Errorf("the dirty rows are %v; want the one with the NULL", r.Dirty)
	}
	m.Target.Want(columns, "id INTEGER NOT NULL", "v TEXT NOT NULL")
	m.Target.Want("SELECT * FROM t", "1|a")
}

func TestUniqueIndexGivesWayToTheValueOfAKeptRow(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	m.Settings = `{"createWith": ["all"], "sync": {"deletes": "keep"}}`
	redefine(m, "id INTEGER PRIMARY KEY, mail TEXT, phone TEXT", "(1, 'ann', '1')")
	m.Source.Exec("CREATE UNIQUE INDEX by_mail ON t (mail)", "CREATE UNIQUE INDEX by_phone ON t (phone)")
	m.Sync("t")
	m.Target.Want(indexes, "by_mail UNIQUE", "by_phone UNIQUE")

	m.Source.Exec("DELETE FROM t", "INSERT INTO t VALUES (2, 'ann', '2')")
	migrate(m)
	m.Target.Want(indexes, "by_mail", "by_phone UNIQUE")
	m.Target.Want("SELECT * FROM t", "1|ann|1", "2|ann|2")
	wantSettled(t, m)
}

func TestUniqueIndexOfTheUserFailsTheRun(t *testing.T) {
	t.Parallel()
	m := kit.NewMirror(t)
	m.Settings = `{"createWith": ["all"], "sync": {"deletes": "keep"}}`
	redefine(m, "id INTEGER PRIMARY KEY, mail TEXT", "(1, 'ann')")
	m.Sync("t")
	m.Target.Exec("CREATE UNIQUE INDEX mine ON t (mail)")
	m.Source.Exec("DELETE FROM t", "INSERT INTO t VALUES (2, 'ann')")
	if _, err := m.TrySync("t"); err == nil || !strings.Contains(err.Error(), "UNIQUE constraint failed") {
		t.Errorf("the error is %v; want that of the index", err)
	}
	m.Target.Want(indexes, "mine UNIQUE")
	m.Target.Want("SELECT * FROM t", "1|ann")
}
