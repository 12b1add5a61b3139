package sqlread

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// testJob reads two tables, or what change makes of it.
func testJob(t *testing.T, change func(*Config, *sqlconn.Endpoint)) Job {
	t.Helper()
	c := NewConfig()
	e := sqlconn.Endpoint{Tables: []sqlconn.Table{{Schema: "s", Name: "a"}, {Name: "b"}}}
	if change != nil {
		change(&c, &e)
	}
	s := testSQL
	s.KeyText = func(_ plugins.Kind, expression string) string { return expression }
	j, err := NewJob(&c, s, plugins.Setup{Dialect: plugins.DialectDataX}, []sqlconn.Endpoint{e}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return j
}

func oneQuery(c *Config, e *sqlconn.Endpoint) {
	e.Tables, e.Queries = nil, []string{"SELECT * FROM t; "}
}

// The key comes first, for the position; constants are no part of the query.
func TestQueryOfSplit(t *testing.T) {
	one := jobsetting.Text("1")
	j := testJob(t, func(c *Config, _ *sqlconn.Endpoint) {
		c.Column = sqlconn.Columns{{Name: "v"}, {Name: "k", Value: &one}, {Name: "now()"}, {Name: "c"}}
		c.Where = "v > 0"
	})
	columns, err := j.ReaderColumns([]plugins.Column{{Name: "v"}, {Name: "now()"}, {Name: "c"}})
	if err != nil {
		t.Fatal(err)
	}
	s := Split{Key: testKey[2:], Ordered: true, Range: Range{Low: Tuple{"5"}, High: Tuple{"9"}}}
	want := "SELECT `c`, `v`, now() FROM `s`.`a` WHERE `c` > 7 AND `c` < 9 AND (v > 0) ORDER BY `a`.`c`"
	if got := j.Query(j.SelectFor(s, columns), s, Tuple{"7"}); got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
	outs, constants, err := j.BatchIndexes(s, columns)
	if diff := cmp.Diff([]int{3, 0, 2}, outs); diff != "" || err != nil || len(constants) != 1 || constants[0].BatchIndex != 1 {
		t.Errorf("%s, constants %v, %v", diff, constants, err)
	}
	j.RowComparison = true
	if got := j.After(testKey, Tuple{"5", "x"}); got != "(`a`, `b`) > (5, 'x')" {
		t.Error(got)
	}
}

// answers is an Asker that knows one row and one column.
type answers struct {
	row    []string
	column plugins.Column
	more   []plugins.Column // behind column
	tables []string
	asked  []string
}

func (a *answers) QueryRow(_ context.Context, _ int, query string) ([]*string, error) {
	a.asked = append(a.asked, query)
	var row []*string
	for i := range a.row {
		row = append(row, &a.row[i])
	}
	return row, nil
}

func (a *answers) QueryColumns(context.Context, int, string) ([]plugins.Column, error) {
	return append([]plugins.Column{a.column}, a.more...), nil
}

func (a *answers) ListTables(context.Context, int, sqlconn.Table) ([]string, error) {
	return a.tables, nil
}

func (a *answers) WrapError(op string, err error) error { return fmt.Errorf("%s: %w", op, err) }

// Containers learn from the plan which tables a pattern has found.
func TestTablesOfAPattern(t *testing.T) {
	pattern := func(c *Config, e *sqlconn.Endpoint) {
		e.Tables = []sqlconn.Table{{Schema: "s", Name: "user_[0-9]+", Pattern: true}, {Name: "b"}}
	}
	j := testJob(t, pattern)
	a := &answers{tables: []string{"user_2", "user_10", "user_", "user_1", "users"}}
	if err := errors.Join(j.Resolve(t.Context(), a), j.Resolve(t.Context(), a)); err != nil {
		t.Fatal(err)
	}
	list, err := j.splits(1, nil, func(whole Split, _ int) ([]Split, error) { return []Split{whole}, nil })
	if err != nil {
		t.Fatal(err)
	}
	later := testJob(t, pattern)
	var got []string
	for i := range list {
		s, _, err := later.ParseSplit(list[len(list)-1-i], "")
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, later.FromItem(s))
	}
	if diff := cmp.Diff([]string{"`b`", "`s`.`user_2`", "`s`.`user_10`", "`s`.`user_1`"}, got); diff != "" {
		t.Error(diff)
	}
	none := testJob(t, pattern)
	if err := none.Resolve(t.Context(), &answers{}); plugins.ReasonOf(err) != plugins.ReasonNotFound {
		t.Error(err)
	}
	growing := testJob(t, func(c *Config, e *sqlconn.Endpoint) { pattern(c, e); c.IncreColumn = "id" })
	if err := growing.Resolve(t.Context(), a); plugins.ReasonOf(err) != plugins.ReasonConfig {
		t.Error(err)
	}
}

