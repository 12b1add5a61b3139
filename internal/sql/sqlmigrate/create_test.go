package sqlmigrate_test

import (
	"testing"

	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

func TestCreatedTableHasTheDesignOfItsSource(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	redefine(m, "code TEXT NOT NULL PRIMARY KEY, name TEXT NOT NULL, price DECIMAL(5,2) DEFAULT 7", "('a', 'apple', 1.5), ('b', 'pear', NULL)")
	m.Source.Exec("CREATE UNIQUE INDEX by_name ON t (name)", "CREATE INDEX by_price ON t (price)")
	migrate(m)
	m.Target.Want(columns, "code TEXT NOT NULL", "name TEXT NOT NULL", "price DECIMAL(5,2)")
	m.Target.Want(key, "code")
	m.Target.Want(indexes, "by_name UNIQUE", "by_price")
	m.Target.Want("SELECT dflt_value FROM pragma_table_info('t') WHERE name = 'price'", "7")
	m.Target.Want("SELECT name FROM _weft_created", "t")
	m.WantEqual("t")
	wantSettled(t, m)
}

func TestCreatedTableContinuesTheSequenceOfItsSource(t *testing.T) {
	t.Parallel()
	m := newMirror(t)
	redefine(m, "id INTEGER PRIMARY KEY AUTOINCREMENT, v TEXT", "(1, 'a'), (40, 'deleted')")
	m.Source.Exec("DELETE FROM t WHERE id = 40")
	migrate(m)
	m.Target.Exec("INSERT INTO t (v) VALUES ('next')")
	m.Target.Want("SELECT * FROM t", "1|a", "41|next")
}

func TestPlanChangesNothing(t *testing.T) {
	t.Parallel()
	m := kit.NewMirror(t, "CREATE TABLE t (id INTEGER PRIMARY KEY)")
	m.Plan("t")
	m.Target.WantTables()

	m.Sync("t")
	m.Source.Exec("ALTER TABLE t ADD v TEXT")
	if steps := m.Plan("t").SchemaChanges.Steps; len(steps) != 1 {
		t.Errorf("the plan has the steps %q; want the new column", steps)
	}
	m.Target.Want(columns, "id INTEGER NOT NULL")
}

func TestTableThatSomebodyHasCreatedSinceThePlanIsRefused(t *testing.T) {
	t.Parallel()
	m := kit.NewMirror(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT)")
	r := m.Plan("t")
	m.Target.Exec("CREATE TABLE t (other TEXT)", "INSERT INTO t VALUES ('mine')")
	kit.WantReason(t, r.Prepare(), plugins.ReasonChanged)
	m.Target.Want("SELECT * FROM t", "mine")
	m.Target.Want("SELECT name FROM _weft_created")
}
