package web

import (
	"fmt"
	"html"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// takeAction sends the form of the main button of a failed run, and returns the run that follows.
func (u *testUI) takeAction(run shownRun, cause, label string) shownRun {
	u.t.Helper()
	_, card, _ := strings.Cut(u.get(run.Link("")).want(200, cause).Text, `id="failure"`)
	card, _, _ = strings.Cut(card, "<details")
	if strings.Count(card, "<button") != 1 || !strings.Contains(card, label+"</button>") || strings.Contains(card, " --") {
		u.t.Fatalf("want only the button %s, and no flag:\n%s", label, card)
	}
	fields := url.Values{}
	for _, field := range regexp.MustCompile(`name="(\w+)" value="([^"]*)"`).FindAllStringSubmatch(card, -1) {
		fields.Set(field[1], html.UnescapeString(field[2]))
	}
	return u.awaitRedirect(u.post(regexp.MustCompile(` action="([^"]*)"`).FindStringSubmatch(card)[1], fields))
}

func closedAddress(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
}

func TestActionOfEachCommonFailureWorks(t *testing.T) {
	db, schema := mappedMariaDB(t)
	for name, shape := range map[string][2]string{"one": {`, "table": "a"`, ""}, "many": {"", `, "tables": [{"match": "a"}]`}} {
		t.Run(name, func(t *testing.T) {
			u := newTestUI(t)
			from, to := schema+"_"+name, schema+"_to_"+name
			exec := func(format string, args ...any) {
				if _, err := db.Admin().ExecContext(t.Context(), fmt.Sprintf(format, args...)); err != nil {
					t.Fatal(err)
				}
			}
			wantRows := func(want int) {
				t.Helper()
				var rows int
				if err := db.Admin().QueryRowContext(t.Context(), "SELECT COUNT(*) FROM "+to+".a").Scan(&rows); err != nil || rows != want {
					t.Fatalf("the target has %d rows, want %d: %v", rows, want, err)
				}
			}
			for _, schema := range []string{from, to} {
				exec("CREATE OR REPLACE DATABASE %s", schema)
				exec("CREATE TABLE %s.a (id INT PRIMARY KEY)", schema)
			}
			exec("INSERT INTO %s.a SELECT seq FROM %[1]s.seq_1_to_1200", from)
			exec("INSERT INTO %s.a VALUES (-1)", to)
			account := "syncs_" + name + "@'127.0.0.1'"
			exec("CREATE OR REPLACE USER %s IDENTIFIED BY 'the-right-one'", account)
			exec("GRANT INSERT ON %s.* TO %s", from, account)
			exec("GRANT ALL ON %s.* TO %s", to, account)
			text := fmt.Sprintf(`{"weft": 1, "job": {"content": [{
				"reader": {"name": "mysql", "parameter": {"url": "mysql://syncs_%s@%s/%s", "password": "file:%s"%s}},
				"writer": {"name": "mysql", "parameter": {"url": "mysql://%s@%[2]s/%[7]s", "password": %q, "mode": "sync"%[5]s}}%[9]s}]}}`,
				name, db.Addr(), from, u.writeJob("password", "the-wrong-one"), shape[0], "syncs_"+name, to, "the-right-one", shape[1])

			run := u.startByPage("a.json", strings.Replace(text, db.Addr(), closedAddress(t), 1))
			u.writeJob("a.json", text)
			run = u.takeAction(run, "cannot be reached", "Run again")
			u.writeJob("password", "the-right-one")
			run = u.takeAction(run, "refuses the user or the password", "Run again")
			exec("GRANT SELECT ON %s.* TO %s", from, account)
			run = u.takeAction(run, "lacks a privilege", "Resume")
			wantRows(1)
			run = u.takeAction(run, "rows that no sync has written", "Take over the target")
			wantRows(1200)
			u.get(run.Link("")).want(200, `id="run-again"`, `href="/job?file=a.json"`).lacks("data-confirm", "Rows written")

			exec("DELETE FROM %s.a WHERE id > 10", from)
			run = u.startByPage("a.json", text)
			wantRows(1200)
			u.takeAction(run, "would delete most rows", "Allow the deletes")
			wantRows(10)
			u.await("/job?file=a.json", db.Addr(), from, to, "1,190 rows changed", `id="run-now"`).lacks("the-right-one", `data-target="#job-answer" data-confirm`)
		})
	}
}

func TestRunAgainNeedsTheSameJob(t *testing.T) {
	u := newTestUI(t)
	u.runFile(u.csvJob("orders", "1\n"), "own")
	u.runFile(newTestUI(t).csvJob("orders", "1\n"), "foreign")
	u.get("/runs/own?backend=local").want(200, `id="run-again"`)
	u.post("/runs", u.formOf("orders.json")).want(409, "have them twice")
	u.get("/runs/foreign?backend=local").want(200).lacks(`id="job-link"`, `id="run-again"`)
	u.get("/job?file=../orders.json").want(404)
	watcher := newTestUI(t, func(o *Options) {
		*o = u.options
		o.ReadOnly = true
	})
	watcher.await("/job?file=orders.json", "/runs/own?").lacks("/runs/foreign?", `action="/runs"`, `href="/editor`)
}

func TestEndpointsHaveNoLogin(t *testing.T) {
	for address, want := range map[string]string{
		"jdbc:mysql://db:3306/shop?user=a@b&password=x":        "db:3306/shop",
		"postgresql://etl:x@db/shop":                           "db/shop",
		"jdbc:sqlserver://db:1433;password=x;databaseName=erp": "db:1433/erp",
		"jdbc:oracle:thin:etl/x@//db:1521/erp":                 "db:1521/erp",
		"sqlite:/data/a.db":                                    "/data/a.db",
	} {
		var spec job.Spec
		spec.Reader.Config, spec.Writer.Config = fmt.Appendf(nil, `{"connection": [{"jdbcUrl": [%q]}]}`, address), []byte("{}")
		if from, _ := route.Endpoints(&spec); from.Address() != want {
			t.Errorf("%s is shown as %s", address, from.Address())
		}
	}
}

func TestJobPageAddsTestsAndRemovesAReceiver(t *testing.T) {
	u := newTestUI(t)
	var signed atomic.Int32
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/PRIVATE" && r.Header.Get("X-Weft-Signature") != "" {
			signed.Add(1)
		}
	}))
	defer hook.Close()
	file := u.csvJob("orders", "1\n")
	send := func(path, name, format string) testAnswer {
		text, err := os.ReadFile(file)
		if err != nil || strings.Contains(string(text), "PRIVATE") {
			t.Fatalf("the job is %s: %v", text, err)
		}
		return u.post("/job/notices"+path, url.Values{"file": {"orders.json"}, "seen": {u.seenDigest(text)}, "name": {name},
			"format": {format}, "url": {hook.URL + "/PRIVATE"}, "secret": {"PRIVATE-key"}, "on": {"failure"}}).lacks("PRIVATE")
	}
	send("", "crew", "slack").want(400, "no signatures")
	send("", "crew", "webhook").want(303)
	send("", "crew", "webhook").want(409, "crew")
	send("", "oncall", "webhook").want(303)
	send("/remove", "crew", "").want(303)
	u.get("/job?file=orders.json").want(200, "oncall").lacks("crew", "PRIVATE")
	send("/test", "", "").want(200, "has accepted")
	if signed.Load() != 1 {
		t.Errorf("%d signed notices have arrived", signed.Load())
	}
}

