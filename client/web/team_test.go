package web

import (
	"context"
	"database/sql"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/accounts"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/test/cluster"
)

const teamPassword = "the password of the team"

// testTeam is one server with a user of each role. Each user is named after the role.
type testTeam struct {
	viewer, operator, editor *testUI
}

func failOn(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newTestTeam(t *testing.T, changes ...func(*Options)) testTeam {
	home := t.TempDir()
	o := Options{Jobs: t.TempDir(), Team: &TeamOptions{URL: "https://127.0.0.1"},
		Client: operation.Options{Environ: []string{"HOME=" + home}, StateDir: filepath.Join(home, ".weft"), Program: os.Args[0]}}
	for _, change := range changes {
		change(&o)
	}
	if _, err := New(o); err == nil || !strings.Contains(err.Error(), "has no account") {
		t.Fatalf("a server without an account: %v", err)
	}
	file := accounts.File{Folder: team.Folder{Jobs: o.Jobs}}
	for _, role := range []accounts.Role{viewers, operators, editors} {
		failOn(t, file.Add(string(role), role, teamPassword))
	}
	s, err := New(o)
	failOn(t, err)
	var scheduling sync.WaitGroup
	scheduling.Go(func() { s.RunSchedules(t.Context()) })
	t.Cleanup(func() {
		scheduling.Wait()
		s.Close()
	})
	logIn := func(role accounts.Role) *testUI {
		u := &testUI{Server: s, t: t, cookie: &http.Cookie{Name: "none"}}
		u.cookie = u.post(loginPath, url.Values{"name": {string(role)}, "password": {teamPassword}}).want(303).Cookies()[0]
		u.token, err = file.AddToken(string(role), role)
		failOn(t, err)
		return u
	}
	return testTeam{logIn(viewers), logIn(operators), logIn(editors)}
}

// formOf returns the fields with which a page names a job file, and some more.
func (u *testUI) formOf(file string, more ...string) url.Values {
	form := url.Values{"file": {file}, "seen": {u.listFile(file, listedFile{}).Digest}}
	for pair := range slices.Chunk(more, 2) {
		form.Add(pair[0], pair[1])
	}
	return form
}

func (u *testUI) postJSON(path, body string) testAnswer {
	return u.serve(u.newRequest("POST", apiRoot+path, strings.NewReader(body)))
}

// awaitRuns waits until the scheduler has these states for the runs of a job.
func (u *testUI) awaitRuns(file string, want ...scheduler.State) {
	u.t.Helper()
	failOn(u.t, cluster.Await(u.t.Context(), 2*time.Minute, "the runs of "+file, func(context.Context) error {
		var got []scheduler.State
		var causes []string
		for _, r := range u.team.dispatcher.Job(file).Runs {
			got = append(got, r.State)
			causes = append(causes, r.Cause)
		}
		if !slices.Equal(got, want) {
			return fmt.Errorf("they are %s: %q", got, causes)
		}
		return nil
	}))
}

// The lists are written out, so that a route which opens to a lower role needs a change here.
var (
	routesOfViewers = []string{"GET /{$}", "GET /static/{file}", "POST /preferences", "POST /logout",
		"GET /password", "POST /password", "GET /metrics", "GET /jobs", "GET /job", "GET /job/schedule",
		"GET /runs", "GET /runs/{id}", "GET /api/v1/openapi.json", "GET /api/v1/plugins", "GET /api/v1/plugins/{name}", "GET /api/v1/jobs",
		"GET /api/v1/runs", "GET /api/v1/runs/{id}", "GET /api/v1/runs/{id}/tables", "GET /api/v1/runs/{id}/history",
		"GET /api/v1/schedules", "GET /api/v1/schedules/{file}"}
	routesOfOperators = []string{"POST /runs", "POST /runs/{id}/kill", "POST /runs/{id}/resume", "POST /job/pause", "POST /job/continue",
		"POST /jobs/pause", "POST /jobs/continue", "POST /jobs/run-again", "POST /jobs/back-fill",
		"POST /job/cancel", "POST /job/back-fill", "POST /api/v1/runs", "POST /api/v1/runs/{id}/kill", "POST /api/v1/runs/{id}/resume",
		"POST /api/v1/schedules/{file}/pause", "POST /api/v1/schedules/{file}/continue", "POST /api/v1/schedules/{file}/cancel",
		"POST /api/v1/schedules/{file}/run", "POST /api/v1/schedules/{file}/back-fill"}
)

func TestEachRouteWithEachRole(t *testing.T) {
	people := newTestTeam(t)
	stranger := &testUI{Server: people.editor.Server, t: t, token: people.editor.cookie.Value,
		cookie: &http.Cookie{Name: sessionCookie, Value: people.editor.token}}
	for _, r := range stranger.routes {
		stranger.serve(r.request(stranger, nil)).want(401)
		foreign := r.request(people.editor, nil)
		foreign.Header.Set("Origin", "https://127.0.0.1:8443")
		stranger.serve(foreign).want(403)
		if r.pattern == "POST /logout" {
			continue
		}
		isOpen := slices.Contains(routesOfViewers, r.pattern)
		for u, may := range map[*testUI]bool{people.viewer: isOpen, people.operator: isOpen || slices.Contains(routesOfOperators, r.pattern), people.editor: true} {
			if status := u.serve(r.request(u, nil)).StatusCode; (status != 403) != may || status == 401 {
				t.Errorf("%s has the status %d for a user of whom it is %t that the role is enough", r.pattern, status, may)
			}
		}
	}
	people.viewer.post("/logout", nil).want(303)
	people.viewer.get("/").want(401, `id="log-in"`)
	stranger.serve(httptest.NewRequest("GET", "https://other.example/login", nil)).want(421)
	stranger.post(loginPath, url.Values{"name": {teamPassword}, "password": {"x"}}).want(401)
	stranger.post(loginPath, url.Values{"name": {strings.Repeat("x", maxLoginBytes)}}).want(400)
	people.editor.get("/audit?q=log").want(200, "failed-login", "logout").lacks(teamPassword)
	if err := stranger.addRoutes([]urlRoute{{pattern: "GET /new"}}); err == nil {
		t.Error("a route without a role registers")
	}
	if _, err := New(stranger.options); err == nil {
		t.Error("two servers have one folder")
	}
}

func TestOperatorStartsOnlySavedJobsAsTheyAre(t *testing.T) {
	u := newTestTeam(t).operator
	u.csvJob("orders", "x\n")
	for _, field := range []string{"param", "permit", "rebuild", "run"} {
		u.post("/runs", u.formOf("orders.json", field, "x")).want(403)
	}
	for _, field := range []string{`"text": "{}"`, `"params": {"a": "b"}`, `"secrets": {"a": "b"}`, `"again": "x"`, `"prune": true`, `"logical_date": "2026-03-01"`} {
		u.postJSON("/runs", `{"file": "orders.json", `+field+`}`).want(403)
	}
	u.get("/job?file=.weft-team/accounts.json").want(400)
	u.postJSON("/runs", `{"file": "orders.json", "run_id": "mine"}`).want(200)
	u.awaitRuns("orders.json", scheduler.Failed)
	u.get("/runs/mine").want(200, "started by token:operator", `id="resume"`)
	u.post("/runs/mine/resume", url.Values{"step": {"from-scratch"}}).want(403)
	u.postJSON("/runs/mine/resume", `{"error_limit": 5}`).want(403)
	u.post("/runs/mine/resume", url.Values{"step": {"resume"}}).want(303)
	u.awaitRuns("orders.json", scheduler.Failed)
}

func TestViewerSeesNoValueAndNoPassword(t *testing.T) {
	const value, secret = "918273645546372", "PLANTEDPASSWORD"
	people := newTestTeam(t)
	editor := people.editor
	db := shared.MariaDB(t)
	schema := db.Schema(t)
	for _, statement := range []string{"CREATE TABLE %s.t (id bigint PRIMARY KEY)", "INSERT INTO %s.t VALUES ('" + value + "')",
		"CREATE TABLE %s.copy_t (id varchar(20))", // its trigger names the value without quotes
		"CREATE TRIGGER %[1]s.refuses BEFORE INSERT ON %[1]s.copy_t FOR EACH ROW BEGIN SET @why = NEW.id; SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = @why; END"} {
		_, err := db.Admin().ExecContext(t.Context(), fmt.Sprintf(statement, schema))
		failOn(t, err)
	}
	side := func(password, more string) string {
		return fmt.Sprintf(`{"name": "mysql", "parameter": {"url": "mysql://%s@%s/%s", "password": %q%s}}`, cluster.DatabaseUser, db.Addr(), schema, password, more)
	}
	const nowhere, right = `{"name": "null", "parameter": {}}`, cluster.DatabasePassword
	jobs := map[string]string{
		"position": `"reader": ` + side(right, `, "table": "t", "increColumn": "id"`) + `, "writer": ` + nowhere,
		"trigger":  `"reader": ` + side(right, `, "table": "t"`) + `, "writer": ` + side(right, `, "table": "copy_t"`),
		"tables":   `"reader": ` + side(right, "") + `, "writer": ` + side(right, `, "table": "copy_{table}"`) + `, "tables": [{"match": "t"}]`,
		"login":    `"reader": ` + side(secret, `, "table": "t", "where": "id = '`+value+`'"`) + `, "writer": ` + nowhere,
	}
	for name, content := range jobs {
		editor.runFile(editor.writeJob(name+".json", `{"weft": 1, "job": {"content": [{`+content+`}]}}`), name)
	}
	jobs["dirty"] = ""
	editor.runFile(editor.csvJob("dirty", value+"\n"), "dirty")
	for name := range jobs {
		editor.await("/runs", "/runs/"+name)
		editor.await("/jobs", name+".json")
		editor.get("/runs/"+name+"?values=1").want(200, value).lacks(secret)
		people.viewer.get("/runs/"+name).want(200, `id="run-state"`)
		for _, r := range editor.routes {
			method, path, _ := strings.Cut(strings.TrimSuffix(r.pattern, "{$}"), " ")
			path = regexp.MustCompile(`\{\w+\}`).ReplaceAllString(path, name)
			for _, query := range []string{"", "file=" + name + ".json", "values=1", "values=true", "part=tables", "part=head", "part=course"} {
				for _, u := range []*testUI{people.viewer, people.operator} {
					if method != "GET" {
						continue
					}
					request := u.newRequest(method, path+"?"+query, nil)
					if strings.HasPrefix(query, "part") {
						request.Header.Set("Weft-Fragment", "1")
					}
					if answer := u.serve(request).lacks(value, secret); answer.StatusCode >= 500 {
						t.Errorf("%s?%s: %s", path, query, answer.Text)
					}
				}
			}
		}
		people.operator.postJSON("/runs/"+name+"/kill", "{}").lacks(value, secret)
	}
	editor.get("/audit?q=view+editor").want(200, "trigger values=1").lacks(value, secret)
}

func TestJobGoesBackToAnEarlierVersion(t *testing.T) {
	u := newTestTeam(t).editor
	const first = `{"weft": 1, "job": {"content": [{"writer": {"name": "null", "parameter": {}},
"reader": {"name": "mysql", "parameter": {"url": "mysql://etl@127.0.0.1:1/shop", "password": "FIRSTSECRET",
"table": "<orders>"}}}]}}
`
	u.writeJob("a.json", first)
	second := strings.NewReplacer("FIRST", "SECOND", "<orders>", "people").Replace(first)
	body := fmt.Sprintf(`{"text": %q, "version": %q}`, second, u.seenDigest([]byte(first)))
	u.serve(u.newRequest("PUT", apiRoot+"/jobs/a.json", strings.NewReader(body))).want(200)
	u.get("/job/versions?file=a.json").want(200, "token:editor", "found on the disk", `class="fail">-&#34;table&#34;: &#34;&lt;orders&gt;`).lacks("SECRET")
	u.post("/job/versions/restore", u.formOf("a.json", "version", "1")).want(303)
	if text, err := u.jobs.ReadFile("a.json"); string(text) != first {
		t.Errorf("the file has %s: %v", text, err)
	}
	u.get("/job/versions?file=a.json").want(200, "Version 3")

	u.writeJob("a.json", "{ oops")
	u.get("/job/versions?file=a.json").want(200, u.seenDigest([]byte("{ oops")))
	u.post("/job/versions/restore", u.formOf("a.json", "version", "1")).want(303)
	if text, err := u.jobs.ReadFile("a.json"); string(text) != first {
		t.Errorf("the broken file has %s: %v", text, err)
	}
}

func TestOnlyAnEditorReplacesDays(t *testing.T) {
	people := newTestTeam(t)
	editor, operator, lake := people.editor, people.operator, t.TempDir()
	editor.writeJob("days.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{"reader": {"name": "csv", "parameter": {"path": [%q], "infer": true}},
		"transform": {"where": "a <> 'not on ${yesterday}'"},
		"writer": {"name": "txtfile", "parameter": {"path": "%s/dt=${yesterday}", "fileFormat": "csv",
		"writeMode": "truncate"}}}]}}`, editor.writeJob("in.csv", "a,b\nfirst,1\n"), lake))
	wantDay := func(day, want string) {
		t.Helper()
		names, _ := filepath.Glob(lake + "/dt=" + day + "/[^._]*")
		if len(names) != 1 {
			t.Fatalf("the day %s has the files %q", day, names)
		}
		if text, err := os.ReadFile(names[0]); !strings.Contains(string(text), want) {
			t.Errorf("the day %s has %q, want %s: %v", day, text, want, err)
		}
	}
	failOn(t, os.Mkdir(lake+"/dt=20200227", 0o755))
	failOn(t, os.WriteFile(lake+"/dt=20200227/old.csv", []byte("a,b\nforeign,0\n"), 0o644))
	editor.post("/job/schedule/install", editor.formOf("days.json", "at", "0 2 28,29 2 *", "zone", "Asia/Shanghai")).want(303)
	days := []string{"first", "2020-02-28", "last", "2020-02-29"}
	operator.post("/job/back-fill", operator.formOf("days.json", days...)).want(409, "only an editor can load these days: 2020-02-28.", "Leave out")
	operator.awaitRuns("days.json")
	operator.post("/job/back-fill", operator.formOf("days.json", append(days, "skip", "on")...)).want(303)
	operator.awaitRuns("days.json", scheduler.Succeeded)
	operator.get("/job?file=days.json").want(200).lacks("replace-days")
	wantDay("20200227", "foreign")
	wantDay("20200228", "first")

	editor.writeJob("in.csv", "a,b\nsecond,2\n")
	replace := editor.formOf("days.json", append(days, "replace", "1")...)
	operator.post("/job/back-fill", replace).want(403)
	editor.post("/job/back-fill", replace).want(303)
	editor.awaitRuns("days.json", scheduler.Succeeded, scheduler.Succeeded)
	wantDay("20200227", "second")
	wantDay("20200228", "second")
	people.viewer.get("/runs/days.json-at-20200229").want(200, "started by editor")

	editor.writeJob("in.csv", "renamed,b\nthird,3\n") // the condition has lost its column
	editor.post("/job/back-fill", replace).want(303)
	editor.awaitRuns("days.json", scheduler.Succeeded, scheduler.Succeeded)
	editor.get("/job?file=days.json").want(200, "The day keeps its rows").lacks("remove its rows")
	wantDay("20200228", "second")
}

func TestNoStartDoublesAScheduledDay(t *testing.T) {
	people := newTestTeam(t)
	editor, operator, inbox := people.editor, people.operator, t.TempDir()
	editor.writeJob("days.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{
		"reader": {"name": "csv", "parameter": {"path": ["%s/${today}.csv"], "infer": true}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s/to.db", "table": "days", "create": "missing"}}}]}}`, inbox, t.TempDir()))
	editor.post("/job/schedule/install", editor.formOf("days.json", "at", "0 8,20 * * *", "zone", "UTC")).want(400, "would be doubled")
	planned := time.Now().UTC().Add(-12 * time.Hour)
	failOn(t, os.WriteFile(filepath.Join(inbox, planned.Format("20060102")+".csv"), []byte("a,b\nfirst,1\n"), 0o644))
	editor.post("/job/schedule/install", editor.formOf("days.json", "at", planned.Format("4 15 * * *"), "zone", "UTC")).want(303)
	operator.post("/runs", operator.formOf("days.json")).want(303)
	operator.awaitRuns("days.json", scheduler.Succeeded)
	operator.post("/runs", operator.formOf("days.json")).want(409, "has succeeded")
	editor.post("/runs", editor.formOf("days.json", "param", "other=1")).want(409, "could double")
	editor.postJSON("/runs", `{"file": "days.json", "params": {"today": "`+planned.Format("20060102")+`"}}`).want(409, "could double")

	day := planned.Format(time.DateOnly)
	editor.post("/job/back-fill", editor.formOf("days.json", "first", day, "last", day, "replace", "1")).want(303)
	editor.awaitRuns("days.json", scheduler.Succeeded)
	editor.get("/job?file=days.json").want(200, "would be duplicated", "remove its rows")
}

