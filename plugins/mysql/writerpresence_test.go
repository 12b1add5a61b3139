package mysql

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/plugins"
)

// What others do to the table while a run stands still, or is under way. A run whose rows are
// gone is refused; one of whose rows some were deleted, or whose table was rebuilt, goes on.
func TestRowsThatDisappear(t *testing.T) {
	onServers(t, func(t *testing.T, s *schema, _ bool) {
		for _, tt := range []struct {
			name, statement  string
			audited, planned bool // the rows are missed when the run is resumed, and at its end
		}{
			{"nothing", "DO 0", false, false},
			{"truncated", "TRUNCATE TABLE %", true, true},
			{"deleted", "DELETE FROM %", true, false},
			{"deletedbesideothers", "DELETE FROM % WHERE id < 1000", true, false},
			{"halfdeleted", "DELETE FROM % WHERE id MOD 2 = 0", false, false},
			{"rebuilt", "ALTER TABLE % FORCE", false, false},
		} {
			for key, definition := range map[string]string{"keyed": pair, "keyless": " (id bigint, v varchar(20))"} {
				t.Run(tt.name+"/"+key, func(t *testing.T) {
					s, table := s.on(t), tt.name+key
					s.exec("CREATE TABLE "+table+definition, "INSERT INTO "+table+" VALUES (1000, 'other')")
					l := s.start(table, pairColumns(), `{"table": "`+table+`"}`)
					var units []plugins.Manifest
					for unit := range 2 {
						l.must(l.write(t.Context(), unit*50, unit*50+50, pairRow))
						m, err := l.seal(t.Context())
						l.must(err)
						units = append(units, m)
					}
					s.exec(strings.ReplaceAll(tt.statement, "%", table))
					if err := l.w.Audit(t.Context(), units); (plugins.ReasonOf(err) == plugins.ReasonGone) != tt.audited || err != nil && !tt.audited {
						t.Errorf("audit: %v, want an error: %v", err, tt.audited)
					}
					if _, err := l.w.Plan(t.Context(), units); (plugins.ReasonOf(err) == plugins.ReasonGone) != tt.planned || err != nil && !tt.planned {
						t.Errorf("plan: %v, want an error: %v", err, tt.planned)
					}
					l.must(l.w.AcceptDeleted(t.Context()))
					l.must(l.w.Audit(t.Context(), units))
				})
			}
		}
	})
}

// An ordinary account cannot read InnoDB's number of a table.
func TestTruncateIsNoticedWithoutProcessPermission(t *testing.T) {
	onServers(t, func(t *testing.T, s *schema, _ bool) {
		user := "own_" + s.name
		s.exec("CREATE TABLE own"+pair, "CREATE TABLE other"+pair, "CREATE USER "+user+" IDENTIFIED BY 'plain'", "GRANT ALL ON "+s.name+".* TO "+user)
		l := s.start("own", pairColumns(), `{"table": "own", "username": "`+user+`", "password": "plain"}`)
		l.must(l.write(t.Context(), 0, 50, pairRow))
		unit, err := l.seal(t.Context())
		l.must(err)
		s.exec("TRUNCATE TABLE other")
		_, err = l.w.Plan(t.Context(), []plugins.Manifest{unit})
		l.must(err)
		s.exec("TRUNCATE TABLE own")
		if _, err := l.w.Plan(t.Context(), []plugins.Manifest{unit}); plugins.ReasonOf(err) != plugins.ReasonGone {
			t.Errorf("plan: %v, want an error: gone", err)
		}
	})
}

// A TRUNCATE between two units of a run is noticed at its end, in every mode.
func TestTruncatedWhileLoading(t *testing.T) { onServers(t, testTruncatedWhileLoading) }

func testTruncatedWhileLoading(t *testing.T, s *schema, _ bool) {
	for _, mode := range []string{`"writeMode": "insert"`, `"writeMode": "update"`, `"writeMode": "replace"`, `"mode": "staging"`} {
		t.Run(mode, func(t *testing.T) {
			s := s.on(t)
			s.exec("DROP TABLE IF EXISTS loading", "CREATE TABLE loading"+pair)
			l := s.start("loading"+t.Name()[len(t.Name())-8:len(t.Name())-1], pairColumns(), `{"table": "loading"}`, "{"+mode+"}")
			var units []plugins.Manifest
			for unit := range 3 {
				l.must(l.write(t.Context(), unit*50, unit*50+50, pairRow))
				m, err := l.seal(t.Context())
				l.must(err)
				units = append(units, m)
				if unit == 1 {
					s.exec("TRUNCATE TABLE " + l.w.LoadTable().Quoted(quotes))
				}
			}
			if _, err := l.w.Plan(t.Context(), units); plugins.ReasonOf(err) != plugins.ReasonGone {
				t.Errorf("plan: %v, want an error: gone", err)
			}
		})
	}
}

