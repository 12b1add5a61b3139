package web

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/accept"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/test/cluster"
)

// follow starts the run "follow" of follow.json, which syncs the table items each second.
func (s *testShop) follow() (text string) {
	s.exec(s.from, "CREATE TABLE items (id INTEGER PRIMARY KEY, mail TEXT); INSERT INTO items VALUES (1, 'a@example.com'), (2, 'b@example.com')")
	text = fmt.Sprintf(`{"weft": 1, "job": {"setting": {"every": "1s"}, "content": [{"tables": [{"match": "items"}],
		"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%[1]s/from.db"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:%[1]s/to.db", "table": "{table}", "mode": "sync", "create": "missing"}}}]}}`, s.dir)
	s.u.writeJob("follow.json", text)
	s.u.postJSON("/runs", `{"file": "follow.json", "run_id": "follow"}`).want(200)
	s.u.t.Cleanup(func() {
		ctx := context.WithoutCancel(s.u.t.Context())
		active, _ := runhandle.List(ctx, s.u.client, runhandle.ListOptions{Backend: operation.Local})
		for _, row := range active {
			if run, err := runhandle.Find(ctx, s.u.client, row.RunID, runhandle.FindOptions{Backend: operation.Local}); err == nil {
				run.Kill(ctx, "")
			}
		}
	})
	return text
}

func (s *testShop) awaitCount(query string, want int) {
	s.u.t.Helper()
	failOn(s.u.t, cluster.Await(s.u.t.Context(), time.Minute, query, func(context.Context) error {
		var got int
		if err := s.to.QueryRow(query).Scan(&got); err != nil || got != want {
			return fmt.Errorf("got %d, want %d: %v", got, want, err)
		}
		return nil
	}))
}

func (u *testUI) activeRuns() (ids []string) {
	rows, err := runhandle.List(u.t.Context(), u.client, runhandle.ListOptions{Backend: operation.Local})
	failOn(u.t, err)
	for _, row := range rows {
		ids = append(ids, row.RunID)
	}
	return ids
}

func (u *testUI) saveByAPI(file, text string) testAnswer {
	body := members("text", text, "version", u.listFile(file, listedFile{}).Digest)
	return u.serve(u.newRequest("PUT", apiRoot+"/jobs/"+file, strings.NewReader(body)))
}

func withMaskedMail(text string) string {
	return strings.Replace(text, `"match": "items"`, `"match": "items", "transform": {"columns": {"mail": "mask(mail)"}}`, 1)
}

const clearMails = "SELECT count(*) FROM items WHERE mail LIKE '%example%'"

func TestSaveReplacesTheFollower(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	text := s.follow()
	s.awaitCount(clearMails, 2)
	u.post("/runs", u.formOf("follow.json")).want(422, "as run follow")
	u.saveByAPI("follow.json", strings.Replace(text, `"sync"`, `"synk"`, 1)).want(409, "Nothing was saved")

	u.saveByAPI("follow.json", withMaskedMail(text)).want(200)
	active := u.activeRuns()
	if len(active) != 1 || active[0] == "follow" {
		t.Fatalf("the active runs are %q", active)
	}
	s.awaitCount(clearMails, 0)
	u.get("/runs/follow").want(200, `id="stopped"`).lacks("E7002", `id="failure"`)

	u.saveByAPI("follow.json", strings.Replace(text, `"every": "1s"`, "", 1)).want(200)
	if active := u.activeRuns(); len(active) > 0 {
		t.Fatalf("the active runs are %q", active)
	}
	u.awaitRuns("follow.json", scheduler.Killed, scheduler.Killed)
	u.get("/?state=failed").want(200).lacks("file=follow.json")
	u.await("/job?file=follow.json", "Stopped").lacks("E7002")
}

func TestStoppedFollowerGoesOnWithTheSavedJob(t *testing.T) {
	t.Parallel()
	u := newTestUI(t)
	s := u.newShop()
	text := s.follow()
	s.awaitCount(clearMails, 2)
	resume := func() string {
		return u.post("/runs/follow/resume", url.Values{"step": {"resume"}}).want(303).Header.Get("Location")
	}
	u.post("/runs/follow/kill", nil).want(303)
	if next := resume(); !strings.HasPrefix(next, "/runs/follow?") {
		t.Fatalf("the unchanged job goes on as %s", next)
	}
	u.post("/runs/follow/kill", nil).want(303)
	u.saveByAPI("follow.json", withMaskedMail(text)).want(200)
	resume()
	s.awaitCount(clearMails, 0)
}

