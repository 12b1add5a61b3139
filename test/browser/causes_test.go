//go:build long

package browser

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// execute runs statements in which DB. stands for the schema of the team.
func (m *team) execute(statements ...string) {
	m.t.Helper()
	for _, statement := range statements {
		_, err := m.rig.DB.Admin().ExecContext(m.t.Context(), strings.ReplaceAll(statement, "DB.", m.schema+"."))
		m.must(err)
	}
}

// addCopy writes a job that appends one table to another.
func (m *team) addCopy(name, source, target, setting string) {
	m.write("jobs/"+name+".json", fmt.Sprintf(`{"weft": 1, "job": {"setting": {%s}, "content": [{
  "reader": {"connection": "shop", "parameter": {"table": %q}},
  "writer": {"connection": "shop", "parameter": {"table": %q}}
}]}}
`, setting, source, target))
}

// addBadRows gives the team the table people, whose rows the table checked refuses by a check, and keyed by a key.
func (m *team) addBadRows() {
	m.execute("CREATE TABLE DB.people (id int PRIMARY KEY, name varchar(20))", "INSERT INTO DB.people VALUES (1, 'PLANTED'), (2, 'PLANTED')",
		"CREATE TABLE DB.checked (id int, name varchar(20), CONSTRAINT short_name CHECK (length(name) < 3))",
		"CREATE TABLE DB.keyed (id int, name varchar(20), UNIQUE KEY one_name (name))")
}

func (r *tour) wantNoValue() {
	r.user.t.Helper()
	if strings.Contains(Eval[string](r.Page, "document.documentElement.outerHTML"), "PLANTED") {
		r.user.t.Errorf("%s shows a value of a row", r.Path())
	}
}

// mixedLine has Chinese, and three English words in a row.
var mixedLine = regexp.MustCompile(`(?m)^(.*\p{Han}.*[a-z]{2,} [a-z]+ [a-z]{2,}.*|.*[a-z]{2,} [a-z]+ [a-z]{2,}.*\p{Han}.*)$`)

func (r *tour) wantNoMixedLine(selector string) {
	r.user.t.Helper()
	if lines := mixedLine.FindAllString(strings.ReplaceAll(r.Text(selector), "\t", "\n"), -1); lines != nil {
		r.user.t.Errorf("%s mixes both languages: %q", r.Path(), lines)
	}
}

// newFailedNight serves jobs whose planned runs have failed, each for another cause.
func newFailedNight(t *testing.T, schema string) *team {
	m := newTeam(t, nil, schema)
	t.Cleanup(m.killRuns)
	m.addBadRows()
	m.addCopy("check", "people", "checked", "")
	m.addCopy("key", "people", "keyed", "")
	m.addCopy("every", "people", "keyed", "")
	m.write("jobs/file.json", `{"weft": 1, "job": {"content": [{"writer": {"name": "null", "parameter": {}},
		"reader": {"name": "csv", "parameter": {"path": ["/no-such-inbox/orders.csv"], "infer": true}}}]}}`)
	m.scheduleSince(1, []string{"check", "key", "every", "file"})
	m.weft("sync", "shop/people", "shop/mirror", "--every", "1s", "--save", "mirror.json").Want(t, 0)
	m.must(os.Rename(filepath.Join(m.jobs, "mirror.json"), filepath.Join(m.jobs, "every.json")))
	m.serve()
	m.await("the failures", func() bool { return strings.Count(m.stored("runs"), `"code"`) == 4 })
	return m
}

func TestOperatorCanActOnEachCauseInBothLanguages(t *testing.T) {
	m := newFailedNight(t, "team_causes")
	m.write("jobs/child.json", `{"weft": 1, "schedule": {"after": ["gone.json"]}, "job": {"content": [{
		"reader": {"connection": "shop", "parameter": {"table": "people"}}, "writer": {"name": "null", "parameter": {}}}]}}`)
	operator := m.logIn("operator")
	operator.WaitText("#list", "the schedule in the file of child.json", "Ask an editor to correct the file",
		"A constraint refuses the row (constraint short_name)", "The key exists already (constraint one_name)",
		"The source has no file /no-such-inbox/orders.csv", "The job runs continuously")
	operator.wantNoValue()
	operator.Go("/job?file=every.json")
	operator.WaitText("#planned", "The job runs continuously", "Ask an editor to remove the schedule")
	operator.Go("/job?file=key.json")
	operator.WaitText("#planned", "The key exists already", "Have the rows corrected")
	operator.Click("#planned .mono a")
	operator.WaitText("#failure", "The key exists already", "What to do: Have the rows corrected")
	operator.wantNoValue()
	operator.stop("team-cause")
	run := operator.Path()

	for _, role := range []string{"operator", "editor"} {
		r := m.logIn(role)
		r.Language("zh-CN")
		r.language = "zh-CN"
		for _, page := range [][]string{
			{"/", "#list", "违反约束（约束 short_name）", "源端没有文件", "服务器未采用"},
			{"/job?file=every.json", "#planned", "该作业是持续运行的"},
			{"/job?file=file.json", "#planned", "源端没有文件"},
			{"/job?file=child.json", "#schedule-fault", "服务器未采用"},
			{run, "#failure", "键重复（约束 one_name）"},
		} {
			r.Go(page[0])
			r.WaitText(page[1], page[2:]...)
			r.wantNoMixedLine(page[1])
		}
		r.stop("team-cause-" + role)
		r.AllowError("404")
		r.Go("/runs/unknown?backend=local")
		r.WaitText("main", "找不到此 ID 的运行")
		r.wantNoMixedLine("main")
	}
}

