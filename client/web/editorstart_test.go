package web

import (
	"database/sql"
	"errors"
	"fmt"
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team"
)

// jobBetweenFiles moves tables between two files of SQLite. writer and rules are further parts of its text.
func jobBetweenFiles(source, target, writer, rules string) string {
	return fmt.Sprintf(`{"weft": 1, "job": {"content": [{"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%s", "table": "{table}", "create": "missing"%s}},
		"tables": [%s]}]}}`, source, target, writer, rules)
}

func wantInFile(t *testing.T, file, query, want string) {
	t.Helper()
	db, err := sql.Open("sqlite", file)
	failOn(t, err)
	defer db.Close()
	var got string
	if failOn(t, db.QueryRowContext(t.Context(), query).Scan(&got)); got != want {
		t.Fatalf("%s gives %s, want %s", query, got, want)
	}
}

func (w *testWizard) postTo(path string, pairs ...string) testAnswer {
	form := url.Values{"draft": {w.Draft}, "text": {w.Text}}
	for i := 0; i < len(pairs); i += 2 {
		form.Set(pairs[i], pairs[i+1])
	}
	return w.u.post(path, form)
}

// remedyOf returns the address of the only button of a review.
func remedyOf(t *testing.T, review testAnswer) string {
	t.Helper()
	found := regexp.MustCompile(`formaction="(.*?)"`).FindAllStringSubmatch(review.Text, -1)
	if len(found) != 1 {
		t.Fatalf("want one button:\n%s", review.Text)
	}
	return html.UnescapeString(found[0][1])
}

func TestEachStartAsksBeforeASecondAppend(t *testing.T) {
	u := newTestUI(t)
	target := t.TempDir() + "/out.db"
	text := jobBetweenFiles(mappedDatabase(t, "CREATE TABLE a (n)", "INSERT INTO a VALUES (1)"), target, "", `{"match": "*"}`)
	first := u.startByPage("a.json", text)
	w := u.openWizard("?file=a.json")
	for _, refused := range []testAnswer{u.post("/runs", u.formOf("a.json")), w.postTo("/editor/start/local")} {
		if question := refused.want(409, first.ID, "twice").Header.Get("Weft-Question"); !strings.Contains(question, appendAgainField) {
			t.Errorf("the question is %q", question)
		}
	}
	apiUserOf(t, u).call("POST /runs", members("file", "a.json"), 409, "append_again")
	wantInFile(t, target, "SELECT count(*) FROM a", "1")
	u.awaitRedirect(w.postTo("/editor/start/local", appendAgainField, "1"))
	wantInFile(t, target, "SELECT count(*) FROM a", "2")
}

func TestCopyOfAJobAsksBeforeASecondAppend(t *testing.T) {
	u := newTestUI(t)
	source := mappedDatabase(t, "CREATE TABLE a (n)", "INSERT INTO a VALUES (1)", "CREATE TABLE b (n)", "INSERT INTO b VALUES (1)")
	target := t.TempDir() + "/out.db"
	first := u.startByPage("a.json", jobBetweenFiles(source, target, "", `{"match": "a"}`))
	u.writeJob("copy.json", jobBetweenFiles(source, target, "", `{"match": "*"}`))
	u.post("/runs", u.formOf("copy.json")).want(409, first.ID, "twice")
	wantInFile(t, target, "SELECT count(*) FROM a", "1")
	u.startByPage("b.json", jobBetweenFiles(source, target, "", `{"match": "b"}`))
	u.startByPage("shard.json", jobBetweenFiles(mappedDatabase(t, "CREATE TABLE a (n)", "INSERT INTO a VALUES (2)"), target, "", `{"match": "a"}`))
	wantInFile(t, target, "SELECT count(*) FROM a", "2")
}

func TestOnlyRunsWithTheSameRowsCanBeDoubled(t *testing.T) {
	u := newTestUI(t)
	text := jobBetweenFiles(mappedDatabase(t, "CREATE TABLE a (n)", "INSERT INTO a VALUES (1), (2)"), t.TempDir()+"/out.db", "", `{"match": "a"}`)
	file := u.writeJob("a.json", strings.Replace(text, `"parameter": {`, `"parameter": {"where": "n = ${n}", `, 1))
	run := func(n string) string { return u.awaitRedirect(u.post("/runs", u.formOf("a.json", "param", "n="+n))).ID }
	withRows := run("1")
	run("9")
	for n, want := range map[string]string{"1": withRows, "2": "", "9": ""} {
		j, err := jobload.Load(u.client, file, jobload.Options{Params: map[string]string{"n": n}})
		failOn(t, err)
		if got, err := start.RunThatMayBeDoubled(t.Context(), u.client, j); got != want || err != nil {
			t.Errorf("n=%s may double the run %q, want %q: %v", n, got, want, err)
		}
	}
}

func TestReviewOffersTheRemedyOfTheEngine(t *testing.T) {
	u := newTestUI(t)
	source, target := mappedDatabase(t, "CREATE TABLE a (id INTEGER PRIMARY KEY, pin TEXT)", "INSERT INTO a VALUES (1, 'clear')"), t.TempDir()+"/out.db"
	u.startByPage("a.json", jobBetweenFiles(source, target, `, "mode": "sync"`, `{"match": "*"}`))
	const masked = `{"match": "*", "transform": {"columns": {"pin": "mask(pin)"}, "rename": {"pin": "code"}}}`
	u.writeJob("a.json", jobBetweenFiles(source, target, `, "mode": "sync"`, masked))
	refused := u.awaitRedirect(u.post("/runs", u.formOf("a.json")))
	u.get(refused.Link("")).want(200, "Run once with --prune", `name="permit" value="prune"`).lacks(`value="takeOver"`)
	w := u.openWizard("?file=a.json")
	u.awaitRedirect(w.postTo(remedyOf(t, w.postTo("/editor/check").want(200, "run once with --prune"))))
	wantInFile(t, target, "SELECT group_concat(name) FROM pragma_table_info('a')", "id,code")
}

