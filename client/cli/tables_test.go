package cli

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/checks"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/secretmask"
)

// manyTables is a job with many tables between two SQLite databases. The source has a, b and c with the ids 1 to 3. Their
// targets have no key, so that they would take a row twice, and they refuse NULL.
type manyTables struct {
	t   *testing.T
	dir string
	// The parts of the job. to, if set, replaces the writer.
	name, reader, writer, to, rules, setting string
}

func newManyTables(t *testing.T) *manyTables {
	s := &manyTables{t: t, dir: t.TempDir(), name: "shop", rules: `{"match": "*"}`}
	for _, table := range []string{"a", "b", "c"} {
		s.add(table)
		s.exec("target", "CREATE TABLE "+table+" (id INTEGER, v TEXT NOT NULL)")
	}
	return s
}

// add adds a table to the source.
func (s *manyTables) add(table string) {
	s.exec("source", fmt.Sprintf("CREATE TABLE %[1]s (id INTEGER PRIMARY KEY, v TEXT); INSERT INTO %[1]s VALUES (1, '%[1]s'), (2, '%[1]s'), (3, '%[1]s')", table))
}

func (s *manyTables) with(database string, use func(*sql.DB) error) {
	s.t.Helper()
	db, err := sql.Open("sqlite", filepath.Join(s.dir, database))
	if err != nil {
		s.t.Fatal(err)
	}
	defer db.Close()
	if err := use(db); err != nil {
		s.t.Fatal(err)
	}
}

func (s *manyTables) exec(database, statements string) {
	s.t.Helper()
	s.with(database, func(db *sql.DB) error { _, err := db.Exec(statements); return err })
}

// has compares the ids in targets, given as "a:123".
func (s *manyTables) has(tables ...string) {
	s.t.Helper()
	for _, want := range tables {
		table, _, _ := strings.Cut(want, ":")
		var ids string
		s.with("target", func(db *sql.DB) error {
			return db.QueryRow("SELECT coalesce(group_concat(id, ''), '') FROM (SELECT id FROM " + table + " ORDER BY id)").Scan(&ids)
		})
		if table+":"+ids != want {
			s.t.Fatalf("the target has %s:%s, want %s", table, ids, want)
		}
	}
}

// args replaces the argument JOB by the job's file.
func (s *manyTables) args(args ...string) []string {
	side := func(database, more string) string {
		return `{"name": "sqlite", "parameter": {"url": "sqlite:` + filepath.Join(s.dir, database) + `"` + more + `}}`
	}
	writer := s.to
	if writer == "" {
		writer = side("target", `, "create": "never"`+s.writer)
	}
	for i := range args {
		if args[i] == "JOB" {
			args[i] = write(s.t, filepath.Join(s.dir, "job.json"), fmt.Sprintf(`{"weft": 1, "name": %q, "job": {"setting": {%s},
				"content": [{"reader": %s, "writer": %s, "tables": [%s]}]}}`, s.name, s.setting, side("source", s.reader), writer, s.rules))
		}
	}
	return args
}

// weft calls weft with words that are separated by spaces.
func (s *manyTables) weft(words string) ran {
	s.t.Helper()
	return weftAt(s.t, s.dir, nil, s.args(strings.Fields(words)...)...)
}

func (r ran) lacks(t *testing.T, text string) {
	t.Helper()
	if strings.Contains(r.stdout+r.stderr, text) {
		t.Errorf("%q is in the output:\n%s%s", text, r.stdout, r.stderr)
	}
}

// tables returns one key of each table in a JSON object, as "a=1 b=2".
func (r ran) tables(t *testing.T, key string) string {
	t.Helper()
	var pairs []string
	list, _ := r.object(t)["tables"].([]any)
	for _, table := range list {
		pairs = append(pairs, fmt.Sprint(table.(map[string]any)["table"], "=", table.(map[string]any)[key]))
	}
	return strings.Join(pairs, " ")
}

