package mysql

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// until asks for the upper end and reads what lies below it.
func untilAndRows(t *testing.T, r *Reader) (string, []string) {
	t.Helper()
	location, ok, err := r.Until(t.Context())
	if err != nil || !ok {
		t.Fatal(location, ok, err)
	}
	rows, _ := readAll(t, r, splitsOf(t, r, 3))
	slices.Sort(rows)
	return location, rows
}

// Each run reads what was added since the one before, up to what was there
// when it began; rows without a value are in none.
func TestIncrement(t *testing.T) { onServers(t, testIncrement) }

func testIncrement(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE i (id int PRIMARY KEY, at datetime(3), KEY (at))",
		"INSERT INTO i VALUES (1, '2024-01-01 10:00:00.5'), (2, '2024-01-02'), (3, NULL)")
	settings := `{"table": "i", "column": ["id"], "increColumn": "at"}`
	start := func(at string) func(*plugins.Setup) { return func(u *plugins.Setup) { u.StartLocation = at } }
	at, rows := untilAndRows(t, s.reader(settings))
	if at != "2024-01-02 00:00:00.000" || !cmp.Equal(rows, []string{"1", "2"}) {
		t.Fatalf("%s %v", at, rows)
	}
	again, rows := untilAndRows(t, s.reader(settings, start(at)))
	if again != at || len(rows) != 0 {
		t.Fatalf("nothing new, yet %s %v", again, rows)
	}
	s.exec("INSERT INTO i VALUES (4, '2024-01-02 00:00:00.001'), (5, '2024-01-01'), (6, '2024-01-03')")
	r := s.reader(settings, start(at))
	if _, _, err := r.Until(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.exec("INSERT INTO i VALUES (7, '2024-01-04')") // too late for this run
	rows, _ = readAll(t, r, splitsOf(t, r, 1))
	slices.Sort(rows)
	if !cmp.Equal(rows, []string{"4", "6"}) {
		t.Fatal(rows)
	}
}

// With useMaxFunc the newest value waits for the next run, and startLocation
// is inclusive, as in FlinkX.
func TestIncrementUseMaxFunc(t *testing.T) { onServers(t, testIncrementUseMaxFunc) }

func testIncrementUseMaxFunc(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE i (id int PRIMARY KEY, n bigint, KEY (n))", "INSERT INTO i VALUES (1, 10), (2, 20), (3, 20), (4, 30), (5, 30)")
	settings := `{"table": "i", "column": ["id", "n"], "increColumn": "1", "startLocation": 10, "useMaxFunc": true}`
	at, rows := untilAndRows(t, s.reader(settings))
	if at != "20" || !cmp.Equal(rows, []string{"1|10", "2|20", "3|20"}) {
		t.Errorf("%s %v", at, rows)
	}
	s.exec("INSERT INTO i VALUES (6, 31)")
	at, rows = untilAndRows(t, s.reader(settings, func(u *plugins.Setup) { u.StartLocation = at }))
	if at != "30" || !cmp.Equal(rows, []string{"4|30", "5|30"}) {
		t.Errorf("%s %v", at, rows)
	}
}

func TestIncrementOfEmptyTable(t *testing.T) { onServers(t, testIncrementOfEmptyTable) }

func testIncrementOfEmptyTable(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE i (id bigint unsigned PRIMARY KEY)")
	at, rows := untilAndRows(t, s.reader(`{"table": "i", "increColumn": "id"}`))
	if at != "" || len(rows) != 0 {
		t.Errorf("%q %v", at, rows)
	}
	s.exec("INSERT INTO i VALUES (18446744073709551615)")
	if at, rows = untilAndRows(t, s.reader(`{"table": "i", "increColumn": "id"}`)); at != "18446744073709551615" || len(rows) != 1 {
		t.Errorf("%q %v", at, rows)
	}
}

func TestIncrementOverTables(t *testing.T) { onServers(t, testIncrementOverTables) }

func testIncrementOverTables(t *testing.T, s *schema, _ bool) {
	for i := range 3 {
		s.exec(fmt.Sprintf("CREATE TABLE i_%d (id int PRIMARY KEY, d decimal(5,1))", i), fmt.Sprintf("INSERT INTO i_%d VALUES (%d, %d.5), (10, 1)", i, i, 9-i))
	}
	at, rows := untilAndRows(t, s.reader(`{"table": "i_[0-2]", "increColumn": "d", "startLocation": "1.0"}`))
	if at != `["9.5","8.5","7.5"]` || !cmp.Equal(rows, []string{"0|9.5", "1|8.5", "2|7.5"}) {
		t.Errorf("%s %v", at, rows)
	}
	// A table whose numbers lag behind those of another has its own position.
	s.exec("INSERT INTO i_2 VALUES (3, 8.0)")
	at, rows = untilAndRows(t, s.reader(`{"table": "i_[0-2]", "increColumn": "d"}`, func(u *plugins.Setup) { u.StartLocation = at }))
	if at != `["9.5","8.5","8.0"]` || !cmp.Equal(rows, []string{"3|8.0"}) {
		t.Errorf("%s %v", at, rows)
	}
}

func TestIncrementColumnThatCannotCount(t *testing.T) {
	onServers(t, testIncrementColumnThatCannotCount)
}

func testIncrementColumnThatCannotCount(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE i (id int PRIMARY KEY, v varchar(5))")
	_, _, err := s.reader(`{"table": "i", "increColumn": "v"}`).Until(t.Context())
	if e := errorOf(t, err); e.Class != plugins.Fatal || e.Reason != plugins.ReasonConfig {
		t.Error(err)
	}
}

