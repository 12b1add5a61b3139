package cli

import (
	"os"
	"strings"
	"testing"
)

// failsAtRow lets the next load add all rows but one, and fail. It then repairs the source.
func (n *nightShift) failsAtRow(id string, load []string) {
	n.t.Helper()
	n.exec(n.source, "UPDATE t SET a = NULL WHERE id = "+id)
	n.run(load...).want(n.t, 3)
	n.exec(n.source, "UPDATE t SET a = 'x'")
}

// newSmallShift has three rows in the source, and a target without a key.
func newSmallShift(t *testing.T, flags ...string) (n *nightShift, load []string) {
	n = newNightShift(t)
	n.exec(n.source, "DELETE FROM t WHERE id > 3")
	n.exec(n.target, "CREATE TABLE t (id integer, a text NOT NULL)")
	return n, append([]string{"copy", n.source + "/t", n.target + "/t"}, flags...)
}

func TestAcceptRemovesTheRowsOfAnUnfinishedRun(t *testing.T) {
	for name, test := range map[string]struct {
		flags []string
		code  int
	}{"copy": {nil, 1}, "append": {[]string{"--append"}, 1}, "first increment": {[]string{"--incremental", "id"}, 1}} {
		t.Run(name, func(t *testing.T) {
			n, load := newSmallShift(t, test.flags...)
			n.keepsState = true
			n.failsAtRow("3", load)
			n.run(load...).want(t, test.code, "weft accept night-2 --state-dir ", " remove deletes exactly the 2 rows of run night-1")
			n.accept("remove").want(t, 0, "loses the 2 rows")
			n.hasRows(n.target+"/t", 0)
			n.run(load...).want(t, 0)
			n.weft("resume", "night-1").want(t, 1)
			n.weft("accept", "night-2", "remove").want(t, 1, "no such unfinished run")
			n.hasRows(n.target+"/t", 3)
		})
	}
}

func TestRemovedRunDoesNotBeginAgainElsewhere(t *testing.T) {
	n, load := newSmallShift(t, "--append")
	n.failsAtRow("3", load)
	n.refused(1, load...)
	n.accept("remove").want(t, 0)
	n.run(load...).want(t, 0)
	n.runs++ // a new state folder
	n.weft(append(load, "--run-id", "night-1")...).want(t, 1, "a later run has given this one up")
	n.hasRows(n.target+"/t", 3)
}

func TestAcceptRemovesOnlyTheRowsOfAFailedIncrement(t *testing.T) {
	n, load := newSmallShift(t, "--incremental", "id", "--append")
	n.run(load...).want(t, 0)
	n.exec(n.source, "INSERT INTO t VALUES (4, 'x'), (5, 'x'), (6, 'x')")
	n.failsAtRow("6", append(load, "--error-limit", "1%")) // that limit applies after the last row
	n.exec(n.target, "INSERT INTO t VALUES (0, 'foreign')")
	n.refused(1, load...)
	n.accept("remove").want(t, 0, "loses the 2 rows")
	n.hasRows(n.target+"/t", 4)
	n.run(load...).want(t, 0)
	n.hasRows(n.target+"/t", 7)
}

func TestAcceptRemovesNothingWithoutAProof(t *testing.T) {
	for name, test := range map[string]struct {
		change, why string
		rows        int
	}{
		"foreign row":   {"INSERT INTO t VALUES (9, 'foreign')", "other rows lie among them", 3},
		"exchanged row": {"DELETE FROM t WHERE id = 2; INSERT INTO t VALUES (2, 'foreign')", "other rows lie among them", 2},
		"trigger":       {"CREATE TRIGGER audit AFTER DELETE ON t BEGIN SELECT 1; END", "the table has the trigger audit", 2},
		"foreign key":   {"CREATE TABLE child (id integer REFERENCES t (id) ON DELETE CASCADE)", "a foreign key of table child", 2},
	} {
		t.Run(name, func(t *testing.T) {
			n, load := newSmallShift(t, "--append")
			n.failsAtRow("3", load)
			n.refused(1, load...)
			n.exec(n.target, test.change)
			n.accept("remove").want(t, 1, test.why)
			n.run(load...).want(t, 1, "weft cannot remove the rows of run night-1, because "+test.why) // its checkpoints have stayed
			n.accept("remove").want(t, 2, "is no answer")
			n.hasRows(n.target+"/t", test.rows)
		})
	}
}

