package cli

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/submit"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// applications are those that were submitted, the ended ones too.
func (y *fakeYARN) applications(t *testing.T) []rm.Report {
	t.Helper()
	reports, err := y.client.Applications(t.Context(), rm.Filter{Types: []string{submit.ApplicationType}})
	if err != nil {
		t.Fatal(err)
	}
	return reports
}

// A detached submit prints the application's id alone, and leaves everything
// behind that the ApplicationMaster needs.
func TestSubmitDetached(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	r := y.weft(t, "submit", filesJob(t, "{}"), "--run-id", "orders-1", "--detach")
	r.want(t, errcode.ExitOK, "Submitted application application_")
	id, err := yarnid.ParseApplication(strings.TrimSuffix(r.stdout, "\n"))
	if err != nil {
		t.Fatalf("standard output %q is not an application id alone: %v", r.stdout, err)
	}
	reports := y.applications(t)
	if len(reports) != 1 || reports[0].ID != id || reports[0].User != "ann" || !slices.Contains(reports[0].Tags, submit.RunTag("orders-1")) {
		t.Fatalf("applications %+v, want %s of ann with the run's tag", reports, id)
	}
	folder := y.root.Run("orders-1")
	if spec, err := folder.Spec(t.Context()); err != nil || spec.Reader.Plugin != "stream" {
		t.Errorf("spec %+v, %v", spec, err)
	}
	if key, err := folder.Key(t.Context()); err != nil || len(key) == 0 {
		t.Errorf("a key of %d bytes, %v", len(key), err)
	}
	if _, err := os.Stat(filepath.Join(folder.Dir, hadoop.ConfFolder, "core-site.xml")); err != nil {
		t.Errorf("the site files did not come along: %v", err)
	}
	y.hasBinary(t)
}

// hasBinary checks that this very program lies in the staging folder, under the
// hash of its content.
func (y *fakeYARN) hasBinary(t *testing.T) {
	t.Helper()
	found, err := filepath.Glob(path.Join(y.root.Dir, "bin", "*", "weft"))
	if err != nil || len(found) != 1 {
		t.Fatalf("binaries %q, %v; want one", found, err)
	}
	file, err := os.Open(found[0])
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		t.Fatal(err)
	}
	if got := hex.EncodeToString(sum.Sum(nil)); got != filepath.Base(filepath.Dir(found[0])) {
		t.Errorf("%s has the hash %s", found[0], got)
	}
}

// The same run id twice is one run: the second call attaches to it.
func TestSubmitAttachesToALivingRun(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	file := filesJob(t, "{}")
	first := y.weft(t, "submit", file, "--run-id", "orders-1", "--detach")
	second := y.weft(t, "submit", file, "--run-id", "orders-1", "--detach")
	second.want(t, errcode.ExitOK)
	if first.stdout != second.stdout || len(y.applications(t)) != 1 {
		t.Errorf("applications %q and then %q of %d, want one", first.stdout, second.stdout, len(y.applications(t)))
	}
	o := y.weft(t, "submit", file, "--run-id", "orders-1", "--detach", "-o", "json").object(t)
	if o["run_id"] != "orders-1" || o["application_id"] != strings.TrimSpace(first.stdout) {
		t.Errorf("object %v", o)
	}
	y.weft(t, "submit", file, "--run-id", "orders-1", "--no-attach").want(t, errcode.ExitRunning, "--no-attach")
	y.weft(t, "submit", filesJob(t, "{}"), "--run-id", "orders-1", "--detach").want(t, errcode.ExitRunning, "another job")
	if n := len(y.applications(t)); n != 1 {
		t.Errorf("%d applications, want 1", n)
	}
}

// Schedulers can create queues on submission: a queue that YARN does not know is for YARN to refuse.
func TestSubmitToAQueueThatDoesNotExist(t *testing.T) {
	for _, creates := range []bool{false, true} {
		y := newFakeYARN(t)
		y.AddNode(8192, 8)
		y.CreateQueues(creates)
		code, texts := errcode.ExitUsage, []string{"WARN  yarn ", `queue "team" does not exist yet`, "error[E6003]", "unknown queue: team"}
		if creates {
			code, texts = errcode.ExitOK, texts[:2]
		}
		file := filesJob(t, `{"yarn": {"queue": "team"}}`)
		y.weft(t, "submit", file, "--run-id", "orders-1", "--detach").want(t, code, texts...)
		y.CreateQueues(true) // by an administrator
		y.weft(t, "submit", file, "--run-id", "orders-1", "--detach").want(t, errcode.ExitOK)
	}
}

// YARN would wait for ever for a node that can hold the ApplicationMaster.
func TestSubmitWithoutANodeForTheMaster(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(512, 8)
	y.weft(t, "submit", filesJob(t, `{"timeout": {"cluster": "1s"}}`), "--run-id", "orders-1").want(t, errcode.ExitUsage, "WARN  yarn ",
		"error[E6003]: run orders-1: no ApplicationMaster within 1s", "a container of 1024 MiB", "has 512 MiB", "yarn.masterMemoryMiB")
	y.noneLives(t)
}