func TestDayFromAShellIsNotAppendedAgain(t *testing.T) {
	people := newTestTeam(t)
	editor, dir := people.editor, t.TempDir()
	planned := time.Now().UTC().Add(-time.Hour)
	day := planned.Format(time.DateOnly)
	source, err := sql.Open("sqlite", dir+"/from.db")
	failOn(t, err)
	defer source.Close()
	_, err = source.Exec("CREATE TABLE a (day INT); INSERT INTO a VALUES (" + planned.Format("20060102") + "); CREATE TABLE b AS SELECT * FROM a")
	failOn(t, err)
	for file, content := range map[string]string{
		"one.json": `{"reader": {"name": "sqlite", "parameter": {"url": "sqlite:DIR/from.db", "table": "a", "where": "day = ${today}"}},
			"writer": {"name": "sqlite", "parameter": {"url": "sqlite:DIR/one.db", "table": "a", "create": "missing"}}}`,
		"many.json": `{"tables": [{"match": "*"}], "reader": {"name": "sqlite", "parameter": {"url": "sqlite:DIR/from.db", "where": "day = ${today}"}},
			"writer": {"name": "sqlite", "parameter": {"url": "sqlite:DIR/many.db", "table": "{table}", "create": "missing"}}}`,
	} {
		path := editor.writeJob(file, `{"weft": 1, "job": {"content": [`+strings.ReplaceAll(content, "DIR", dir)+`]}}`)
		editor.post("/job/schedule/install", editor.formOf(file, "at", "0 8,20 * * *", "zone", "UTC")).want(400, "would be doubled")
		editor.runFromShell(path, planned)

		_, err = editor.team.accounts.Folder.SetSchedule(file, &scheduler.Schedule{At: planned.Format("4 15 * * *"), Zone: "UTC", Since: planned.Add(-time.Hour)})
		failOn(t, err)
		editor.awaitRuns(file, scheduler.Failed)
		editor.get("/runs/"+file+"-at-"+planned.Format("20060102")).want(200, "has appended rows of this date already")
		people.operator.post("/job/back-fill", people.operator.formOf(file, "first", day, "last", day)).want(303)
		editor.awaitRuns(file, scheduler.Skipped)
		editor.post("/job/back-fill", editor.formOf(file, "first", day, "last", day, "replace", "1")).want(303)
		editor.awaitRuns(file, scheduler.Skipped)
		failOn(t, os.Remove(filepath.Join(dir, strings.Replace(file, ".json", ".db", 1))))
		editor.post("/job/back-fill", editor.formOf(file, "first", day, "last", day)).want(303)
		editor.awaitRuns(file, scheduler.Succeeded)
	}
}