func TestAcceptKeepsEqualRowsOfAnEarlierLoad(t *testing.T) {
	n, load := newSmallShift(t, "--append")
	n.exec(n.target, "INSERT INTO t VALUES (1, 'x'), (2, 'x')")
	n.failsAtRow("3", load)
	n.exec(n.target, "DELETE FROM t WHERE rowid > 2")
	n.run(load...).want(t, 1, "because the table had rows before")
}

func TestAcceptRemovesTheRowsOfAnEarlierTry(t *testing.T) {
	n, load := newSmallShift(t, "--append", "--run-id", "monday")
	n.hasNoIDs = true
	n.failsAtRow("3", load)
	load = append(load, "--where", "id > 1")
	n.refused(1, load...)
	n.weft("accept", "monday", "remove").want(t, 0, "loses the 2 rows")
	n.run(load...).want(t, 0)
	n.hasRows(n.target+"/t", 2)
}

func TestAcceptRemovesTheRowsOfARunWhoseSourceHasLostAColumn(t *testing.T) {
	n, load := newSmallShift(t, "--append")
	n.exec(n.source, "ALTER TABLE t ADD COLUMN b text")
	n.exec(n.target, "ALTER TABLE t ADD COLUMN b text")
	n.failsAtRow("3", load)
	n.exec(n.source, "ALTER TABLE t DROP COLUMN b")
	n.weft("resume", n.lastRun(), "--error-limit", "1").want(t, 1, "weft accept night-1 --state-dir ", " remove deletes exactly the 2 rows")
	n.accept("remove").want(t, 0)
	n.run(load...).want(t, 0)
	n.hasRows(n.target+"/t", 3)
}

func TestAcceptRemovesTheRowsOfOneOfManyTables(t *testing.T) {
	n, _ := newSmallShift(t)
	load := []string{"copy", n.source, n.target, "--append"}
	n.failsAtRow("3", append(load, "--error-limit", "1%"))
	n.run(load...).want(t, 1, "remove")
	n.accept("remove").want(t, 0, "loses the 2 rows")
	n.run(load...).want(t, 0)
	n.hasRows(n.target+"/t", 3)
}

func TestAcceptRemovesThePartOfAnInbox(t *testing.T) {
	n, _ := newSmallShift(t)
	n.exec(n.target, "CREATE UNIQUE INDEX ids ON t (id); INSERT INTO t VALUES (0, 'older')")
	n.file("in/a.csv", "id,a\n1,x\n2,\n")
	load := []string{"copy", n.dir + "/in/*.csv", n.target + "/t", "--new-files", "--append", "--writer=preSql=SELECT 1"} // such a job stages no rows
	n.run(load...).want(t, 3)
	n.file("in/a.csv", "id,a\n1,x\n2,y\n")
	n.refused(1, load...)
	shown := n.accept().want(t, 0, "The next run doubles the 1 row of that run").stdout
	if strings.Index(shown, "remove:") > strings.Index(shown, "give-up:") {
		t.Errorf("the safe answer is not the first: %s", shown)
	}
	n.accept("remove").want(t, 0, "loses the 1 row")
	n.run(load...).want(t, 0)
	n.hasRows(n.target+"/t", 3)
}

func TestAcceptSkipsLateRowsOnce(t *testing.T) {
	n, load := newSmallShift(t, "--incremental", "id", "--append")
	n.exec(n.source, "DROP TABLE t; CREATE TABLE t (id integer, a text); INSERT INTO t VALUES (1, 'x'), (2, 'x')")
	n.run(load...).want(t, 0)
	n.exec(n.source, "INSERT INTO t VALUES (2, 'late'), (3, 'x')")
	n.refused(2, load...)
	n.accept("skip").want(t, 0, "the 1 row that came late")
	n.accept("skip").want(t, 2, "has changed since the question")
	n.run(load...).want(t, 0)
	n.hasRows(n.target+"/t", 3)
	n.exec(n.source, "INSERT INTO t VALUES (3, 'late')")
	n.refused(2, load...)
}

