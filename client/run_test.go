package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/plugins"
)

type gateConfig struct {
	Password plugins.Secret `json:"password"`
	Say      string         `json:"say"`
}

func (*gateConfig) Validate() []plugins.Finding { return nil }

// gate is a reader that warns with its text, and delivers one row when the test lets it.
type gate struct {
	say     string
	log     *slog.Logger
	reading chan<- struct{}
	open    <-chan struct{}
	done    bool
}

func (g *gate) Describe(context.Context) ([]plugins.Column, error) {
	if strings.HasPrefix(g.say, "fail") {
		return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonAuth, Err: errors.New(g.say)}
	}
	if strings.HasPrefix(g.say, "panic") {
		panic(g.say)
	}
	return []plugins.Column{{Name: "n", Kind: plugins.KindInt64}}, nil
}

func (g *gate) Splits(context.Context, int) ([]plugins.Split, error) {
	return []plugins.Split{{Label: "all", Rows: 1}}, nil
}

func (g *gate) Open(context.Context, plugins.Split, plugins.Position) error {
	g.log.Warn(g.say)
	g.reading <- struct{}{}
	g.done = false
	if strings.HasPrefix(g.say, "closed") {
		return errors.New(g.say)
	}
	return nil
}

func (g *gate) Read(ctx context.Context, b *plugins.Batch) error {
	if g.done {
		return io.EOF
	}
	select {
	case <-g.open:
	case <-ctx.Done():
		return ctx.Err()
	}
	switch g.say {
	case "no EndRow":
		b.Columns[0].AppendInt(1)
	case "no value":
		b.EndRow(8)
	case "another kind":
		b.Columns[0].AppendFloat(1)
		b.EndRow(8)
	default:
		b.Columns[0].AppendInt(1)
		b.EndRow(8)
	}
	g.done = true
	return nil
}

func (g *gate) Close() error { return nil }

// site is a client with the plugin gate, on a machine without Hadoop.
type site struct {
	*Client
	reading, open chan struct{}

	mu     sync.Mutex
	events []Event
}

