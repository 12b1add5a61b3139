package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// These runs of plain job files would lose or double rows.

var (
	newRowsOfA = sqliteSide(`"table": "a", "increColumn": "id"`)
	intoFolder = side("hdfs", `"path": "file://${dir}/out"`)
)

func TestPlainJobsAreRefusedLikeOthers(t *testing.T) {
	l := newLocalJobs(t)
	emptied := side("hdfs", `"path": "file://${dir}/emptied", "writeMode": "overwrite"`)
	l.run(newRowsOfA, emptied).want(t, 0, " 2 read")
	l.run(newRowsOfA, emptied).want(t, errcode.ExitUsage, "E7013", "those of earlier runs would be lost")
	l.run(sqliteSide(`"table": "a"`), sqliteSide(`"table": "a", "preSql": "DELETE FROM a"`)).want(t, errcode.ExitUsage, "which is where it writes")
	l.run(sqliteSide(`"table": "a"`), sqliteSide(`"table": "a", "writeMode": "update"`)).want(t, 0, " 2 written")

	l.run(newRowsOfA, intoFolder).want(t, 0, " 2 read")
	l.run(sqliteSide(`"table": "a"`), intoFolder).want(t, 0, " 2 read")
	l.run(newRowsOfA, intoFolder).want(t, errcode.ExitUsage, "E7013", "without moving the position")
}

func TestTargetUnderAnotherSpellingKeepsItsPosition(t *testing.T) {
	l := newLocalJobs(t)
	l.exec("CREATE TABLE copy (id INT, day INT)")
	if err := os.Symlink(l.dir, l.dir+"/link"); err != nil {
		t.Fatal(err)
	}
	for _, spellings := range [][]string{
		{sqliteSide(`"table": "copy"`), sqliteSide(`"table": "main.copy"`), sqliteSide(`"table": "COPY"`), side("sqlite", `"url": "sqlite:${dir}/link/db", "table": "copy"`)},
		{intoFolder, side("hdfs", `"path": "file://${dir}/link/out"`)},
	} {
		l.run(newRowsOfA, spellings[0]).want(t, 0)
		for _, writer := range append(spellings[1:], spellings[0]) {
			l.exec("INSERT INTO a (day) VALUES (6)")
			l.run(newRowsOfA, writer).want(t, 0, " 1 read")
		}
	}
}

func TestChangedKindOfTheIncreasingColumnIsRefused(t *testing.T) {
	l := newLocalJobs(t)
	reader := sqliteSide(`"table": "t", "increColumn": "at"`)
	l.exec("CREATE TABLE t (at DATETIME); INSERT INTO t VALUES ('2020-01-01 10:00:00')")
	l.run(reader, intoFolder).want(t, 0, " 1 read")
	l.exec("DROP TABLE t; CREATE TABLE t (at DATE); INSERT INTO t VALUES ('2020-01-01'), ('2020-01-02')")
	l.run(reader, intoFolder).want(t, errcode.ExitUsage, "E7013", "at has changed from datetime to date", "weft position set")
}

func TestDayThatIsNotOverIsHeldBack(t *testing.T) {
	l := newLocalJobs(t)
	tomorrow := time.Now().UTC().AddDate(0, 0, 1).Format(time.DateOnly) // it is not over, even if midnight passes now
	l.exec("CREATE TABLE t (day DATE); INSERT INTO t VALUES ('2020-01-01'), ('" + tomorrow + "')")
	reader := sqliteSide(`"table": "t", "increColumn": "day"`)
	l.run(reader, intoFolder).want(t, 0, " 1 read", "up to 2020-01-01", "are held back")
	l.run(reader, intoFolder).want(t, 0, " 0 read", "are held back")
	// Tomorrow's run of this job has another condition, and would not read the row.
	l.run(sqliteSide(`"table": "t", "increColumn": "day", "where": "day = '`+tomorrow+`'"`), intoFolder).want(t, 0, " 1 read")
}

func TestManyNewRowsAreSplit(t *testing.T) {
	t.Parallel()
	l := newLocalJobs(t)
	file := jobFile(t, `{"weft": 1, "job": {"setting": {"speed": {"channel": 4}}, "content": [{"reader": `+newRowsOfA+`, "writer": `+intoFolder+`}]}}`)
	args := []string{file, "--state-dir", l.dir + "/state", "-p", "dir=" + l.dir}
	weft(t, nil, append([]string{"run"}, args...)...).want(t, 0, " 2 read")
	l.exec("INSERT INTO a (day) VALUES (6), (6)")
	weft(t, nil, append([]string{"plan"}, args...)...).want(t, 0, "1 split:")
	l.exec("WITH RECURSIVE n(i) AS (SELECT 5 UNION ALL SELECT i + 1 FROM n WHERE i < 160000) INSERT INTO a SELECT i, 6 FROM n")
	weft(t, nil, append([]string{"plan"}, args...)...).want(t, 0, "3 splits:")
	weft(t, nil, append([]string{"run"}, args...)...).want(t, 0)
	if rows := linesOf(t, l.dir+"/out/part-*"); len(rows) != 160000 || len(slices.Compact(slices.Sorted(slices.Values(rows)))) != 160000 {
		t.Errorf("the target has %d rows", len(rows))
	}
}

