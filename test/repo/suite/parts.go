package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
)

const partsFile = "test/repo/suite/parts.txt"

// These names of parts have a meaning. All other names only describe their tests.
const (
	// short is the part that make test runs. It gets each test without the tag long that no rule takes.
	short = "short"
	// core is the part that .ci/run plays after the short tests.
	core = "core"
	// race is the part that .ci/run plays with the race detector. Its tests also stay in their own parts.
	race = "race"
	// long gets each test with the tag long that no rule takes.
	long = "long"
)

// allButFirst is a rule that leaves a sample of a package to the part short. Of the tests without the tag long that no other
// rule takes, it takes all but the first of each file.
const allButFirst = "all-but-first"

// rule is a line of partsFile. It puts one test, or the tests of some files, into a part.
type rule struct {
	part string
	// tests is the name of a test, or a pattern for the names of files, or allButFirst.
	tests string
	line  int
}

func (r rule) namesFiles() bool { return strings.HasSuffix(r.tests, ".go") }

func (r rule) matches(t test) bool {
	if !r.namesFiles() {
		return r.tests == t.name
	}
	isMatch, err := path.Match(r.tests, t.file)
	return isMatch && err == nil
}

// readRules returns the rules of each package by its folder.
func readRules(root string, packages graph) (map[string][]rule, error) {
	text, err := os.ReadFile(filepath.Join(root, partsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	rules := make(map[string][]rule)
	var heading suiteKey
	for i, line := range strings.Split(string(text), "\n") {
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		switch {
		case len(words) == 0:
		case len(words) == 2 && packages[words[0]] != nil:
			heading = suiteKey{dir: words[0], part: words[1]}
		case len(words) == 1 && heading.dir != "":
			rules[heading.dir] = append(rules[heading.dir], rule{part: heading.part, tests: words[0], line: i + 1})
		default:
			return nil, fmt.Errorf("%s:%d: expected the folder of a package and the name of a part, or one test or file below such a line", partsFile, i+1)
		}
	}
	return rules, nil
}

// cutIntoParts puts each test of the packages into a part.
func cutIntoParts(root string, packages []*pkg) error {
	rules, err := readRules(root, graphOf(packages))
	if err != nil {
		return err
	}
	for _, p := range packages {
		if err := p.cutIntoParts(rules[p.dir]); err != nil {
			return err
		}
	}
	return nil
}

// cutIntoParts fills p.parts. It refuses a rule that takes no test, because a renamed test would leave its part unnoticed.
func (p *pkg) cutIntoParts(rules []rule) error {
	p.parts = make(map[string][]test)
	isUsed := make(map[rule]bool)
	add := func(t test, rules []rule, otherwise string) (part string) {
		part = otherwise
		if r, ok := ruleFor(t, rules); ok {
			part = r.part
			isUsed[r] = true
		}
		p.parts[part] = append(p.parts[part], t)
		return part
	}
	raceRules := slices.DeleteFunc(slices.Clone(rules), func(r rule) bool { return r.part != race })
	usualRules := slices.DeleteFunc(slices.Clone(rules), func(r rule) bool { return r.part == race })
	longRules := slices.DeleteFunc(slices.Clone(usualRules), func(r rule) bool { return r.part == short })
	further := slices.IndexFunc(usualRules, func(r rule) bool { return r.tests == allButFirst })
	hasSample := make(map[string]bool)
	for _, t := range p.tests {
		if isFuzzTarget(t.name) { // .ci/run plays its stored inputs, and its own part tries new ones
			add(t, nil, pick.If(t.needsTag, core, short))
			add(t, nil, t.name)
			continue
		}
		if t.needsTag {
			add(t, longRules, long)
			continue
		}
		if _, ok := ruleFor(t, raceRules); ok {
			add(t, raceRules, race)
		}
		otherwise := short
		if _, isTaken := ruleFor(t, usualRules); !isTaken && further >= 0 {
			if hasSample[t.file] {
				otherwise, isUsed[usualRules[further]] = usualRules[further].part, true
			}
			hasSample[t.file] = true
		}
		part := add(t, usualRules, otherwise)
		if part == short && p.tagAddsServers {
			add(t, longRules, long)
		}
	}
	for _, r := range rules {
		if !isUsed[r] {
			return fmt.Errorf("%s:%d: %s puts no test of %s into the part %s: it is misspelt, another line takes its tests, or a short test has the tag long",
				partsFile, r.line, r.tests, p.dir, r.part)
		}
	}
	return nil
}

// ruleFor returns the first rule that names the test, or else the first that names its file.
func ruleFor(t test, rules []rule) (rule, bool) {
	for _, byFile := range []bool{false, true} {
		for _, r := range rules {
			if r.namesFiles() == byFile && r.matches(t) {
				return r, true
			}
		}
	}
	return rule{}, false
}
