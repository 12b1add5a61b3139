package rig

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

// Timeout limits the wait for an expected event. It is generous even on a busy machine, so only a failing test reaches
// it.
const Timeout = 3 * time.Minute

// callLimit is the time after which weft is killed and the test fails.
const callLimit = 3 * Timeout

// callSlots has a semaphore for each cluster, which limits concurrent calls of weft. The key is nil without a cluster.
var callSlots = struct {
	sync.Mutex
	places map[*cluster.Hadoop]chan struct{}
}{places: make(map[*cluster.Hadoop]chan struct{})}

// Call is one call of weft.
type Call struct {
	Args []string
	// Env overrides the default environment: PATH, the variables of the cluster's clients, and a private HOME.
	Env []string
	// Dir is the working folder; "" is the HOME.
	Dir string
	// Host, if set, is the name of the machine for this call.
	Host string
	// SeesNoProcesses keeps the call from seeing the processes of other calls, as on another machine.
	SeesNoProcesses bool
	// Out, if set, receives standard output and error. They are then not captured.
	Out *os.File
	// Concurrent ignores the limit on concurrent calls.
	Concurrent bool
	// ExpectedDuration is the expected duration of the call. It is added to callLimit.
	ExpectedDuration time.Duration
}

// Ran is the exit code and output of a finished call.
type Ran struct {
	Code           int
	Stdout, Stderr string
	Took           time.Duration
}

// Running is a weft that a test has started.
type Running struct {
	cmd    *exec.Cmd
	stdout output
	stderr output
	began  time.Time
	ended  chan struct{}
	took   time.Duration
	limit  time.Duration
}

// output is a buffer that may be read while the process writes to it.
type output struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

// Write implements io.Writer.
func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buf.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buf.String()
}

// Run calls weft and waits for its end.
func (r *Rig) Run(t testing.TB, c Call) Ran {
	t.Helper()
	return r.Start(t, c).Wait(t)
}

// Weft is Run for a call that has only arguments.
func (r *Rig) Weft(t testing.TB, args ...string) Ran {
	t.Helper()
	return r.Run(t, Call{Args: args})
}

// acquireSlot waits until the limit on concurrent calls allows another one.
func (r *Rig) acquireSlot(beside bool) (leave func()) {
	if beside {
		return func() {}
	}
	callSlots.Lock()
	places := callSlots.places[r.Hadoop]
	if places == nil {
		places = make(chan struct{}, 2)
		callSlots.places[r.Hadoop] = places
	}
	callSlots.Unlock()
	places <- struct{}{}
	return func() { <-places }
}

// Start starts weft. If it still runs at the end of the test, it is killed.
func (r *Rig) Start(t testing.TB, c Call) *Running {
	t.Helper()
	home := t.TempDir()
	leave := r.acquireSlot(c.Concurrent)
	w := &Running{began: time.Now(), ended: make(chan struct{}), limit: callLimit + c.ExpectedDuration}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), w.limit)
	argv := append([]string{r.program}, c.Args...)
	if c.Host != "" {
		argv = append([]string{"unshare", "--map-root-user", "--uts", "sh", "-c", `hostname "$0" && exec "$@"`, c.Host}, argv...)
	}
	if c.SeesNoProcesses {
		argv = append([]string{"unshare", "--map-root-user", "--pid", "--fork", "--kill-child", "--mount-proc"}, argv...)
	}
	w.cmd = exec.CommandContext(ctx, argv[0], argv[1:]...)
	// A test that forgets the endpoint of its store must reach neither a cloud nor a metadata service.
	w.cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + home, "PWD=" + home,
		"AWS_ENDPOINT_URL=http://127.0.0.1:1", "AWS_EC2_METADATA_DISABLED=true"}, c.Env...)
	if r.Hadoop != nil {
		w.cmd.Env = append(r.Hadoop.ClientEnv(), w.cmd.Env...)
	}
	w.cmd.Dir = home
	if c.Dir != "" {
		w.cmd.Dir = c.Dir
	}
	w.cmd.Stdout, w.cmd.Stderr = &w.stdout, &w.stderr
	if c.Out != nil {
		w.cmd.Stdout, w.cmd.Stderr = c.Out, c.Out
	}
	if err := w.cmd.Start(); err != nil {
		leave()
		cancel()
		t.Fatal(err)
	}
	go func() {
		defer close(w.ended)
		_ = w.cmd.Wait() // tests check the exit code
		w.took = time.Since(w.began)
		cancel()
		leave()
	}()
	t.Cleanup(func() { cancel(); <-w.ended })
	return w
}

// Wait waits for the end.
func (w *Running) Wait(t testing.TB) Ran {
	t.Helper()
	<-w.ended
	ran := Ran{Code: w.cmd.ProcessState.ExitCode(), Stdout: w.stdout.String(), Stderr: w.stderr.String(), Took: w.took}
	if w.took >= w.limit {
		t.Fatalf("weft %v did not end within %s:\n%s%s", w.cmd.Args[1:], w.limit, ran.Stdout, ran.Stderr)
	}
	return ran
}