func TestCheckAndPlanOfTables(t *testing.T) {
	s := newManyTables(t)
	s.weft("check JOB --connect").want(t, 0, "the rules select 3 tables", "3 tables can be moved", `table a: column[1]: column "v": refuses NULL`, "likewise 2 more tables: b, c")
	s.add("x1")
	s.add("x2")
	s.weft("check JOB --connect").want(t, errcode.ExitUsage, "3 of 5 tables can be moved", "table x1: E3004", "likewise 1 more table: x2")
	s.weft("check JOB --connect --table b").want(t, 0, "table b: 2 columns, 1 split").lacks(t, "x1")
	s.weft("check JOB --connect --table x[1-2] -o json").want(t, errcode.ExitUsage, `"table":"x1"`, `"table":"x2"`)
	s.weft("check JOB --connect --table x11").want(t, errcode.ExitUsage, "no table has such a name", `did you mean "x1"?`)
	s.weft("check JOB --table b").want(t, errcode.ExitUsage, "--table needs --connect")

	s.weft("plan JOB").want(t, errcode.ExitUsage, "5 tables", "2 cannot be moved", "FAIL  table x1:", "refuses NULL")
	if got := s.weft("plan JOB -o json").tables(t, "exit_code"); got != "a=0 b=0 c=0 x1=2 x2=2" {
		t.Error(got)
	}
	s.weft("plan JOB --table b").want(t, 0, "table       b -> b", "2 columns:", "SELECT")
	s.weft("plan JOB --table (a|b)").want(t, 0, "2 tables").lacks(t, "x1")
	s.rules = `{"match": "nothing"}`
	s.weft("check JOB --connect").want(t, errcode.ExitUsage, `no table matches "nothing"`)
	s.weft("plan JOB").want(t, errcode.ExitUsage, `no table matches "nothing"`)
	s.has("a:", "b:", "c:")
	weft(t, nil, "plan", "quickstart", "--table", "a").want(t, errcode.ExitUsage, `the job has no "tables"`)
}

func TestPlanFailsWithItsTarget(t *testing.T) {
	out := t.TempDir()
	write(t, filepath.Join(out, "part-1"), "1\n")
	file := jobFile(t, `{"weft": 1, "job": {"content": [{"reader": `+side("stream", `"rows": 1, "column": [{"name": "id", "type": "id"}]`)+
		`, "writer": `+side("hdfs", `"path": "file://`+out+`", "writeMode": "nonConflict"`)+`}]}}`)
	code := weft(t, nil, "check", file, "--connect").code
	if weft(t, nil, "plan", file).want(t, code, "FAIL"); code == 0 {
		t.Error("check accepts the job")
	}
}

func TestFailedTablesAreShownAndResumed(t *testing.T) {
	s := newManyTables(t)
	s.exec("source", "UPDATE a SET v = NULL WHERE id = 3; UPDATE b SET v = NULL WHERE id = 3")
	s.weft("run JOB --run-id r").want(t, errcode.ExitErrorLimit, "tables     3: 1 succeeded, 2 failed", "failed     table a: E4001",
		"weft dirty r --table a shows them; weft resume r --error-limit 1 ", "failed     table b: E4001")
	if got := s.weft("status r -o json").tables(t, "state"); got != "a=FAILED b=FAILED c=SUCCEEDED" {
		t.Error(got)
	}
	s.weft("status r -o properties").want(t, errcode.ExitErrorLimit, "tables_total=3\n", "tables_failed=2\n", "failed_tables=a,b\n",
		"failed_table_cause=a: ")
	s.weft("status r --table c").want(t, 0, "table c -> c", "3 written")
	s.weft("status "+job.TableRun("r", "b")).want(t, errcode.ExitErrorLimit, "table b -> b", "error[E4001]")
	s.weft("logs r --table b").want(t, 0, "table=b").lacks(t, "table=a")
	s.weft("verify r").want(t, errcode.ExitFailed, "1 verified, 2 incomplete")
	s.weft("verify r --table c").want(t, 0, "VERIFIED")

	s.weft("resume r --error-limit 1").want(t, 0, "resumes: 1 of 3 tables done, 6 rows of the others accepted", "3: 3 succeeded")
	s.has("a:12", "b:12", "c:123")
	s.weft("run JOB --run-id r").want(t, 0, "nothing was moved this time")
	s.weft("verify r").want(t, 0, "VERIFIED  r: ", " 7 rows", "3 tables: 3 verified")
	s.exec("target", "UPDATE c SET v = 'other' WHERE id = 2")
	s.weft("verify r").want(t, errcode.ExitMismatch, "2 verified, 1 mismatch", "table c, the run as a whole", `"other"`)

	s.weft("dirty r").want(t, 0, "2 dirty rows in r", "TABLE  DIRTY")
	if got := s.weft("dirty r --table b -o json").want(t, 0, `"table":"b","split":0`).tables(t, "rows_dirty"); got != "b=1" {
		t.Error(got)
	}
	s.weft("dirty r --export "+s.dir+"/all.jsonl").want(t, 0, "2 rows")
	s.weft("dirty r --export "+s.dir+"/all.csv").want(t, errcode.ExitUsage, "--table NAME selects one")
	s.weft("dirty r --export s3://lake/all.jsonl").want(t, errcode.ExitUsage, "a file on this machine")
	s.weft("dirty r --table b --replay --export "+s.dir+"/b.csv").want(t, 0, "1 row")
	rows, err := os.ReadFile(s.dir + "/b.csv")
	if err != nil {
		t.Fatal(err)
	}
	write(t, s.dir+"/b.csv", strings.Replace(string(rows), `"3",,`, `"3","repaired",`, 1))
	s.weft("run "+s.dir+"/b-replay.json").want(t, 0)
	s.has("a:12", "b:123", "c:123")
}

