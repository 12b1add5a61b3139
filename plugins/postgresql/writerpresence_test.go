package postgresql

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// What others do to the table while a run stands still, or is under way. A run whose rows are
// gone is refused; one of whose rows some were deleted, or whose table was rebuilt, goes on.
func TestRowsThatDisappear(t *testing.T) {
	s := newSchema(t)
	definitions := map[string]string{
		"keyed":       " (id int PRIMARY KEY, v text)",
		"keyless":     " (id int, v text)",
		"partitioned": " (id int, v text) PARTITION BY RANGE (id)",
	}
	for _, tt := range []struct {
		name, statement  string
		audited, planned bool // the rows are missed when the run is resumed, and at its end
	}{
		{"nothing", "SELECT 1", false, false},
		{"truncated", "TRUNCATE %", true, true},
		{"deleted", "DELETE FROM %", true, false},
		{"deletedbesideothers", "DELETE FROM % WHERE id < 1000", true, false},
		{"halfdeleted", "DELETE FROM % WHERE id % 2 = 0", false, false},
		{"rebuilt", "VACUUM FULL %", false, false},
	} {
		for kind, definition := range definitions {
			t.Run(tt.name+"/"+kind, func(t *testing.T) {
				s, table := s.on(t), tt.name+kind
				s.exec("CREATE TABLE " + table + definition)
				if kind == "partitioned" {
					s.exec("CREATE TABLE "+table+"1 PARTITION OF "+table+" FOR VALUES FROM (0) TO (20)",
						"CREATE TABLE "+table+"2 PARTITION OF "+table+" FOR VALUES FROM (20) TO (2000)")
				}
				s.exec("INSERT INTO " + table + " VALUES (1000, 'other')")
				n := s.begin(table, "id v", `{"table": "`+table+`"}`)
				n.write("1|a", "2|b", "3|c", "4|d")
				units := []plugins.Manifest{n.seal()}
				n.write("21|a", "22|b", "23|c", "24|d")
				units = append(units, n.seal())
				s.exec(strings.Replace(tt.statement, "%", table, 1))
				if err := n.w.Audit(t.Context(), units); (plugins.ReasonOf(err) == plugins.ReasonGone) != tt.audited || err != nil && !tt.audited {
					t.Errorf("audit: %v, want an error: %v", err, tt.audited)
				}
				if _, err := n.w.Plan(t.Context(), units); (plugins.ReasonOf(err) == plugins.ReasonGone) != tt.planned || err != nil && !tt.planned {
					t.Errorf("plan: %v, want an error: %v", err, tt.planned)
				}
			})
		}
	}
}

// Missing rows are noticed in a table without a key, also if a sample cannot hold or find its values.
func TestRowsWithoutAKeyDisappear(t *testing.T) {
	s := newSchema(t)
	for table, tt := range map[string]struct{ columns, value, statements string }{
		"long":   {"id int, v text", strings.Repeat("x", 400), "UPDATE % SET id = 7"},
		"floats": {"id float8, v float8", "1", "TRUNCATE %; INSERT INTO % VALUES (7, 7)"},
		"points": {"id int, v point", "(1,1)", "TRUNCATE %; INSERT INTO % VALUES (7, NULL)"},
		"equal":  {"id int, v text", "a", "TRUNCATE %; INSERT INTO % VALUES (1, 'a')"},
	} {
		t.Run(table, func(t *testing.T) {
			s := s.on(t)
			s.exec("CREATE TABLE " + table + " (" + tt.columns + ")")
			n := s.begin(table, "id v", `{"table": "`+table+`"}`)
			n.write("1|"+tt.value, "1|"+tt.value)
			n.unit.Counters.RowsWritten = 2
			units := []plugins.Manifest{n.seal()}
			s.exec("VACUUM FULL " + table)
			if err := n.w.Audit(t.Context(), units); err != nil {
				t.Errorf("after a rebuild: %v", err)
			}
			s.exec(strings.Split(strings.ReplaceAll(tt.statements, "%", table), ";")...)
			if err := n.w.Audit(t.Context(), units); plugins.ReasonOf(err) != plugins.ReasonGone {
				t.Errorf("audit: %v, want an error: gone", err)
			}
		})
	}
}

