package sync

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// These tests move an application from SQLite into its own schema, and look at what it would lose.

type applicationMove struct {
	dbrig.User
	source, target *dbrig.Database
}

func newApplicationMove(t *testing.T) applicationMove {
	return applicationMove{dbrig.NewUser(t, nil), dbrig.NewSQLite(t), dbrig.NewPostgres(t)}
}

// says runs a command with --data-only, and wants some texts in its output.
func (m applicationMove) says(code int, command []string, texts ...string) string {
	m.T.Helper()
	args := append([]string{command[0], m.source.URL(), m.target.URL(), "--data-only"}, command[1:]...)
	output := m.Says(code, texts[0], args...)
	for _, text := range texts[1:] {
		if !strings.Contains(output, text) {
			m.T.Errorf("the output lacks %q:\n%s", text, output)
		}
	}
	return output
}

func cutOver(flags ...string) []string { return append([]string{"cutover", "--idle=10ms"}, flags...) }

// newMoveWithHistory returns an application that has a migration for each system, and has seeded a plan that the source has deleted.
func newMoveWithHistory(t *testing.T) applicationMove {
	m := newApplicationMove(t)
	schema := []string{"CREATE TABLE users (id integer PRIMARY KEY, name text)", "CREATE TABLE plans (name text)",
		"CREATE TABLE deltas (version integer NOT NULL, file text NOT NULL, took integer, UNIQUE (version, file))"}
	m.source.Exec(schema...).Exec("INSERT INTO users VALUES (1, 'ann'), (2, 'bob')", "INSERT INTO plans VALUES ('paid')",
		"INSERT INTO deltas VALUES (7, 'all.sql', 1), (7, 'task.sqlite', 1)")
	m.target.Exec(schema...).Exec("INSERT INTO users VALUES (1, 'admin')", "INSERT INTO plans VALUES ('free'), ('paid')",
		"INSERT INTO deltas VALUES (7, 'all.sql', 2), (7, 'task.postgres', 2)")
	return m
}

func TestCutoverShowsTheRowsThatOnlyTheTargetHas(t *testing.T) {
	m := newMoveWithHistory(t)
	shown := []string{`table deltas would delete 1 row that only the target has: (version="7", file="task.postgres")` + "\n", `(name="free")` + "\n", "--exclude deltas"}
	m.says(4, cutOver("--dry-run"), shown...)
	if output := m.says(4, cutOver("--take-over", "--accept-missing"), shown...); strings.Contains(output, "table users") {
		t.Errorf("a replaced row counts as lost:\n%s", output)
	}
	m.says(4, cutOver("--take-over", "--exclude=deltas", "--prepare"), shown[1], "--allow-mass-delete")
	m.target.Expect("SELECT name FROM users", "admin")

	m.says(0, cutOver("--take-over", "--exclude=deltas", "--allow-mass-delete"), "DONE")
	m.target.Expect("SELECT file FROM deltas ORDER BY 1", "all.sql", "task.postgres")
	m.source.Equals(m.target, "SELECT * FROM users ORDER BY id", "SELECT * FROM plans")
}

func TestSyncBeforeACutoverKeepsTheRowsThatOnlyTheTargetHas(t *testing.T) {
	m := newMoveWithHistory(t)
	m.says(2, []string{"sync", "--take-over"}, "table deltas would delete 1 row", "table plans would delete 1 row")
	m.target.Expect("SELECT name FROM users", "admin")
	m.says(0, []string{"sync", "--take-over", "--exclude=deltas", "--allow-mass-delete"}, "SUCCEEDED")

	m.source.Exec("INSERT INTO users VALUES (3, 'eve')")
	for range 2 { // the refused table gets no record, which would make its rows those of weft
		m.says(1, []string{"sync", "--take-over"}, "table deltas would delete 1 row")
	}
	m.says(4, cutOver("--take-over"), "task.postgres")
	m.target.Expect("SELECT file FROM deltas ORDER BY 1", "all.sql", "task.postgres")
	m.source.Equals(m.target, "SELECT * FROM users ORDER BY id")
}

func TestCutoverOfASchemaShowsTheRowsThatOnlyTheTargetHas(t *testing.T) {
	m := newMoveWithHistory(t)
	m.Says(4, "task.postgres", "cutover", m.source.URL(), m.target.URL(), "--take-over")
	m.target.Expect("SELECT name FROM users", "admin")
}

