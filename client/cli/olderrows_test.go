package cli

import (
	"os"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/rowdigest"
	"github.com/weft-hadoop/weft/internal/support/weaker"
)

// Two rows leave the first range, so it shrinks although it gets the late row 7. Row 4 has a late update, and row 5 is erased.
func TestLateRowsBelowTheLookBack(t *testing.T) {
	for name, flags := range map[string][]string{"all columns": nil, "listed columns": {`--reader=column=["v","dt","id"]`}} {
		t.Run(name, func(t *testing.T) {
			j := newDailyJob(t, "", "")
			j.exec("CREATE TABLE t (v TEXT, dt DATETIME, id INTEGER PRIMARY KEY); ALTER TABLE keyed ADD v TEXT; " +
				countTo(6) + "INSERT INTO t SELECT 'A', '2020-01-01 0' || i || ':00:00', i FROM n")
			load := j.copyOf("keyed", append(flags, "--incremental=dt", "--upsert")...)
			load().want(t, 0, " 6 read")
			j.exec("INSERT INTO t VALUES ('A', '2020-01-02 00:00:00', 9); DELETE FROM keyed WHERE id = 5")
			load().want(t, 0, " 1 read")
			j.exec(`UPDATE t SET dt = '2020-01-03 00:00:00' WHERE id = 1; DELETE FROM t WHERE id = 2; DELETE FROM keyed WHERE id = 2;
				UPDATE t SET v = 'B', dt = '2020-01-01 04:30:00' WHERE id = 4; INSERT INTO t VALUES ('A', '2020-01-01 05:00:00', 7)`)
			if err := os.RemoveAll(j.dir + "/.weft"); err != nil {
				t.Fatal(err)
			}
			load().want(t, 0, " 3 read", "rows of the look-back: 2")
			load().want(t, 0, " 0 read")
			j.wantLoaded("1 3 4 6 7 9")
			j.exec("DELETE FROM t WHERE id = 5")
			j.wantSameRows("v")
		})
	}
}

func TestLateRowBelowTheLookBackMayBeDirty(t *testing.T) {
	j := newDailyJob(t, "", "")
	j.exec(`CREATE TABLE t (id INTEGER PRIMARY KEY, dt DATETIME, paid DATETIME); ALTER TABLE keyed ADD paid DATETIME;
		INSERT INTO t VALUES (1, '2020-01-01 01:00:00', 'never'), (2, '2020-01-01 10:00:00', NULL)`)
	load := j.copyOf("keyed", "--incremental=dt", "--upsert")
	load("--error-limit=1").want(t, 0, " 1 dirty")
	j.exec("INSERT INTO t VALUES (3, '2020-01-01 02:00:00', NULL)")
	load().want(t, 0, " 1 read", " 0 dirty")
	j.exec("INSERT INTO t VALUES (4, '2020-01-01 03:00:00', 'soon')")
	load().want(t, errcode.ExitErrorLimit)
	j.exec("UPDATE t SET paid = NULL WHERE id = 4")
	load().want(t, 0, " 1 read")
	j.wantLoaded("2 3 4")
}

func TestLateRowDoesNotReplaceItsNewerVersion(t *testing.T) {
	j := newDailyJob(t, "", "")
	j.exec("CREATE TABLE t (id INT, dt DATETIME); INSERT INTO t VALUES (1, '2020-01-01 05:00:00'), (2, '2020-01-01 10:00:00')")
	load := j.copyOf("keyed", "--incremental=dt", "--upsert")
	load().want(t, 0)
	j.exec("INSERT INTO t VALUES (1, '2020-01-01 02:00:00'), (3, '2020-01-01 03:00:00')")
	load().want(t, 0, " 1 read", weaker.NoLookBack.Message())
	j.exec("DELETE FROM t WHERE dt = '2020-01-01 02:00:00'")
	j.wantSameRows()
}

// The first run has more rows than an upsert can mark, and the late rows are among the oldest.
func TestLateRowsBelowTheMarksAreCounted(t *testing.T) {
	j := newDailyJob(t, "", "")
	j.exec("CREATE TABLE t (id INTEGER PRIMARY KEY, dt DATETIME); " + countTo(rowdigest.MaxMarks+2000) + "INSERT INTO t (id) SELECT 10 * i FROM n")
	load := j.copyOf("keyed", "--incremental=id", "--upsert")
	load().want(t, 0)
	j.exec("DELETE FROM t WHERE id IN (20, 30); DELETE FROM keyed WHERE id = 40; INSERT INTO t (id) VALUES (400000)")
	load().want(t, 0, " 1 read")
	j.exec("INSERT INTO t (id) VALUES (11)")
	load().want(t, errcode.ExitUsage, "has missed 1 row", "--until 347680")
	load("--until=347680").want(t, 0)
	load().want(t, 0)
	j.wantSameRows()
}

// The first run is no upsert, so the position has neither marks nor counts.
func TestFirstUpsertCountsTheEarlierRanges(t *testing.T) {
	j := newTimedTable(t)
	load := j.copyOf("keyed", "--incremental=dt")
	load().want(t, 0)
	j.exec("INSERT INTO t VALUES (3, '2020-01-01 07:00:00'), (4, '2020-01-01 07:10:00')")
	load("--upsert").want(t, errcode.ExitUsage, "has missed 2 rows")
}

// Another time zone voids the marks, so the run has only the counts of its history.
func TestRowWithNullHidesNoLateRowFromTheCounts(t *testing.T) {
	for late, code := range map[string]int{"07:00:00": errcode.ExitUsage, "09:30:00": 0} { // the second is in the look-back
		j := newTimedTable(t)
		j.exec("INSERT INTO t VALUES (5, NULL)")
		load := j.copyOf("keyed", "--incremental=dt", "--upsert")
		load().want(t, 0)
		j.exec("INSERT INTO t VALUES (3, '2020-01-01 " + late + "'), (4, NULL)")
		load("--setting=timezone=Asia/Shanghai").want(t, code)
	}
}

// Row 11 is below the marks, and row 300001 among them.
func TestUpsertKeepsItsMarksAndCountsAfterASkip(t *testing.T) {
	n := newNightShift(t)
	n.keepsState = true
	n.exec(n.source, "DELETE FROM t; "+countTo(rowdigest.MaxMarks+2000)+"INSERT INTO t (id) SELECT 10 * i FROM n")
	load := []string{"copy", n.source + "/t", n.target + "/t", "--incremental=id", "--upsert"}
	n.run(load...).want(t, 0)
	n.exec(n.source, "INSERT INTO t (id) VALUES (11)")
	n.refused(2, load...)
	n.accept("skip").want(t, 0)
	for _, id := range []string{"300001", "300002"} {
		n.exec(n.source, "INSERT INTO t (id) VALUES ("+id+")")
		n.run(load...).want(t, 0, " 1 read")
	}
	n.exec(n.source, "INSERT INTO t (id) VALUES (12)")
	n.run(load...).want(t, 2, "has missed 1 row")
}
