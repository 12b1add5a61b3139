package sqlmigrate_test

import (
	"testing"

	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

// newMirror returns a mirror whose tables get all indexes and constraints of their source.
func newMirror(t *testing.T) *kit.Mirror {
	m := kit.NewMirror(t)
	m.Settings = `{"createWith": ["all"]}`
	return m
}

// migrate syncs table t. A second writer repeats each step with the stored plan.
func migrate(m *kit.Mirror) *kit.Run {
	m.RepeatsSteps = true
	defer func() { m.RepeatsSteps = false }()
	return m.Sync("t")
}

// Queries of the catalog about table t.
const (
	columns = `SELECT name || ' ' || type || iif("notnull", ' NOT NULL', '') FROM pragma_table_info('t')`
	key     = "SELECT name FROM pragma_table_info('t') WHERE pk"
	indexes = `SELECT name || iif("unique", ' UNIQUE', '') FROM pragma_index_list('t') WHERE origin = 'c'`
	// definitions has the statements of the table, of its indexes and of its triggers.
	definitions = "SELECT sql FROM sqlite_schema WHERE tbl_name = 't'"
)

// redefine gives table t of the source other columns and rows.
func redefine(m *kit.Mirror, columns, rows string) {
	m.Source.Exec("DROP TABLE IF EXISTS t", "CREATE TABLE t ("+columns+")", "INSERT INTO t VALUES "+rows)
}

// wantSettled checks that a finished run has left nothing behind, and that the next one plans no schema change.
func wantSettled(t *testing.T, m *kit.Mirror) {
	t.Helper()
	m.Target.WantTables("t", "_weft_checkpoint", "_weft_created")
	m.Target.Want("SELECT * FROM _weft_checkpoint")
	m.Migration = plugins.Migration{HasAllRows: true}
	if next := m.Plan("t").SchemaChanges; len(next.Steps) > 0 || next.IsRebuilt {
		t.Errorf("the next run has the schema changes %+v", next)
	}
}
