package ledger

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// With smallUnits, a run that is killed in a unit has written some rows, and has yet to read others.
// The speed limit makes the batches small.
var smallUnits = []string{"--slots=1", "--setting=unitBytes=100", "--setting=speed.record=100"}

var (
	afterPlan     = syncrig.Moment{Name: "after-plan", Point: "copy.rename.plan.after"}
	inUnit        = syncrig.Moment{Name: "in-unit", Point: "copy.offer.unit.before"}
	commitPlanned = syncrig.Moment{Name: "commit-planned", Point: "copy.rename.commit.after"}
	amidRenames   = syncrig.Moment{Name: "in-commit", Point: "copy.rename.data.after", Skip: 3} // three files of the run folder come first
)

const allIDs = "SELECT id FROM t ORDER BY id"

// addRows gives the source the table t, with the ids from 1 to 30.
func (r *released) addRows() {
	r.source.Exec("CREATE TABLE t (id integer PRIMARY KEY, part text, note text)",
		`WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM n WHERE i < 30)
		INSERT INTO t SELECT i, 'p' || (i % 2), 'private' FROM n`)
}

// rowsUpTo formats each id from 1 on, and the number of its part.
func rowsUpTo(last int, format string) (rows []string) {
	for id := 1; id <= last; id++ {
		rows = append(rows, fmt.Sprintf(format, id, id%2))
	}
	return rows
}

func idsUpTo(last int) []string { return rowsUpTo(last, "%[1]d") }

func continueColumns(t *testing.T, release syncrig.Release) {
	killed := func(t *testing.T, kind string, target ...string) *released {
		r := fromRelease(t, release, kind, "columns-killed-"+inUnit.Name, func(r *released) {
			r.addRows()
			r.target.Exec("CREATE TABLE t (id bigint, part text, note text)")
			r.KillOld(inUnit, slices.Concat([]string{"copy", storedSource + "/t", "--columns=part,id"}, target, smallUnits))
		})
		r.WantFormat(syncrig.KilledRun, 6)
		return r
	}
	t.Run("sqlite", func(t *testing.T) {
		r := killed(t, "sqlite", storedTarget+"/t")
		r.target.Expect("SELECT count(*) BETWEEN 1 AND 29 FROM t", "1")
		r.resume()
		r.target.Expect("SELECT * FROM t ORDER BY id", rowsUpTo(30, "%d|p%d|NULL")...)
	})
	t.Run("folder", func(t *testing.T) {
		r := killed(t, "folder", storedOut, "--format=csv")
		r.resume()
		r.wantFileRows("part,id", rowsUpTo(30, "p%[2]d,%[1]d")...)
	})
}

func continuePartitions(t *testing.T, release syncrig.Release) {
	load := slices.Concat([]string{"copy", storedSource + "/t", storedOut, "--format=csv", "--partition=part"}, smallUnits)
	for _, at := range []syncrig.Moment{inUnit, commitPlanned, amidRenames} {
		t.Run(at.Name, func(t *testing.T) {
			r := fromRelease(t, release, "folder", "partitions-killed-"+at.Name, func(r *released) {
				r.addRows()
				r.KillOld(at, load)
			})
			r.WantFormat(syncrig.KilledRun, 6)
			r.resume()
			r.source.Exec("INSERT INTO t VALUES (31, 'p1', 'private')")
			r.says(0, "", load, "--append", "--where=id = 31")
			r.wantFileRows("id,note", rowsUpTo(31, "part=p%[2]d/%[1]d,private")...)
		})
	}
}

// inboxes are the targets of --new-files. Each has a ledger of another form.
var inboxes = map[string]struct {
	load []string
	// want compares the rows of the target, which has the columns id and day.
	want func(r *released, rows ...string)
}{
	"sqlite": {[]string{"copy", storedInbox, storedTarget + "/t", "--new-files"}, func(r *released, rows ...string) {
		r.t.Helper()
		r.target.Expect("SELECT id || ',' || day FROM t ORDER BY id", rows...)
	}},
	"folder": {[]string{"copy", storedInbox, storedOut, "--format=parquet", "--new-files"}, func(r *released, rows ...string) {
		r.t.Helper()
		got := r.Run("copy", storedOut, "-", "--format=csv")
		got.Want(r.t, 0, "id,day\n")
		dbrig.Same(r.t, "the rows of the folder", slices.Sorted(slices.Values(rows)), slices.Sorted(slices.Values(strings.Fields(got.Stdout)[1:])))
	}},
}

