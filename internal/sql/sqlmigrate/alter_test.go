package sqlmigrate_test

import (
	"testing"

	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

// migrateInPlace syncs table t with repeated steps, and checks that the run does not rebuild it.
func migrateInPlace(t *testing.T, m *kit.Mirror) {
	t.Helper()
	if r := migrate(m); r.SchemaChanges.IsRebuilt || len(r.Dirty) > 0 {
		t.Errorf("the run has the schema changes %+v, and the dirty rows %v", r.SchemaChanges, r.Dirty)
	}
}

func TestNewColumnGetsItsNotNullAfterTheRows(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	redefine(m, "id INTEGER PRIMARY KEY", "(1), (2)")
	m.Sync("t")
	redefine(m, "id INTEGER PRIMARY KEY, v TEXT NOT NULL", "(1, 'a'), (3, 'c')")
	migrateInPlace(t, m)
	m.Target.Want(columns, "id INTEGER NOT NULL", "v TEXT NOT NULL")
	m.WantEqual("t")
	wantSettled(t, m)
}

func TestColumnIsWidenedBeforeTheRows(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	redefine(m, "id INTEGER PRIMARY KEY, price DECIMAL(3,1) NOT NULL", "(1, 1.5)")
	m.Sync("t")
	redefine(m, "id INTEGER PRIMARY KEY, price DECIMAL(9,3)", "(1, 1.5), (2, 12345.678), (3, NULL)")
	migrateInPlace(t, m)
	m.Target.Want(columns, "id INTEGER NOT NULL", "price DECIMAL(9,3)")
	m.WantEqual("t")
	wantSettled(t, m)
}

func TestLostColumnKeepsItsValuesUntilItIsPruned(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	redefine(m, "id INTEGER PRIMARY KEY, v TEXT, lost TEXT NOT NULL", "(1, 'a', 'old')")
	m.Sync("t")
	redefine(m, "id INTEGER PRIMARY KEY, v TEXT", "(1, 'changed'), (2, 'b')")
	migrateInPlace(t, m)
	m.Target.Want(columns, "id INTEGER NOT NULL", "v TEXT", "lost TEXT")
	m.Target.Want("SELECT * FROM t", "1|changed|old", "2|b|NULL")
	wantSettled(t, m)

	m.Target.Exec("ALTER TABLE t ADD mine TEXT", "UPDATE t SET mine = 'stays'")
	m.Migration.Prune = true
	migrate(m)
	m.Target.Want("SELECT * FROM t", "1|changed|stays", "2|b|stays")
	wantSettled(t, m)
}

func TestIndexesFollowTheSourceAndThoseOfTheUserStay(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	redefine(m, "id INTEGER PRIMARY KEY, a TEXT, b TEXT", "(1, 'x', 'y')")
	m.Source.Exec("CREATE UNIQUE INDEX by_a ON t (a)")
	m.Sync("t")
	m.Target.Exec("CREATE INDEX mine ON t (a, b)")
	m.Source.Exec("DROP INDEX by_a", "CREATE UNIQUE INDEX by_b ON t (b)", "INSERT INTO t VALUES (2, 'x', 'z')")
	migrateInPlace(t, m)
	m.Target.Want(indexes, "by_b UNIQUE", "mine")
	m.WantEqual("t")
	wantSettled(t, m)
}

func TestNewColumnDoesNotOverwriteThatOfTheUser(t *testing.T) {
	t.Parallel()
	m := kit.NewMirror(t)
	redefine(m, "id INTEGER PRIMARY KEY", "(1)")
	m.Sync("t")
	m.Target.Exec("ALTER TABLE t ADD note TEXT", "UPDATE t SET note = 'mine'")
	m.Source.Exec("ALTER TABLE t ADD note TEXT")
	_, err := m.TrySync("t")
	kit.WantReason(t, err, plugins.ReasonLoss)
	m.Target.Want("SELECT * FROM t", "1|mine")
}

func TestSchemaChangeFailAndIgnoreLeaveTheColumns(t *testing.T) {
	t.Parallel()
	m := kit.NewMirror(t)
	redefine(m, "id INTEGER PRIMARY KEY", "(1)")
	m.Sync("t")
	redefine(m, "id INTEGER PRIMARY KEY, v TEXT", "(1, 'a'), (2, 'b')")

	m.Settings = `{"schemaChange": "fail"}`
	_, err := m.TrySync("t")
	kit.WantReason(t, err, plugins.ReasonSchema)
	m.Target.Want("SELECT * FROM t", "1")

	m.Settings = `{"schemaChange": "ignore"}`
	m.Sync("t")
	m.Target.Want("SELECT * FROM t", "1", "2")
}