func TestSplitsOfQuery(t *testing.T) {
	j := testJob(t, func(c *Config, e *sqlconn.Endpoint) {
		oneQuery(c, e)
		c.SplitPk = "id"
	})
	a := &answers{row: []string{"1", "100"}, column: plugins.Column{Kind: plugins.KindInt64}}
	list, err := j.splits(8, nil, func(whole Split, pieces int) ([]Split, error) { return j.splitQuery(t.Context(), a, whole, pieces) })
	if err != nil {
		t.Fatal(err)
	}
	var labels []string
	for _, s := range list {
		labels = append(labels, s.Label)
		if _, _, err := j.ParseSplit(s, ""); err != nil {
			t.Error(err)
		}
		if _, _, err := j.ParseSplit(s, `["1"]`); plugins.ReasonOf(err) != plugins.ReasonChanged {
			t.Errorf("a position in a split without any: %v", err)
		}
	}
	if diff := cmp.Diff([]string{"id < 51", "id >= 51", "id is null"}, labels); diff != "" {
		t.Error(diff)
	}
	if want := "SELECT MIN(`id`), MAX(`id`) FROM (SELECT * FROM t) weft_query"; a.asked[0] != want {
		t.Errorf("asked %s, want %s", a.asked[0], want)
	}
}

func TestIncrementOfTables(t *testing.T) {
	j := testJob(t, func(c *Config, _ *sqlconn.Endpoint) { c.IncreColumn, c.StartLocation = "id", "5" })
	a := &answers{row: []string{"9"}, column: plugins.Column{Kind: plugins.KindInt64}}
	for start, want := range map[string]string{"": "SELECT MAX(`id`) FROM `b` WHERE `id` > 5", `["9","7"]`: "SELECT MAX(`id`) FROM `b` WHERE `id` > 7"} {
		a.asked = nil
		n, err := j.Increments(t.Context(), a, plugins.Setup{StartLocation: start})
		if err != nil || n.Location() != `["9","9"]` || len(a.asked) != 2 || a.asked[1] != want {
			t.Errorf("%+v %v, asked %q", n, err, a.asked)
		}
	}
	if _, err := j.Increments(t.Context(), a, plugins.Setup{StartLocation: "9"}); plugins.ReasonOf(err) != plugins.ReasonChanged {
		t.Errorf("the place of one table, for two: %v", err)
	}
	a.column = plugins.Column{Kind: plugins.KindString, SourceType: "text"}
	if _, err := j.Increments(t.Context(), a, plugins.Setup{}); err == nil || err.Error() != "read increColumn id: text does not count up" {
		t.Error(err)
	}
}

// A value that no later row will exceed would hide all of them from later runs.
func TestIncrementWithoutAnEnd(t *testing.T) {
	j := testJob(t, func(c *Config, e *sqlconn.Endpoint) {
		c.IncreColumn, c.Where, e.Tables = "at", "paid = 1", e.Tables[1:]
	})
	for _, c := range []struct {
		kind  plugins.Kind
		value string
		good  bool
	}{
		{plugins.KindDatetime, "9999-12-31 00:00:00", false}, {plugins.KindTimestamp, "infinity", false}, {plugins.KindDecimal, "NaN", false},
		{plugins.KindDate, "2999-01-01", false}, {plugins.KindDate, time.Now().AddDate(0, 0, -2).Format(time.DateOnly), true},
		{plugins.KindDatetime, time.Now().Add(14 * time.Hour).UTC().Format(datetimeLayout), true}, {plugins.KindInt64, "9", true},
	} {
		a := &answers{row: []string{c.value}, column: plugins.Column{Kind: c.kind}}
		n, err := j.Increments(t.Context(), a, plugins.Setup{})
		if c.good != (err == nil) || c.good && n.Location() != c.value {
			t.Errorf("%s %s: %v, %v", c.kind, c.value, n, err)
		}
		if want := "SELECT MAX(`at`) FROM `b` WHERE (paid = 1)"; a.asked[0] != want {
			t.Errorf("asked %s, want %s", a.asked[0], want)
		}
	}
}

