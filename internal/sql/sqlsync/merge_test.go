package sqlsync_test

import (
	"fmt"
	"testing"

	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

// syncedMirror returns a mirror whose table t has been synced once. It has all indexes of its source.
func syncedMirror(t *testing.T, columns, rows string) *kit.Mirror {
	t.Helper()
	m := kit.NewMirror(t, "CREATE TABLE t ("+columns+")", "INSERT INTO t VALUES "+rows)
	m.Settings = `{"createWith": ["all"]}`
	m.Sync("t")
	return m
}

func wantChanges(t *testing.T, r *kit.Run, want plugins.Changes) {
	t.Helper()
	if r.Changes != want || len(r.Dirty) > 0 {
		t.Errorf("the changes are %+v, with the dirty rows %v; want %+v", r.Changes, r.Dirty, want)
	}
}

// logWrites makes the target note each written row of t in the table writes, as in "UPDATE 2".
func logWrites(m *kit.Mirror, column string) {
	m.Target.Exec("CREATE TABLE writes (what TEXT)")
	for event, row := range map[string]string{"INSERT": "new", "UPDATE": "new", "DELETE": "old"} {
		m.Target.Exec(fmt.Sprintf("CREATE TRIGGER after_%[1]s AFTER %[1]s ON t BEGIN INSERT INTO writes VALUES ('%[1]s ' || %s.%s); END", event, row, column))
	}
}

func TestSyncWritesOnlyTheRowsThatDiffer(t *testing.T) {
	t.Parallel()
	m := syncedMirror(t, "id INTEGER PRIMARY KEY, v TEXT", "(1, 'same'), (2, 'old'), (3, 'deleted'), (4, ''), (5, NULL)")
	logWrites(m, "id")
	m.Source.Exec("UPDATE t SET v = 'new' WHERE id = 2", "DELETE FROM t WHERE id = 3", "UPDATE t SET v = NULL WHERE id = 4", "INSERT INTO t VALUES (6, 'added')")

	r := m.Stage("t")
	m.Target.Want("SELECT * FROM writes")
	kit.Must(t, r.Commit())
	wantChanges(t, r, plugins.Changes{Inserted: 1, Updated: 2, Deleted: 1, Unchanged: 2})
	m.WantEqual("t")
	m.Target.WantTables("t", "writes", "_weft_checkpoint", "_weft_created")

	wantChanges(t, m.Sync("t"), plugins.Changes{Unchanged: 5})
	m.Target.Want("SELECT * FROM writes", "UPDATE 2", "DELETE 3", "UPDATE 4", "INSERT 6")
}

func TestSyncFindsRowsByAllColumnsOfTheKey(t *testing.T) {
	t.Parallel()
	m := syncedMirror(t, "a INTEGER NOT NULL, b TEXT NOT NULL, v TEXT, PRIMARY KEY (a, b)", "(1, 'x', 'old'), (1, 'it''s', 'old'), (2, 'x', 'old'), (2, 'it''s', 'old')")
	m.Source.Exec("DELETE FROM t WHERE a = 1 AND b = 'it''s'", "UPDATE t SET v = 'new' WHERE a = 2 AND b = 'x'")
	wantChanges(t, m.Sync("t"), plugins.Changes{Updated: 1, Deleted: 1, Unchanged: 2})
	m.WantEqual("t")
}

func TestSyncRepairsAnEditedTarget(t *testing.T) {
	t.Parallel()
	m := syncedMirror(t, "id INTEGER PRIMARY KEY, v TEXT", "(1, 'a'), (2, 'b')")
	m.Target.Exec("UPDATE t SET v = 'A' WHERE id = 1", "UPDATE t SET id = 9 WHERE id = 2")
	wantChanges(t, m.Sync("t"), plugins.Changes{Inserted: 1, Updated: 1, Deleted: 1})
	m.WantEqual("t")
}

func TestDeletedRowIsMarkedOnceAndMayComeBack(t *testing.T) {
	t.Parallel()
	m := kit.NewMirror(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT, deleted_at DATETIME)", "INSERT INTO t (id, v) VALUES (1, 'a'), (2, 'b')")
	m.Settings = `{"sync": {"deletes": "mark"}}`
	m.Sync("t")
	const marked = "SELECT id, v, deleted_at IS NOT NULL FROM t"

	m.Source.Exec("DELETE FROM t WHERE id = 2")
	wantChanges(t, m.Sync("t"), plugins.Changes{Deleted: 1, Unchanged: 1})
	m.Target.Want(marked, "1|a|0", "2|b|1")

	m.Target.Exec("UPDATE t SET deleted_at = '2020-01-01 00:00:00' WHERE id = 2")
	wantChanges(t, m.Sync("t"), plugins.Changes{Unchanged: 1})
	m.Target.Want("SELECT date(deleted_at) FROM t WHERE id = 2", "2020-01-01")

	m.Source.Exec("INSERT INTO t (id, v) VALUES (2, 'b')")
	wantChanges(t, m.Sync("t"), plugins.Changes{Inserted: 1, Unchanged: 1})
	m.Target.Want(marked, "1|a|0", "2|b|0")
}

func TestTableWithoutAKeyGetsEachRowAsOftenAsItsSourceHasIt(t *testing.T) {
	t.Parallel()
	m := syncedMirror(t, "name TEXT, v TEXT", "('same', NULL), ('same', NULL), ('fewer', 'a'), ('fewer', 'a'), ('more', 'a'), ('null', NULL)")
	logWrites(m, "name")
	m.Source.Exec("DELETE FROM t WHERE rowid = 3", "INSERT INTO t VALUES ('more', 'a')", "UPDATE t SET v = 'NULL' WHERE name = 'null'")
	wantChanges(t, m.Sync("t"), plugins.Changes{Inserted: 2, Deleted: 2, Unchanged: 4})
	m.Target.Want("SELECT name, quote(v), COUNT(*) FROM t GROUP BY 1, 2", "same|NULL|2", "fewer|'a'|1", "more|'a'|2", "null|'NULL'|1")
	m.Target.Want("SELECT * FROM writes WHERE what LIKE '% same'")
}

func TestRowsMaySwapTheirUniqueValues(t *testing.T) {
	t.Parallel()
	m := syncedMirror(t, "id INTEGER PRIMARY KEY, mail TEXT UNIQUE", "(1, 'ann'), (2, 'bob'), (3, 'cat')")
	m.Target.Exec("ALTER TABLE t ADD note TEXT", "UPDATE t SET note = 'of ' || id")
	m.Source.Exec("DELETE FROM t", "INSERT INTO t VALUES (1, 'bob'), (2, 'ann'), (4, 'cat')")
	wantChanges(t, m.Sync("t"), plugins.Changes{Inserted: 1, Updated: 2, Deleted: 1})
	m.Target.Want("SELECT * FROM t", "1|bob|of 1", "2|ann|of 2", "4|cat|NULL")
	m.Target.Want(`SELECT "unique" FROM pragma_index_list('t')`, "1")
}

// caselessMirror has the row red on both sides. Only the target ignores the case of its key.
func caselessMirror(t *testing.T) *kit.Mirror {
	m := kit.NewMirror(t, "CREATE TABLE t (name TEXT NOT NULL PRIMARY KEY, v TEXT)", "INSERT INTO t VALUES ('red', 'a')")
	m.Target.Exec("CREATE TABLE t (name TEXT NOT NULL COLLATE NOCASE PRIMARY KEY, v TEXT)", "INSERT INTO t VALUES ('red', 'a')")
	return m
}

func TestKeyMayChangeItsCase(t *testing.T) {
	t.Parallel()
	m := caselessMirror(t)
	m.Source.Exec("UPDATE t SET name = 'Red'")
	wantChanges(t, m.Sync("t"), plugins.Changes{Inserted: 1, Deleted: 1})
	m.Target.Want("SELECT * FROM t", "Red|a")
}

func TestKeysThatOnlyTheTargetTakesForEqualFailTheRun(t *testing.T) {
	t.Parallel()
	m := caselessMirror(t)
	m.Source.Exec("INSERT INTO t VALUES ('Red', 'b'), ('blue', 'c')")
	_, err := m.TrySync("t")
	kit.WantReason(t, err, plugins.ReasonMismatch)
	m.Target.Want("SELECT * FROM t", "red|a")
}

func TestKeysThatDifferOnlyInCaseAreTwoRowsInACreatedTable(t *testing.T) {
	t.Parallel()
	m := syncedMirror(t, "name TEXT NOT NULL PRIMARY KEY, v TEXT", "('red', 'a'), ('Red', 'b'), ('RED', 'c')")
	m.Source.Exec("DELETE FROM t WHERE name = 'Red'", "UPDATE t SET v = 'new' WHERE name = 'RED'")
	wantChanges(t, m.Sync("t"), plugins.Changes{Updated: 1, Deleted: 1, Unchanged: 1})
	m.WantEqual("t")
}