func newSite(t *testing.T) *site {
	t.Helper()
	conf := t.TempDir()
	if err := os.WriteFile(filepath.Join(conf, "weft-site.json"), []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	s, home := &site{reading: make(chan struct{}, 10), open: make(chan struct{})}, t.TempDir()
	plugin := plugins.Plugin{Name: "gate", NewReaderConfig: func() plugins.Config { return new(gateConfig) },
		NewReader: func(c plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
			return &gate{say: c.(*gateConfig).Say, log: setup.Log, reading: s.reading, open: s.open}, nil
		}}
	var err error
	s.Client, err = New(Options{Environ: []string{"HOME=" + home, "WEFT_CONF_DIR=" + conf, "A=first-secret", "B=second-secret"},
		Plugins: []plugins.Plugin{plugin}, Notify: func(e Event) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.events = append(s.events, e)
		}})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// job loads a job whose password is in a variable.
func (s *site) job(t *testing.T, variable, say string) *Job {
	t.Helper()
	j, err := s.Load("gate.json", LoadOptions{Text: fmt.Appendf(nil, `{"weft": 1, "job": {"content": [{
		"reader": {"name": "gate", "parameter": {"password": "${env:%s}", "say": %q}}, "writer": {"name": "null"}}]}}`, variable, say)})
	if err != nil {
		t.Fatal(err)
	}
	return j
}

// start starts a run, and waits until it reads.
func (s *site) start(ctx context.Context, t *testing.T, id string, j *Job) *Run {
	t.Helper()
	run, err := s.Start(ctx, j, StartOptions{RunID: id})
	if err != nil {
		t.Fatal(err)
	}
	<-s.reading
	return run
}

func wantState(t *testing.T, want State) func(*Result, error) *Result {
	return func(r *Result, err error) *Result {
		t.Helper()
		if err != nil || r.State != want {
			t.Fatalf("%+v, %v; want %s", r, err, want)
		}
		return r
	}
}

func wantCode(t *testing.T, err error, code string) *Error {
	t.Helper()
	e, ok := err.(*Error)
	if !ok || e.Code != code || e.ExitCode != errcode.ExitOf(code) {
		t.Fatalf("%#v, want an Error with the code %s", err, code)
	}
	return e
}

// processSettings are those that belong to the program.
func processSettings() [3]any {
	percent := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(percent)
	return [3]any{percent[0].Value.Uint64(), debug.SetMemoryLimit(-1), slog.Default()}
}

func TestRunsOfOneProcessDoNotDisturbEachOther(t *testing.T) {
	s, ctx, before := newSite(t), t.Context(), processSettings()
	a := s.start(ctx, t, "a", s.job(t, "A", "a says first-secret and second-secret"))
	b := s.start(ctx, t, "b", s.job(t, "B", "b says first-secret and second-secret"))
	if now := processSettings(); now != before {
		t.Errorf("the process has %v, and had %v", now, before)
	}
	if a.handle.Session.Login == b.handle.Session.Login {
		t.Error("the keytab of one job would log in the other")
	}
	if rows, err := s.List(ctx, ListOptions{}); err != nil || len(rows) != 2 || rows[0].State != Running || rows[0].Backend != "local" {
		t.Errorf("active runs %+v, %v", rows, err)
	}
	if rows, err := s.List(ctx, ListOptions{States: []State{"running"}}); err == nil {
		t.Errorf("a misspelt state lists %+v", rows)
	}
	killed := wantState(t, Killed)(a.Kill(ctx, "wrong day"))
	if status, err := b.Status(ctx); err != nil || status.Result != nil {
		t.Fatalf("after the kill of a, b is %+v, %v", status, err)
	}
	close(s.open)
	succeeded := wantState(t, Succeeded)(b.Wait(ctx, WaitOptions{}))
	wantState(t, Killed)(a.Wait(ctx, WaitOptions{}))

	for want, r := range map[string]*Result{"a says ****** and second-secret": killed, "b says first-secret and ******": succeeded} {
		isSaid := func(w Warning) bool { return strings.Contains(w.Message, " says ") }
		if said := slices.DeleteFunc(r.Warnings, func(w Warning) bool { return !isSaid(w) }); len(said) != 1 || said[0].Message != want {
			t.Errorf("run %s has the warnings %+v, want %q", r.RunID, said, want)
		}
		if !slices.ContainsFunc(s.events, func(e Event) bool { return e.Kind == EventWarning && e.Run == r.RunID && e.Message == want }) {
			t.Errorf("no event %q of run %s in %+v", want, r.RunID, s.events)
		}
	}
	if !strings.Contains(killed.Cause, "wrong day") || !strings.Contains(killed.Hint, "weft resume a") {
		t.Errorf("cause %q, hint %q", killed.Cause, killed.Hint)
	}
	resumed, err := a.Resume(ctx, ResumeOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if r := wantState(t, Succeeded)(resumed.Wait(ctx, WaitOptions{})); r.RowsWritten != 1 {
		t.Errorf("resumed: %+v", r)
	}
	if now := processSettings(); now != before {
		t.Errorf("the process is left with %v, and had %v", now, before)
	}
}

// Only KillOnCancel ties a run to a context.
func TestContextsOfARun(t *testing.T) {
	s := newSite(t)
	j := s.job(t, "A", "hello")
	ctx, cancel := context.WithCancel(t.Context())
	run := s.start(ctx, t, "r", j)
	cancel()
	if _, err := run.Wait(ctx, WaitOptions{}); !errors.Is(err, context.Canceled) {
		t.Errorf("a cancelled wait: %v", err)
	}
	_, err := s.Start(t.Context(), j, StartOptions{RunID: "r"})
	wantCode(t, err, errcode.Running)
	wantState(t, Killed)(run.Wait(ctx, WaitOptions{KillOnCancel: true}))
}

// A kill that nobody has obeyed, because the process was dead, does not end the next execution.
func TestOldKillIsForgotten(t *testing.T) {
	s := newSite(t)
	j := s.job(t, "A", "hello")
	wantState(t, Killed)(s.start(t.Context(), t, "r", j).Kill(t.Context(), "first"))
	if err := os.WriteFile(filepath.Join(s.env.StateDir, "runs/r/local/kill"), []byte("stale"), 0o600); err != nil {
		t.Fatal(err)
	}
	run, calls := s.start(t.Context(), t, "r", j), 0
	wantState(t, Succeeded)(run.Wait(t.Context(), WaitOptions{Progress: func(Progress) {
		if calls++; calls == 10 { // the process has looked for a kill several times
			close(s.open)
		}
	}}))
}

func TestErrorsAreValuesWithoutSecrets(t *testing.T) {
	s := newSite(t)
	_, err := s.Load("bad.json", LoadOptions{Text: []byte(`{"weft": 1, "job": {"content": [{"reader": {"name": "gate", "parameter": {"sai": ""}}, "writer": {"name": "null"}}]}}`)})
	if e := wantCode(t, err, "E2104"); len(e.Diagnostics) != 1 || e.Diagnostics[0].Line != 1 || !strings.Contains(e.Hint, "say") {
		t.Errorf("%+v", e)
	}
	refused := s.job(t, "A", "fail with first-secret")
	_, err = s.Plan(t.Context(), refused)
	if e := wantCode(t, err, errcode.Auth); !strings.Contains(e.Error(), "fail with ******") {
		t.Errorf("%+v", e)
	}
	report, err := s.Check(t.Context(), refused, CheckOptions{Connect: true})
	if text := fmt.Sprint(report); err != nil || report.OK || !strings.Contains(text, "fail with ******") {
		t.Errorf("%s, %v", text, err)
	}
	run, err := s.Start(t.Context(), refused, StartOptions{})
	if err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	r := wantState(t, Failed)(run.Wait(t.Context(), WaitOptions{}))
	if err := run.Logs(t.Context(), &log, LogOptions{Failed: true}); err != nil || !strings.Contains(log.String(), "fail with ******") || !strings.Contains(r.Cause, "fail with ******") {
		t.Errorf("cause %q, log %q, %v", r.Cause, &log, err)
	}
	_, err = run.Resume(t.Context(), ResumeOptions{MemoryMiB: 512})
	wantCode(t, err, errcode.Usage)
	_, err = s.Start(t.Context(), refused, StartOptions{Backend: "mesos"})
	wantCode(t, err, errcode.Usage)
	_, err = s.Find(t.Context(), "nobody", FindOptions{Backend: Local})
	wantCode(t, err, errcode.UnknownApp)
}

// failedRun runs a job as "r", and returns the result that a second caller finds. That one has no secrets to mask.
func (s *site) failedRun(t *testing.T, say string) *Result {
	t.Helper()
	run, err := s.Start(t.Context(), s.job(t, "A", say), StartOptions{RunID: "r"})
	if err != nil {
		t.Fatal(err)
	}
	wantState(t, Failed)(run.Wait(t.Context(), WaitOptions{}))
	if run, err = s.Find(t.Context(), "r", FindOptions{}); err != nil {
		t.Fatal(err)
	}
	return wantState(t, Failed)(run.Wait(t.Context(), WaitOptions{}))
}

func TestStoredFailuresHaveNoSecrets(t *testing.T) {
	t.Parallel()
	for _, how := range []string{"fail", "closed", "panic"} {
		s := newSite(t)
		if r := s.failedRun(t, how+" with first-secret"); !strings.Contains(r.Cause, how+" with ******") {
			t.Errorf("cause %q", r.Cause)
		}
		journal, err := filepath.Glob(filepath.Join(s.env.StateDir, "runs/r/live-*/*"))
		if err != nil || how == "closed" && len(journal) == 0 {
			t.Fatal("no journal: ", err)
		}
		for _, name := range journal {
			if text, err := os.ReadFile(name); err != nil || strings.Contains(string(text), "first-secret") {
				t.Errorf("%s has %s, %v", name, text, err)
			}
		}
	}
}

func TestPanicFailsTheCheck(t *testing.T) {
	s := newSite(t)
	report, err := s.Check(t.Context(), s.job(t, "A", "panic with first-secret"), CheckOptions{Connect: true})
	if text := fmt.Sprint(report); err != nil || report.OK || !strings.Contains(text, "panic with ******") {
		t.Errorf("%s, %v", text, err)
	}
}

func TestMalformedBatchFailsTheRun(t *testing.T) {
	t.Parallel()
	for mistake, want := range map[string]string{"no EndRow": "1 values in 0 rows", "no value": "0 values in 1 rows", "another kind": "another kind"} {
		s := newSite(t)
		close(s.open)
		if r := s.failedRun(t, mistake); !strings.Contains(r.Cause, want) {
			t.Errorf("%s: cause %q, want %q", mistake, r.Cause, want)
		}
	}
}

// A copy of the folder of an active run is what a killed process leaves.
func TestDeadProcessDoesNotShowAnEarlierResult(t *testing.T) {
	s, ctx := newSite(t), t.Context()
	j := s.job(t, "A", "hello")
	wantState(t, Killed)(s.start(ctx, t, "r", j).Kill(ctx, "first"))
	resumed, after := s.start(ctx, t, "r", j), newSite(t)
	folder := filepath.Join(after.env.StateDir, "runs/r")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(filepath.Join(s.env.StateDir, "runs/r/*.json")) // the pattern is valid
	for _, name := range files {
		if err := os.Link(name, filepath.Join(folder, filepath.Base(name))); err != nil {
			t.Fatal(err)
		}
	}
	wantState(t, Killed)(resumed.Kill(ctx, "second"))
	dead, err := after.Find(ctx, "r", FindOptions{})
	if err != nil {
		t.Fatal(err)
	}
	_, err = dead.Status(ctx)
	wantCode(t, err, errcode.StateUnknown)
}

func TestUnknownRunWithoutACluster(t *testing.T) {
	s := newSite(t)
	_, err := s.Find(t.Context(), "nobody", FindOptions{})
	if e := wantCode(t, err, errcode.NoHadoopConf); !strings.Contains(e.Message, "run nobody: "+s.env.StateDir+" has no such run") {
		t.Errorf("%+v", e)
	}
}

// lineCounter loses lines if two goroutines use it at once.
type lineCounter struct{ lines int }

func (c *lineCounter) Write(p []byte) (int, error) {
	before := c.lines
	runtime.Gosched()
	c.lines = before + strings.Count(string(p), "\n")
	return len(p), nil
}

func TestRunsTakeTurnsToPrint(t *testing.T) {
	var printed lineCounter
	c, err := New(Options{Environ: newSite(t).env.Config.Environ, Printed: &printed})
	if err != nil {
		t.Fatal(err)
	}
	var printers sync.WaitGroup
	for range 4 {
		printers.Go(func() {
			op := c.env.Begin("")
			defer op.Close()
			for range 1000 {
				fmt.Fprintln(op.Printed, "row")
			}
		})
	}
	if printers.Wait(); printed.lines != 4000 {
		t.Errorf("%d lines, want 4000", printed.lines)
	}
}

func TestPluginsIncludeThoseOfTheProgram(t *testing.T) {
	list := newSite(t).Plugins()
	i := slices.IndexFunc(list, func(d plugins.Description) bool { return d.Name == "gate" })
	if i < 0 || len(list) < 10 || !list[i].Reads || len(list[i].Reader) != 2 {
		t.Errorf("gate is number %d of %d plugins", i, len(list))
	}
	if _, err := New(Options{Plugins: []plugins.Plugin{{Name: "mysql"}}}); err == nil || !strings.Contains(err.Error(), "taken twice") {
		t.Errorf("a second mysql: %v", err)
	}
}
