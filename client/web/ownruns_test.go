package web

import (
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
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

func TestJobWithAVariableShowsNoRunOfItsNamesakes(t *testing.T) {
	t.Parallel()
	u := newTestUI(t)
	s := u.newShop()
	const name = `"name": "from-to-sqlite",`
	s.job("var.json", name, `"table": "orders", "where": "day = ${d}"`, `"table": "part"`)
	u.runFile(s.job("gone.json", name, growingOrders, `"table": "other", "create": "missing"`), "foreign")
	u.await("/job?file=gone.json", "/runs/foreign", `id="positions"`)
	failOn(t, u.jobs.Remove("gone.json"))
	u.get("/job?file=var.json").want(200, "No runs yet").lacks("foreign", `id="positions"`)
}

func TestJobsOfOneNameShowTheirOwnPositions(t *testing.T) {
	t.Parallel()
	u := newTestUI(t)
	s := u.newShop()
	const name, all = `"name": "from-to-sqlite",`, `"table": "all_days", "create": "missing"`
	const low, high = growingOrders + `, "where": "id < 2"`, growingOrders + `, "where": "id >= 2"`
	u.runFile(s.job("low.json", name, low, all), "of-low")
	u.runFile(s.job("high.json", name, high, all), "of-high")
	s.job("copy.json", name, high, all)
	s.job("whole.json", name, `"table": "orders"`, all)
	s.job("elsewhere.json", name, high, `"table": "all"`)
	u.await("/job?file=high.json", "/runs/of-high", "?q=of-high")
	positions, err := position.List(t.Context(), u.client, operation.Local)
	failOn(t, err)
	runs, _ := u.allRuns()
	for file, want := range map[string]string{"low.json": "1", "high.json": "3", "copy.json": "3", "whole.json": "", "elsewhere.json": ""} {
		for _, runs := range [][]listedRun{runs, nil} { // before and after weft clean
			got := ""
			for _, p := range ownPositions(map[string][]position.Position{positions[0].Job: positions}, runs)(u.listFile(file, listedFile{})) {
				got += p.Location
			}
			if got != want {
				t.Errorf("with %d runs, %s has the positions %q, want %q", len(runs), file, got, want)
			}
		}
	}
}

func TestRestoredVersionHasTheNameOfThePosition(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	save := func(name, table string) string {
		file := s.job("a.json", `"name": "`+name+`",`, growingOrders, `"table": "`+table+`", "create": "missing"`)
		u.get("/job/versions?file=a.json").want(200)
		return file
	}
	restore := func(version, want string) {
		t.Helper()
		u.post("/job/versions/restore", u.formOf("a.json", "version", version)).want(303)
		if text, err := u.jobs.ReadFile("a.json"); writtenName(string(text)) != want {
			t.Fatalf("want the name %s in %s: %v", want, text, err)
		}
	}
	save("never-run", "a")
	file := save("h", "a")
	u.runFile(file, "first")
	restore("1", "h")
	u.writeJob("a.json", "{ oops")
	restore("1", "h")
	u.runFile(save("h2", "b"), "second")
	restore("2", "h")
	s.exec(s.from, "INSERT INTO orders VALUES (9, 0, '')")
	u.runFile(file, "third")
	s.wantRows("a", 5)
	u.runFile(s.job("a.json", `"name": "h3",`, growingOrders+`, "startLocation": "9"`, `"table": "a"`), "fourth")
	restore("2", "h3")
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
