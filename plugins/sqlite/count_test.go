package sqlite

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/plugins"
)

const (
	plainTable = `CREATE TABLE t (id INTEGER PRIMARY KEY, s TEXT); CREATE TABLE other (id INTEGER, s TEXT); `
	onTwo      = `CREATE TRIGGER two BEFORE INSERT ON t WHEN new.id = 2 BEGIN `
	skipsTwo   = onTwo + `SELECT raise(IGNORE); END; `
	routesTwo  = onTwo + `INSERT INTO other VALUES (new.id, new.s); SELECT raise(IGNORE); END; `
	logsAll    = `CREATE TRIGGER log AFTER INSERT ON t BEGIN INSERT INTO other VALUES (-new.id, 'log'); END; `
)

// Each row is either stored once, or dirty.
func TestRowsThatSQLiteSkips(t *testing.T) {
	for _, c := range []struct{ schema, settings, dirty, stored string }{
		{plainTable + skipsTwo, `{}`, "2|a constraint ", "1 3"},
		{plainTable + skipsTwo + logsAll, `{"writeMode": "update"}`, "2|a constraint ", "-3 -1 1 3"},
		{plainTable + routesTwo, `{}`, "", "1 2 3"},
		{`CREATE TABLE t (id INTEGER, s TEXT); CREATE TABLE other (id); ` + onTwo + `SELECT raise(FAIL, 'no'); END`, `{}`, "2|a constraint ", "1 3"},
		{`CREATE TABLE t (id INTEGER, s TEXT UNIQUE ON CONFLICT IGNORE); CREATE TABLE other (id)`, `{}`, "2|a constraint ", "1 3"},
		{`CREATE TABLE t (id INTEGER, s TEXT UNIQUE ON CONFLICT ROLLBACK); CREATE TABLE other (id)`, `{}`, "2|a duplicate ", "1 3"},
		{`CREATE TABLE t (id INTEGER, s TEXT, PRIMARY KEY (id, s)); CREATE TABLE other (id); INSERT INTO t VALUES (2, 'a')`, `{"writeMode": "update"}`, "", "1 2 3"},
	} {
		f := newFile(t, c.schema)
		l := f.load(0, idAndText, c.settings)
		dirty := l.write("1|a", "2|a", "3|b")
		if err := l.seal(0); err != nil {
			t.Fatal(err)
		}
		stored, _ := f.read(`{"customSql": "SELECT id FROM t UNION ALL SELECT id FROM other ORDER BY 1"}`)
		if diff := cmp.Diff([]string{c.dirty, c.stored}, []string{strings.Join(dirty, ", "), strings.Join(stored, " ")}); diff != "" {
			t.Errorf("%s: %s", c.schema, diff)
		}
	}
}

func TestKeyOfAnotherSlotIsNotIgnored(t *testing.T) {
	f := newFile(t, `CREATE TABLE t (id INTEGER, s TEXT UNIQUE ON CONFLICT IGNORE)`)
	l := f.load(0, idAndText)
	l.write("1|a", "2|b")
	f.exec(`INSERT INTO t VALUES (3, 'a')`)
	if err := l.seal(0); err == nil || plugins.ClassOf(err) != plugins.Transient {
		t.Errorf("error %v, want a transient one", err)
	}
}

func TestSwapCountsRows(t *testing.T) {
	const keepsOld = `CREATE TRIGGER keep BEFORE DELETE ON t BEGIN SELECT raise(IGNORE); END`
	for _, c := range []struct{ trigger, failure, stored string }{
		{skipsTwo, "confirmed 1 of 2 rows", "9"}, {routesTwo, "", "1 2"}, {keepsOld, "", "1 2 9"},
	} {
		f := newFile(t, plainTable, `INSERT INTO t VALUES (9, 'old')`, c.trigger)
		l := f.load(0, idAndText, `{"mode": "staging"}`)
		l.write("1|a", "2|b")
		unit, err := l.w.Seal(t.Context(), plugins.Unit{})
		if err != nil {
			t.Fatal(err)
		}
		ops, err := l.w.(plugins.Committer).Plan(t.Context(), []plugins.Manifest{unit})
		if err != nil {
			t.Fatal(err)
		}
		err = l.w.(plugins.Committer).Apply(t.Context(), ops[0])
		stored, _ := f.read(`{"customSql": "SELECT id FROM t UNION ALL SELECT id FROM other ORDER BY 1"}`)
		if (err == nil) != (c.failure == "") || err != nil && !strings.Contains(err.Error(), c.failure) || strings.Join(stored, " ") != c.stored {
			t.Errorf("%s: error %v, rows %v", c.trigger, err, stored)
		}
	}
}
