package postgresql

import (
	"errors"
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

// sumOfRun reads a run back and returns its rows and their hash.
func (s *schema) sumOfRun(run string, target []plugins.Column, settings ...string) (rows int64, hash uint64, err error) {
	s.t.Helper()
	return plugintest.HashRun(s.t.Context(), s.newWriter(run, settings...), target)
}

// What the server pads and spells anew is no difference, one changed value is; in a
// table that is loaded directly as in a staging table.
func TestRereadRun(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TYPE mood AS ENUM ('sad', 'ok')")
	for _, name := range []string{"direct", "staging"} {
		s.exec("CREATE TABLE " + name + " (id int PRIMARY KEY, c char(9), j jsonb, u uuid, m mood, a int4[], n numeric(9,2), w numeric, r real, b bytea, ts timestamptz(3), x text)")
		settings := fmt.Sprintf(`{"table": %q, "mode": %q}`, name, name)
		n := s.begin("run-"+name, "id c j u m a n w r b ts x", settings)
		rows := []string{"0|NULL|NULL|NULL|NULL|NULL|NULL|NULL|NULL|NULL|NULL|NULL"}
		for i := 1; i < 60; i++ {
			rows = append(rows, fmt.Sprintf(`%d|pad  |{"bb": 1.0, "a": ["\u00e9"]}|A0EEBC999C0B4EF8BB6D6BB9BD380A11|ok|{1, 2}|-0.00|1.500|0.1|ab|2024-03-31 02:30:00.25| x `, i))
		}
		b := n.batch(rows...)
		if err := n.w.Write(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		var want uint64
		for _, h := range plugins.HashRows(nil, b) {
			want += h
		}
		m := n.seal()
		target, table := n.attempt.Target, n.w.LoadTable().Quoted(quotes)
		if rows, hash, err := s.sumOfRun("run-"+name, target, settings); err != nil || rows != 60 || hash != want {
			t.Errorf("%s: %d rows with the sum %016x, want 60 with %016x; %v", name, rows, hash, want, err)
		}
		s.exec("CREATE TABLE kept_" + name + " AS SELECT * FROM " + table + " WHERE id = 7")
		for _, change := range []string{"c = ' pad'", "j = '{}'", "u = NULL", "m = NULL", "n = -0.01", "w = 1.5001", "r = 0.2", "b = 'ac'", "ts = NULL", "x = 'x'"} {
			s.exec("UPDATE " + table + " SET " + change + " WHERE id = 7")
			if _, hash, err := s.sumOfRun("run-"+name, target, settings); err != nil || hash == want {
				t.Errorf("%s: %s goes unnoticed; %v", name, change, err)
			}
			s.exec("DELETE FROM "+table+" WHERE id = 7", "INSERT INTO "+table+" SELECT * FROM kept_"+name)
		}
		n.finish(m)
		if rows, hash, err := s.sumOfRun("run-"+name, target, settings); err != nil || rows != 60 || hash != want {
			t.Errorf("%s, committed: %d rows with the sum %016x, want 60 with %016x; %v", name, rows, hash, want, err)
		}
	}
}

// Reading back proves nothing where rows of others may be among those of the run.
func TestRereadRunRefused(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TABLE old (id int PRIMARY KEY)", "INSERT INTO old VALUES (-1)", "CREATE TABLE busy (id int PRIMARY KEY)",
		"CREATE FUNCTION same() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'",
		"CREATE TRIGGER busy_in BEFORE INSERT ON busy FOR EACH ROW EXECUTE FUNCTION same()")
	for i, settings := range []string{`{"table": "old"}`, `{"table": "busy"}`, `{"table": "old", "writeMode": "update"}`, `{"table": "old", "exactlyOnce": false}`} {
		run := fmt.Sprint("r", i)
		n := s.begin(run, "id", settings)
		if _, _, err := s.sumOfRun(run, n.attempt.Target, settings); !errors.Is(err, plugins.ErrNotReadable) {
			t.Errorf("%s: %v, want a reason why it cannot be read back", settings, err)
		}
	}
}

// An account that may insert, and nothing else, is enough; the table is not read back.
func TestAccountThatOnlyInserts(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TABLE post (id int PRIMARY KEY)", "CREATE ROLE poster LOGIN PASSWORD 'poster'",
		"GRANT CREATE ON SCHEMA public TO poster", "GRANT INSERT ON post TO poster")
	settings := `{"table": "post", "username": "poster", "password": "poster"}`
	n := s.begin("post", "id", settings)
	n.write("1", "2")
	m := n.seal()
	if _, _, err := s.sumOfRun("post", n.attempt.Target, settings); !errors.Is(err, plugins.ErrNotReadable) {
		t.Errorf("%v, want a reason why it cannot be read back", err)
	}
	n.finish(m)
	if got := s.number("SELECT COUNT(*) FROM post"); got != 2 {
		t.Errorf("%d rows, want 2", got)
	}
}