func TestDamagedResultOfAnEarlierRun(t *testing.T) {
	l := newLocalJobs(t)
	file := jobFile(t, `{"weft": 1, "job": {"content": [{"reader": `+newRowsOfA+`, "writer": `+intoFolder+`}]}}`)
	call := func(args ...string) ran {
		return weft(t, nil, append(args, file, "--state-dir", l.dir+"/state", "-p", "dir="+l.dir)...)
	}
	night := func(day int) ran {
		l.exec("INSERT INTO a (day) VALUES (6)")
		return call("run", "--run-id", fmt.Sprint("day-", day))
	}
	night(1).want(t, 0, " 3 read")
	night(2).want(t, 0, " 1 read")
	write(t, filepath.Join(l.dir, "state/runs/day-1/result.json"), "")
	night(3).want(t, 0, " 1 read")
	write(t, filepath.Join(l.dir, "state/runs/day-3/result.json"), "")
	call("plan").want(t, 0) // the ledger knows that the run has ended
	if err := os.RemoveAll(l.dir + "/.weft-ledger-out"); err != nil {
		t.Fatal(err)
	}
	refused := night(4).want(t, errcode.ExitUsage, "it is unknown whether run day-3 has ended its commit")
	at := regexp.MustCompile(`weft position set .*--at (\d+)`).FindStringSubmatch(refused.stdout + refused.stderr)
	if at == nil {
		t.Fatal("no hint")
	}
	call("position", "set", "--at", at[1]).want(t, 0)
	night(5).want(t, 0, " 2 read")
}

func TestChangedRowsOfAnUnfinishedRunAreNotTakenForDeleted(t *testing.T) {
	l := newLocalJobs(t)
	l.exec("CREATE TABLE copy (id INT, day INT NOT NULL); WITH RECURSIVE n(i) AS (SELECT 3 UNION ALL SELECT i + 1 FROM n WHERE i < 9000) INSERT INTO a SELECT i, nullif(i, 9000) FROM n")
	file := jobFile(t, `{"weft": 1, "job": {"setting": {"unitBytes": 10}, "content": [{"reader": `+sqliteSide(`"table": "a"`)+`, "writer": `+sqliteSide(`"table": "copy"`)+`}]}}`)
	run := func(args ...string) ran {
		return weft(t, nil, append(strings.Fields("run "+file+" --state-dir "+l.dir+"/state -p dir="+l.dir), args...)...)
	}
	run("--run-id", "first").want(t, errcode.ExitErrorLimit)
	l.exec("UPDATE copy SET day = -1; UPDATE a SET day = 1 WHERE day IS NULL")
	run().want(t, errcode.ExitFailed, "E7012", "run first")
	l.exec("DELETE FROM copy")
	run().want(t, 0, " 9000 written")
}

func TestColumnOfOneShardIsNotLeftOutInSilence(t *testing.T) {
	l := newLocalJobs(t)
	l.exec("ALTER TABLE b ADD COLUMN note TEXT")
	l.run(sqliteSide(`"table": ["a", "b"]`), intoFolder).want(t, errcode.ExitUsage, "it has the column note")
	l.run(sqliteSide(`"table": ["a", "b"], "column": ["id", "day"]`), intoFolder).want(t, 0, " 5 read")
}

// A query cannot continue in its middle, so the unit with the dirty row is discarded.
func TestDirtyRowThatStopsAQueryIsShownOnce(t *testing.T) {
	l := newLocalJobs(t)
	l.exec("INSERT INTO a VALUES (8, 6)")
	file := jobFile(t, `{"weft": 1, "job": {"content": [{"reader": `+side("sqlite", `"connection": [{"jdbcUrl": ["jdbc:sqlite:${dir}/db"], "querySql": ["SELECT * FROM a"]}]`)+
		`, "writer": `+sqliteSide(`"table": "b"`)+`}]}}`)
	state := []string{"--state-dir", l.dir + "/state"}
	weft(t, nil, append(state, "run", file, "--run-id", "r", "-p", "dir="+l.dir)...).want(t, errcode.ExitErrorLimit, " 1 dirty,")
	for _, after := range []string{"the failure", "the resume"} {
		if got := weft(t, nil, append(state, "dirty", "r", "-o", "json")...).want(t, 0).object(t); got["rows_dirty"] != 1.0 || len(got["rows"].([]any)) != 1 {
			t.Errorf("after %s: %v", after, got)
		}
		weft(t, nil, append(state, "resume", "r", "--error-limit", "1")...).want(t, 0, "2 written, 1 dirty")
	}
}

func TestChangedRowOfAnIncrementNamesUpsert(t *testing.T) {
	l := newLocalJobs(t)
	args := []string{"copy", "sqlite:" + l.dir + "/source.db/a", "sqlite:" + l.dir + "/copy.db/a", "--incremental", "day", "--state-dir", l.dir + "/state"}
	if err := os.Symlink("db", l.dir+"/source.db"); err != nil {
		t.Fatal(err)
	}
	weft(t, nil, args...).want(t, 0)
	l.exec("UPDATE a SET day = 6 WHERE id = 1")
	weft(t, nil, args...).want(t, errcode.ExitErrorLimit, " 1 dirty,", "need --upsert")
	weft(t, nil, append(args, "--upsert")...).want(t, 0, " 2 written") // it looks back
}
