package web

import (
	"database/sql"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

// dayTables is a database with the table orders, which has one row for each of the last 5 days.
type dayTables struct {
	*testing.T
	file string
	// planned is the latest time of at, which is half a day away.
	planned time.Time
	at      string
}

func newDayTables(t *testing.T) *dayTables {
	d := &dayTables{T: t, file: t.TempDir() + "/shop.db", planned: time.Now().UTC().Add(-12 * time.Hour)}
	d.at = d.planned.Format("4 15 * * *")
	d.exec("CREATE TABLE orders (dt text); CREATE TABLE stage (dt text); CREATE TABLE mart (dt text)")
	for back := range 5 {
		d.exec("INSERT INTO orders VALUES ('" + d.day(back, "20060102") + "')")
	}
	return d
}

func (d *dayTables) day(back int, layout string) string {
	return d.planned.AddDate(0, 0, -back).Format(layout)
}

func (d *dayTables) exec(statements string) {
	d.Helper()
	db, err := sql.Open("sqlite", d.file)
	failOn(d.T, err)
	defer db.Close()
	_, err = db.Exec(statements)
	failOn(d.T, err)
}

func (d *dayTables) wantRows(table string, want int) {
	d.Helper()
	if got := countRows(d.T, d.file, "SELECT count(*) FROM "+table); got != want {
		d.Errorf("%s has %d rows, want %d", table, got, want)
	}
}

// job copies the rows of ${dt}. schedule and writer have further keys of these objects.
func (d *dayTables) job(schedule, from, to, writer string) string {
	return fmt.Sprintf(`{"weft": 1, "schedule": {"params": {"dt": "${today}"}%s}, "job": {"content": [{
		"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s", "table": %q, "where": "dt = '${dt}'"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%[2]s", "table": %[4]q%[5]s}}}]}}`, schedule, d.file, from, to, writer)
}

func (d *dayTables) daily() string { return fmt.Sprintf(`, "at": %q, "zone": "UTC"`, d.at) }

func TestScheduleFollowsItsJobFile(t *testing.T) {
	people, d := newTestTeam(t), newDayTables(t)
	u, api := people.editor, apiUserOf(t, people.editor)
	path := u.writeJob("a.json", d.job("", "orders", "stage", ""))
	api.call("PUT /schedules/a.json", `{"at": "0 1 1 1 *", "zone": "UTC"}`, 200, `"in_file":false`)

	u.writeJob("a.json", d.job(d.daily(), "orders", "stage", ""))
	u.await("/job/schedule?file=a.json", d.at, "schedule-in-file", "remove-schedule")
	// The server stores a schedule before it tells the scheduler, which the page of the job asks. The API waits for both steps.
	api.call("GET /schedules/a.json", "", 200, d.at, `"in_file":true`)
	u.get("/job?file=a.json").want(200, "run-now", "start-back-fill", "set-schedule")
	api.call("PUT /schedules/a.json", `{"at": "@daily", "zone": "UTC"}`, 400, "has its own schedule")
	api.call("POST /schedules/a.json/remove", "", 400, "has its own schedule")
	if _, err := schedules.Begin(t.Context(), u.client, path); err == nil {
		t.Error("an earlier entry of cron still starts the job")
	}

	for text, fault := range map[string]string{"": "mistake of syntax", "<<<<<<< HEAD\n{": "mistake of syntax", "{}": "has no",
		d.job(`, "att": "@daily"`, "orders", "stage", ""):        "unknown option",
		d.job(`, "after": ["a.json"]`, "orders", "stage", ""):    "circle",
		d.job(`, "after": ["gone.json"]`, "orders", "stage", ""): "missing or has no schedule"} {
		u.writeJob("a.json", text)
		api.call("GET /schedules/a.json", "", 200, d.at, fault, "keeps its earlier schedule")
		u.get("/job?file=a.json").want(200, "schedule-fault")
		u.await("/", "Some schedules cannot run", fault)
	}
	failOn(t, os.Remove(path))
	api.call("GET /schedules/a.json", "", 200, d.at)

	hourly := time.Now().UTC().Add(30 * time.Minute).Format("4 * * * *") // no planned time comes during the test
	u.writeJob("a.json", d.job(`, "at": "`+hourly+`", "zone": "UTC"`, "orders", "stage", ""))
	api.call("POST /schedules/a.json/run", "", 200)
	u.awaitRuns("a.json", scheduler.Failed)
	api.call("GET /schedules/a.json", "", 200, "would be doubled")

	u.writeJob("a.json", d.job("", "orders", "stage", ""))
	api.call("GET /schedules/a.json", "", 404)
	u.get("/job/schedule?file=a.json").want(200, "no schedule on this server").lacks("cron")
	u.get("/audit?q=job+file").want(200, "schedule --install", "schedule --remove")
}

func TestRepairOfAParentLetsItsChildRun(t *testing.T) {
	people, d := newTestTeam(t), newDayTables(t)
	u, api := people.editor, apiUserOf(t, people.operator)
	u.writeJob("订单.json", d.job(d.daily()+`, "paused": true`, "later", "stage", ""))
	u.writeJob("mart.json", d.job(`, "after": ["订单.json"]`, "stage", "mart", ""))
	api.call("POST /schedules/订单.json/run", "", 200, `"run_id":"dingdan.json-`, `"paused_by":"(job file)"`)
	u.awaitRuns("订单.json", scheduler.Failed)
	api.call("POST /schedules/mart.json/run", "", 200, d.at)
	people.viewer.await("/job?file=mart.json", "Waits for", "That run has failed")
	wantJSON(t, api.call("GET /schedules?q=mart", "", 200), "schedules.0.waits_for.#.reason", `["failed"]`)

	d.exec("CREATE TABLE later AS SELECT * FROM orders")
	api.call("POST /schedules/订单.json/run", "", 200)
	u.awaitRuns("mart.json", scheduler.Succeeded)
	d.wantRows("mart", 1)
}

func isAboutSchedules(pattern string) bool { return strings.Contains(pattern, apiRoot+"/schedules") }

func TestScheduleAndBackFillByTheAPI(t *testing.T) {
	people, d := newTestTeam(t), newDayTables(t)
	u, editor, operator := people.editor, apiUserOf(t, people.editor), apiUserOf(t, people.operator)
	operator.succeeded = editor.succeeded
	text := d.job("", "orders", "stage", `, "preSql": ["DELETE FROM stage WHERE dt = '${dt}'"]`)
	u.writeJob("a.json", strings.Replace(text, `"params": {"dt": "${today}"}`, "", 1))
	editor.call("PUT /schedules/a.json", `{"at": "noon", "zone": "UTC"}`, 400, "five fields")
	editor.call("PUT /schedules/a.json", `{"at": "`+d.at+`", "zone": "UTC", "params": {"dt": "${today}"}}`, 200, "${today}")
	operator.answer("GET /schedules", "").want(200, "a.json").lacks("${today}")
	operator.call("GET /jobs", "", 200, `"needs_params":false`)
	u.await("/jobs", "a.json").lacks("Needs variables")

	d.exec("INSERT INTO stage SELECT * FROM orders WHERE dt = '" + d.day(2, "20060102") + "'")
	days := fmt.Sprintf(`{"first": %q, "last": %q`, d.day(2, time.DateOnly), d.day(1, time.DateOnly))
	operator.call("POST /schedules/a.json/back-fill", days+`, "replace": true}`, 403)
	operator.call("POST /schedules/a.json/back-fill", `{"first": "today", "last": "today"}`, 400)
	operator.call("POST /schedules/a.json/pause", "", 200, `"paused_by":"token:operator"`)
	operator.call("POST /schedules/a.json/back-fill", days+"}", 409, "only an editor", d.day(2, time.DateOnly), "skip_filled")
	days += `, "skip_filled": true}`
	operator.call("POST /schedules/a.json/back-fill", days, 200, `"added":1`)
	wantJSON(t, operator.call("POST /schedules/a.json/cancel", "", 200), "runs.#.state", `["skipped"]`)
	operator.call("POST /schedules/a.json/continue", "", 200, `"next"`)
	operator.call("POST /schedules/a.json/back-fill", days, 200, `"added":1`)
	u.awaitRuns("a.json", scheduler.Succeeded)
	d.wantRows("stage", 2)

	d.exec("INSERT INTO stage SELECT * FROM orders WHERE dt = '" + d.day(0, "20060102") + "'")
	operator.call("POST /schedules/a.json/run", "", 200)
	u.awaitRuns("a.json", scheduler.Succeeded, scheduler.Succeeded)
	d.wantRows("stage", 3)
	wantJSON(t, operator.call("GET /schedules/a.json", "", 200), "runs.#.state", `["succeeded","succeeded"]`)
	u.get("/audit?q=back-fill").want(200, "first="+d.day(2, time.DateOnly))
	editor.call("POST /schedules/a.json/remove", "", 200, `"removed":true`)
	operator.call("POST /schedules/a.json/pause", "", 404)

	isOther := func(pattern string) bool { return !isAboutSchedules(pattern) }
	if diff := cmp.Diff(slices.DeleteFunc(editor.described(), isOther), slices.DeleteFunc(slices.Sorted(maps.Keys(editor.succeeded)), isOther)); diff != "" {
		t.Errorf("-described +tested:\n%s", diff)
	}
}

func TestJobThatDeletesAnotherDayStillNeedsAnEmptyTarget(t *testing.T) {
	u, d := newTestTeam(t).operator, newDayTables(t)
	d.exec("INSERT INTO stage SELECT * FROM orders")
	for i, condition := range []string{"dt = '${today:-30d}'", "dt < '${dt}'", "dt IS NULL"} {
		file := fmt.Sprint(i, ".json")
		u.writeJob(file, d.job(d.daily(), "orders", "stage", `, "preSql": ["DELETE FROM stage WHERE `+condition+`"]`))
		u.postJSON("/schedules/"+file+"/run", "{}").want(200)
		u.awaitRuns(file, scheduler.Skipped)
	}
	d.wantRows("stage", 5)
}

func TestSecondRunNowOfAnActiveJobIsRefused(t *testing.T) {
	u := newTestTeam(t).operator
	u.writeJob("slow.json", fmt.Sprintf(`{"weft": 1, "job": {"setting": {"speed": {"record": 1}}, "content": [{"writer": {"name": "null"},
		"reader": {"name": "csv", "parameter": {"path": [%q], "infer": true}}}]}}`, u.writeJob("in.csv", "a,b\n"+strings.Repeat("1,2\n", 9999))))
	u.post("/runs", u.formOf("slow.json")).want(303)
	runs := u.team.dispatcher.Job("slow.json").Runs
	defer func() { u.postJSON("/runs/"+runs[0].ID+"/kill", "{}").want(200) }()
	u.post("/runs", u.formOf("slow.json")).want(409, "running already")
}
