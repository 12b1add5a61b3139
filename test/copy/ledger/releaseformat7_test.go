package ledger

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

var beforePlan = syncrig.Moment{Name: "before-plan", Point: "copy.rename.plan.before"}

// fromKilledRun is fromRelease for a run of format 7 that 0.9.0 has started with load. prepare fills the folder first.
func fromKilledRun(t *testing.T, kind, name string, at syncrig.Moment, load []string, prepare func(*released)) *released {
	r := fromRelease(t, syncrig.Release090, kind, name+"-killed-"+at.Name, func(r *released) {
		prepare(r)
		r.KillOld(at, slices.Concat(load, smallUnits))
	})
	r.WantFormat(syncrig.KilledRun, 7)
	return r
}

// The killed run replaces the second of two days. The first day must stay.
func TestOneDayContinuesRelease090(t *testing.T) {
	killed := func(t *testing.T, kind string, at syncrig.Moment, target ...string) *released {
		load := func(day string, flags ...string) []string {
			return slices.Concat([]string{"copy", storedSource + "/t", "--replace", "--partition=dt=" + day}, target, flags)
		}
		return fromKilledRun(t, kind, "day", at, load("2020-03-02"), func(r *released) {
			r.source.Exec("CREATE TABLE t (id integer PRIMARY KEY)", "INSERT INTO t VALUES (99)")
			r.RunOld(0, load("2020-03-01")...)
			r.RunOld(0, load("2020-03-02")...)
			r.source.Exec("DROP TABLE t")
			r.addRows()
			r.source.Exec("ALTER TABLE t DROP part", "ALTER TABLE t DROP note")
		})
	}
	for _, at := range []syncrig.Moment{inUnit, commitPlanned} {
		t.Run("sqlite/"+at.Name, func(t *testing.T) {
			r := killed(t, "sqlite", at, storedTarget+"/t")
			r.resume()
			r.target.Expect("SELECT dt || ',' || id FROM t ORDER BY dt, id", append([]string{"2020-03-01,99"}, rowsUpTo(30, "2020-03-02,%[1]d")...)...)
		})
		t.Run("folder/"+at.Name, func(t *testing.T) {
			r := killed(t, "folder", at, storedOut, "--format=csv")
			r.resume()
			r.wantFileRows("id", append(rowsUpTo(30, "dt=2020-03-02/%[1]d"), "dt=2020-03-01/99")...)
		})
	}
}

// putBadFile writes a file whose second row is broken.
func (r *released) putBadFile(name string, first int) {
	r.put(name, fmt.Sprintf("id,day\n%d,25/03/2020\n%d,25/03/2020,more\n%d,25/03/2020\n", first, first+1, first+2))
}

func TestBadFileContinuesRelease090(t *testing.T) {
	for kind, inbox := range inboxes {
		prepare := func(r *released) {
			r.putIDs("a.csv", 1, 2)
			r.RunOld(0, inbox.load...)
			r.putIDs("b.csv", 3, 27)
			r.putBadFile("c.csv", 28)
		}
		t.Run(kind+"/killed", func(t *testing.T) { // the run has left the file out, and must neither load it nor list it
			r := fromKilledRun(t, kind, "bad-file", commitPlanned, inbox.load, prepare)
			r.fails("c.csv, line 3", withState([]string{"resume", syncrig.KilledRun}))
			inbox.want(r, inboxRowsUpTo(27)...)
			r.putIDs("c.csv", 28, 30)
			r.says(0, "", inbox.load)
			inbox.want(r, inboxRowsUpTo(30)...)
		})
		t.Run(kind+"/finished", func(t *testing.T) { // only the ledger knows that the run id has a file left to load
			night := slices.Concat(inbox.load, []string{"--run-id=" + syncrig.FinishedRun})
			r := fromRelease(t, syncrig.Release090, kind, "bad-file", func(r *released) {
				prepare(r)
				r.RunOld(3, night...)
			})
			inbox.want(r, inboxRowsUpTo(27)...)
			r.putIDs("c.csv", 28, 30)
			r.says(0, "", night)
			inbox.want(r, inboxRowsUpTo(30)...)
		})
	}
}

