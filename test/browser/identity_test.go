//go:build long

package browser

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// addIncrement writes a job without a name that adds the new orders to a table.
func (m *team) addIncrement(file, table, create string) {
	m.write("jobs/"+file, fmt.Sprintf(`{"weft": 1, "job": {"content": [{
  "reader": {"connection": "shop", "parameter": {"table": "orders", "increColumn": "id"}},
  "writer": {"connection": "shop", "parameter": {"table": %q, "create": %q}}
}]}}
`, table, create))
}

func (r *tour) wantNoText(selector, text string) {
	r.user.t.Helper()
	if got := r.Text(selector); strings.Contains(got, text) {
		r.user.t.Errorf("%s has %q: %s", r.Path(), text, got)
	}
}

func TestJobsOfOneNameKeepTheirRunsAndPositions(t *testing.T) {
	m := newTeam(t, nil, "namesakes")
	m.addIncrement("sales/daily.json", "lacking", "never")
	m.addIncrement("hr/daily.json", "staff", "missing")
	m.weft("run", "sales/daily.json", "--run-id=of-sales").Want(t, 2)
	m.weft("run", "hr/daily.json", "--run-id=of-hr").Want(t, 0)
	m.serve()
	r := m.logIn("editor")
	r.WaitText(`tr:has([value="hr/daily.json"]) .night-state`, "Succeeded")
	r.WaitText(`tr:has([value="sales/daily.json"]) .night-state`, "Failed")

	r.Go("/job?file=sales/daily.json")
	r.WaitText("#last-run", "Failed")
	r.wantNoText("main", "of-hr")
	r.Click("#retire")
	r.WaitText("#retirement", "of-sales")
	r.Click("#start-retire")
	r.WaitText("#retirement", "The job is retired")
	r.Go("/job?file=hr/daily.json")
	r.WaitText("#positions", "6000", "of-hr")
	r.WaitText("#last-run", "Succeeded")
}

func TestRestoredVersionOfARenamedJobContinues(t *testing.T) {
	m := newTeam(t, nil, "restored_version")
	m.addIncrement("events.json", "clicks", "missing")
	m.weft("run", "events.json", "--run-id=before").Want(t, 0)
	m.serve()
	r := m.logIn("editor")
	r.Go("/job?file=events.json")
	r.Click("#rename summary")
	r.Type("#rename-to", "logs/clicks.json")
	r.Click("#rename-job")
	r.Wait(`location.search.includes("clicks")`)
	r.Click("#versions")
	r.Click("#version-1 button")
	r.Go("/job?file=logs/clicks.json")
	r.WaitText("#positions", "6000", "before")
	r.Click("#run-now")
	awaitRun(r.Page, "")
	if !m.hasRows("clicks", 6000) {
		t.Error("the target does not have each row once")
	}
}

func TestNewJobInThePlaceOfADeletedOneBackFillsItsDays(t *testing.T) {
	m := newTeam(t, nil, "deleted_job")
	t.Cleanup(m.killRuns)
	m.addJob("sales", "orders", "")
	m.addJob("returns", "orders", "")
	day := m.scheduleSince(1, []string{"sales"})
	m.serve()
	m.await("the first night", func() bool { return m.succeeded() == 1 })
	r := m.logIn("editor")
	r.Go("/job?file=sales.json")
	r.Click("#rename summary")
	r.Click("#delete-job")
	r.Wait(`location.pathname === "/"`)
	r.Go("/editor?file=returns.json")
	r.saveAs("sales.json")
	m.scheduleSince(0, []string{"sales"})
	r.Go("/job?file=sales.json")
	r.WaitText("main", "No runs yet")
	r.Go("/")
	r.WaitText(`tr:has([value="sales.json"]) .night-job`, "next")
	if cells := r.Count("a.job-cell"); cells > 0 {
		t.Errorf("%d days have a run", cells)
	}
	r.Click(`[name="job"][value="sales.json"]`)
	for _, field := range []string{"#first-day", "#last-day"} {
		r.act(field, "e.value = "+asJSON(day))
	}
	r.Click("#back-fill-jobs")
	r.WaitText("#many-answer", "Done for 1 of 1")
	m.await("the back-fill", func() bool { return m.hasRows("returns", 300) })
}

// saveAs saves the job of the editor.
func (p *Page) saveAs(file string) {
	p.Type("#editor-file", file)
	p.Click("#editor-save")
	p.Wait(`new URLSearchParams(location.search).get("file") === ` + asJSON(file))
}

func TestUploadIntoACopyLeavesTheOriginal(t *testing.T) {
	u := newUser(t, nil)
	page := u.openUI()
	upload := func(name, content string) {
		page.act("#upload", fmt.Sprintf(`const list = new DataTransfer();
			list.items.add(new File([%q], %q));
			e.files = list.files; e.dispatchEvent(new Event("change", {bubbles: true}))`, content, name))
		page.WaitText("#uploaded", name)
	}
	page.Go("/editor")
	upload("prices.csv", "id\n1\n")
	upload("wrong.csv", "id\n9\n")
	page.saveAs("original.json")
	page.saveAs("copy.json")
	upload("prices.csv", "id\n2\n")
	page.Click(`#uploaded [value="unload:wrong.csv"]`)
	page.saveAs("copy.json")
	for file, want := range map[string]string{"original.json": "id\n1\nid\n9\n", "copy.json": "id\n2\n"} {
		text, err := os.ReadFile(filepath.Join(u.jobs, file))
		u.must(err)
		_, folder, _ := strings.Cut(string(text), "/.uploads/")
		names, _ := filepath.Glob(filepath.Join(u.jobs, ".uploads", folder[:12], "*"))
		got := ""
		for _, name := range names {
			content, err := os.ReadFile(name)
			u.must(err)
			got += string(content)
		}
		if got != want {
			t.Errorf("%s reads %q, want %q", file, got, want)
		}
	}
}