func TestFromScratchKeepsTablesThatHaveSucceeded(t *testing.T) {
	s := newManyTables(t)
	s.exec("source", "UPDATE a SET v = NULL WHERE id = 3; UPDATE b SET v = NULL WHERE id = 3")
	s.weft("run JOB --run-id r").want(t, errcode.ExitErrorLimit)
	s.exec("source", "UPDATE a SET v = 'a'; UPDATE b SET v = 'b'")
	s.exec("target", "DELETE FROM a")
	s.weft("resume r --from-scratch").want(t, errcode.ExitFailed, "table b:", "would be duplicated")
	s.weft("resume r --table a").want(t, errcode.ExitUsage, "--table needs --from-scratch")
	s.weft("resume r --from-scratch --table a").want(t, errcode.ExitErrorLimit, "1 unfinished table", "2 succeeded, 1 failed")
	s.has("a:123", "b:12", "c:123")
	s.exec("target", "DELETE FROM b")
	s.add("late")
	s.weft("resume r --from-scratch").want(t, 0, "3: 3 succeeded")
	s.has("a:123", "b:123", "c:123")
	s.weft("resume r --from-scratch").want(t, errcode.ExitRunning, "it has succeeded")
}

func TestAcceptDeletedInTables(t *testing.T) {
	s := newManyTables(t)
	s.exec("source", "UPDATE a SET v = NULL WHERE id = 3")
	s.weft("run JOB --run-id r").want(t, errcode.ExitErrorLimit)
	s.exec("target", "DELETE FROM a")
	s.weft("resume r --error-limit 1").want(t, errcode.ExitFailed, "E7011")
	s.weft("resume r --accept-deleted").want(t, 0)
	s.has("a:", "b:123", "c:123")
}

func TestChangedRules(t *testing.T) {
	s := newManyTables(t)
	s.add("missing")
	s.exec("source", "UPDATE a SET v = NULL WHERE id = 3")
	s.weft("run JOB --run-id r").want(t, errcode.ExitFailed, "2 succeeded, 2 failed")

	s.rules = `{"match": "b", "reader": {"where": "id > 1"}}, {"match": "*"}`
	s.weft("run JOB --run-id r").want(t, errcode.ExitRunning, "the job has changed")
	s.weft("run JOB --run-id r --accept-changed").want(t, errcode.ExitRunning, "table b: it has succeeded, and its settings have changed")
	s.weft("run JOB --run-id r --accept-changed --again 1").want(t, errcode.ExitFailed, "table b:", "would be duplicated")
	s.rules = `{"match": "a", "reader": {"where": "id < 3"}}, {"match": "*"}`
	s.weft("run JOB --run-id r --accept-changed").want(t, errcode.ExitFailed, "table a:", "would be duplicated")
	s.has("a:12", "b:123", "c:123")

	s.add("d")
	s.exec("target", "CREATE TABLE d (id INTEGER, v TEXT)")
	s.rules = `{"match": ["a", "missing"], "skip": true}, {"match": "*"}`
	s.weft("run JOB --run-id r --accept-changed").want(t, 0, "table a: the job no longer has this unfinished table", "3: 3 succeeded")
	s.has("a:12", "b:123", "c:123", "d:123")
	s.weft("verify r").want(t, 0, "3 verified")

	s.rules = `{"match": "missing", "skip": true}, {"match": "*"}` // a comes back, and the target has some of its rows
	s.exec("target", "DELETE FROM b; DELETE FROM c; DELETE FROM d")
	s.exec("source", "UPDATE a SET v = 'a'")
	s.weft("run JOB --run-id r --accept-changed --again 2").want(t, errcode.ExitFailed, "table a:", "would be duplicated")
	s.exec("target", "DELETE FROM a")
	s.weft("run JOB --run-id r --accept-changed --again 2").want(t, 0, "4: 4 succeeded")
	s.has("a:123", "b:123", "c:123", "d:123")
}

