//go:build long

package ledger

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

const (
	teamPassword = "the password of the team"
	// tokenFile has the API token of an editor. It opens only the server of this test.
	tokenFile = "robot.token"
)

// appendJob appends the rows that a condition selects to a table without a key, which would take a row twice.
func appendJob(table, where string) string {
	return fmt.Sprintf(`{"weft": 1, "job": {"setting": {"timezone": "UTC"}, "content": [{
  "reader": {"name": "sqlite", "parameter": {"url": %q, "table": "t", "where": %q}},
  "writer": {"name": "sqlite", "parameter": {"url": %q, "table": %q}}}]}}
`, storedSource, where, storedTarget, table)
}

// fileJob appends the file of a day.
func fileJob(more string) string {
	return fmt.Sprintf(`{"weft": 1, "job": {"content": [{
  "reader": {"name": "csv", "parameter": {"path": ["%s/${today}.csv"], "infer": true%s}},
  "writer": {"name": "sqlite", "parameter": {"url": %q, "table": "files"}}}]}}
`, storedInbox, more, storedTarget)
}

// recordTeam leaves two schedules, each with a run that has succeeded and one that has failed. They start only on
// 29 February, so that few runs become due as the data grow old. A shell has run a third job, which was edited later.
func recordTeam(r *released) {
	r.source.Exec("CREATE TABLE t (id integer PRIMARY KEY, day int, at text, n int)", `INSERT INTO t VALUES
		(2, 20160229, '20160228180000', 0), (3, 20200229, '20160229060000', 'no number')`)
	r.target.Exec("CREATE TABLE daily (id bigint, day bigint, at text, n bigint)", "CREATE TABLE twice AS SELECT * FROM daily",
		"CREATE TABLE files (id bigint, n bigint)")
	r.put("20160229.csv", "id,n\n1,0\n")
	for name, role := range map[string]string{"ada": "editor", "bob": "viewer"} {
		add := r.OldCommand("users", "add", name, "--role", role)
		add.Stdin = strings.NewReader(teamPassword + "\n")
		dbrig.Must(0, add.Run())(r.t)
	}
	token := dbrig.Must(r.OldCommand("users", "token", "robot", "--role=editor").Output())(r.t)
	dbrig.Must(0, os.WriteFile(r.Dir+"/"+tokenFile, token, 0o600))(r.t)

	s := newTeamServer(r)
	server := r.OldCommand(s.command()...)
	dbrig.Must(0, server.Start())(r.t)
	s.logIn("ada")
	s.save("files.json", fileJob(""))
	r.RunOld(0, "run", "files.json", "--param=today=20160229", "--run-id=shell")
	s.save("files.json", fileJob(`, "encoding": "UTF-8"`))
	s.save("daily.json", appendJob("daily", "day = ${today}"))
	s.save("twice.json", appendJob("twice", "at = '${now}'"))
	r.RunOld(0, "schedule", "daily.json", "--for=server", "--at=0 2 29 2 *", "--zone=UTC", "--install")
	r.RunOld(0, "schedule", "twice.json", "--for=server", "--at=0 2,14 29 2 *", "--zone=Asia/Shanghai", "--install")
	s.backFill("daily.json", "2016-02-29", "2020-02-29", "replace", "1")
	s.backFill("twice.json", "2016-02-29", "2016-02-29", "replace", "1")
	s.awaitRuns(map[string]string{"daily.json-at-20160229": "succeeded", "daily.json-at-20200229": "failed",
		"twice.json-at-20160228t1800z": "succeeded", "twice.json-at-20160229t0600z": "failed"})
	s.post("/job/pause", "twice.json")
	dbrig.Must(0, server.Process.Signal(syscall.SIGTERM))(r.t)
	_ = server.Wait() // its exit code names the signal
}

func TestTeamContinuesRelease080(t *testing.T) { continueTeam(t, syncrig.Release080) }
func TestTeamContinuesRelease090(t *testing.T) { continueTeam(t, syncrig.Release090) }

func continueTeam(t *testing.T, release syncrig.Release) {
	r := fromRelease(t, release, "team", "server", recordTeam)
	dbrig.Must(0, os.Chmod(r.Dir+"/.weft-team", 0o700))(t) // Unpack does not keep modes
	s := newTeamServer(r)
	r.Start(rig.Call{Args: s.command()})

	s.logIn("bob")
	s.get(403, "/audit")
	s.send(401, "POST", "/login", url.Values{"name": {"ada"}, "password": {"another password"}}.Encode())
	s.logIn("ada")
	s.get(200, "/audit?q=save", "token:robot", "twice.json")
	s.get(200, "/audit?q=back-fill", "ada", "daily.json")
	s.get(200, "/job/versions?file=files.json", "Version 2", "token:robot")
	r.says(0, "0 2,14 29 2 *", []string{"schedule", "twice.json"})

	// The server completes the failed runs under their ids. It would skip a run with another id, because the tables have rows.
	r.source.Exec("UPDATE t SET n = 0")
	s.backFill("daily.json", "2016-02-29", "2020-02-29")
	s.get(200, "/job?file=twice.json", "/job/continue")
	s.post("/job/continue", "twice.json")
	s.backFill("twice.json", "2016-02-29", "2016-02-29")
	s.awaitRuns(map[string]string{"daily.json-at-20200229": "succeeded", "twice.json-at-20160229t0600z": "succeeded"})

	// No day is appended again. The ledger knows the day of the shell, although the job has changed since.
	r.says(0, "", []string{"schedule", "files.json", "--for=server", "--at=0 2 29 2 *", "--zone=UTC", "--install"})
	s.backFill("files.json", "2016-02-29", "2016-02-29", "replace", "1")
	s.backFill("daily.json", "2016-02-29", "2016-02-29", "replace", "1")
	s.awaitRuns(map[string]string{"files.json-at-20160229": "skipped", "daily.json-at-20160229": "succeeded"})
	r.target.Expect("SELECT id FROM files", "1")
	r.target.Expect("SELECT id FROM daily ORDER BY id", "2", "3")
	r.target.Expect("SELECT id FROM twice ORDER BY id", "2", "3")

	s.post("/job/versions/restore", "files.json", "version", "1")
	if got := string(dbrig.Must(os.ReadFile(r.Dir + "/files.json"))(t)); got != fileJob("") {
		t.Errorf("the first version is %s, want %s", got, fileJob(""))
	}
}

