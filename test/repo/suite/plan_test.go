package main

import (
	"os"
	"path/filepath"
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
			if p := m.plan(nil, "changed", "-minutes", "60"); names(p.short) != want[0] || names(p.long) != want[1] {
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

func TestChangedLeavesOutWhatDoesNotFit(t *testing.T) {
	m := layered(t)
	m.write("low/p.go", "\n")
	busy := func(minutes time.Duration) timing { return timing{minutes * time.Minute, 2 * minutes * time.Minute} }
	times := timeTable{{"low", long}: busy(4), {"middle", long}: busy(7), {"high", long}: busy(1), {"test/fault", core}: busy(2), {"test/lint", core}: busy(5)}
	p := m.plan(times, "changed", "-commits", "0", "-minutes", "8")
	if names(p.long) != "low high test/fault" || names(p.leftOut) != "middle test/lint" {
		t.Errorf("it runs %q, and leaves out %q", names(p.long), names(p.leftOut))
	}
}

func TestGateDependsOnlyOnTheFiles(t *testing.T) {
	m := layered(t)
	m.write(partsFile, "low race\n\tshort_test.go\n")
	m.must(os.RemoveAll(filepath.Join(m.root, ".git")))
	if got := names(m.plan(nil, "long", "-part", "core,race").long); got != "low test/fault test/lint" {
		t.Errorf("the gate runs %q", got)
	}
	if _, err := m.options("long", "-part", "core,rase").makePlan(t.Context(), nil); err == nil || !strings.Contains(err.Error(), `"rase"`) {
		t.Errorf("a misspelt part gives %v", err)
	}
}
