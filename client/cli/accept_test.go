package cli

import (
	"bufio"
	"bytes"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/accept"
	"github.com/weft-hadoop/weft/internal/support/question"
)

// nightShift runs each command with a new state folder, as a scheduler with fresh containers does.
type nightShift struct {
	t              *testing.T
	dir            string
	source, target string
	// runs counts the runs. keepsState gives all of them one state folder, and hasNoIDs leaves --run-id out.
	runs                 int
	keepsState, hasNoIDs bool
}

const twoThousandRows = "WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 2000) INSERT INTO t (id, a) SELECT i, 'x' FROM s"

func newNightShift(t *testing.T) *nightShift {
	t.Parallel()
	n := &nightShift{t: t, dir: t.TempDir()}
	n.source, n.target = "sqlite:"+n.dir+"/source.db", "sqlite:"+n.dir+"/target.db"
	n.exec(n.source, "CREATE TABLE t (id integer PRIMARY KEY, a text); "+twoThousandRows)
	return n
}

func (n *nightShift) exec(database, statements string) {
	n.t.Helper()
	db, err := sql.Open("sqlite", strings.TrimPrefix(database, "sqlite:"))
	if err == nil {
		defer db.Close()
		_, err = db.ExecContext(n.t.Context(), statements)
	}
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *nightShift) file(name, text string) string {
	n.t.Helper()
	path := filepath.Join(n.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		n.t.Fatal(err)
	}
	return write(n.t, path, text)
}

func (n *nightShift) weft(args ...string) ran {
	n.t.Helper()
	state := n.dir + "/state"
	if !n.keepsState {
		state += fmt.Sprint(n.runs)
	}
	return weftAt(n.t, n.dir, []string{"USER=ann"}, slices.Concat(args, []string{"--state-dir", state})...)
}

func (n *nightShift) lastRun() string { return fmt.Sprint("night-", n.runs) }

func (n *nightShift) run(args ...string) ran {
	n.t.Helper()
	n.runs++
	if n.hasNoIDs {
		return n.weft(slices.Concat(args, []string{"--name", "nightly"})...)
	}
	return n.weft(slices.Concat(args, []string{"--run-id", n.lastRun()})...)
}

// refused wants a failure whose hint names weft accept.
func (n *nightShift) refused(code int, args ...string) {
	n.t.Helper()
	n.run(args...).want(n.t, code, "weft accept ")
}

// accept answers the last run.
func (n *nightShift) accept(args ...string) ran {
	n.t.Helper()
	run := n.lastRun()
	if n.hasNoIDs {
		run = "nightly"
	}
	return n.weft(slices.Concat([]string{"accept", run}, args)...)
}

func (n *nightShift) hasRows(location string, want int) {
	n.t.Helper()
	if got := strings.Count(weftAt(n.t, n.dir, nil, "copy", location, "-").want(n.t, 0).stdout, "\n") - 1; got != want { // without the header
		n.t.Errorf("%s has %d rows, want %d", location, got, want)
	}
}

func TestAcceptedMassDeleteHoldsOnce(t *testing.T) {
	for name, target := range map[string]func(*nightShift) string{
		"table":   func(n *nightShift) string { return n.target + "/t" },
		"folder":  func(n *nightShift) string { return n.dir + "/out.parquet" },
		"iceberg": func(n *nightShift) string { return "iceberg://db/t?warehouse=file://" + n.dir + "/lake" },
	} {
		t.Run(name, func(t *testing.T) {
			n := newNightShift(t)
			n.hasNoIDs, n.keepsState = true, name == "folder" // a single file has its ledger in the state folder
			sync := []string{"sync", n.source + "/t", target(n)}
			n.run(sync...).want(t, 0)
			n.accept("delete").want(t, 2, "it has no question")

			n.exec(n.source, "DELETE FROM t WHERE id > 800; ALTER TABLE t ADD COLUMN b text")
			n.refused(2, sync...)
			n.accept().want(t, 0, "delete: the next run deletes or leaves out 1200 of the 2000 rows")
			n.accept("yes").want(t, 2, "answer delete")
			n.refused(2, sync...)
			n.accept("delete").want(t, 0, "accepted")

			n.exec(n.source, "DELETE FROM t WHERE id > 100")
			n.refused(2, sync...) // the person has not seen this danger
			n.hasRows(target(n), 2000)
			n.accept("delete").want(t, 0, "1900 of the 2000 rows")
			n.run(sync...).want(t, 0)
			n.hasRows(target(n), 100)

			n.exec(n.source, "DELETE FROM t; "+twoThousandRows)
			n.run(sync...).want(t, 0)
			n.exec(n.source, "DELETE FROM t WHERE id > 100")
			n.refused(2, sync...)

			// An answer that the next sync has not needed does not wait for a later accident.
			n.accept("delete").want(t, 0)
			n.exec(n.source, "DELETE FROM t; "+twoThousandRows+"; INSERT INTO t (id) VALUES (2001)")
			n.run(sync...).want(t, 0)
			n.exec(n.source, "DELETE FROM t WHERE id > 100")
			n.refused(2, sync...)
		})
	}
}

