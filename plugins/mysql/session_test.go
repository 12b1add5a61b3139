package mysql

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// The statements that servers may refuse are refused by none that we know.
func TestSessionSetup(t *testing.T) {
	onServers(t, func(t *testing.T, s *schema, _ bool) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY)")
		r := s.reader(`{"table": "t"}`)
		m, err := r.catalogConn(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, statement := range readerSetup(inUTC, nil) {
			if _, err := m.conn.ExecContext(t.Context(), statement.statement); err != nil {
				t.Errorf("%s: %v", statement.statement, err)
			}
		}
		row, err := m.queryRow(t.Context(), "SELECT @@SESSION.sql_mode NOT LIKE '%ZERO_DATE%', @@SESSION.time_zone, @@SESSION.wait_timeout, @@character_set_results")
		if err != nil || sqlconn.Text(row[0]) != "1" || sqlconn.Text(row[1]) != "+00:00" || sqlconn.Text(row[2]) != "86400" || sqlconn.Text(row[3]) != "utf8mb4" {
			t.Errorf("%v %v", row, err)
		}
	})
}

// A server that cuts the results of its users short cuts none of ours: neither
// rows nor the lists of the catalog.
func TestSelectLimitOfTheServer(t *testing.T) {
	onServers(t, func(t *testing.T, s *schema, _ bool) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, a int, b int, c int)", "INSERT INTO t VALUES (1,1,1,1), (2,2,2,2), (3,3,3,3)",
			"CREATE TABLE copy LIKE t", "SET GLOBAL sql_select_limit = 2")
		defer s.exec("SET GLOBAL sql_select_limit = DEFAULT")
		r := s.reader(`{"table": "t"}`)
		splits, err := r.Splits(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		if rows, _ := readAll(t, r, splits); len(rows) != 3 || len(r.Setup.Columns) != 4 {
			t.Errorf("%d rows of %d columns, want 3 of 4", len(rows), len(r.Setup.Columns))
		}
		if _, target := s.prepared("r", r.Setup.Columns, `{"table": "copy"}`); len(target) != 4 {
			t.Errorf("%d columns to write, want 4", len(target))
		}
	})
}

// Statements of the job's own, such as those of DataX's examples, do not change what
// is written and read.
func TestSessionOfTheJob(t *testing.T) {
	onServers(t, func(t *testing.T, s *schema, _ bool) {
		s.exec("SET time_zone = '+00:00'", "CREATE TABLE t (id bigint AUTO_INCREMENT PRIMARY KEY, v varchar(9) CHARACTER SET latin1, at timestamp NULL)")
		const own = `{"table": "t", "session": ["SET SESSION sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES'", "SET time_zone = '+08:00'", "SET autocommit = 0"]}`
		source := []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "v", Kind: plugins.KindString}, {Name: "at", Kind: plugins.KindTimestamp}}
		for i, settings := range []string{`{}`, `{"loadData": "never"}`, `{"exactlyOnce": false, "preSql": "DELETE FROM t"}`} {
			l := s.start(fmt.Sprint("r", i), source, own, settings)
			l.must(l.write(t.Context(), 0, 2, func(b *plugins.Batch, row int) {
				b.Columns[0].AppendInt(int64(row))
				b.Columns[1].AppendString(pick.If(row == 0, `é\`, "中"))
				b.Columns[2].AppendInt(1e15)
			}))
			_, err := l.seal(t.Context())
			l.must(err)
			if len(l.refused) != 1 || l.refused[0].Index != 1 {
				t.Errorf("%s: refused %+v, want row 1", settings, l.refused)
			}
			r := s.reader(own)
			if rows, _ := readAll(t, r, splitsOf(t, r, 1)); len(rows) != 1 || rows[0] != `0|é\|2001-09-09 01:46:40` {
				t.Errorf("%s: read %q", settings, rows)
			}
			s.exec("DELETE FROM t")
		}
	})
}