// Somebody who deletes rows as soon as they are processed is no reason to stop, even if
// none is left when the run is resumed.
func TestRowsAreProcessedMeanwhile(t *testing.T) { onServers(t, testRowsAreProcessedMeanwhile) }

func testRowsAreProcessedMeanwhile(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE queue" + pair)
	l := s.start("queue", pairColumns(), `{"table": "queue"}`)
	var units []plugins.Manifest
	for unit := range 2 {
		l.must(l.write(t.Context(), unit*50, unit*50+50, pairRow))
		m, err := l.seal(t.Context())
		l.must(err)
		units = append(units, m)
		s.exec("DELETE FROM queue")
	}
	l.must(l.w.Audit(t.Context(), units))
	_, err := l.w.Plan(t.Context(), units)
	l.must(err)
}

// reading returns a writer whose run reads certain rows.
func (s *schema) reading(run, rows string, settings ...string) *sqltarget.Writer {
	s.t.Helper()
	w, err := s.newWriter(run, settings...)
	if err != nil {
		s.t.Fatal(err)
	}
	w.Setup.Reads = rows
	s.t.Cleanup(func() { w.Close() })
	return w
}

// A run that has not ended is known to the next one that reads the same rows into the same
// table: it is refused before it writes, unless its rows are gone or cannot be there twice.
func TestUnfinishedRun(t *testing.T) { onServers(t, testUnfinishedRun) }

func testUnfinishedRun(t *testing.T, s *schema, _ bool) {
	for _, tt := range []struct {
		name, definition, rows, settings, statement string
		refused                                     bool
	}{
		{"same", " (id bigint, v varchar(20))", "a", `{}`, "DO 0", true},
		{"otherrows", " (id bigint, v varchar(20))", "b", `{}`, "DO 0", false},
		{"emptied", " (id bigint, v varchar(20))", "a", `{}`, "TRUNCATE TABLE %", false},
		{"deleted", " (id bigint, v varchar(20))", "a", `{}`, "DELETE FROM % WHERE id < 1000", true}, // they might only be changed
		{"changed", " (id bigint, v varchar(20))", "a", `{}`, "UPDATE % SET v = 'done'", true},
		{"presql", " (id bigint, v varchar(20))", "a", `{"preSql": ["DELETE FROM @table WHERE id < 1000"]}`, "DO 0", false},
		{"otherpresql", " (id bigint, v varchar(20))", "a", `{"preSql": ["DELETE FROM @table WHERE id > 1000"]}`, "DO 0", true},
		{"staging", " (id bigint, v varchar(20))", "a", `{"mode": "staging"}`, "DO 0", false},
		{"keyed", pair, "a", `{}`, "DO 0", false},
		{"updated", pair, "a", `{"writeMode": "update"}`, "DO 0", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := s.on(t)
			s.exec("CREATE TABLE "+tt.name+tt.definition, "INSERT INTO "+tt.name+" VALUES (1000, 'other')")
			table := `{"table": "` + tt.name + `"}`
			first := s.reading("first"+tt.name, "a", table)
			target, _, err := first.Map(t.Context(), pairColumns())
			if err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(first.Prepare(t.Context()), first.Fence(t.Context(), 1, nil)); err != nil {
				t.Fatal(err)
			}
			l := s.open("first"+tt.name, pairColumns(), target, 0, 1, table)
			l.must(l.write(t.Context(), 0, 50, pairRow))
			_, err = l.seal(t.Context())
			l.must(err)
			l.must(l.w.Close())
			if tt.refused { // while the first one lives
				err := s.reading("early"+tt.name, "a", table, tt.settings).Prepare(t.Context())
				if plugins.ReasonOf(err) != plugins.ReasonUnfinished || !strings.Contains(err.Error(), "under way") {
					t.Errorf("beside a living run: %v, want an error: unfinished", err)
				}
			}
			l.must(first.Close())
			s.exec(strings.ReplaceAll(tt.statement, "%", tt.name))

			second := s.reading("second"+tt.name, tt.rows, table, tt.settings)
			err = second.Prepare(t.Context())
			if (plugins.ReasonOf(err) == plugins.ReasonUnfinished) != tt.refused || err != nil && !tt.refused {
				t.Fatalf("prepare: %v, want it refused: %v", err, tt.refused)
			}
			if !tt.refused {
				return
			}
			if hint := errorOf(t, err).Hint; !strings.Contains(hint, "weft resume first"+tt.name) || !strings.Contains(hint, "--give-up first"+tt.name) {
				t.Errorf("hint %q", hint)
			}
			l.must(second.GiveUp(t.Context(), "first"+tt.name))
			l.must(second.Prepare(t.Context()))
			if err := second.GiveUp(t.Context(), "nobody"); plugins.ReasonOf(err) != plugins.ReasonNotFound {
				t.Errorf("give up a run that nobody knows: %v", err)
			}
		})
	}
}

