package ledger

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// The tests of this file read what 0.9.0 has added to the ledger. A call without withState has a new state folder.

const askingRun = "asking"

// answerOld lets the release run a command that asks a question, and answers it. The state folder is not kept.
func (r *released) answerOld(code int, command []string, answer string) {
	state := "--state-dir=" + r.t.TempDir()
	r.RunOld(code, slices.Concat(command, []string{state, "--run-id=" + askingRun})...)
	r.RunOld(0, "accept", askingRun, answer, state)
}

// Only the answers that never expire can be kept as data.
func TestAnswersContinueRelease090(t *testing.T) {
	t.Run("drained inbox", func(t *testing.T) {
		inbox := inboxes["sqlite"]
		r := fromRelease(t, syncrig.Release090, "sqlite", "drained-inbox", func(r *released) {
			r.putIDs("a.csv", 1, 2)
			r.RunOld(0, inbox.load...)
			r.target.Exec("DELETE FROM t")
			r.answerOld(1, inbox.load, "drained")
		})
		for id := 3; id <= 4; id++ {
			r.putIDs(fmt.Sprint(id, ".csv"), id, id)
			r.says(0, "", inbox.load)
			r.target.Expect(allIDs, fmt.Sprint(id))
			r.target.Exec("DELETE FROM t")
		}
	})
	t.Run("copy", func(t *testing.T) {
		r := fromRelease(t, syncrig.Release090, "sqlite", "shown-column", func(r *released) {
			r.copyMaskedColumn()
			r.answerOld(2, maskedCopy, "copy")
		})
		r.says(0, "", maskedCopy)
		r.target.Expect("SELECT * FROM t ORDER BY id", shownLogins...)
		r.source.Exec("ALTER TABLE t ADD contact text", "UPDATE t SET contact = mail")
		r.fails("contact", maskedCopy) // the answer holds only for its column
		r.target.Expect("SELECT * FROM t ORDER BY id", shownLogins...)
	})
}

var (
	maskedCopy  = []string{"copy", storedSource + "/t", storedTarget + "/t", "--replace", "--mask=mail"}
	shownLogins = []string{"1|xxx@xxxxxxx.xxx|ada@example.com", "2|xxx@xxxxxxx.xxx|bob@example.com", "3|xxx@xxxxxxx.xxx|eve@example.com"}
)

// copyMaskedColumn runs maskedCopy, and then gives the source a new column with the hidden values.
func (r *released) copyMaskedColumn() {
	r.source.Exec("CREATE TABLE t (id integer PRIMARY KEY, mail text)",
		"INSERT INTO t VALUES (1, 'ada@example.com'), (2, 'bob@example.com'), (3, 'eve@example.com')")
	r.RunOld(0, maskedCopy...)
	r.source.Exec("ALTER TABLE t ADD login text", "UPDATE t SET login = mail")
}

// The release has refused a run, and today's program takes the answer.
func TestQuestionsContinueRelease090(t *testing.T) {
	t.Run("changed file", func(t *testing.T) {
		r := fromRelease(t, syncrig.Release090, "sqlite", "question-of-file", func(r *released) {
			r.loadAndChangeFile()
			r.RunOld(1, withState(withFileNames, "--run-id="+askingRun)...)
		})
		r.says(0, "", withState([]string{"accept", askingRun, "replace"}))
		r.says(0, "", withFileNames)
		r.target.Expect(allIDs, idsUpTo(30)...)
	})
	t.Run("shown column", func(t *testing.T) {
		r := fromRelease(t, syncrig.Release090, "sqlite", "question-of-column", func(r *released) {
			r.copyMaskedColumn()
			r.RunOld(2, withState(maskedCopy, "--run-id="+askingRun)...)
		})
		r.says(0, "", withState([]string{"accept", askingRun, "copy"}))
		r.says(0, "", maskedCopy)
		r.target.Expect("SELECT * FROM t ORDER BY id", shownLogins...)
	})
}

