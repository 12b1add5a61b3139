package main

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestRuleThatTakesNoTestIsRefused(t *testing.T) {
	for _, rules := range []string{
		"p core\n\tTestMisspelt\n",
		"p core\n\tmissing_test.go\n",
		"p core\n\t[_test.go\n",
		"p short\n\tTestLong\n",
		"p first\n\t*_test.go\np second\n\ta_test.go\n",
		"missing core\n\tTestLong\n",
		"\tTestLong\n",
	} {
		m := newModule(t, map[string]string{partsFile: rules, "p/a_test.go": longTest("")})
		if _, err := listPackages(t.Context(), m.root); err == nil || !strings.Contains(err.Error(), partsFile+":") {
			t.Errorf("%q gives %v", rules, err)
		}
	}
}

func TestShortTestsRunAgainIfTheTagAddsServers(t *testing.T) {
	m := newModule(t, map[string]string{
		partsFile:         "p short\n\tTestSample\np core\n\tTestSample\np long\n\t*_test.go\n",
		"p/a_test.go":     testFile("TestSample", ""),
		"p/b_test.go":     testFile("TestOther", ""),
		"p/short_test.go": "//go:build !long\n\npackage p\n",
	})
	var got []string
	for _, s := range m.plan(nil, "long").long {
		if s.needsTag() {
			got = append(got, s.key.part+" "+strings.Join(namesOf(s.tests), " "))
		}
	}
	if want := []string{"core TestSample", "long TestOther"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSampleHasTheFirstTestOfEachFile(t *testing.T) {
	p := &pkg{tests: []test{{name: "TestA1", file: "a_test.go"}, {name: "TestA2", file: "a_test.go"}, {name: "TestA3", file: "a_test.go"},
		{name: "TestB1", file: "b_test.go"}, {name: "TestB2", file: "b_test.go"}, {name: "TestC1", file: "c_test.go", needsTag: true}}}
	if err := p.cutIntoParts([]rule{{part: core, tests: allButFirst}, {part: "wide", tests: "TestB1"}}); err != nil {
		t.Fatal(err)
	}
	for part, want := range map[string]string{short: "TestA1 TestB2", core: "TestA2 TestA3", "wide": "TestB1", long: "TestC1"} {
		if got := strings.Join(namesOf(p.parts[part]), " "); got != want {
			t.Errorf("the part %s has %q, want %q", part, got, want)
		}
	}
}

// The tests below check parts.txt and times.txt of this module.

func TestEachPartHasATimeWithinTheLimit(t *testing.T) {
	m := &module{t, "../../.."}
	times, err := readTimes(path.Join(m.root, timesFile))
	m.must(err)
	unused := maps.Clone(times)
	p := m.plan(times, "all")
	for _, s := range slices.Concat(p.short, p.long) {
		delete(unused, s.key)
		if _, isKnown := times[s.key]; !isKnown && s.key.part != short && !s.key.isFuzzing() {
			t.Errorf("%s has no time: run make test-long PKG=%s PART=%s RECORD=1", s.key, s.dir, s.key.part)
		}
		if s.key.part != core && s.usual.wall > longestPart {
			t.Errorf("%s takes %s: cut it into smaller parts in %s", s.key, s.usual.wall, partsFile)
		}
	}
	for key := range unused {
		t.Errorf("%s names %s, which has no tests", timesFile, key)
	}
}

// A plugin with long tests has a server that make test does not start.
func TestEachPluginWithAServerHasItsConformanceInTheCore(t *testing.T) {
	packages, err := listPackages(t.Context(), "../../..")
	if err != nil {
		t.Fatal(err)
	}
	isConformance := regexp.MustCompile("Conform").MatchString
	for _, p := range packages {
		hasLongTests := slices.ContainsFunc(p.tests, func(t test) bool { return t.needsTag })
		if path.Dir(p.dir) == "plugins" && hasLongTests && !slices.ContainsFunc(namesOf(p.parts[core]), isConformance) {
			t.Errorf("%s has no conformance test in the part core of %s", p.dir, partsFile)
		}
	}
}
