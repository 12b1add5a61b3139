package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// backUp copies a file or folder of the job, and returns the function that restores it.
func (j *dailyJob) backUp(name string) (restore func()) {
	live, saved := filepath.Join(j.dir, name), filepath.Join(j.t.TempDir(), name)
	if err := os.CopyFS(saved, os.DirFS(live)); err != nil {
		j.t.Fatal(err)
	}
	return func() {
		j.lose(name)
		if err := os.CopyFS(live, os.DirFS(saved)); err != nil {
			j.t.Fatal(err)
		}
	}
}

func (j *dailyJob) lose(name string) {
	if err := os.RemoveAll(filepath.Join(j.dir, name)); err != nil {
		j.t.Fatal(err)
	}
}

// loseLedger leaves only the record in the target, as a system without a ledger has it.
func (j *dailyJob) loseLedger() {
	if strings.Contains(j.writer, "file://") {
		j.lose(".weft-ledger-out")
	} else {
		j.exec("DELETE FROM _weft_checkpoint WHERE split = -2")
	}
}

// backUpTarget is backUp for the folder out, or for the tables together with the records.
func (j *dailyJob) backUpTarget() (restore func()) {
	if strings.Contains(j.writer, "file://") {
		return j.backUp("out")
	}
	var restoring string
	for _, table := range []string{"dst", "keyed", "_weft_synced"} {
		j.exec("CREATE TABLE saved" + table + " AS SELECT * FROM " + table)
		restoring += "DELETE FROM " + table + "; INSERT INTO " + table + " SELECT * FROM saved" + table + ";"
	}
	return func() { j.exec(restoring) }
}

// positionFile returns the file of the job's only position in the state folder.
func (j *dailyJob) positionFile() string {
	j.t.Helper()
	files, err := filepath.Glob(j.dir + "/.weft/jobs/*/*/streams/*/position.json")
	if err != nil || len(files) != 1 {
		j.t.Fatal(files, err)
	}
	return files[0]
}

func (j *dailyJob) editPosition(edit func(fields map[string]any)) {
	var fields map[string]any
	if err := json.Unmarshal([]byte(readText(j.t, j.positionFile())), &fields); err != nil {
		j.t.Fatal(err)
	}
	edit(fields)
	text, err := json.Marshal(fields)
	if err != nil {
		j.t.Fatal(err)
	}
	write(j.t, j.positionFile(), string(text))
}

// night adds a row for a day, and runs the job.
func (j *dailyJob) night(day int, more ...string) ran {
	j.t.Helper()
	j.insert(day, 1)
	return j.runDay(day, more...)
}

const (
	unknownRun     = "the state folder does not know that run"
	restoredTarget = "was restored or replaced"
)

func TestRestoresOfAnIncrementalJob(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ reader, writer string }{
		"table":             {"", toTable("")},
		"folder":            {`, "positionName": "p"`, toFolder("out", "append")},
		"growing condition": {`, "where": "dt <> '' AND id > -${n:-1}"`, toTable("")},
	} {
		t.Run(name, func(t *testing.T) {
			j := newDailyJob(t, c.reader, c.writer)
			refused := func(text string, more ...string) ran {
				t.Helper()
				before := strings.Join(j.loaded(), " ")
				r := j.runDay(1, more...).want(t, errcode.ExitUsage, errcode.Position, text)
				j.wantLoaded(before)
				return r
			}
			j.night(1).want(t, 0)
			restoreState := j.backUp(".weft")
			j.night(1).want(t, 0)
			restoreState()
			j.runDay(1).want(t, 0, " 0 read")
			restoreState()
			j.loseLedger()
			refused(unknownRun, "--from", "1", "--until", "2")
			j.follow(refused(unknownRun), "position set")
			j.night(1).want(t, 0, " 1 read")

			restoreTarget := j.backUpTarget()
			j.night(1).want(t, 0)
			restoreTarget()
			j.follow(refused(restoredTarget), "position set")
			j.night(1).want(t, 0, " 2 read")

			j.lose(".weft")
			j.runDay(1, "-p", "n=0").want(t, 0, " 0 read")
			j.lose(".weft")
			j.loseLedger()
			j.follow(refused(unknownRun, "-p", "n=0"), "position set")
			j.night(1, "-p", "n=0").want(t, 0, " 1 read")
			j.wantLoaded("1 2 3 4 5 6")
		})
	}
}

