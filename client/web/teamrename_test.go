package web

import (
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/accounts"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

func TestRenamedJobLoadsNoDayAgain(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	s.job("a.json", "", ordersOfToday, `"table": "a", "create": "missing"`)
	s.schedule("a.json", 2)
	u.awaitRuns("a.json", scheduler.Succeeded, scheduler.Succeeded)
	u.post("/job/pause", u.formOf("a.json")).want(303)
	u.csvJob("taken", "1\n")
	for to, status := range map[string]int{"taken": 409, "../b": 400, ".weft-team/b": 400, "1/2/3/4/5/b": 400, "": 400} {
		u.post("/job/rename", u.formOf("a.json", "to", to)).want(status)
	}
	u.post("/job/rename", u.formOf("a.json", "to", "shop/b")).want(303)
	u.get("/job?file=a.json").want(404)
	u.get("/job?file=shop/b.json").want(200, "<h1>a</h1>", `id="paused"`, "a.json-at-"+s.planned.Format("20060102"))
	u.get("/job/versions?file=shop/b.json").want(200, "Version 2", "found on the disk")
	u.get("/audit?q=rename").want(200, "file=a.json to=shop/b")
	u.post("/job/continue", u.formOf("shop/b.json")).want(303)
	day := s.planned.Format(time.DateOnly)
	u.post("/job/back-fill", u.formOf("shop/b.json", "first", day, "last", day)).want(409)
	u.awaitRuns("shop/b.json", scheduler.Succeeded, scheduler.Succeeded)
	s.wantRows("a", 2)

	s.job("a.json", "", ordersOfToday, `"table": "other", "create": "missing"`) // a new job must not take those runs for its own
	s.schedule("a.json", 2)
	u.awaitRuns("a.json", scheduler.Succeeded, scheduler.Succeeded)
	s.wantRows("other", 2)
}

func TestRenamedJobKeepsItsPosition(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	u.runFile(s.job("a.json", "", `"table": "orders", "increColumn": "id"`, `"table": "a", "create": "missing"`), "first")
	u.post("/job/rename", u.formOf("a.json", "to", "b.json")).want(303)
	s.exec(s.from, "INSERT INTO orders VALUES (9, 0, '')")
	if r := u.runFile(filepath.Join(u.jobs.Name(), "b.json"), "second"); r.RowsWritten != 1 {
		t.Errorf("the second run has written %d rows: %s", r.RowsWritten, r.Cause)
	}
	s.wantRows("a", 5)
}

func TestChildrenFollowARenameAndPreventADeletion(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	const content = "job:\n  content:\n    - reader: {name: csv, parameter: {path: [/a.csv], infer: true}}\n      writer: {name: 'null', parameter: {}}\n"
	u.writeJob("a.yaml", "weft: 1\nschedule: {at: 0 2 29 2 *, zone: UTC}\n"+content)
	u.writeJob("plain.yaml", "weft: 1\nschedule:\n  after:\n    - a.yaml # first\n"+content)
	u.writeJob("quoted.yaml", "weft: 1\nschedule: {after: ['a.yaml', plain.yaml]}\n"+content)
	u.newShop().job("c.json", `"description": "a.yaml", "schedule": {"after": ["a.yaml"]},`, `"table": "orders"`, `"table": "c"`)
	u.post("/job/delete", u.formOf("a.yaml")).want(409, "c.json, plain.yaml, quoted.yaml")
	since := u.team.dispatcher.Job("a.yaml").Schedule.Since
	u.post("/job/rename", u.formOf("a.yaml", "to", "b")).want(303)
	for file, want := range map[string]string{"b.yaml": "\nname: \"a\"\njob:", "plain.yaml": `- "b.yaml" # first`,
		"quoted.yaml": `["b.yaml", plain.yaml]`, "c.json": `"description": "a.yaml", "schedule": {"after": ["b.yaml"]}`} {
		if text, err := u.jobs.ReadFile(file); !strings.Contains(string(text), want) {
			t.Errorf("%s has %s: %v", file, text, err)
		}
		if j := u.team.dispatcher.Job(file); j.Schedule == nil || j.Fault != "" || !j.Schedule.Since.Equal(since) {
			t.Errorf("%s has lost its schedule: %+v", file, j)
		}
	}
	u.await("/", "after b.yaml")

	u.post("/job/delete", u.formOf("c.json")).want(303)
	failOn(t, u.team.dispatcher.ReadSchedules())
	if _, err := u.jobs.Stat("c.json"); !os.IsNotExist(err) || u.team.dispatcher.Job("c.json").Schedule != nil {
		t.Errorf("the deleted job has its file or its schedule: %v", err)
	}
	u.get("/audit?q=delete").want(200, "file=c.json")
}

func TestFirstPageSaysForWhichJobARunWaits(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	s.job("a.json", "", ordersOfToday, `"table": "a"`)
	s.schedule("a.json", 1)
	u.awaitRuns("a.json", scheduler.Failed)
	s.job("b.json", `"schedule": {"after": ["a.json"]},`, ordersOfToday, `"table": "b", "create": "missing"`)
	failOn(t, u.team.dispatcher.ReadSchedules())
	u.post("/runs", u.formOf("b.json")).want(303)
	u.await("/", "waits for a.json, which has failed")
	s.exec(s.to, "CREATE TABLE a (id INT, day INT, note TEXT)")
	u.post("/jobs/run-again", url.Values{"job": {"a.json"}}).want(200, "Done for 1 of 1")
	u.awaitRuns("b.json", scheduler.Succeeded)
}

func TestNextServerCompletesARename(t *testing.T) {
	for steps := range 4 {
		o := Options{Jobs: t.TempDir(), Team: &TeamOptions{URL: "https://127.0.0.1"}}
		o.Client.Environ = []string{"HOME=" + t.TempDir()}
		folder := team.Folder{Jobs: o.Jobs}
		failOn(t, folder.Create())
		failOn(t, accounts.File{Folder: folder}.Add("editor", editors, teamPassword))
		schedule := &scheduler.Schedule{At: "0 2 * * *", Zone: "UTC", Since: time.Now().UTC().AddDate(0, 0, -9)}
		state := scheduler.Job{File: "a.json", Schedule: schedule, Next: time.Now().UTC().Add(time.Hour).Truncate(time.Minute)}
		stateFile := func(file string) string { return folder.Path("runs", team.NameFor(file)+".json") }
		_, err := folder.SetSchedule("a.json", schedule)
		failOn(t, err)
		failOn(t, team.Write(stateFile("a.json"), state))
		failOn(t, os.WriteFile(o.Jobs+"/a.json", []byte("{}"), 0o600))
		failOn(t, team.Write(folder.Path("renaming.json"), map[string]string{"from": "a.json", "to": "b.json"}))
		moved := state
		moved.File, moved.FirstFile, moved.RunName = "b.json", "a.json", "a.json"
		for _, step := range []func() error{
			func() error { return os.Rename(o.Jobs+"/a.json", o.Jobs+"/b.json") },
			func() error { return team.Write(stateFile("b.json"), moved) },
			func() error { return os.Remove(stateFile("a.json")) },
		}[:steps] {
			failOn(t, step())
		}

		s, err := New(o)
		failOn(t, err)
		failOn(t, s.team.dispatcher.ReadSchedules())
		want := map[bool]scheduler.Job{true: state, false: moved}[steps == 0]
		jobs := s.team.dispatcher.Jobs()
		isRight := func(j *scheduler.Job) bool {
			return j.File == want.File && j.RunName == want.RunName && j.Schedule != nil && j.Next.Equal(want.Next)
		}
		if len(jobs) != 1 || !slices.ContainsFunc(jobs, isRight) {
			t.Errorf("after %d steps there are %d jobs, and the first is %+v", steps, len(jobs), jobs[0])
		}
		failOn(t, s.Close())
	}
}
