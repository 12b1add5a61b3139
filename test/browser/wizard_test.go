//go:build long

package browser

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// databaseAtHome creates or opens a database of SQLite in the home folder.
func (u *user) databaseAtHome(name string, statements ...string) *sql.DB {
	u.t.Helper()
	db, err := sql.Open("sqlite", filepath.Join(u.home, name))
	u.must(err)
	u.t.Cleanup(func() { db.Close() })
	u.execute(db, statements...)
	return db
}

// openWizardOn opens a new job from in.db to a new connection "out", in the step Target.
func (u *user) openWizardOn(target string) *Page {
	u.t.Helper()
	u.write(".weft/site.json", fmt.Sprintf(`{"connections": {"in": {"url": "sqlite:%s/in.db"}}}`, u.home))
	page := u.openUI()
	page.Go("/editor?source=in&step=target")
	page.addFileTarget(filepath.Join(u.home, target))
	return page
}

func (p *Page) addFileTarget(path string) {
	p.t.Helper()
	p.Click("#new-sqlite")
	p.Type("#connection-path", path)
	p.Type("#connection-name", "out")
	p.Click("#connection-save")
	p.Wait(query("#writer-edit"))
}

func (p *Page) dropFile(name, content string) {
	p.t.Helper()
	p.act("#upload", fmt.Sprintf(`const list = new DataTransfer(); list.items.add(new File([%s], %q));
		e.files = list.files; e.dispatchEvent(new Event("change", {bubbles: true}))`, asJSON(content), name))
}

func (p *Page) runFromReview() {
	p.t.Helper()
	p.Click("#go-review")
	p.Click("#editor-run")
	awaitRun(p, "")
}

func TestReviewPrunesTheClearValuesOfARenamedColumn(t *testing.T) {
	u := newUser(t, nil)
	u.databaseAtHome("in.db", "CREATE TABLE a (id INTEGER PRIMARY KEY, pin TEXT, mail TEXT)", "INSERT INTO a VALUES (1, 'clear', 'ann')")
	page := u.openWizardOn("out.db")
	page.runFromReview()
	page.Go("/editor?step=columns&file=in-to-out.json")
	page.Choose("#way-1", "NULL")
	page.Type("#rename-1", "code")
	page.Click("#go-review")
	page.WaitText("#editor-checked", "may keep clear values", "--prune, which drops the column")
	page.Audit()
	page.Click("#editor-checked [data-start]")
	awaitRun(page, "")
	target := u.databaseAtHome("out.db")
	u.wantValue(target, "SELECT group_concat(name) FROM pragma_table_info('a')", "id,mail,code")

	page.Go("/editor?step=columns&file=in-to-out.json")
	page.Choose("#way-2", "drop")
	page.Click("#go-review")
	page.Click("#editor-run")
	page.WaitText("#run-state", "Failed")
	refused := page.Path()
	page.Click("#prune")
	awaitRun(page, refused)
	u.wantValue(target, "SELECT group_concat(name) FROM pragma_table_info('a')", "id,code")
}

func TestTickedTablesAreTheOnlyTables(t *testing.T) {
	u := newUser(t, nil)
	source := u.databaseAtHome("in.db", "CREATE TABLE a (id INTEGER PRIMARY KEY)", "CREATE TABLE b (id INTEGER PRIMARY KEY)")
	page := u.openWizardOn("out.db")
	page.Click("#go-tables")
	page.Wait(query("#tables-future:checked"))
	page.Click("#tables-none")
	page.Click("#choose-0")
	page.Wait(query("#tables-future:not(:checked)"))
	page.Audit()
	page.runFromReview()
	const copied = "SELECT group_concat(name) FROM (SELECT name FROM sqlite_schema WHERE length(name) = 1 ORDER BY name)"
	target := u.databaseAtHome("out.db")
	u.execute(source, "CREATE TABLE c (id INTEGER PRIMARY KEY)")
	u.weft("run", "in-to-out.json").Want(t, 0)
	u.wantValue(target, copied, "a")
	first := page.Path()
	page.Click("#run-again")
	awaitRun(page, first)
	if page.WaitText("#lacks", "b, c"); page.Count("#lacks .warn") > 0 {
		t.Error("the tables that were left out are a warning again")
	}

	page.Go("/editor?step=tables&file=in-to-out.json")
	page.Click("#tables-reload")
	page.Click("#tables-future")
	page.Click("#editor-save")
	u.execute(source, "CREATE TABLE d (id INTEGER PRIMARY KEY)")
	u.weft("run", "in-to-out.json").Want(t, 0)
	u.wantValue(target, copied, "a,d")
}