// putIDs writes a file with a range of ids. Its dates show that the day comes first.
func (r *released) putIDs(name string, first, last int) {
	text := "id,day\n"
	for id := first; id <= last; id++ {
		text += fmt.Sprint(id, ",25/03/2020\n")
	}
	r.put(name, text)
}

func inboxRowsUpTo(last int) []string { return rowsUpTo(last, "%[1]d,2020-03-25") }

// The resumed run must read only its own files, and must add them to the list.
func continueNewFiles(t *testing.T, release syncrig.Release) {
	for kind, inbox := range inboxes {
		for _, at := range []syncrig.Moment{inUnit, commitPlanned} {
			t.Run(kind+"/"+at.Name, func(t *testing.T) {
				r := fromRelease(t, release, kind, "new-files-killed-"+at.Name, func(r *released) {
					r.putIDs("a.csv", 1, 2)
					r.RunOld(0, inbox.load...)
					r.putIDs("b.csv", 3, 20)
					r.putIDs("c.csv", 21, 30)
					r.KillOld(at, slices.Concat(inbox.load, smallUnits))
				})
				isStaged := kind == "sqlite" && release != syncrig.Release080
				r.WantFormat(syncrig.KilledRun, pick.If[int64](isStaged, 7, 6))
				r.putIDs("d.csv", 31, 31)
				r.resume()
				inbox.want(r, inboxRowsUpTo(30)...)
				r.says(0, "1 new, 3 loaded", inbox.load)
				inbox.want(r, inboxRowsUpTo(31)...)
			})
		}
	}
}

// withTwoLoadedFiles returns an inbox from which the release has loaded 1.csv and 2.csv.
func withTwoLoadedFiles(t *testing.T, release syncrig.Release, kind string) *released {
	return fromRelease(t, release, kind, "inbox", func(r *released) {
		for id := 1; id <= 2; id++ {
			r.putIDs(fmt.Sprint(id, ".csv"), id, id)
			r.RunOld(0, inboxes[kind].load...)
		}
	})
}

// No state folder is stored. So the loaded files and the order of day and month come from the ledger.
func continueInbox(t *testing.T, release syncrig.Release) {
	for kind, inbox := range inboxes {
		t.Run(kind, func(t *testing.T) {
			r := withTwoLoadedFiles(t, release, kind)
			r.put("3.csv", "id,day\n3,01/04/2020\n")
			r.says(0, "1 new, 2 loaded", inbox.load)

			touched := time.Date(2020, 1, 2, 0, 0, 0, 0, time.UTC) // that run has read the old files once
			dbrig.Must(0, os.Chtimes(r.Dir+"/in/1.csv", touched, touched))(t)
			r.says(0, "1.csv has the same content", inbox.load)
			r.putIDs("1.csv", 10, 10)
			r.says(1, "in/1.csv", inbox.load)

			dbrig.Must(0, os.Mkdir(r.Dir+"/moved", 0o755))(t)
			dbrig.Must(0, os.Rename(r.Dir+"/in/2.csv", r.Dir+"/moved/2.csv"))(t)
			r.says(0, "moved/2.csv has the same content", []string{"copy", syncrig.WorkingFolder + "/moved"}, inbox.load[2:]...)
			inbox.want(r, append(inboxRowsUpTo(2), "3,2020-04-01")...)
		})
	}
}

// The later day has no logical date, so only the dates in its entry show that it is later.
func continueOrderOfDays(t *testing.T, release syncrig.Release) {
	replace := func(day string) []string {
		return []string{"copy", storedInbox + "/prices-" + day + ".csv", storedOut, "--format=csv", "--replace", "--run-id=prices-" + day}
	}
	r := fromRelease(t, release, "folder", "later-day", func(r *released) {
		r.put("prices-2020-03-02.csv", "id,price\n1,20\n")
		r.RunOld(0, replace("2020-03-02")...)
	})
	r.put("prices-2020-03-01.csv", "id,price\n1,10\n")
	r.says(1, "--allow-older", replace("2020-03-01"), "--logical-date=2020-03-01")
	r.wantFileRows("id,price", "1,20")
	r.put("prices-2020-03-03.csv", "id,price\n1,30\n")
	r.says(0, "", replace("2020-03-03"), "--logical-date=2020-03-03")
	r.wantFileRows("id,price", "1,30")
}

