package manual

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// terminal is a bash into which a reader pastes one command after the other.
type terminal struct {
	dir   string // for the files of the terminal itself
	keys  io.Writer
	codes *bufio.Reader
	// hosts replaces the made-up servers of a page with real ones.
	hosts *strings.Replacer
	// screen is set if the commands run on a terminal device. Otherwise they write into a file.
	screen *screen
}

// openTerminal starts a shell in the root of the repository, with more environment variables.
func openTerminal(t *testing.T, env ...string) *terminal {
	t.Helper()
	testenv.Need(t, "bash")
	cmd := exec.Command("bash", "--norc")
	cmd.Dir, cmd.Env, cmd.Stderr = root, append(os.Environ(), env...), os.Stderr
	keys, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	codes, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		keys.Close()
		cmd.Wait()
	})
	term := &terminal{dir: t.TempDir(), keys: keys, codes: bufio.NewReader(codes), hosts: strings.NewReplacer()}
	term.must(t, awaitStatus)
	return term
}

// paste runs a command, and returns its standard output and error, and its exit code.
func (term *terminal) paste(t *testing.T, command string) (output string, code int) {
	t.Helper()
	in, out := filepath.Join(term.dir, "command"), filepath.Join(term.dir, "output")
	if err := os.WriteFile(in, []byte(term.hosts.Replace(command)), 0o600); err != nil {
		t.Fatal(err)
	}
	run := func(input, output string) {
		fmt.Fprintf(term.keys, "source '%s' <'%s' >'%s' 2>&1; echo $?\n", in, input, output)
		if _, err := fmt.Fscanln(term.codes, &code); err != nil {
			t.Fatalf("the shell has ended in %s: %v", command, err)
		}
	}
	if s := term.screen; s != nil {
		output = s.watch(t, func() { run(s.device.Name(), s.device.Name()) })
		return output, code
	}
	run(os.DevNull, out)
	text, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}
	return string(text), code
}

// must runs a command that has to succeed, and returns its output.
func (term *terminal) must(t *testing.T, command string) string {
	t.Helper()
	output, code := term.paste(t, command)
	if code != 0 {
		t.Fatalf("%s: exit code %d\n%s", command, code, output)
	}
	return output
}

var failure = regexp.MustCompile(`(?m)^(FAIL|DIFFERENT|KILLED|NOT READY|error\[)`)

// follow runs a step of a page, and compares its output and whether it fails.
func (term *terminal) follow(t *testing.T, s step) {
	t.Helper()
	output, code := term.paste(t, s.command)
	t.Logf("\n$ %s%s", s.command, output)
	shown := term.hosts.Replace(strings.Join(s.output, "\n"))
	if !shows(strings.Split(shown, "\n"), output) {
		t.Errorf("the page shows other output:\n%s", shown)
	}
	if mustFail := failure.MatchString(shown); mustFail != (code != 0) {
		t.Fatalf("exit code %d", code)
	}
}

// steps returns what a reader does on a page: save its job files, and run the commands of its console blocks.
func (p page) steps(t *testing.T) []step {
	t.Helper()
	var all []step
	for _, b := range p.blocks {
		if b.file != "" {
			all = append(all, step{command: "install -D -m 600 /dev/stdin " + b.file + " <<'EOF'\n" + b.text + "EOF\n"})
		}
		if b.language == "console" {
			steps, err := parseSteps(b.text)
			if err != nil {
				t.Fatalf("%s:%d: %v", p.path, b.line, err)
			}
			all = append(all, steps...)
		}
	}
	return all
}