func TestListsHaveARunBeforeTheyAreReadAgain(t *testing.T) {
	t.Parallel()
	u := newTestUI(t)
	u.await("/runs", "No runs yet")
	stale := &stateOf[listings](u.Server).localRuns
	stale.mu.Lock()
	stale.due = time.Now().Add(time.Hour)
	stale.mu.Unlock()
	u.newShop().follow()
	u.get("/job?file=follow.json").want(200, `id="last-run"`).lacks("No runs yet")
}

func TestAnswerOutlastsTheRoundOfItsQuestion(t *testing.T) {
	t.Parallel()
	u := newTestUI(t)
	s := u.newShop()
	s.exec(s.to, "CREATE TABLE items (id INTEGER PRIMARY KEY, mail TEXT); INSERT INTO items VALUES (9, 'own')")
	s.follow()
	u.await("/runs/follow", "Your decision")
	run, err := runhandle.Find(t.Context(), u.client, "follow", runhandle.FindOptions{})
	failOn(t, err)
	first, err := accept.Questions(t.Context(), run)
	failOn(t, err)
	failOn(t, cluster.Await(t.Context(), time.Minute, "the next round", func(ctx context.Context) error {
		if now, err := accept.Questions(ctx, run); err != nil || len(now) == 0 || now[0].RunID == first[0].RunID {
			return fmt.Errorf("the questions are %v: %v", now, err)
		}
		return nil
	}))
	u.post("/runs/follow/accept", url.Values{"answer": {"take-over"}, "table": {first[0].Selection()}, "seen": {first[0].Seen()}}).
		want(200, "The next round uses the answer").lacks("Your decision")
	s.awaitCount("SELECT max(id) FROM items", 2)
}

func TestRunAgainTakesTheCorrectedJob(t *testing.T) {
	t.Parallel()
	people := newTestTeam(t)
	u := people.editor
	s := u.newShop()
	s.exec(s.to, "CREATE TABLE narrow (id INT); CREATE TABLE strict (id INT, day INT, note TEXT CHECK (note = '')); CREATE TABLE wide (id INT, day INT, note TEXT)")
	for i, table := range []string{"narrow", "strict"} { // the second run has prepared its target
		file := table + ".json"
		s.job(file, "", `"table": "orders"`, `"table": "`+table+`"`)
		u.awaitRedirect(u.post("/runs", u.formOf(file)))
		u.awaitRuns(file, scheduler.Failed)
		s.job(file, "", `"table": "orders"`, `"table": "wide"`)
		people.operator.await("/?state=failed", file)
		people.operator.post("/jobs/run-again", url.Values{"job": {file}}).want(200).lacks("toned fail")
		u.awaitRuns(file, scheduler.Succeeded)
		s.wantRows("wide", 4*(i+1))
	}
}

func TestPagesCountTheChangesOfASync(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	s.exec(s.from, `CREATE TABLE items (id INTEGER PRIMARY KEY, n INT);
		WITH RECURSIVE i(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM i WHERE id < 777) INSERT INTO items SELECT id, 0 FROM i`)
	s.job("a.json", "", `"table": "items"`, `"table": "items", "mode": "sync", "create": "missing"`)
	u.awaitRedirect(u.post("/runs", u.formOf("a.json")))
	u.awaitRuns("a.json", scheduler.Succeeded)
	s.exec(s.from, "UPDATE items SET n = 1 WHERE id <= 13")
	run := u.awaitRedirect(u.post("/runs", u.formOf("a.json")))
	u.awaitRuns("a.json", scheduler.Succeeded, scheduler.Succeeded)
	if tally := u.team.dispatcher.Job("a.json").Runs[1].Tally; tally.Rows != 13 {
		t.Errorf("the scheduler has %+v", tally)
	}
	u.await("/", "<td class=\"num\">\n13\n")
	u.await("/runs?q="+run.ID, `<td class="num">13<`)
	u.await("/job?file=a.json", `<td class="num">13<`)
	u.get(run.Link("")).want(200, "<dd>13</dd>")
}

