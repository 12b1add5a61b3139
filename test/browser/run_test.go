//go:build long

package browser

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"github.com/weft-hadoop/weft/test/cluster"
)

// runCase is a job that copies the tables of one schema into another.
type runCase struct {
	*user
	db       *sql.DB
	from, to string
}

// newRunCase creates tables with so many rows, and jobs/copy.json. setting is the inside of the job's setting.
func newRunCase(t *testing.T, h *cluster.Hadoop, rows int, setting string, tables ...string) *runCase {
	c := &runCase{user: newUser(t, h)}
	c.from, c.db = c.rig.Schema(t)
	c.to, _ = c.rig.Schema(t)
	for _, table := range tables {
		c.exec("CREATE TABLE %s (id INT PRIMARY KEY, name VARCHAR(60))", table)
		c.exec("INSERT INTO %s SELECT seq, CONCAT('n', seq) FROM seq_1_to_%d", table, rows)
		c.exec("CREATE TABLE %s.%s (id INT PRIMARY KEY, name VARCHAR(10))", c.to, table)
	}
	side := func(schema, more string) string {
		return fmt.Sprintf(`{"name": "mysql", "parameter": {"url": %q, "username": %q, "password": "${env:DB_PASSWORD}"%s}}`, c.rig.JDBC(schema), cluster.DatabaseUser, more)
	}
	content := fmt.Sprintf(`"reader": %s, "writer": %s, "tables": [{"match": "*"}]`, side(c.from, ""), side(c.to, `, "table": "{table}"`))
	if len(tables) == 1 {
		table := fmt.Sprintf(`, "table": %q`, tables[0])
		content = fmt.Sprintf(`"reader": %s, "writer": %s`, side(c.from, table), side(c.to, table))
	}
	c.write("jobs/copy.json", fmt.Sprintf(`{"weft": 1, "name": "copy", "job": {"content": [{%s}], "setting": {%s}}}`, content, setting))
	return c
}

func (c *runCase) exec(format string, args ...any) {
	c.t.Helper()
	_, err := c.db.Exec(fmt.Sprintf(format, args...))
	c.must(err)
}

// wantCopied compares a table with its target.
func (c *runCase) wantCopied(table string, rows int) {
	c.t.Helper()
	var all, equal int
	c.must(c.db.QueryRow(fmt.Sprintf("SELECT COUNT(*), COUNT(s.id) FROM %s.%s t LEFT JOIN %[2]s s ON s.id = t.id AND s.name = t.name", c.to, table)).Scan(&all, &equal))
	if all != rows || equal != rows {
		c.t.Fatalf("the target %s has %d rows, of which %d are those of the source; want %d", table, all, equal, rows)
	}
}

// start starts the job from the list of jobs, and returns the id of the run.
func (c *runCase) start(page *Page, backend string) string {
	c.t.Helper()
	page.Go("/jobs")
	page.Click(`button[name="backend"][value="` + backend + `"]`)
	page.Wait(`location.pathname.startsWith("/runs/")`)
	return Eval[string](page, `location.pathname.slice("/runs/".length)`)
}

