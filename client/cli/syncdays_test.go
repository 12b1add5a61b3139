package cli

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// nights is a SQLite database with the table t of 2,000 rows, and a place for its days.
type nights struct {
	t   *testing.T
	dir string
	db  *sql.DB
}

func newNights(t *testing.T) *nights {
	// The random number in the name of t.TempDir can look like a date, as 2003151234 does. A leading zero prevents that.
	dir, err := os.MkdirTemp("", "nights-0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	n := &nights{t: t, dir: dir}
	if n.db, err = sql.Open("sqlite", n.dir+"/shop.db"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.db.Close() })
	n.change("CREATE TABLE t (id integer PRIMARY KEY, day text)")
	n.change("WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 2000) INSERT INTO t SELECT i, '2026-03-01' FROM s")
	return n
}

func (n *nights) change(statement string) {
	n.t.Helper()
	if _, err := n.db.ExecContext(n.t.Context(), statement); err != nil {
		n.t.Fatal(err)
	}
}

func (n *nights) sync(source, target string, flags ...string) ran {
	n.t.Helper()
	return weftAt(n.t, n.dir, nil, append([]string{"sync", "sqlite://" + n.dir + "/shop.db" + source, n.dir + "/" + target}, flags...)...)
}

// wantRows counts the rows of the visible CSV files at a target.
func (n *nights) wantRows(target string, want int) {
	n.t.Helper()
	rows := 0
	for _, pattern := range []string{"", "*.csv", "t/*.csv"} {
		files, _ := filepath.Glob(filepath.Join(n.dir, target, pattern))
		for _, file := range files {
			text, _ := os.ReadFile(file) // a folder has no rows
			rows += strings.Count(string(text), ",2026-")
		}
	}
	if rows != want {
		n.t.Errorf("%s has %d rows, want %d", target, rows, want)
	}
}

// A scheduler repeats its command with the same run id, so the hint of a refusal must work with that id.
func TestRefusedSyncGoesOnUnderItsRunID(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.sync("/t", "t.csv").want(t, 0)
	n.change("DELETE FROM t WHERE id > 10")
	n.sync("/t", "t.csv", "--run-id=night").want(t, 2, "E3030", "--allow-mass-delete")
	n.wantRows("t.csv", 2000)
	n.sync("/t", "t.csv", "--run-id=night", "--allow-mass-delete").want(t, 0)
	n.wantRows("t.csv", 10)
}

func TestSnapshotsInDatedFiles(t *testing.T) {
	t.Parallel()
	for target, source := range map[string]string{"dt=2026-03-0%d/": "/t", "out/t-2026030%d.csv": "/t", "2026/03/0%d/": ""} {
		n := newNights(t)
		day := func(number int) string { return fmt.Sprintf(target, number) }
		sync := func(number int, flags ...string) ran {
			return n.sync(source, day(number), append(flags, "--format=csv")...)
		}
		sync(1, "--run-id=first").want(t, 0)
		n.change("DELETE FROM t WHERE id > 1900")
		sync(3).want(t, 0)
		n.change("DELETE FROM t WHERE id > 1800")
		sync(1, "--run-id=first", "--again=cleared", "--fail-on-empty").want(t, 0, "stays as it is", "old day    kept in 1 table", "2000 unchanged", "--replace-old-day")
		sync(1, "--dry-run").want(t, 0, "stays as it is")
		n.wantRows(day(1), 2000)

		// A missed day is written, and the newest one is repeated.
		sync(2).want(t, 0, "gets the rows that the source has now")
		sync(3).want(t, 0, "1800 inserted")
		sync(1, "--replace-old-day").want(t, 0, "1800 inserted")
		n.wantRows(day(1), 1800)

		n.change("DELETE FROM t WHERE id > 10")
		for _, refused := range []int{4, 5} {
			sync(refused).want(t, 2, "E3030", "would get only 10 rows", "has 1800")
			n.wantRows(day(refused), 0)
		}
		sync(5, "--allow-mass-delete").want(t, 0)
		sync(5).want(t, 0)
		sync(6).want(t, 0)
		n.wantRows(day(6), 10)
	}
}

func TestDaysOfAJobThatSelectsThem(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("INSERT INTO t VALUES (2001, '2026-03-02')")
	load := func(day string) ran { return n.sync("/t", day+".csv", "--where", "day = '"+day+"'") }
	load("2026-03-01").want(t, 0)
	load("2026-03-02").want(t, 0, "1 inserted")
	n.change("DELETE FROM t WHERE id = 1")
	load("2026-03-01").want(t, 0)
	n.wantRows("2026-03-01.csv", 1999)
}

func TestQueryThatLabelsItsRowsIsASnapshot(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	load := func(day string) ran {
		return n.sync("", day+".csv", "--query", "select id, '"+day+"' as dt, current_timestamp as loaded from t")
	}
	load("2026-03-01").want(t, 0)
	load("2026-03-02").want(t, 0)
	n.change("DELETE FROM t")
	load("2026-03-01").want(t, 0, "stays as it is")
	load("2026-03-03").want(t, 2, "E3030")
}

