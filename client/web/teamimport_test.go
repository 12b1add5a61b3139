package web

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

// start returns the planned time some days before the latest one.
func (d *dayTables) start(back int) time.Time {
	return d.planned.Truncate(time.Minute).AddDate(0, 0, -back)
}

// since returns the keys of a daily schedule that another tool has loaded up to some days ago.
func (d *dayTables) since(back int) string {
	return d.daily() + `, "loadedUntil": "` + d.start(back).Format(time.RFC3339) + `"`
}

// windowJob copies the rows of its window. Its condition also has a time that does not look like a date.
func (d *dayTables) windowJob(schedule, from, to string) string {
	return strings.Replace(d.job(schedule, from, to, ""), "dt = '${dt}'",
		"dt > '${previousStart:yyyyMMdd}' AND dt <= '${now:yyyyMMdd}' AND ${previousStart:epochSeconds} > 0", 1)
}

func TestJobThatStillRunsElsewhereDoesNotStart(t *testing.T) {
	t.Parallel()
	people, d := newTestTeam(t), newDayTables(t)
	u, api := people.editor, apiUserOf(t, people.operator)
	const paused, mark, refusal = `, "paused": true`, `, "stillRunsIn": "DataX-Web"`, "DataX-Web still runs this job"
	u.writeJob("a.json", d.windowJob(d.since(4)+paused+mark, "orders", "stage"))
	u.writeJob("b.json", d.job(d.since(2)+paused+mark, "orders", "mart", ""))
	u.writeJob("c.json", strings.Replace(d.job(d.daily()+mark, "orders", "mart", ""), "'${dt}'", "dt", 1))
	day := d.day(1, time.DateOnly)
	for _, file := range []string{"a.json", "b.json", "c.json"} {
		for _, action := range []string{"continue", "run"} {
			api.call("POST /schedules/"+file+"/"+action, "", 409, refusal, "weft import again")
		}
		api.call("POST /schedules/"+file+"/back-fill", fmt.Sprintf(`{"first": %q, "last": %[1]q}`, day), 409, refusal)
		api.call("POST /runs", `{"file": "`+file+`"}`, 409, refusal)
		u.post("/job/continue", u.formOf(file)).want(409, refusal)
		u.post("/job/back-fill", u.formOf(file, "first", day, "last", day)).want(409, refusal)
		u.post("/runs", u.formOf(file)).want(409, refusal)
		u.get("/job?file="+file).want(200, refusal, `id="paused"`)
	}
	u.await("/", "a.json", "b.json", "c.json")
	all := url.Values{"others": u.chooseAll("/")["others"], "first": {day}, "last": {day}}
	u.post("/jobs/continue", all).want(200, "Done for 0 of 3", refusal)
	u.post("/jobs/back-fill", all).want(200, "Done for 0 of 3", refusal)

	u.writeJob("a.json", d.windowJob(d.since(3)+paused, "orders", "stage"))
	u.writeJob("b.json", d.job(d.since(1)+paused, "orders", "mart", ""))
	u.post("/jobs/continue", all).want(200, "Done for 2 of 3")
	u.awaitRuns("a.json", scheduler.Succeeded)
	u.awaitRuns("b.json", scheduler.Succeeded)
	u.awaitRuns("c.json")
	d.wantRows("stage", 3)
	d.wantRows("mart", 1)
}

func TestMovedFileKeepsItsState(t *testing.T) {
	t.Parallel()
	u, d := newTestTeam(t).editor, newDayTables(t)
	d.exec("CREATE TABLE other (dt text)")
	u.writeJob("a.json", d.windowJob(d.since(4), "orders", "stage"))
	u.writeJob("days.json", d.job(d.since(2), "orders", "mart", ""))
	u.awaitRuns("a.json", scheduler.Succeeded)
	u.awaitRuns("days.json", scheduler.Succeeded, scheduler.Succeeded)
	wantState := func(file, firstID string) {
		t.Helper()
		failOn(t, u.team.dispatcher.ReadSchedules())
		j := u.team.dispatcher.Job(file)
		if j.Schedule == nil || !j.PlannedUntil.Equal(d.start(0)) || len(j.Runs) == 0 || !strings.HasPrefix(j.Runs[0].ID, firstID) {
			t.Fatalf("%s has the state %+v", file, j)
		}
	}
	failOn(t, u.jobs.Rename("a.json", "b.json"))
	failOn(t, u.jobs.Rename("days.json", "dates.json"))
	wantState("b.json", "a.json-at-")
	wantState("dates.json", "days.json-at-")
	u.get("/audit?q=rename").want(200, "a.json to=b.json")

	u.post("/job/rename", u.formOf("b.json", "to", "shop/c")).want(303)
	wantState("shop/c.json", "a.json-at-")
	for _, again := range []string{"shop/c.json", "d.json"} {
		u.post("/job/delete", u.formOf("shop/c.json")).want(303)
		u.writeJob("copy.json", d.windowJob(d.since(4), "orders", "other"))
		u.writeJob(again, d.windowJob(d.since(4), "orders", "stage"))
		wantState(again, "a.json-at-")
	}
	u.awaitRuns("copy.json", scheduler.Succeeded)
	u.awaitRuns("d.json", scheduler.Succeeded)
	d.wantRows("other", 4)
	d.wantRows("stage", 4)
	d.wantRows("mart", 2)
}