func TestResumeFailedRunAndReplayItsDirtyRows(t *testing.T) {
	c := newRunCase(t, nil, 50, "", "customers", "orders")
	c.exec(`UPDATE orders SET name = '=PRIVATE(<img src=x onerror=alert(1)>)' WHERE id IN (7, 8)`)
	page := c.openUI()
	c.start(page, "local")
	page.WaitText("#run-state", "Failed")
	page.WaitText("#run-tables tbody tr", "orders", "Failed")
	page.Click("#show-logs")
	page.WaitText("#run-log", "table ended")
	if html := Eval[string](page, "document.documentElement.outerHTML"); strings.Contains(html, "PRIVATE") {
		t.Fatalf("the page shows a value:\n%s", html)
	}
	page.Audit()
	page.Click("#values")
	page.WaitText("#run-tables", "<img src=x")

	page.WaitText("#action", "Show the dirty rows")
	page.Click("#other-steps summary")
	page.Type(`#failure input[name="amount"]`, "2")
	page.Wait(`document.querySelector('#failure input[name="amount"]').focus() ?? true`)
	page.Press(kb.Enter)
	page.Click("#question-yes")
	page.WaitText("#run-state", "Succeeded")
	c.wantCopied("customers", 50)
	c.wantCopied("orders", 48)
	page.Click("#verify")
	page.WaitText("#verified", "exactly the rows", "98 rows")

	page.Click("#dirty")
	page.WaitText("main", "orders · 2 rows", "too_long")
	if strings.Contains(page.Text("main"), "PRIVATE") {
		t.Fatal("the groups show a value")
	}
	page.Click(`a[data-target="#rows-0"]`)
	page.WaitText("#rows-0", "=PRIVATE(<img src=x")
	if file := Eval[string](page, `fetch(document.querySelector('a[href$="csv"]').href).then(r => r.text())`); !strings.Contains(file, `"7","'=PRIVATE(`) {
		t.Errorf("the export is %s", file)
	}
	page.Click(`form[data-target="#replay-0"] button`)
	page.WaitText("#replay-0", "2 rows and a job")
	page.Audit()
	c.exec("ALTER TABLE %s.orders MODIFY name VARCHAR(60)", c.to)
	command := strings.Fields(page.Text("#replay-0 pre"))
	variable, _, _ := strings.Cut(command[0], "=")
	c.env = append(c.env, variable+"="+cluster.DatabasePassword)
	c.weft("run", command[len(command)-1]).Want(t, 0)
	c.wantCopied("orders", 50)
}

func TestRunSurvivesTheEndOfTheServer(t *testing.T) {
	c := newRunCase(t, nil, 100000, `"speed": {"channel": 2, "record": 100}`, "orders")
	link, server := c.startUI()
	page := chromium.Open(t, link)
	run := c.start(page, "local")
	t.Cleanup(func() { c.weft("kill", run) })
	page.WaitText("#limit", "The speed limit")
	page.Wait(`document.querySelector("#rate path")`)
	page.Click("#settings summary")
	page.Wait(`(window.head = document.querySelector("#run-head"), document.querySelector("#kill").focus()) ?? true`)
	page.Wait("!window.head.isConnected")
	if page.Count("#kill:focus") != 1 || page.Count("#settings[open]") != 1 {
		t.Error("polling has taken the focus, or closed the settings")
	}
	page.Click("#settings summary")
	page.Audit()

	c.wantDetached(run)
	page.Go("about:blank")
	server.Signal(t, os.Interrupt)
	server.Wait(t)
	c.write("jobs/copy.json", "{}")
	page = c.openUI()
	page.Go("/runs/" + run + "?backend=local")
	page.WaitText("#run-state", "Running")
	page.Click("#kill")
	page.WaitText("#failure", "The run was killed")
	c.exec("DELETE FROM orders WHERE id %% 1000 > 0 AND id NOT IN (SELECT id FROM %s.orders)", c.to) // so that little is left
	var rows int
	c.must(c.db.QueryRow("SELECT COUNT(*) FROM orders").Scan(&rows))
	page.Click(`#failure button[value="resume"]`)
	page.WaitText("#run-state", "Succeeded")
	c.wantCopied("orders", rows)
	page.WaitText("#limit", "What limited the run", "The speed limit")
	page.WaitText("#timeline", "New execution")
	page.Click(`button[value="zh-CN"]`)
	page.WaitText("#limit", "限速")
}

// wantDetached checks that the process of a local run shows no secret, and is out of the reach of a terminal.
func (c *runCase) wantDetached(run string) {
	c.t.Helper()
	read := func(name string) string {
		text, err := os.ReadFile(name)
		c.must(err)
		return string(text)
	}
	claims, err := filepath.Glob(filepath.Join(c.home, ".weft/runs", run, "gen-*"))
	c.must(err)
	process := "/proc/" + regexp.MustCompile(`process (\d+)`).FindStringSubmatch(read(claims[0]))[1]
	if shown := read(process+"/environ") + read(process+"/cmdline"); strings.Contains(shown, "DB_PASSWORD") {
		c.t.Errorf("the process of the run shows %q", shown)
	}
	if stat := strings.Fields(read(process + "/stat")); stat[5] != stat[0] {
		c.t.Errorf("process %s is in the session %s, where Ctrl-C reaches it", stat[0], stat[5])
	}
}