// The release has appended the table a, and has failed in b. No state folder is stored.
func continueFailedAppend(t *testing.T, release syncrig.Release) {
	load := func(where string, flags ...string) []string {
		return append([]string{"copy", storedSource, storedTarget, "--append", "--where=" + where}, flags...)
	}
	r := fromRelease(t, release, "sqlite", "failed-append", func(r *released) {
		r.source.Exec("CREATE TABLE a (id int)", "CREATE TABLE b (id int, v text)", "INSERT INTO a VALUES (1), (7)", "INSERT INTO b VALUES (2, 'x'), (8, 'x')")
		r.target.Exec("CREATE TABLE a (id bigint)", "CREATE TABLE b (id bigint)")
		r.RunOld(1, load("id < 5", "--run-id=failed")...)
	})
	r.target.Exec("ALTER TABLE b ADD v text")
	const ids = "SELECT id FROM a UNION ALL SELECT id FROM b ORDER BY id"
	r.saysOnSameMachine(1, "weft resume failed", load("id < 5"))
	r.saysOnSameMachine(1, "weft resume failed", load("id < 6"))
	r.target.Expect(ids, "1")
	r.saysOnSameMachine(0, "", load("id > 5"))
	r.target.Expect(ids, "1", "7", "8")
}

func loadIncrement(flags ...string) []string {
	return withState([]string{"copy", storedSource + "/t", storedTarget + "/t", "--incremental=id"}, flags...)
}

func loadTwoDays(mode string) func(*released) {
	return func(r *released) {
		r.source.Exec("CREATE TABLE t (id integer PRIMARY KEY)", "INSERT INTO t VALUES (10), (20)")
		r.RunOld(0, loadIncrement(mode, "--logical-date=2020-03-01")...)
		r.source.Exec("INSERT INTO t VALUES (30)")
		r.RunOld(0, loadIncrement(mode, "--logical-date=2020-03-02")...)
	}
}

func continuePosition(t *testing.T, release syncrig.Release) {
	t.Run("append", func(t *testing.T) {
		r := fromRelease(t, release, "sqlite", "counted-ranges", loadTwoDays("--append"))
		r.source.Exec("INSERT INTO t VALUES (15), (40)")
		r.says(0, "", loadIncrement("--append", "--logical-date=2020-03-01")) // an old day takes no new rows
		r.target.Expect(allIDs, "10", "20", "30")
		r.says(0, "", loadIncrement("--append", "--logical-date=2020-03-03"))
		r.target.Expect(allIDs, "10", "15", "20", "30", "40")
	})
	t.Run("upsert", func(t *testing.T) {
		r := fromRelease(t, release, "sqlite", "look-back-killed-"+afterPlan.Name, func(r *released) {
			loadTwoDays("--upsert")(r)
			r.source.Exec("INSERT INTO t VALUES (15), (40)")
			r.KillOld(afterPlan, loadIncrement("--upsert"))
		})
		lacksDigests := release == syncrig.Release080 // so the look-back writes all of its rows
		r.says(0, pick.If(lacksDigests, "rows of the look-back: 4", ""), withState([]string{"resume", syncrig.KilledRun}))
		r.target.Expect(allIDs, "10", "15", "20", "30", "40")
		r.source.Exec("INSERT INTO t VALUES (25), (50)")
		r.says(0, pick.If(lacksDigests, "rows of the look-back: 6", ""), loadIncrement("--upsert")) // the counts show a late row
		r.target.Expect(allIDs, "10", "15", "20", "25", "30", "40", "50")
	})
	t.Run("erased", func(t *testing.T) {
		r := fromRelease(t, release, "sqlite", "counted-ranges", loadTwoDays("--append"))
		r.target.Exec("DELETE FROM t WHERE id = 20")
		r.source.Exec("INSERT INTO t VALUES (40)")
		r.says(0, " 1 read", loadIncrement("--upsert"))
		r.source.Exec("INSERT INTO t VALUES (25)")
		r.says(0, " 1 read", loadIncrement("--upsert"))
		r.target.Expect(allIDs, "10", "25", "30", "40")
	})
	t.Run("begun", func(t *testing.T) { // the next start finds the killed run, although it has another id
		r := fromRelease(t, release, "sqlite", "increment-killed-"+inUnit.Name, func(r *released) {
			r.addRows()
			r.target.Exec("CREATE TABLE t (id bigint, part text, note text)")
			r.KillOld(inUnit, loadIncrement(smallUnits...))
		})
		r.target.Expect("SELECT count(*) BETWEEN 1 AND 29 FROM t", "1")
		r.source.Exec("INSERT INTO t VALUES (31, 'p1', 'private')")
		r.says(0, "", loadIncrement(smallUnits...))
		r.target.Expect(allIDs, idsUpTo(31)...)
	})
}

