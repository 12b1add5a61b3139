package cli

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/weaker"
)

// copyOf returns a function that copies the table t into the table keyed or dst.
func (j *dailyJob) copyOf(target string, flags ...string) func(more ...string) ran {
	database := "sqlite:" + j.dir + "/db/"
	return func(more ...string) ran {
		j.t.Helper()
		return weft(j.t, nil, slices.Concat([]string{"copy", database + "t", database + target, "--state-dir", j.dir + "/.weft"}, flags, more)...)
	}
}

func newTimedTable(t *testing.T) *dailyJob {
	j := newDailyJob(t, "", "")
	j.exec("CREATE TABLE t (id INTEGER PRIMARY KEY, dt DATETIME); INSERT INTO t VALUES (1, '2020-01-01 08:00:00'), (2, '2020-01-01 10:00:00')")
	return j
}

func TestLateRowsOfAnUpsert(t *testing.T) {
	j := newTimedTable(t)
	load := j.copyOf("keyed", "--incremental=dt", "--upsert")
	load().want(t, 0, " 2 read")
	j.exec("INSERT INTO t VALUES (3, '2020-01-01 09:30:00'), (4, NULL), (5, '2020-01-01 08:30:00')")
	load("--reader=lookBack=0").want(t, 0, " 0 read", "lookBack is 0")
	if r := load("--fail-on-empty"); r.code == 0 {
		t.Error("old rows have counted as new ones")
	}
	load().want(t, 0, " 3 read", "rows of the look-back: 3")
	j.wantLoaded("1 2 3 4 5")
	load("--reader=lookBack=2h").want(t, 0, " 1 read") // the look-back newly covers row 5
	j.wantLoaded("1 2 3 4 5")
}

func TestLateRowsAreNotReadBelowTheStart(t *testing.T) {
	j := newTimedTable(t)
	load := j.copyOf("keyed", "--incremental=id", "--upsert", "--after=1")
	load().want(t, 0, " 1 read")
	load("--reader=lookBack=5").want(t, 0, " 0 read")
	j.wantLoaded("2")
}

// A look-back would bring both versions of the key into one run.
func TestLateRowsOfAnUpsertOfVersions(t *testing.T) {
	j := newDailyJob(t, "", "")
	j.exec("CREATE TABLE t (dt INTEGER PRIMARY KEY, id INT); INSERT INTO t VALUES (1, 1)")
	load := j.copyOf("keyed", "--incremental=dt", "--upsert")
	load().want(t, 0, " 1 read")
	j.exec("INSERT INTO t VALUES (3, 1)")
	load().want(t, 0, " 1 read")
	j.exec("INSERT INTO t VALUES (2, 2)")
	load().want(t, errcode.ExitUsage, "has missed 1 row", "--from 1 --until 3")
	load("--from=1", "--until=3").want(t, 0)
	load().want(t, 0, " 0 read")
	j.wantLoaded("1 2")
}

func TestLateRowsOfAnAppend(t *testing.T) {
	j := newTimedTable(t)
	load := j.copyOf("dst", "--incremental=id")
	load().want(t, 0)
	j.exec("INSERT INTO t (id) VALUES (6)")
	load().want(t, 0, " 1 read")
	j.exec("INSERT INTO t (id) VALUES (3), (8)")
	load().want(t, 0, " 2 read", "rows of the look-back: 1")
	load().want(t, 0, " 0 read")
	j.exec("INSERT INTO t (id) VALUES (4), (7)")
	load().want(t, 0, " 2 read")
	load().want(t, 0, " 0 read")
	j.wantLoaded("1 2 3 4 6 7 8")
}

func TestLateRowsOfAnAppendToAFolder(t *testing.T) {
	for _, format := range []string{"csv", "parquet", "jsonl"} {
		j := newTimedTable(t)
		load := func() ran {
			return weft(t, nil, "copy", "sqlite:"+j.dir+"/db/t", j.dir+"/files/", "--format", format, "--incremental=dt", "--state-dir", j.dir+"/.weft")
		}
		load().want(t, 0, " 2 read")
		j.exec("INSERT INTO t VALUES (3, '2020-01-01 09:00:00')")
		load().want(t, 0, " 1 written")
		load().want(t, 0, " 0 read")
	}
}

// Row 2 belongs to the range of day 1, and day 2 finds it. Each of these days then runs again.
func TestLateRowsGoToThePartitionOfALaterDay(t *testing.T) {
	for _, target := range []string{"sqlite:DIR/db/dst", "DIR/out/"} {
		j := newDailyJob(t, "", "")
		j.exec("CREATE TABLE t (id INTEGER PRIMARY KEY); INSERT INTO t VALUES (1), (4)")
		load := func(day int) ran {
			args := []string{"copy", "sqlite:" + j.dir + "/db/t", strings.Replace(target, "DIR", j.dir, 1), "--incremental=id",
				"--partition=dt=" + dayOf(day), "--replace", "--state-dir", j.dir + "/.weft"}
			if target == "DIR/out/" {
				args = append(args, "--format=csv")
			}
			return weft(t, nil, args...)
		}
		load(1).want(t, 0)
		j.exec("INSERT INTO t VALUES (2), (5)")
		load(2).want(t, 0, " 2 written")
		load(2).want(t, 0, " 2 written")
		load(1).want(t, 0, " 2 written")
		load(3).want(t, 0, " 0 written")
		j.exec("INSERT INTO t VALUES (3)")
		load(4).want(t, 0, " 1 written")
		load(2).want(t, 0, " 2 written")
		load(5).want(t, 0, " 0 written")
		if ids := slices.DeleteFunc(j.loaded(), func(id string) bool { return id == "id" }); strings.Join(ids, " ") != "1 2 3 4 5" {
			t.Errorf("%s has %v", target, ids)
		}
	}
}

