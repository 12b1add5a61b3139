//go:build long

package monitoring

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	shared  cluster.Shared
	program rig.Program
)

func TestMain(m *testing.M) {
	code := shared.Run(m)
	if err := program.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

const apiKey = "canary-lineage-7d1e42"

// site has a database, a Pushgateway, a folder for text files and a receiver of events.
type site struct {
	*testing.T
	rig                          *rig.Rig
	db                           *sql.DB
	home, schema, files, gateway string
	env                          []string

	mu     sync.Mutex
	events []string
}

func newSite(t *testing.T, hadoop *cluster.Hadoop, statements ...string) *site {
	s := &site{T: t, rig: rig.New(t, hadoop, shared.MariaDB(t), &program), home: t.TempDir(), files: t.TempDir()}
	s.schema, s.db = s.rig.Schema(t)
	s.exec(statements...)
	gateway, err := cluster.StartPushgateway(t.Context())
	s.must(err)
	t.Cleanup(func() { s.must(gateway.Close()) })
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || r.Method+" "+r.URL.Path != "POST /api/v1/lineage" || r.Header.Get("Authorization") != "Bearer "+apiKey {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.events = append(s.events, string(body))
	}))
	t.Cleanup(receiver.Close)
	s.gateway = gateway.URL
	conf := rig.File(t, "weft-site.json", fmt.Sprintf(`{"metrics": {"pushgateway": %q, "textfileDir": %q, "wait": "2m"},
		"lineage": {"url": %q, "apiKey": "${env:LINEAGE_KEY}", "wait": "2m"}}`, s.gateway, s.files, receiver.URL))
	s.env = []string{"HOME=" + s.home, "WEFT_CONF_DIR=" + filepath.Dir(conf), "LINEAGE_KEY=" + apiKey, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test"}
	return s
}

func (s *site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *site) exec(statements ...string) {
	s.Helper()
	for _, statement := range statements {
		_, err := s.db.ExecContext(s.Context(), statement)
		s.must(err)
	}
}

func (s *site) start(args ...string) *rig.Running {
	return s.rig.Start(s, rig.Call{Args: args, Dir: s.home, Env: s.env, Concurrent: true})
}

func (s *site) weft(args ...string) rig.Ran {
	s.Helper()
	return s.start(args...).Wait(s)
}

func (s *site) mysql(more rig.Params) rig.Side {
	return rig.Side{Name: "mysql", Parameter: rig.Params{"url": s.rig.JDBC(s.schema), "username": "test", "password": "test"}.And(more)}
}

// slowJob lasts for hours.
func (s *site) slowJob(setting rig.Params) string {
	s.exec("CREATE TABLE slow (id INT PRIMARY KEY) SELECT seq AS id FROM seq_1_to_100000")
	return rig.Job{Name: "slow", Reader: s.mysql(rig.Params{"table": "slow"}), Writer: rig.Side{Name: "null", Parameter: rig.Params{}},
		Setting: rig.Params{"speed": rig.Params{"record": 10}}.And(setting)}.File(s)
}

func get(ctx context.Context, url string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	return string(body), err
}

// pushed returns weft's samples in the Pushgateway.
func (s *site) pushed() string {
	s.Helper()
	text, err := get(s.Context(), s.gateway+"/metrics")
	s.must(err)
	lines := slices.DeleteFunc(strings.SplitAfter(text, "\n"), func(line string) bool { return !strings.HasPrefix(line, "weft_") })
	return strings.Join(lines, "")
}

// written returns the text files, after promtool has checked them. Nothing else may be in their folder.
func (s *site) written() (all string) {
	s.Helper()
	entries, err := os.ReadDir(s.files)
	s.must(err)
	for _, e := range entries {
		text, err := os.ReadFile(filepath.Join(s.files, e.Name()))
		s.must(err)
		if info, err := e.Info(); err != nil || info.Mode() != 0o644 || filepath.Ext(e.Name()) != ".prom" {
			s.Errorf("%s is no file for node_exporter: %v, %v", e.Name(), info, err)
		}
		promtool(s.T, string(text), "check", "metrics")
		all += string(text)
	}
	return all
}

func promtool(t *testing.T, input string, args ...string) {
	t.Helper()
	path, err := cluster.Promtool(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), path, args...)
	cmd.Stdin = strings.NewReader(input)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("promtool %s: %v\n%s\n%s", args, err, out, input)
	}
}

// value returns the value of the sample of a metric that has these labels; "" if there is none.
func value(text, name string, labels ...string) string {
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, name+"{") && !slices.ContainsFunc(labels, func(label string) bool { return !strings.Contains(line, label) }) {
			return strings.TrimSpace(line[strings.LastIndexByte(line, ' '):])
		}
	}
	return ""
}

// has checks a sample in each of the texts.
func (s *site) has(texts []string, want, name string, labels ...string) {
	s.Helper()
	for _, text := range texts {
		if got := value(text, name, labels...); got != want {
			s.Fatalf("%s%s is %q, want %q\n%s", name, labels, got, want, text)
		}
	}
}

// awaitPushed waits for the state of a run in the Pushgateway.
func (s *site) awaitPushed(state string) {
	s.Helper()
	s.must(cluster.Await(s.Context(), rig.Timeout, "the pushed state "+state, func(context.Context) error {
		if text := s.pushed(); value(text, "weft_run_state", `"`+state+`"`) != "1" {
			return errors.New(text)
		}
		return nil
	}))
}

// awaitServed waits until a run serves its metrics with at least one running split.
func (s *site) awaitServed(w *rig.Running, port string) (text string) {
	s.Helper()
	w.Until(s, rig.Timeout, "served metrics", func(ctx context.Context) (err error) {
		if text, err = get(ctx, "http://localhost:"+port+"/metrics"); err == nil && value(text, "weft_splits", `"running"`) != "1" {
			err = errors.New(text)
		}
		return err
	})
	promtool(s.T, text, "check", "metrics")
	return text
}

// takeEvents waits for n events, has OpenLineage's client check them, and forgets them.
func (s *site) takeEvents(n int) (list []gjson.Result) {
	s.Helper()
	var events []string
	s.must(cluster.Await(s.Context(), rig.Timeout, "events", func(context.Context) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		if len(s.events) < n {
			return fmt.Errorf("%d of %d: %s", len(s.events), n, s.events)
		}
		events, s.events = s.events, nil
		return nil
	}))
	python, err := cluster.Python(s.Context(), "testdata/requirements.txt")
	s.must(err)
	cmd := exec.CommandContext(s.Context(), python, "testdata/client.py")
	cmd.Stdin = strings.NewReader(strings.Join(events, "\n"))
	if out, err := cmd.CombinedOutput(); err != nil || len(strings.Fields(string(out))) != n {
		s.Fatalf("OpenLineage's client, for %d events: %v\n%s", n, err, out)
	}
	for _, e := range events {
		list = append(list, gjson.Parse(e))
	}
	return list
}

// same compares parts of an event with pairs of path and JSON.
func (s *site) same(event gjson.Result, pairs ...string) {
	s.Helper()
	for pair := range slices.Chunk(pairs, 2) {
		if got := event.Get(pair[0]).String(); got != pair[1] {
			s.Errorf("%s is %s, want %s\n%s", pair[0], got, pair[1], event.Raw)
		}
	}
}

// freePort returns a port on which nothing listens.
func (s *site) freePort() string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	s.must(err)
	s.must(l.Close())
	return fmt.Sprint(l.Addr().(*net.TCPAddr).Port)
}