func TestSourceOfADayContinuesRelease090(t *testing.T) {
	load := func(table string) []string {
		return []string{"copy", storedSource + "/" + table, storedTarget + "/t", "--replace", "--partition=dt=2020-03-01"}
	}
	r := fromRelease(t, syncrig.Release090, "sqlite", "source-of-day", func(r *released) {
		r.source.Exec("CREATE TABLE own (id bigint)", "INSERT INTO own VALUES (1)", "CREATE TABLE other (id bigint)", "INSERT INTO other VALUES (9)")
		r.RunOld(0, load("own")...)
	})
	r.fails("another source", load("other"))
	r.target.Expect(allIDs, "1")
	r.source.Exec("INSERT INTO own VALUES (2)")
	r.says(0, "", load("own"))
	r.target.Expect(allIDs, "1", "2")
}

// Without the record of its part, a sync would need --take-over.
func TestSyncedPartsContinueRelease090(t *testing.T) {
	sync := func(table string, flags ...string) []string {
		return append([]string{"sync", storedSource + "/" + table, storedTarget + "/t"}, flags...)
	}
	const rows = "SELECT shop, id FROM t ORDER BY shop, id"
	r := fromRelease(t, syncrig.Release090, "sqlite", "synced-parts", func(r *released) {
		for _, shop := range []string{"cn", "us"} {
			r.source.Exec("CREATE TABLE "+shop+" (id integer PRIMARY KEY)", "INSERT INTO "+shop+" VALUES (1), (2)")
			r.RunOld(0, sync(shop, "--partition=shop="+shop)...)
		}
	})
	r.source.Exec("UPDATE cn SET id = 3 WHERE id = 2")
	r.says(0, "", sync("cn", "--partition=shop=cn"))
	r.fails("", sync("cn", "--partition=shop=us"))
	r.fails("", sync("us"))
	r.target.Expect(rows, "cn|1", "cn|3", "us|1", "us|2")
}

// 0.9.0 has stored digests, so no run has to read a loaded file before it changes its name.
func TestContentsOfFilesContinueRelease090(t *testing.T) {
	for kind, inbox := range inboxes {
		t.Run(kind, func(t *testing.T) {
			r := withTwoLoadedFiles(t, syncrig.Release090, kind)
			r.compress("1.csv")
			r.says(0, "", inbox.load)
			inbox.want(r, inboxRowsUpTo(2)...)
		})
	}
}

// The ledger knows the day of each file, so a day is loaded again from its own files.
func TestDaysOfFilesContinueRelease090(t *testing.T) {
	load := func(day int) []string {
		return slices.Concat(inboxes["sqlite"].load, []string{fmt.Sprint("--partition=dt=2020-03-0", day)})
	}
	r := fromRelease(t, syncrig.Release090, "sqlite", "days-of-files", func(r *released) {
		for day := 1; day <= 2; day++ {
			r.putIDs(fmt.Sprint(day, ".csv"), day, day)
			r.RunOld(0, load(day)...)
		}
	})
	r.putIDs("1.csv", 10, 11)
	r.says(0, "", load(1), "--replace")
	r.target.Expect("SELECT dt || ',' || id FROM t ORDER BY id", "2020-03-02,2", "2020-03-01,10", "2020-03-01,11")
}

// Without the answer, a run with a new state folder would read all rows again.
func TestDrainedIncrementContinuesRelease090(t *testing.T) {
	load := []string{"copy", storedSource + "/t", storedTarget + "/t", "--incremental=id", "--append"}
	r := fromRelease(t, syncrig.Release090, "sqlite", "drained-increment", func(r *released) {
		state := "--state-dir=" + r.t.TempDir()
		r.addRows()
		r.RunOld(0, append(load, state)...)
		r.target.Exec("DELETE FROM t")
		r.source.Exec("INSERT INTO t (id) VALUES (31)")
		r.RunOld(0, append(load, state, "--run-id="+askingRun)...)
		r.RunOld(0, "accept", askingRun, "drained", state)
	})
	r.target.Exec("DELETE FROM t")
	r.source.Exec("INSERT INTO t (id) VALUES (32)")
	r.saysOnSameMachine(0, "", load)
	r.target.Expect(allIDs, "32")
}

