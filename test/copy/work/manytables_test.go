//go:build long

package work

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/internal/migrate/cutover"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// tinyTables is enough for the work of the tables to outweigh that of the run.
const tinyTables = 80

func TestTinyTablesOfMariaDB(t *testing.T) { checkTinyTables(t, meterOfMariaDB(t)) }

func TestTinyTablesOfPostgres(t *testing.T) { checkTinyTables(t, meterOfPostgres(t, false)) }

// checkTinyTables bounds the fixed cost of a table.
func checkTinyTables(t *testing.T, m *meter) {
	for i := range tinyTables {
		m.source.Exec(fmt.Sprintf("CREATE TABLE t%d (id int PRIMARY KEY, n int)", i), fmt.Sprintf("INSERT INTO t%d VALUES (1, %[1]d)", i))
	}
	o := client.CopyOptions{Source: m.source.URL(), Target: m.target.URL(), Tables: []string{"t*"}}
	m.check(t, "copy of tables", o)

	o.Mode = plugins.LoadSync
	m.run(t, o) // it takes the tables over from the copy
	m.run(t, o) // it keeps their plans
	m.check(t, "unchanged tables", o)

	o.By = []string{"log"}
	m.run(t, o)
	m.check(t, "idle tables", o)

	o.With = []string{"schema"}
	dbrig.Must(m.inner.Cutover(t.Context(), m.save(t, o), true))(t)
	m.checkCall(t, "cut-over", func() {
		report := dbrig.Must(m.inner.Cutover(t.Context(), m.save(t, o), false))(t)
		if report.State != cutover.Done {
			t.Fatalf("the cut-over has ended with %+v", report)
		}
	})
	m.source.Equals(m.target, fmt.Sprint("SELECT * FROM t", tinyTables-1))
}