func TestJobPageListsTheLoadsOfOtherMachines(t *testing.T) {
	u, other := newTestUI(t), newTestUI(t)
	text := fmt.Sprintf(`{"weft": 1, "job": {"content": [{"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s", "table": "a"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s", "table": "a"}}}]}}`,
		mappedDatabase(t, "CREATE TABLE a (id INTEGER)", "INSERT INTO a VALUES (1), (2), (3)"), mappedDatabase(t, "CREATE TABLE a (id INTEGER)"))
	u.writeJob("orders.json", text)
	form := url.Values{"file": {"orders.json"}, "seen": {u.seenDigest([]byte(text))}}
	u.get("/job?file=orders.json").want(200, `action="/job/loads"`)
	u.post("/job/loads", form).want(200, "No load of this target")
	other.runFile(other.writeJob("orders.json", text), "elsewhere")
	u.post("/job/loads", form).want(200, "elsewhere", "committed", ">3<")
}

func TestJobPageShowsTheSchedule(t *testing.T) {
	u := newTestUI(t, withPrivateCrontab(t))
	file := u.csvJob("orders", "1\n")
	u.post("/job/schedule", url.Values{"file": {"orders.json"}, "at": {"soon"}}).want(400, "soon")
	u.post("/job/schedule", url.Values{"file": {"orders.json"}, "at": {"5 3 * * *"}}).want(200, "5 3 * * *", "--scheduled", "--install", "cron --state-dir "+u.options.Client.StateDir)
	u.get("/job/schedule?file=orders.json").want(200, "no entry")
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	form := url.Values{"file": {"orders.json"}, "at": {"5 3 * * *"}, "seen": {"another text"}}
	u.post("/job/schedule/install", form).want(409)
	form.Set("seen", u.seenDigest(text))
	u.post("/job/schedule/install", form).want(303)
	u.get("/job/schedule?file=orders.json").want(200, "5 3 * * *", "Next start", "Remove the schedule")
	u.post("/job/schedule/remove", form).want(303)
	u.get("/job/schedule?file=orders.json").want(200, "no entry")
}

