package sqlapply_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

// stream has an applier on a target that is equal to its source.
type stream struct {
	*kit.Mirror
	t       *testing.T
	lead    *sqltarget.Writer
	applier changelog.Applier
}

// newStream runs some statements on both sides.
func newStream(t *testing.T, statements ...string) *stream {
	t.Helper()
	s := &stream{Mirror: kit.NewMirror(t, statements...), t: t}
	s.Target.Exec(statements...)
	s.lead = sqltarget.New(s.Target.Database("lead", kit.NewSetup("stream")))
	var err error
	s.applier, err = s.lead.OpenApplier(t.Context())
	kit.Must(t, err)
	t.Cleanup(s.applier.Close)
	return s
}

// openTable is a table of a stream. Its key, if it has one, is its first column.
type openTable struct {
	changelog.AppliedTable
	t       *testing.T
	columns []plugins.Column
}

func (s *stream) open(name string) openTable {
	s.t.Helper()
	r := s.Plan(name)
	table, err := s.applier.Open(s.t.Context(), r.NewWriter())
	kit.Must(s.t, err)
	return openTable{AppliedTable: table, t: s.t, columns: r.Setup.Columns}
}

// batchOf parses rows of the form "1|a|NULL". It ignores the values beyond the columns.
func batchOf(t *testing.T, columns []plugins.Column, rows ...string) *plugins.Batch {
	t.Helper()
	b := plugins.NewBatch(columns)
	for _, row := range rows {
		for i, value := range strings.Split(row, "|")[:len(columns)] {
			if value == "NULL" {
				b.Columns[i].AppendNull()
			} else {
				kit.Must(t, plugins.ParseText(&b.Columns[i], []byte(value)))
			}
		}
		b.EndRow(len(row))
	}
	return b
}

// changes returns what a log has done to some keys. A row gives its key new values, and a key alone is deleted.
func (table openTable) changes(changed ...string) *changelog.TableChanges {
	rows := slices.DeleteFunc(slices.Clone(changed), func(row string) bool { return !strings.Contains(row, "|") })
	return &changelog.TableChanges{
		Table: table.AppliedTable,
		Keys:  []*plugins.Batch{batchOf(table.t, table.columns[:1], changed...)},
		Rows:  []*plugins.Batch{batchOf(table.t, table.columns, rows...)},
	}
}

// commit applies one batch in a transaction. After an error it closes the applier, as a follower does.
func (s *stream) commit(tables ...*changelog.TableChanges) error {
	s.t.Helper()
	ctx := s.t.Context()
	kit.Must(s.t, s.applier.Begin(ctx))
	if err := s.applier.Apply(ctx, tables); err != nil {
		s.applier.Close()
		return err
	}
	_, err := s.applier.Commit(ctx)
	return err
}

func wantChanges(t *testing.T, table *changelog.TableChanges, want plugins.Changes) {
	t.Helper()
	if table.Changes != want {
		t.Errorf("the changes are %+v; want %+v", table.Changes, want)
	}
}

// wantBlamed checks that a batch has failed because of one table, and that the message has a text.
func wantBlamed(t *testing.T, err error, table openTable, text string) {
	t.Helper()
	blame, isBlamed := errors.AsType[*changelog.TableError](err)
	if !isBlamed || blame.Table != table.AppliedTable || !strings.Contains(err.Error(), text) {
		t.Errorf("the error is %T %v; want one of the table, with %q", err, err, text)
	}
}

// newShop returns a stream of two tables that a foreign key links.
func newShop(t *testing.T) (s *stream, users, orders openTable) {
	s = newStream(t,
		"CREATE TABLE users (id INTEGER PRIMARY KEY, mail TEXT UNIQUE)",
		"CREATE TABLE orders (id INTEGER PRIMARY KEY, user INTEGER REFERENCES users CHECK (user <> 666))",
		"INSERT INTO users VALUES (1, 'ann'), (2, 'bob')",
		"INSERT INTO orders VALUES (10, 1), (20, 2), (21, 2)")
	users, orders = s.open("users"), s.open("orders")
	// weft refuses to open a table of SQLite while the keys are checked. From here on the server judges the order of the changes.
	kit.Must(t, sqldb.ExecAll(t.Context(), s.lead.DB.Session(), "PRAGMA foreign_keys = ON"))
	return s, users, orders
}

