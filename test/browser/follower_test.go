//go:build long

package browser

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// newSyncCase is a runCase whose job syncs its tables.
func newSyncCase(t *testing.T, h *cluster.Hadoop, rows int, setting string, tables ...string) *runCase {
	c := newRunCase(t, h, rows, setting, tables...)
	job, err := os.ReadFile(filepath.Join(c.jobs, "copy.json"))
	c.must(err)
	const writer = `"writer": {"name": "mysql", "parameter": {`
	c.write("jobs/copy.json", strings.Replace(string(job), writer, writer+`"mode": "sync", `, 1))
	return c
}

// shownRun waits for the page of a run, and ends that run with the test.
func (c *runCase) shownRun(page *Page) string {
	page.Wait(`location.pathname.startsWith("/runs/")`)
	run := Eval[string](page, `location.pathname.slice("/runs/".length)`)
	c.t.Cleanup(func() { c.weft("kill", run) })
	return run
}

func (c *runCase) awaitInTarget(table, condition string, want int) {
	c.t.Helper()
	c.must(cluster.Await(c.t.Context(), rig.Timeout, condition, func(context.Context) error {
		var got int
		if err := c.db.QueryRow(fmt.Sprintf("SELECT count(*) FROM %s.%s WHERE %s", c.to, table, condition)).Scan(&got); err != nil || got != want {
			return fmt.Errorf("%d rows, want %d: %v", got, want, err)
		}
		return nil
	}))
}

func TestSavedMaskReplacesTheFollower(t *testing.T) { replaceFollower(t, nil, "local", "#editor-run") }

func TestSavedMaskReplacesTheFollowerOnYARN(t *testing.T) {
	replaceFollower(t, shared.Hadoop(t), "yarn", "#editor-submit")
}

func TestOneOfRacingFollowersStartsOnYARN(t *testing.T) {
	c := newSyncCase(t, shared.Hadoop(t), 20, `"every": "1s"`, "orders")
	starts := map[string]*rig.Running{}
	for _, home := range []string{"a", "b", "c"} { // with its own state folder, each is like another machine
		run, call := rig.RunID(home), c.call()
		call.Args = []string{"submit", "copy.json", "--detach", "--run-id", run}
		call.Env = append(slices.Clone(c.env), "HOME="+t.TempDir())
		starts[run] = c.rig.Start(t, call)
		t.Cleanup(func() { c.weft("kill", run) })
	}
	var codes []int
	for _, start := range starts {
		codes = append(codes, start.Wait(t).Code)
	}
	if slices.Sort(codes); !slices.Equal(codes, []int{0, 11, 11}) {
		t.Errorf("the exit codes are %v", codes)
	}
}

func TestFollowerOnASilentYARNRefusesALocalStart(t *testing.T) {
	c := newSyncCase(t, shared.Hadoop(t), 20, `"every": "1s"`, "orders")
	there, conf := rig.RunID("there"), t.TempDir()
	for name, property := range map[string]string{"core-site.xml": "<name>fs.defaultFS</name><value>hdfs://127.0.0.1:1</value>",
		"yarn-site.xml": "<name>yarn.resourcemanager.address</name><value>127.0.0.1:1</value>"} {
		c.must(os.WriteFile(filepath.Join(conf, name), []byte("<configuration><property>"+property+"</property></configuration>"), 0o600))
	}
	start := func(run string, env ...string) *rig.Running {
		call := c.call()
		call.Args, call.Env = []string{"run", "copy.json", "--run-id", run}, slices.Concat(c.env, env)
		return c.rig.Start(t, call)
	}
	follow := func(run string, env ...string) {
		running := start(run, env...)
		c.must(cluster.Await(t.Context(), rig.Timeout, "run "+run, func(context.Context) error {
			if active := c.weft("list").Stdout; !strings.Contains(active, run) {
				return fmt.Errorf("the active runs are:\n%s", active)
			}
			return nil
		}))
		c.weft("kill", run)
		running.Wait(t)
	}
	t.Cleanup(func() { c.weft("kill", there) })
	c.weft("submit", "copy.json", "--detach", "--run-id", there).Want(t, 0)
	start(rig.RunID("refused"), "HADOOP_CONF_DIR="+conf).Wait(t).Want(t, 11)
	c.weft("kill", there)
	follow(rig.RunID("answered")) // the cluster says that the follower has ended
	follow(rig.RunID("silent"), "HADOOP_CONF_DIR="+conf)
}

