//go:build long

package browser

import (
	"context"
	"errors"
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
	server.Until(t, rig.Patience, "the ApplicationMaster", func(context.Context) error {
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