func (s *stream) wantUnchangedShop() {
	s.t.Helper()
	s.WantEqual("users")
	s.WantEqual("orders")
}

func TestBatchWritesParentsFirstAndDeletesThemLast(t *testing.T) {
	s, users, orders := newShop(t)
	children, parents := orders.changes("20|3", "21", "30|3"), users.changes("1|anne", "2", "3|cat")
	kit.Must(t, s.commit(children, parents))
	s.Target.Want("SELECT * FROM users", "1|anne", "3|cat")
	s.Target.Want("SELECT * FROM orders", "10|1", "20|3", "30|3")
	wantChanges(t, parents, plugins.Changes{Inserted: 1, Updated: 1, Deleted: 1})
	wantChanges(t, children, plugins.Changes{Inserted: 1, Updated: 1, Deleted: 1})
}

func TestChangedKeyKeepsItsUniqueValue(t *testing.T) {
	s, users, orders := newShop(t)
	kit.Must(t, s.commit(users.changes("1", "7|ann"), orders.changes("10")))
	s.Target.Want("SELECT * FROM users", "2|bob", "7|ann")
	s.Target.Want("SELECT * FROM orders", "20|2", "21|2")
}

func TestBatchMayBeAppliedTwice(t *testing.T) {
	s, _, orders := newShop(t)
	for _, want := range []plugins.Changes{{Inserted: 1, Updated: 1, Deleted: 1}, {Updated: 2}} {
		changes := orders.changes("10|NULL", "20", "30|1")
		kit.Must(t, s.commit(changes))
		wantChanges(t, changes, want)
		s.Target.Want("SELECT * FROM orders", "10|NULL", "21|2", "30|1")
	}
}

func TestRefusedRowBlamesItsTableAndChangesNothing(t *testing.T) {
	s, users, orders := newShop(t)
	err := s.commit(users.changes("1|anne", "666|cat"), orders.changes("21", "30|666"))
	wantBlamed(t, err, orders, "the target refuses a row")
	if strings.Contains(err.Error(), "666") {
		t.Errorf("the error shows a value: %v", err)
	}
	s.wantUnchangedShop()
}

func TestParentWithAChildIsNotDeleted(t *testing.T) {
	s, users, orders := newShop(t)
	wantBlamed(t, s.commit(users.changes("2"), orders.changes("20")), users, "still has children in orders")
	s.wantUnchangedShop()
}

func TestKeyThatOnlyTheTargetTakesForEqualOverwritesNoRow(t *testing.T) {
	s := newStream(t)
	s.Source.Exec("CREATE TABLE t (name TEXT NOT NULL PRIMARY KEY, v TEXT)")
	s.Target.Exec("CREATE TABLE t (name TEXT NOT NULL COLLATE NOCASE PRIMARY KEY, v TEXT)", "INSERT INTO t VALUES ('red', 'a')")
	table := s.open("t")
	wantBlamed(t, s.commit(table.changes("Red|b")), table, "takes two keys of the source for equal")
	s.Target.Want("SELECT * FROM t", "red|a")
}