func TestCutoverRefusesATableThatWouldStayEmpty(t *testing.T) {
	m := newApplicationMove(t)
	m.source.Exec("CREATE TABLE notes (id integer PRIMARY KEY)", "INSERT INTO notes VALUES (1)", "CREATE VIEW recent AS SELECT id FROM notes",
		"CREATE VIRTUAL TABLE texts USING fts5(id, body)", "INSERT INTO texts VALUES ('1', 'the only copy')", "CREATE VIRTUAL TABLE unused USING fts5(body)",
		"PRAGMA writable_schema = 1; INSERT INTO sqlite_schema VALUES ('table', 'words', 'words', 0, 'CREATE VIRTUAL TABLE words USING fts4(word)')")
	m.target.Exec("CREATE TABLE notes (id integer PRIMARY KEY)", "CREATE TABLE recent (id integer)", "CREATE TABLE texts (id text, body text)",
		"CREATE TABLE unused (body text)", "CREATE TABLE words (word tsvector)")
	m.says(4, cutOver(), "would get empty tables: recent, texts\n", "--table '*,recent,texts'", "would get empty tables: words\n", "fts4", "--exclude words")
	m.target.Expect("SELECT count(*) FROM notes", "0")
	m.says(4, cutOver("--dry-run", "--table=texts", "--exclude=words,recent"), "would get empty tables: notes\n", "--table notes")

	m.says(0, cutOver("--table=*,texts", "--exclude=words", "--accept=recent"), "DONE")
	m.target.Expect("SELECT notes.id, body FROM notes, texts", "1|the only copy")
}

func TestContentlessSearchTableIsNotMoved(t *testing.T) {
	m := newApplicationMove(t)
	m.source.Exec("CREATE TABLE notes (id integer PRIMARY KEY)", "CREATE VIRTUAL TABLE fts USING fts5(body, content='')", "INSERT INTO fts VALUES ('forgotten')",
		"CREATE VIRTUAL TABLE f5 USING fts5(body)", "INSERT INTO f5 VALUES ('stored')")
	m.target.Exec("CREATE TABLE notes (id integer PRIMARY KEY)", "CREATE TABLE fts (body text)", "CREATE TABLE f5 (body text, extra int)")
	m.says(4, cutOver("--take-over"), "contentless", "Add --exclude fts, and let the application", "--table '*,f5'")
	m.says(2, cutOver("--take-over", "--table=*,f5,fts"), "contentless", "give that name to --exclude instead")
	m.Says(2, "contentless", "copy", m.source.URL(), m.target.URL(), "--table=fts")
	m.says(4, cutOver("--dry-run", "--table=*,f5"), "which get their defaults: f5.extra\n")
	m.says(0, cutOver("--take-over", "--table=*,f5", "--exclude=fts"), "DONE")
	m.target.Expect("SELECT body, (SELECT count(*) FROM fts) FROM f5", "stored|0")
}

// newMoveWithLimits returns an application whose target has seeded plans, and limits that refer to the first two.
func newMoveWithLimits(t *testing.T, target *dbrig.Database, sourcePlans string) applicationMove {
	m := applicationMove{dbrig.NewUser(t, nil), dbrig.NewSQLite(t), target}
	schema := []string{"CREATE TABLE plans (id integer PRIMARY KEY, name varchar(9))", "CREATE TABLE users (id integer PRIMARY KEY)"}
	m.source.Exec(schema...).Exec("INSERT INTO plans VALUES "+sourcePlans, "INSERT INTO users VALUES (1)")
	m.target.Exec(schema...).Exec("INSERT INTO plans VALUES (1, 'gold'), (2, 'free'), (3, 'trial')",
		"CREATE TABLE plan_limits (id integer, n integer, FOREIGN KEY (id) REFERENCES plans (id))", "INSERT INTO plan_limits VALUES (1, 1000), (2, 5)")
	return m
}

const limitsOfPlans = "SELECT name, n FROM plans JOIN plan_limits USING (id) ORDER BY n"