func TestAnswerHoldsForOneOfManyTables(t *testing.T) {
	n := newNightShift(t)
	n.exec(n.source, "CREATE TABLE u (id integer PRIMARY KEY); INSERT INTO u SELECT id FROM t")
	sync := []string{"sync", n.source, n.target}
	n.run(sync...).want(t, 0)
	n.exec(n.source, "DELETE FROM t WHERE id > 10; DELETE FROM u WHERE id > 20")
	n.refused(2, sync...)
	n.accept("-o", "json").want(t, 0, `"table":"u"`, `"kind":"mass-delete"`, `"count":1980`, `"total":2000`, `"name":"delete"`)
	n.accept("delete").want(t, 2, "2 tables have a question")
	n.accept("delete", "--table", "t").want(t, 0, "table t")
	n.weft("loads", n.source, n.target).want(t, 0, "ann", "mass-delete", "holds")
	n.weft(slices.Concat(sync, []string{"--run-id", n.lastRun()})...).want(t, 1, "1 of 2 tables failed: u")
	n.hasRows(n.target+"/t", 10)
	n.hasRows(n.target+"/u", 2000)
	n.weft("loads", n.source, n.target, "-o", "json").want(t, 0, `"by":"ann"`, `"holds":false`)
}

func TestAcceptedMassDeleteInLinkedTables(t *testing.T) {
	n := newNightShift(t)
	n.exec(n.source, "CREATE TABLE child (id integer PRIMARY KEY, parent integer REFERENCES t (id)); INSERT INTO child SELECT id, id FROM t")
	sync := []string{"sync", n.source, n.target, "--with", "all"}
	n.run(sync...).want(t, 0)
	n.exec(n.source, "DELETE FROM child WHERE id > 10; DELETE FROM t WHERE id > 10")
	n.refused(2, sync...)
	n.accept("delete", "--table", "*").want(t, 0, "table t", "table child")
	n.run(sync...).want(t, 0)
	n.hasRows(n.target+"/t", 10)
}

func TestAcceptedTakeOver(t *testing.T) {
	n := newNightShift(t)
	n.hasNoIDs = true
	n.exec(n.target, "CREATE TABLE t (id integer PRIMARY KEY, a text); INSERT INTO t VALUES (-1, 'y'), (-2, 'y')")
	sync := []string{"sync", n.source + "/t", n.target + "/t"}
	n.refused(1, sync...)
	n.accept("take-over").want(t, 0, "the 2 rows")
	n.refused(1, "sync", n.file("other.csv", "id,a\n1,z\n"), n.target+"/t", "--key", "id") // the answer was for another source
	n.exec(n.target, "INSERT INTO t VALUES (-3, 'y')")
	n.refused(1, sync...)
	n.accept("take-over").want(t, 0, "the 3 rows")
	n.run(sync...).want(t, 0, "3 deleted")
	n.weft("loads", n.source+"/t", n.target+"/t", "-o", "json").want(t, 0).lacksText(t, `"holds":true`)
}

func (r ran) lacksText(t *testing.T, text string) {
	t.Helper()
	if strings.Contains(r.stdout+r.stderr, text) {
		t.Errorf("the output has %q:\n%s%s", text, r.stdout, r.stderr)
	}
}

func TestAcceptedTakeOverOfAPartition(t *testing.T) {
	n := newNightShift(t)
	n.exec(n.source, "CREATE TABLE u (id integer, a text); INSERT INTO u VALUES (1, 'y')")
	load := func(table, day string) []string {
		return []string{"copy", n.source + "/" + table, n.dir + "/days/", "--as", "days", "--replace", "--partition", "dt=2026-03-0" + day}
	}
	n.run(load("t", "1")...).want(t, 0)
	n.run(load("t", "2")...).want(t, 0)
	n.refused(1, load("u", "1")...)
	n.accept("take-over").want(t, 0, "the 2000 rows")
	n.refused(1, load("u", "2")...)
	n.refused(2, load("u", "1")...) // a take-over is still guarded against a mass delete
	n.accept("delete").want(t, 0, "1999 of the 2000 rows")
	n.run(load("u", "1")...).want(t, 0)
	n.hasRows(n.dir+"/days/days", 2001)
}

