package mysql

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
)

// An account that may read the job's columns, but not the key, reads the table as one
// split.
func TestKeyThatMayNotBeRead(t *testing.T) { onServers(t, testKeyThatMayNotBeRead) }

func testKeyThatMayNotBeRead(t *testing.T, s *schema, _ bool) {
	user := "clerk_" + s.name
	s.exec("CREATE TABLE k (id INT PRIMARY KEY, a INT, b INT)", "CREATE TABLE k2 (a INT, id INT, b INT, PRIMARY KEY (a, id))",
		"INSERT INTO k VALUES (1, 10, 100), (2, 20, 200)", "INSERT INTO k2 (id, a, b) SELECT * FROM k",
		"CREATE USER "+user+" IDENTIFIED BY 'test'")
	t.Cleanup(func() {
		if _, err := s.db.Admin().Exec("DROP USER " + user); err != nil {
			t.Error(err)
		}
	})
	for _, table := range []string{"k", "k2"} {
		s.exec(fmt.Sprintf("GRANT SELECT (a, b), INSERT (id) ON %s.%s TO %s", s.name, table, user))
		for _, more := range []string{"", `, "splitPk": "id"`} {
			r := s.reader(fmt.Sprintf(`{"username": %q, "table": [%q], "column": ["b", "a"]%s}`, user, table, more))
			for _, f := range r.Check(t.Context()) {
				if f.Severity == plugins.Fail || table == "k" && f.Severity == plugins.Warn && !strings.Contains(f.Text, "may not read column id") {
					t.Errorf("%s: %+v", table, f)
				}
			}
			r.MinRows = 1
			rows, _ := readAll(t, r, splitsOf(t, r, 8))
			slices.Sort(rows)
			if !slices.Equal(rows, []string{"100|10", "200|20"}) {
				t.Errorf("%s%s: %q", table, more, rows)
			}
		}
	}
}

// An index that the optimizer may not use cannot be named in a query either.
func TestIndexesThatAreNotUsed(t *testing.T) {
	onServersFrom(t, cluster.MySQL80, testIndexesThatAreNotUsed)
}

func testIndexesThatAreNotUsed(t *testing.T, s *schema, mariaDB bool) {
	unused := pick.If(mariaDB, "IGNORED", "INVISIBLE")
	s.exec("CREATE TABLE x (id INT PRIMARY KEY, a INT, b INT NOT NULL, INDEX by_a (a) "+unused+", UNIQUE by_b (b) "+unused+")",
		"INSERT INTO x VALUES (1, 1, 1), (2, 2, 2), (3, NULL, 3), (4, 4, 4)",
		"CREATE TABLE y (a INT, b INT, UNIQUE (a), INDEX by_b (b) "+unused+")", "INSERT INTO y SELECT a, b FROM x")
	for table, columns := range map[string][]string{"x": {"id", "a", "b"}, "y": {"a", "b"}} {
		for _, splitPk := range columns {
			r := s.reader(fmt.Sprintf(`{"table": [%q], "splitPk": %q}`, table, splitPk))
			r.MinRows = 1
			if rows, _ := readAll(t, r, splitsOf(t, r, 8)); len(rows) != 4 {
				t.Errorf("%s by %s: %d rows", table, splitPk, len(rows))
			}
		}
	}
}

// Columns that SELECT * leaves out are not delivered, and no change of the table.
func TestInvisibleColumns(t *testing.T) { onServersFrom(t, cluster.MySQL80, testInvisibleColumns) }

func testInvisibleColumns(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE i (my_row_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT INVISIBLE PRIMARY KEY, a INT, twice INT AS (2*a))",
		"INSERT INTO i (a) VALUES (5), (6)")
	for column, want := range map[string][]string{`["*"]`: {"5|10", "6|12"}, `["my_row_id", "a"]`: {"1|5", "2|6"}} {
		r := s.reader(`{"table": ["i"], "column": ` + column + `}`)
		if rows, _ := readAll(t, r, splitsOf(t, r, 4)); !slices.Equal(rows, want) {
			t.Errorf("%s: %q, want %q", column, rows, want)
		}
	}
	r := s.reader(`{"table": ["i"]}`)
	splits := splitsOf(t, r, 1)
	s.exec("ALTER TABLE i ADD more INT")
	if err := r.Open(t.Context(), splits[0], ""); err == nil || !strings.Contains(err.Error(), ": column more (") || strings.Contains(err.Error(), "my_row_id") {
		t.Error(err)
	}
}

// Tables are found by a pattern when the run is planned.
func TestTablePattern(t *testing.T) { onServers(t, testTablePattern) }

func testTablePattern(t *testing.T, s *schema, _ bool) {
	for _, name := range []string{"user_1", "user_2", "user_10", "user_old"} {
		s.exec("CREATE TABLE "+name+" (id INT PRIMARY KEY)", fmt.Sprintf("INSERT INTO %s VALUES (%d)", name, len(name)))
	}
	r := s.reader(`{"table": ["user_[0-9]+"]}`, flinkX)
	splits := splitsOf(t, r, 1)
	s.exec("CREATE TABLE user_11 (id INT PRIMARY KEY)", "INSERT INTO user_11 VALUES (99)")
	later, err := NewReader(s.config(`{"table": ["user_[0-9]+"]}`), r.Setup)
	if err != nil {
		t.Fatal(err)
	}
	defer later.Close()
	rows, _ := readAll(t, later.(*Reader), splits)
	if slices.Sort(rows); !slices.Equal(rows, []string{"6", "6", "7"}) {
		t.Errorf("%q", rows)
	}
	none, err := NewReader(s.config(`{"table": ["order_[0-9]+"]}`), s.setup())
	if err != nil {
		t.Fatal(err)
	}
	defer none.Close()
	found := none.(*Reader).Check(t.Context())
	if len(found) != 1 || found[0].Severity != plugins.Fail || !strings.Contains(found[0].Text, "there is no table like order_[0-9]+") {
		t.Errorf("%+v", found)
	}
}

// A missing permission stops a run before preSql, also if nobody calls Check. Permissions for the
// job's columns are enough.
func TestPermissionsAreCheckedBeforePreSQL(t *testing.T) {
	onServers(t, func(t *testing.T, s *schema, _ bool) {
		user := "pre_" + s.name
		s.exec("CREATE TABLE t (other int, id int PRIMARY KEY)", "CREATE USER "+user+" IDENTIFIED BY 'plain'", "GRANT SELECT, DELETE ON t TO "+user)
		prepare := func() error {
			return s.reading("pre", "", `{"table": "t", "column": ["id"], "username": "`+user+`", "password": "plain",
				"exactlyOnce": false, "writeMode": "update", "preSql": "DELETE FROM t"}`).Prepare(t.Context())
		}
		if err := prepare(); plugins.ReasonOf(err) != plugins.ReasonPermission {
			t.Errorf("without INSERT: %v", err)
		}
		s.exec("GRANT INSERT (id), UPDATE (id) ON t TO " + user)
		if err := prepare(); err != nil {
			t.Errorf("with permissions for the column: %v", err)
		}
	})
}