func TestEditedJobDoesNotAppendItsDayAgain(t *testing.T) {
	editor, dir := newTestTeam(t).editor, t.TempDir()
	planned := time.Now().UTC().Add(-time.Hour)
	for _, region := range []string{"eu", "us"} {
		failOn(t, os.WriteFile(filepath.Join(dir, region+"-"+planned.Format("20060102")+".csv"), []byte("region,n\n"+region+",1\n"), 0o644))
	}
	for name, edit := range map[string]struct {
		from, to string
		want     scheduler.State
	}{
		"writer":   {`"create"`, `"batchSize": 500, "create"`, scheduler.Failed},
		"encoding": {`"infer"`, `"encoding": "UTF-8", "infer"`, scheduler.Failed},
		"file":     {"/eu-", "/us-", scheduler.Succeeded},
	} {
		file := name + ".json"
		text := strings.NewReplacer("DIR", dir, "NAME", name).Replace(`{"weft": 1, "job": {"content": [{
			"reader": {"name": "csv", "parameter": {"path": ["DIR/eu-${today}.csv"], "infer": true}},
			"writer": {"name": "sqlite", "parameter": {"url": "sqlite:DIR/NAME.db", "table": "a", "create": "missing"}}}]}}`)
		editor.runFromShell(editor.writeJob(file, text), planned)
		editor.writeJob(file, strings.Replace(text, edit.from, edit.to, 1))
		_, err := editor.team.accounts.Folder.SetSchedule(file, &scheduler.Schedule{At: planned.Format("4 15 * * *"), Zone: "UTC", Since: planned.Add(-time.Hour)})
		failOn(t, err)
		editor.awaitRuns(file, edit.want)
		if edit.want == scheduler.Failed {
			editor.get("/job?file="+file).want(200, "has appended rows of this date already")
		}
	}
}

