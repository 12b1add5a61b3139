//go:build long

package browser

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestFollowRunOnYARNThroughKilledMaster(t *testing.T) {
	c := newRunCase(t, shared.Hadoop(t), 6000, `"speed": {"channel": 2, "record": 100}`, "orders")
	link, server := c.startUI()
	page := chromium.Open(t, link)
	run := c.start(page, "yarn")
	app := server.Application(t, c.rig, run)
	page.WaitText("#limit", "The speed limit")
	page.Wait(`document.querySelector("#rate path") && document.querySelector("#timeline .course-bar.running")`)

	var master cluster.Container
	server.Until(t, rig.Timeout, "the ApplicationMaster", func(context.Context) error {
		_, masters, err := c.rig.Programs(app)
		if len(masters) == 0 {
			return errors.Join(err, errors.New("none lives"))
		}
		master = masters[0]
		return nil
	})
	c.must(master.Kill())
	page.WaitText("#run-head", "Execution 2")
	page.WaitText("#timeline", "Master lost")

	proxied := chromium.Open(t, c.rig.Hadoop.RMWeb+"/proxy/"+app+"/")
	proxied.AllowError("favicon.ico")
	proxied.WaitText("#timeline", "Master lost")
	if proxied.Count("#rate path") == 0 || proxied.Count("script, button, form") > 0 || Eval[string](proxied, `getComputedStyle(document.querySelector("main")).display`) != "flex" {
		t.Errorf("the page of the master lacks its chart or its style, or has controls:\n%s", proxied.Text("main"))
	}
	proxied.Go("about:blank")

	page.Wait(`document.querySelector("#run-state").innerText.includes("Succeeded") && !document.querySelector("[data-poll]")`)
	c.wantCopied("orders", 6000)
	if timeline := page.Text("#timeline"); page.Count("#rate .course-restart") != 1 || page.Count(".course-bar.running") > 0 || !strings.Contains(timeline, "Master lost") {
		t.Errorf("the ended run has the timeline %s", timeline)
	}
	page.Audit()
}

func TestSubmitFromWizardThenKillAndResumeOnYARN(t *testing.T) {
	c := newRunCase(t, shared.Hadoop(t), 100000, `"speed": {"channel": 2, "record": 200}`, "orders")
	page := c.openUI()
	page.Go("/editor?file=copy.json&step=review")
	page.Click("#editor-submit")
	page.Wait(`location.pathname.startsWith("/runs/") && location.search.includes("yarn")`)
	page.WaitText("#limit", "The speed limit")
	page.Click("#kill")
	page.WaitText("#failure", "The run was killed")
	c.exec("DELETE FROM orders WHERE id %% 1000 > 0 AND id NOT IN (SELECT id FROM %s.orders)", c.to) // so that little is left
	var rows int
	c.must(c.db.QueryRow("SELECT COUNT(*) FROM orders").Scan(&rows))
	page.Click(`#failure button[value="resume"]`)
	page.WaitText("#run-state", "Succeeded")
	c.wantCopied("orders", rows)
	page.Click("#verify")
	page.WaitText("#verified", "exactly the rows")
}

// The pages of an active run pass the checks of TestTour: that of weft ui, and that of the ApplicationMaster.
func TestTourOfActiveRun(t *testing.T) {
	c := newRunCase(t, shared.Hadoop(t), 60000, `"speed": {"channel": 2, "record": 400}`, "customers", "orders", "products")
	link, server := c.startUI()
	r := &tour{user: c.user, Page: chromium.Open(t, link)}
	r.Resize(1280, 640)
	run := c.start(r.Page, "yarn")
	t.Cleanup(func() { c.weft("kill", run) })
	app := server.Application(t, c.rig, run)
	r.WaitText("#limit", "The speed limit")
	for _, r.language = range []string{"en", "zh-CN"} {
		r.Language(r.language)
		r.Go("/runs/" + run + "?backend=yarn")
		r.Wait(query("#rate path"))
		r.stop("active")
	}
	r.Go("about:blank")

	r = &tour{user: c.user, Page: chromium.Open(t, c.rig.Hadoop.RMWeb+"/proxy/"+app+"/"), language: "en"}
	r.AllowError("favicon.ico")
	r.Resize(1280, 640)
	r.Wait(query("#rate path"))
	r.stop("master")
}

// A start is refused, and then the run fails on the cluster. The operator reads both causes, and kills a later run.
func TestOperatorReadsCausesAndKillsOnYARN(t *testing.T) {
	m := newTeam(t, shared.Hadoop(t), "submitted_causes")
	m.addBadRows()
	name := fmt.Sprint("people", os.Getpid()) // the cluster may know the runs of an earlier test
	m.addCopy(name, "persons", "keyed", "")
	m.execute("CREATE TABLE DB.slow (id int, day date)")
	m.addCopy("slow"+name, "orders", "slow", `"speed": {"record": 10}`)
	m.serve()
	operator := m.logIn("operator")
	operator.Go("/job?file=" + name + ".json")
	operator.Click("#submit-now")
	operator.WaitText("#job-answer", "The source has no table persons", "Have it created")

	m.execute("RENAME TABLE DB.people TO DB.persons")
	operator.Click("#submit-now")
	operator.Wait(`location.pathname.startsWith("/runs/") && location.search.includes("yarn")`)
	operator.WaitText("#failure", "The key exists already (constraint one_name)", "Have the rows corrected")
	operator.wantNoValue()
	operator.Go("/")
	operator.WaitText("#nights", "Failed", "The key exists already")

	operator.Go("/job?file=slow" + name + ".json")
	operator.Click("#submit-now")
	operator.WaitText("#limit", "The speed limit")
	operator.Click("#kill")
	operator.WaitText("#failure", "The run was killed")
	m.await("the end of the run", func() bool { return strings.Contains(m.stored("runs"), `"state": "killed"`) })
}
