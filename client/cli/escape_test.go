package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"regexp"
	"testing"

	"golang.org/x/sys/unix"
)

func TestVisible(t *testing.T) {
	for in, want := range map[string]string{
		"plain, ünïcode, 中文 👩‍🎨\n":   "plain, ünïcode, 中文 👩‍🎨\n",
		"\x1b[2J\x1b]0;owned\a":      `\u001b[2J\u001b]0;owned\u0007`,
		"\t\tat Main\n\tx\ty\n":      "        at Main\n    x\\ty\n",
		"a\rb\r\nc\r":                "a\\rb\nc\\r",
		"\u009b2J \x9b \x7f \xe4":    `\u009b2J \x9b \u007f \xe4`,
		"a\u202eb\u2066\u200f\u2028": `a\u202eb\u2066\u200f\u2028`,
		"\x00\b\v\f":                 `\u0000\u0008\u000b\u000c`,
	} {
		var out bytes.Buffer
		if n, err := (controlEscaper{w: &out}).Write([]byte(in)); n != len(in) || err != nil || out.String() != want {
			t.Errorf("%q is %q (%d, %v), want %q", in, out.String(), n, err, want)
		}
	}
}

// acting finds what a terminal would act upon.
var acting = regexp.MustCompile("[\x00-\x09\x0b-\x1f\x7f\u0080-\u009f\u200e\u200f\u202a-\u202e\u2066-\u2069]")

// Neither data nor names control the terminal, whichever verb shows them. JSON has the same values as ever.
func TestTextCannotControlTheTerminal(t *testing.T) {
	const evil = "\x1b]0;owned\a\r\u009b2J\u202e"
	state, dir := t.TempDir(), t.TempDir()+"/"+evil
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	write(t, dir+"/in.csv", "id,n"+evil+"\n"+evil+",1\n")
	quoted, err := json.Marshal(evil)
	if err != nil {
		t.Fatal(err)
	}
	inner := string(quoted[1 : len(quoted)-1])
	path, err := json.Marshal(dir)
	if err != nil {
		t.Fatal(err)
	}
	job := write(t, dir+"/job.json", fmt.Sprintf(`{"weft": 1, "name": "n%[1]s", "job": {"content": [{
	  "reader": {"name": "csv", "parameter": {"path": [%[2]s], "header": true, "column": [{"name": "id", "type": "long"}, {"name": "n%[1]s", "type": "string"}]}},
	  "writer": {"name": "null"}}], "setting": {"errorLimit": {"record": 5}}}}`, inner, string(path[:len(path)-1])+`/in.csv"`))
	unknown := write(t, dir+"/unknown.json", `{"weft": 1, "job": {"content": [{"reader": {"name": "`+inner+`"}, "writer": {"name": "null"}}]}}`)
	for _, args := range [][]string{{"check", job}, {"check", job, "--connect"}, {"check", unknown}, {"plan", job}, {"run", job, "--run-id", "r1", "--state-dir", state},
		{"run", job, "--run-id", "r2", "--state-dir", state, "--progress", "json"}, {"run", dir + "/nothing.json"}, {"dirty", "r1", "--state-dir", state},
		{"plugins", "show", evil}, {evil}, {"check", job, "-p", evil}, {"check", job, "--dialect", evil}, {"check", job, "-D", evil}} {
		got := weft(t, nil, args...)
		if found := acting.FindString(got.stdout + got.stderr); found != "" {
			t.Errorf("%q prints %q:\n%q\n%q", args, found, got.stdout, got.stderr)
		}
	}
	plan := weft(t, nil, "plan", job, "-o", "json").object(t)
	if columns, _ := plan["columns"].([]any); len(columns) != 2 || columns[1].(map[string]any)["name"] != "n"+evil {
		t.Errorf("columns %q", plan["columns"])
	}
}

// Printed rows are data: a pipe gets them as they are, a terminal does not.
func TestPrintedRows(t *testing.T) {
	dir := t.TempDir()
	write(t, dir+"/in.csv", "\x1b[2J\n")
	job := write(t, dir+"/job.json", fmt.Sprintf(`{"weft": 1, "job": {"content": [{
	  "reader": {"name": "csv", "parameter": {"path": [%q], "header": false, "column": [{"name": "a", "index": 0, "type": "string"}]}},
	  "writer": {"name": "print"}}]}}`, dir+"/in.csv"))
	weft(t, nil, "run", job, "--state-dir", dir).want(t, 0, "\x1b[2J\n")

	screen, terminal := openTerminal(t)
	var stderr bytes.Buffer
	v := &env{stdout: terminal, stderr: &stderr, environ: []string{"HOME=" + dir}}
	if code := v.main(t.Context(), []string{"run", job, "--state-dir", dir}); code != 0 {
		t.Fatalf("exit code %d, %s", code, stderr.String())
	}
	if err := terminal.Close(); err != nil {
		t.Fatal(err)
	}
	shown, _ := io.ReadAll(screen) // ends with EIO when the other side is closed
	if !bytes.Contains(shown, []byte(`\u001b[2J`)) || bytes.Contains(shown, []byte("\x1b")) {
		t.Errorf("the terminal got %q", shown)
	}
}

// openTerminal returns a terminal of this process and what stands on its screen.
func openTerminal(t *testing.T) (screen, terminal *os.File) {
	t.Helper()
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = screen.Close() })
	if err := unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	number, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	terminal, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	return screen, terminal
}