// runFromShell runs a job file for a planned time, without the scheduler.
func (u *testUI) runFromShell(path string, planned time.Time) {
	u.t.Helper()
	j, err := jobload.Load(u.client, path, jobload.Options{Now: planned})
	failOn(u.t, err)
	run, err := start.Job(u.t.Context(), u.client, j, start.Options{})
	failOn(u.t, err)
	_, err = run.Wait(u.t.Context(), runhandle.WaitOptions{})
	failOn(u.t, err)
}

func TestResumeDoesNotDoubleADayFromAShell(t *testing.T) {
	people := newTestTeam(t)
	editor, dir := people.editor, t.TempDir()
	planned := time.Now().UTC().Add(-time.Hour)
	source, err := sql.Open("sqlite", dir+"/from.db")
	failOn(t, err)
	defer source.Close()
	_, err = source.Exec("CREATE TABLE a (day INT, n INT); INSERT INTO a VALUES (" + planned.Format("20060102") + ", 'no number')")
	failOn(t, err)
	path := editor.writeJob("a.json", strings.ReplaceAll(`{"weft": 1, "job": {"content": [{
		"reader": {"name": "sqlite", "parameter": {"url": "sqlite:DIR/from.db", "table": "a", "where": "day = ${today}"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:DIR/to.db", "table": "a", "create": "missing"}}}]}}`, "DIR", dir))
	_, err = editor.team.accounts.Folder.SetSchedule("a.json", &scheduler.Schedule{At: planned.Format("4 15 * * *"), Zone: "UTC", Since: planned.Add(-time.Hour)})
	failOn(t, err)
	editor.awaitRuns("a.json", scheduler.Failed)
	_, err = source.Exec("UPDATE a SET n = 1")
	failOn(t, err)
	editor.runFromShell(path, planned)
	people.operator.post("/runs/a.json-at-"+planned.Format("20060102")+"/resume", url.Values{"step": {"resume"}}).want(303)
	editor.await("/job?file=a.json", "would be there twice")
	if rows := countRows(t, dir+"/to.db", "SELECT count(*) FROM a"); rows != 1 {
		t.Errorf("the target has %d rows, want 1", rows)
	}
}

