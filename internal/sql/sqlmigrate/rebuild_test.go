package sqlmigrate_test

import (
	"testing"

	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

func TestRebuildKeepsWhatTheUserHasAdded(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	redefine(m, "id INTEGER PRIMARY KEY, v INTEGER", "(1, 10), (2, 20)")
	m.Sync("t")
	m.Target.Exec("ALTER TABLE t ADD note TEXT DEFAULT 'none'", "UPDATE t SET note = 'of ' || id",
		"CREATE INDEX mine ON t (note)", "CREATE VIEW notes AS SELECT id, note FROM t")
	redefine(m, "id INTEGER PRIMARY KEY, v TEXT", "(1, '010'), (3, 'thirty')")

	r := migrate(m)
	if want := (plugins.Changes{Inserted: 1, Updated: 1, Deleted: 1}); !r.SchemaChanges.IsRebuilt || r.Changes != want {
		t.Errorf("the run has %+v and %+v; want a rebuild with %+v", r.SchemaChanges, r.Changes, want)
	}
	m.Target.Want(columns, "id INTEGER NOT NULL", "v TEXT", "note TEXT")
	m.Target.Want(indexes, "mine")
	m.Target.Want("SELECT * FROM t", "1|010|of 1", "3|thirty|none")
	m.Target.Want("SELECT * FROM notes", "1|of 1", "3|none")
	wantSettled(t, m)
}

func TestRebuildWithAnotherKeyMatchesRowsByTheOldOne(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	redefine(m, "id INT NOT NULL PRIMARY KEY, code TEXT NOT NULL", "(1, 'a'), (2, 'b')")
	m.Sync("t")
	m.Target.Exec("ALTER TABLE t ADD note TEXT", "UPDATE t SET note = 'of ' || id")
	redefine(m, "id INT NOT NULL, code TEXT NOT NULL PRIMARY KEY", "(1, 'b'), (2, 'a')")
	migrate(m)
	m.Target.Want(key, "code")
	m.Target.Want("SELECT * FROM t", "1|b|of 1", "2|a|of 2")
	wantSettled(t, m)
}

func TestRebuildRefusesALossUnlessTheUserAsksForIt(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	redefine(m, "name TEXT, v INTEGER", "('a', 10)") // no key tells which new row gets the note
	m.Sync("t")
	m.Target.Exec("ALTER TABLE t ADD note TEXT", "UPDATE t SET note = 'mine'")
	before := m.Target.Rows(definitions)
	redefine(m, "name TEXT, v TEXT", "('a', 'ten')")

	_, err := m.TrySync("t")
	kit.WantReason(t, err, plugins.ReasonLoss)
	m.Target.Want(definitions, before...)
	m.Target.Want("SELECT * FROM t", "a|10|mine")

	m.Migration.Rebuild = true
	migrate(m)
	m.Target.Want("SELECT * FROM t", "a|ten|NULL")
	wantSettled(t, m)
}

func TestRebuildRefusesToLoseAnIndexOfTheUser(t *testing.T) {
	t.Parallel()
	m := kit.NewMirror(t)
	redefine(m, "id INTEGER PRIMARY KEY, v INTEGER", "(1, 10), (2, 20)")
	m.Sync("t")
	m.Target.Exec("CREATE UNIQUE INDEX mine ON t (v)")
	before := m.Target.Rows(definitions)
	redefine(m, "id INTEGER PRIMARY KEY, v TEXT", "(1, 'same'), (2, 'same')")
	_, err := m.TrySync("t")
	kit.WantReason(t, err, plugins.ReasonLoss)
	m.Target.Want(definitions, before...)
	m.Target.Want("SELECT * FROM t", "1|10", "2|20")
}

func TestRebuildKeepsTheRowsThatTheSourceHasDeleted(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	m.Settings = `{"sync": {"deletes": "keep"}}`
	redefine(m, "id INTEGER PRIMARY KEY, v INTEGER", "(1, 10), (2, 20)")
	m.Sync("t")
	redefine(m, "id INTEGER PRIMARY KEY, v TEXT", "(1, 'ten')")
	migrate(m)
	m.Target.Want("SELECT id, quote(v) FROM t", "1|'ten'", "2|'20'")
	wantSettled(t, m)
}

func TestTableIsNotRebuiltFromASourceThatLacksRows(t *testing.T) {
	t.Parallel()
	m := kit.NewMirror(t)
	redefine(m, "id INTEGER PRIMARY KEY, v INTEGER", "(1, 10), (2, 20)")
	m.Sync("t")
	redefine(m, "id INTEGER PRIMARY KEY, v TEXT", "(1, 'ten')")
	m.Migration.HasAllRows = false
	_, err := m.TrySync("t")
	kit.WantReason(t, err, plugins.ReasonSchema)
	m.Target.Want("SELECT * FROM t", "1|10", "2|20")
}