func TestWindowThatOverlapsLoadedOnesIsRefused(t *testing.T) {
	t.Parallel()
	u, d := newTestTeam(t).editor, newDayTables(t)
	d.exec("CREATE TABLE shard AS SELECT * FROM orders")
	earlier := u.writeJob("earlier.json", d.windowJob("", "orders", "stage"))
	for back := 3; back >= 1; back-- { // a server that has lost its state has loaded these windows
		j, err := jobload.Load(u.client, earlier, jobload.Options{PreviousStart: d.start(back + 1), Now: d.start(back)})
		failOn(t, err)
		run, err := start.Job(t.Context(), u.client, j, start.Options{RunID: fmt.Sprint("day", back), LogicalDate: d.start(back).Format(time.RFC3339)})
		failOn(t, err)
		_, err = run.Wait(t.Context(), runhandle.WaitOptions{})
		failOn(t, err)
	}
	u.writeJob("a.json", d.windowJob(d.since(4), "orders", "stage"))
	u.awaitRuns("a.json", scheduler.Failed)
	u.post("/runs", u.formOf("a.json")).want(303)
	u.awaitRuns("a.json", scheduler.Failed)
	cause := u.team.dispatcher.Job("a.json").Runs[0].Cause
	if !strings.Contains(cause, `"loadedUntil": "`+d.start(1).Format(time.RFC3339)) {
		t.Fatalf("the cause is %s", cause)
	}
	d.wantRows("stage", 3)

	u.writeJob("a.json", d.windowJob(d.since(1), "orders", "stage"))
	u.awaitRuns("a.json", scheduler.Succeeded)
	d.wantRows("stage", 4)
	u.writeJob("shard.json", d.windowJob(d.since(4), "shard", "stage")) // another source has other rows
	u.awaitRuns("shard.json", scheduler.Succeeded)
	d.wantRows("stage", 8)
}

func TestActionOnManyJobsTakesParentsFirst(t *testing.T) {
	t.Parallel()
	u, d := newTestTeam(t).editor, newDayTables(t)
	u.writeJob("a.json", d.job(`, "after": ["z.json"]`, "stage", "mart", ""))
	u.writeJob("z.json", d.job(d.daily(), "orders", "stage", ""))
	u.await("/", "after z.json")
	day := d.day(2, time.DateOnly)
	answer := u.post("/jobs/back-fill", url.Values{"job": {"a.json", "z.json"}, "first": {day}, "last": {day}}).want(200, "Done for 2 of 2")
	if strings.Index(answer.Text, "z.json") > strings.Index(answer.Text, "a.json") {
		t.Errorf("the child comes first: %s", answer.Text)
	}
	u.awaitRuns("a.json", scheduler.Succeeded)
	d.wantRows("mart", 1)
}

func TestRenamedJobSendsItsRecovery(t *testing.T) {
	receiver, notices := withReceiver(t)
	u := newTestTeam(t, receiver).editor
	u.runFile(u.csvJob("orders", "x\n"), "first")
	awaitText(t, notices, `"route":"orders.json"`)
	u.post("/job/rename", u.formOf("orders.json", "to", "crm/orders")).want(303)
	u.post("/job/rename", u.formOf("crm/orders.json", "to", "shop/orders")).want(303)
	u.runFile(u.csvJob("shop/orders", "1\n"), "second")
	awaitText(t, notices, "recovery")
}

func TestCopyOfADatedJobMakesUpNoDayOfTheOriginal(t *testing.T) {
	t.Parallel()
	u, d := newTestTeam(t).editor, newDayTables(t)
	u.writeJob("a.json", d.job(d.since(1), "orders", "stage", ""))
	u.awaitRuns("a.json", scheduler.Succeeded)
	u.writeJob("copy.json", d.job(d.since(2), "orders", "stage", "")) // the ledger lacks its first day, as it lacks an old one
	u.writeJob("other.json", d.job(d.since(2), "orders", "mart", ""))
	u.awaitRuns("copy.json", scheduler.Failed, scheduler.Failed)
	if cause := u.team.dispatcher.Job("copy.json").Runs[0].Cause; !strings.Contains(cause, d.start(0).Format(time.RFC3339)) {
		t.Errorf("the cause is %s", cause)
	}
	u.writeJob("copy.json", d.job(d.since(0), "orders", "stage", ""))
	failOn(t, u.team.dispatcher.ReadSchedules())
	if j := u.team.dispatcher.Job("copy.json"); slices.ContainsFunc(j.Runs, j.IsOwed) {
		t.Errorf("the hint has left a failed run: %+v", j.Runs[0])
	}
	u.awaitRuns("other.json", scheduler.Succeeded, scheduler.Succeeded)
	d.wantRows("stage", 1)
	d.wantRows("mart", 2)
}

func TestChildReadsEachLoadOfAStagingTable(t *testing.T) {
	t.Parallel()
	u, d := newTestTeam(t).editor, newDayTables(t)
	u.writeJob("p.json", d.job(d.since(3)+`, "paused": true`, "orders", "stage", `, "preSql": ["DELETE FROM stage"]`))
	u.writeJob("c.json", strings.Replace(d.job(`, "after": ["p.json"], "paused": true`, "stage", "mart", ""), "'${dt}'", "dt", 1))
	u.await("/job?file=c.json", `id="paused"`)
	u.post("/job/continue", u.formOf("p.json"))
	u.await("/job?file=p.json", "waits until this job has read the rows")
	u.post("/job/continue", u.formOf("c.json"))
	u.awaitRuns("c.json", scheduler.Succeeded, scheduler.Succeeded, scheduler.Succeeded)
	d.wantRows("stage", 1)
	d.wantRows("mart", 3)
}