func TestActionOnManyJobsTakesThoseThatItHasCounted(t *testing.T) {
	m := newTeam(t, nil, "team_many")
	t.Cleanup(m.killRuns)
	fail := func(name string) {
		m.addCopy(name, "ordres", "orders", "")
		m.weft("run", name+".json").Want(t, 2)
	}
	fail("first")
	fail("second")
	m.serve()
	operator := m.logIn("operator")
	operator.Go("/?state=failed")
	operator.WaitText("#nights", "first.json", "second.json")
	operator.Click("#choose-all")
	fail("later")
	operator.WaitText("#nights", "later.json")
	operator.Ask("#run-again")
	operator.WaitText("#question-text", "Run 2 jobs again?")
	operator.Click("#question-yes")
	operator.WaitText("#many-answer", "of 2", "first.json", "second.json")
	if answer := operator.Text("#many-answer"); strings.Contains(answer, "later.json") {
		t.Errorf("the action has taken a job that nobody has chosen: %s", answer)
	}

	for i := range 60 { // more than one page
		m.addCopy(fmt.Sprint("idle", i), "orders", "orders_copy", "")
	}
	operator.Go("/?q=idle")
	operator.WaitText("#nights", "of 60")
	operator.Click("#choose-all")
	operator.Click(`[value="idle0.json"]`)
	operator.WaitText("#many-count", "59")
	operator.Click("#pause-jobs")
	operator.WaitText("#many-answer", "Done for 0 of 59")
}

func TestLoginKeepsTheNameAndSearchLeavesSkippedTables(t *testing.T) {
	m := newTeam(t, nil, "team_search")
	for name, rules := range map[string]string{"takes": `{"match": "orders"}`, "skips": `{"match": "orders", "skip": true}, {"match": "*"}`} {
		m.write("jobs/"+name+".json", `{"weft": 1, "job": {"content": [{"tables": [`+rules+`],
			"reader": {"connection": "shop"}, "writer": {"name": "null", "parameter": {}}}]}}`)
	}
	m.serve()
	page := chromium.Open(t, "https://"+m.Addr+"/login")
	page.AllowError("401")
	page.Type("#login-name", "viewer")
	page.Type("#login-password", "a wrong guess")
	page.Click("#log-in")
	page.Wait(query(".notice") + "&&" + query("#login-password:focus"))
	page.Type("#login-password", teamPassword)
	page.Click("#log-in")
	page.WaitText("#nights", "skips.json", "takes.json")
	page.Type("#search", "orders")
	page.Wait(`document.querySelectorAll(".night-job").length === 1`)
	page.WaitText("#nights", "takes.json")
}

func TestPhoneShowsTheStates(t *testing.T) {
	const width, height = 390, 760
	m := newFailedNight(t, "team_phone")
	operator := m.logIn("operator")
	operator.Go("/job?file=key.json")
	operator.Click("#planned .mono a")
	operator.Wait(query("#failure"))
	run := operator.Path()
	operator.Resize(width, height)
	for _, language := range []string{"en", "zh-CN"} {
		operator.Language(language)
		for _, page := range [][3]string{{"home", "/", ".night-state"}, {"jobs", "/jobs", ".list .badge"}, {"runs", "/runs", ".list .badge"},
			{"job", "/job?file=key.json", "#last-run"}, {"run", run, "#named-cause"}} {
			operator.Go(page[1])
			operator.Wait(query(page[2]))
			faults := Eval[[]string](operator.Page, `Object.entries({
				"the menu takes the place of the page": (box => box.top > 60 || box.width < innerWidth - 20)(document.querySelector("main").getBoundingClientRect()),
				"the page is too wide": [document.documentElement, ...document.querySelectorAll(".card, nav")].some(e => e.scrollWidth > e.clientWidth + 1),
				"the state is out of view": (box => box.right > innerWidth || box.bottom > innerHeight)(`+query(page[2])+`.getBoundingClientRect()),
				"nobody can log out": !document.querySelector("#log-out").checkVisibility(),
			}).filter(([, isTrue]) => isTrue).map(([fault]) => fault)`)
			if len(faults) > 0 {
				t.Errorf("%s in %s: %q", page[1], language, faults)
			}
			if *screenshots != "" {
				m.must(os.WriteFile(filepath.Join(*screenshots, "ui-phone-"+page[0]+"-"+language+".png"), operator.Screenshot(), 0o644))
			}
		}
	}
}
