package web

import (
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

const growingOrders = `"table": "orders", "increColumn": "id"`

func TestJobsOfOneNameShowTheirOwnRuns(t *testing.T) {
	t.Parallel()
	for _, u := range []*testUI{newTestUI(t), newTestTeam(t).editor} {
		s := u.newShop()
		u.runFile(s.job("sales/daily.json", "", growingOrders, `"table": "missing"`), "of-sales")
		u.runFile(s.job("hr/daily.json", "", growingOrders, `"table": "staff", "create": "missing"`), "of-hr")
		s.job("copy/daily.json", "", growingOrders, `"table": "staff", "create": "missing"`)
		u.await("/job?file=hr/daily.json", "of-hr", `id="positions"`).lacks("of-sales")
		u.await("/job?file=sales/daily.json", "of-sales").lacks("of-hr")
		u.await("/job?file=copy/daily.json", "No runs yet")
		u.get("/runs?job=sales/daily.json").want(200, "of-sales").lacks("of-hr")
		u.get("/runs/of-sales").want(200, "file=sales")
	}
}

func TestVersionFromBeforeARenameKeepsPositionAndParents(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	u.runFile(s.job("events.json", `"schedule": {"at": "0 2 29 2 *", "zone": "UTC"},`, growingOrders, `"table": "a", "create": "missing"`), "first")
	s.job("child.json", `"schedule": {"after": ["events.json"]},`, `"table": "orders"`, `"table": "c"`)
	u.post("/job/rename", u.formOf("events.json", "to", "logs/clicks")).want(303)
	for file, want := range map[string]string{"logs/clicks.json": `"name": "events"`, "child.json": `["logs/clicks.json"]`} {
		u.post("/job/versions/restore", u.formOf(file, "version", "1")).want(303)
		if text, err := u.jobs.ReadFile(file); !strings.Contains(string(text), want) {
			t.Errorf("%s has %s: %v", file, text, err)
		}
	}
	s.exec(s.from, "INSERT INTO orders VALUES (9, 0, '')")
	u.runFile(filepath.Join(u.jobs.Name(), "logs/clicks.json"), "second")
	s.wantRows("a", 5)
	u.await("/job?file=logs/clicks.json", "/runs/first", "/runs/second")
}

func TestNewJobInheritsNothingFromADeletedOne(t *testing.T) {
	t.Parallel()
	for _, isSavedInPages := range []bool{false, true} {
		u := newTestTeam(t).editor
		s := u.newShop()
		s.job("a.json", "", ordersOfToday, `"table": "old", "create": "missing"`)
		s.schedule("a.json", 1)
		u.awaitRuns("a.json", scheduler.Succeeded)
		deleted := u.team.dispatcher.Job("a.json").Runs[0].ID
		u.post("/job/delete", u.formOf("a.json")).want(303)
		s.job("next.json", "", ordersOfToday, `"table": "new", "create": "missing"`)
		if isSavedInPages {
			u.openWizard("?file=next.json").send("action", "save", "file", "a.json")
		} else {
			failOn(t, u.jobs.Rename("next.json", "a.json"))
		}
		u.awaitRuns("a.json")
		u.await("/job?file=a.json", "No runs yet").lacks(deleted)
		s.schedule("a.json", 0)
		failOn(t, u.team.dispatcher.ReadSchedules())
		day := s.planned.Format(time.DateOnly)
		u.post("/job/back-fill", u.formOf("a.json", "first", day, "last", day)).want(303)
		u.awaitRuns("a.json", scheduler.Succeeded)
		s.wantRows("new", 1)
	}
}

func TestDeletedJobThatIsSavedAgainMakesUpNoDay(t *testing.T) {
	t.Parallel()
	u, d := newTestTeam(t).editor, newDayTables(t)
	text := d.job(d.since(2), "orders", "stage", "")
	u.writeJob("a.json", text)
	u.awaitRuns("a.json", scheduler.Succeeded, scheduler.Succeeded)
	u.post("/job/delete", u.formOf("a.json")).want(303)
	u.openWizard("").send("action", "save", "file", "a.json", "text", text)
	failOn(t, u.team.dispatcher.ReadSchedules())
	if j := u.team.dispatcher.Job("a.json"); j.Schedule == nil || len(j.Runs) != 2 || !j.Next.After(time.Now()) {
		t.Errorf("the job has the state %+v", j)
	}
}

func (w *testWizard) upload(name, content string) {
	u := w.u
	_, id, _ := strings.Cut(string(w.Form), `data-upload="`)
	id, _, _ = strings.Cut(id, `"`)
	r := u.newRequest("POST", "/editor/upload/"+id+"?name="+name, io.MultiReader(strings.NewReader(content)))
	r.Header.Set("Content-Type", "application/octet-stream")
	u.serve(r).want(200)
	w.send("action", "uploaded")
}

func TestEachJobHasItsOwnUploads(t *testing.T) {
	u := newTestUI(t)
	want := func(file, contents string) (folder string) {
		t.Helper()
		text, err := u.jobs.ReadFile(file)
		failOn(t, err)
		folder, got := uploadsOf(string(text)), ""
		for _, name := range u.uploadsIn(folder) {
			content, err := u.jobs.ReadFile(filepath.Join(uploadsFolder, folder, name))
			failOn(t, err)
			got += string(content)
		}
		if got != contents || isUploadID(folder) {
			t.Errorf("%s reads %q in %s, want %q", file, got, folder, contents)
		}
		return folder
	}
	w := u.openWizard("")
	w.upload("a.csv", "a")
	w.upload("b.csv", "b")
	w.send("action", "save", "file", "original")
	first := want("original.json", "ab")
	w.upload("a.csv", "c")
	want("original.json", "ab")
	w.send("action", "save", "file", "changed-first")
	want("changed-first.json", "cb")

	w = u.openWizard("?file=original.json").send("action", "save", "file", "saved-first")
	w.upload("a.csv", "d")
	w.send("action", "save", "file", "saved-first")
	want("saved-first.json", "db")

	failOn(t, u.jobs.Link("original.json", "on-disk.json"))
	for _, file := range []string{"on-disk.json", "original.json"} {
		want("original.json", "ab")
		w = u.openWizard("?file=" + file)
		w.upload("b.csv", file)
		w.send("action", "save", "file", file)
	}
	want("on-disk.json", "aon-disk.json")
	if folder := want("original.json", "aoriginal.json"); folder != first {
		t.Errorf("the job has moved from %s to %s, so its ledger would not know its files", first, folder)
	}
}
