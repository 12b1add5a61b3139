package web

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/operation"
)

const testToken = "the-bearer-token-of-the-tests-0123456789"

// testUI is a server with empty folders, and a user who has opened its link.
type testUI struct {
	*Server
	t      *testing.T
	cookie *http.Cookie
	token  string
}

// newTestUI returns a server without a cluster. Its home folder is the parent of its job folder.
func newTestUI(t *testing.T, changes ...func(*Options)) *testUI {
	t.Helper()
	home := t.TempDir()
	o := Options{Jobs: filepath.Join(home, "jobs"), Token: testToken,
		Client: operation.Options{Environ: []string{"HOME=" + home}, StateDir: filepath.Join(home, ".weft"), Program: os.Args[0]}}
	if err := os.Mkdir(o.Jobs, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, change := range changes {
		change(&o)
	}
	s, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	u := &testUI{Server: s, t: t, token: testToken}
	cookies := u.serve(httptest.NewRequest("GET", s.Link(80), nil)).Cookies()
	if len(cookies) != 1 {
		t.Fatalf("the link gave the cookies %v", cookies)
	}
	u.cookie = cookies[0]
	return u
}

// withSite gives the server a site file.
func withSite(t *testing.T, text string) func(*Options) {
	return func(o *Options) {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "weft-site.json"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		o.Client.Environ = append(o.Client.Environ, "WEFT_CONF_DIR="+dir)
	}
}

// testAnswer is a response with its body.
type testAnswer struct {
	*http.Response
	Text string
	t    *testing.T
}

// newRequest returns a request with the cookie, or for the API with the bearer token.
func (u *testUI) newRequest(method, path string, body io.Reader) *http.Request {
	r := httptest.NewRequestWithContext(u.t.Context(), method, "http://127.0.0.1"+path, body)
	if strings.HasPrefix(path, "/api/") || path == metricsPath {
		r.Header.Set("Authorization", "Bearer "+u.token)
		r.Header.Set("Content-Type", "application/json")
	} else {
		r.AddCookie(u.cookie)
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	return r
}

func (u *testUI) serve(r *http.Request) testAnswer {
	w := httptest.NewRecorder()
	u.ServeHTTP(w, r)
	return testAnswer{w.Result(), w.Body.String(), u.t}
}

func (u *testUI) get(path string) testAnswer { return u.serve(u.newRequest("GET", path, nil)) }

func (u *testUI) post(path string, form url.Values) testAnswer {
	return u.serve(u.newRequest("POST", path, strings.NewReader(form.Encode())))
}

// writeJob writes a file into the job folder, and returns its path.
func (u *testUI) writeJob(name, text string) string {
	u.t.Helper()
	if err := u.jobs.WriteFile(name, []byte(text), 0o600); err != nil {
		u.t.Fatal(err)
	}
	return filepath.Join(u.jobs.Name(), name)
}

// want ends the test unless the answer has this status and all these texts.
func (a testAnswer) want(status int, texts ...string) testAnswer {
	a.t.Helper()
	if a.StatusCode != status {
		a.t.Fatalf("status %d, want %d:\n%s", a.StatusCode, status, a.Text)
	}
	for _, text := range texts {
		if !strings.Contains(a.Text, text) {
			a.t.Fatalf("the answer lacks %q:\n%s", text, a.Text)
		}
	}
	return a
}

// lacks ends the test if the answer has one of these texts.
func (a testAnswer) lacks(texts ...string) testAnswer {
	a.t.Helper()
	for _, text := range texts {
		if strings.Contains(a.Text, text) {
			a.t.Fatalf("the answer has %q:\n%s", text, a.Text)
		}
	}
	return a
}

func TestLanguageFollowsBrowserAndSwitch(t *testing.T) {
	u := newTestUI(t)
	u.get("/").want(200, `<html lang="en">`, "Overview")
	r := u.newRequest("GET", "/nowhere", nil)
	r.Header.Set("Accept-Language", "de, en;q=0.5, zh-TW;q=0.8")
	u.serve(r).want(404, `<html lang="zh-CN">`, "页面不存在")
	chosen := u.post("/preferences", url.Values{"language": {"en"}, "theme": {"dark"}, "back": {"/runs?q=a"}}).want(303)
	if to := chosen.Header.Get("Location"); to != "/runs?q=a" {
		t.Errorf("the switch leads to %s", to)
	}
	for _, cookie := range chosen.Cookies() {
		r.AddCookie(cookie)
	}
	u.serve(r).want(404, `<html lang="en" data-theme="dark">`).lacks("页面不存在")
}
