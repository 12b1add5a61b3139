package web

import (
	"database/sql"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

// testShop is a source and a target in SQLite.
type testShop struct {
	u        *testUI
	dir      string
	from, to *sql.DB
	// planned is the latest planned time of the jobs of schedule.
	planned time.Time
}

func (u *testUI) newShop() *testShop {
	s := &testShop{u: u, dir: u.t.TempDir(), planned: time.Now().UTC().Add(-time.Hour)}
	for name, db := range map[string]**sql.DB{"from": &s.from, "to": &s.to} {
		var err error
		*db, err = sql.Open("sqlite", s.dir+"/"+name+".db?_pragma=busy_timeout(60000)")
		failOn(u.t, err)
		u.t.Cleanup(func() { (*db).Close() })
	}
	s.exec(s.from, "CREATE TABLE orders (id INT, day INT, note TEXT)")
	for i := range 4 {
		s.exec(s.from, fmt.Sprintf("INSERT INTO orders VALUES (%d, %s, 'PLANTED')", i, s.planned.AddDate(0, 0, -i).Format("20060102")))
	}
	return s
}

func (s *testShop) exec(db *sql.DB, statement string) {
	s.u.t.Helper()
	_, err := db.Exec(statement)
	failOn(s.u.t, err)
}

// job writes a job. head has its first keys, and reader and writer have parameters.
func (s *testShop) job(file, head, reader, writer string) string {
	failOn(s.u.t, s.u.jobs.MkdirAll(filepath.Dir(file), 0o700))
	return s.u.writeJob(file, fmt.Sprintf(`{"weft": 1, %s "job": {"content": [{
		"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%[2]s/from.db", %[3]s}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%[2]s/to.db", %[4]s}}}]}}`, head, s.dir, reader, writer))
}

const ordersOfToday = `"table": "orders", "where": "day = ${today}"`

// schedule gives a job a daily schedule that has had some planned times.
func (s *testShop) schedule(file string, times int) {
	since := s.planned.AddDate(0, 0, 1-times).Add(-time.Hour)
	_, err := s.u.team.accounts.Folder.SetSchedule(file, &scheduler.Schedule{At: s.planned.Format("4 15 * * *"), Zone: "UTC", Since: since})
	failOn(s.u.t, err)
}

func (s *testShop) wantRows(table string, want int) {
	s.u.t.Helper()
	var rows int
	failOn(s.u.t, s.to.QueryRow("SELECT count(*) FROM "+table).Scan(&rows))
	if rows != want {
		s.u.t.Errorf("%s has %d rows, want %d", table, rows, want)
	}
}

func TestOperatorReadsCausesThatHaveOnlyNames(t *testing.T) {
	t.Parallel()
	people := newTestTeam(t)
	editor, s := people.editor, people.editor.newShop()
	s.exec(s.to, "CREATE TABLE t19 (id INT, day INT); CREATE TABLE numbers (id INT, day INT, note INT CHECK (note < 0))")
	editor.runFile(s.job("a.json", "", `"table": "orders"`, `"table": "t19"`), "a")
	editor.runFile(s.job("b.json", "", `"table": "orders", "column": ["id", "price"]`, `"table": "t19"`), "b")
	editor.runFile(s.job("c.json", "", `"table": "ordres"`, `"table": "t19"`), "c")
	editor.runFile(s.job("d.json", "", `"table": "orders"`, `"table": "t20"`), "d")
	editor.runFile(s.job("e.json", "", `"table": "orders"`, `"table": "numbers"`), "e")
	editor.runFile(editor.writeJob("f.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{
		"reader": {"name": "csv", "parameter": {"path": [%q], "infer": true, "header": true}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s/to.db", "table": "t19"}}}]}}`,
		editor.writeJob("no-header.csv", "PLANTED,id\nx,1\n"), s.dir)), "f")
	people.operator.await("/", "t19: The target has no column note", "orders: The source has no column price", "The source has no table ordres",
		"The target has no table t20", "more dirty rows than the job allows", "does not exist (at the target)").lacks("PLANTED")
	people.operator.get("/runs/a").want(200, "t19: The target has no column note")
	people.operator.get("/runs/f").want(200).lacks("PLANTED")
	editor.get("/runs/f").want(200, "PLANTED")
}

func TestFollowerCountsAsFailedWhileItsRoundsFail(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	s.exec(s.from, "CREATE TABLE items (id INTEGER PRIMARY KEY); INSERT INTO items VALUES (1)")
	text, err := os.ReadFile(s.job("follow.json", "", `"table": "items"`, `"table": "items", "mode": "sync", "create": "missing"`))
	failOn(t, err)
	u.writeJob("follow.json", strings.Replace(string(text), `"content"`, `"setting": {"every": "1s"}, "content"`, 1))
	u.postJSON("/runs", `{"file": "follow.json", "run_id": "follow"}`).want(200)
	defer u.postJSON("/runs/follow/kill", "{}")
	u.await("/?state=running", "file=follow.json", "night-lag")
	u.post("/job/rename", u.formOf("follow.json", "to", "other")).want(409, "active run")
	u.post("/job/delete", u.formOf("follow.json")).want(409, "active run")
	s.exec(s.from, "ALTER TABLE items RENAME TO other")
	u.await("/?state=failed", "Rounds fail", "The source has no table items")
	s.exec(s.from, "ALTER TABLE other RENAME TO items")
	u.await("/?state=running", "file=follow.json")
}

func TestRowsAgainstTheUsualNumber(t *testing.T) {
	for _, c := range []struct {
		rows      []int64
		usual     int64
		isUnusual bool
	}{
		{[]int64{900, 1000, 0}, -1, false},
		{[]int64{900, 1000, 1100, 950}, 1000, false},
		{[]int64{900, 1000, 1100, 400}, 1000, true},
		{[]int64{900, 1000, 1100, 2300}, 1000, true},
		{[]int64{900, 200, 1000, 1100, 150}, 1000, false},
		{[]int64{3, 4, 5, 1}, 4, false},
		{[]int64{3, 4, 5, 0}, 4, true},
		{[]int64{0, 0, 0, 20}, 0, false},
	} {
		var tallies []scheduler.Tally
		for _, rows := range c.rows {
			tallies = append(tallies, scheduler.Tally{Rows: rows})
		}
		if got := rowCountOf(tallies); got.Usual != c.usual || got.IsUnusual != c.isUnusual {
			t.Errorf("%v: %+v", c.rows, got)
		}
	}
}

func TestOneActionRepairsManyJobs(t *testing.T) {
	t.Parallel()
	people := newTestTeam(t)
	operator, s := people.operator, people.editor.newShop()
	for _, name := range []string{"a", "b"} {
		s.job("shop/"+name+".json", "", ordersOfToday, `"table": "`+name+`"`)
		s.schedule("shop/"+name+".json", 2)
	}
	s.job("whole.json", "", `"table": "orders"`, `"table": "whole"`)
	s.schedule("whole.json", 1)
	s.job("by-hand.json", "", `"table": "orders"`, `"table": "a"`)
	operator.awaitRuns("shop/a.json", scheduler.Failed, scheduler.Failed)
	operator.awaitRuns("shop/b.json", scheduler.Failed, scheduler.Failed)
	operator.awaitRuns("whole.json", scheduler.Failed)
	operator.await("/?group=folder", "2 jobs", "2 failed", "by-hand.json", "every day at "+s.planned.Format("15:04"), "Times are in UTC")
	operator.get("/?folder=shop/").want(200, "file=shop%2fa.json").lacks("whole.json")
	people.viewer.get("/").want(200).lacks(`name="job"`, "many-bar")
	s.exec(s.to, "CREATE TABLE a (id INT, day INT, note TEXT); CREATE TABLE b AS SELECT * FROM a; CREATE TABLE whole AS SELECT * FROM a")

	operator.post("/jobs/pause", url.Values{}).want(400)
	operator.post("/jobs/pause", url.Values{"job": {"shop/b.json", "by-hand.json", "../x.json"}}).
		want(200, "Done for 1 of 3", "It is paused", "It has no schedule", "is missing")
	operator.post("/jobs/run-again", operator.chooseAll("/?state=failed")).
		want(200, "Done for 3 of 3", "2 runs start when", "2 runs start after the pause", "1 run starts when")
	operator.awaitRuns("shop/a.json", scheduler.Succeeded, scheduler.Succeeded)
	operator.awaitRuns("whole.json", scheduler.Succeeded)
	s.wantRows("b", 0)
	operator.post("/jobs/continue", operator.chooseAll("/?folder=shop/")).want(200, "Done for 1 of 2", "It was not paused")
	operator.awaitRuns("shop/b.json", scheduler.Succeeded, scheduler.Succeeded)
	operator.post("/jobs/run-again", operator.chooseAll("/")).want(200, "Done for 0 of 4", "No planned run has failed", "could add the same rows")

	day := s.planned.AddDate(0, 0, -2).Format(time.DateOnly)
	operator.post("/jobs/back-fill", url.Values{"others": operator.chooseAll("/")["others"], "first": {day}, "last": {day}, "replace": {"1"}}).
		want(200, "Done for 0 of 4", "no date variable", "only an editor can load these days: "+day)
	operator.awaitRuns("shop/a.json", scheduler.Succeeded, scheduler.Succeeded)
	operator.awaitRuns("shop/b.json", scheduler.Succeeded, scheduler.Succeeded)
	s.wantRows("a", 2)
	s.wantRows("b", 2)
	s.wantRows("whole", 4)
	people.editor.get("/audit?q=operator+/jobs/pause").want(200, "shop/b.json")
}

func TestFirstPageShowsDirtyAndUnusualRows(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	for i, rows := range []int{500, 500, 500, 7} {
		u.runFile(u.csvJob("few", strings.Repeat("1\n", rows)), fmt.Sprint("few-", i))
	}
	u.runFile(u.csvJob("good", "1\n"), "good")
	text, err := os.ReadFile(u.csvJob("dirty", "1\nx\n"))
	failOn(t, err)
	u.runFile(u.writeJob("dirty.json", strings.Replace(string(text), `"content"`, `"setting": {"errorLimit": {"record": 5}}, "content"`, 1)), "dirty")
	u.await("/?state=doubtful", "few.json", "usually 500", "1 dirty").lacks("good.json")
}

func TestSearchFindsTheTablesOfJobs(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	s.exec(s.from, "CREATE TABLE invoices (id INT)")
	s.job("plain.json", "", `"table": "${name}"`, `"table": "ods_refunds"`)
	u.writeJob("query.json", `{"job": {"content": [{"writer": {"name": "streamwriter", "parameter": {}}, "reader": {"name": "mysqlreader",
		"parameter": {"connection": [{"querySql": ["select 1 from shop.payments p join users on p.note = 'from PLANTED'"]}]}}}]}}`)
	text, err := os.ReadFile(s.job("all.json", "", `"where": "id < 9"`, `"table": "{table}", "create": "missing"`))
	failOn(t, err)
	u.runFile(u.writeJob("all.json", strings.Replace(string(text), `"reader"`, `"tables": [{"match": "*"}], "reader"`, 1)), "all")
	for _, page := range []string{"/", "/jobs"} {
		u.await(page+"?q=REFUNDS", "file=plain.json").lacks("file=all.json")
		u.await(page+"?q=payments+users", "file=query.json")
		u.await(page+"?q=invoices", "file=all.json").lacks("file=plain.json")
		u.get(page+"?q=planted").want(200, "Nothing matches")
	}
}

func TestPagesHaveTheZoneOfTheSchedules(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	for name, zone := range map[string]string{"a": "Asia/Shanghai", "b": "Asia/Shanghai", "c": "UTC"} {
		u.csvJob(name, "1\n")
		u.post("/job/schedule/install", u.formOf(name+".json", "at", "30 2 29 2 *", "zone", zone)).want(303)
	}
	u.await("/", "Times are in Asia/Shanghai (UTC", "next 02-29 02:30", "(UTC) ·", "next 02-29 10:30")
	u.runFile(filepath.Join(u.jobs.Name(), "a.json"), "by-hand")
	u.await("/runs", `title="UTC+08:00"`)
}

func TestJobWithAStartedRunDoesNotSayThatItHasNone(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	u.csvJob("a", "1\n")
	u.await("/job?file=a.json", "No runs yet")
	failOn(t, u.team.dispatcher.Change(func(m *scheduler.Machine, now time.Time) error {
		m.Watch(now, "a.json", nil, scheduler.Run{ID: "not-listed-yet", Kind: scheduler.Manual})
		return nil
	}))
	u.get("/job?file=a.json").want(200, "not-listed-yet").lacks("No runs yet")
}

func TestDataXJobGetsAReceiver(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	path := u.writeJob("a.json", `{"job": {"content": [{"writer": {"name": "streamwriter", "parameter": {}},
		"reader": {"name": "streamreader", "parameter": {"sliceRecordCount": 1, "column": [{"type": "string", "value": "${dt}"}]}}}]}}`)
	_, err := schedules.Install(t.Context(), u.client, path, schedules.Options{Scheduler: schedules.Server, At: "0 2 29 2 *", Zone: "UTC",
		Params: map[string]string{"dt": "${yesterday}"}})
	failOn(t, err)
	u.await("/job?file=a.json", "Nobody is told", `id="add-receiver"`)
	u.post("/job/notices", u.formOf("a.json", "name", "on-call", "format", "webhook", "url", "http://127.0.0.1:1/hook", "on", "failure")).want(303)
	u.get("/job?file=a.json").want(200, "on-call").lacks("Nobody is told")
	u.post("/job/notices/test", u.formOf("a.json")).want(200, "connection refused")
}

func TestCopyOfAJobGetsItsOwnName(t *testing.T) {
	u := newTestUI(t)
	u.writeJob("a.json", `{"weft": 1, "name": "orders", "job": {"content": [{"reader": {}, "writer": {}}]}}`)
	u.writeJob("a.yaml", "weft: 1\nname: orders # old\njob:\n  content:\n    - reader: {}\n      writer: {}\n")
	for from, to := range map[string]string{"a.json": "b.json", "a.yaml": "b.yaml"} {
		u.openWizard("?file="+from).send("action", "save", "file", to)
		if text, err := u.jobs.ReadFile(to); writtenName(string(text)) != "b" {
			t.Errorf("%s has %s: %v", to, text, err)
		}
	}
	w := u.openWizard("?file=a.json")
	w.send("action", "save", "file", "c.json", "text", strings.Replace(w.Text, "orders", "chosen", 1))
	if text, err := u.jobs.ReadFile("c.json"); writtenName(string(text)) != "chosen" {
		t.Errorf("c.json has %s: %v", text, err)
	}
}

func TestRemovalOfAConnectionNamesItsJobs(t *testing.T) {
	u := newTestUI(t)
	home := filepath.Dir(u.jobs.Name())
	failOn(t, os.MkdirAll(home+"/.weft", 0o700))
	failOn(t, os.WriteFile(home+"/.weft/site.json", []byte(`{"connections": {"shop": {"url": "sqlite:/a.db"}, "spare": {"url": "sqlite:/b.db"}}}`), 0o600))
	u.writeJob("a.json", `{"weft": 1, "job": {"content": [{"reader": {"connection": "shop"}, "writer": {"connection": "shop"}}]}}`)
	u.await("/connections", "1 job uses it, and will fail: a.json", "Remove spare and its stored password? No job")
}

func TestLargeFolderDoesNotHideTheOthers(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	for i := range 60 {
		s.job(fmt.Sprintf("a/%02d.json", i), "", `"table": "orders"`, `"table": "t"`)
	}
	s.job("b/last.json", "", `"table": "orders"`, `"table": "t"`)
	s.job("top.json", "", `"table": "orders"`, `"table": "t"`)
	u.await("/?group=folder", "55 more jobs", "last.json", "top.json", "&#34;a/59.json&#34;").lacks("file=a%2f05.json")
	u.get("/?group=folder&folder=a/").want(200, "file=a%2f49.json", "1–50 of 60").lacks("last.json", "more jobs")
	u.get("/?folder=.").want(200, "top.json").lacks("last.json")
}
