package main

import (
	"fmt"
	"slices"
	"testing"
	"time"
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
	_, out, err := m.run(m.plan(nil, "all", "-part", "FuzzSound"), time.Time{}, "-v")
	m.must(err)
	wantLines(t, out, `gathering baseline coverage`, fmt.Sprintf(`execs: %d `, fuzzInputs), `^1 passed, 0 failed$`)

	report, out, err := m.run(m.plan(nil, "all"), time.Time{})
	if err == nil {
		t.Error("the run has passed")
	}
	wantLines(t, out, `ok +p +\d`, `ok +p \(FuzzSound\)`, `FAIL p \(FuzzBroken\)`, `^go test fuzz v1\nstring\("..+"\)$`)
	if times := report.recordIn(timeTable{}); len(times) != 1 {
		t.Errorf("recorded %v", times)
	}
}

func TestCIFuzzesSomeTargetsInEachRunAndSoonAll(t *testing.T) {
	const targets = 80
	var suites []suite
	for i := range targets {
		suites = append(suites, suite{key: suiteKey{"p", fmt.Sprint("Fuzz", i)}})
	}
	noTimeLeft := options{lanes: 2, deadline: time.Now()}
	hasRun := make(map[suiteKey]bool)
	for commit := range 14 {
		turn := noTimeLeft.orderForCI(suites, nil, history{commits: 2500 + commit})
		if len(turn) != fuzzTargetsInTurn || slices.ContainsFunc(turn, func(s suite) bool { return !s.isRequired() }) {
			t.Fatalf("commit %d runs %v", commit, turn)
		}
		for _, s := range turn {
			hasRun[s.key] = true
		}
	}
	if len(hasRun) != targets {
		t.Errorf("%d of %d targets have run", len(hasRun), targets)
	}
}