func TestAgainReplacesTheFilesOfEachTable(t *testing.T) {
	s := newManyTables(t)
	s.to = side("hdfs", `"path": "file://`+s.dir+`/out", "writeMode": "append"`)
	s.weft("run JOB --run-id r --again 1").want(t, 0)
	s.exec("source", "INSERT INTO b VALUES (4, 'b'); DROP TABLE c")
	s.add("d")
	s.weft("run JOB --run-id r --again 1").want(t, 0, "nothing was moved this time")
	s.weft("run JOB --run-id r --again 2").want(t, 0, "3: 3 succeeded", "did not have 1 table: d", "lacks 1 table")
	s.add("c") // its folder has the success of the first run
	s.exec("source", "DELETE FROM c WHERE id = 1")
	s.weft("run JOB --run-id r --again 3").want(t, 0, "4: 4 succeeded")
	for table, want := range map[string]int{"a": 3, "b": 4, "c": 2, "d": 3} {
		if got := linesBelow(t, s.dir+"/out/"+table); got != want {
			t.Errorf("%s has %d lines, want %d", table, got, want)
		}
	}
	inside, _ := filepath.Glob(s.dir + "/out/*/.weft-*") // the patterns are valid
	beside, _ := filepath.Glob(s.dir + "/out/.weft-*")
	beside = slices.DeleteFunc(beside, isInLedger)
	inside = slices.DeleteFunc(inside, func(name string) bool { return strings.Contains(name, "/.weft-synced-") }) // the stamp of the ledger
	if len(inside)+len(beside) > 0 {
		t.Errorf("replaced files: %v, %v", inside, beside)
	}
	if s.weft("clean --state-dir "+s.dir+"/.weft -D clean.runs=1ns --yes").want(t, 0, "removed  run r "); linesBelow(t, s.dir+"/out/b") != 4 {
		t.Error("weft clean has changed the rows")
	}
}

func TestGiveUpTables(t *testing.T) {
	s := newManyTables(t)
	s.exec("source", "UPDATE a SET v = NULL WHERE id = 3; UPDATE b SET v = NULL WHERE id = 3")
	s.weft("run JOB --run-id old").want(t, errcode.ExitErrorLimit)
	s.exec("source", "UPDATE a SET v = 'a'; UPDATE b SET v = 'b'")
	s.rules = `{"match": ["a", "b"]}`
	s.weft("run JOB").want(t, errcode.ExitFailed, "E7012", "--give-up old ")
	s.has("a:12", "b:12")
	s.weft("run JOB --give-up other").want(t, errcode.ExitFailed, "nothing is given up", "E7012")
	s.weft("run JOB --give-up old").want(t, 0)
	s.has("a:11223", "b:11223")
}

func TestFailOnEmptyCountsAllTables(t *testing.T) {
	s := newManyTables(t)
	s.reader = `, "increColumn": "id"`
	s.exec("source", "DELETE FROM a")
	s.weft("run JOB --fail-on-empty").want(t, 0)
	s.weft("run JOB --fail-on-empty").want(t, errcode.ExitEmpty)
}

