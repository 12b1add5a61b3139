package module

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/yarnrpc/yarntest"
)

const weftModule = "github.com/weft-hadoop/weft"

var dir string // of the other module

func TestMain(m *testing.M) {
	var err error
	if dir, err = os.MkdirTemp("", "weft-module-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := m.Run()
	os.RemoveAll(dir)
	os.Exit(code)
}

// build makes the module example.com/etl from testdata and the plugin of the guide, and builds its programs. It
// requires the versions that weft does, so nothing is downloaded.
var build = sync.OnceValue(func() error {
	root, err := filepath.Abs("../../..")
	if err != nil {
		return err
	}
	mod, err1 := os.ReadFile(root + "/go.mod")
	sum, err2 := os.ReadFile(root + "/go.sum")
	guide, err3 := os.ReadFile(root + "/plugins/guide_test.go")
	_, plugin, _ := strings.Cut(string(guide), "// guide begins\n")
	plugin, _, _ = strings.Cut(plugin, "// guide ends\n")
	plugin = fmt.Sprintf(`package squares; import ("context"; "encoding/json"; "fmt"; "io"; "strconv"; %q)`, weftModule+"/plugins") + "\n" + plugin
	mod = fmt.Appendf(bytes.Replace(mod, []byte(weftModule), []byte("example.com/etl"), 1), "require %[1]s v0.0.0\nreplace %[1]s => %q\n", weftModule, root)
	if err := errors.Join(err1, err2, err3, rig.DependOnSources(context.Background()), os.CopyFS(dir, os.DirFS("testdata")), os.Mkdir(dir+"/squares", 0o700), os.WriteFile(dir+"/go.mod", mod, 0o600),
		os.WriteFile(dir+"/go.sum", sum, 0o600), os.WriteFile(dir+"/squares/squares.go", []byte(plugin), 0o600)); err != nil {
		return err
	}
	defer testenv.Preparing()()
	cmd := exec.Command("go", "build", "-trimpath", "-ldflags", "-s -w", "-o", "bin/", "./...")
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("go build: %w\n%s", err, out)
	}
	return nil
})

func program(t *testing.T, name string) string {
	t.Helper()
	if err := build(); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "bin", name)
}

// call runs a program of the module, and wants an exit code and texts in its output.
func call(t *testing.T, environ []string, code int, command []string, texts ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program(t, command[0]), command[1:]...)
	cmd.Env = environ
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		t.Fatalf("%v: %v, want exit code %d\n%s", command, err, code, out)
	}
	for _, text := range texts {
		if !strings.Contains(string(out), text) {
			t.Errorf("%v: no %q in\n%s", command, text, out)
		}
	}
}

// squaresJob writes 1,000 squares to a folder.
func squaresJob(t *testing.T, target string) string {
	t.Helper()
	return rig.File(t, "squares.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{
		"reader": {"name": "squares", "parameter": {"count": 1000}},
		"writer": {"name": "hdfs", "parameter": {"path": %q, "fieldDelimiter": ","}}}]}}`, target))
}

func TestOwnPlugin(t *testing.T) {
	environ, out := []string{"HOME=" + t.TempDir()}, t.TempDir()
	call(t, environ, 0, []string{"myweft", "plugins", "list"}, "reads numbers and their squares", "mysql")
	call(t, environ, 0, []string{"myweft", "run", squaresJob(t, "file://"+out)}, "1000 written")
	files, err := filepath.Glob(out + "/part-*")
	var rows []byte
	for _, name := range files {
		text, readErr := os.ReadFile(name)
		rows, err = append(rows, text...), errors.Join(err, readErr)
	}
	if err != nil || bytes.Count(rows, []byte("\n")) != 1000 || !bytes.Contains(rows, []byte("\n999,998001\n")) {
		t.Errorf("%d bytes in %v, %v", len(rows), files, err)
	}
}

// The command and the library see the same runs.
func TestClient(t *testing.T) {
	environ, job := []string{"HOME=" + t.TempDir()}, squaresJob(t, "file://"+t.TempDir())
	call(t, environ, 0, []string{"nightly", job}, "starts from scratch", "1000 rows, verified")
	call(t, environ, 0, []string{"nightly", job}, "nothing was moved this time", "1000 rows, verified")
	call(t, environ, 0, []string{"myweft", "status", "nightly"}, "SUCCEEDED  nightly")
	call(t, environ, 2, []string{"nightly", job + ".missing"}, "squares.json.missing")
}

func TestPromisedNamesWork(t *testing.T) {
	work := t.TempDir()
	if err := os.CopyFS(work+"/in", fstest.MapFS{"orders.csv": {Data: []byte("id,n\n1,10\n2,20\n3,x\n")}, "people.csv": {Data: []byte("id,name\n1,ann\n2,bob\n")}}); err != nil {
		t.Fatal(err)
	}
	var events strings.Builder
	cmd := exec.CommandContext(t.Context(), program(t, "promised"))
	cmd.Dir, cmd.Env, cmd.Stderr = work, []string{"HOME=" + t.TempDir()}, &events
	out, err := cmd.Output()
	const want = `check: true
plan: 2 tables
copy: 4 rows
status: SUCCEEDED
verify: verified
logs: true
table: orders 2
dirty: column n
export: 1
replay: 1
diff of job: equal
diff: equal
position was: 2
position is: 1
position of orders: 1
position of people: 2
positions: 3
active: endless
kill: KILLED
cancel: KILLED
shown with password: false
revealed: true
mistake: exit code 2 true
doctor: true
clean: dry run true
own plugin: true
back ends: local yarn kubernetes
page: 200 true
`
	if err != nil || string(out) != want {
		t.Errorf("the program has ended with %v, and has printed\n%s\nwant\n%s\n%s", err, out, want, &events)
	}
}

// A program without cli.Main must never be sent to the nodes, where it would do its own work again.
func TestClientNeedsAProgramForNodes(t *testing.T) {
	manager, home := yarntest.NewRM(t), t.TempDir()
	conf := rig.File(t, "yarn-site.xml", `<configuration><property><name>yarn.resourcemanager.address</name><value>`+manager.ClientAddrs()[0]+`</value></property></configuration>`)
	if err := os.WriteFile(filepath.Join(filepath.Dir(conf), "core-site.xml"), []byte("<configuration/>"), 0o600); err != nil {
		t.Fatal(err)
	}
	environ := []string{"HOME=" + home, "HADOOP_CONF_DIR=" + filepath.Dir(conf), "HADOOP_USER_NAME=ann", "WEFT_YARN_STAGING=file://" + home + "/staging"}
	job := squaresJob(t, "file://"+t.TempDir())
	call(t, environ, 2, []string{"nightly", "-backend", "yarn", job}, "client.Options.Program")
	call(t, environ, 2, []string{"nightly", "-backend", "yarn", "-program", program(t, "nightly"), job}, "does not call cli.Main")
}

func TestManualShowsThesePrograms(t *testing.T) {
	page, err := os.ReadFile("../../../docs/topics/go-library.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"myweft", "nightly"} {
		if source, err := os.ReadFile("testdata/" + name + "/main.go"); err != nil || !bytes.Contains(page, source) {
			t.Errorf("the page does not show %s as it is: %v", name, err)
		}
	}
}
