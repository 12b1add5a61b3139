package mysql

import (
	"errors"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

// rewritten has the types whose values the server keeps in a form of its own.
const rewritten = `(id bigint PRIMARY KEY, c char(10), b binary(6), e enum('Ab', 'c'), m set('x', 'y', 'z'), j json,
	f float, r float(7,2), n decimal(12,3), y year, g tinyint(1), t text CHARACTER SET latin1, ts timestamp(2) NULL)`

func rewrittenColumns() []plugins.Column {
	texts := []string{"c", "b", "e", "m", "j", "f", "r", "n", "y", "g", "t", "ts"}
	columns := []plugins.Column{{Name: "id", Kind: plugins.KindInt64}}
	for _, name := range texts {
		columns = append(columns, plugins.Column{Name: name, Kind: plugins.KindString, Nullable: true})
	}
	return columns
}

func rewrittenRow(b *plugins.Batch, row int) {
	b.Columns[0].AppendInt(int64(row))
	values := []string{"pad  ", "ab", "aB", "z,x", `{"b": 1.0, "a":[ "\u00e9" ]}`, "0.1", "12345.68", "-0.500", "1999", "1", "\u00e9 ", "2024-03-31 02:30:00.25"}
	if row%5 == 0 {
		values = make([]string, len(values))
	}
	for i, value := range values {
		if value == "" {
			b.Columns[i+1].AppendNull()
		} else {
			b.Columns[i+1].AppendString(value)
		}
	}
}

// sumOfRun reads a run back and returns its rows and their hash.
func (s *schema) sumOfRun(run string, target []plugins.Column, settings ...string) (rows int64, hash uint64, err error) {
	w, err := s.newWriter(run, settings...)
	if err != nil {
		return 0, 0, err
	}
	defer w.Close()
	return plugintest.HashRun(s.t.Context(), w, target)
}

// What the server pads, trims and spells anew is no difference, one changed value
// is; in a table that is loaded directly as in a staging table, by LOAD DATA and by
// INSERT.
func TestRereadRun(t *testing.T) {
	onServers(t, func(t *testing.T, s *schema, _ bool) {
		for i, settings := range []string{`{"table": "direct"}`, `{"table": "staged", "mode": "staging"}`, `{"table": "slow", "loadData": "never"}`} {
			s := s.on(t)
			name := []string{"direct", "staged", "slow"}[i]
			s.exec("CREATE TABLE " + name + rewritten)
			source, run := rewrittenColumns(), "run-"+name
			w, target := s.prepared(run, source, settings)
			l := s.open(run, source, target, 0, 1, settings)
			b := plugins.NewBatch(source)
			for row := range 60 {
				rewrittenRow(b, row)
				b.EndRow(50)
			}
			l.must(l.w.Write(t.Context(), b))
			var want uint64
			for _, h := range plugins.HashRows(nil, b) {
				want += h
			}
			l.unit.Counters = plugins.Counters{RowsRead: 60, RowsWritten: 60}
			m, err := l.seal(t.Context())
			l.must(err)
			if rows, hash, err := s.sumOfRun(run, target, settings); err != nil || rows != 60 || hash != want {
				t.Errorf("%s: %d rows with the sum %016x, want 60 with %016x; %v", name, rows, hash, want, err)
			}
			table := w.LoadTable().Quoted(quotes)
			s.exec("CREATE TABLE kept_" + name + " AS SELECT * FROM " + table + " WHERE id = 7")
			for _, change := range []string{"c = ' pad'", "b = 'ac'", "j = '{}'", "f = 0.2", "n = -0.501", "t = 'e'", "ts = NULL", "e = NULL"} {
				s.exec("UPDATE " + table + " SET " + change + " WHERE id = 7")
				if _, hash, err := s.sumOfRun(run, target, settings); err != nil || hash == want {
					t.Errorf("%s: %s goes unnoticed; %v", name, change, err)
				}
				s.exec("REPLACE INTO " + table + " SELECT * FROM kept_" + name)
			}
			applyAll(t, w, m)
			if rows, hash, err := s.sumOfRun(run, target, settings); err != nil || rows != 60 || hash != want {
				t.Errorf("%s, committed: %d rows with the sum %016x, want 60 with %016x; %v", name, rows, hash, want, err)
			}
		}
	})
}

// Reading back proves nothing where rows of others may be among those of the run.
func TestRereadRunRefused(t *testing.T) { onServers(t, testRereadRunRefused) }

func testRereadRunRefused(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE old"+pair, "INSERT INTO old VALUES (-1, 'old')", "CREATE TABLE busy"+pair,
		"CREATE TRIGGER busy_in BEFORE INSERT ON busy FOR EACH ROW SET NEW.v = 'x'")
	for _, settings := range []string{`{"table": "old"}`, `{"table": "busy"}`, `{"table": "busy", "writeMode": "update"}`, `{"table": "busy", "exactlyOnce": false}`} {
		_, target := s.prepared("r", pairColumns(), settings)
		if _, _, err := s.sumOfRun("r", target, settings); !errors.Is(err, plugins.ErrNotReadable) {
			t.Errorf("%s: %v, want a reason why it cannot be read back", settings, err)
		}
	}
}
