package sqlsync_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

// shop has two tables that a foreign key links. Both sides have the same rows.
func shop(t *testing.T) *kit.Mirror {
	statements := []string{
		"CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT)",
		"CREATE TABLE orders (id INTEGER PRIMARY KEY, user INTEGER REFERENCES users ON DELETE CASCADE)",
		"INSERT INTO users VALUES (1, 'ann'), (2, 'bob')",
		"INSERT INTO orders VALUES (10, 1), (20, 2), (21, 2)",
	}
	m := kit.NewMirror(t, statements...)
	m.Target.Exec(statements...)
	return m
}

// replaceBob deletes a user with one order, and gives the other order to a new user.
func replaceBob(m *kit.Mirror) {
	m.Source.Exec("INSERT INTO users VALUES (3, 'cat')", "UPDATE orders SET user = 3 WHERE id = 20", "DELETE FROM orders WHERE id = 21", "DELETE FROM users WHERE id = 2")
}

// group commits staged runs together. It is also their plugins.GroupSource.
type group struct {
	t      *testing.T
	mirror *kit.Mirror
	runs   []*kit.Run
	ops    [][]plugins.Op // of each run
}

func newGroup(t *testing.T, m *kit.Mirror, runs ...*kit.Run) *group {
	g := &group{t: t, mirror: m, runs: runs}
	for _, r := range runs {
		g.ops = append(g.ops, planCommit(t, r))
	}
	return g
}

func (g *group) Read(_ context.Context, member int, _ plugins.RowSelection, visit func(*plugins.Batch, bool) error) error {
	setup := g.runs[member].Setup
	return visit(g.mirror.Source.Read(setup.Definition.Name, setup.Columns), false)
}

func (g *group) Close() error { return nil }

// applyTogether changes the rows of all tables, with new writers.
func (g *group) applyTogether() error {
	all := plugins.Group{Source: g}
	for i, r := range g.runs {
		w := r.NewWriter()
		if err := w.Stage(g.t.Context(), g.ops[i][0]); err != nil {
			return err
		}
		all.Members = append(all.Members, w)
	}
	return all.Members[0].(plugins.GroupCommitter).ApplyTogether(g.t.Context(), all)
}

// finish completes the commit of each table, and checks that it is equal to its source.
func (g *group) finish() {
	g.t.Helper()
	for i, r := range g.runs {
		kit.Must(g.t, r.Apply(g.ops[i]))
		g.mirror.WantEqual(r.Setup.Definition.Name)
	}
	g.mirror.Target.WantTables("users", "orders", "_weft_checkpoint")
}

func TestForeignKeyTiesItsTables(t *testing.T) {
	t.Parallel()
	m := shop(t)
	m.Source.Exec("CREATE TABLE alone (id INTEGER PRIMARY KEY)")
	m.Sync("alone")
	tiesOf := func(table string) []string {
		ties, err := m.Plan(table).NewWriter().Ties(t.Context())
		kit.Must(t, err)
		return ties.Names
	}
	users, orders, alone := tiesOf("users"), tiesOf("orders"), tiesOf("alone")
	if len(users) != 1 || !slices.Equal(users, orders) || len(alone) > 0 {
		t.Errorf("the parent has the ties %q, the child %q, and the third table %q", users, orders, alone)
	}
}

func TestGroupChangesAllItsTablesOnce(t *testing.T) {
	t.Parallel()
	m := shop(t)
	replaceBob(m)
	g := newGroup(t, m, m.Stage("orders"), m.Stage("users"))
	kit.Must(t, g.applyTogether())
	m.WantEqual("users")
	m.WantEqual("orders")

	m.Target.Exec("CREATE TRIGGER again BEFORE UPDATE ON orders BEGIN SELECT RAISE(ABORT, 'written twice'); END")
	kit.Must(t, g.applyTogether()) // a successor
	g.finish()
}

func TestGroupChangesNoTableIfOneFails(t *testing.T) {
	t.Parallel()
	for _, failing := range []string{"users", "orders"} {
		t.Run(failing, func(t *testing.T) {
			m := shop(t)
			replaceBob(m)
			g := newGroup(t, m, m.Stage("orders"), m.Stage("users"))
			m.Target.Exec("CREATE TRIGGER kept BEFORE DELETE ON " + failing + " BEGIN SELECT RAISE(ABORT, 'no deletes'); END")
			if err := g.applyTogether(); err == nil || !strings.Contains(err.Error(), "no deletes") {
				t.Errorf("the error is %v; want that of the trigger", err)
			}
			m.Target.Want("SELECT * FROM users", "1|ann", "2|bob")
			m.Target.Want("SELECT * FROM orders", "10|1", "20|2", "21|2")

			m.Target.Exec("DROP TRIGGER kept")
			kit.Must(t, g.applyTogether())
			g.finish()
		})
	}
}

func TestGroupReadsAParentThatIsNewerThanItsTable(t *testing.T) {
	t.Parallel()
	m := shop(t)
	users := m.Stage("users")
	m.Source.Exec("INSERT INTO users VALUES (3, 'cat')", "INSERT INTO orders VALUES (30, 3)")
	g := newGroup(t, m, m.Stage("orders"), users)
	kit.Must(t, g.applyTogether())
	g.finish()
}

func TestGroupReadsTheChildrenOfADeletedParentAgain(t *testing.T) {
	t.Parallel()
	m := shop(t)
	orders := m.Stage("orders")
	replaceBob(m)
	g := newGroup(t, m, orders, m.Stage("users"))
	kit.Must(t, g.applyTogether())
	g.finish()
}

func TestGroupFailsIfALaterRunHasTakenOneTable(t *testing.T) {
	t.Parallel()
	m := shop(t)
	replaceBob(m)
	g := newGroup(t, m, m.Stage("orders"), m.Stage("users"))
	m.Stage("users")
	kit.WantReason(t, g.applyTogether(), plugins.ReasonGone)
	m.Target.Want("SELECT * FROM orders", "10|1", "20|2", "21|2")
}