// 0.7.0 has left no note of the killed run beside the position, so only the ledger names it.
func TestKilledIncrementContinuesRelease070(t *testing.T) {
	load := []string{"copy", storedSource + "/t", storedTarget + "/t", "--incremental=id", "--append"}
	r := fromRelease(t, syncrig.Release070, "sqlite", "increment-killed-"+inUnit.Name, func(r *released) {
		r.addRows()
		r.target.Exec("CREATE TABLE t (id bigint, part text, note text)")
		r.RunOld(0, withState(load)...)
		r.source.Exec("INSERT INTO t (id) VALUES (31), (32)")
		r.KillOld(inUnit, load)
	})
	r.target.Expect("SELECT count(*) > 30 FROM t", "1") // the position is still 30
	r.source.Exec("INSERT INTO t VALUES (33, 'p1', 'private')")
	r.says(0, "the unfinished run killed is complete now", withState(load))
	r.target.Expect(allIDs, idsUpTo(33)...)
}

// No state folder is stored, so each refusal comes from the record of the target.
func continueRecords(t *testing.T, release syncrig.Release) {
	t.Run("masks", func(t *testing.T) {
		load := []string{"copy", storedSource + "/t", storedTarget + "/t"}
		r := fromRelease(t, release, "sqlite", "masks", func(r *released) {
			r.addRows()
			r.RunOld(0, append(load, "--mask=note")...)
		})
		r.source.Exec("DELETE FROM t", "INSERT INTO t VALUES (31, 'p1', 'private')")
		r.says(2, "adds clear values", load, "--append")
		r.says(0, "", load, "--append", "--mask=note")
		r.target.Expect("SELECT id, note FROM t ORDER BY id", rowsUpTo(31, "%[1]d|xxxxxxx")...)
	})
	t.Run("kept rows", func(t *testing.T) {
		sync := []string{"sync", storedSource + "/t", storedTarget + "/t"}
		r := fromRelease(t, release, "sqlite", "kept-rows", func(r *released) {
			r.addRows()
			r.RunOld(0, append(sync, "--deletes=keep")...)
			r.source.Exec("DELETE FROM t WHERE id = 30")
			r.RunOld(0, append(sync, "--deletes=keep")...)
		})
		r.says(2, "sync once with --deletes apply", sync)
		r.target.Expect(allIDs, idsUpTo(30)...)
		r.says(0, "1 deleted", sync, "--deletes=apply")
		r.target.Expect(allIDs, idsUpTo(29)...)
	})
	t.Run("parquet", func(t *testing.T) { // without its record, the folder would need --take-over
		sync := []string{"sync", storedSource + "/t", storedOut, "--format=parquet"}
		r := fromRelease(t, release, "folder", "parquet", func(r *released) {
			r.addRows()
			r.RunOld(0, sync...)
		})
		r.source.Exec("DELETE FROM t WHERE id = 30")
		r.says(0, "", sync)
		r.says(0, "", []string{"copy", storedOut, storedTarget + "/t"})
		r.target.Expect("SELECT id, part FROM t ORDER BY id", rowsUpTo(29, "%d|p%d")...)
	})
}

func continueDirtyRow(t *testing.T, release syncrig.Release) {
	r := fromRelease(t, release, "sqlite", "dirty-line", func(r *released) {
		r.target.Exec("CREATE TABLE t (id bigint, day date)")
		r.put("a.csv", "id,day\n1,2020-03-25\n2,never\n")
		r.RunOld(0, withState([]string{"copy", storedInbox + "/a.csv", storedTarget + "/t"}, "--error-limit=1", "--run-id="+syncrig.FinishedRun)...)
	})
	r.Run(withState([]string{"dirty", syncrig.FinishedRun})...).Want(t, 0, "never", "a.csv", "line 3")
	r.target.Expect(allIDs, "1")
}

// A plan without the spelling of its columns would write the remaining keys in lower case.
func continueKeysOfJSON(t *testing.T, release syncrig.Release) {
	r := fromRelease(t, release, "folder", "json-killed-"+inUnit.Name, func(r *released) {
		r.addRows()
		r.source.Exec("ALTER TABLE t RENAME part TO PartName", "ALTER TABLE t DROP note")
		r.KillOld(inUnit, slices.Concat([]string{"copy", storedSource + "/t", storedOut, "--format=jsonl"}, smallUnits))
	})
	r.resume()
	var got []string
	for _, name := range dbrig.Must(filepath.Glob(r.Dir + "/out/part-*"))(t) {
		got = append(got, strings.Fields(string(dbrig.Must(os.ReadFile(name))(t)))...)
	}
	dbrig.Same(t, "the rows of the folder", rowsUpTo(30, `{"id":%d,"PartName":"p%d"}`), got)
}
