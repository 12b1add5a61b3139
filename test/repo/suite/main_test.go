package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 2 && os.Args[1] == measureCommand {
		os.Exit(measure(os.Args[2:]))
	}
	os.Exit(m.Run())
}

// module is a Go module in a git repository.
type module struct {
	t    *testing.T
	root string
}

func newModule(t *testing.T, files map[string]string) *module {
	testenv.Need(t, "git")
	m := &module{t, t.TempDir()}
	m.git("init", "-q")
	m.write("go.mod", "module example.com/m\n\ngo 1.27\n")
	for name, text := range files {
		m.write(name, text)
	}
	m.commit()
	return m
}

func (m *module) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *module) git(args ...string) {
	m.t.Helper()
	_, err := output(m.t.Context(), m.root, append([]string{"git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgSign=false"}, args...)...)
	m.must(err)
}

func (m *module) commit() {
	m.t.Helper()
	m.git("add", ".")
	m.git("commit", "-q", "--allow-empty", "-m", "change")
}

// write appends to a file.
func (m *module) write(name, text string) {
	m.t.Helper()
	name = filepath.Join(m.root, name)
	m.must(os.MkdirAll(filepath.Dir(name), 0o700))
	before, _ := os.ReadFile(name)
	m.must(os.WriteFile(name, append(before, text...), 0o600))
}

func (m *module) plan(times timeTable, args ...string) plan {
	m.t.Helper()
	p, err := m.options(args...).makePlan(m.t.Context(), times)
	m.must(err)
	return p
}

var twoCores = machine{cores: 2, mostSuites: 6}

func (m *module) options(args ...string) options {
	m.t.Helper()
	o, err := parseArguments(args)
	m.must(err)
	o.root, o.cache, o.machine = m.root, filepath.Join(m.root, "bin"), twoCores
	return o
}

// shortTest is a file with one test. In body, os, time and t are known.
func shortTest(body string) string { return testFile("TestShort", body) }

func longTest(body string) string { return "//go:build long\n\n" + testFile("TestLong", body) }

func testFile(name, body string) string {
	return `package p; import ("os"; "testing"; "time"); var _, _ = os.Args, time.Now; func ` + name + "(t *testing.T) { " + body + " }\n"
}
