package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/test/cluster"
)

var servers cluster.Shared

// ran is what one call of the program gave.
type ran struct {
	code           int
	stdout, stderr string
}

// weft runs the program in this process with nothing in the environment but
// HOME, PWD and what is given.
func weft(t *testing.T, environ []string, args ...string) ran {
	t.Helper()
	return weftAt(t, t.TempDir(), environ, args...)
}

// weftAt is weft with a given home folder.
func weftAt(t *testing.T, dir string, environ []string, args ...string) ran {
	t.Helper()
	var stdout, stderr bytes.Buffer
	e := &env{stdin: strings.NewReader(""), stdout: &stdout, stderr: &stderr,
		environ: append(slices.Clone(environ), "HOME="+dir, "PWD="+dir, "WEFT_CONF_DIR="+confDir(t, "{}"))}
	code := e.main(t.Context(), args)
	return ran{code, stdout.String(), stderr.String()}
}

// confDir is a site folder with one file.
func confDir(t *testing.T, text string) string {
	t.Helper()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "weft-site.json"), text)
	return dir
}

func write(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// jobFile writes a job into a folder of its own.
func jobFile(t *testing.T, text string) string {
	t.Helper()
	return write(t, filepath.Join(t.TempDir(), "job.json"), text)
}

func (r ran) want(t *testing.T, code int, texts ...string) ran {
	t.Helper()
	if r.code != code {
		t.Errorf("exit code %d, want %d", r.code, code)
	}
	for _, text := range texts {
		if !strings.Contains(r.stdout+r.stderr, text) {
			t.Errorf("%q is not in the output", text)
		}
	}
	if t.Failed() {
		t.Logf("stdout:\n%s\nstderr:\n%s", r.stdout, r.stderr)
	}
	return r
}

// object is standard output as the one JSON object it must be.
func (r ran) object(t *testing.T) map[string]any {
	t.Helper()
	var value map[string]any
	if err := json.Unmarshal([]byte(r.stdout), &value); err != nil {
		t.Fatalf("standard output is not one object: %v\n%s", err, r.stdout)
	}
	return value
}

func TestEveryVerbExplainsItself(t *testing.T) {
	root := newRootCommand(&env{})
	shown := 0
	for _, cmd := range root.Commands() {
		if cmd.Hidden || cmd.Name() == "help" || cmd.Name() == "completion" {
			continue
		}
		shown++
		if cmd.Short == "" || !strings.Contains(cmd.Example, "weft "+cmd.Name()) {
			t.Errorf("%s: no example in the help", cmd.Name())
		}
		r := weft(t, nil, cmd.Name(), "--help")
		r.want(t, 0, "Exit codes:", "  130  ended by Ctrl-C")
	}
	if shown < 5 {
		t.Errorf("only %d verbs", shown)
	}
	weft(t, nil).want(t, 0, "keeps tables equal to their source", "quickstart")
}

func TestUsageMistakes(t *testing.T) {
	for _, tt := range []struct {
		args []string
		text string
	}{
		{[]string{"chekc"}, `did you mean "check"?`},
		{[]string{"chekc", "job.json", "-p", "a=b"}, `did you mean "check"?`},
		{[]string{"check"}, "want one job file, got 0"},
		{[]string{"kill", ""}, "want one run id or application id, but it is empty"},
		{[]string{"check", "a", "b"}, "want one job file"},
		{[]string{"check", "--no-such-flag", "x"}, "unknown flag: --no-such-flag"},
		{[]string{"copy", "--overwrite"}, `did you mean "--replace"?`},
		{[]string{"copy", "--mode", "x"}, "--append, --replace or --upsert"},
		{[]string{"copy", "--tabel", "x"}, `did you mean "--table"?`},
		{[]string{"check", "x", "-p", "novalue"}, `parameter number 1: want name=value`},
		{[]string{"check", "x", "--dialect", "sqoop"}, "want native, flinkx or datax"},
		{[]string{"version", "x"}, "unknown command"},
		{[]string{"plugins", "show"}, "want one plugin"},
		{[]string{"plugins", "list", "-o", "xml"}, "want text or json"},
	} {
		t.Run(strings.Join(tt.args, " "), func(t *testing.T) {
			r := weft(t, nil, tt.args...)
			r.want(t, errcode.ExitUsage, "error[E2001]", tt.text)
			if r.stdout != "" {
				t.Error("a mistake was told on standard output")
			}
		})
	}
}

func TestErrorsAsJSON(t *testing.T) {
	r := weft(t, nil, "plugins", "show", "nosuch", "-o", "json")
	r.want(t, errcode.ExitUsage)
	report, _ := r.object(t)["error"].(map[string]any)
	if report["code"] != "E2103" || report["exit_code"] != float64(2) || report["hint"] == "" {
		t.Errorf("error %v", report)
	}
}

func TestVersionAndCompletionNeedNoSettings(t *testing.T) {
	broken := []string{"WEFT_CONF_DIR=" + confDir(t, "{")}
	e := append(broken, "WEFT_YARN_NONSENSE=1")
	for _, args := range [][]string{{"version"}, {"--version"}, {"completion", "bash"}} {
		var stdout, stderr bytes.Buffer
		v := &env{stdout: &stdout, stderr: &stderr, environ: e}
		if code := v.main(t.Context(), args); code != 0 || stdout.Len() == 0 {
			t.Errorf("%v: exit code %d, %s", args, code, stderr.String())
		}
	}
	for _, word := range []string{"version", "--version"} {
		r := weft(t, nil, word, "-o", "json")
		if o := r.object(t); o["version"] == "" || o["go"] == "" {
			t.Errorf("%v", o)
		}
	}
}

// Every help ends with examples that the command line takes.
func TestExamplesOfTheHelp(t *testing.T) {
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		if cmd.Hidden || cmd.Name() == "completion" { // the texts of cobra
			return
		}
		if cmd.Example == "" {
			t.Errorf("%s has no example", cmd.CommandPath())
		}
		for line := range strings.Lines(cmd.Example) {
			line = regexp.MustCompile(` [>|] `).Split(line, 2)[0] // the shell takes the rest
			words := strings.Fields(regexp.MustCompile(`'[^']*'`).ReplaceAllString(line, "text"))
			if len(words) == 0 || words[0] != "weft" {
				t.Errorf("example %q of %s does not call weft", line, cmd.CommandPath())
				continue
			}
			root := newRootCommand(&env{output: "text"}) // flags keep their values
			called, rest, err := root.Find(words[1:])
			if err == nil {
				err = called.ParseFlags(rest)
			}
			if err == nil && called.Args != nil {
				err = called.Args(called, called.Flags().Args())
			}
			if err != nil || !strings.HasPrefix(called.CommandPath(), cmd.CommandPath()) {
				t.Errorf("example %q of %s calls %s: %v", line, cmd.CommandPath(), called.CommandPath(), err)
			}
		}
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(newRootCommand(&env{output: "text"}))
}

func TestSiteMistakesStopEveryVerb(t *testing.T) {
	var stdout, stderr bytes.Buffer
	v := &env{stdout: &stdout, stderr: &stderr, environ: []string{"WEFT_CONF_DIR=" + confDir(t, `{"yarn": {"que": 1}}`)}}
	r := ran{v.main(t.Context(), []string{"plugins", "list", "-D", "yarn.slotz=1"}), stdout.String(), stderr.String()}
	r.want(t, errcode.ExitUsage, "error[E2202]", `did you mean "queue"?`, "-D yarn.slotz", `did you mean "yarn.slots"?`)
}

func TestPlugins(t *testing.T) {
	weft(t, nil, "plugins", "list").want(t, 0, "mysql", "hdfs", "stream")
	weft(t, nil, "plugins", "show", "mysql").want(t, 0, "Options of the reader:", "splitPk", "Sample:", "secret")
	o := weft(t, nil, "plugins", "show", "hdfs", "-o", "json").object(t)
	if list, _ := o["writer_options"].([]any); len(list) < 5 {
		t.Errorf("options %v", o["writer_options"])
	}
}