func TestTakeOverRefusesToChangeReferredRows(t *testing.T) {
	for _, target := range []*dbrig.Database{dbrig.NewPostgres(t), dbrig.NewMariaDB(t)} {
		m := newMoveWithLimits(t, target, "(1, 'free'), (2, 'gold'), (3, 'test')")
		const refusal = "table plan_limits stays as it is, but refers to 2 rows that taking over table plans would change"
		m.says(4, cutOver("--take-over", "--dry-run"), refusal+`: (id="1"), (id="2")`+"\n", "--exclude plans", "--accept plan_limits")
		m.says(4, cutOver("--take-over", "--allow-mass-delete", "--accept-missing"), refusal)
		m.says(2, []string{"sync", "--take-over"}, refusal, "--exclude plans")
		m.target.Expect("SELECT count(*) FROM users", "0")
		m.says(0, cutOver("--take-over", "--exclude=plans"), "DONE")
		m.target.Expect(limitsOfPlans, "free|5", "gold|1000")
	}
}

func TestTakeOverRefusesToDeleteReferredRows(t *testing.T) {
	m := newMoveWithLimits(t, dbrig.NewPostgres(t), "(1, 'gold')")
	const refusal = `refers to 1 row that taking over table plans would change or delete: (id="2")`
	m.says(4, cutOver("--take-over", "--allow-mass-delete", "--dry-run"), refusal)
	m.says(4, cutOver("--take-over", "--allow-mass-delete", "--accept=plan_limits"), refusal, "delete the rows of plan_limits")
	m.target.Expect("SELECT count(*) FROM users", "0")

	m.target.Exec("DELETE FROM plan_limits WHERE id = 2")
	m.says(0, cutOver("--take-over", "--allow-mass-delete", "--prepare"), "READY")
	m.target.Expect(limitsOfPlans, "gold|1000")

	m.source.Exec("UPDATE plans SET id = 7")
	if output := m.says(1, []string{"sync", "--allow-mass-delete"}, "violates the foreign key"); strings.Contains(output, "--rebuild") {
		t.Errorf("a data-only sync refuses that flag:\n%s", output)
	}
}

func TestTakeOverChangesReferredRowsThatStillMeanTheSame(t *testing.T) {
	m := newMoveWithLimits(t, dbrig.NewPostgres(t), "(1, 'Gold'), (2, 'free'), (3, 'test')")
	m.says(0, cutOver("--take-over", "--accept=plan_limits"), "DONE")
	m.target.Expect(limitsOfPlans, "free|5", "Gold|1000")
}

func TestTakeOverChangesRowsToWhichMovedRowsRefer(t *testing.T) {
	for _, target := range []*dbrig.Database{dbrig.NewPostgres(t), dbrig.NewMariaDB(t)} {
		m := newMoveWithLimits(t, target, "(1, 'free'), (2, 'gold'), (3, 'test')")
		m.source.Exec("CREATE TABLE plan_limits (id integer, n integer)", "INSERT INTO plan_limits VALUES (2, 1000), (1, 5)")
		m.says(4, cutOver("--take-over", "--exclude=plan_limits"), "table plan_limits stays as it is")
		m.says(0, cutOver("--take-over", "--allow-mass-delete"), "DONE")
		m.target.Expect(limitsOfPlans, "free|5", "gold|1000")
	}
}

