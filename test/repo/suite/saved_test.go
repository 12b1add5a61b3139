package main

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// call runs a command, and returns its output with its error.
func (m *module) call(args ...string) (string, error) {
	m.t.Helper()
	m.write(timesFile, "")
	var out strings.Builder
	err := m.options(args...).run(m.t.Context(), &out)
	return out.String(), err
}

func TestFullRunGoesOnWithWhatHasNotPassed(t *testing.T) {
	t.Setenv(testenv.SeedVariable, "")
	m := newModule(t, map[string]string{
		"low/p.go": "package p\n", "low/a_test.go": shortTest(""),
		"high/p.go": `package p; import _ "example.com/m/low"`, "high/a_test.go": shortTest(""),
		"bad/a_test.go": shortTest(`t.Error("lost row with seed " + os.Getenv("` + testenv.SeedVariable + `"))`),
	})
	out, err := m.call("all")
	seed := regexp.MustCompile(`The seed is WEFT_SEED=(\d+)`).FindStringSubmatch(out)
	if err == nil || seed == nil {
		t.Fatalf("%v\n%s", err, out)
	}
	out, _ = m.call("all")
	wantLines(t, out, `^2 of 3 suites have passed`, `lost row with seed `+seed[1]+`$`, `^0 passed, 1 failed$`)

	m.write("high/p.go", "\n")
	m.write("new/a_test.go", shortTest(""))
	out, err = m.call("status")
	wantLines(t, out, `^not run:\n +high +has passed, but its files have changed\n +new\nfailed:\n +bad +TestShort, with WEFT_SEED=`+seed[1]+`: see bin/test-all/bad.short.log$`,
		`^Of 4 suites, 1 have passed, 1 have failed, and 2 have not run`)
	if log, _ := os.ReadFile(filepath.Join(m.root, "bin/test-all/bad.short.log")); err == nil || !strings.Contains(string(log), "lost row") {
		t.Errorf("the status gives %v, and the log has %q", err, log)
	}

	m.must(os.RemoveAll(filepath.Join(m.root, "bad")))
	m.write("low/p.go", "\n")
	out, err = m.call("all")
	m.must(err)
	wantLines(t, out, `^3 passed, 0 failed$`)
	_, err = m.call("status")
	m.must(err)
	out, _ = m.call("all")
	wantLines(t, out, `^No suite is left`)
	out, _ = m.call("all", "--", "-count=1")
	wantLines(t, out, `^3 passed, 0 failed$`)
}

func TestFullRunCountsWhatTheGateHasPassedInAnotherClone(t *testing.T) {
	t.Setenv(testenv.SeedVariable, "")
	files := map[string]string{partsFile: "p core\n\tTestCore\np wide\n\tTestWide\n", timesFile: "",
		"p/a_test.go": shortTest(""), "p/b_test.go": testFile("TestCore", ""), "p/c_test.go": testFile("TestWide", ""),
		"random/a_test.go": shortTest(`if os.Getenv("` + testenv.SeedVariable + `") != "" { t.Error("lost row") }`)}
	m, clone := newModule(t, files), newModule(t, files)
	inClone := func(args ...string) string {
		var out strings.Builder
		o := clone.options(args...)
		o.cache = m.options("all").cache
		m.must(o.run(t.Context(), &out))
		return out.String()
	}
	inClone("short", "--", "-count=1", "-run", "TestShort")
	out, _ := m.call("status")
	wantLines(t, out, `^Of 4 suites, 0 have passed`)

	inClone("short", "--", "-count=1")
	inClone("long", "--", "-count=1")
	out, _ = m.call("status")
	wantLines(t, out, `^not run:\n +p \(wide\)\nOf 4 suites, 3 have passed`)
	out, err := m.call("all")
	m.must(err)
	wantLines(t, out, `^3 of 4 suites have passed`, `^1 passed, 0 failed$`)

	_, _ = m.call("all", "-folder", "random", "--", "-count=1") // it fails with the seed of the full run
	wantLines(t, inClone("short"), `^2 passed, 0 failed$`)
	m.write("p/a_test.go", "\n")
	out, _ = m.call("status")
	wantLines(t, out, `^Of 4 suites, 0 have passed, 1 have failed`)
}

func TestOnlyAWholeSuiteOnUnchangedFilesCountsAsPassed(t *testing.T) {
	t.Parallel()
	m := newModule(t, map[string]string{
		"p/a_test.go": shortTest(""), "p/b_test.go": testFile("TestOther", ""),
		"edited/a_test.go": shortTest(`os.Chtimes("a_test.go", time.Now(), time.Now())`),
	})
	_, err := m.call("all", "--", "-run", "TestShort")
	m.must(err)
	out, _ := m.call("status")
	wantLines(t, out, `^Of 2 suites, 0 have passed`)

	_, err = m.call("all")
	m.must(err)
	out, _ = m.call("status")
	wantLines(t, out, `^not run:\n +edited `, `^Of 2 suites, 1 have passed`)

	m.write(partsFile, "p wide\n\tTestOther\n")
	out, _ = m.call("status")
	wantLines(t, out, `^Of 3 suites, 0 have passed`)
}

func TestStoppedRunKeepsWhatItHasFound(t *testing.T) {
	t.Parallel()
	const wait = `println("waits"); <-time.After(time.Hour)`
	m := newModule(t, map[string]string{partsFile: "slow wide\n\t*_test.go\nbad wide\n\t*_test.go\n", timesFile: "",
		"quick/a_test.go": shortTest(""), "slow/a_test.go": shortTest(wait),
		"bad/a_test.go": shortTest(`t.Error("lost row")`), "bad/b_test.go": testFile("TestWaits", wait)})
	ctx, stop := context.WithCancel(t.Context())
	waiting := 0
	stopWhenBothWait := onWrite(func(text string) {
		if waiting += strings.Count(text, "waits\n"); waiting == 2 {
			stop()
		}
	})
	if err := m.options("all", "--", "-v").run(ctx, stopWhenBothWait); err == nil {
		t.Error("the stopped run has passed")
	}
	out, _ := m.call("status")
	wantLines(t, out, `^not run:\n +slow \(wide\)\nfailed:\n +bad \(wide\) +TestShort,`, `^Of 3 suites, 1 have passed, 1 have failed`)
}
