package web

import (
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/retirement"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

// jobWithoutValue is dayTables.job for a variable that only a schedule sets.
func (d *dayTables) jobWithoutValue(from, to string) string {
	return strings.Replace(d.job("", from, to, ""), `"schedule": {"params": {"dt": "${today}"}}, `, "", 1)
}

func withPrivateCrontab(t *testing.T) func(*Options) {
	bin := t.TempDir()
	const crontab = "#!/bin/sh\ntouch \"$HOME/table\"\nif [ \"$1\" = - ]; then cat >\"$HOME/table\"; else cat \"$HOME/table\"; fi\n"
	failOn(t, os.WriteFile(filepath.Join(bin, "crontab"), []byte(crontab), 0o700))
	return func(o *Options) { o.Client.Environ = append(o.Client.Environ, "PATH="+bin+":/usr/bin:/bin") }
}

func TestFormsKeepTheOptionsOfASchedule(t *testing.T) {
	d := newDayTables(t)
	for by, u := range map[schedules.Scheduler]*testUI{schedules.Cron: newTestUI(t, withPrivateCrontab(t)), schedules.Server: newTestTeam(t).editor} {
		path, zone := u.writeJob("a.json", d.jobWithoutValue("orders", "stage")), map[schedules.Scheduler]string{schedules.Server: "UTC"}[by]
		_, err := schedules.Install(t.Context(), u.client, path, schedules.Options{Scheduler: by, At: d.at, Zone: zone, Strict: true,
			Params: map[string]string{"dt": "${yesterday}"}})
		failOn(t, err)
		want := func(at, value string) {
			t.Helper()
			o, err := schedules.InstalledOptions(t.Context(), u.client, path)
			if err != nil || o.At != at || o.Params["dt"] != value || len(o.Params) != 1 || !o.Strict {
				t.Errorf("%s has the options %+v: %v", by, o, err)
			}
			u.get("/job/schedule?file=a.json").want(200, "dt="+value)
		}
		w := u.openWizard("?file=a.json&step=review")
		w.has(w.Form, `name="param:dt" value="${yesterday}"`)
		w.has(w.use("param-dt", "20270102").Form, `name="variable:dt" class="mono" value="${yesterday}"`)
		u.post("/editor/schedule/local", url.Values{"draft": {w.Draft}, "text": {w.Text}, "at": {"0 2 29 2 *"}, "zone": {zone},
			"scheduler": {string(by)}, "param:dt": {"20270102"}}).want(303)
		want("0 2 29 2 *", "${yesterday}")

		form := u.formOf("a.json", "at", "0 3 29 2 *", "zone", zone, "scheduler", string(by), "variable:dt", "")
		u.post("/job/schedule/install", form).want(400, "Variables of the schedule")
		form.Set("variable:dt", "${today}")
		u.post("/job/schedule/install", form).want(303)
		want("0 3 29 2 *", "${today}")
	}
}

func TestParentsHaveAFormAndKeepTheirSchedules(t *testing.T) {
	people, d := newTestTeam(t), newDayTables(t)
	u := people.editor
	u.writeJob("a.json", d.job(d.daily(), "orders", "stage", ""))
	u.writeJob("b.json", d.jobWithoutValue("stage", "mart"))
	u.post("/job/schedule/install", u.formOf("b.json", "at", d.at, "zone", "UTC", "variable:dt", "${today}")).want(303)
	u.post("/job/schedule/install", u.formOf("b.json", "at", "", "zone", "Asia/Shanghai", "after", "a.json")).want(303)
	u.get("/job/schedule?file=b.json").want(200, "runs-after", "a.json", d.at, "dt=${today}")
	people.viewer.get("/job/schedule?file=b.json").want(200, "<code>dt</code>").lacks("${today}")
	u.get("/job/schedule?file=a.json").want(200, "runs-before", "b.json")
	u.post("/job/schedule/install", u.formOf("a.json", "at", d.at, "zone", "UTC", "after", "b.json")).want(400, "circle")
	for _, action := range []string{"/job/schedule/remove", "/job/retire"} {
		u.post(action, u.formOf("a.json")).want(400, "would never run again: b.json")
	}

	u.post("/job/schedule/install", u.formOf("b.json", "at", d.at, "zone", "UTC", "after", "")).want(303)
	u.post("/job/schedule/remove", u.formOf("a.json")).want(303)
	u.get("/job/schedule?file=a.json").want(200, "no schedule on this server")
	u.get("/job/schedule?file=b.json").want(200, "dt=${today}").lacks("runs-after")

	path := filepath.Join(u.jobs.Name(), "a.json")
	u.post("/job/schedule/install", u.formOf("a.json", "at", d.at, "zone", "UTC")).want(303)
	u.post("/job/schedule/install", u.formOf("b.json", "at", "", "after", "a.json")).want(303)
	apiUserOf(t, u).call("POST /schedules/a.json/remove", "", 400, "would never run again")
	if _, err := schedules.Install(t.Context(), u.client, path, schedules.Options{At: d.at}); err == nil || !strings.Contains(err.Error(), "b.json") {
		t.Errorf("the move of a parent to cron gets %v", err)
	}
}

func TestRetireEndsEachKindOfSchedule(t *testing.T) {
	u, d := newTestTeam(t, withPrivateCrontab(t)).editor, newDayTables(t)
	u.writeJob("written.json", d.job(d.daily(), "orders", "mart", ""))
	for by, zone := range map[schedules.Scheduler]string{schedules.Cron: "", schedules.Server: "UTC"} {
		path := u.writeJob(string(by)+".json", d.jobWithoutValue("orders", "stage"))
		o := schedules.Options{Scheduler: by, At: d.at, Zone: zone, Params: map[string]string{"dt": "${today}"}}
		_, err := schedules.Install(t.Context(), u.client, path, o)
		failOn(t, err)
		j, err := jobload.Load(u.client, path, jobload.Options{Params: map[string]string{"dt": string(by)}})
		failOn(t, err)
		run, err := start.Job(t.Context(), u.client, j, start.Options{})
		failOn(t, err)
		_, err = run.Wait(t.Context(), runhandle.WaitOptions{})
		failOn(t, err)
		_, err = retirement.Retire(t.Context(), u.client, retirement.Options{Name: j.Name, Remove: true})
		failOn(t, err)
		u.get("/job/schedule?file="+string(by)+".json").want(200, "no schedule")
	}
	u.post("/job/leftovers", u.formOf("written.json")).want(200, "written.json in server, at "+d.at)
	u.await("/job/schedule?file=written.json", d.at)
	u.post("/job/retire", u.formOf("written.json")).want(303)
	if text, err := u.jobs.ReadFile("written.json"); u.team.dispatcher.Job("written.json").Schedule != nil || strings.Contains(string(text), d.at) {
		t.Errorf("the retired job has a schedule, and the text %s: %v", text, err)
	}
}

func TestOperatorLoadsAllDaysOrNone(t *testing.T) {
	people, d := newTestTeam(t), newDayTables(t)
	u, operator, done := people.editor, people.operator, scheduler.Succeeded
	u.writeJob("a.json", d.job(d.daily(), "orders", "stage", ""))
	days := func(first, last int, more ...string) url.Values {
		return u.formOf("a.json", append(more, "first", d.day(first, time.DateOnly), "last", d.day(last, time.DateOnly))...)
	}
	operator.post("/job/back-fill", days(2, 0)).want(303)
	u.awaitRuns("a.json", done, done, done)
	d.wantRows("stage", 3)
	operator.post("/job/back-fill", days(4, 0, "skip", "on")).want(409, d.day(4, time.DateOnly)+" – "+d.day(3, time.DateOnly))

	u.post("/job/back-fill", days(3, 2, "replace", "1")).want(303)
	u.awaitRuns("a.json", done, done, done, done)
	d.wantRows("stage", 4)
	u.get("/job?file=a.json").want(200, "The day keeps its rows")
}

func TestScheduledJobWithMistakesIsNotGreen(t *testing.T) {
	u, d := newTestTeam(t).editor, newDayTables(t)
	text := d.job(d.daily(), "orders", "stage", "")
	u.writeJob("a.json", text)
	u.postJSON("/schedules/a.json/run", "{}").want(200)
	for _, broken := range []string{strings.Replace(text, `"where"`, `"whree"`, 1), strings.Replace(text, "${dt}", "${other}", 1)} {
		u.await("/?state=succeeded", "file=a.json")
		u.writeJob("a.json", broken)
		u.await("/?state=failed", "file=a.json", "The job file has mistakes")
		u.writeJob("a.json", text)
	}
}