// The target lacks both the late row and the erased one.
func TestLateRowsBesideAnErasedRow(t *testing.T) {
	j := newTimedTable(t)
	load := j.copyOf("dst", "--incremental=id")
	load().want(t, 0)
	j.exec("INSERT INTO t (id) VALUES (4)")
	load().want(t, 0, " 1 read")
	j.exec("INSERT INTO t (id) VALUES (6)")
	load().want(t, 0, " 1 read")
	j.exec("DELETE FROM t WHERE id = 1; DELETE FROM dst WHERE id = 4; INSERT INTO t (id) VALUES (3), (7)")
	load().want(t, errcode.ExitUsage, "E7013", "has missed 1 row", "--from 2 --until 4 --accept-deleted")
	j.wantLoaded("1 2 6")
	load("--from=2", "--until=4", "--accept-deleted").want(t, 0, "although rows may be missing")
	load().want(t, 0)
	j.wantLoaded("1 2 3 4 6 7")

	j.exec("DELETE FROM dst WHERE id = 6; INSERT INTO t (id) VALUES (5)")
	load().want(t, errcode.ExitUsage, "--reader lookBack=0")
	load("--reader=lookBack=0").want(t, 0, " 0 read")
}

// The source has lost a row of the range, so the target does not show which rows are late.
func TestLateRowsOfADay(t *testing.T) {
	j := newDailyJob(t, "", toFolder("out/dt=${d}", "overwrite"))
	j.exec("INSERT INTO src (id) VALUES (1), (6)")
	j.runDay(1).want(t, 0)
	j.exec("DELETE FROM src WHERE id = 1; INSERT INTO src (id) VALUES (2), (3)")
	j.runDay(2).want(t, errcode.ExitUsage, "has missed 1 row", dayOf(1))
	j.runDay(1, "--until=6", "--accept-deleted").want(t, 0)
	j.runDay(2).want(t, 0)
	j.exec("DELETE FROM src WHERE id = 2; INSERT INTO src (id) VALUES (4), (5), (7)")
	j.follow(j.runDay(3), "position set")
	j.runDay(3).want(t, 0)
	j.wantLoaded("2 3 6 7")
}

// A back-fill of day 1 must leave out the row that day 2 has added, unless day 2 has lost it.
func TestLateRowsOfADayStayOnceInABackFill(t *testing.T) {
	j := newTimedTable(t)
	load := func(day int, more ...string) ran {
		args := []string{"copy", "sqlite:" + j.dir + "/db", "sqlite:" + j.dir + "/db/dst", "--query=SELECT id FROM t", "--incremental=id",
			"--partition=dt=" + dayOf(day), "--append", "--state-dir", j.dir + "/.weft"}
		return weft(t, nil, append(args, more...)...)
	}
	j.exec("INSERT INTO t (id) VALUES (4)")
	load(1).want(t, 0)
	j.exec("INSERT INTO t (id) VALUES (3), (5)")
	load(2).want(t, 0, " 2 written")
	j.exec("DELETE FROM dst WHERE dt = '" + dayOf(1) + "'")
	load(1, "--until=4", "--accept-deleted").want(t, 0, " 3 written")
	j.exec("DELETE FROM dst WHERE dt = '" + dayOf(2) + "'")
	load(2, "--from=4", "--until=5", "--accept-deleted").want(t, 0, " 2 written")
	load(3).want(t, 0, " 0 written")
	j.wantLoaded("1 2 3 4 5")
}

func TestLateRowsWithNull(t *testing.T) {
	j := newDailyJob(t, "", "")
	j.exec("CREATE TABLE t (id INTEGER PRIMARY KEY, dt INT); INSERT INTO t VALUES (1, 1)")
	load := j.copyOf("dst", "--incremental=dt")
	load().want(t, 0)
	j.exec("INSERT INTO t VALUES (3, NULL), (4, 2)")
	load().want(t, errcode.ExitUsage, "E7013", "whose dt is NULL", "IS NOT NULL")
	load("--where=dt IS NOT NULL").want(t, 0, " 1 read")
	j.wantLoaded("1 4")
}

