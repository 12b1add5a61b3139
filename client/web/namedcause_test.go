package web

import (
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/page"
)

// inChinese returns a page as a Chinese browser gets it.
func (u *testUI) inChinese(path string) testAnswer {
	r := u.newRequest(http.MethodGet, path, nil)
	r.Header.Set("Accept-Language", "zh-CN")
	return u.serve(r)
}

// chooseAll returns the form that a browser sends after a tick in the head of the list at an address.
func (u *testUI) chooseAll(path string) url.Values {
	u.t.Helper()
	list := regexp.MustCompile(`data-jobs="([^"]*)"`).FindStringSubmatch(u.await(path, "data-jobs").Text)[1]
	return url.Values{"others": {html.UnescapeString(list)}}
}

func TestOperatorTellsTheCausesOfPlannedRunsApart(t *testing.T) {
	t.Parallel()
	people := newTestTeam(t)
	editor, operator, s := people.editor, people.operator, people.editor.newShop()
	s.exec(s.to, `CREATE TABLE checked (id INT, day INT, note TEXT CHECK (length(note) < 3));
		CREATE TABLE keyed (id INT, day INT, note TEXT UNIQUE)`)
	s.job("check.json", "", `"table": "orders"`, `"table": "checked"`)
	s.job("key.json", "", `"table": "orders"`, `"table": "keyed"`)
	change := func(file, old, text string) {
		before, err := os.ReadFile(s.job(file, "", `"table": "orders"`, `"table": "mirror", "mode": "sync", "create": "missing"`))
		failOn(t, err)
		editor.writeJob(file, strings.Replace(string(before), old, text, 1))
	}
	change("every.json", `"content"`, `"setting": {"every": "1s"}, "content"`)
	change("database.json", "from.db", "gone.db")
	editor.writeJob("file.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{"writer": {"name": "null", "parameter": {}},
		"reader": {"name": "csv", "parameter": {"path": ["%s/in/*.csv"], "infer": true}}}]}}`, s.dir))
	causes := map[string][]string{
		"check.json":    {"A constraint refuses the row", "Have the rows corrected", "违反约束"},
		"key.json":      {"The key exists already (constraint note)", "Have the rows corrected", "键重复（约束 note）"},
		"every.json":    {"The job runs continuously", "remove the schedule", "该作业是持续运行的"},
		"database.json": {"The database of the source does not exist", "correct the name", "源端的数据库不存在"},
		"file.json":     {"The source has no file " + s.dir + "/in/*.csv", "delivered", "源端没有文件"},
	}
	for file := range causes {
		s.schedule(file, 1)
	}
	for file, want := range causes {
		operator.await(jobLink(file), want[:2]...).lacks("PLANTED")
		operator.await("/?q="+file, want[0]).lacks("PLANTED")
		operator.inChinese(jobLink(file)).want(200, want[2]).lacks("PLANTED", "英文原文")
		editor.inChinese(jobLink(file)).want(200, want[2], "英文原文")
	}
	run := runLink(operator.team.dispatcher.Job("key.json").Runs[0].ID, "local", "")
	operator.get(run).want(200, causes["key.json"][:2]...).lacks("PLANTED", "A constraint refuses")
	editor.inChinese(run).want(200, "键重复", "英文原文")

	s.exec(s.from, "UPDATE orders SET note = id") // the operator follows the step
	operator.post("/jobs/run-again", url.Values{"job": {"check.json"}}).want(200, "Done for 1 of 1")
	operator.awaitRuns("check.json", scheduler.Succeeded)
	s.wantRows("checked", 4)
	operator.post(strings.Replace(run, "?", "/resume?", 1), url.Values{"step": {"resume"}}).want(303)
	operator.await(run, "All executions", "The key exists already", "has appended other rows") // it still has its dirty rows
}

func TestOperatorLearnsWhichScheduleIsRefused(t *testing.T) {
	t.Parallel()
	people := newTestTeam(t)
	people.editor.newShop().job("child.json", `"schedule": {"after": ["gone.json"]},`, `"table": "orders"`, `"table": "t"`)
	people.operator.await("/", "the schedule in the file of child.json", "Ask an editor to correct the file").lacks("E9002")
	people.editor.await("/", "the schedule in the file of child.json", "gone.json")
}

func TestOperatorGetsNoWordOfAMessage(t *testing.T) {
	u := newTestTeam(t).operator
	c := u.newCall(nil, u.newRequest(http.MethodGet, "/", nil))
	c.user.Role = operators
	for _, c.lang = range []page.Language{page.English, page.Chinese} {
		for _, refusal := range []job.Refusal{"", job.RefusedContinuous, job.RefusedNoDate, job.RefusedNoWindow, job.RefusedSameDate,
			job.RefusedLoaded, job.RefusedUnknownRows, job.RefusedNoSchedule, job.RefusedNoPlannedTime, job.RefusedTooManyWaiting,
			job.RefusedTooManyActive, job.RefusedUnreadRows} {
			p := c.problemOf(refusal.Mark(errors.New("PLANTED")))
			if text := fmt.Sprintf("%+v", *p); strings.Contains(text, "PLANTED") || strings.Contains(text, "refusal.") || p.Hint == "" {
				t.Errorf("the refusal %q becomes %s", refusal, text)
			}
		}
	}
	skipped := &scheduler.Run{State: scheduler.Skipped, Code: "E3005", Cause: "PLANTED"}
	if why := c.plannedRunOf(skipped).Why; why != c.text("named.isLoaded") {
		t.Errorf("a day that is loaded already has the cause %s", why)
	}
}

func TestActionLeavesAJobThatHasFailedMeanwhile(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	u.runFile(s.job("seen.json", "", `"table": "ordres"`, `"table": "t"`), "seen")
	chosen := u.chooseAll("/?state=failed")
	u.runFile(s.job("later.json", "", `"table": "ordres"`, `"table": "t"`), "later")
	u.await("/?state=failed", "file=later.json")
	u.post("/jobs/pause", chosen).want(200, "Done for 0 of 1", "seen.json").lacks("later.json")
	u.post("/jobs/pause", url.Values{"others": {"{"}}).want(400)
}

func TestSkippedTableIsNoTableOfItsJob(t *testing.T) {
	names := namesIn([]byte(`{"job": {"content": [{"tables": [{"match": ["audit"], "skip": true}, {"match": "orders", "skip": false}]}]}}`))
	if got := strings.Join(names.tables, ", "); got != "orders" {
		t.Errorf("the job has the tables %s", got)
	}
}

func TestWrongPasswordKeepsTheName(t *testing.T) {
	u := newTestTeam(t).viewer
	u.post(loginPath, url.Values{"name": {`ann"<b>`}, "password": {"PLANTED"}}).want(401, `value="ann&#34;&lt;b&gt;"`).lacks("PLANTED")
}