func TestAcceptedOlderLoadHoldsForItsDay(t *testing.T) {
	n := newNightShift(t)
	load := func(day int) []string {
		date := fmt.Sprint("2026-03-0", day)
		return []string{"copy", n.file("prices-"+date+".csv", numberedRows(day)), n.target + "/prices", "--replace", "--logical-date", date}
	}
	n.run(load(3)...).want(t, 0)
	n.refused(1, load(2)...)
	n.accept("overwrite").want(t, 0, "the 3 rows of run night-1")
	n.refused(1, load(1)...)
	n.run(load(2)...).want(t, 0)
	n.hasRows(n.target+"/prices", 2)
}

func TestAcceptedOldDayOfASync(t *testing.T) {
	n := newNightShift(t)
	sync := func(day string) ran {
		return n.run("sync", n.source+"/t", n.dir+"/dt=2026-03-0"+day+"/", "--format=csv")
	}
	for _, day := range []string{"1", "2", "3"} {
		sync(day).want(t, 0)
	}
	n.exec(n.source, "DELETE FROM t WHERE id > 1900")
	sync("1").want(t, 0, "stays as it is", "weft accept night-4")
	n.accept("replace").want(t, 0, "the 2000 rows")
	sync("2").want(t, 0, "stays as it is")
	sync("1").want(t, 0, "1900 inserted")
	sync("1").want(t, 0, "stays as it is")
}

func TestAcceptedOldDayOfAnIncrement(t *testing.T) {
	n := newNightShift(t)
	load := func(day string) []string {
		return []string{"copy", n.source + "/t", n.dir + "/days/", "--as", "days", "--incremental", "id", "--replace",
			"--partition", "dt=2026-03-0" + day, "--logical-date", "2026-03-0" + day}
	}
	n.run(load("2")...).want(t, 0)
	n.exec(n.source, "INSERT INTO t (a) VALUES ('y')")
	n.file("days/days/dt=2026-03-01/old.csv", "id,a\n-1,x\n")
	n.run(load("1")...).want(t, 2, "weft accept ", "lets you decide", "must not take the new rows")
	n.accept("replace").want(t, 0)
	n.run(load("1")...).want(t, 0, "1 written")
}

func TestAcceptedLossOfPartitions(t *testing.T) {
	n := newNightShift(t)
	lake := "iceberg://db/t?warehouse=file://" + n.dir + "/lake"
	replace := []string{"copy", n.source + "/t", lake, "--replace", "--partition", "a"}
	n.exec(n.source, "UPDATE t SET a = 'p' || (id % 4)")
	n.run(replace...).want(t, 0)
	n.exec(n.source, "DELETE FROM t WHERE a <> 'p0'")
	n.refused(1, replace...)
	n.accept("replace").want(t, 0, "3 of its 4 partitions")
	n.run(replace...).want(t, 0)
	n.hasRows(lake, 500)
}

func TestAcceptedMissingPartitionHoldsForItsDay(t *testing.T) {
	n := newNightShift(t)
	n.file("days/dt=2026-03-01/rows.csv", numberedRows(3))
	load := func(day string) []string {
		return []string{"copy", n.dir + "/days", n.target + "/t", "--replace", "--where", "dt = '2026-03-0" + day + "'"}
	}
	n.run(load("1")...).want(t, 0)
	n.refused(2, load("2")...)
	n.accept("empty").want(t, 0)
	n.refused(2, load("3")...)
	n.run(load("2")...).want(t, 0)
	n.hasRows(n.target+"/t", 0)
}

func TestAcceptedNewColumnHoldsForThatColumn(t *testing.T) {
	n := newNightShift(t)
	increment := []string{"copy", n.source + "/t", n.target + "/t", "--incremental", "id", "--append"}
	n.run(increment...).want(t, 0)
	n.exec(n.source, "ALTER TABLE t RENAME COLUMN a TO b; INSERT INTO t VALUES (2001, 'y')")
	n.refused(2, increment...)
	n.accept("new-column").want(t, 0, "adds b to the target")
	n.exec(n.source, "ALTER TABLE t RENAME COLUMN b TO c")
	n.refused(2, increment...)
	n.exec(n.source, "ALTER TABLE t RENAME COLUMN c TO b")
	n.run(increment...).want(t, 0)
	n.hasRows(n.target+"/t", 2001)
}