func replaceFollower(t *testing.T, h *cluster.Hadoop, backend, saveAndRun string) {
	c := newSyncCase(t, h, 20, `"every": "1s"`, "orders")
	page := c.openUI()
	page.AllowError("status of 422")
	c.start(page, backend)
	first := c.shownRun(page)
	page.Go("/job?file=copy.json")
	if page.Count("#last-run") == 0 {
		t.Errorf("the page of the job lacks its run:\n%s", page.Text("main"))
	}
	c.awaitInTarget("orders", "name REGEXP '^n[0-9]+$'", 20)
	page.Click("#run-now")
	page.WaitText("#job-answer", "runs continuously already", first)
	c.weft("run", "copy.json").Want(t, 11)
	if h != nil {
		c.weft("submit", "copy.json", "--detach").Want(t, 11)
	}

	page.Go("/editor?step=review&file=copy.json")
	page.Click("#editor-fold")
	page.Type("#editor-text", strings.Replace(page.Text("#editor-text"), `"writer":`, `"transform": {"columns": {"name": "mask(name)"}}, "writer":`, 1))
	page.Click(saveAndRun)
	second := c.shownRun(page)
	if active := c.weft("list").Stdout; strings.Contains(active, first) || !strings.Contains(active, second) {
		t.Fatalf("want only run %s:\n%s", second, active)
	}
	c.awaitInTarget("orders", "name REGEXP '^n[0-9]+$'", 0)
	c.weft("resume", first).Want(t, 11)

	page.Go("/runs/" + first)
	page.WaitText("#run-state", "Stopped")
	page.WaitText("#stopped", "a saved change has replaced it")
	if page.Count("#failure") > 0 {
		t.Errorf("the replaced run is a failure:\n%s", page.Text("#failure"))
	}
	page.Audit()
}

func TestQuestionOfAFollowerIsAnsweredAfterItsRound(t *testing.T) {
	c := newSyncCase(t, nil, 20, `"every": "1s"`, "customers", "orders")
	c.exec("INSERT INTO %s.orders VALUES (900, 'own')", c.to)
	page := c.openUI()
	c.start(page, "local")
	run := c.shownRun(page)
	page.Ask(`#questions button[value="take-over"]`)
	asked := Eval[string](page, query(`#questions [name="table"]`)+".value")
	c.must(cluster.Await(t.Context(), rig.Timeout, "the next round", func(context.Context) error {
		if said := c.weft("accept", run, "-o", "json").Stdout; !strings.Contains(said, "take-over") || strings.Contains(said, asked) {
			return fmt.Errorf("the questions are %s", said)
		}
		return nil
	}))
	page.Click("#question-yes")
	c.awaitInTarget("orders", "id = 900", 0)
	page.Wait("!" + query("#questions"))
}

func TestEachPageCountsTheChangesOfASync(t *testing.T) {
	c := newSyncCase(t, nil, 777, "", "orders")
	page := c.openUI()
	c.start(page, "local")
	page.WaitText("#run-state", "Succeeded")
	c.exec("UPDATE orders SET name = 'new' WHERE id <= 13")
	c.start(page, "local")
	page.WaitText("#run-head", "Succeeded", "Rows updated\n13")
	page.Go("/job?file=copy.json")
	page.WaitText(".job-whole .num", "13")
	page.Go("/runs")
	page.Wait(`document.querySelectorAll("#list tbody tr:first-child .num")[1].innerText === "13"`)
}

func TestOldDayThatWasNotLoadedIsNotGreen(t *testing.T) {
	u := newUser(t, nil)
	u.write("in.csv", "id\n1\n")
	u.write("jobs/day.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{
  "reader": {"name": "csv", "parameter": {"path": ["%[1]s/in.csv"], "infer": true, "header": true}},
  "writer": {"name": "txtfile", "parameter": {"path": "%[1]s/out/dt=${today}", "fileFormat": "csv", "writeMode": "sync"}}}]}}`, u.home))
	for i, day := range []string{"20260301", "20260302", "20260301"} {
		u.weft("run", "day.json", "-p", "today="+day, "--run-id", fmt.Sprint("night-", i)).Want(t, 0)
	}
	page := u.openUI()
	page.Go("/job?file=day.json")
	page.WaitText("#last-run", "Not loaded")
	page.Wait(query(".job-whole .job-cell.unloaded"))
	page.Audit()
	page.Click("#last-run")
	page.WaitText("#run-state", "Not loaded")
	page.Click(`#questions button[value="replace"]`)
	page.WaitText("#accepted", "Run the job again for that day")
	page.Audit()
}

func TestRunAgainTakesTheCorrectedJob(t *testing.T) {
	m := newTeam(t, nil, "repair")
	m.addJob("days", "ordres", "")
	m.serve()
	page := m.logIn("operator")
	page.Go("/job?file=days.json")
	page.Click("#run-now")
	page.WaitText("#run-state", "Failed")
	m.addJob("days", "orders", "")
	page.Go("/")
	page.WaitText(".night-state", "Failed")
	page.Click(`input[name="job"][value="days.json"]`)
	page.Click("#run-again")
	page.WaitText(".night-state", "Succeeded")
	page.WaitText("#nights", "300")
}