func TestBackFillKeepsNewerVersionsOfRows(t *testing.T) {
	editor, dir := newTestTeam(t).editor, t.TempDir()
	last := time.Now().UTC().Add(-time.Hour)
	first := last.AddDate(0, 0, -1)
	db, err := sql.Open("sqlite", dir+"/shop.db")
	failOn(t, err)
	defer db.Close()
	_, err = db.Exec("CREATE TABLE log (id INT, day INT, price INT); CREATE TABLE prices (id INT PRIMARY KEY, day INT, price INT); " +
		"INSERT INTO log VALUES (1, " + first.Format("20060102") + ", 10), (1, " + last.Format("20060102") + ", 99)")
	failOn(t, err)
	editor.writeJob("a.json", strings.ReplaceAll(`{"weft": 1, "job": {"content": [{
		"reader": {"name": "sqlite", "parameter": {"url": "sqlite:DIR/shop.db", "table": "log", "where": "day = ${today}"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:DIR/shop.db", "table": "prices", "writeMode": "update"}}}]}}`, "DIR", dir))
	_, err = editor.team.accounts.Folder.SetSchedule("a.json", &scheduler.Schedule{At: last.Format("4 15 * * *"), Zone: "UTC", Since: last.Add(-time.Hour)})
	failOn(t, err)
	backFill := func(day time.Time, want ...scheduler.State) {
		t.Helper()
		days := editor.formOf("a.json", "first", day.Format(time.DateOnly), "last", day.Format(time.DateOnly), "replace", "1")
		editor.post("/job/back-fill", days).want(303)
		editor.awaitRuns("a.json", want...)
		var price int
		failOn(t, db.QueryRow("SELECT price FROM prices").Scan(&price))
		if price != 99 {
			t.Errorf("the price is %d", price)
		}
	}
	editor.awaitRuns("a.json", scheduler.Succeeded)
	backFill(first, scheduler.Succeeded, scheduler.Failed)
	editor.get("/job?file=a.json").want(200, "has written newer values")

	refused, err := runhandle.Find(t.Context(), editor.client, "a.json-at-"+first.Format("20060102"), runhandle.FindOptions{})
	failOn(t, err)
	resumed, err := start.Resume(t.Context(), refused, start.ResumeOptions{AllowOlder: true})
	failOn(t, err)
	_, err = resumed.Wait(t.Context(), runhandle.WaitOptions{})
	failOn(t, err)
	backFill(last, scheduler.Failed, scheduler.Succeeded)
}