// Signal sends a signal to the process.
func (w *Running) Signal(t testing.TB, s os.Signal) {
	t.Helper()
	if err := w.cmd.Process.Signal(s); err != nil {
		t.Fatal(err)
	}
}

// Kill kills the process, unless it has ended by itself.
func (w *Running) Kill(t testing.TB) {
	t.Helper()
	if err := w.cmd.Process.Kill(); err != nil && !errors.Is(err, os.ErrProcessDone) {
		t.Fatal(err)
	}
}

// Ended reports whether the process has ended.
func (w *Running) Ended() bool {
	select {
	case <-w.ended:
		return true
	default:
		return false
	}
}

// Until waits until cond returns nil. If weft ends first, the test fails and shows its output.
func (w *Running) Until(t testing.TB, limit time.Duration, what string, cond func(context.Context) error) {
	t.Helper()
	var gone error
	err := cluster.Await(t.Context(), limit, what, func(ctx context.Context) error {
		over := w.Ended()
		err := cond(ctx)
		if err != nil && over {
			gone = err
			return nil
		}
		return err
	})
	if err = errors.Join(err, gone); err != nil {
		t.Fatalf("%s, weft ended: %t: %v\n%s%s", what, w.Ended(), err, w.stdout.String(), w.stderr.String())
	}
}

// daemonPause is the time between two questions of UntilDaemonSays.
const daemonPause = 200 * time.Millisecond

// UntilDaemonSays is Until for a condition that asks a daemon of Hadoop, and stays true once it holds. It asks less often,
// because each answer costs the daemon about 7 ms.
func (w *Running) UntilDaemonSays(t testing.TB, what string, cond func(context.Context) error) {
	t.Helper()
	w.Until(t, Timeout, what, func(ctx context.Context) error {
		err := cond(ctx)
		if err != nil {
			<-time.After(daemonPause)
		}
		return err
	})
}

// AwaitMessage waits until weft has printed a text on standard error.
func (w *Running) AwaitMessage(t testing.TB, text string) {
	t.Helper()
	w.Until(t, Timeout, "the message "+text, func(context.Context) error {
		if !strings.Contains(w.stderr.String(), text) {
			return errors.New("not printed")
		}
		return nil
	})
}

// Want checks the exit code, and that standard output or error contains each text.
func (g Ran) Want(t testing.TB, code int, texts ...string) {
	t.Helper()
	good := g.Code == code
	if !good {
		t.Errorf("exit code %d, want %d", g.Code, code)
	}
	for _, text := range texts {
		if !strings.Contains(g.Stdout+g.Stderr, text) {
			t.Errorf("%q is not in the output", text)
			good = false
		}
	}
	if !good {
		t.Fatalf("stdout:\n%s\nstderr:\n%s", g.Stdout, g.Stderr)
	}
}

// Result is the object that -o json prints at the end of a run.
type Result struct {
	RunID         string   `json:"run_id"`
	State         string   `json:"state"`
	ExitCode      int      `json:"exit_code"`
	Cause         string   `json:"cause"`
	Hint          string   `json:"hint"`
	Millis        int64    `json:"duration_ms"`
	RowsRead      int64    `json:"rows_read"`
	RowsWritten   int64    `json:"rows_written"`
	RowsDirty     int64    `json:"rows_dirty"`
	RowsFiltered  int64    `json:"rows_filtered"`
	BytesRead     int64    `json:"bytes_read"`
	BytesWritten  int64    `json:"bytes_written"`
	Splits        int      `json:"splits"`
	Divided       int      `json:"splits_divided"`
	Attempts      int      `json:"attempts"`
	AMAttempts    int      `json:"am_attempts"`
	Guarantee     string   `json:"guarantee"`
	Verify        string   `json:"verify"`
	Hash          string   `json:"hash"`
	Outputs       []string `json:"outputs"`
	ApplicationID string   `json:"application_id"`
	TrackingURL   string   `json:"tracking_url"`
}

// Result parses the output of -o json.
func (g Ran) Result(t testing.TB) Result {
	t.Helper()
	var r Result
	dec := json.NewDecoder(strings.NewReader(g.Stdout))
	if err := dec.Decode(&r); err != nil || dec.More() {
		t.Fatalf("standard output is not one object: %v\n%s\nstderr:\n%s", err, g.Stdout, g.Stderr)
	}
	return r
}

// Keys returns the keys of the object of -o json, sorted.
func (g Ran) Keys(t testing.TB) []string {
	t.Helper()
	var object map[string]any
	if err := json.Unmarshal([]byte(g.Stdout), &object); err != nil {
		t.Fatalf("standard output is not one object: %v\n%s", err, g.Stdout)
	}
	var keys []string
	for key := range object {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

// File writes a file into a new temporary folder and returns its path.
func File(t testing.TB, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