func TestPositionInTheTarget(t *testing.T) {
	t.Parallel()
	t.Run("an upsert needs no state folder, but its rows", func(t *testing.T) {
		j := newDailyJob(t, "", sqliteSide(`"table": "keyed", "writeMode": "update"`))
		j.night(1).want(t, 0)
		j.lose(".weft")
		j.loseLedger()
		j.night(1).want(t, 0, " 2 read")
		restore := j.backUpTarget()
		j.night(1).want(t, 0)
		restore()
		j.runDay(1).want(t, errcode.ExitUsage, restoredTarget)
		j.runDay(1, "--from", "2", "--accept-deleted").want(t, 0, " 1 read")
		j.night(1).want(t, 0, " 4 read") // the back-fill has outdated the digests of the look-back
		j.wantLoaded("1 2 3 4")
	})
	t.Run("runs that read other rows need no state folder", func(t *testing.T) {
		j := newDailyJob(t, byDay, toTable(""))
		j.night(1).want(t, 0)
		j.lose(".weft")
		j.loseLedger()
		j.night(2).want(t, 0)
		j.runDay(1).want(t, errcode.ExitUsage, unknownRun)
		j.reader = `, "startLocation": "2"`
		j.name = "stateless"
		j.night(3).want(t, 0)
		j.lose(".weft")
		j.reader = `, "startLocation": "3"`
		j.night(4).want(t, 0)
		j.wantLoaded("1 2 3 4")
	})
	t.Run("each job has its own position", func(t *testing.T) {
		j := newDailyJob(t, "", toTable(""))
		each := func(do func()) {
			for _, j.name = range []string{"0", "1"} {
				j.reader = `, "where": "id % 2 = ` + j.name + `"`
				do()
			}
		}
		j.insert(1, 2)
		each(func() { j.runDay(1).want(t, 0) })
		j.lose(".weft")
		j.insert(1, 2)
		each(func() { j.runDay(1).want(t, 0, " 1 read") })
		j.lose(".weft")
		j.loseLedger()
		j.insert(1, 2)
		each(func() {
			j.follow(j.runDay(1).want(t, errcode.ExitUsage, unknownRun), "position set")
			j.runDay(1).want(t, 0, " 1 read")
		})
		j.wantLoaded("1 2 3 4 5 6")
	})
	t.Run("an emptied target begins again", func(t *testing.T) {
		j := newDailyJob(t, "", toTable(""))
		j.night(1).want(t, 0)
		j.lose(".weft")
		j.exec("DELETE FROM dst")
		j.night(1).want(t, 0, " 2 read")
	})
	t.Run("a record that cannot be written", func(t *testing.T) {
		j := newDailyJob(t, "", toTable(""))
		j.night(1).want(t, 0)
		j.exec("CREATE TRIGGER denied BEFORE UPDATE ON _weft_synced BEGIN SELECT RAISE(ABORT, 'denied'); END")
		j.night(1).want(t, 0)
		j.night(1).want(t, 0)
		j.wantLoaded("1 2 3")
	})
	t.Run("a target of an earlier release has no position", func(t *testing.T) {
		j := newDailyJob(t, "", toTable(""))
		j.night(1).want(t, 0)
		j.exec("DROP TABLE _weft_synced")
		j.runDay(1).want(t, errcode.ExitUsage, restoredTarget, "--at VALUE")
		j.loseLedger()
		j.editPosition(func(fields map[string]any) { delete(fields, "accepted") })
		j.night(1).want(t, 0, " 1 read")
	})
	t.Run("a commit that has stopped", func(t *testing.T) {
		j := newDailyJob(t, "", toTable(`, "postSql": "INSERT INTO keyed SELECT * FROM gate"`))
		j.exec("CREATE TABLE gate (id INT, dt TEXT)")
		j.night(1).want(t, 0)
		restoreBefore := j.backUp(".weft")
		j.exec("INSERT INTO gate VALUES (0, ''), (0, '')")
		j.night(1, "--run-id", "stopped").want(t, errcode.ExitFailed)
		restoreAfter := j.backUp(".weft")
		restoreBefore()
		j.loseLedger()
		j.runDay(1).want(t, errcode.ExitUsage, unknownRun, "has not ended its commit")
		restoreAfter()
		j.exec("DELETE FROM gate")
		j.runDay(1, "--run-id", "stopped").want(t, 0)
		j.night(1).want(t, 0, " 1 read")
		restoreAfter() // the same commit ends again, and must not hide the later run
		j.runDay(1, "--run-id", "stopped")
		j.runDay(1).want(t, 0, " 0 read")
		j.wantLoaded("1 2 3")
	})
	t.Run("the position gives no sync the rows", func(t *testing.T) {
		j := newDailyJob(t, "", toTable(""))
		j.night(1).want(t, 0)
		db := "sqlite:" + j.dir + "/db"
		sync := []string{"sync", db + "/src", db + "/dst", "--state-dir", j.dir + "/.weft"}
		weft(t, nil, sync...).want(t, errcode.ExitFailed, "--take-over")
		weft(t, nil, append(sync, "--take-over")...).want(t, 0)
		weft(t, nil, sync...).want(t, 0)
	})
	t.Run("a hidden column stays hidden", func(t *testing.T) {
		j := newDailyJob(t, "", "")
		db := "sqlite:" + j.dir + "/db"
		next := []string{"copy", db + "/src", db + "/hidden", "--incremental", "id", "--drop", "id", "--append", "--state-dir", j.dir + "/.weft"}
		j.insert(1, 1)
		weft(t, nil, next...).want(t, 0)
		if got := j.ids("SELECT instr(position, 'location') || '/' || (instr(position, 'appends') > 0) AS id FROM _weft_synced"); got[0] != "0/1" {
			t.Errorf("location/position in the record: %v", got)
		}
		j.lose(".weft")
		weft(t, nil, next...).want(t, errcode.ExitUsage, errcode.Position)
	})
}

func TestPositionInTheTargetNeedsNoPrivilege(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	_, schema, _ := strings.Cut(strings.TrimPrefix(s.url, "mysql://"), "/")
	s.exec("CREATE TABLE later (id INT, phone VARCHAR(20))", "CREATE USER IF NOT EXISTS inserter", "GRANT SELECT, INSERT ON "+schema+".later TO inserter")
	next := []string{"copy", "shop/events", strings.Replace(s.url, "copier", "inserter", 1) + "/later", "--incremental", "id", "--append", "--writer", "exactlyOnce=false"}
	s.weft(next...).want(t, 0, " 2 written")
	s.exec("INSERT INTO events VALUES (3, '')")
	s.weft(next...).want(t, 0, " 1 written")
}