// Values of every type that a key may have are found again. Where they could not be, missing
// rows would say nothing.
func TestKeysAreFoundAgain(t *testing.T) {
	s := newSchema(t)
	for kind, value := range map[string]string{
		"uuid": "A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11", "timestamptz": "2026-03-01 12:00:00.123456", "timestamp": "2026-03-01 12:00:00.5", "date": "2026-03-01",
		"numeric(20,4)": "1.5", "bigint": "9007199254740993", "char(8)": "ab", "text": `it's "\x" $1 ?`, "bytea": "AP8nXA==", "inet": "10.0.0.1", "boolean": "true", "float8": "0.1",
	} {
		t.Run(kind, func(t *testing.T) {
			s := s.on(t)
			s.exec("DROP TABLE IF EXISTS keyed", "CREATE TABLE keyed (k "+kind+" PRIMARY KEY, v text)")
			n := s.begin("keyed"+strings.Trim(kind, "()0123456789,"), "k v", `{"table": "keyed"}`)
			n.write(value + "|a")
			units := []plugins.Manifest{n.seal()}
			if err := n.w.Audit(t.Context(), units); err != nil {
				t.Error(err)
			}
			s.exec("DELETE FROM keyed")
			if err := n.w.Audit(t.Context(), units); plugins.ReasonOf(err) != plugins.ReasonGone {
				t.Errorf("after its rows were deleted: %v, want an error: gone", err)
			}
		})
	}
}

// A run that has not ended is known to the next one that reads the same rows into the same table.
func TestUnfinishedRun(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TABLE twice (id int, v text)")
	prepare := func(run, rows string) error {
		w := s.newWriter(run, `{"table": "twice"}`)
		w.Setup.Reads = rows
		err := w.Prepare(t.Context())
		w.DB.Disconnect()
		return err
	}
	first := s.newWriter("first", `{"table": "twice"}`)
	first.Setup.Reads = "a"
	for _, err := range []error{first.Prepare(t.Context()), first.Fence(t.Context(), 1, nil)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := prepare("early", "a"); plugins.ReasonOf(err) != plugins.ReasonUnfinished || !strings.Contains(err.Error(), "under way") {
		t.Errorf("beside a living run: %v, want an error: unfinished", err)
	}
	first.DB.Disconnect()
	if err := prepare("early", "a"); err != nil {
		t.Errorf("beside a run that has written nothing: %v", err)
	}
	n := &writing{t: t, w: first, columns: []plugins.Column{{Name: "id", Kind: plugins.KindString}, {Name: "v", Kind: plugins.KindString}}}
	target, _, err := first.Map(t.Context(), n.columns)
	if err != nil {
		t.Fatal(err)
	}
	n.attempt = plugins.Attempt{Run: "first", Generation: 1, Number: 1, Columns: n.columns, Target: target}
	if _, err := first.Open(t.Context(), n.attempt); err != nil {
		t.Fatal(err)
	}
	n.write("1|a")
	n.seal()
	first.DB.Disconnect()
	if err := prepare("second", "b"); err != nil {
		t.Errorf("a run that reads other rows: %v", err)
	}
	if err := prepare("second2", "a"); plugins.ReasonOf(err) != plugins.ReasonUnfinished || !strings.Contains(errorOf(t, err).Hint, "weft resume first") {
		t.Errorf("a run that reads the same rows: %v, want an error: unfinished", err)
	}
	emptying := s.newWriter("emptying", `{"table": "twice", "preSql": "TRUNCATE twice"}`)
	emptying.Setup.Reads = "a"
	found := emptying.Check(t.Context())
	if last := found[len(found)-1]; last.Reason != plugins.ReasonUnfinished || last.Severity != plugins.Warn {
		t.Errorf("a job that empties the table first: %+v, want a warning", last)
	}
	s.exec("TRUNCATE twice")
	if err := prepare("second3", "a"); err != nil {
		t.Errorf("after the rows were taken out: %v", err)
	}
}