// A run that has ended well is told again, and one that failed goes on in a new
// application.
func TestSubmitOfAnEndedRun(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	file := filesJob(t, "{}")
	id := strings.TrimSpace(y.weft(t, "submit", file, "--run-id", "orders-1", "--detach").stdout)
	y.weft(t, "kill", id).want(t, errcode.ExitKilled)
	again := strings.TrimSpace(y.weft(t, "submit", file, "--run-id", "orders-1", "--detach").stdout)
	if again == id || again == "" {
		t.Fatalf("applications %q and then %q, want another one", id, again)
	}
	y.weft(t, "kill", again).want(t, errcode.ExitKilled)
	y.ended(t, "orders-1", again, job.StateSucceeded, "")
	y.weft(t, "submit", file, "--run-id", "orders-1").want(t, errcode.ExitOK, "SUCCEEDED  orders-1")
	if n := len(y.applications(t)); n != 2 {
		t.Errorf("%d applications, want 2: the last call had nothing to do", n)
	}
}

// A password that has changed since does not make another job of it: the run goes on with the new one, and so does
// whoever resumes it without the job. The spec of the run stays as it is.
func TestSubmitWithAChangedPassword(t *testing.T) {
	t.Parallel()
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	home := t.TempDir()
	y.environ = append(y.environ, "HOME="+home)
	file := jobFile(t, strings.Replace(fmt.Sprintf(toFiles, "{}", filepath.Join(t.TempDir(), "out")),
		`"defaultFS"`, `"hadoopConfig": {"a.password": "${env:PW}"}, "defaultFS"`, 1))
	folder := y.root.Run("orders-1")
	before := ""
	for _, password := range []string{"first-pw", "second-pw", "second-pw", "third-pw"} {
		for _, call := range [][]string{{"submit", file, "--run-id", "orders-1"}, {"resume", "orders-1"}} {
			r := weft(t, append(y.environ, "PW="+password), append(call, "--detach")...)
			r.want(t, errcode.ExitOK)
			y.weft(t, "kill", strings.TrimSpace(r.stdout)).want(t, errcode.ExitKilled)
			s := backend.NewSession(&backend.Config{Site: siteconf.New()})
			spec, err := s.StoredSpec(t.Context(), folder, "orders-1")
			if err != nil || !strings.Contains(string(spec.Writer.Config), password) {
				t.Fatalf("%v %s: the run has %s, %v", call, password, spec.Writer.Config, err)
			}
		}
		encrypted, err := folder.Spec(t.Context())
		if err != nil || before != "" && string(encrypted.Writer.Config) != before {
			t.Errorf("the spec was %s and is %s, %v", before, encrypted.Writer.Config, err)
		}
		before = string(encrypted.Writer.Config)
	}
	if err := filepath.WalkDir(y.root.Dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || d.Name() == "weft" {
			return err
		}
		text, err := os.ReadFile(name)
		if strings.Contains(string(text), "-pw") {
			t.Errorf("%s holds a password in clear", name)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
}

// A signal that comes while YARN takes the application does not leave it there, attached or not.
func TestSignalWhileSubmitting(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	detached := "" // the applications that a client left there and said so
	for i, more := range [][]string{{}, {"--detach"}, {}, {"--detach"}, {}, {"--detach"}} {
		ctx, cancel := context.WithCancelCause(t.Context())
		done := make(chan struct{})
		go func() {
			defer close(done)
			y.Await("an application", func() bool { return len(y.Client.Calls("submitApplication")) > i })
			cancel(signalError{syscall.SIGTERM})
		}()
		var stdout, stderr bytes.Buffer
		e := &env{stdin: strings.NewReader(""), stdout: &stdout, stderr: &stderr, environ: append(slices.Clone(y.environ), "HOME="+t.TempDir())}
		code := e.main(ctx, append([]string{"submit", filesJob(t, "{}")}, more...))
		<-done
		if code == 0 {
			detached += stdout.String()
		}
		for _, app := range y.applications(t) {
			if !app.State.Ended() && !strings.Contains(detached, app.ID.String()) {
				t.Fatalf("%v: %v is %v after exit code %d\n%s", more, app.ID, app.State, code, &stderr)
			}
		}
	}
}

// canceller ends a context when a text is written to it.
type canceller struct {
	all    bytes.Buffer
	text   string
	cancel func()
}

func (c *canceller) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte(c.text)) {
		c.cancel()
	}
	return c.all.Write(p)
}