func TestCutoverSetsTheSequencesOfNamedColumns(t *testing.T) {
	m := newApplicationMove(t)
	schema := []string{"CREATE TABLE events (stream_id bigint PRIMARY KEY, body text)", "CREATE TABLE receipts (stream_id bigint, id bigint, old_id bigint)"}
	m.source.Exec(schema...).Exec("INSERT INTO events VALUES (41, 'a')", "INSERT INTO receipts VALUES (50, 9007199254740993, -7), (3, 1, -2)")
	m.target.Exec(schema...).Exec("CREATE SEQUENCE ids", "CREATE SEQUENCE old_ids INCREMENT -1", "CREATE SEQUENCE ahead START 900")
	names := []string{"ahead", "ids", "old_ids"}
	for n := 10; n < 24; n++ {
		names = append(names, fmt.Sprint("stream_", n))
		m.target.Exec(fmt.Sprint("CREATE SEQUENCE stream_", n))
	}
	file := filepath.Join(t.TempDir(), "missing.sql")
	m.says(4, cutOver("--dry-run", "--missing-sql", file), "counters: "+strings.Join(names, ", ")+"\n", "--sequence NAME=TABLE.COLUMN")
	var statements []string
	for line := range strings.Lines(string(dbrig.Must(os.ReadFile(file))(t))) {
		if statement, ok := strings.CutPrefix(line, "-- SELECT"); ok {
			statements = append(statements, "SELECT"+strings.ReplaceAll(statement, "NEXT", "5"))
		}
	}
	if len(statements) != len(names) {
		t.Fatalf("%d statements for %d sequences", len(statements), len(names))
	}
	m.target.Exec(statements[len(names)-1]).Expect("SELECT nextval('stream_23')", "5")

	for entry, want := range map[string]string{"ids": "names no column", "ids=id": "names no table", "idz=receipts.id": "no sequence idz", "ids=*.body": "no moved table has"} {
		m.says(2, cutOver("--sequence="+entry), want)
	}
	named := []string{"--sequence=ids=receipts.id", "--sequence=old_ids=receipts.old_id", "--sequence=stream_10=events.stream_id"}
	m.says(4, cutOver(named...), "counters: ahead, stream_11,")
	m.says(0, cutOver(append(named, "--sequence=*=*.stream_id")...), "DONE")
	m.target.Expect("SELECT nextval('ids'), nextval('old_ids'), nextval('ahead'), nextval('stream_10'), nextval('stream_23')", "9007199254740994|-8|900|42|51")
}

func TestCutoverSetsANamedSequenceOfMariaDB(t *testing.T) {
	const table = "CREATE TABLE events (id bigint PRIMARY KEY)"
	m := applicationMove{dbrig.NewUser(t, nil), dbrig.NewSQLite(t).Exec(table, "INSERT INTO events VALUES (41)"), dbrig.NewMariaDB(t).Exec(table, "CREATE SEQUENCE ids")}
	m.says(0, cutOver("--sequence=ids=events.id"), "DONE")
	m.target.Expect("SELECT nextval(ids)", "42")
}

func TestCutoverOffersNoErrorLimit(t *testing.T) {
	m := newApplicationMove(t)
	m.source.Exec("CREATE TABLE t (id integer PRIMARY KEY, e text)", "INSERT INTO t VALUES (1, 'a'), (2, 'b')")
	m.target.Exec("CREATE TYPE kind AS ENUM ('a', 'c')", "CREATE TABLE t (id int PRIMARY KEY, e kind)")
	if output := m.says(3, cutOver(), "--column t.e=EXPRESSION", "weft dirty "); strings.Contains(output, "weft resume") {
		t.Errorf("no resumed sync helps a cut-over:\n%s", output)
	}
	m.source.Exec("UPDATE t SET e = 'c' WHERE e = 'b'")
	m.says(0, cutOver(), "DONE")
}

func TestDryRunNamesAllTablesThatNeedADecision(t *testing.T) {
	m := newApplicationMove(t)
	var old, seeded []string
	for n := range 9 {
		old, seeded = append(old, fmt.Sprint("old", n)), append(seeded, fmt.Sprint("seeded", n))
		table := []string{"CREATE TABLE " + seeded[n] + " (id int)", "INSERT INTO " + seeded[n] + " VALUES (1)"}
		m.source.Exec(table...).Exec("CREATE TABLE " + old[n] + " (id int)")
		m.target.Exec(table...)
	}
	m.says(4, cutOver("--dry-run"), "these tables: "+strings.Join(old, ", ")+"\n", "application: "+strings.Join(seeded, ", ")+"\n", "13 more tables: no proof yet")
}

func TestTableWithOnlyGeneratedColumnsIsMoved(t *testing.T) {
	const table = "CREATE TABLE g (x int GENERATED ALWAYS AS (1) STORED)"
	m := applicationMove{dbrig.NewUser(t, nil), dbrig.NewPostgres(t).Exec(table), dbrig.NewPostgres(t).Exec(table)}
	m.source.Exec("INSERT INTO g SELECT FROM generate_series(1, 3)")
	m.says(0, []string{"sync"}, "3 inserted")
	m.source.Exec("DELETE FROM g WHERE ctid = (SELECT min(ctid) FROM g)")
	m.says(0, cutOver(), "DONE")
	m.target.Expect("SELECT x FROM g", "1", "1")
}