// Values of every type that a key may have are found again. Where they could not be, missing
// rows would say nothing.
func TestKeysAreFoundAgain(t *testing.T) { onServers(t, testKeysAreFoundAgain) }

func testKeysAreFoundAgain(t *testing.T, s *schema, _ bool) {
	source := []plugins.Column{{Name: "k", Kind: plugins.KindString}, {Name: "v", Kind: plugins.KindString}}
	for i, one := range []struct{ kind, value string }{
		{"bigint", "9007199254740993"}, {"bigint unsigned", "18446744073709551615"}, {"decimal(30,4)", "12345678901234567890.5"},
		{"varchar(40)", `it's "\x" ? ü`}, {"char(8)", "ab"}, {"varbinary(16)", "AP8nXA=="}, {"binary(8)", "AP8nXA=="}, {"date", "2026-03-01"},
		{"datetime(3)", "2026-03-01 12:00:00.125"}, {"timestamp", "2026-03-01 12:00:00"}, {"time(6)", "12:00:00.5"}, {"year", "2026"}, {"double", "0.1"},
	} {
		t.Run(one.kind, func(t *testing.T) {
			s := s.on(t)
			s.exec("DROP TABLE IF EXISTS keyed", "CREATE TABLE keyed (k "+one.kind+" PRIMARY KEY, v text)")
			l := s.start("keyed"+strconv.Itoa(i), source, `{"table": "keyed"}`)
			l.must(l.write(t.Context(), 0, 1, func(b *plugins.Batch, _ int) {
				b.Columns[0].AppendString(one.value)
				b.Columns[1].AppendString("a")
			}))
			m, err := l.seal(t.Context())
			l.must(err)
			if len(l.refused) > 0 {
				t.Fatalf("refused: %+v", l.refused)
			}
			l.must(l.w.Audit(t.Context(), []plugins.Manifest{m}))
			s.exec("DELETE FROM keyed")
			if err := l.w.Audit(t.Context(), []plugins.Manifest{m}); plugins.ReasonOf(err) != plugins.ReasonGone {
				t.Errorf("after its rows were deleted: %v, want an error: gone", err)
			}
		})
	}
}

// Checkpoints of weft 0.1.0 hold no rows and say nothing of what the run reads. Such a run goes
// on, unless its table is empty; the next run of the job is warned of it.
func TestCheckpointsOfAnEarlierVersion(t *testing.T) { onServers(t, testCheckpointsOfAnEarlierVersion) }

func testCheckpointsOfAnEarlierVersion(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE earlier (id bigint, v varchar(20))")
	l := s.start("j-20261218-120000.000", pairColumns(), `{"table": "earlier"}`)
	l.must(l.write(t.Context(), 0, 50, pairRow))
	first, err := l.seal(t.Context())
	l.must(err)
	l.must(l.w.Close())
	s.exec(`UPDATE _weft_checkpoint SET manifest = '2026-12-18T12:00:00.123456789Z empty' WHERE split = -1`,
		`UPDATE _weft_checkpoint SET manifest = '{"sequence":0,"position":"","last":false,"counters":{"rows_read":50,"rows_written":50,"rows_dirty":0,"rows_filtered":0,"bytes_read":2500,"bytes_written":900},"hash":1,"split":0,"attempt":1,"generation":1}' WHERE split = 0`)

	next := s.reading("next", "a", `{"table": "earlier"}`)
	if found := next.Unfinished(t.Context()); len(found) != 1 || found[0].Severity != plugins.Warn || !strings.Contains(found[0].Hint, "weft resume j-20261218-120000.000") {
		t.Errorf("the next run of the job finds %+v, want a warning", found)
	}
	again := s.open("j-20261218-120000.000", pairColumns(), l.attempt.Target, 0, 2, `{"table": "earlier"}`)
	again.must(again.w.Audit(t.Context(), []plugins.Manifest{first}))
	again.must(again.write(t.Context(), 50, 100, pairRow))
	second, err := again.seal(t.Context())
	again.must(err)
	again.must(again.w.Audit(t.Context(), []plugins.Manifest{first, second}))
	s.exec("TRUNCATE TABLE earlier")
	if err := again.w.Audit(t.Context(), []plugins.Manifest{first, second}); plugins.ReasonOf(err) != plugins.ReasonGone {
		t.Errorf("after the table was emptied: %v, want an error: gone", err)
	}
}