func TestSyncLeavesAnOldDayOfACopy(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	for _, day := range []string{"/2026-03-01/", "/2026-03-02/"} {
		weftAt(t, n.dir, nil, "copy", "sqlite://"+n.dir+"/shop.db/t", n.dir+day, "--format=csv").want(t, 0)
	}
	n.change("DELETE FROM t WHERE id > 1900")
	n.sync("/t", "2026-03-01/", "--format=csv").want(t, 0, "stays as it is")
	n.sync("/t", "2026-03-02/", "--format=csv").want(t, 0, "1900 inserted")
	n.wantRows("2026-03-01", 2000)
}

func TestResumedRunLeavesAnOldDay(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.sync("/t", "2026-03-01.csv").want(t, 0)
	n.change("DELETE FROM t WHERE id > 10")
	n.sync("/t", "2026-03-01.csv", "--run-id=late").want(t, 2, "E3030")
	n.sync("/t", "2026-03-02.csv", "--allow-mass-delete").want(t, 0)
	weftAt(t, n.dir, nil, "resume", "late", "--allow-mass-delete").want(t, 1, "has become an old day", "--from-scratch")
	weftAt(t, n.dir, nil, "resume", "late", "--from-scratch").want(t, 0, "stays as it is")
	n.wantRows("2026-03-01.csv", 2000)
}

func TestKeepDaysRemovesTheOldestSnapshots(t *testing.T) {
	t.Parallel()
	for target, source := range map[string]string{"out/dt=2026-03-%02d/": "/t", "out/t-202603%02d.csv": "/t", "out/2026/03/%02d/": ""} {
		n := newNights(t)
		day := func(number int) string { return fmt.Sprintf(target, number) }
		sync := func(number int, flags ...string) ran {
			return n.sync(source, day(number), append(flags, "--format=csv")...)
		}
		weftAt(t, n.dir, nil, "copy", "sqlite://"+n.dir+"/shop.db"+source, n.dir+"/"+day(1), "--format=csv").want(t, 0)
		for _, number := range []int{2, 3, 4, 9} {
			sync(number).want(t, 0)
		}

		// The days after an outage count, and not those of the calendar.
		sync(20, "--keep-days=3").want(t, 0, "removed    2 old days")
		for number, rows := range map[int]int{1: 2000, 2: 0, 3: 0, 4: 2000, 9: 2000, 20: 2000} {
			n.wantRows(day(number), rows)
		}
		if _, err := os.Stat(filepath.Join(n.dir, day(3))); !os.IsNotExist(err) {
			t.Errorf("%s is still there: %v", day(3), err)
		}

		// A refused day removes nothing, and a back-fill no later day.
		n.change("DELETE FROM t WHERE id > 10")
		sync(21, "--keep-days=1").want(t, 2, "E3030")
		sync(3, "--keep-days=3", "--allow-mass-delete").want(t, 0, "older than the days that the job keeps")
		n.wantRows(day(3), 0)
		sync(3, "--keep-days=1", "--allow-mass-delete", "--replace-old-day").want(t, 0)
		n.wantRows(day(3), 10)
		n.wantRows(day(4), 2000)
	}
}

func TestKeepDaysCountsTheHoursOfADayOnce(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	for _, hour := range []string{"01-22", "01-23", "02-00", "02-01", "03-00"} {
		n.sync("/t", "2026-03-"+hour+".csv", "--keep-days=2").want(t, 0)
	}
	for hour, rows := range map[string]int{"01-22": 0, "01-23": 0, "02-00": 2000, "02-01": 2000, "03-00": 2000} {
		n.wantRows("2026-03-"+hour+".csv", rows)
	}
	if records, _ := filepath.Glob(n.dir + "/.weft-synced-*"); len(records) != 3 {
		t.Errorf("three files have the records %q", records)
	}
}

func TestKeepDaysLeavesTheDaysOfAnotherSource(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("CREATE TABLE other AS SELECT * FROM t")
	n.sync("/other", "2026-03-01.csv").want(t, 0)
	n.sync("/t", "2026-03-02.csv", "--keep-days=1").want(t, 0)
	n.wantRows("2026-03-01.csv", 2000)
	n.sync("/t", "2026-03-03.csv", "--keep-days=1", "--where=id > 5").want(t, 0)
	n.change("DELETE FROM t")
	n.sync("/t", "2026-03-04.csv", "--keep-days=1", "--allow-mass-delete").want(t, 0)
	n.wantRows("2026-03-02.csv", 2000)

	n.sync("/t", "latest.csv", "--keep-days=1").want(t, 2, "has no date")
	n.sync("/t", "2026-03-03.csv", "--keep-days=-1").want(t, 2, "no number of days")
	weftAt(t, n.dir, nil, "sync", "sqlite://"+n.dir+"/shop.db/t", "sqlite://"+n.dir+"/2026-03-01.db/t", "--keep-days=1").want(t, 2, "--keep-days")
}

func TestMistypedYearMakesNoDayOld(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.sync("/t", "2096-03-01.csv").want(t, 0)
	n.sync("/t", "2026-03-01.csv", "--keep-days=1").want(t, 0)
	n.change("DELETE FROM t WHERE id > 1990")
	n.sync("/t", "2026-03-01.csv", "--keep-days=1").want(t, 0)
	n.wantRows("2026-03-01.csv", 1990)
}
