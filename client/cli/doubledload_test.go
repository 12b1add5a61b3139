package cli

import (
	"database/sql"
	"fmt"
	"strings"
	"testing"
)

// manyRows fill several units. A copy has committed none of them before firstID, and some before lateID.
const manyRows, firstID, lateID = 10_000, 1, 9000

func (n *nights) growSource() {
	n.t.Helper()
	n.change(fmt.Sprintf("WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < %d) INSERT OR IGNORE INTO t SELECT i, '2026-03-02' FROM s", manyRows))
}

// newKeylessNights returns nights whose target table has no key.
func newKeylessNights(t *testing.T) *nights {
	n := newNights(t)
	n.changeMirror("CREATE TABLE mirror.t (id integer, day text)")
	return n
}

// failAt grows the source, and lets a copy fail at the row with an id. The cause is gone afterwards.
func (n *nights) failAt(id int, table string, flags ...string) {
	n.t.Helper()
	n.growSource()
	n.changeMirror(fmt.Sprintf("CREATE TRIGGER mirror.stops BEFORE INSERT ON t WHEN new.id = %d BEGIN SELECT abs(-9223372036854775807 - 1); END", id))
	if r := n.mirror("copy", table, append([]string{"--slots=1", "--setting=unitBytes=1000"}, flags...)...); !strings.Contains(r.stdout+r.stderr, "integer overflow") {
		n.t.Fatalf("the trigger has not stopped the run: %+v", r)
	}
	n.changeMirror("DROP TRIGGER mirror.stops")
}

// wantEachRowOnce checks the number of rows in the target, and that no id is there twice.
func (n *nights) wantEachRowOnce(want int) {
	n.t.Helper()
	db, err := sql.Open("sqlite", n.dir+"/mirror.db")
	if err != nil {
		n.t.Fatal(err)
	}
	defer db.Close()
	var rows, ids int
	err = db.QueryRowContext(n.t.Context(), "SELECT count(*), count(DISTINCT id) FROM t").Scan(&rows, &ids)
	if err != nil || rows != want || ids != want {
		n.t.Errorf("the target has %d rows with %d ids, want %d: %v", rows, ids, want, err)
	}
}

func TestCleanKeepsARunWhoseRowsStay(t *testing.T) {
	t.Parallel()
	for name, table := range map[string]string{"one table": "/t", "many tables": ""} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newKeylessNights(t)
			night := func(run string) []string { return []string{"--append", "--name=shop", "--run-id", run} }
			n.failAt(lateID, table, night("tuesday")...)
			n.weft("clean", "--yes", cleansAtOnce).want(t, 0, "kept  run tuesday", "weft resume tuesday").times(t, 0, "removed  output")
			n.mirror("copy", table, night("wednesday")...).want(t, 1, "E7012")
			n.weft("resume", "tuesday").want(t, 0)
			n.wantEachRowOnce(manyRows)
		})
	}
}

func TestCleanRemovesARunThatNoLongerGuardsRows(t *testing.T) {
	t.Parallel()
	for name, release := range map[string]func(*nights){
		"its rows are deleted": func(n *nights) { n.changeMirror("DELETE FROM mirror.t") },
		"it is given up": func(n *nights) {
			n.mirror("copy", "/t", "--give-up=first").want(n.t, 1, "is not empty", "run first was given up").times(n.t, 0, "nothing was changed")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newKeylessNights(t)
			n.failAt(lateID, "/t", "--run-id=first")
			n.weft("clean", cleansAtOnce).want(t, 0, "kept  run first")
			release(n)
			n.weft("clean", "--yes", cleansAtOnce).want(t, 0, "removed  run first").times(t, 0, "removed  output")
		})
	}
}

func TestRetiredJobKeepsTheCheckpointsOfItsRows(t *testing.T) {
	t.Parallel()
	n := newKeylessNights(t)
	n.failAt(lateID, "/t", "--append", "--name=shop", "--run-id=first")
	n.weft("retire", "shop", "--yes").want(t, 0, "job shop is retired", "--give-up first removes them")
	n.mirror("copy", "/t", "--append", "--name=shop").want(t, 1, "E7012")
}

func TestResumedCopyRefusesATableThatAnotherRunHasFilled(t *testing.T) {
	t.Parallel()
	for name, id := range map[string]int{"before its first unit": firstID, "after some units": lateID} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newKeylessNights(t)
			n.failAt(id, "/t", "--run-id=first")
			n.changeMirror("DELETE FROM mirror.t")
			n.mirror("copy", "/t").want(t, 0)
			n.weft("resume", "first").want(t, 1, "it has got other rows since this run began")
			n.wantEachRowOnce(manyRows)
		})
	}
}

func TestResumedCopyAcceptsItsOwnRows(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		id, rows int
		flags    []string
	}{
		"of its units":  {id: lateID, rows: manyRows},
		"of its preSql": {id: firstID, rows: manyRows + 1, flags: []string{"--writer=preSql=INSERT INTO t VALUES (0, 'head')"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newKeylessNights(t)
			n.failAt(tt.id, "/t", append(tt.flags, "--run-id=first")...)
			n.weft("resume", "first").want(t, 0)
			n.wantEachRowOnce(tt.rows)
		})
	}
}

func TestResumedCopyRefusesAFolderThatAnotherRunHasFilled(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("CREATE TABLE u (id integer PRIMARY KEY, n integer); INSERT INTO u VALUES (1, 1), (2, 'many')")
	load := []string{"copy", "sqlite://" + n.dir + "/shop.db/u", n.dir + "/out/", "--format=csv", "--append", "--setting=requireEmptyTarget=true"}
	n.weft(append(load, "--run-id=first")...).want(t, 3)
	n.weft(append(load, "--setting=errorLimit.record=1")...).want(t, 0)
	refused := n.weft("resume", "first", "--error-limit=9").want(t, 1, "it has got other rows since this run began", "--replace")
	refused.times(t, 0, "--upsert")
}

func TestHintForADirtyTableBesideAnotherFailure(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("CREATE TABLE u (id integer PRIMARY KEY, n integer); INSERT INTO u VALUES (1, 'many')")
	n.changeMirror("CREATE TABLE mirror.t (id integer, day text); CREATE TRIGGER mirror.stops BEFORE INSERT ON t BEGIN SELECT abs(-9223372036854775807 - 1); END")
	n.mirror("copy", "", "--replace", "--run-id=first").want(t, 1, "weft resume first --from-scratch --table u")
	n.change("UPDATE u SET n = 2")
	n.changeMirror("DROP TRIGGER mirror.stops")
	n.weft("resume", "first", "--from-scratch", "--table", "u").want(t, 0)
	n.wantEachRowOnce(2000)
}

func TestResumedCopyAcceptsItsReplayedRows(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.changeMirror("CREATE TABLE mirror.t (id integer CHECK (id > 0), day text)")
	source := write(t, n.dir+"/t.csv", "id,day\n1,a\n-2,b\n3,c\n")
	n.weft("copy", source, "sqlite://"+n.dir+"/mirror.db/t", "--run-id=first").want(t, 3)
	n.weft("dirty", "first", "--replay", "--export", n.dir+"/repaired.csv").want(t, 0)
	n.changeMirror("INSERT INTO mirror.t VALUES (2, 'b')") // as the job of the replay does
	n.weft("resume", "first", "--error-limit=1").want(t, 0)
	n.wantEachRowOnce(3)
}