func TestListAndWizardAskBeforeASecondAppend(t *testing.T) {
	c := newRunCase(t, nil, 5, "", "orders")
	c.exec("ALTER TABLE %s.orders DROP PRIMARY KEY", c.to)
	page := c.openUI()
	c.start(page, "local")
	awaitRun(page, "")
	page.Go("/jobs")
	page.Ask(`button[name="backend"]`)
	page.Ask("#question-yes")
	page.WaitText("#question", "twice")
	page.Click("#question-no")
	page.Go("/editor?step=review&file=copy.json")
	page.Ask("#editor-run")
	page.WaitText("#question", "twice")
	c.wantCopied("orders", 5)
	page.Click("#question-yes")
	awaitRun(page, "")
	c.wantCopied("orders", 10)
}

func TestTakeOverDoesNotFollowAnEditedConnection(t *testing.T) {
	u := newUser(t, nil)
	filled := func(name, id string) *sql.DB {
		return u.databaseAtHome(name, "CREATE TABLE a (id INTEGER PRIMARY KEY)", "INSERT INTO a VALUES ("+id+")")
	}
	filled("in.db", "1")
	test, other := filled("test.db", "2"), filled("other.db", "3")
	page := u.openWizardOn("test.db")
	page.Click("#go-review")
	page.Click("#editor-checked [data-start]")
	awaitRun(page, "")
	u.wantValue(test, "SELECT id FROM a", "1")
	page.Go("/editor?step=target&file=in-to-out.json")
	page.Click("#writer-edit")
	page.Type("#connection-path", u.home+"/other.db")
	page.Click("#connection-save")
	page.Click("#go-review")
	page.WaitText("#editor-checked", "has found problems", "--take-over")
	page.Click("#editor-run")
	page.WaitText("#run-state", "Failed")
	u.wantValue(other, "SELECT id FROM a", "3")
}

func TestReplayHasALineThatDoesNotFitItsType(t *testing.T) {
	u := newUser(t, nil)
	page := u.openUI()
	page.Go("/editor")
	page.dropFile("a.csv", "id,n\n1,1\n2,abc\n")
	page.WaitText("#reader-tested", "It has 1 table.")
	page.Click("#editor-next")
	page.addFileTarget(u.home + "/out.db")
	page.Click("#other-modes summary")
	page.Click("#mode-append")
	page.Click("#go-columns")
	page.Choose("#type-1", "bigint")
	page.Click("#go-review")
	page.Click("#editor-run")
	page.Click("#other-steps summary")
	page.Click(`#failure form:has(input[name="amount"]) button`)
	page.WaitText("#run-state", "Succeeded")
	page.Click("#dirty")
	page.Click(`form[data-target="#replay-0"] button`)
	page.WaitText("#replay-0", "A file with 1 row")
	file := page.Text("#replay-0 code")
	rows, err := os.ReadFile(file)
	u.must(err)
	u.must(os.WriteFile(file, []byte(strings.Replace(string(rows), `"abc"`, `"2"`, 1)), 0o600))
	page.Click("#replay-0 a")
	page.runFromReview()
	u.wantValue(u.databaseAtHome("out.db"), "SELECT sum(n) FROM a", "3")
}

func TestTargetInAMissingFolderFailsItsTest(t *testing.T) {
	u := newUser(t, nil)
	u.databaseAtHome("in.db", "CREATE TABLE a (id INTEGER PRIMARY KEY)")
	page := u.openWizardOn("missing/out.db")
	page.WaitText("#writer-tested", "create the folder "+u.home+"/missing")
	u.must(os.Mkdir(u.home+"/missing", 0o700))
	page.Click("#writer-test")
	page.WaitText("#writer-tested", "The first run creates it")
	page.runFromReview()
}

func TestBackAndThemeKeepTheDraft(t *testing.T) {
	u := newUser(t, nil)
	u.databaseAtHome("in.db", "CREATE TABLE a (id INTEGER PRIMARY KEY)")
	page := u.openWizardOn("out.db")
	page.Click("#go-review")
	page.Wait("history.back() ?? true")
	page.Wait(query("#writer-use-out:checked"))
	page.Wait("history.forward() ?? true")
	page.WaitText("#editor-checked", "ready to run")
	page.Type("#editor-file", "typed")
	page.Click(`button[name="theme"][value="dark"]`)
	page.Wait(query(`html[data-theme="dark"]`))
	page.Click("#editor-save")
	if text := u.readJob("typed.json"); !strings.Contains(text, `"out"`) {
		t.Errorf("the job is %s", text)
	}
}

func TestOpenPageOutlastsARestartOfTheServer(t *testing.T) {
	m := newTeam(t, nil, "restarted")
	m.addJob("sales", "orders", "")
	server := m.serve()
	editor := m.logIn("editor")
	editor.AllowError("/job?file=sales.json") // the page polls while the server is away
	editor.Go("/job?file=sales.json")
	server.Signal(t, syscall.SIGTERM)
	server.Wait(t)
	m.serve()
	Eval[bool](editor.Page, `fetch("/login", {method: "POST", body: new URLSearchParams({name: "editor", password: `+asJSON(teamPassword)+`})}).then(r => r.ok)`)
	editor.Click("#run-now")
	awaitRun(editor.Page, "")
}