func TestScheduleWithoutItsFileFailsAndSendsANotice(t *testing.T) {
	notices := make(chan string, 10)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		text, _ := io.ReadAll(r.Body)
		notices <- string(text)
	}))
	defer receiver.Close()
	people := newTestTeam(t, withSite(t, `{"notices": {"team": {"format": "webhook", "url": "`+receiver.URL+`"}}}`))
	u := people.editor
	u.runFile(u.csvJob("a-good-one", "1\n"), "good")
	planned := time.Now().UTC().Add(-time.Hour)
	_, err := u.team.accounts.Folder.SetSchedule("gone.json", &scheduler.Schedule{At: planned.Format("4 15 * * *"), Zone: "UTC", Since: planned.Add(-time.Hour)})
	failOn(t, err)
	u.awaitRuns("gone.json", scheduler.Failed)
	if len(notices) != 1 {
		t.Errorf("the receiver has %d notices", len(notices))
	}
	page := people.viewer.await("/", "job-cell failed", "job-cell succeeded").Text
	if strings.Index(page, "gone.json") > strings.Index(page, "a-good-one") {
		t.Error("the failed job is not the first one")
	}
	u.get("/job?file=gone.json").want(200, "no such file")
	u.post("/job/schedule/remove", u.formOf("gone.json")).want(303)
	u.get("/").want(200).lacks("gone.json")
}

