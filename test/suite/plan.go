package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

// alwaysRun has the long suites that no time limit leaves out: the faults, security, and the linters.
var alwaysRun = []string{"test/fault", "test/secure", "test/lint"}

// suite is the tests of one size in one package.
type suite struct {
	*pkg
	key      suiteKey
	expected time.Duration
	required bool
	why      string // for a long suite
}

func (s suite) runsAlways() bool { return s.key.size == wide || slices.Contains(alwaysRun, s.dir) }

// plan has the suites of a run, in the order of their start. The wide suites are among the long ones.
type plan struct{ short, long []suite }

func (o options) makePlan(ctx context.Context, root string, times timeTable) (plan, error) {
	packages, err := listPackages(ctx, root)
	if err != nil {
		return plan{}, err
	}
	p := allSuites(packages, o.folder, times)
	// For one folder, no sample is needed: its wide tests go with the short ones.
	goesWithShort := func(s suite) bool { return s.key.size == wide && o.folder != "." }
	switch o.command {
	case "short":
		hadTests := len(p.long) > 0
		p.long = slices.DeleteFunc(p.long, func(s suite) bool { return !goesWithShort(s) })
		if hadTests && len(p.short)+len(p.long) == 0 {
			return plan{}, fmt.Errorf("%s has only long tests: run make test-all PKG=%[1]s", o.folder)
		}
	case "long":
		p.short = nil
		p.long = slices.DeleteFunc(p.long, goesWithShort)
	}
	if len(p.short)+len(p.long) == 0 {
		return plan{}, fmt.Errorf("%q has no such tests; PKG takes one folder of the module, such as plugins/mysql", o.folder)
	}
	if o.command != "changed" && o.deadline.IsZero() {
		return p, nil
	}
	h, err := readHistory(ctx, root, o.commits)
	if err != nil {
		return plan{}, err
	}
	if o.command == "changed" {
		return p.affectedBy(graphOf(packages).effects(slices.Concat(h.changes...))), nil
	}
	p.long = byUrgency(p.long, graphOf(packages), h)
	return p, nil
}

// allSuites returns the suites in a folder. The slowest come first, so that no lane works alone at the end.
func allSuites(packages []*pkg, folder string, times timeTable) (p plan) {
	for _, pkg := range packages {
		if !within(folder, pkg.dir) {
			continue
		}
		if key := (suiteKey{short, pkg.dir}); len(pkg.shortTests) > 0 {
			p.short = append(p.short, suite{pkg: pkg, key: key, expected: times.expected(key), required: true})
		}
		if key := (suiteKey{wide, pkg.dir}); len(pkg.wideTests) > 0 {
			p.long = append(p.long, suite{pkg: pkg, key: key, expected: times.expected(key), required: true})
		}
		if key := (suiteKey{long, pkg.dir}); len(pkg.longTests) > 0 {
			p.long = append(p.long, suite{pkg: pkg, key: key, expected: times.expected(key)})
		}
	}
	for _, suites := range [][]suite{p.short, p.long} {
		slices.SortStableFunc(suites, func(a, b suite) int { return cmp.Compare(b.expected, a.expected) })
	}
	return p
}

// affectedBy keeps the affected suites. The long ones that are nearest to the change come first, and of those the quickest.
func (p plan) affectedBy(effects map[string]effect) plan {
	isUnaffected := func(s suite) bool { return effects[s.dir] == unaffected }
	p.short, p.long = slices.DeleteFunc(p.short, isUnaffected), slices.DeleteFunc(p.long, isUnaffected)
	slices.SortStableFunc(p.long, func(a, b suite) int {
		return cmp.Or(cmp.Compare(effects[a.dir], effects[b.dir]), cmp.Compare(a.expected, b.expected))
	})
	return p
}

// byUrgency orders long suites for a run with a time limit: those that always run, those with a change inside, the newest first, those with
// a change beside, and the rest. Among equals the order is a rotation, which advances by one with each commit.
func byUrgency(suites []suite, g graph, h history) (ordered []suite) {
	take := func(why string, wanted func(suite) bool) {
		suites = slices.DeleteFunc(suites, func(s suite) bool {
			if wanted(s) {
				s.why, s.required = why, s.runsAlways()
				ordered = append(ordered, s)
			}
			return wanted(s)
		})
	}
	take("always", suite.runsAlways)
	if len(suites) == 0 {
		return ordered
	}
	slices.SortFunc(suites, func(a, b suite) int { return cmp.Compare(a.dir, b.dir) })
	first := h.commits % len(suites)
	suites = slices.Concat(suites[first:], suites[:first])
	for _, c := range h.changes {
		effects := g.effects(c)
		take("changed", func(s suite) bool { return effects[s.dir] == inside })
	}
	effects := g.effects(slices.Concat(h.changes...))
	take("near a change", func(s suite) bool { return effects[s.dir] == beside })
	take("rotation", func(suite) bool { return true })
	return ordered
}

// print lists the suites, and marks those that will not fit if all take their usual time.
func (p plan) print(out io.Writer, lanes int, deadline time.Time) {
	busy := make([]time.Duration, lanes)
	for _, s := range slices.Concat(p.short, p.long) {
		slices.Sort(busy)
		if s.required || deadline.IsZero() || busy[0]+s.expected <= time.Until(deadline) {
			busy[0] += s.expected
		} else {
			s.why = strings.TrimSpace(s.why + " (does not fit)")
		}
		fmt.Fprintln(out, strings.TrimSpace(fmt.Sprintf("%-42s %8s  %s", s.key, s.expected.Round(time.Second), s.why)))
	}
}

// prepare says what the machine lacks before any test starts. It fetches what the short tests need, if they have servers.
func (p plan) prepare(ctx context.Context, out io.Writer) error {
	if slices.ContainsFunc(p.long, func(s suite) bool { return s.key.size == long }) {
		for _, name := range []string{"micromamba", "python3", "npm"} {
			if _, err := exec.LookPath(name); err != nil {
				fmt.Fprintf(out, "%s is not in PATH. Some long suites need it; see docs/internals/testing.md.\n", name)
			}
		}
		if os.Geteuid() != 0 {
			fmt.Fprintln(out, "You are not root. The long suites cannot install Debian packages, and those on Kubernetes will fail.")
		}
	}
	usesServers := func(s suite) bool { return slices.Contains(s.testImports, "test/cluster") }
	if !slices.ContainsFunc(slices.Concat(p.short, p.long), usesServers) {
		return nil
	}
	return cluster.PrepareShort(ctx, func(step string) { fmt.Fprintln(out, step) })
}