func TestPermissionIsOnlyForTheRefusedTarget(t *testing.T) {
	u := newTestUI(t)
	filled := func() string {
		return mappedDatabase(t, "CREATE TABLE a (id INTEGER PRIMARY KEY)", "INSERT INTO a VALUES (1)")
	}
	const text = `{"weft": 1, "job": {"content": [{"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s", "mode": "sync"}}, "tables": [{"match": "*"}]}]}}`
	source := filled()
	run := u.startByPage("a.json", fmt.Sprintf(text, source, filled()))
	u.get(run.Link("")).want(200, `name="permit"`)
	u.writeJob("a.json", fmt.Sprintf(text, source, filled()))
	u.get(run.Link("")).want(200, `id="run-again"`).lacks(`name="permit"`)
}

func TestCorrectedPasswordContinuesARunThatHasWritten(t *testing.T) {
	u := newTestUI(t)
	const account = "rotated@'127.0.0.1'"
	db, schema := mappedMariaDB(t, "CREATE TABLE a SELECT 1 AS n", "CREATE TABLE b SELECT 1 AS n",
		"CREATE USER "+account+" IDENTIFIED BY 'the-old-one'", "GRANT SELECT ON a TO "+account, "GRANT INSERT ON b TO "+account)
	run := u.startByPage("a.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{"tables": [{"match": "*"}], "writer": {"name": "null", "parameter": {}},
		"reader": {"name": "mysql", "parameter": {"url": "mysql://rotated@%s/%s", "password": "file:%s"}}}]}}`, db.Addr(), schema, u.writeJob("password", "the-old-one")))
	if _, err := db.Admin().ExecContext(t.Context(), "GRANT SELECT ON "+schema+".* TO "+account+" IDENTIFIED BY 'the-new-one'"); err != nil {
		t.Fatal(err)
	}
	u.takeAction(run, "lacks a privilege", "Resume")
	u.writeJob("password", "the-new-one")
	u.takeAction(run, "refuses the user or the password", "Resume with the corrected password")
	u.get(run.Link("")).want(200, "Execution 3").lacks(`id="failure"`)
}