// The killed run has no plan yet, so the resumed one takes the age from the stored job.
func TestAgeOfFilesContinuesRelease090(t *testing.T) {
	inbox := inboxes["sqlite"]
	r := fromKilledRun(t, "sqlite", "file-age", beforePlan, slices.Concat(inbox.load, []string{"--setting=minFileAge=24h"}), func(r *released) {
		r.putIDs("a.csv", 1, 2)
	})
	r.putIDs("b.csv", 3, 4)
	anHourAgo := time.Now().Add(-time.Hour)
	dbrig.Must(0, os.Chtimes(r.Dir+"/in/b.csv", anHourAgo, anHourAgo))(t)
	r.resume()
	inbox.want(r, inboxRowsUpTo(2)...)
	r.says(0, "", inbox.load)
	inbox.want(r, inboxRowsUpTo(4)...)
}

// withFileNames loads an inbox so that weft can find the rows of each file again.
var withFileNames = slices.Concat(inboxes["sqlite"].load, []string{"--column=file=source_file()"})

// loadAndChangeFile leaves the rows 1, 2 and 99 in the target, and the rows from 1 to 30 in the inbox.
func (r *released) loadAndChangeFile() {
	r.putIDs("a.csv", 1, 2)
	r.putIDs("b.csv", 99, 99)
	r.RunOld(0, withFileNames...)
	r.putIDs("b.csv", 3, 30)
}

func TestReplacedFileContinuesRelease090(t *testing.T) {
	replace := slices.Concat(withFileNames, []string{"--setting=loadedFiles=replace"})
	for _, at := range []syncrig.Moment{inUnit, commitPlanned} {
		t.Run(at.Name, func(t *testing.T) {
			r := fromKilledRun(t, "sqlite", "replaced-file", at, replace, (*released).loadAndChangeFile)
			r.target.Expect(allIDs, "1", "2", "99")
			r.resume()
			r.target.Expect(allIDs, idsUpTo(30)...)
			r.says(0, "", withFileNames)
			r.target.Expect(allIDs, idsUpTo(30)...)
		})
	}
}

func TestSnakeCaseContinuesRelease090(t *testing.T) {
	load := []string{"copy", storedSource + "/t", storedTarget + "/t", "--snake-case"}
	r := fromKilledRun(t, "sqlite", "snake-case", inUnit, load, func(r *released) {
		r.addRows()
		r.source.Exec("ALTER TABLE t RENAME part TO PartName")
	})
	r.resume()
	r.target.Expect("SELECT id, part_name FROM t ORDER BY id", rowsUpTo(30, "%d|p%d")...)
}

// The targets have no keys, so they would take each row twice that a journal does not count.
func TestManyTablesContinueRelease090(t *testing.T) {
	tables := []string{"t", "u", "v"}
	load := []string{"copy", storedSource, storedTarget, "--append", "--error-limit=1"}
	for _, at := range []syncrig.Moment{
		{Name: inUnit.Name, Point: inUnit.Point, Skip: 4},
		{Name: commitPlanned.Name, Point: commitPlanned.Point, Skip: 1},
	} {
		t.Run(at.Name, func(t *testing.T) {
			r := fromKilledRun(t, "sqlite", "tables", at, load, func(r *released) {
				r.addRows()
				r.source.Exec("CREATE TABLE u (id integer PRIMARY KEY, part text, note text)", "INSERT INTO u SELECT * FROM t",
					"CREATE TABLE v (id integer PRIMARY KEY, part text, note text)", "INSERT INTO v SELECT * FROM t",
					"INSERT INTO t VALUES (0, 'unfit', 'private')")
				for _, table := range tables {
					r.target.Exec("CREATE TABLE " + table + " (id bigint, part text CHECK (length(part) = 2), note text)")
				}
			})
			r.target.Expect("SELECT count(*) BETWEEN 1 AND 89 FROM (SELECT id FROM t UNION ALL SELECT id FROM u UNION ALL SELECT id FROM v)", "1")
			r.resume()
			for _, table := range tables {
				r.target.Expect("SELECT id FROM "+table+" ORDER BY id", idsUpTo(30)...)
			}
			r.says(0, "unfit", withState([]string{"dirty", syncrig.KilledRun}))
		})
	}
}
