package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const samplesFile = "test/suite/samples.txt"

// takeSamples divides the tests of each package that samplesFile names into short and wide ones.
func takeSamples(root string, packages []*pkg) error {
	text, err := os.ReadFile(filepath.Join(root, samplesFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	byFolder := graphOf(packages)
	from, to := new([]string), new([]string) // a listed test moves between these
	for line := range strings.Lines(string(text)) {
		name, rule, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch p := byFolder[name]; {
		case name == "" || name == "#":
		case p != nil && rule == "except":
			from, to = &p.shortTests, &p.wideTests
		case p != nil && (rule == "only" || rule == "none"):
			p.wideTests = append(p.wideTests, p.shortTests...)
			p.shortTests = nil
			from, to = &p.wideTests, &p.shortTests
		case slices.Contains(*from, name):
			*from = slices.DeleteFunc(*from, func(test string) bool { return test == name })
			*to = append(*to, name)
		default:
			return fmt.Errorf("%s: %s is neither a package with a rule, nor a test without the tag long in the package above it", samplesFile, name)
		}
	}
	return nil
}

// wideTestsOf returns the names that one `go test` of short suites must leave out. A name that is short in any of the
// packages is not among them.
func wideTestsOf(suites []suite) (names []string) {
	isShort := map[string]bool{}
	for _, s := range suites {
		names = append(names, s.wideTests...)
		for _, name := range s.shortTests {
			isShort[name] = true
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return isShort[name] })
}
