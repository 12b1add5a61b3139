package sqlite

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// VACUUM gives the rows of a table without an INTEGER PRIMARY KEY new rowids: with the old
// bounds of splits some would be read twice, and others never.
func TestVacuumBehindThePlan(t *testing.T) {
	f := newFile(t, "CREATE TABLE t (a)", "CREATE TABLE k (id INTEGER PRIMARY KEY)", "INSERT INTO t "+rows+"SELECT i FROM n",
		"INSERT INTO k "+rows+"SELECT i FROM n", "DELETE FROM t WHERE a % 3 = 0", "DELETE FROM k WHERE id % 3 = 0")
	for table, reason := range map[string]plugins.Reason{"t": plugins.ReasonChanged, "k": plugins.ReasonUnknown} {
		r, err := Plugin().NewReader(f.config(`{"table": "`+table+`"}`), setup())
		if err != nil {
			t.Fatal(err)
		}
		splits, err := r.(plugins.Splitter).Splits(context.Background(), 2)
		if err != nil {
			t.Fatal(err)
		}
		f.exec("VACUUM")
		f.exec("CREATE TABLE new_" + table + " (id INTEGER PRIMARY KEY AUTOINCREMENT, a UNIQUE)")
		if err := r.Open(context.Background(), splits[0], ""); plugins.ReasonOf(err) != reason {
			t.Errorf("table %s: error %v, want reason %q", table, err, reason)
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	}
}

// A sync reads the rows of linked tables again in one view. Without the write-ahead log, a view would stall the writers.
func TestViewNeedsAWriteAheadLogAndHidesLaterRows(t *testing.T) {
	f := newFile(t, "CREATE TABLE users (id)", "CREATE TABLE orders (id)", "INSERT INTO users VALUES (1)", "INSERT INTO orders VALUES (1)")
	users := f.reader(`{"table": "users"}`)
	if _, err := users.Reader.(plugins.ViewOpener).OpenView(t.Context()); !errors.Is(err, errors.ErrUnsupported) {
		t.Fatalf("a view without the write-ahead log: %v", err)
	}
	f.exec("PRAGMA journal_mode = wal")
	users = f.reader(`{"table": "users"}`)
	if _, err := users.Reader.(plugins.ViewOpener).OpenView(t.Context()); err != nil {
		t.Fatal(err)
	}
	rows, _ := f.readWith(users)
	f.exec("INSERT INTO users VALUES (2)", "INSERT INTO orders VALUES (2)")
	orders := f.reader(`{"table": "orders"}`)
	if err := orders.Reader.(plugins.SnapshotHeir).InheritSnapshot(users.Reader); err != nil {
		t.Fatal(err)
	}
	later, _ := f.readWith(orders)
	if got := append(rows, later...); !slices.Equal(got, []string{"1", "1"}) {
		t.Errorf("the view has the users and orders %q", got)
	}
}

// TestMissingFile: no file is made where there is none.
func TestMissingFile(t *testing.T) {
	f := newFile(t)
	r, err := Plugin().NewReader(f.config(`{"table": "t", "url": "sqlite:`+f.path+`x"}`), setup())
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	for range 2 {
		_, err := r.(plugins.Describer).Describe(context.Background())
		if plugins.ReasonOf(err) != plugins.ReasonNotFound || plugins.ClassOf(err) != plugins.Fatal {
			t.Errorf("error %v, want one with reason %q", err, plugins.ReasonNotFound)
		}
	}
}

func TestURLs(t *testing.T) {
	for text, want := range map[string]string{
		"jdbc:sqlite:/data/a b.db": "/data/a b.db", "sqlite:///data/a.db": "/data/a.db", "JDBC:SQLite:file:/data/a.db?cache=shared": "/data/a.db",
		"jdbc:sqlite::memory:": "", "jdbc:sqlite:": "", "jdbc:mysql://h/d": "", "/data/a.db": "",
	} {
		got, err := parseURL(text)
		if file := strings.Join(got.Addresses, ""); file != want || (err == nil) != (want != "") {
			t.Errorf("%s is file %q, error %v, want %q", text, file, err, want)
		}
	}
	if got, err := parseURL("sqlite:a.db"); err != nil || got.Database != "a.db" || !strings.HasPrefix(got.Addresses[0], "/") {
		t.Errorf("a relative path is %+v, error %v", got, err)
	}
}

// TestLocal: `weft submit` can say that a container finds no such file.
func TestLocal(t *testing.T) {
	f := newFile(t)
	r, err := Plugin().NewReader(f.config(`{"table": "t", "url": "sqlite:a.db"}`), setup())
	if err != nil {
		t.Fatal(err)
	}
	w, err := f.writer(`{"table": "t", "url": "sqlite:a.db"}`)
	if err != nil {
		t.Fatal(err)
	}
	for _, side := range []any{r, w} {
		if got := append(plugins.SourceInfoOf(side).LocalFiles, plugins.TargetInfoOf(side).LocalFiles...); len(got) != 1 || got[0] != "a.db" {
			t.Errorf("%T: %q", side, got)
		}
	}
}

// TestWhatIsMissing: names that are not there have a reason of their own, and a hint.
func TestWhatIsMissing(t *testing.T) {
	f := newFile(t, "CREATE TABLE orders (id INTEGER PRIMARY KEY)")
	for _, settings := range []string{`{"table": "order"}`, `{"table": "orders", "column": ["idd"]}`, `{"customSql": "SELECT idd FROM orders"}`} {
		r, err := Plugin().NewReader(f.config(settings), setup())
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		if _, err := r.(plugins.Describer).Describe(context.Background()); plugins.ReasonOf(err) != plugins.ReasonNotFound {
			t.Errorf("%s: error %v, want reason %q", settings, err, plugins.ReasonNotFound)
		}
	}
}

// A column named rowid hides the real one and need not be unique.
func TestColumnNamedRowid(t *testing.T) {
	f := newFile(t, "CREATE TABLE t (RowId INT)", "INSERT INTO t WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 21000) SELECT nullif(i % 3, 0) FROM n")
	if got, _ := f.read(`{"table": "t"}`); len(got) != 21000 {
		t.Errorf("%d rows, want 21000", len(got))
	}
}

func TestContentlessTableIsRefused(t *testing.T) {
	f := newFile(t, "CREATE VIRTUAL TABLE bare USING fts5(body, content='')", "CREATE VIEW shown AS SELECT body AS text FROM bare",
		`CREATE VIRTUAL TABLE quoted USING FTS5("a b" UNINDEXED, CONTENT = "", tokenize = 'porter ascii')`, "CREATE VIRTUAL TABLE short USING fts5(body,content=)",
		"CREATE VIRTUAL TABLE mixed USING fts5(body, id UNINDEXED, content='', contentless_unindexed=1)",
		"CREATE VIRTUAL TABLE plain USING fts5(content)", "CREATE TABLE notes (body)", "CREATE VIRTUAL TABLE outer_texts USING fts5(body, content='notes')")
	for settings, isRefused := range map[string]bool{
		`{"table": "BARE"}`: true, `{"table": "shown"}`: true, `{"table": "quoted"}`: true, `{"table": "short"}`: true, `{"table": "mixed"}`: true,
		`{"table": "bare", "column": ["body"]}`: true, `{"customSql": "SELECT * FROM bare"}`: true,
		`{"customSql": "SELECT rowid FROM bare('word')"}`: false, `{"customSql": "SELECT id FROM mixed"}`: false,
		`{"table": "plain"}`: false, `{"table": "outer_texts"}`: false,
	} {
		r, err := Plugin().NewReader(f.config(settings), setup())
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		_, err = r.(plugins.Describer).Describe(context.Background())
		if (err != nil) != isRefused || isRefused && !strings.Contains(err.Error(), "contentless") {
			t.Errorf("%s: error %v, want a refusal: %t", settings, err, isRefused)
		}
	}
}
