package cli

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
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
	j.wantLoaded("1 2 3 4")
	load("--reader=lookBack=2h").want(t, 0, " 4 read")
	j.wantLoaded("1 2 3 4 5")
}

func TestLateRowsAreNotReadBelowTheStart(t *testing.T) {
	j := newTimedTable(t)
	load := j.copyOf("keyed", "--incremental=id", "--upsert", "--after=1")
	load().want(t, 0, " 1 read")
	load().want(t, 0, " 1 read")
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
	j.exec("INSERT INTO t (id) VALUES (4)")
	load().want(t, 0, " 1 read")
	j.exec("INSERT INTO t (id) VALUES (6)")
	load().want(t, 0, " 1 read")
	j.exec("DELETE FROM t WHERE id = 1; INSERT INTO t (id) VALUES (3), (7)")
	load().want(t, errcode.ExitUsage, "E7013", "has missed 1 row", "--from 2 --until 4 --accept-deleted")
	j.wantLoaded("1 2 4 6")
	j.exec("DELETE FROM dst WHERE id > 2 AND id <= 4")
	load("--from=2", "--until=4", "--accept-deleted").want(t, 0, "although rows may be missing")
	load().want(t, 0)
	j.wantLoaded("1 2 3 4 6 7")

	j.exec("INSERT INTO t (id) VALUES (5)")
	load().want(t, errcode.ExitUsage, "--reader lookBack=0")
	load("--reader=lookBack=0").want(t, 0, " 0 read")
}

func TestLateRowsOfADay(t *testing.T) {
	j := newDailyJob(t, "", toFolder("out/dt=${d}", "overwrite"))
	j.exec("INSERT INTO src (id) VALUES (1), (4)")
	j.runDay(1).want(t, 0)
	j.exec("INSERT INTO src (id) VALUES (2)")
	j.runDay(2).want(t, errcode.ExitUsage, "has missed 1 row", dayOf(1))
	j.runDay(1, "--until=4", "--accept-deleted").want(t, 0)
	j.runDay(2).want(t, 0)
	j.exec("INSERT INTO src (id) VALUES (3), (5)")
	j.follow(j.runDay(3), "position set")
	j.runDay(3).want(t, 0)
	j.wantLoaded("1 2 4 5")
}

func TestLateRowsWithNull(t *testing.T) {
	j := newTimedTable(t)
	load := j.copyOf("dst", "--incremental=dt")
	load().want(t, 0)
	j.exec("INSERT INTO t VALUES (3, NULL), (4, '2020-01-02 00:00:00')")
	load().want(t, errcode.ExitUsage, "E7013", "whose dt is NULL", "IS NOT NULL")
	load("--where=dt IS NOT NULL").want(t, 0, " 1 read")
	j.wantLoaded("1 2 4")
}

// A look-back that spared an accepted dirty row would miss the late rows around it.
func TestLateRowsBesideAnAcceptedDirtyRow(t *testing.T) {
	j := newTimedTable(t)
	j.exec("INSERT INTO t VALUES (4, 'no time')")
	load := j.copyOf("keyed", "--incremental=id", "--upsert")
	load("--error-limit=1").want(t, 0, " 1 dirty")
	j.exec("DELETE FROM t WHERE id = 1; INSERT INTO t (id) VALUES (3)")
	load().want(t, errcode.ExitErrorLimit, "The look-back reads recent rows in each run")
	load("--error-limit=1").want(t, 0, " 1 dirty")
	j.wantLoaded("1 2 3")
	j.exec("UPDATE t SET dt = NULL WHERE id = 4")
	load().want(t, 0, " 0 dirty")
	j.wantLoaded("1 2 3 4")
}
