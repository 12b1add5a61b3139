package main

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
)

// change is a list of changed files.
type change []string

// history is what git says about the checkout.
type history struct {
	// changed has the uncommitted files, and those of the newest commits.
	changed change
	// commits counts all commits of the branch.
	commits int
}

func readHistory(ctx context.Context, root string, newest int) (h history, err error) {
	git := func(args ...string) (out string) {
		if err == nil {
			out, err = output(ctx, root, append([]string{"git", "-c", "core.quotePath=false"}, args...)...)
		}
		return out
	}
	if count := git("rev-list", "--count", "HEAD"); err == nil {
		h.commits, err = strconv.Atoi(strings.TrimSpace(count))
	}
	if err != nil {
		return h, fmt.Errorf("the choice of tests needs a git checkout; make test and make test-all do not: %w", err)
	}
	files := git("diff", "--name-only", "--no-renames", "--relative", "HEAD") + git("ls-files", "--others", "--exclude-standard") +
		git("log", "-n", strconv.Itoa(newest), "--first-parent", "--name-only", "--no-renames", "--relative", "--format=")
	h.changed = strings.FieldsFunc(files, func(r rune) bool { return r == '\n' })
	return h, err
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

// effects returns the effect of a change on the tests of each package.
func (g graph) effects(c change) map[string]effect {
	// A test, its data and a page change nothing for those who import their package.
	edited, rebuilt := make(map[string]bool), make(map[string]bool)
	for _, file := range c {
		owner := g.ownerOf(file)
		edited[owner] = true
		if !strings.HasSuffix(file, "_test.go") && !strings.HasSuffix(file, ".md") && !strings.Contains(file, "/testdata/") {
			rebuilt[owner], rebuilt[path.Dir(file)] = true, true // its package may be gone
		}
	}
	librariesChanged := slices.Contains(c, "go.mod") || slices.Contains(c, "go.sum")
	effects := make(map[string]effect)
	for dir, p := range g {
		direct := slices.Concat(p.imports, p.testImports)
		switch {
		case edited[dir]:
			effects[dir] = inside
		case slices.ContainsFunc(direct, func(d string) bool { return rebuilt[d] }), p.readsAny(c, false):
			effects[dir] = beside
		case librariesChanged, p.readsAny(c, true), g.reaches(direct, rebuilt, make(map[string]bool)):
			effects[dir] = indirect
		default:
			effects[dir] = unaffected
		}
	}
	return effects
}

// effectOn returns the effect of the change on one suite. effects has its effect on each package.
func (c change) effectOn(s suite, effects map[string]effect) effect {
	if slices.ContainsFunc(s.tests, func(t test) bool { return slices.Contains(c, path.Join(s.dir, t.file)) }) {
		return ownTests
	}
	return effects[s.dir]
}

// ownerOf returns the innermost package whose folder has the file, or "".
func (g graph) ownerOf(file string) string {
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		if g[dir] != nil {
			return dir
		}
	}
	return ""
}

// readsAny reports whether the tests name a changed file or its folder. A folder above the package, such as "../../..", may stand
// for any file in it; it counts only with above.
func (p *pkg) readsAny(c change, above bool) bool {
	return slices.ContainsFunc(p.reads, func(name string) bool {
		return (above || !within(name, p.dir)) && slices.ContainsFunc(c, func(file string) bool { return within(name, file) })
	})
}

// reaches reports whether one of the packages is a goal or depends on one.
func (g graph) reaches(dirs []string, goals, seen map[string]bool) bool {
	for _, dir := range dirs {
		if goals[dir] {
			return true
		}
		if seen[dir] || g[dir] == nil {
			continue
		}
		seen[dir] = true
		if g.reaches(g[dir].imports, goals, seen) || dir == programRunner && g.reaches([]string{program}, goals, seen) {
			return true
		}
	}
	return false
}