// teamServer is a client of weft ui --listen. The working folder is the job folder.
type teamServer struct {
	*released
	cluster.TLSAddress
	client http.Client
	token  string
}

func newTeamServer(r *released) *teamServer {
	s := &teamServer{released: r, TLSAddress: cluster.NewTLSAddress(r.t)}
	s.token = strings.TrimSpace(string(dbrig.Must(os.ReadFile(r.Dir + "/" + tokenFile))(r.t)))
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(dbrig.Must(os.ReadFile(s.CAFile))(r.t))
	s.client = http.Client{
		Transport:     &http.Transport{TLSClientConfig: &tls.Config{RootCAs: authorities}, DisableKeepAlives: true},
		Jar:           dbrig.Must(cookiejar.New(nil))(r.t),
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return s
}

func (s *teamServer) command() []string {
	return withState([]string{"ui", "--listen", s.Addr, "--url", "https://" + s.Addr, "--tls-cert", s.CertFile, "--tls-key", s.KeyFile})
}

func (s *teamServer) request(ctx context.Context, method, path, body string) (status int, text string, _ error) {
	request := dbrig.Must(http.NewRequestWithContext(ctx, method, "https://"+s.Addr+path, strings.NewReader(body)))(s.t)
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if strings.HasPrefix(path, "/api/") {
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set("Authorization", "Bearer "+s.token)
	}
	response, err := s.client.Do(request)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	return response.StatusCode, string(data), err
}

// send expects a status, and returns the answer.
func (s *teamServer) send(want int, method, path, body string) string {
	s.t.Helper()
	status, text, err := s.request(s.t.Context(), method, path, body)
	if status != want || err != nil {
		s.t.Fatalf("%s %s has the status %d, want %d: %v\n%s", method, path, status, want, err, text)
	}
	return text
}

func (s *teamServer) get(status int, path string, texts ...string) {
	s.t.Helper()
	page := s.send(status, "GET", path, "")
	for _, text := range texts {
		if !strings.Contains(page, text) {
			s.t.Fatalf("%s lacks %q:\n%s", path, text, page)
		}
	}
}

// logIn waits for the server first.
func (s *teamServer) logIn(name string) {
	s.t.Helper()
	dbrig.Must(0, cluster.Await(s.t.Context(), rig.Timeout, "the server", func(ctx context.Context) error {
		_, _, err := s.request(ctx, "GET", "/login", "")
		return err
	}))(s.t)
	s.send(303, "POST", "/login", url.Values{"name": {name}, "password": {teamPassword}}.Encode())
}

// versionOf returns the text with which a request confirms the content of a job file.
func (s *teamServer) versionOf(file string) string {
	s.t.Helper()
	return gjson.Get(s.send(200, "GET", "/api/v1/jobs/"+file, ""), "version").String()
}

func (s *teamServer) save(file, text string) {
	s.t.Helper()
	body := map[string]string{"text": text}
	if _, err := os.Stat(s.Dir + "/" + file); err == nil {
		body["version"] = s.versionOf(file)
	}
	s.send(200, "PUT", "/api/v1/jobs/"+file, string(dbrig.Must(json.Marshal(body))(s.t)))
}

// post sends a form of a job's page. fields are pairs of a name and a value.
func (s *teamServer) post(path, file string, fields ...string) {
	s.t.Helper()
	form := url.Values{"file": {file}, "seen": {s.versionOf(file)}}
	for i := 0; i < len(fields); i += 2 {
		form.Set(fields[i], fields[i+1])
	}
	s.send(303, "POST", path, form.Encode())
}

func (s *teamServer) backFill(file, first, last string, fields ...string) {
	s.t.Helper()
	s.post("/job/back-fill", file, append(fields, "first", first, "last", last)...)
}

// awaitRuns waits until some runs have ended, and compares their states. The API does not show the runs of the scheduler.
func (s *teamServer) awaitRuns(want map[string]string) {
	s.t.Helper()
	runs := map[string]gjson.Result{}
	dbrig.Must(0, cluster.Await(s.t.Context(), rig.Timeout, "the end of the runs", func(context.Context) error {
		for _, name := range dbrig.Must(filepath.Glob(s.Dir + "/.weft-team/runs/[^.]*"))(s.t) {
			for _, run := range gjson.GetBytes(dbrig.Must(os.ReadFile(name))(s.t), "content.runs").Array() {
				runs[run.Get("run_id").String()] = run
			}
		}
		for id := range want {
			switch runs[id].Get("state").String() {
			case "waiting", "starting", "running":
				return fmt.Errorf("the run is %s", runs[id])
			}
		}
		return nil
	}))(s.t)
	for id, state := range want {
		if runs[id].Get("state").String() != state {
			s.t.Fatalf("the run %s is not %s: %v", id, state, runs)
		}
	}
}