// What grows is told apart by database, table and column, not by the server.
func TestGrows(t *testing.T) {
	of := func(database, host, table, column string) string {
		return testJob(t, func(c *Config, e *sqlconn.Endpoint) {
			c.IncreColumn = jobsetting.Text(column)
			*e = sqlconn.Endpoint{Tables: []sqlconn.Table{{Name: table}}, Targets: []sqlconn.Target{{Addresses: []string{host}, Database: database}}}
		}).Grows()
	}
	one := of("shop", "a:1", "orders", "id")
	if one != of("shop", "b:2", "orders", "id") || of("shop", "a:1", "orders", "") != "" {
		t.Errorf("%q", one)
	}
	for _, other := range []string{of("shop", "a:1", "orders", "at"), of("shop", "a:1", "items", "id"), of("hr", "a:1", "orders", "id")} {
		if one == other {
			t.Errorf("%q twice", one)
		}
	}
	query := func(text string) string {
		return testJob(t, func(c *Config, e *sqlconn.Endpoint) {
			c.IncreColumn = "id"
			*e = sqlconn.Endpoint{Queries: []string{text}}
		}).Grows()
	}
	if a, b := query("SELECT id FROM orders o JOIN items i USING (id)"), query("select id, v\nfrom (select * from orders) o join items i using (id)"); a != b {
		t.Errorf("another list of columns: %q, then %q", a, b)
	}
	if query("SELECT id FROM orders") == query("SELECT id FROM items") {
		t.Error("queries of two tables are one")
	}
}

// shelf is a Database with one table, which is never read; the second of the job is gone.
type shelf struct {
	RowSource
	answers
	table Table
}

func (s *shelf) DescribeServer(context.Context, int) (string, error) { return "connected", nil }

func (s *shelf) TableColumns(_ context.Context, _ int, t sqlconn.Table) ([]TableColumn, error) {
	return s.table.Columns, nil
}

func (s *shelf) DescribeTable(_ context.Context, _ int, t sqlconn.Table) (Table, error) {
	if t.Name == "b" {
		return Table{}, errors.New("gone")
	}
	return s.table, nil
}

func (s *shelf) ResultColumns(ctx context.Context, end int, query string) ([]plugins.Column, error) {
	return s.QueryColumns(ctx, end, query)
}

func (s *shelf) CheckQuery(context.Context, int, string) error { return nil }

func (s *shelf) IsTableMissing(error) bool { return false }

// Each finding stands under the setting that it is about.
func TestCheck(t *testing.T) {
	j := testJob(t, func(c *Config, _ *sqlconn.Endpoint) {
		c.IncreColumn, c.Column = "at", sqlconn.Columns{{Name: "id"}, {Name: "nmae"}}
		c.LookBack = "0"
	})
	db := &shelf{answers: answers{row: []string{"1"}}, table: Table{Rows: 700000, Columns: []TableColumn{{Name: "id"}, {Name: "name"}, {Name: "at", Nullable: true}},
		Indexes: []Index{{Columns: []string{"at"}, Usable: []bool{true}}}}}
	var got []string
	for _, f := range NewReader(j, plugins.Setup{}, db).Check(t.Context()) {
		got = append(got, strings.TrimSpace(fmt.Sprint(f.Severity, " ", f.Key, ": ", f.Text, " ", f.Hint)))
	}
	want := []string{
		"OK : connected",
		"FAIL column[1]: there is no column nmae did you mean name?",
		"OK table: table s.a: about 700000 rows, 3 columns",
		"WARN table: table s.a: there is no primary key, and no unique one without NULLs; the table is read as one split, which starts again after a failure name an indexed column in splitPk",
		"WARN increColumn: table s.a: there are rows whose at is NULL; no run will ever read them",
		"FAIL table: look up table b: gone",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
