package web

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/test/cluster"
)

// withReceiver adds a webhook to the site. got returns all notices so far.
func withReceiver(t *testing.T) (change func(*Options), got func() string) {
	var mu sync.Mutex
	var all []byte
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		text, _ := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		all = append(all, text...)
	}))
	t.Cleanup(receiver.Close)
	return withSite(t, `{"notices": {"team": {"format": "webhook", "url": "`+receiver.URL+`"}}}`), func() string {
		mu.Lock()
		defer mu.Unlock()
		return string(all)
	}
}

func awaitText(t *testing.T, get func() string, want string) {
	t.Helper()
	failOn(t, cluster.Await(t.Context(), 2*time.Minute, want, func(context.Context) error {
		if got := get(); !strings.Contains(got, want) {
			return fmt.Errorf("there is only %q", got)
		}
		return nil
	}))
}

func TestViewerChangesOwnPassword(t *testing.T) {
	const next = "a password of my own"
	people := newTestTeam(t)
	u, other := people.viewer, *people.viewer
	logIn := func(password string) testAnswer {
		return u.post(loginPath, url.Values{"name": {"viewer"}, "password": {password}})
	}
	change := func(old, next, repeated string) testAnswer {
		return u.post("/password", url.Values{"old": {old}, "new": {next}, "repeated": {repeated}}).lacks(teamPassword, next)
	}
	other.cookie = logIn(teamPassword).want(303).Cookies()[0]
	change("a wrong guess", next, next).want(400, "current password is wrong")
	change(teamPassword, next, next+"!").want(400, "differ")
	change(teamPassword, "tiny-one", "tiny-one").want(400, "needs at least 10")
	other.get("/").want(200)

	u.cookie = change(teamPassword, next, next).want(303).Cookies()[0]
	u.get("/password?changed").want(200, "is changed")
	other.get("/").want(401)
	logIn(teamPassword).want(401)
	logIn(next).want(303)
	people.editor.get("/audit?q=viewer+password").want(200, "POST /password", "request", "failure").lacks(teamPassword, next, "guess")
}

func TestServersOfOneHostHaveTheirOwnCookies(t *testing.T) {
	for address, want := range map[string]string{"https://127.0.0.1:443": "__Host-weft", "https://127.0.0.1:8443/": "__Host-weft-8443"} {
		u := newTestTeam(t, func(o *Options) { o.Team.URL = address }).viewer
		if u.get("/").want(200); u.cookie.Name != want {
			t.Errorf("%s has the cookie %s, want %s", address, u.cookie.Name, want)
		}
	}
}

func TestProxyMayAddAPortToTheClient(t *testing.T) {
	s := &Server{team: &teamServer{TeamOptions: TeamOptions{BehindProxy: true}}}
	for header, want := range map[string]string{"10.0.0.1, 10.0.0.2": "10.0.0.2", "10.0.0.1,10.0.0.2:5123": "10.0.0.2",
		"[2001:db8::1]:5123": "2001:db8::1", "[2001:db8::1]": "2001:db8::1", "2001:db8::1": "2001:db8::1", "10.0.0.1, unknown": "192.0.2.1"} {
		r := httptest.NewRequest("GET", "/", nil)
		r.Header.Set("X-Forwarded-For", header)
		if got := s.newCall(nil, r).clientAddress(); got != want {
			t.Errorf("%q gives %s, want %s", header, got, want)
		}
	}
}

func TestMonitorSeesFailedAndLateJobs(t *testing.T) {
	people := newTestTeam(t, func(o *Options) { o.Team.MaxRuns, o.Team.LateAfter = 1, time.Millisecond })
	u := people.editor
	u.csvJob("bad", "x\n")
	u.csvJob("waits", "1\n")
	u.post("/runs", u.formOf("bad.json")).want(303)
	u.awaitRuns("bad.json", scheduler.Failed)
	release, err := u.team.dispatcher.Reserve("other.json", "other", nil)
	failOn(t, err)
	defer release()
	planned := time.Now().UTC().Add(-time.Hour)
	_, err = u.team.accounts.Folder.SetSchedule("waits.json", &scheduler.Schedule{At: planned.Format("4 15 * * *"), Zone: "UTC", Since: planned.Add(-time.Hour)})
	failOn(t, err)
	people.viewer.await(metricsPath, "\nweft_server_healthy 1\n",
		`weft_server_job_failed{weft_job="bad",file="bad.json"} 1`, `weft_server_job_failed{weft_job="waits",file="waits.json"} 0`,
		`weft_server_job_late{weft_job="bad",file="bad.json"} 0`, `weft_server_job_late{weft_job="waits",file="waits.json"} 1`)

	byAddress := func(path string) *http.Request { return httptest.NewRequest("GET", "https://10.0.0.7"+path, nil) }
	u.serve(byAddress(healthPath)).want(200, "ok")
	scrape := byAddress(metricsPath)
	scrape.AddCookie(u.cookie)
	u.serve(scrape).want(401).lacks("bad.json")
	scrape.Header.Set("Authorization", "Bearer "+people.viewer.token)
	u.serve(scrape).want(200, "bad.json")
}

func TestDiskThatTakesNothingFailsTheHealthAndSendsANotice(t *testing.T) {
	receiver, notices := withReceiver(t)
	u := newTestTeam(t, receiver, func(o *Options) {
		folder := team.Folder{Jobs: o.Jobs}
		failOn(t, folder.Create())
		failOn(t, os.MkdirAll(folder.Path("probe.json", "in the way"), 0o700))
	}).viewer
	awaitText(t, notices, "the server of a team starts no runs")
	if answer := u.get(healthPath).want(503); answer.Text != "failing\n" {
		t.Errorf("a stranger reads %q", answer.Text)
	}
	u.get(metricsPath).want(200, "weft_server_healthy 0")
}

func TestFilesOfOneNameHaveTheirOwnNotices(t *testing.T) {
	receiver, notices := withReceiver(t)
	u := newTestTeam(t, receiver).editor
	for _, folder := range []string{"crm", "shop"} {
		failOn(t, u.jobs.Mkdir(folder, 0o700))
	}
	u.runFile(u.csvJob("crm/orders", "x\n"), "first")
	u.runFile(u.csvJob("shop/orders", "1\n"), "second")
	if got := notices(); !strings.Contains(got, `"route":"crm/orders.json"`) || strings.Contains(got, "recovery") {
		t.Errorf("the notices are %s", got)
	}
	u.runFile(u.csvJob("crm/orders", "1\n"), "third")
	awaitText(t, notices, "recovery")
}
