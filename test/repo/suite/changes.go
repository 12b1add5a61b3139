package main

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
)

// changedFiles returns the uncommitted files, and those of the newest commits.
func changedFiles(ctx context.Context, root string, newest int) (names []string, _ error) {
	for _, args := range [][]string{
		{"diff", "--name-only", "--no-renames", "--relative", "HEAD"},
		{"ls-files", "--others", "--exclude-standard"},
		{"log", "-n", strconv.Itoa(newest), "--first-parent", "--name-only", "--no-renames", "--relative", "--format="},
	} {
		lines, err := output(ctx, root, append([]string{"git", "-c", "core.quotePath=false"}, args...)...)
		if err != nil {
			return nil, fmt.Errorf("make test-changed needs a git checkout; make test and make test-all do not: %w", err)
		}
		names = append(names, strings.FieldsFunc(lines, func(r rune) bool { return r == '\n' })...)
	}
	return names, nil
}

// effect says how near a change is to some tests.
type effect int

const (
	// ownTests: the change is in a file with tests of the suite.
	ownTests effect = iota
	// inside: it is in their package.
	inside
	// beside: it is in a package that they import, or in a file that they name.
	beside
	// indirect: they depend on it through other packages, or through the built program.
	indirect
	unaffected
)

// The tests that import programRunner run the program.
const (
	programRunner = "test/rig"
	program       = "cmd/weft"
)

// graph has the packages of the module by their folders.
type graph map[string]*pkg

func graphOf(packages []*pkg) graph {
	g := make(graph)
	for _, p := range packages {
		g[p.dir] = p
	}
	return g
}

// file is a file of the module, which may have been deleted.
type file struct {
	name string
	// owner is the innermost package whose folder has the file, or "".
	owner string
	// isBuilt is false for a test, its data and a page. They change nothing for those who import their package.
	isBuilt bool
}

func (g graph) fileOf(name string) file {
	f := file{name: name}
	f.isBuilt = !strings.HasSuffix(name, "_test.go") && !strings.HasSuffix(name, ".md") && !strings.Contains(name, "/testdata/")
	for dir := path.Dir(name); dir != "." && f.owner == ""; dir = path.Dir(dir) {
		if g[dir] != nil {
			f.owner = dir
		}
	}
	return f
}

// reach has all that the tests of a package depend on.
type reach struct {
	dir string
	// packages has the effect of a change in each package that they use: beside or indirect.
	packages map[string]effect
	// reads has the files and folders that they name.
	reads []string
}

func (g graph) reachOf(p *pkg) reach {
	r := reach{dir: p.dir, packages: make(map[string]effect), reads: slices.Compact(slices.Sorted(slices.Values(p.reads)))}
	for next, distance := slices.Concat(p.imports, p.testImports), beside; len(next) > 0; distance = indirect {
		dirs := next
		next = nil
		for _, dir := range dirs {
			if _, isKnown := r.packages[dir]; isKnown {
				continue
			}
			r.packages[dir] = distance
			if g[dir] != nil {
				next = append(next, g[dir].imports...)
			}
			if dir == programRunner {
				next = append(next, program)
			}
		}
	}
	return r
}

// effectOf returns the effect of a change in one file.
func (r reach) effectOf(f file) effect {
	if f.owner == r.dir {
		return inside
	}
	nearest := unaffected
	if f.name == "go.mod" || f.name == "go.sum" {
		nearest = indirect
	}
	for _, dir := range []string{f.owner, path.Dir(f.name)} { // the package of a deleted file may be gone
		if distance, isUsed := r.packages[dir]; isUsed && f.isBuilt {
			nearest = min(nearest, distance)
		}
	}
	for _, name := range r.reads {
		switch {
		case !within(name, f.name):
		case within(name, r.dir): // a folder above the package, such as "../../..", may stand for any file in it
			nearest = min(nearest, indirect)
		default:
			nearest = min(nearest, beside)
		}
	}
	return nearest
}

// effectOn returns the effect of some changed files on a suite.
func (g graph) effectOn(s suite, changed []string) effect {
	nearest, r := unaffected, g.reachOf(s.pkg)
	for _, name := range changed {
		if slices.ContainsFunc(s.tests, func(t test) bool { return name == path.Join(s.dir, t.file) }) {
			return ownTests
		}
		nearest = min(nearest, r.effectOf(g.fileOf(name)))
	}
	return nearest
}
