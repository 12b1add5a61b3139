package web

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// request returns a request for the route, with any values in its path.
func (r urlRoute) request(u *testUI, body io.Reader) *http.Request {
	method, path, _ := strings.Cut(r.pattern, " ")
	return u.newRequest(method, regexp.MustCompile(`\{[^}]*\}`).ReplaceAllString(strings.TrimSuffix(path, "{$}"), "x"), body)
}

func TestEveryRouteNeedsTheToken(t *testing.T) {
	u, other := newTestUI(t), newTestUI(t)
	link, _ := url.Parse(u.Link(80))
	for _, route := range append(u.routes, urlRoute{pattern: "GET /unknown"}, urlRoute{pattern: "POST /login"}, urlRoute{pattern: "GET /api/../runs"}) {
		for name, give := range map[string]func(*http.Request){
			"nothing":            func(*http.Request) {},
			"an empty cookie":    func(r *http.Request) { r.AddCookie(&http.Cookie{Name: u.cookie.Name}) },
			"a foreign session":  func(r *http.Request) { r.AddCookie(&http.Cookie{Name: u.cookie.Name, Value: other.cookie.Value}) },
			"a wrong bearer":     func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+u.cookie.Value) },
			"the link's token":   func(r *http.Request) { r.URL.RawQuery = link.RawQuery },
			"ui.js's own header": func(r *http.Request) { r.Header.Set("Weft-Fragment", "1") },
			"the other kind": func(r *http.Request) {
				if strings.HasPrefix(r.URL.Path, "/api/") {
					r.AddCookie(u.cookie)
				} else {
					r.Header.Set("Authorization", "Bearer "+testToken)
				}
			},
		} {
			r := route.request(u, nil)
			r.Header = http.Header{}
			give(r)
			if a := u.serve(r); a.StatusCode != http.StatusUnauthorized || len(a.Cookies()) > 0 {
				t.Errorf("%s with %s: status %d, cookies %v", route.pattern, name, a.StatusCode, a.Cookies())
			}
		}
	}
}

func TestAPIIsClosedWithoutAToken(t *testing.T) {
	u := newTestUI(t, func(o *Options) { o.Token = "" })
	r := u.newRequest("GET", "/api/v1/runs", nil)
	r.Header.Set("Authorization", "Bearer ")
	u.serve(r).want(401, "--token-file")
}

func TestLinkWorksOnce(t *testing.T) {
	u := newTestUI(t)
	replaced, link := u.Link(80), u.Link(80)
	u.serve(httptest.NewRequest("GET", replaced, nil)).want(401)
	cookie := u.serve(httptest.NewRequest("GET", link, nil)).want(200).Cookies()[0]
	if !cookie.HttpOnly || cookie.SameSite != http.SameSiteStrictMode || cookie.Domain != "" || strings.Contains(link, cookie.Value) {
		t.Errorf("the cookie is %v", cookie)
	}
	u.serve(httptest.NewRequest("GET", link, nil)).want(401)
	u.serve(httptest.NewRequest("GET", "http://127.0.0.1/login?token=", nil)).want(401)
}

func TestEveryRouteRefusesForeignRequests(t *testing.T) {
	u := newTestUI(t)
	for _, route := range u.routes {
		for _, c := range []struct {
			header, value string
			status        int
		}{{"Host", "rebound.example:80", 421}, {"Host", "other.localhost", 421}, {"Host", "127.0.0.1.example", 421},
			{"Origin", "http://127.0.0.1:81", 403}, {"Origin", "null", 403}, {"Sec-Fetch-Site", "same-site", 403}, {"Sec-Fetch-Site", "cross-site", 403}} {
			r := route.request(u, nil)
			if r.Header.Set(c.header, c.value); c.header == "Host" {
				r.Host = c.value
			}
			if a := u.serve(r); a.StatusCode != c.status {
				t.Errorf("%s with %s: %s: status %d, want %d", route.pattern, c.header, c.value, a.StatusCode, c.status)
			}
		}
	}
}

func TestTunnelMayChangeThePort(t *testing.T) {
	u := newTestUI(t)
	for _, host := range []string{u.keys.host + ":9999", "localhost:9999", "[::1]:9999"} {
		r := u.newRequest("POST", "/preferences", strings.NewReader("back=//elsewhere.example"))
		r.Host = host
		r.Header.Set("Origin", "http://"+host)
		if to := u.serve(r).want(303).Header.Get("Location"); to != "/" {
			t.Errorf("the form leads to %s", to)
		}
	}
}

func TestLargeBodiesAreRefused(t *testing.T) {
	u := newTestUI(t)
	largest := "a=" + strings.Repeat("x", maxBody-2)
	u.serve(u.newRequest("POST", "/preferences", strings.NewReader(largest))).want(303)
	u.serve(u.newRequest("POST", "/preferences", io.MultiReader(strings.NewReader(largest+"x")))).want(413) // of unknown length
	for _, route := range u.routes {
		u.serve(route.request(u, strings.NewReader(largest+"x"))).want(413, "8 MiB")
	}
}

func TestReadOnlyRefusesEveryEffect(t *testing.T) {
	u := newTestUI(t, withSite(t, `{"connections": {"shop": {"url": "mysql://etl@127.0.0.1:1/shop"}}}`), func(o *Options) { o.ReadOnly = true })
	u.runFile(u.csvJob("orders", "x\n"), "failed")
	for _, route := range u.routes {
		isGet := strings.HasPrefix(route.pattern, "GET ")
		switch {
		case isGet && route.effect&(connects|starts) != 0:
			t.Errorf("%s connects or starts, but a GET must not", route.pattern)
		case route.effect != shows:
			u.serve(route.request(u, nil)).want(403, "read-only")
		case !isGet && route.pattern != "POST /preferences":
			t.Errorf("%s names no effect", route.pattern)
		}
	}
	for _, path := range []string{"/", "/jobs", "/runs", "/connections"} {
		u.await(path, "Read-only").lacks(`href="/editor`, `action="/connections`, `method="post" action="/runs"`)
	}
}

func TestPagesAllowOnlyOwnFiles(t *testing.T) {
	u := newTestUI(t)
	for _, route := range u.routes {
		policy := u.serve(route.request(u, nil)).Header.Get("Content-Security-Policy")
		if !strings.Contains(policy, "default-src 'none'") || !strings.Contains(policy, "frame-ancestors 'none'") || strings.Contains(policy, "unsafe") {
			t.Errorf("%s has the policy %q", route.pattern, policy)
		}
	}
	u.get("/static/..%2Ftexts%2Flayout.json").want(404)
}

func TestListenTakesOnlyLoopback(t *testing.T) {
	l, err := Listen(0)
	if err != nil {
		t.Fatal(err)
	}
	for _, socket := range l.sockets {
		defer socket.Close()
		if at := socket.Addr().(*net.TCPAddr); !at.IP.IsLoopback() || at.Port != l.Port {
			t.Errorf("it listens on %s", at)
		}
	}
	if len(l.sockets) > 1 {
		l.sockets[0].Close() // the port is now taken on ::1 alone
	}
	if _, err := Listen(l.Port); err == nil || !strings.Contains(err.Error(), fmt.Sprint("--port ", l.Port)) {
		t.Errorf("a port that is taken: %v", err)
	}
}
