package mysql

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite/sqlwritetest"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func TestManyTables(t *testing.T) {
	onServers(t, func(t *testing.T, s *schema, _ bool) {
		names := plugintest.AwkwardNames()
		for i, name := range names {
			s.exec(fmt.Sprintf("CREATE TABLE %s (id int PRIMARY KEY) SELECT %d AS id", quote(name), i))
		}
		s.exec("CREATE VIEW v AS SELECT 1", createCheckpoints(sqlconfig.CheckpointTable))
		url := fmt.Sprintf(`"jdbc:mysql://%s/%s?useSSL=false"`, s.db.Addr(), s.name)
		for dialect, server := range map[plugins.Dialect]string{plugins.DialectNative: `"url": ` + url, plugins.DialectDataX: `"connection": [{"jdbcUrl": [` + url + `]}]`} {
			settings := `{"username": "test", "password": "test", ` + server + `}`
			plugintest.Run(t, plugintest.Suite{Tables: &plugintest.Tables{Plugin: Plugin(), Dialect: dialect, Reader: settings, Writer: settings, Names: names}})
		}
	})
}

// inRun returns the change of a setup that makes it one of a run with many tables.
func inRun(t *testing.T) func(*plugins.Setup) {
	pool := new(plugins.Pool)
	t.Cleanup(func() {
		if err := pool.Close(); err != nil {
			t.Error(err)
		}
	})
	return func(s *plugins.Setup) { s.Pool, s.Table = pool, "any" }
}

func TestReadersShareCleanConnections(t *testing.T) {
	s, many := newSchema(t), inRun(t)
	s.exec("CREATE TABLE t (id int)", "INSERT INTO t VALUES (1)")
	read := func(want int) (connection string) {
		t.Helper()
		r := s.reader(`{"table": "t", "session": "SET autocommit = 0"}`, many)
		defer r.Close()
		if row, err := r.bulk.queryRow(t.Context(), "SELECT @@net_write_timeout = @@global.net_write_timeout"); err != nil || row[0] != "1" {
			t.Errorf("the timeout of the last reader is left: %v, %v", row, err)
		}
		if rows, _ := readAll(t, r, splitsOf(t, r, 1)); len(rows) != want {
			t.Errorf("%d rows, want %d", len(rows), want)
		}
		return r.bulk.server.connectionID
	}
	first := read(1)
	s.exec("SET lock_wait_timeout = 5", "ALTER TABLE t ADD n int", "INSERT INTO t VALUES (2, 2)")
	if second := read(2); second != first {
		t.Errorf("connection %s after %s", second, first)
	}
	s.exec("KILL " + first)
	if read(2) == first {
		t.Error("the killed connection was used")
	}
}

// moveOne writes one row as the run of a table, and returns the id of the writer's connection.
func (s *schema) moveOne(t *testing.T, many func(*plugins.Setup), run, settings string) int64 {
	setup := s.setup()
	setup.Run = run
	many(&setup)
	made, err := NewWriter(s.on(t).writerConfig(settings), setup)
	if err != nil {
		t.Fatal(err)
	}
	w, columns := made.(*sqltarget.Writer), []plugins.Column{{Name: "id", Kind: plugins.KindInt64}}
	id, b := sessionOf(t, w).id, plugins.NewBatch(columns)
	b.Columns[0].AppendInt(1)
	b.EndRow(8)
	sqlwritetest.Move(t, w, columns, b)
	return int64(id)
}

func TestWritersShareCleanConnections(t *testing.T) {
	s, many := newSchema(t), inRun(t)
	s.exec("CREATE TABLE t (id int)")
	const plain = `{"table": "t", "loadData": "never"}`
	first := s.moveOne(t, many, "a", plain)
	if s.moveOne(t, many, "b", `{"table": "t", "loadData": "never", "preSql": "SET foreign_key_checks = 0"}`) != first {
		t.Error("an idle connection was not used")
	}
	third := s.moveOne(t, many, "c", plain)
	if third == first {
		t.Error("the settings of preSql reached another table")
	}
	s.exec(fmt.Sprint("KILL ", third))
	s.moveOne(t, many, "d", plain)
	if rows := s.number("SELECT COUNT(*) FROM " + s.name + ".t"); rows != 4 {
		t.Errorf("%d rows, want 4", rows)
	}
}

func TestTablesOfALongRunIDKeepTheirCheckpoints(t *testing.T) {
	s, many := newSchema(t), inRun(t)
	const slots, rounds = 8, 10
	var group sync.WaitGroup
	for slot := range slots {
		s.exec(fmt.Sprintf("CREATE TABLE t%d (id int)", slot))
	}
	for slot := range slots {
		group.Go(func() {
			t.Run(fmt.Sprint(slot), func(t *testing.T) {
				for round := range rounds {
					s.moveOne(t, many, fmt.Sprintf("%s~%08d%d%d", strings.Repeat("r", 60), 0, round, slot), fmt.Sprintf(`{"table": "t%d"}`, slot))
				}
				if rows := s.on(t).number(fmt.Sprintf("SELECT COUNT(*) FROM %s.t%d", s.name, slot)); rows != rounds {
					t.Errorf("%d rows, want %d", rows, rounds)
				}
			})
		})
	}
	group.Wait()
	if left := s.number("SELECT COUNT(*) FROM " + s.name + "." + sqlconfig.CheckpointTable); left != 0 {
		t.Errorf("%d checkpoints are left", left)
	}
}