// FlinkX compares a text column as text, so jobs keep times in one.
func TestIncrementOfTextInFlinkX(t *testing.T) { onServers(t, testIncrementOfTextInFlinkX) }

func testIncrementOfTextInFlinkX(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE i (id int PRIMARY KEY, at varchar(19))", "INSERT INTO i VALUES (1, '2024-01-01 09:00:00'), (2, '2024-01-01 11:00:00')")
	after := func(at string) *Reader {
		c := s.config(`{"table": "i", "column": ["id"], "increColumn": "at", "startLocation": "2024-01-01 10:00:00"}`)
		c.DefaultsOf(plugins.DialectFlinkX)
		return s.readerOf(c, flinkX, func(u *plugins.Setup) { u.StartLocation = at })
	}
	at, rows := untilAndRows(t, after(""))
	if at != "2024-01-01 11:00:00" || !cmp.Equal(rows, []string{"2"}) {
		t.Fatalf("%s %v", at, rows)
	}
	s.exec("INSERT INTO i VALUES (3, '2024-01-02 08:00:00')")
	if at, rows = untilAndRows(t, after(at)); at != "2024-01-02 08:00:00" || !cmp.Equal(rows, []string{"3"}) {
		t.Errorf("%s %v", at, rows)
	}
}

// A table that counts from a lower number again is no table without news; one that was
// emptied, or whose newest rows were deleted, is.
func TestIncrementOfTableThatCountsAgain(t *testing.T) {
	onServers(t, func(t *testing.T, s *schema, _ bool) {
		for _, numbered := range []bool{true, false} {
			s.exec("DROP TABLE IF EXISTS i", "CREATE TABLE i (id int PRIMARY KEY "+pick.If(numbered, "AUTO_INCREMENT", "")+", v int)", "INSERT INTO i VALUES (1, 1), (2, 2), (3, 3)")
			want := func(restarted bool, what string) {
				t.Helper()
				r := s.reader(`{"table": "i", "increColumn": "id", "where": "v > 0"}`, func(u *plugins.Setup) { u.StartLocation = "3" })
				at, _, err := r.Until(t.Context())
				if restarted != (plugins.ReasonOf(err) == plugins.ReasonPosition) || !restarted && (err != nil || at != "3") {
					t.Errorf("numbered by the server: %v, %s: %q %v", numbered, what, at, err)
				}
			}
			want(false, "nothing new")
			if numbered {
				s.exec("DELETE FROM i WHERE id > 1")
				want(false, "the newest rows deleted")
			}
			s.exec("UPDATE i SET v = 0")
			want(false, "rows that do not satisfy the condition")
			s.exec("TRUNCATE i")
			want(false, "emptied")
			s.exec("INSERT INTO i VALUES (1, 7), (2, 8)")
			want(true, "counting again")
		}
	})
}

// What the condition of an earlier run has passed over is found by the server.
func TestRelateByRows(t *testing.T) { onServers(t, testRelateByRows) }

func testRelateByRows(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE i (id int PRIMARY KEY, a int, b int)", "INSERT INTO i VALUES (1, 1, 0), (2, 1, 1), (3, 0, 1), (4, NULL, 1)")
	for _, c := range []struct {
		settings    string
		earlier     plugins.Stream
		from, until string
		want        plugins.Relation
	}{
		{`"table": "i", "where": "a = 1"`, plugins.Stream{Condition: "a >= 1 or b = 1"}, "", "4", plugins.Within},
		{`"table": "i", "where": "b = 1"`, plugins.Stream{Condition: "a = 1 or b = 2"}, "", "4", plugins.Unclear},
		{`"table": "i", "where": "b = 1"`, plugins.Stream{Condition: "a = 1 or b = 2"}, "", "2", plugins.Within},
		{`"table": "i", "where": "b = 1"`, plugins.Stream{Condition: "a = 1 or b = 2"}, "2", "3", plugins.Unclear},
		{`"table": "i", "where": "b = 1"`, plugins.Stream{Condition: "gone = 1 or b = 1"}, "", "4", plugins.Unclear},
		{`"table": "i"`, plugins.Stream{Condition: "a = 1 or b = 1"}, "", "4", plugins.Within},
		{`"customSql": "SELECT id, a FROM i WHERE a = 1 OR b = 5"`, plugins.Stream{Query: "select id from i where a >= 1 or b = 1"}, "", "4", plugins.Within},
		{`"customSql": "SELECT id FROM i WHERE b = 1 or a = 5"`, plugins.Stream{Query: "select id from i where a = 1 or b = 2"}, "", "4", plugins.Unclear},
		{`"customSql": "SELECT id FROM i"`, plugins.Stream{Query: "select id, a from i"}, "", "4", plugins.Same},
		{`"customSql": "SELECT id FROM i LIMIT 5"`, plugins.Stream{Query: "select id from i"}, "", "4", plugins.Unclear},
		{`"customSql": "SELECT id FROM i WHERE a = 1"`, plugins.Stream{Query: "select id from i where a = 2"}, "", "", plugins.Apart},
	} {
		r := s.reader("{" + c.settings + `, "increColumn": "id"}`)
		if got, err := r.Relate(t.Context(), c.earlier, c.from, c.until); got != c.want || err != nil {
			t.Errorf("%s to %+v, %s to %s: %q %v, want %q", c.settings, c.earlier, c.from, c.until, got, err, c.want)
		}
	}
}