func TestPositionsOfTables(t *testing.T) {
	s := newManyTables(t)
	s.reader, s.rules = `, "increColumn": "id"`, `{"match": "c", "reader": {"increColumn": null}, "writer": {"preSql": ["DELETE FROM c"]}}, {"match": "*"}`
	s.weft("run JOB --run-id r").want(t, 0, "id up to 3")
	s.exec("source", "INSERT INTO a VALUES (4, 'a')")
	s.weft("run JOB --run-id r --again 1").want(t, 0, "id after 3 up to 4", "no id is new after 3")
	s.has("a:1234", "b:123", "c:123")
	if got := s.weft("position show JOB -o json").tables(t, "location"); got != "a=4 b=3" {
		t.Error(got)
	}
	s.weft("position show JOB --table a").want(t, 0, "continues after 4", "new rows")
	s.weft("position list shop --table b").want(t, 0, "TABLE", `"b".id`).lacks(t, `"a".id`)
	s.weft("position set JOB --at 1").want(t, errcode.ExitUsage, "--table '*' all")
	s.weft("position set JOB --at 1 --table c").want(t, errcode.ExitUsage, "not incremental")
	s.weft("position set JOB --at 2 --table b").want(t, 0, "WAS AT")
	s.exec("target", "DELETE FROM b WHERE id > 2")
	s.weft("run JOB").want(t, 0)
	s.has("a:1234", "b:123")

	s.rules = `{"match": ["a", "b"]}`
	s.weft("run JOB --from 1 --until 2").want(t, errcode.ExitUsage, "they would be there twice")
	s.exec("target", "DELETE FROM a WHERE id = 2; DELETE FROM b WHERE id = 2")
	s.weft("run JOB --from 1 --until 2 --accept-deleted").want(t, 0, "as a back-fill")
	s.has("a:1234", "b:123")
}

func TestAWiderConditionStopsOnlyItsTable(t *testing.T) {
	s := newManyTables(t)
	s.reader, s.rules = `, "increColumn": "id"`, `{"match": "a", "reader": {"where": "id % 2 = 1"}}, {"match": "b"}`
	s.weft("run JOB").want(t, 0)
	s.exec("source", "INSERT INTO a VALUES (4, 'a'); INSERT INTO b VALUES (4, 'b')")
	s.rules = `{"match": ["a", "b"]}`
	s.weft("position show JOB").want(t, errcode.ExitUsage, "refused  table a:")
	s.weft("run JOB").want(t, errcode.ExitFailed, "table a: E7013", "--at 3 --table a ")
	s.has("a:13", "b:1234")
}

func TestShardsComeAndGo(t *testing.T) {
	for _, named := range []string{"", `, "positionName": "p"`} {
		s := newManyTables(t)
		s.reader, s.rules = `, "increColumn": "id"`+named, `{"match": "s_.*", "as": "a"}`
		s.add("s_2")
		s.weft("run JOB").want(t, 0)
		s.add("s_1")
		s.exec("source", "INSERT INTO s_2 VALUES (4, 'x')")
		s.weft("run JOB").want(t, 0, "4 written")
		s.exec("source", "ALTER TABLE s_2 RENAME TO away; INSERT INTO s_1 VALUES (5, 'x')")
		s.weft("run JOB --run-id r").want(t, 0, "1 written")
		s.exec("source", "ALTER TABLE away RENAME TO s_2; INSERT INTO s_2 VALUES (6, 'x')")
		s.weft("run JOB --run-id r --again 1").want(t, 0, "1 written")
		s.has("a:112233456")
	}
}

func TestATableKeepsItsRowsUnderAnotherName(t *testing.T) {
	s := newManyTables(t)
	s.reader, s.rules = `, "increColumn": "id"`, `{"match": "a"}`
	one := jobFile(t, `{"weft": 1, "name": "only-a", "job": {"content": [{"reader": `+side("sqlite", `"url": "sqlite:`+s.dir+`/source", "table": "a", "increColumn": "id"`)+
		`, "writer": `+side("sqlite", `"url": "sqlite:`+s.dir+`/target", "table": "a"`)+`}]}}`)
	s.weft("run "+one).want(t, 0)
	s.exec("source", "INSERT INTO a VALUES (4, 'a')")
	s.weft("run JOB").want(t, errcode.ExitUsage, "job only-a has a position", "--at 3 --table a ")
	s.weft("position set JOB --at 3 --table a").want(t, 0)
	s.weft("run JOB").want(t, 0)
	s.rules = `{"match": "a", "as": "renamed", "writer": {"table": "a"}}`
	s.weft("run JOB").want(t, errcode.ExitUsage, "E7013")
	s.has("a:1234")
}

