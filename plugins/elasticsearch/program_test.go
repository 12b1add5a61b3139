package elasticsearch

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// user calls the built program for one job, whose run has the id "run".
type user struct {
	*rig.Rig
	t           *testing.T
	file, state string
}

func newUser(t *testing.T, job string) user {
	return user{rig.New(t, nil, nil, &program), t, rig.File(t, "job.json", job), t.TempDir()}
}

func copying(t *testing.T, reader, writer rig.Side, setting rig.Params) user {
	return newUser(t, rig.Job{Name: "copy", Reader: reader, Writer: writer, Setting: rig.Params{"verify": "checksum"}.And(setting)}.JSON(t))
}

func (u user) start() *rig.Running {
	return u.Start(u.t, rig.Call{Args: []string{"run", u.file, "--run-id", "run", "--state-dir", u.state, "-o", "json"}})
}

func (u user) run() rig.Ran { return u.start().Wait(u.t) }

// on calls a command that takes the run.
func (u user) on(verb string, args ...string) rig.Ran {
	return u.Weft(u.t, append([]string{verb, "run", "--state-dir", u.state}, args...)...)
}

// moves runs or resumes the job, which must succeed with these numbers of rows.
func (u user) moves(written, dirty int64) rig.Result {
	u.t.Helper()
	ran := u.run()
	ran.Want(u.t, 0)
	r := ran.Result(u.t)
	if r.RowsWritten != written || r.RowsDirty != dirty {
		u.t.Fatalf("%d rows written and %d dirty, want %d and %d\n%s", r.RowsWritten, r.RowsDirty, written, dirty, ran.Stdout)
	}
	return r
}

var allowDirty = rig.Params{"errorLimit": rig.Params{"record": 100}}

// csvRows reads lines with the delimiter |. columns is "name:type name ...".
func csvRows(t *testing.T, columns string, lines ...string) rig.Side {
	var list []rig.Params
	for column := range strings.FieldsSeq(columns) {
		name, typ, _ := strings.Cut(column, ":")
		list = append(list, rig.Params{"name": name, "type": cmp.Or(typ, "string")})
	}
	return rig.Side{Name: "csv", Parameter: rig.Params{"column": list, "fieldDelimiter": "|", "quote": "'",
		"path": []string{rig.File(t, "rows.csv", strings.Join(lines, "\n")+"\n")}}}
}

// numbers reads the rows 1 to n of the column id.
func numbers(n int) rig.Side {
	return rig.Side{Name: "stream", Parameter: rig.Params{"rows": n, "column": []rig.Params{{"name": "id", "type": "id"}}}}
}

var byID = rig.Params{"idColumn": []string{"id"}}

// has compares an index with documents of the form "id source".
func (s server) has(index string, want ...string) {
	s.t.Helper()
	var got []string
	for _, hit := range s.hits(index) {
		got = append(got, hit.Get("_id").Str+" "+hit.Get("_source").Raw)
	}
	sameRows(s.t, got, want...)
}

func (s server) hasNumbers(index string, n int) {
	s.t.Helper()
	var want []string
	for i := range n {
		want = append(want, fmt.Sprintf(`%d {"id":%[1]d}`, i+1))
	}
	s.has(index, want...)
}

// gateway returns a proxy of the node that is not started yet. It stands in for TLS and
// users, and lets tests act at exact moments. intercept returns true if it has answered.
func (s server) gateway(intercept func(w http.ResponseWriter, r *http.Request, node http.Handler) bool) *httptest.Server {
	node := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: s.Addr})
	node.Transport, node.ErrorLog = &http.Transport{DisableKeepAlives: true, DisableCompression: true}, log.New(io.Discard, "", 0)
	g := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // only then the context ends with the connection
		r.Body = io.NopCloser(strings.NewReader(string(body)))
		if !intercept(w, r, node) {
			node.ServeHTTP(w, r)
		}
	}))
	g.Config.ErrorLog = node.ErrorLog
	s.t.Cleanup(g.Close)
	return g
}

// injectedFault happens instead of a request.
type injectedFault func(w http.ResponseWriter, r *http.Request, node http.Handler)

// faulty returns the setting address of a gateway with faults at some of the requests
// whose path contains a text. They count from 1, without the probe of a check. The test fails if a fault does not happen.
func (s server) faulty(path string, faults map[int]injectedFault) rig.Params {
	var mu sync.Mutex
	seen := 0
	s.t.Cleanup(func() {
		for n := range faults {
			if n > seen {
				s.t.Errorf("request %d to %s never came", n, path)
			}
		}
	})
	g := s.gateway(func(w http.ResponseWriter, r *http.Request, node http.Handler) bool {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(strings.NewReader(string(body)))
		if !strings.Contains(r.URL.Path, path) || strings.Contains(string(body), "weft-check-") {
			return false
		}
		mu.Lock()
		seen++
		f := faults[seen]
		mu.Unlock()
		if f != nil {
			f(w, r, node)
		}
		return f != nil
	})
	g.Start()
	return rig.Params{"address": g.URL}
}

func answerWith(status int, body string) injectedFault {
	return func(w http.ResponseWriter, _ *http.Request, _ http.Handler) { http.Error(w, body, status) }
}

var forbid = answerWith(403, `{"error":{"type":"security_exception","reason":"the action is unauthorized for user [etl]"},"status":403}`)

func neverAnswer(_ http.ResponseWriter, r *http.Request, _ http.Handler) { <-r.Context().Done() }

// after returns a fault that does something before the request goes to the node.
func (s server) after(action func() error) injectedFault {
	return func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		if err := action(); err != nil {
			s.t.Error(err)
		}
		node.ServeHTTP(w, r)
	}
}

func (s server) afterCall(method, path, body string) injectedFault {
	return s.after(func() error {
		_, err := s.Call(context.Background(), method, path, body)
		return err
	})
}
