package launchers

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func save(t *testing.T, name, text string) string {
	file := filepath.Join(t.TempDir(), name)
	check(t, os.WriteFile(file, []byte(text), 0o600))
	return file
}

const countLoaded = "SELECT count(*) FROM loaded"

func TestRetryContinuesAndRerunLoadsAgain(t *testing.T) {
	shop := newShop(t)
	text := jobOf(side("rdbmsreader", jdbcURL(shop), "orders", ""), side("rdbmswriter", jdbcURL(shop), "loaded", `, "postSql": ["DELETE FROM late"]`))
	const ids = "-p-Dsystem.workflow.instance.id='7' -Dsystem.task.definition.code='99'"
	first, second := dbrig.NewUser(t, nil), dbrig.NewUser(t, nil)
	first.Says(1, "late", "datax", ids, save(t, "7_1_job.json", text))
	shop.Expect(countLoaded, "3")
	shop.Exec("CREATE TABLE late (id int)")
	second.Says(0, "datax-99-7 ", "datax", ids, save(t, "202_job.json", text))
	shop.Expect(countLoaded, "3")
	dbrig.NewUser(t, nil).Says(0, "nothing was moved", "datax", "--once", ids, save(t, "203_job.json", text))
	shop.Expect(countLoaded, "3")
	first.Says(0, "datax-99-7-rerun-1 ", "datax", ids, save(t, "7_4_job.json", text))
	second.Says(0, "datax-99-7-rerun-2 ", "datax", ids, save(t, "7_5_job.json", text))
	shop.Expect(countLoaded, "9")
}

func TestDataXWebFindsItsCounts(t *testing.T) {
	shop, target := newShop(t), dbrig.NewPostgres(t).Exec("CREATE TABLE loaded (id int, name text)")
	text := jobOf(side("mysqlreader", jdbcURL(shop), "orders", `, "where": "id BETWEEN ${startId} AND ${endId}"`), side("rdbmswriter", jdbcURL(target), "loaded", ""))
	u := dbrig.NewUser(t, nil)
	u.Env = []string{"WEFT_CLEAN_RUNS=1ns"}
	for _, name := range []string{"jobTmp-a.conf", "jobTmp-b.conf"} {
		got := u.Start("datax", `-p"-DstartId=2" "-DendId=3"`, save(t, name, text)).Wait(t)
		if got.Code != 0 || got.Stderr != "" || !regexp.MustCompile(`\n读出记录总数 +: +2\n读写失败总数 +: +0\n$`).MatchString(got.Stdout) {
			t.Fatalf("want only standard output, with the counts at its end: %+v", got)
		}
	}
	target.Expect(countLoaded, "4")
	if left := dbrig.Must(filepath.Glob(filepath.Join(u.Home, ".weft", "runs", "datax-task*")))(t); len(left) != 1 {
		t.Errorf("want only the folder of the last run: %q", left)
	}
}

func TestEachCallBeginsAtItsStartLocation(t *testing.T) {
	shop := newShop(t)
	file := save(t, "orders.json", jobOf(side("mysqlreader", jdbcURL(shop), "orders", `, "increColumn": "id", "startLocation": "${last}"`),
		side("mysqlwriter", jdbcURL(shop), "loaded", `, "preSql": ["DELETE FROM loaded"]`)))
	u := dbrig.NewUser(t, nil)
	for i, call := range []struct{ last, want string }{{"1", "2"}, {"2", "1"}, {"1", "2"}, {"0", "3"}} {
		u.Says(0, "SUCCEEDED", "flinkx", "-job", file, "-jobid", []string{"monday", "tuesday"}[i/2], "-p", "last="+call.last)
		shop.Expect(countLoaded, call.want)
	}
}

// newWindow returns a job that leaves its rows in an unfinished run, until the table late exists.
func newWindow(shop *dbrig.Database, ofReader, ofWriter string) string {
	return save(shop.T, "window.json", jobOf(side("mysqlreader", jdbcURL(shop), "orders", ofReader),
		side("mysqlwriter", jdbcURL(shop), "loaded", `, "postSql": ["DELETE FROM late"]`+ofWriter)))
}

func TestNewCallDoublesNoRowOfAFailedOne(t *testing.T) {
	for _, reader := range []string{`, "where": "id >= abs(1) AND id <= abs(${end})"`, `, "where": "id BETWEEN abs(1) AND abs(${end})"`,
		`, "where": "id < 3", "increColumn": "id", "startLocation": "0"`} {
		shop := newShop(t)
		file := newWindow(shop, reader, "")
		dbrig.NewUser(t, nil).Says(1, "do not repeat its call", "flinkx", "-job", file, "-p", "end=2")
		shop.Exec("CREATE TABLE late (id int)")
		dbrig.NewUser(t, nil).Says(1, "would be there twice", "flinkx", "-job", file, "-p", "end=3")
		shop.Expect(countLoaded, "2")
	}
}

func TestTaskThatDeletesItsRowsStartsAgain(t *testing.T) {
	for _, preSQL := range []string{"TRUNCATE TABLE loaded", "DELETE FROM loaded WHERE id > 0"} {
		shop, u := newShop(t), dbrig.NewUser(t, nil)
		file := newWindow(shop, `, "where": "id <= ${end}"`, `, "preSql": ["`+preSQL+`"]`)
		call := func(code int, night, end string) {
			t.Helper()
			u.Says(code, "", "datax", "-p", "-Dsystem.task.definition.code=9 -Dsystem.workflow.instance.id="+night+" -Dend="+end, file)
			shop.Expect(countLoaded, end)
		}
		call(1, "1", "1")
		call(1, "1", "2")
		shop.Exec("CREATE TABLE late (id int)")
		call(0, "2", "3")
		call(0, "1", "2")
	}
}

func TestEpochNeedsTheZoneOfFlinkX(t *testing.T) {
	shop := newShop(t).Exec("CREATE TABLE late (id int)", "ALTER TABLE orders ADD at datetime DEFAULT '2026-01-01 01:00:00'")
	file := newWindow(shop, `, "increColumn": "at", "startLocation": "1767225600000"`, "")
	u := dbrig.NewUser(t, nil)
	u.Env = []string{"TZ=UTC"}
	u.Says(2, "WEFT_JOB_TIMEZONE=UTC", "flinkx", "-job", file)
	u.Env = append(u.Env, "WEFT_JOB_TIMEZONE=UTC")
	u.Says(0, "3 written", "flinkx", "-job", file)
}
