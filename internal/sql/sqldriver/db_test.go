package sqldriver

import (
	"context"
	"database/sql"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	_ "modernc.org/sqlite"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// openTest returns a connection to a database of its own.
func openTest(t *testing.T, path, begin string) *DB {
	t.Helper()
	pool, err := sql.Open("sqlite", path)
	if err != nil {
		t.Fatal(err)
	}
	d, err := OpenDB(t.Context(), pool, begin, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.Close)
	return d
}

func execAll(t *testing.T, d *DB, statements ...string) {
	t.Helper()
	for _, statement := range statements {
		if _, err := d.Exec(t.Context(), statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
}

// shown returns the rows of a query, their values parted by spaces.
func shown(t *testing.T, d *DB, query string) []string {
	t.Helper()
	rows, err := d.Query(t.Context(), query)
	if err != nil {
		t.Fatal(err)
	}
	list := make([]string, len(rows))
	for i, row := range rows {
		for _, v := range row {
			if v == nil {
				list[i] += " NULL"
			} else {
				list[i] += " " + *v
			}
		}
	}
	return list
}

// A transaction begins as the statement says, or as the driver has it, and what was not
// committed is gone.
func TestTransactionsOfADriver(t *testing.T) {
	for _, begin := range []string{"", "BEGIN IMMEDIATE"} {
		path := filepath.Join(t.TempDir(), "t.db")
		d := openTest(t, path, begin)
		execAll(t, d, "CREATE TABLE t (v int)", "BEGIN", "INSERT INTO t VALUES (1)", "ROLLBACK", "BEGIN", "INSERT INTO t VALUES (2)", "COMMIT", "BEGIN", "INSERT INTO t VALUES (3)")
		if !d.InTransaction() {
			t.Errorf("%q: no transaction is open behind BEGIN", begin)
		}
		d.Close()
		if got := shown(t, openTest(t, path, begin), "SELECT v FROM t"); cmp.Diff([]string{" 2"}, got) != "" {
			t.Errorf("%q: rows %q, want 2 alone", begin, got)
		}
	}
}

// After a statement that was broken off nobody knows what became of it.
func TestInterruptedSessionIsBroken(t *testing.T) {
	d := openTest(t, ":memory:", "")
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err := d.Query(ctx, "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n")
	if err == nil || !d.Broken() {
		t.Errorf("%v, broken %t, want a broken session", err, d.Broken())
	}
}

func TestInserts(t *testing.T) {
	columns := []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "n", Kind: plugins.KindUint64}, {Name: "d", Kind: plugins.KindDecimal},
		{Name: "s", Kind: plugins.KindString, Nullable: true}, {Name: "at", Kind: plugins.KindDatetime, Scale: 3}}
	system := sqldb.System{Dialect: sqldb.Dialect{Quotes: '"', Placeholder: func(int) string { return "?" }, Insert: sqldb.OnConflict, MaxParameters: 20, EmptyIsNull: true},
		ErrorClassifier: sqldb.ErrorClassifier{RowError: func(_ *sqldb.LoadTarget, err error) (plugins.RowError, bool) {
			return plugins.RowError{Code: plugins.RowDuplicate}, strings.Contains(err.Error(), "UNIQUE")
		}}}
	for _, c := range []struct {
		settings sqlconfig.Config
		want     []string
		refused  int
	}{
		{sqlconfig.Config{WriteMode: "insert"}, []string{" 1 0 old old", " 2 18446744073709551615 0.50 b", " 3 7 0.50 c", " 5 7 0.50 e"}, 2},
		{sqlconfig.Config{WriteMode: "upsert"}, []string{" 1 7 0.50 NULL", " 2 18446744073709551615 0.50 b", " 3 7 0.50 d", " 5 7 0.50 e"}, 0},
		{sqlconfig.Config{WriteMode: "upsert", AllReplace: new(bool)}, []string{" 1 7 0.50 old", " 2 18446744073709551615 0.50 b", " 3 7 0.50 d", " 5 7 0.50 e"}, 0},
		{sqlconfig.Config{WriteMode: "replace"}, []string{" 1 7 0.50 NULL", " 2 18446744073709551615 0.50 b", " 3 7 0.50 d", " 5 7 0.50 e"}, 0},
	} {
		d := openTest(t, ":memory:", "BEGIN IMMEDIATE")
		execAll(t, d, `CREATE TABLE t (id INTEGER PRIMARY KEY, n text, d text, s text, "at" text)`, "INSERT INTO t VALUES (1, '0', 'old', 'old', '')")
		c.settings.BatchSize = 100
		c.settings.Validate(nil, nil, 64) // it parses the mode; that no server is named does not matter here
		w := &sqlwrite.Writer{Mapper: sqlwrite.Mapper{Job: &sqldb.Job{System: system, Config: &c.settings}}}
		l := &sqlwrite.Load{System: &w.System, Session: testSession{d}, Config: w.Config, LoadTarget: sqldb.LoadTarget{Table: new(sqldb.Table)}}
		if c.settings.Writes() != sqlconfig.Insert {
			l.Key = []int{0}
		}
		for i, column := range columns {
			l.Columns = append(l.Columns, sqldb.SentColumn{TargetColumn: sqldb.TargetColumn{Column: column}, BatchIndex: i})
		}
		intake, err := w.NewConverter(plugins.Attempt{Columns: columns, Target: columns}, make([]sqldb.TargetColumn, len(columns)), l.Key)
		if err != nil {
			t.Fatal(err)
		}
		l.Converter = intake
		n := NewInsertSender(d, l, sqlconn.Table{Name: "t"})
		b := plugins.NewBatch(columns)
		for i, text := range []string{"", "b", "c", "d", "e"} {
			b.Columns[0].AppendInt([]int64{1, 2, 3, 3, 5}[i])
			b.Columns[1].AppendInt([]int64{7, -1, 7, 7, 7}[i])
			b.Columns[2].AppendString("0.50")
			b.Columns[3].AppendString(text)
			b.Columns[4].AppendInt(1_500_000)
			b.EndRow(8)
		}
		l.Convert(b)
		if err := n.Send(t.Context(), b, l.Rows(b)); err != nil {
			t.Fatal(err)
		}
		execAll(t, d, "COMMIT")
		if diff := cmp.Diff(c.want, shown(t, d, "SELECT id, n, d, s FROM t ORDER BY id")); diff != "" || l.Refusals.Len() != c.refused {
			t.Errorf("%s: %d rows refused, want %d (-want +got):\n%s", c.settings.Writes(), l.Refusals.Len(), c.refused, diff)
		}
		if got := shown(t, d, `SELECT DISTINCT "at" FROM t WHERE id = 5`); got[0] != " 1970-01-01 00:00:01.500" {
			t.Errorf("a time is stored as %q", got)
		}
	}
}

// testSession has no catalog, which no test here asks.
type testSession struct{ *DB }

func (testSession) ReadOnly(context.Context) bool                 { return false }
func (testSession) ServerVersion(context.Context) (string, error) { return "", nil }
func (testSession) DescribeTable(context.Context, sqlconn.Table) (*sqldb.Table, error) {
	return nil, nil
}
