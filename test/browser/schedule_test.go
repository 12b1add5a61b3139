//go:build long

package browser

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// editJob replaces a text in a job file.
func (m *team) editJob(name, old, text string) {
	m.t.Helper()
	before, err := os.ReadFile(filepath.Join(m.jobs, name))
	m.must(err)
	m.write("jobs/"+name, strings.Replace(string(before), old, text, 1))
}

// The schedule gets its variable on the page, keeps it through the wizard, loads its days, and ends with its job.
func TestLifeOfAnInstalledSchedule(t *testing.T) {
	m := newTeam(t, nil, "installed_schedule")
	t.Cleanup(m.killRuns)
	m.addJob("sales", "orders", "")
	m.editJob("sales.json", "${yesterday}", "${bizdate}")
	m.serve()
	latest := time.Now().UTC().Add(-12 * time.Hour)
	editor := m.logIn("editor")
	editor.Go("/job?file=sales.json")
	editor.Click("#set-schedule summary")
	editor.Type("#schedule-at", latest.Format("0 15 * * *"))
	editor.Type("#schedule-zone", "UTC")
	editor.Type("#variable-bizdate", "${yesterday}")
	editor.Audit()
	editor.Click("#install-schedule")
	editor.WaitText("#scheduled-values", "bizdate=${yesterday}")

	editor.Go("/editor?step=review&file=sales.json")
	editor.WaitText("#param-bizdate", "${yesterday}")
	editor.Type("#param-bizdate", "20270102")
	editor.Type("#when-at", latest.Format("1 15 * * *"))
	editor.Audit()
	editor.Click("#editor-schedule")
	editor.WaitText("#schedule .facts", latest.Format("1 15 * * *"))
	editor.WaitText("#scheduled-values", "bizdate=${yesterday}")

	day := func(back int) string { return latest.AddDate(0, 0, -back).Format(time.DateOnly) }
	backFill := func(r *tour, first, last int, button string) {
		r.Go("/job?file=sales.json")
		r.Click("#back-fill summary")
		r.Choose("#first-day", day(first))
		r.Choose("#last-day", day(last))
		r.Click(button)
	}
	operator := m.logIn("operator")
	backFill(operator, 3, 1, "#start-back-fill")
	m.await("three days", func() bool { return m.succeeded() == 3 && m.hasRows("sales", 900) })
	backFill(operator, 5, 1, "#start-back-fill")
	operator.WaitText("#planned-answer", "Nothing was started", day(5)+" – "+day(4))
	backFill(editor, 4, 3, "#replace-days")
	editor.WaitText("#planned", "The day keeps its rows")
	m.await("four days", func() bool { return m.succeeded() == 4 && m.hasRows("sales", 1200) })

	m.editJob("sales.json", `"where"`, `"whree"`)
	operator.Go("/")
	operator.WaitText("#nights tbody tr", "Failed", "The job file has mistakes")
	m.editJob("sales.json", `"whree"`, `"where"`)
	operator.WaitText("#nights tbody tr", "Succeeded")

	editor.Go("/job?file=sales.json")
	editor.Click("#retire")
	editor.WaitText("#retirement", "sales.json in server")
	editor.Click("#start-retire")
	editor.WaitText("#retirement", "The job is retired")
	editor.WaitText("#schedule", "no schedule on this server")
}

func TestChildGetsItsParentOnItsPageAndFollowsIt(t *testing.T) {
	m := newTeam(t, nil, "chosen_parents")
	t.Cleanup(m.killRuns)
	m.weft("sync", "shop/orders", "shop/mirror", "--save", "mirror.json").Want(t, 0)
	m.weft("sync", "shop/mirror", "shop/report", "--save", "report.json").Want(t, 0)
	m.scheduleSince(0, []string{"mirror"})
	m.serve()
	editor := m.logIn("editor")
	editor.Go("/job?file=report.json")
	editor.Click("#set-schedule summary")
	editor.Type("#schedule-at", "")
	editor.Choose("#add-parent", "mirror.json")
	editor.Audit()
	editor.Click("#install-schedule")
	editor.WaitText("#runs-after", "mirror.json")

	editor.Go("/job?file=mirror.json")
	editor.WaitText("#runs-before", "report.json")
	editor.Click("#remove-schedule")
	editor.WaitText("#schedule-removal", "would never run again", "report.json")
	editor.Click("#run-now")
	m.await("both jobs", func() bool { return m.succeeded() == 2 && m.hasRows("report", 6000) })

	editor.Go("/job?file=report.json")
	editor.Click("#remove-schedule")
	editor.WaitText("#schedule", "no schedule on this server")
	editor.Go("/job?file=mirror.json")
	editor.Click("#remove-schedule")
	editor.WaitText("#schedule", "no schedule on this server")
}