func TestTakeOverEndsWithItsTarget(t *testing.T) {
	u := newTestUI(t)
	filled := func(id string) string {
		return mappedDatabase(t, "CREATE TABLE a (id INTEGER PRIMARY KEY)", "INSERT INTO a VALUES ("+id+")")
	}
	source, first, second := filled("1"), filled("2"), filled("3")
	u.writeJob("a.json", jobBetweenFiles(source, first, `, "mode": "sync"`, `{"match": "*"}`))
	w := u.openWizard("?file=a.json&step=target")
	takeOver := remedyOf(t, w.postTo("/editor/check").want(200, "run once with --take-over"))
	w.postTo(takeOver, "text", strings.Replace(w.Text, first, second, 1)).want(409, "since the check")
	wantInFile(t, second, "SELECT id FROM a", "3")
	u.awaitRedirect(w.postTo(takeOver))
	wantInFile(t, first, "SELECT id FROM a", "1")

	const always = `, "mode": "sync", "sync": {"takeOver": true}`
	u.writeJob("b.json", jobBetweenFiles(source, first, always, `{"match": "*"}`))
	w = u.openWizard("?file=b.json&step=target")
	w.has(w.Form, "writer-takeOver")
	if w.use("f-writer-url", "sqlite:"+second); strings.Contains(w.Text, "takeOver") {
		t.Errorf("the job takes over another target:\n%s", w.Text)
	}

	failOn(t, connections.Save(u.client, connections.Edit{Name: "out", URL: "sqlite:" + first, IsNew: true}))
	u.writeJob("c.json", `{"weft": 1, "job": {"content": [{"writer": {"connection": "out", "parameter": {"table": "a"`+always+`}}}]}}`)
	u.saveConnection("system", "sqlite", "existing", "out", "path", second).want(400, "c.json takes over")
}

func TestReviewListsAWarningOnceAndNamesControls(t *testing.T) {
	u := newTestUI(t)
	u.writeJob("a.csv", "id,day,zip\n1,03/04/2026,1\n")
	u.writeJob("b.csv", "name,city\nAnn,Rome\n")
	w := u.openWizard("").send("action", "path", "path", u.jobs.Name()+"/", "go", "target").send("action", "locate", "url", "sqlite:"+t.TempDir()+"/a.db")
	review := w.postTo("/editor/check").want(200, "“Order in dates: Day first” in the step Tables", "“Type of day: string” in the step Columns")
	if strings.Count(review.lacks("fieldTypes").Text, "is taken for the header") != 1 {
		t.Errorf("want the warning once:\n%s", review.Text)
	}
}

func TestTargetInAMissingFolderFailsItsTest(t *testing.T) {
	folder := t.TempDir() + "/missing"
	w := newTestUI(t).openWizard("?step=target").send("action", "locate", "url", "sqlite:"+folder+"/a.db")
	w.postTo("/editor/login/writer").want(400, "create the folder "+folder).lacks("nodes")
}

func TestFutureTablesAreAChoice(t *testing.T) {
	for rule, hidden := range map[string]string{`{"match": "*"}`: "", `{"match": "*", "transform": {"drop": ["pin"]}}`: "-pin", `{"match": "*", "schema": "main"}`: ""} {
		source := mappedDatabase(t, "CREATE TABLE a (id, pin)", "CREATE TABLE b (id, pin)", "CREATE TABLE c (id, pin)")
		j := &mappedJob{newTestUI(t), jobBetweenFiles(source, t.TempDir()+"/out.db", "", rule)}
		wantAfterNew := func(table string, names ...string) {
			t.Helper()
			wantInFile(t, source, "CREATE TABLE "+table+" (id, pin); SELECT 1", "1")
			j.wantPlan(strings.Join(names, hidden+" ") + hidden)
			j.ask("tables", "act", "reload")
		}
		const isOn = `data-act="future" checked`
		j.ask("tables").want(200, isOn)
		j.ask("tables", "act", "chooseFound", "value", "false").want(200, "0 of 3").lacks(isOn)
		j.ask("tables", "act", "choose", "subject", "a", "value", "true").lacks(isOn)
		wantAfterNew("d", "a")
		j.ask("tables", "act", "future", "value", "true").want(200, "1 of 4", isOn)
		wantAfterNew("e", "a", "e")
		j.ask("tables", "act", "future").want(200, "2 of 5").lacks(isOn)
		j.ask("tables", "act", "chooseFound", "value", "true").want(200, "5 of 5").lacks(isOn)
		wantAfterNew("f", "a", "b", "c", "d", "e")
	}
}

func TestDigestsOutlastTheServerOfATeam(t *testing.T) {
	folder := team.Folder{Jobs: t.TempDir()}
	failOn(t, folder.Create())
	before, after := newTestUI(t), newTestUI(t)
	if before.seenDigest(nil) == after.seenDigest(nil) {
		t.Fatal("all servers have one key")
	}
	failOn(t, errors.Join(before.keepDigestKey(folder), after.keepDigestKey(folder)))
	if before.seenDigest(nil) != after.seenDigest(nil) {
		t.Error("the second server has another key")
	}
}
