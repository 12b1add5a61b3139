package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

// tester runs suites with `go test`.
type tester struct {
	root    string
	machine machine
	flags   []string
	environ []string
	report  *report
	// limitOf returns the time after which a suite hangs. It is nil if there is no such limit.
	limitOf func(suite) time.Duration
	// isPreparing reports whether a download or a build is under way.
	isPreparing func() bool
}

// invocation is what one `go test` needs for its suites.
type invocation struct {
	flags   []string
	args    []string // go to the test program unchanged
	environ []string
}

// onlyShortServers keeps tests from using a server that make test does not have.
const onlyShortServers = cluster.ShortVariable + "=1"

// runPlan runs the short suites, and then the long ones.
func (t *tester) runPlan(ctx context.Context, p plan) {
	defer t.report.showProgress(len(p.suites()))()
	if len(p.short) > 0 {
		// One go test takes all short suites, because most of them end sooner than the go command starts.
		atOnce := min(t.machine.cores, t.machine.mostSuites) + 1
		flags := []string{"-p", strconv.Itoa(atOnce), "-skip", patternOf(testsOutside(p.short))}
		t.goTest(ctx, p.short, invocation{flags: flags, environ: []string{onlyShortServers}})
	}
	t.machine.runAll(p.long, func(s suite) {
		if ctx.Err() == nil {
			t.runLong(ctx, s)
		}
	})
}

func (t *tester) runLong(ctx context.Context, s suite) {
	call := invocation{flags: []string{"-run", patternOf(namesOf(s.tests))}}
	switch {
	case s.key.part == race:
		call.flags, call.environ = append(call.flags, "-race"), []string{"CGO_ENABLED=1"}
	case s.key.isFuzzing():
		corpus, err := os.MkdirTemp("", "weft-fuzz-")
		if err != nil {
			t.report.abort(s.key, err)
			return
		}
		defer os.RemoveAll(corpus)
		call = fuzzing(s.key.part, corpus)
	}
	if s.needsTag() {
		call.flags = append(call.flags, "-tags", "long")
	} else {
		call.environ = append(call.environ, onlyShortServers)
	}
	t.goTest(ctx, []suite{s}, call)
}

// testsOutside returns the names that one `go test` of short suites must skip. A name that is short in any of the
// packages is not among them.
func testsOutside(suites []suite) (names []string) {
	isShort := make(map[string]bool)
	for _, s := range suites {
		for _, t := range s.tests {
			isShort[t.name] = true
		}
	}
	for _, s := range suites {
		for _, t := range s.pkg.tests {
			if !t.needsTag && !isShort[t.name] {
				names = append(names, t.name)
			}
		}
	}
	return names
}

// patternOf matches exactly the tests with these names.
func patternOf(names []string) string { return "^(" + strings.Join(names, "|") + ")$" }

// goTest runs suites of different packages in one `go test`. Each of them gets a result in the report.
func (t *tester) goTest(ctx context.Context, suites []suite, call invocation) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if t.limitOf != nil {
		go t.watch(ctx, suites)
	}
	self, err := os.Executable()
	if err == nil {
		args := slices.Concat([]string{"test", "-json", "-vet=off", "-timeout", "80m", "-exec", "'" + self + "' " + measureCommand}, call.flags)
		for _, s := range suites {
			args = append(args, "./"+s.dir)
		}
		args = append(args, t.flags...)
		if len(call.args) > 0 {
			args = slices.Concat(args, []string{"-args"}, call.args)
		}
		cmd := exec.CommandContext(ctx, "go", args...)
		cmd.Dir, cmd.Env = t.root, slices.Concat(os.Environ(), filesInMemory(), t.environ, call.environ)
		err = eachLine(cmd, func(line []byte) {
			if ctx.Err() == nil { // what fails because it is stopped has not failed
				t.follow(suites, line)
			}
		})
	}
	if err != nil && ctx.Err() == nil && t.report.havePassed(suites) { // TESTFLAGS has named a further package
		t.report.abort(suiteKey{dir: "go test", part: suites[0].key.part}, err)
	}
	for _, s := range suites {
		switch {
		case t.report.hasEnded(s.key):
		case ctx.Err() != nil:
			t.report.interrupt(s.key)
		default:
			t.report.abort(s.key, cmp.Or(err, errors.New("go test printed no result")))
		}
	}
}

// event is a line of `go test -json`.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

func (t *tester) follow(suites []suite, line []byte) {
	var e event
	if json.Unmarshal(line, &e) != nil {
		e.Output = string(line) // a message of the go command
	}
	var key suiteKey
	for _, s := range suites {
		if strings.HasSuffix(e.Package, "/"+s.dir) && len(s.dir) > len(key.dir) {
			key = s.key
		}
	}
	if key.dir == "" {
		t.report.print(e.Output) // also the errors of the compiler
		return
	}
	if key.isFuzzing() {
		e.Output = withFailingInput(filepath.Join(t.root, key.dir), e.Output)
	}
	t.report.note(key, e)
}

// stopLimit is the time that the processes of a stopped suite get to clean up.
const stopLimit = 10 * time.Second

// eachLine runs a command in a process group of its own, and passes on its lines. The end of its context ends the group.
func eachLine(cmd *exec.Cmd, use func(line []byte)) error {
	reader, writer := io.Pipe()
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr, cmd.WaitDelay = writer, writer, &syscall.SysProcAttr{Setpgid: true}, stopLimit
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGINT) }
	if err := cmd.Start(); err != nil {
		return err
	}
	go func() {
		err := cmd.Wait()
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // usually nobody is left
		writer.CloseWithError(err)
	}()
	for lines := bufio.NewReader(reader); ; {
		line, err := lines.ReadBytes('\n')
		if len(line) > 0 {
			use(line)
		}
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
	}
}
