package main

import (
	"regexp"
	"strings"
	"testing"
)

// run returns the output of a plan, and its error.
func (m *module) run(p plan, flags ...string) (*report, string, error) {
	return m.runWith(tester{flags: flags, limitOf: hangLimit, isPreparing: never}, p)
}

func never() bool { return false }

func (m *module) runWith(t tester, p plan) (*report, string, error) {
	var out strings.Builder
	report := newReport(&out, t.flags)
	t.root, t.machine, t.environ, t.report = m.root, twoCores, []string{"WEFT_TEST_SHORT="}, report
	t.runPlan(m.t.Context(), p)
	err := report.finish()
	return report, out.String(), err
}

func wantLines(t *testing.T, out string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).MatchString(out) {
			t.Errorf("no %q in\n%s", pattern, out)
		}
	}
}

func TestEveryKindOfFailureFailsTheRun(t *testing.T) {
	t.Parallel()
	m := newModule(t, map[string]string{
		"good/a_test.go":   shortTest(`t.Log("unwanted")`),
		"good/b_test.go":   longTest(`if os.Getenv("WEFT_TEST_SHORT") != "" { t.Error("short") }`),
		"fails/a_test.go":  shortTest(`t.Run("part", func(t *testing.T) { t.Error("wrong row") })`),
		"exits/a_test.go":  shortTest(`println("last words"); os.Exit(3)`),
		"skips/a_test.go":  shortTest(`t.Run("part", func(t *testing.T) { t.SkipNow() })`),
		"broken/a_test.go": shortTest(`unknown()`),
	})
	m.write("silent/a_test.go", shortTest("")+"func TestMain(*testing.M) {}\n")
	m.write("tagged/a_test.go", "// A comment.\n\n//go:build long && linux\n\n"+testFile("TestLong", `t.Error("wrong tag")`))
	report, out, err := m.run(m.plan(nil, "all"), "-count=1")
	if err == nil || !strings.Contains(err.Error(), "broken, exits, fails, silent, skips, tagged (long)") {
		t.Errorf("got %v", err)
	}
	wantLines(t, out, `ok +good +\S+s +CPU +\S+s`, `ok +good \(long\)`, `TestShort fails in fails`, "wrong row", "last words", "undefined: unknown",
		"silent has run none", `^the slowest suites`, "TestShort/part is skipped", `^3 passed, 6 failed$`)
	if strings.Contains(out, "unwanted") {
		t.Errorf("the log of a passed test is printed:\n%s", out)
	}
	if times := report.recordIn(timeTable{}); len(times) != 2 || times[suiteKey{"good", short}].cpu == 0 {
		t.Errorf("recorded %v", times)
	}
}

func TestFlagsCannotMakeAnEmptyRunPass(t *testing.T) {
	t.Parallel()
	m := newModule(t, map[string]string{"good/a_test.go": shortTest("")})
	for want, flags := range map[string][]string{"no test has run": {"-run", "Nothing"}, "go test": {"./missing"}} {
		if _, out, err := m.run(m.plan(nil, "short"), flags...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v\n%s", flags, err, out)
		}
	}
}

func TestUnchangedSuiteIsNotRunAgain(t *testing.T) {
	t.Parallel()
	m := newModule(t, map[string]string{"good/a_test.go": shortTest("")})
	_, _, err := m.run(m.plan(nil, "short"))
	m.must(err)
	_, out, err := m.run(m.plan(nil, "short"))
	m.must(err)
	wantLines(t, out, `ok +good +\(cached\)`, `^1 passed, 0 failed$`)
}

func TestShortAndLongRunsTogetherRunEachTestOnce(t *testing.T) {
	t.Parallel()
	m := newModule(t, map[string]string{
		partsFile:          "# a comment\nlarge rest\n\t*_test.go\nlarge short\n\tTestSample\nmatrix wide\n\tTestShort\n",
		"large/a_test.go":  testFile("TestSample", ""),
		"large/b_test.go":  testFile("TestOther", `t.Error("outside the sample")`),
		"large/c_test.go":  longTest(""),
		"matrix/a_test.go": shortTest(`if os.Getenv("WEFT_TEST_SHORT") == "" { t.Error("it may use any server") }`),
		"small/a_test.go":  shortTest(""),
	})
	_, out, err := m.run(m.plan(nil, "short"))
	m.must(err)
	wantLines(t, out, `ok +large `, `ok +small `, `^2 passed, 0 failed$`)

	_, out, _ = m.run(m.plan(nil, "long"))
	wantLines(t, out, `TestOther fails in large \(rest\)`, `ok +matrix \(wide\)`, `^2 passed, 1 failed$`)

	if p := m.plan(nil, "all", "-part", "wide"); len(p.short) > 0 || names(p.long) != "matrix" {
		t.Errorf("one part runs %q and %q", names(p.short), names(p.long))
	}
}

func TestRaceDetectorRepeatsTests(t *testing.T) {
	t.Parallel()
	const twoWriters = `n, done := 0, make(chan bool); go func() { n++; close(done) }(); n++; <-done`
	m := newModule(t, map[string]string{partsFile: "p race\n\t*_test.go\n", "p/a_test.go": shortTest(twoWriters)})
	_, out, err := m.run(m.plan(nil, "short"))
	m.must(err)
	wantLines(t, out, `^1 passed, 0 failed$`)

	_, out, _ = m.run(m.plan(nil, "long"))
	wantLines(t, out, `DATA RACE`, `FAIL p \(race\)`, `^0 passed, 1 failed$`)
}