func TestTableWithoutAKeyLosesOneRowForEachDelete(t *testing.T) {
	s := newStream(t, "CREATE TABLE t (name TEXT, v TEXT)", "INSERT INTO t VALUES ('a', NULL), ('a', NULL), ('a', NULL), ('b', 'x')")
	table := s.open("t")
	changes := func(gone []string, added ...string) *changelog.TableChanges {
		return &changelog.TableChanges{
			Table: table.AppliedTable,
			Gone:  []*plugins.Batch{batchOf(t, table.columns, gone...)},
			Rows:  []*plugins.Batch{batchOf(t, table.columns, added...)},
		}
	}
	kit.Must(t, s.commit(changes([]string{"a|NULL", "a|NULL"}, "b|x")))
	s.Target.Want("SELECT * FROM t", "a|NULL", "b|x", "b|x")
	kit.Must(t, s.commit(changes([]string{"b|x"})))
	s.Target.Want("SELECT * FROM t", "a|NULL", "b|x")

	wantBlamed(t, s.commit(changes([]string{"a|NULL", "a|NULL"}, "c|y")), table, "lacks a row that the source has deleted")
	s.Target.Want("SELECT * FROM t", "a|NULL", "b|x")
}

func TestMarkedRowComesBackAsAnInsert(t *testing.T) {
	s := newStream(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT, deleted_at DATETIME)", "INSERT INTO t (id, v) VALUES (1, 'a'), (2, 'b')")
	s.Settings = `{"sync": {"deletes": "mark"}}`
	table := s.open("t")
	const marked = "SELECT id, v, deleted_at IS NOT NULL FROM t"
	kit.Must(t, s.commit(table.changes("2")))
	s.Target.Want(marked, "1|a|0", "2|b|1")

	back := table.changes("2|back|NULL")
	kit.Must(t, s.commit(back))
	wantChanges(t, back, plugins.Changes{Inserted: 1})
	s.Target.Want(marked, "1|a|0", "2|back|0")
}

func TestRecordChangesInTheTransactionOfTheRows(t *testing.T) {
	ctx := t.Context()
	for _, isCommitted := range []bool{true, false} {
		s, users, _ := newShop(t)
		w := s.Plan("users").NewWriter()
		kit.Must(t, w.SwapRecord(ctx, plugins.RecordChange{New: "before"}))
		kit.Must(t, s.applier.Begin(ctx))
		kit.Must(t, s.applier.Apply(ctx, []*changelog.TableChanges{users.changes("1|anne")}))
		_, err := s.applier.(changelog.RecordKeeper).Records(w).Update(ctx, "users", "after")
		kit.Must(t, err)
		want := "ann|before"
		if isCommitted {
			_, err = s.applier.Commit(ctx)
			kit.Must(t, err)
			want = "anne|after"
		}
		s.applier.Close()
		s.Target.Want("SELECT mail, position FROM users, _weft_synced WHERE id = 1", want)
	}
}

const (
	createTable   = "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT)"
	createTrigger = "CREATE TRIGGER mine AFTER INSERT ON t BEGIN SELECT 1; END"
)

func TestApplierNoticesAnAlteredTable(t *testing.T) {
	for statement, want := range map[string]bool{
		"ALTER TABLE t ADD note TEXT":       true,
		"ALTER TABLE t RENAME v TO w":       true,
		"CREATE UNIQUE INDEX mine ON t (v)": true,
		createTrigger:                       true,
		"CREATE INDEX mine ON t (v)":        false,
		"CREATE TABLE other (id INTEGER)":   false,
		"INSERT INTO t VALUES (1, 'a')":     false,
	} {
		s := newStream(t, createTable)
		table := s.open("t")
		s.Target.Exec(statement)
		isAltered, err := s.applier.(changelog.AlterationFinder).IsAltered(t.Context(), table.AppliedTable)
		if err != nil || isAltered != want {
			t.Errorf("after %s the table is altered: %t, %v", statement, isAltered, err)
		}
	}
}

func TestOpenRefusesATableThatNeedsAnOrdinaryRun(t *testing.T) {
	for want, change := range map[string]func(*stream){
		"its definition must follow the source": func(s *stream) { s.Source.Exec("ALTER TABLE t ADD note TEXT") },
		"it has the trigger mine":               func(s *stream) { s.Target.Exec(createTrigger) },
	} {
		s := newStream(t, createTable)
		change(s)
		if _, err := s.applier.Open(t.Context(), s.Plan("t").NewWriter()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v; want %q", err, want)
		}
	}
}
