package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// layered is a module in which high imports middle, middle imports low, and the program imports high.
func layered(t *testing.T) *module {
	importing := func(dir string) string { return `package p; import _ "example.com/m/` + dir + "\"\n" }
	files := map[string]string{
		"low/p.go": "package p\n", "middle/p.go": importing("low"), "high/p.go": importing("middle"), "cmd/weft/p.go": importing("high"),
		"test/rig/p.go": "package p\n", "test/fault/rig_test.go": importing("test/rig"),
		"alone/read_test.go": "package p; var _ = `../conf/*.json`\n", "test/lint/read_test.go": "package p; var _ = `../..`\n",
	}
	for _, dir := range []string{"low", "middle", "high", "alone", "test/lint"} {
		files[dir+"/short_test.go"] = shortTest("")
	}
	for _, dir := range []string{"low", "middle", "high", "alone", "test/lint", "test/fault", "test/secure"} {
		files[dir+"/long_test.go"] = longTest("")
	}
	files[partsFile] = "test/fault core\n\tTestLong\ntest/lint core\n\tlong_test.go\n"
	return newModule(t, files)
}

func names(suites []suite) string {
	var dirs []string
	for _, s := range suites {
		dirs = append(dirs, s.dir)
	}
	return strings.Join(dirs, " ")
}

func TestChangedFindsTheAffectedTests(t *testing.T) {
	m := layered(t)
	m.commit()
	for file, want := range map[string][2]string{
		"low/p.go":              {"high low middle test/lint", "low middle high test/fault test/lint"},
		"low/new.sql":           {"high low middle test/lint", "low middle high test/fault test/lint"},
		"low/short_test.go":     {"low test/lint", "low test/lint"},
		"low/testdata/rows.csv": {"low test/lint", "low test/lint"},
		"conf/a b.json":         {"alone test/lint", "alone test/lint"},
		"docs/页.md":             {"test/lint", "test/lint"},
		"go.mod":                {"alone high low middle test/lint", "alone high low middle test/fault test/lint test/secure"},
	} {
		m.write(file, "\n")
		for _, state := range []string{"uncommitted", "committed"} {
			if p := m.plan(nil, "changed"); names(p.short) != want[0] || names(p.long) != want[1] {
				t.Errorf("%s, %s: short %q, long %q, want %q", file, state, names(p.short), names(p.long), want)
			}
			m.commit()
		}
		if p := m.plan(nil, "changed"); len(p.short)+len(p.long) > 0 {
			t.Errorf("%s is older than the newest commit, but affects %s", file, names(p.short))
		}
	}
}

func TestChangedSeesMergesDeletionsAndThePathsOfHelpers(t *testing.T) {
	m := layered(t)
	want := func(short string) {
		t.Helper()
		if got := names(m.plan(nil, "changed").short); got != short {
			t.Errorf("got %q, want %q", got, short)
		}
	}
	m.write("pagetest/p.go", "package p; var _ = `../docs/page.md`\n")
	m.write("alone/page_test.go", `package p; import _ "example.com/m/pagetest"`)
	m.commit()
	m.git("checkout", "-q", "-b", "other")
	m.write("docs/page.md", "text")
	m.commit()
	m.git("checkout", "-q", "-")
	m.git("merge", "-q", "--no-ff", "-m", "merge", "other")
	want("alone test/lint")
	m.git("rm", "-rq", "low")
	m.commit()
	want("high middle test/lint")
}

func TestCIRunsTheCoreThenChangedTestsThenChangedPackages(t *testing.T) {
	m := layered(t)
	m.write("high/other_test.go", "//go:build long\n\n"+testFile("TestOther", ""))
	m.write(partsFile, "high other\n\tTestOther\n")
	m.commit()
	for _, file := range []string{"high/other_test.go", "README.md"} {
		m.write(file, "\n")
		m.commit()
	}
	var got []string
	for _, s := range m.plan(nil, "long", "-minutes", "60", "-commits", "2").long {
		if s.why != inRotation {
			got = append(got, fmt.Sprint(s.key, " ", s.why, " ", s.isRequired()))
		}
	}
	want := []string{"test/fault (core) always true", "test/lint (core) always true", "high (other) changed false", "high (long) changed false"}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func TestChangesLeaveTimeForTheRotation(t *testing.T) {
	var suites []suite
	var h history
	for i := range 20 {
		p := &pkg{dir: fmt.Sprint("p", i)}
		suites = append(suites, suite{pkg: p, key: suiteKey{p.dir, long}, tests: []test{{file: "a_test.go"}}, expected: 5 * time.Minute})
		h.changed = append(h.changed, p.dir+"/a_test.go")
	}
	o := options{lanes: 2, deadline: time.Now().Add(21 * time.Minute)}
	ordered := o.orderForCI(suites, nil, h)
	if first := slices.IndexFunc(ordered, func(s suite) bool { return s.why == inRotation }); first != 6 || len(ordered) != 20 {
		t.Errorf("%d of %d suites come before the rotation, and 8 fit", first, len(ordered))
	}
}

func TestRotationSoonReachesEachSuite(t *testing.T) {
	const perRun = 10
	for count := perRun; count <= 100; count++ {
		var suites []suite
		for i := range count {
			suites = append(suites, suite{key: suiteKey{fmt.Sprint(i), long}})
		}
		hasRun := make(map[suiteKey]bool)
		runs := 2 * (count + perRun - 1) / perRun
		for commit := range runs {
			for _, s := range rotate(suites, 2500+commit)[:perRun] {
				hasRun[s.key] = true
			}
		}
		if len(hasRun) != count {
			t.Errorf("%d runs reach %d of %d suites", runs, len(hasRun), count)
		}
	}
}