// A process that was killed has left no result, so the folders of its tables say how far it got.
func TestTablesOfALostProcess(t *testing.T) {
	s := newManyTables(t)
	s.exec("source", "WITH RECURSIVE n(i) AS (SELECT 4 UNION ALL SELECT i + 1 FROM n WHERE i < 5000) INSERT INTO a SELECT i, 'a' FROM n")
	s.to, s.rules = side("hdfs", `"path": "file://`+s.dir+`/out"`), `{"match": "a"}`
	s.setting = `"speed": {"channel": 1, "record": 50}, "unitBytes": 10`
	slow := spawn(t, s.dir, s.args("run", "JOB", "--run-id", "r")...)
	if err := slow.Start(); err != nil {
		t.Fatal(err)
	}
	_, hash, _ := job.CutTableRun(job.TableRun("r", "a"))
	afterUnits(t, s.dir, "r/tables/"+hash)
	if got := s.weft("status r --table * -o json").want(t, 0).tables(t, "state"); got != "a=RUNNING" {
		t.Error(got)
	}
	if err := slow.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = slow.Wait() // killed
	s.weft("status r --table a").want(t, errcode.ExitFailed, "FAILED").lacks(t, " 0 written")
	s.setting = ""
	s.weft("run JOB --run-id r").want(t, 0, "resumes: 0 of 1 table done")
	if got := linesBelow(t, s.dir+"/out/a"); got != 5000 {
		t.Errorf("%d lines", got)
	}
}

func TestTenThousandTablesStayReadable(t *testing.T) {
	r := &job.Result{RunID: "r", State: job.StateFailed}
	report := new(checks.Report)
	var warnings job.Warnings
	for i := range 10_000 {
		name := fmt.Sprint("shop_", i)
		table := job.TableResult{Table: name, Target: "ods." + name, State: job.StateSucceeded}
		switch word := strings.Repeat("x", i/10); i % 10 {
		case 8:
			table.State, table.Cause = job.StateFailed, fmt.Sprintf("write ods.%s: access denied in attempt %d", name, i)
		case 9:
			table.State, table.Cause = job.StateFailed, "column "+word+" is missing"
		}
		r.Tables = append(r.Tables, table)
		w := job.Warning{Subject: "plan", Message: table.Cause, Table: name}
		report.Checks = append(report.Checks, backend.CheckResult{Grade: "WARN", Warning: w})
		warnings.Add(w)
	}
	var checks strings.Builder
	writeChecks(&checks, report.Checks)
	for _, text := range []string{summaryDetails(r), checks.String()} {
		if lines := strings.Count(text, "\n"); lines > 45 || !strings.Contains(text, "likewise 999 more tables: shop_18, ") {
			t.Errorf("%d lines:\n%s", lines, text)
		}
	}
	ran{stdout: summaryDetails(r)}.want(t, 0, "10000: 8000 succeeded, 2000 failed", "... and 9980 more tables", "... and 991 more")
	if kept := warnings.List(); len(kept) > 101 || !strings.Contains(fmt.Sprint(kept), "more tables have warnings") {
		t.Errorf("%d warnings", len(kept))
	}
	var out strings.Builder
	e := &env{stdout: &out, output: "properties", mask: new(secretmask.Masker)}
	if err := e.printObject(r); err != nil || out.Len() > maxPropertiesBytes || !strings.Contains(out.String(), "tables_failed=2000\nfailed_tables=shop_8,") {
		t.Errorf("%v\n%s", err, &out)
	}
}

func TestProgressOfTables(t *testing.T) {
	p := tracker.Snapshot{State: "RUNNING", Containers: 1, DirtyLimit: 5,
		Tables: &tracker.Tables{Total: 300, Succeeded: 11, Failed: 1, Active: []tracker.Table{{Name: "orders\x1b", State: "RUNNING", Percent: 41.3}}}}
	p.RowsDirty = 7
	var block strings.Builder
	(&liveBlock{w: &block, columns: func() int { return 0 }}).show(p)
	ran{stdout: block.String()}.want(t, 0, "tables 12/300 (1 active, 1 failed)", "(dirty 7)", `orders\u001b 41.3%`)
	ran{stdout: statusText(&backend.Status{Snapshot: p})}.want(t, 0, `orders\u001b  RUNNING  41.3%`, "shows why tables have failed")
}