func TestAcceptedRangeIsLoadedOnce(t *testing.T) {
	n, load := newSmallShift(t, "--incremental", "id", "--append")
	n.run(load...).want(t, 0)
	n.exec(n.target, "DELETE FROM t WHERE id > 1")
	load = append(load, "--from", "1", "--until", "3")
	n.refused(2, load...)
	n.accept("add").want(t, 0)
	n.run(load...).want(t, 0)
	n.refused(2, load...)
	n.hasRows(n.target+"/t", 3)
}

func TestAcceptSetsThePositionOfAnEmptiedTarget(t *testing.T) {
	for answer, rows := range map[string]int{"continue": 1, "reload": 4} {
		t.Run(answer, func(t *testing.T) {
			n, load := newSmallShift(t, "--incremental", "id")
			n.run(load...).want(t, 0)
			n.keepsState = true
			n.run(load...).want(t, 0)
			n.exec(n.target, "DELETE FROM t")
			n.exec(n.source, "INSERT INTO t VALUES (4, 'x')")
			n.refused(2, load...)
			if shown := n.accept().stdout; !strings.Contains(shown, answer) {
				t.Errorf("the question lacks the answer: %s", shown)
			}
			n.accept(answer).want(t, 0)
			n.run(load...).want(t, 0)
			n.hasRows(n.target+"/t", rows)
		})
	}
}

func TestAcceptRewindsToARestoredTarget(t *testing.T) {
	n, load := newSmallShift(t, "--incremental", "id", "--append")
	n.keepsState = true
	n.run(load...).want(t, 0)
	n.exec(n.target, "VACUUM INTO '"+n.dir+"/backup.db'")
	n.exec(n.source, "INSERT INTO t VALUES (4, 'x')")
	n.run(load...).want(t, 0)
	if err := os.Rename(n.dir+"/backup.db", n.dir+"/target.db"); err != nil {
		t.Fatal(err)
	}
	n.refused(2, load...)
	n.accept("rewind").want(t, 0)
	n.run(load...).want(t, 0)
	n.hasRows(n.target+"/t", 4)
}

func TestGiveUpCountsTheDoubledRowsWithoutAProof(t *testing.T) {
	n, _ := newSmallShift(t)
	n.exec(n.target, "INSERT INTO t VALUES (0, 'older')")
	n.file("in/a.csv", "id,a\n1,x\n2,x\n3,\n")
	load := []string{"copy", n.dir + "/in/*.csv", n.target + "/t", "--new-files", "--append", "--writer=preSql=SELECT 1"} // such a job stages no rows
	n.run(load...).want(t, 3)
	n.file("in/a.csv", "id,a\n1,x\n2,x\n3,y\n")
	n.refused(1, load...)
	n.accept().want(t, 0, "The next run doubles the 2 rows of that run").lacksText(t, "remove:")
}

func TestAcceptGivesUpARunOfManyTables(t *testing.T) {
	n, _ := newSmallShift(t)
	n.hasNoIDs = true
	n.exec(n.source, "CREATE TABLE a (id integer); INSERT INTO a VALUES (1)")
	load := []string{"copy", n.source, n.target, "--append"}
	n.exec(n.source, "UPDATE t SET a = NULL")
	n.run(load...).want(t, 3)
	n.exec(n.source, "UPDATE t SET a = 'x'")
	n.run(load...).want(t, 1, "weft accept ", "has not completed all its tables")
	n.accept("give-up").want(t, 0)
	n.exec(n.target, "DELETE FROM a")
	n.run(load...).want(t, 0)
	n.hasRows(n.target+"/a", 1)
	n.hasRows(n.target+"/t", 3)
}

func TestAcceptSkipsLateRowsOfAFolder(t *testing.T) {
	n := newNightShift(t)
	n.exec(n.source, "DROP TABLE t; CREATE TABLE t (id integer, a text); INSERT INTO t VALUES (1, 'x'), (2, 'x')")
	load := []string{"copy", n.source + "/t", n.dir + "/out/", "--format", "parquet", "--incremental", "id", "--append"}
	n.run(load...).want(t, 0)
	n.exec(n.source, "INSERT INTO t VALUES (2, 'late'), (3, 'x')")
	n.refused(2, load...)
	n.accept("skip").want(t, 0, "the 1 row that came late")
	n.run(load...).want(t, 0)
	n.hasRows(n.dir+"/out/t/", 3)
}