func TestRefusedBackFillIsChinese(t *testing.T) {
	u := newTestTeam(t).operator
	s := u.newShop()
	s.job("a.json", "", `"table": "orders"`, `"table": "t"`)
	r := u.newRequest(http.MethodPost, "/job/back-fill", strings.NewReader(u.formOf("a.json", "first", "2026-03-01", "last", "2026-03-01").Encode()))
	r.Header.Set("Accept-Language", "zh-CN")
	u.serve(r).want(400, "未启动任何运行：该作业在本服务器上没有调度。")
}

func TestChineseHintNamesItsControlOnALineOfItsOwn(t *testing.T) {
	u := newTestUI(t)
	c := u.newCall(nil, u.newRequest(http.MethodGet, "/", nil))
	c.lang = page.Chinese
	hint := remedy.Hint("add %s if the rows may stay", remedy.Append)
	lines := strings.Split(c.spellHint(jobtext.New(`{"weft": 1, "job": {"content": [{}]}}`), hint.String(), hint), "\n")
	if !strings.Contains(lines[0], c.text("editor.mode.append")) || lines[len(lines)-1] != hint.String() {
		t.Errorf("the hint has the lines %q", lines)
	}
}

func TestChinesePagesTranslateTheScheduleAsAUser(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	s.job("a.json", "", `"table": "orders"`, `"table": "t", "create": "missing"`)
	s.schedule("a.json", 1)
	u.awaitRuns("a.json", scheduler.Succeeded)
	run := runLink(u.team.dispatcher.Job("a.json").Runs[0].ID, "local", "")
	u.get(run).want(200, "started by (schedule)")
	for _, path := range []string{run, "/audit"} {
		u.inChinese(path).want(200, "（调度）").lacks("由 (schedule)", ">(schedule)") // the stored job keeps the name
	}
}

func TestCauseOfADirtyRowNamesTheControlOfItsType(t *testing.T) {
	t.Parallel()
	u := newTestUI(t)
	path := u.writeJob("in.csv", "id,n\n1,1\n2,2\n3,3\n4,abc\n")
	reader := fmt.Sprintf(`"reader": {"name": "csv", "parameter": {"path": [%q], "infer": true, "header": true, "inferRows": 2}},
		"writer": {"name": "null", "parameter": {}}`, path)
	const control = "choose another type for the column in the step Columns"
	u.runFile(u.writeJob("a.json", `{"weft": 1, "job": {"content": [{`+reader+`}]}}`), "a")
	u.get("/runs/a/dirty/rows").want(200, control).lacks("fieldTypes")
	u.get("/runs/a?values=1").want(200, control).lacks("give one in fieldTypes")
	u.get("/runs/a").want(200).lacks("give one in fieldTypes")
	newMappedJob(t, "%s", reader).ask("preview", "table", "").want(200, control).lacks("give one in fieldTypes")
}
