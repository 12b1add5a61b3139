package web

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/test/cluster"
)

// startByPage starts a job file as the list of jobs does, and returns the run when it has ended.
func (u *testUI) startByPage(name, text string) shownRun {
	u.t.Helper()
	u.writeJob(name, text)
	return u.awaitRedirect(u.post("/runs", url.Values{"file": {name}, "seen": {u.seenDigest([]byte(text))}, "backend": {"local"}}))
}

func (u *testUI) awaitRedirect(a testAnswer) shownRun {
	u.t.Helper()
	id, _, _ := strings.Cut(strings.TrimPrefix(a.want(303).Header.Get("Location"), "/runs/"), "?")
	run, err := runhandle.Find(u.t.Context(), u.client, id, runhandle.FindOptions{Backend: operation.Local})
	if err == nil {
		_, err = run.Wait(u.t.Context(), runhandle.WaitOptions{})
	}
	if err != nil {
		u.t.Fatal(err)
	}
	return shownRun{Run: run}
}

// jobOfBadLines returns a job whose file has two lines without a number.
func (u *testUI) jobOfBadLines() string {
	file := u.writeJob("in.csv", "1,a\n=PRIVATE(),<b>x</b>\n3,c\nPRIVATE,d\n")
	return fmt.Sprintf(`{"weft": 1, "name": "lines", "job": {"content": [{"reader": {"name": "csv", "parameter": {"path": [%q], "header": false,
		"column": [{"name": "id", "type": "long"}, {"name": "name", "type": "string"}]}}, "writer": {"name": "null", "parameter": {}}}]}}`, file)
}

func TestRunPageShowsValuesOnlyOnRequest(t *testing.T) {
	u := newTestUI(t)
	run := u.startByPage("lines.json", u.jobOfBadLines())
	u.get(run.Link("")).want(200, "more dirty rows than the job allows", "E4001", `value="error-limit"`, "Run failed", "Split 0").lacks("PRIVATE", "data-poll")
	u.get(run.Link("", "values", "1")).want(200, "PRIVATE", "&lt;b&gt;x").lacks("<b>x")
	u.get(run.Link("/logs")).want(200, "the run ended").lacks("PRIVATE")
	u.get(run.Link("/logs", "values", "1")).want(200, "PRIVATE").lacks("<b>x")
	if stored, err := os.ReadFile(filepath.Join(u.options.Client.StateDir, "runs", run.ID, "history.json")); err != nil || strings.Contains(string(stored), "PRIVATE") {
		t.Errorf("the history is %s: %v", stored, err)
	}

	u.post(run.Link("/resume"), url.Values{"step": {"error-limit"}, "amount": {"many"}}).want(400, "whole number")
	u.post(run.Link("/resume"), url.Values{"step": {"error-limit"}, "amount": {"-1"}}).want(400, "an error limit of 0 or more")
	u.awaitRedirect(u.post(run.Link("/resume"), url.Values{"step": {"error-limit"}, "amount": {"2"}}))
	u.get(run.Link("")).want(200, "Succeeded", "Execution 2", "All executions", "Run failed", "&#34;record&#34;: 2").lacks("PRIVATE", `id="failure"`, "Master lost")

	list := u.get(run.Link("/dirty")).want(200, "refused 2 rows").lacks("PRIVATE")
	rows := html.UnescapeString(regexp.MustCompile(`href="([^"]*/dirty/rows[^"]*)"`).FindStringSubmatch(list.Text)[1])
	u.get(rows).want(200, "=PRIVATE()", "&lt;b&gt;x").lacks("<b>x")
	u.get(run.Link("/dirty/rows", "column", "other")).want(200).lacks("PRIVATE")
	u.get(run.Link("/dirty/export", "format", "csv")).want(200, `"'=PRIVATE()`, `"PRIVATE,d`).lacks(`,"=`)
	u.get(run.Link("/dirty/export", "format", "jsonl")).want(200, `"=PRIVATE()`)
	u.get(run.Link("/dirty/export", "format", "exe")).want(400, "want csv or jsonl")
}