// Who submits a run again right after a signal, which came before YARN had heard of it, does not wait for an application
// that nobody will submit.
func TestSubmitAgainAfterASignal(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	file := filesJob(t, "{}")
	ctx, cancel := context.WithCancelCause(t.Context())
	stderr := &canceller{text: "starts from scratch", cancel: func() { cancel(signalError{syscall.SIGTERM}) }}
	e := &env{stdin: strings.NewReader(""), stdout: new(bytes.Buffer), stderr: stderr, environ: append(slices.Clone(y.environ), "HOME="+t.TempDir())}
	if code := e.main(ctx, []string{"submit", file, "--run-id", "r1"}); code != errcode.ExitTerminated || len(y.Client.Calls("submitApplication")) != 0 {
		t.Fatalf("exit code %d\n%s", code, &stderr.all)
	}
	start := time.Now()
	y.weft(t, "submit", file, "--run-id", "r1", "--detach").want(t, errcode.ExitOK, "Submitted application")
	if took := time.Since(start); took > 15*time.Second { // half of what a dead client is waited for
		t.Errorf("waited %s", took)
	}
}

// What would be refused or would wait for ever is found before anything is
// written.
func TestSubmitRefuses(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	for _, tt := range []struct {
		name, setting string
		args          []string
		code          int
		text          string
	}{
		{"memory", `{"yarn": {"containerMemoryMiB": 90000}}`, nil, errcode.ExitUsage, "90000 MiB"},
		{"progress", `{}`, []string{"--progress", "loud"}, errcode.ExitUsage, "--progress loud"},
		{"key", `{"yarn": {"qeue": "a"}}`, nil, errcode.ExitUsage, `"queue"`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			args := append([]string{"submit", filesJob(t, tt.setting), "--run-id", "refused", "--detach"}, tt.args...)
			r := y.weft(t, args...)
			r.want(t, tt.code, tt.text)
			if r.stdout != "" {
				t.Errorf("standard output %q, want nothing that looks like an id", r.stdout)
			}
		})
	}
	if n := len(y.applications(t)); n != 0 {
		t.Errorf("%d applications were submitted", n)
	}
	if _, err := os.Stat(y.root.Dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the staging folder was touched: %v", err)
	}
}

func TestSubmitWithoutACluster(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "gone")
	weft(t, []string{"HADOOP_CONF_DIR=" + missing}, "submit", filesJob(t, "{}")).want(t, errcode.ExitUsage, "E2205", missing)
}

// A waiting submit ends with the exit code of the run, whoever ends it.
func TestSubmitWaitsForTheEnd(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	told, stderr := io.Pipe()
	var stdout bytes.Buffer
	e := &env{stdin: strings.NewReader(""), stdout: &stdout, stderr: stderr,
		environ: append(slices.Clone(y.environ), "HOME="+t.TempDir(), "PWD="+t.TempDir(), "WEFT_CONF_DIR="+confDir(t, "{}"))}
	code := make(chan int, 1) // one value
	file := filesJob(t, "{}")
	go func() {
		code <- e.main(t.Context(), []string{"submit", file, "--run-id", "orders-1"})
		stderr.Close()
	}()
	killed, lines := false, bufio.NewScanner(told)
	for lines.Scan() {
		if id, ok := strings.CutPrefix(lines.Text(), "Submitted application "); ok {
			y.weft(t, "kill", id, "--reason", "wrong day").want(t, errcode.ExitKilled)
			killed = true
		}
	}
	if got := <-code; !killed || got != errcode.ExitKilled || !strings.Contains(stdout.String(), "KILLED  orders-1") {
		t.Errorf("killed %t, exit code %d, standard output:\n%s", killed, got, stdout.String())
	}
}

// A relative path means another file in every container: the job is refused before
// anything is written. An absolute one may be in a folder that all machines share.
func TestSubmitAndLocalFiles(t *testing.T) {
	y := newFakeYARN(t)
	y.AddNode(8192, 8)
	csvJob := func(name string) string {
		return jobFile(t, fmt.Sprintf(`{"weft": 1, "job": {"content": [{
		  "reader": {"name": "csv", "parameter": {"path": [%q], "header": true}},
		  "writer": {"name": "stream", "parameter": {}}}]}}`, name))
	}
	y.weft(t, "submit", csvJob("data/orders.csv"), "--run-id", "relative", "--detach", "--no-check").want(t, errcode.ExitUsage,
		"data/orders.csv is relative to a folder of this machine", "use weft run")
	if _, err := os.Stat(y.root.Run("relative").Dir); !errors.Is(err, fs.ErrNotExist) || len(y.applications(t)) > 0 {
		t.Errorf("the refused job has left a run folder (%v), or one of %d applications", err, len(y.applications(t)))
	}
	shared := filepath.Join(t.TempDir(), "orders.csv")
	if err := os.WriteFile(shared, []byte("id\n1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	y.weft(t, "submit", csvJob(shared), "--run-id", "shared", "--detach").want(t, errcode.ExitOK, "WARN  files    "+shared+" is on this machine")
}
