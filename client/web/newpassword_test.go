package web

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// rotatedLogin is a user of MariaDB with one table, and the connection shop to it.
type rotatedLogin struct {
	*testUI
	name, port string
	exec       func(format string)
}

func newRotatedLogin(t *testing.T, u *testUI) rotatedLogin {
	db := shared.MariaDB(t)
	schema := db.Schema(t)
	_, port, _ := strings.Cut(db.Addr(), ":")
	l := rotatedLogin{u, schema, port, func(format string) {
		t.Helper()
		_, err := db.Admin().ExecContext(t.Context(), strings.ReplaceAll(format, "NAME", schema))
		failOn(t, err)
	}}
	l.exec("CREATE USER NAME@'127.0.0.1' IDENTIFIED BY 'HUSH-1'")
	l.exec("GRANT ALL ON NAME.* TO NAME@'127.0.0.1'")
	l.exec("CREATE TABLE NAME.items (id int PRIMARY KEY) SELECT 1 AS id")
	return l
}

// save stores a password in the connection. existing is empty for a new one.
func (l rotatedLogin) save(existing, password string) {
	l.saveConnection("existing", existing, "name", "shop", "port", l.port, "database", l.name, "user", l.name, "password", password).want(303)
}

const readsItems = `"reader": {"connection": "shop", "parameter": {"table": "items"}}`

func TestResumeTakesTheNewPasswordOfItsConnection(t *testing.T) {
	people := newTestTeam(t)
	l := newRotatedLogin(t, people.editor)
	l.save("", "HUSH-old")
	file := l.writeJob("a.json", `{"weft": 1, "job": {"content": [{`+readsItems+`, "writer": {"name": "null", "parameter": {}}}]}}`)
	l.runFile(file, "first")
	for _, step := range []struct {
		password string
		want     scheduler.State
	}{{"HUSH-typo", scheduler.Failed}, {"HUSH-1", scheduler.Succeeded}} {
		l.save("shop", step.password)
		people.operator.post("/runs/first/resume", url.Values{"step": {"resume"}}).want(303)
		l.awaitRuns("a.json", step.want)
	}

	// A password that a person has given to a run outlasts the wrong one of its connection.
	l.save("shop", "HUSH-old")
	l.runFile(file, "second")
	l.exec("CREATE TABLE NAME.away LIKE NAME.items")
	l.exec("DROP TABLE NAME.items")
	for _, step := range []struct {
		given string
		want  job.State
	}{{"HUSH-1", job.StateFailed}, {"", job.StateSucceeded}} {
		run, err := runhandle.Find(t.Context(), l.client, "second", runhandle.FindOptions{})
		failOn(t, err)
		run, err = start.Resume(t.Context(), run, start.ResumeOptions{SourcePassword: step.given})
		failOn(t, err)
		result, err := run.Wait(t.Context(), runhandle.WaitOptions{})
		if err != nil || result.State != step.want {
			t.Fatalf("the run has %+v: %v", result, err)
		}
		l.exec("CREATE TABLE IF NOT EXISTS NAME.items LIKE NAME.away")
	}
}

func TestFollowerTakesTheNewPasswordOfItsConnection(t *testing.T) {
	l, copied := newRotatedLogin(t, newTestUI(t)), filepath.Join(t.TempDir(), "copy.db")
	l.save("", "HUSH-1")
	j, err := jobload.Load(l.client, l.writeJob("a.json", `{"weft": 1, "job": {"setting": {"every": "1s"}, "content": [{
		"reader": {"connection": "shop", "parameter": {"table": "items", "increColumn": "id"}},
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:`+copied+`", "table": "items", "create": "missing"}}}]}}`),
		jobload.Options{})
	failOn(t, err)
	run, err := start.Job(t.Context(), l.client, j, start.Options{})
	failOn(t, err)
	defer run.Kill(t.Context(), "")
	lastRound := func() string {
		status, err := run.Status(t.Context())
		failOn(t, err)
		if status.Result != nil {
			t.Fatalf("the follower has ended: %s", status.Result.Cause)
		}
		if status.Rounds == nil || status.Rounds.Last == nil {
			return "no round"
		}
		return fmt.Sprint(status.Rounds.Last.State, " ", status.Rounds.Last.Reason)
	}
	awaitText(t, lastRound, "SUCCEEDED")
	l.exec("ALTER USER NAME@'127.0.0.1' IDENTIFIED BY 'HUSH-2'")
	l.exec("KILL USER NAME")
	awaitText(t, lastRound, "FAILED auth")
	l.exec("INSERT INTO NAME.items VALUES (2)")
	l.save("shop", "HUSH-2")
	awaitText(t, lastRound, "SUCCEEDED")
	awaitText(t, func() string { return fmt.Sprint("rows: ", countRows(t, copied, "SELECT count(*) FROM items"), ".") }, "rows: 2.")
}

func TestStoredPasswordsWorkInACopyOfTheHomeFolder(t *testing.T) {
	inHome := func(home string) func(*Options) {
		return func(o *Options) {
			o.Client.Environ, o.Client.StateDir = []string{"HOME=" + home}, filepath.Join(home, ".weft")
		}
	}
	old, moved := t.TempDir(), t.TempDir()
	l := newRotatedLogin(t, newTestUI(t, inHome(old)))
	l.save("", "HUSH-1")
	reference := connections.List(l.client)[0].Password
	failOn(t, os.CopyFS(moved, os.DirFS(old)))
	l.save("shop", "HUSH-of-the-old-home")

	l.testUI = newTestUI(t, inHome(moved))
	file := l.writeJob("a.json", `{"weft": 1, "job": {"content": [{`+readsItems+`, "writer": {"name": "null", "parameter": {}}}]}}`)
	if result := l.runFile(file, "beside"); result.State != job.StateSucceeded {
		t.Errorf("beside the old home: %s", result.Cause)
	}
	failOn(t, os.RemoveAll(filepath.Join(old, ".weft")))
	l.exec("ALTER USER NAME@'127.0.0.1' IDENTIFIED BY 'HUSH-2'")
	l.exec("KILL USER NAME")
	if result := l.runFile(file, "refused"); result.State != job.StateFailed {
		t.Error("the old password still works")
	}
	l.save("shop", "HUSH-2")
	l.wantSecrets("HUSH-2\n")
	l.saveConnection("name", "other", "password", reference).want(400, "belongs to another server")
	l.post("/runs/refused/resume", url.Values{"step": {"resume"}}).want(303)
	l.await(apiRoot+"/runs/refused", `"SUCCEEDED"`)
}
