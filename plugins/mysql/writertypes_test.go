package mysql

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite/sqlwritetest"
	"github.com/weft-hadoop/weft/plugins"
)

// Every type of both databases, at its limits, goes by every path.
func TestEveryTypeByEveryPath(t *testing.T) { onServers(t, testEveryTypeByEveryPath) }

func testEveryTypeByEveryPath(t *testing.T, s *schema, mariaDB bool) {
	types := []string{"tinyint", "tinyint unsigned", "mediumint", "int unsigned", "bigint", "bigint unsigned", "year", "bit(8)", "bit(64)",
		"decimal(10,2)", "decimal(10,2) unsigned", "decimal(65,30)", "float", "float(7,2)", "double", "double unsigned", "date", "time", "time(6)", "datetime", "datetime(6)",
		"timestamp", "timestamp(6)", "char(5)", "varchar(5)", "varchar(64) character set latin1", "varchar(64) character set utf8mb3", "tinytext",
		"enum('a','b','1')", "set('a','b','1')", "json", "binary(5)", "varbinary(5)", "tinyblob", "geometry"}
	if mariaDB {
		types = append(types, "uuid", "inet6", "inet4")
	}
	sqlwritetest.Run(t, sqlwritetest.Database{
		Types: slices.DeleteFunc(types, s.lacksCharsetOf),
		Exec:  s.exec,
		Rows:  s.rows,
		Text:  textOf,
		// MySQL's parser of JSON can miss the nearest double by one step. It then does so for a literal, too.
		Literal: func(typ, text, got string) bool {
			_, err := strconv.ParseFloat(text, 64)
			return typ == "json" && !mariaDB && err == nil && s.rows("SELECT CAST('" + text + "' AS JSON)")[0][0] == got
		},
		Writer: func(run, settings string) plugins.Writer {
			w, err := s.newWriter(run, settings)
			if err != nil {
				t.Fatal(err)
			}
			return w
		},
		Paths: []sqlwritetest.Path{{Name: "alone", Settings: `"exactlyOnce": false`}, {Name: "load", Settings: `"exactlyOnce": false`},
			{Name: "insert", Settings: `"exactlyOnce": false, "loadData": "never"`}, {Name: "staging", Settings: `"mode": "staging"`},
			{Name: "updated", Settings: `"writeMode": "update"`, Twice: true}, {Name: "replaced", Settings: `"writeMode": "replace"`, Twice: true}},
		Sent: func(w plugins.Writer, what string) {
			m := w.(*sqltarget.Writer).Sender().(*sender)
			if m.loadFailures > 0 {
				t.Errorf("%s: LOAD DATA was taken back, though each row can be inserted", what)
			}
			m.loadFailures, m.loadPause = 0, 0
		},
		Alone: func(w plugins.Writer, b *plugins.Batch) bool {
			m := w.(*sqltarget.Writer).Sender().(*sender)
			if !m.canLoad {
				return false
			}
			m.Convert(b)
			m.findLarge(b)
			rows := m.Rows(b)
			if len(rows) < b.Rows {
				return false
			}
			err := m.loadAll(t.Context(), b, rows)
			m.loadFailures, m.loadPause = 0, 0
			return err == nil
		},
	})
}

// textOf is the SQL of a column's value as text, with every digit.
func textOf(column, typ string) string {
	switch {
	case strings.HasPrefix(typ, "bit"):
		return column + " + 0"
	case typ == "float":
		return column + " * 1e0" // a DOUBLE; MySQL 5.7 cannot cast to it
	case strings.Contains(typ, "binary") || strings.HasSuffix(typ, "blob") || typ == "point" || typ == "geometry":
		return "HEX(" + column + ")"
	}
	return column
}

// rows returns the rows of a query as texts, NULL as "NULL".
func (s *schema) rows(query string) [][]string {
	s.t.Helper()
	w, err := s.newWriter("rows", `{"table": "t"}`)
	if err != nil {
		s.t.Fatal(err)
	}
	defer w.Close()
	found, err := sessionOf(s.t, w).Query(s.t.Context(), query)
	if err != nil {
		s.t.Fatal(err)
	}
	list := make([][]string, len(found))
	for i, r := range found {
		for _, v := range r {
			if v == nil {
				list[i] = append(list[i], "NULL")
			} else {
				list[i] = append(list[i], *v)
			}
		}
	}
	return list
}