func TestFirstPageTellsJobsOfOneNameApart(t *testing.T) {
	u := newTestTeam(t).editor
	const text = `{"weft": 1, "name": "same", "job": {"content": [{"reader": {"name": "csv", "parameter": {"path": ["/missing.csv"], "infer": true}},
		"writer": {"name": "null", "parameter": {}}}]}}`
	u.writeJob("first.json", text)
	u.writeJob("second.json", text)
	u.await("/", ">first.json</a>", ">second.json</a>")
}

func TestInstalledFixedDateIsAppendedOnce(t *testing.T) {
	editor, dir := newTestTeam(t).editor, t.TempDir()
	failOn(t, os.WriteFile(dir+"/20200101.csv", []byte("a,b\nfirst,1\n"), 0o644))
	editor.writeJob("fixed.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{
		"reader": {"name": "csv", "parameter": {"path": ["%s/${dt}.csv"], "infer": true}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%[1]s/to.db", "table": "days", "create": "missing"}}}]}}`, dir))
	params := map[string]string{"dt": "20200101"}
	for _, want := range []bool{false, true} {
		o := jobload.Options{Params: params, Now: time.Now().AddDate(0, 0, 7)}
		path := filepath.Join(editor.jobs.Name(), "fixed.json")
		earlier, err := start.FindEarlierAppend(t.Context(), editor.client, path, o, "next", operation.Local)
		if err != nil || earlier != nil != want {
			t.Fatalf("the earlier append is %v, want one: %v; %v", earlier, want, err)
		}
		if !want {
			j, err := jobload.Load(editor.client, path, o)
			failOn(t, err)
			run, err := start.Job(t.Context(), editor.client, j, start.Options{})
			failOn(t, err)
			_, err = run.Wait(t.Context(), runhandle.WaitOptions{})
			failOn(t, err)
		}
	}
}

func TestParameterOfAScheduleFollowsItsPlannedTime(t *testing.T) {
	people := newTestTeam(t)
	editor, operator, lake := people.editor, people.operator, t.TempDir()
	path := editor.writeJob("days.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{"reader": {"name": "csv", "parameter": {"path": [%q], "infer": true}},
		"writer": {"name": "txtfile", "parameter": {"path": "%s/dt=${dt}", "fileFormat": "csv"}}}]}}`, editor.writeJob("in.csv", "a,b\nfirst,1\n"), lake))
	planned := time.Now().UTC().Add(-12 * time.Hour)
	_, err := schedules.Install(t.Context(), editor.client, path, schedules.Options{Scheduler: schedules.Server, At: planned.Format("4 15 * * *"), Zone: "UTC",
		Params: map[string]string{"dt": "${yesterday}"}})
	failOn(t, err)
	operator.await("/job?file=days.json", "run-now", "start-back-fill")
	operator.post("/runs", operator.formOf("days.json")).want(303)
	operator.awaitRuns("days.json", scheduler.Succeeded)
	want := lake + "/dt=" + planned.AddDate(0, 0, -1).Format("20060102")
	if days, _ := filepath.Glob(lake + "/dt=*"); len(days) != 1 || days[0] != want {
		t.Errorf("the folders are %q, want %s", days, want)
	}
}
