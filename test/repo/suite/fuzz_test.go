package main

import (
	"fmt"
	"testing"
)

// fuzzTarget is a file with one target, whose only seed is "a".
func fuzzTarget(name, body string) string {
	return `package p; import "testing"; func ` + name + `(f *testing.F) { f.Add("a"); f.Fuzz(func(t *testing.T, s string) { ` + body + " }) }\n"
}

func TestFuzzingPrintsTheFailingInput(t *testing.T) {
	t.Parallel()
	m := newModule(t, map[string]string{
		"p/a_test.go": fuzzTarget("FuzzSound", ""),
		"p/b_test.go": fuzzTarget("FuzzBroken", `if len(s) > 1 { t.Error("too long") }`),
	})
	_, out, err := m.run(m.plan(nil, "all", "-part", "FuzzSound"), "-v")
	m.must(err)
	wantLines(t, out, `gathering baseline coverage`, fmt.Sprintf(`execs: %d `, fuzzInputs), `^1 passed, 0 failed$`)

	report, out, err := m.run(m.plan(nil, "all"))
	if err == nil {
		t.Error("the run has passed")
	}
	wantLines(t, out, `ok +p +\d`, `ok +p \(FuzzSound\)`, `FAIL p \(FuzzBroken\)`, `^go test fuzz v1\nstring\("..+"\)$`)
	if times := report.recordIn(timeTable{}); len(times) != 1 {
		t.Errorf("recorded %v", times)
	}
}

func TestStoredInputsAreInTheGate(t *testing.T) {
	m := newModule(t, map[string]string{partsFile: "p wide\n\t*_test.go\n", "p/a_test.go": shortTest(""),
		"p/b_test.go": fuzzTarget("FuzzPlain", ""), "p/c_test.go": "//go:build long\n\n" + fuzzTarget("FuzzTagged", "")})
	var got []string
	for _, s := range m.plan(nil, "all", "-part", "short,core").suites() {
		got = append(got, fmt.Sprint(s.key, namesOf(s.tests)))
	}
	if want := "[p [FuzzPlain] p (core) [FuzzTagged]]"; fmt.Sprint(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