func TestRunPageShowsWhatTheTargetLacks(t *testing.T) {
	u, dir := newTestUI(t), t.TempDir()
	source, err := sql.Open("sqlite", filepath.Join(dir, "a.db"))
	if err == nil {
		_, err = source.ExecContext(t.Context(), `CREATE TABLE t (n int DEFAULT 1); CREATE VIEW "<b>v" AS SELECT 1`)
		err = errors.Join(err, source.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	run := u.startByPage("copy.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s/a.db"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%[1]s/b.db"}}, "tables": [{"match": "*"}]}]}}`, dir))
	u.get(run.Link("")).want(200, "Missing in the target", "Views", "&lt;b&gt;v", "Defaults", "t.n", "createWith", "&#34;defaults&#34;] in the writer").lacks("<b>v")
}

func TestStartRefusesBeforeTheRunBegins(t *testing.T) {
	u := newTestUI(t)
	const text = `{"weft": 1, "job": {"content": [{"reader": {"name": "mysql", "parameter": {"url": "jdbc:mysql://127.0.0.1:1/a", "table": "a",
		"username": "a", "password": "${env:WEFT_TEST_UNSET}"}}, "writer": {"name": "null", "parameter": {}}}]}}`
	u.writeJob("a.json", text)
	u.post("/runs", url.Values{"file": {"a.json"}, "seen": {u.seenDigest([]byte(text + " "))}}).want(409, "has changed")
	u.post("/runs", url.Values{"file": {"a.json"}, "seen": {u.seenDigest([]byte(text))}}).want(400, "WEFT_TEST_UNSET")
	if runs, _ := os.ReadDir(filepath.Join(u.options.Client.StateDir, "runs")); len(runs) > 0 {
		t.Errorf("there are the runs %v", runs)
	}
	embedded := newTestUI(t, func(o *Options) { o.Client.Program = "" })
	embedded.writeJob("a.json", text)
	embedded.post("/runs", url.Values{"file": {"a.json"}, "seen": {embedded.seenDigest([]byte(text))}}).want(400, "Options.Program")
}

// A run without a result and without a history still has a page. So has one with very many tables.
func TestPageOfDamagedAndOfLargeRun(t *testing.T) {
	u := newTestUI(t)
	run := u.startByPage("lines.json", u.jobOfBadLines())
	folder := filepath.Join(u.options.Client.StateDir, "runs", run.ID)
	if err := os.WriteFile(filepath.Join(folder, "history.json"), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	result := job.Result{RunID: run.ID, State: job.StateFailed}
	for i := range 10000 {
		result.Tables = append(result.Tables, job.TableResult{Table: fmt.Sprintf("t%05d", i), State: job.StateSucceeded})
	}
	result.Tables[9000] = job.TableResult{Table: "<u>z", State: job.StateFailed, Cause: "bad 'PRIVATE'", Hint: "weft resume x --from-scratch begins anew"}
	text, _ := json.Marshal(result)
	if err := os.WriteFile(filepath.Join(folder, "result.json"), text, 0o600); err != nil {
		t.Fatal(err)
	}
	u.get(run.Link("")).want(200, "&lt;u&gt;z", `name="table"`, "t00018", "10,000", "No split or table").lacks("<u>z", "t00019", "PRIVATE")
	u.get(run.Link("", "page", "2")).want(200, "t00019").lacks("t00018")
	u.get(run.Link("", "q", "T0999")).want(200, "t09990", "t09999").lacks("t00018")

	if err := os.Remove(filepath.Join(folder, "result.json")); err != nil {
		t.Fatal(err)
	}
	u.get(run.Link("")).want(200, "its process has ended", `value="resume"`, "<h1>lines</h1>")
	watcher := newTestUI(t, func(o *Options) { o.ReadOnly, o.Client.StateDir = true, u.options.Client.StateDir })
	watcher.get(run.Link("")).want(200, "its process has ended").lacks(`name="step"`, `id="verify"`)
	u.awaitRedirect(u.post(run.Link("/resume"), url.Values{"step": {"error-limit"}, "amount": {"2"}}))
	u.get(run.Link("")).want(200, "Succeeded")
}

func TestLocalRunWaitsForNoQueue(t *testing.T) {
	u := newTestUI(t)
	run := u.startByPage("lines.json", u.jobOfBadLines())
	folder := filepath.Join(u.options.Client.StateDir, "runs", run.ID, "local")
	lock, err := os.OpenFile(filepath.Join(folder, "lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(folder, "status.json"), []byte(`{"state": "ACCEPTED"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	u.get(run.Link("")).want(200, "Starting", `id="kill"`).lacks("Waiting for the cluster", "Waiting for containers", "no room")
}

func TestRefusedRunLeadsToItsJob(t *testing.T) {
	u := newTestUI(t)
	file := mappedDatabase(t, "CREATE TABLE a (id INTEGER PRIMARY KEY)", "INSERT INTO a VALUES (1)")
	target := mappedDatabase(t, "CREATE TABLE a (id INTEGER PRIMARY KEY)", "INSERT INTO a VALUES (2)")
	run := u.startByPage("full.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}}, "tables": [{"match": "*"}]}], "setting": {"requireEmptyTarget": true}}}`, file, target))
	page := u.get(run.Link("")).want(200, "is not empty", `class="button primary" href="/editor?step=target&amp;file=full.json"`, "what happens to its rows").lacks("from-scratch")
	if main, others, _ := strings.Cut(page.Text, `id="other-steps"`); strings.Contains(main, `value="resume"`) || !strings.Contains(others, `value="resume"`) {
		t.Errorf("Resume is not among the other steps:\n%s", page.Text)
	}
}

func TestReplayWithoutSomeLinesIsAWarning(t *testing.T) {
	t.Parallel()
	u := newTestUI(t)
	s := u.newShop()
	s.exec(s.to, "CREATE TABLE t (id INT CHECK (id < 2))")
	run := u.startByPage("a.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{"transform": {"drop": ["phone"]},
		"reader": {"name": "csv", "parameter": {"path": [%q], "column": [{"name": "id", "type": "long"}, {"name": "phone", "type": "string"}]}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s/to.db", "table": "t"}}}], "setting": {"errorLimit": {"record": 2}}}}`,
		u.writeJob("in.csv", "1,PLANTED\n2,PLANTED\nPLANTED,3\n"), s.dir))
	u.post(run.Link("/dirty/replay"), url.Values{}).want(200, "notice warn", "A file with 1 row", "incomplete: it lacks 1 row", "masks, replaces or drops").
		lacks("PLANTED", "could not be read")
}

func TestReplayKeepsAStoredPassword(t *testing.T) {
	u := newTestUI(t)
	db, schema := mappedMariaDB(t, "CREATE TABLE target (id INT PRIMARY KEY, word VARCHAR(3))")
	secrets := filepath.Join(u.options.Client.StateDir, "secrets")
	for name, password := range map[string]string{"a": "another", "b": cluster.DatabasePassword, "c": "a third"} {
		if err := errors.Join(os.MkdirAll(secrets, 0o700), os.WriteFile(filepath.Join(secrets, name), []byte(password+"\n"), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	run := u.startByPage("words.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{"reader": {"name": "csv", "parameter": {"path": [%q], "header": true}},
		"writer": {"name": "mysql", "parameter": {"url": "mysql://%s@%s/%s", "password": "file:%s/b", "table": "target"}}}], "setting": {"errorLimit": {"record": 1}}}}`,
		u.writeJob("in.csv", "id,word\n1,one\n3,three\n"), cluster.DatabaseUser, db.Addr(), schema, secrets))
	u.get(run.Link("/dirty")).want(200).lacks(`id="replayed"`)
	u.post(run.Link("/dirty/replay"), url.Values{}).want(200, "Open the job").lacks("WRITER_PASSWORD")
	u.get(run.Link("/dirty")).want(200, `id="replayed"`)

	name := run.ID + "-dirty/rows-replay.json"
	text, err := os.ReadFile(filepath.Join(u.options.Jobs, name))
	if err != nil || !strings.Contains(string(text), `"password": "file:`+secrets+`/b"`) {
		t.Fatalf("the replay is %s: %v", text, err)
	}
	if _, err := db.Admin().ExecContext(t.Context(), "ALTER TABLE "+schema+".target MODIFY word TEXT"); err != nil {
		t.Fatal(err)
	}
	u.startByPage(name, string(text))
	var words string
	if err := db.Admin().QueryRowContext(t.Context(), "SELECT GROUP_CONCAT(word ORDER BY id) FROM "+schema+".target").Scan(&words); err != nil || words != "one,three" {
		t.Errorf("the target has %q: %v", words, err)
	}
}