// The digests of the look-back show which rows have changed in the source. The upsert leaves the other rows alone.
func TestKnownRowsContinueRelease090(t *testing.T) {
	load := []string{"copy", storedSource + "/t", storedTarget + "/t", "--incremental=id", "--upsert"}
	r := fromRelease(t, syncrig.Release090, "sqlite", "known-rows", func(r *released) {
		r.addRows()
		r.RunOld(0, load...)
		r.source.Exec("INSERT INTO t VALUES (31, 'p1', 'private')")
		r.RunOld(0, load...)
	})
	r.target.Exec("UPDATE t SET note = 'of the owner' WHERE id = 29")
	r.source.Exec("UPDATE t SET note = 'changed' WHERE id = 30", "INSERT INTO t VALUES (32, 'p0', 'new')")
	r.saysOnSameMachine(0, "", load)
	r.target.Expect("SELECT id, note FROM t WHERE note <> 'private' ORDER BY id", "29|of the owner", "30|changed", "32|new")
}

func TestMemoriesContinueRelease090(t *testing.T) {
	t.Run("tables", func(t *testing.T) {
		load := []string{"copy", storedSource, storedTarget, "--replace"}
		r := fromRelease(t, syncrig.Release090, "sqlite", "memory-of-tables", func(r *released) {
			r.source.Exec("CREATE TABLE t (id bigint)", "INSERT INTO t VALUES (1)", "CREATE VIEW v AS SELECT id FROM t",
				"CREATE TABLE vanished (id bigint)", "INSERT INTO vanished VALUES (9)")
			r.RunOld(0, load...)
		})
		r.source.Exec("DROP TABLE vanished", "INSERT INTO t VALUES (2)")
		r.Run(load...).Want(t, 0, "previous run: vanished", "as before: views")
		r.target.Expect("SELECT id FROM t UNION ALL SELECT id FROM vanished ORDER BY id", "1", "2", "9")
	})
	appendFile := func(name string, flags ...string) []string {
		return append([]string{"copy", storedInbox + "/" + name, storedTarget + "/t", "--append"}, flags...)
	}
	t.Run("spaces", func(t *testing.T) { // the second file by itself would seem to have ", " between its fields
		r := fromRelease(t, syncrig.Release090, "sqlite", "memory-of-spaces", func(r *released) {
			r.put("1.csv", "id, note\n1, a\n2,b\n")
			r.RunOld(0, appendFile("1.csv")...)
		})
		r.put("2.csv", "id, note\n3, c\n4, d\n")
		r.says(0, "", appendFile("2.csv"))
		r.target.Expect("SELECT * FROM t ORDER BY id", "1| a", "2|b", "3| c", "4| d")
	})
	t.Run("skipped lines", func(t *testing.T) { // the second file lacks the line with the total
		const total = "total: 2 rows\n"
		file := func(first int) string { return fmt.Sprintf("id,note\n%d,a\n%d,b\n%s", first, first+1, total) }
		r := fromRelease(t, syncrig.Release090, "sqlite", "memory-of-edges", func(r *released) {
			r.put("1.csv", file(1))
			r.RunOld(0, appendFile("1.csv", "--skip-last-rows=1")...)
		})
		r.put("2.csv", strings.TrimSuffix(file(3), total))
		r.fails("2.csv", appendFile("2.csv", "--skip-last-rows=1"))
		r.put("2.csv", file(3))
		r.says(0, "", appendFile("2.csv", "--skip-last-rows=1"))
		r.target.Expect(allIDs, idsUpTo(4)...)
	})
}

// The first run of this release takes the position over. A kill at any of its fault points must leave a job that goes on.
func TestKilledUpgradeContinuesRelease090(t *testing.T) {
	points := dbrig.Program.PointsFor(t)
	for _, loss := range []string{"", "DELETE FROM _weft_checkpoint"} { // then only the state folder has the position
		for skip, wasKilled := 0, true; wasKilled; skip++ {
			r := fromRelease(t, syncrig.Release090, "sqlite", "counted-ranges", loadTwoDays("--append"))
			if loss != "" {
				r.target.Exec(loss)
			}
			r.source.Exec("INSERT INTO t VALUES (40)")
			points.Kill(t, "copy.*", skip)
			wasKilled = r.Run(loadIncrement("--append")...).Code != 0
			points.Disarm(t)
			if skip == 0 && !wasKilled {
				t.Fatal("the run has passed no fault point")
			}
			r.source.Exec("INSERT INTO t VALUES (50)")
			r.says(0, "", loadIncrement("--append"))
			r.target.Expect(allIDs, "10", "20", "30", "40", "50")
			if t.Failed() {
				t.Fatalf("the run was killed at point %d, after %q", skip, loss)
			}
		}
	}
}