func TestAcceptedMixedSchemas(t *testing.T) {
	n := newNightShift(t)
	add := func(header string) []string {
		return []string{"copy", n.file("rows.csv", header+"\n1,x\n"), n.dir + "/out/", "--append", "--format=csv"}
	}
	n.run(add("id,a")...).want(t, 0)
	n.refused(2, add("id,b")...)
	n.accept("mix").want(t, 0)
	n.refused(2, add("id,c")...)
	n.run(add("id,b")...).want(t, 0)
	n.refused(2, add("id,d")...)
}

func TestAcceptGivesUpAnUnfinishedRun(t *testing.T) {
	n := newNightShift(t)
	n.exec(n.source, "DELETE FROM t WHERE id > 3; UPDATE t SET a = NULL WHERE id = 3")
	n.exec(n.target, "CREATE TABLE t (id integer, a text NOT NULL)")
	add := []string{"copy", n.source + "/t", n.target + "/t", "--append"}
	n.run(add...).want(t, 3)
	n.exec(n.source, "UPDATE t SET a = 'y'")
	n.refused(1, add...)
	n.accept("give-up").want(t, 0, "run night-1 ends for good", "the 2 rows")
	n.run(add...).want(t, 0)
	n.hasRows(n.target+"/t", 5)
}

func TestAcceptLetsARunContinueAfterDeletedRows(t *testing.T) {
	n := newNightShift(t)
	n.exec(n.source, "DELETE FROM t WHERE id > 3; UPDATE t SET a = NULL WHERE id = 3")
	n.exec(n.target, "CREATE TABLE t (id integer, a text NOT NULL)")
	n.run("copy", n.source+"/t", n.target+"/t", "--append").want(t, 3)
	n.exec(n.target, "DELETE FROM t")
	resume := []string{"resume", n.lastRun(), "--error-limit", "1"}
	n.weft(resume...).want(t, 1, "weft accept night-1")
	n.accept("continue").want(t, 0)
	n.weft(resume...).want(t, 0)
	n.hasRows(n.target+"/t", 0)
}

func TestAcceptedLossOfARebuild(t *testing.T) {
	n := newNightShift(t)
	n.keepsState = true
	sync := []string{"sync", n.source + "/t", n.target + "/t", "--deletes", "mark"}
	n.run(sync...).want(t, 0)
	n.exec(n.target, "ALTER TABLE t ADD COLUMN b text; UPDATE t SET b = 'mine'")
	n.exec(n.source, "ALTER TABLE t ADD COLUMN b text; DELETE FROM t WHERE id = 1")
	n.refused(2, sync...) // by the plan
	n.accept("rebuild").want(t, 0)
	n.run(sync...).want(t, 0)

	n.exec(n.source, "CREATE TABLE u (k text PRIMARY KEY, a text); INSERT INTO u SELECT id, a FROM t; DROP TABLE t; ALTER TABLE u RENAME TO t")
	n.refused(1, sync...) // by the commit
	n.accept("rebuild").want(t, 0)
	n.weft(slices.Concat(sync, []string{"--run-id", n.lastRun()})...).want(t, 0, "does not keep")
	n.hasRows(n.target+"/t", 1999)
}

func TestAcceptedFileOfAnInbox(t *testing.T) {
	n := newNightShift(t)
	inbox := []string{"copy", n.dir + "/inbox/", n.target + "/t", "--append", "--new-files"}
	n.file("inbox/1.csv", numberedRows(1))
	n.run(inbox...).want(t, 0)
	n.file("inbox/1.csv", numberedRows(2))
	n.refused(1, inbox...)
	n.accept("reload").want(t, 0)
	n.accept("skip").want(t, 0) // the later answer counts
	n.run(inbox...).want(t, 0)
	n.hasRows(n.target+"/t", 1)
	n.file("inbox/1.csv", numberedRows(3))
	n.refused(1, inbox...)
	n.accept("reload").want(t, 0)
	n.run(inbox...).want(t, 0)
	n.hasRows(n.target+"/t", 4)
}

func TestTerminalAsksUntilItHasAnAnswer(t *testing.T) {
	q := accept.Question{Question: *question.MassDelete.About("").Asked()}
	for typed, want := range map[string]string{"yes\n delete \n": "delete", "\ndelete\n": "", "yes\n": ""} {
		e := &env{stderr: new(bytes.Buffer)}
		if got, err := e.readAnswer(t.Context(), bufio.NewScanner(strings.NewReader(typed)), q); got != want || err != nil {
			t.Errorf("%q gives %q, %v; want %q", typed, got, err, want)
		}
	}
}