func TestLateRowsWaitForTheirTime(t *testing.T) {
	const warning = "leaves them out until they get a time"
	j := newTimedTable(t)
	load := j.copyOf("dst", "--incremental=dt")
	load().want(t, 0)
	j.exec("INSERT INTO t VALUES (3, NULL), (4, NULL), (5, NULL), (6, '2020-01-02 00:00:00')")
	load().want(t, 0, " 1 read", warning)
	j.exec("UPDATE t SET dt = '2020-01-03 00:00:00' WHERE id = 3; UPDATE t SET dt = '2020-01-01 09:00:00' WHERE id = 4")
	load().want(t, 0, " 2 read", weaker.WaitingRows.Message()).times(t, 0, warning)
	j.wantLoaded("1 2 3 4 6")
	j.exec("UPDATE t SET dt = '2020-01-03 00:00:00' WHERE id = 5") // another row has that time
	load().want(t, errcode.ExitUsage, "has missed 1 row")
}

func TestLateRowsBesideAnAcceptedDirtyRow(t *testing.T) {
	j := newTimedTable(t)
	j.exec("INSERT INTO t VALUES (4, 'no time')")
	load := j.copyOf("keyed", "--incremental=id", "--upsert")
	load("--error-limit=1").want(t, 0, " 1 dirty")
	j.exec("DELETE FROM t WHERE id = 1; INSERT INTO t (id) VALUES (3)")
	load().want(t, 0, " 1 read", " 0 dirty")
	j.wantLoaded("1 2 3")
	j.exec("UPDATE t SET dt = NULL WHERE id = 4")
	load().want(t, 0, " 0 dirty")
	j.wantLoaded("1 2 3 4")
}

// An update takes a row out of its range, so counting that range would not show the late row.
func TestLateRowsOfAnUpsertFromAQuery(t *testing.T) {
	j := newTimedTable(t)
	database := "sqlite:" + j.dir + "/db"
	load := func(query string, more ...string) ran {
		args := []string{"copy", database, database + "/keyed", "--query", query, "--incremental=dt", "--upsert", "--state-dir", j.dir + "/.weft"}
		return weft(t, nil, append(args, more...)...)
	}
	const query = "SELECT id, dt FROM t"
	load(query).want(t, 0, " 2 read")
	j.exec("INSERT INTO t VALUES (3, '2020-01-01 09:50:00'), (4, NULL); UPDATE t SET dt = '2020-01-01 10:30:00' WHERE id = 1")
	load(query).want(t, 0, "rows of the look-back: 2")
	j.wantLoaded("1 2 3 4")
}

func TestLateRowsOfAnUpsertByAComputedKey(t *testing.T) {
	j := newDailyJob(t, "", "")
	j.exec("CREATE TABLE t (id INT, dt DATETIME); INSERT INTO t VALUES (1, '2020-01-01 08:00:00'), (2, '2020-01-01 10:00:00')")
	load := j.copyOf("keyed", "--incremental=dt", "--upsert", "--column=id=id*10")
	load().want(t, 0, " 2 read")
	j.exec("INSERT INTO t VALUES (3, '2020-01-01 09:50:00'); UPDATE t SET dt = '2020-01-01 10:30:00' WHERE id = 1")
	load().want(t, 0, " 1 read", "could not look back")
	load("--reader=lookBack=1h").want(t, 0, "rows of the look-back: 3")
	j.wantLoaded("10 20 30")
}

func TestLateRowsOfAnEpoch(t *testing.T) {
	for _, perSecond := range []int64{1, 1e3, 1e6, 1e9} {
		j := newDailyJob(t, "", "")
		j.exec("CREATE TABLE t (id INTEGER PRIMARY KEY, dt BIGINT)")
		now := time.Now().Unix()
		insert := func(id, ageSeconds int64) {
			j.exec(fmt.Sprintf("INSERT INTO t VALUES (%d, %d)", id, (now-ageSeconds)*perSecond))
		}
		load := j.copyOf("keyed", "--incremental=dt", "--upsert")
		insert(1, 7200)
		insert(2, 0)
		load().want(t, 0, " 2 read")
		insert(3, 3000)
		load().want(t, 0, " 1 read")
		j.wantLoaded("1 2 3")
	}
}

func TestAppendRefusesALookBack(t *testing.T) {
	j := newTimedTable(t)
	j.copyOf("dst", "--incremental=dt")("--reader=lookBack=6h").want(t, errcode.ExitUsage, "cannot look back")
	j.wantLoaded("")
}

// A back-fill of all tables would double those whose rows the user has not removed.
func TestLateRowsOfOneOfManyTables(t *testing.T) {
	j := newDailyJob(t, "", "")
	j.exec("CREATE TABLE a (id INT); CREATE TABLE b (id INT); INSERT INTO a VALUES (1), (3); INSERT INTO b VALUES (1), (2), (3)")
	load := func(more ...string) ran {
		args := []string{"copy", "sqlite:" + j.dir + "/db", "sqlite:" + j.dir + "/target.db", "--incremental=id", "--state-dir", j.dir + "/.weft"}
		return weft(t, nil, append(args, more...)...)
	}
	load("--table=a,b").want(t, 0)
	j.exec("INSERT INTO a VALUES (3)")
	load("--table=a,b").want(t, 1, "--table a --until 3 --accept-deleted")
}