func TestOldDayThatStaysIsNotGreen(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	failOn(t, os.WriteFile(s.dir+"/in.csv", []byte("id\n1\n"), 0o600))
	path := u.writeJob("day.json", fmt.Sprintf(`{"weft": 1, "job": {"setting": {"timezone": "UTC"}, "content": [{
		"reader": {"name": "csv", "parameter": {"path": ["%[1]s/in.csv"], "infer": true, "header": true}},
		"writer": {"name": "txtfile", "parameter": {"path": "%[1]s/out/dt=${today}", "fileFormat": "csv", "writeMode": "sync"}}}]}}`, s.dir))
	yesterday := s.planned.AddDate(0, 0, -1)
	u.runFromShell(path, yesterday)
	s.schedule("day.json", 2)
	u.awaitRuns("day.json", scheduler.Succeeded, scheduler.Succeeded)
	day := yesterday.Format(time.DateOnly)
	u.post("/job/back-fill", u.formOf("day.json", "first", day, "last", day, "replace", "1")).want(303)
	u.awaitRuns("day.json", scheduler.Succeeded, scheduler.Succeeded)

	u.await("/", `job-cell unloaded`)
	u.await("/job?file=day.json", `job-cell unloaded`, `badge unloaded`)
	id := u.team.dispatcher.Job("day.json").Runs[1].ID
	u.await("/runs?q="+id, "Not loaded").lacks("badge succeeded")
	u.get("/runs/"+id).want(200, "This day was not loaded", "Your decision").lacks("badge succeeded")
	u.post("/runs/"+id+"/accept", url.Values{"answer": {"replace"}}).want(200)
	u.get("/runs/"+id).want(200, "The answer is stored", "again for that day").lacks("Your decision")
}

func TestChangeOnTheDiskReplacesTheFollower(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	text := s.follow()
	s.awaitCount(clearMails, 2)
	u.writeJob("copy.json", text)
	u.post("/runs", u.formOf("copy.json")).want(422, "run follow of job follow writes table items")
	u.writeJob("follow.json", withMaskedMail(text))
	s.awaitCount(clearMails, 0)
	u.awaitRuns("follow.json", scheduler.Killed, scheduler.Running)
}

func TestSaveReplacesAFollowerWithAnOlderName(t *testing.T) {
	t.Parallel()
	u := newTestUI(t)
	s := u.newShop()
	text := strings.Replace(s.follow(), `"weft": 1`, `"weft": 1, "name": "other"`, 1)
	s.awaitCount(clearMails, 2)
	u.writeJob("follow.json", text)
	u.saveByAPI("follow.json", withMaskedMail(text)).want(200)
	if active := u.activeRuns(); len(active) != 1 || active[0] == "follow" {
		t.Fatalf("the active runs are %q", active)
	}
}

func TestPagesShowAFollowerThatWasNotReplaced(t *testing.T) {
	t.Parallel()
	people := newTestTeam(t)
	u := people.editor
	s := u.newShop()
	text := s.follow()
	s.awaitCount(clearMails, 2)
	const goesOn, look = "goes on with the old text", "Change not applied"
	awaitNoNote := func() {
		failOn(t, cluster.Await(t.Context(), time.Minute, "the end of the note", func(context.Context) error {
			if failure := u.diskTextOf("follow.json").failure; failure != "" {
				return errors.New(failure)
			}
			return nil
		}))
		u.get("/job?file=follow.json").want(200).lacks(look, `id="outdated"`)
		u.get("/?state=failed").want(200).lacks("file=follow.json")
	}
	for _, broken := range []string{strings.Replace(withMaskedMail(text), `"sync"`, `"PLANTED"`, 1), "<<<<<<< HEAD"} {
		u.writeJob("follow.json", broken)
		u.await("/job?file=follow.json", goesOn, look, "The whole message")
		people.operator.await("/job?file=follow.json", goesOn, look).lacks("PLANTED")
		people.operator.await("/?state=failed", "file=follow.json", goesOn, look).lacks("PLANTED")
		people.operator.inChinese("/").want(200, "更改未生效", "仍在使用旧内容")
		u.writeJob("follow.json", text)
		awaitNoNote()
	}
	if active := u.activeRuns(); len(active) != 1 || active[0] != "follow" {
		t.Fatalf("the active runs are %q", active)
	}
}

func TestPagesShowAFollowerWhoseReplacementHasNotStarted(t *testing.T) {
	t.Parallel()
	u := newTestTeam(t).editor
	s := u.newShop()
	text := s.follow()
	s.awaitCount(clearMails, 2)
	other := strings.Replace(text, "to.db", "other.db", 1)
	u.writeJob("other.json", other)
	u.postJSON("/runs", `{"file": "other.json", "run_id": "other"}`).want(200)
	u.writeJob("follow.json", other) // the other follower refuses it
	u.await("/job?file=follow.json", "the new one has not started", "run other of job other")
	u.await("/?state=failed", "file=follow.json", "the new one has not started")

	u.writeJob("follow.json", text)
	u.post("/runs", u.formOf("follow.json")).want(303)
	u.await("/?state=running", "file=follow.json").lacks("has not started")
}
