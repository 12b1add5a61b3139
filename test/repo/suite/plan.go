package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

// suite is one part of one package.
type suite struct {
	*pkg
	key   suiteKey
	tests []test
	usual timing
}

// repeatsTests reports whether the tests of the suite are also in another one.
func (s suite) repeatsTests() bool { return s.key.part == race || s.key.isFuzzing() }

// needsTag reports whether a suite that is not short is built with the tag long. Without the tag, it may use only the servers of make test.
func (s suite) needsTag() bool {
	runsOnMoreServers := s.tagAddsServers && !s.repeatsTests()
	return runsOnMoreServers || slices.ContainsFunc(s.tests, func(t test) bool { return t.needsTag })
}

// plan has the suites of a run, in the order of their start.
type plan struct {
	short, long []suite
	// leftOut has the suites for which make test-changed has no time.
	leftOut []suite
	graph   graph
}

func (p plan) suites() []suite { return slices.Concat(p.short, p.long) }

func (o options) makePlan(ctx context.Context, times timeTable) (plan, error) {
	packages, err := listPackages(ctx, o.root)
	if err != nil {
		return plan{}, err
	}
	p := o.allSuites(packages, times)
	switch o.command {
	case "short":
		if len(p.short) == 0 && len(p.long) > 0 {
			return plan{}, fmt.Errorf("%s has no short tests: run make test-all PKG=%[1]s", o.folder)
		}
		p.long = nil
	case "long":
		p.short = nil
	}
	if len(p.suites()) == 0 {
		return plan{}, fmt.Errorf("%q has no such tests; PKG takes one folder of the module, such as plugins/mysql, and make test-all LIST=1 shows the names for PART", o.folder)
	}
	for _, part := range o.parts {
		if o.folder == "." && !slices.ContainsFunc(p.suites(), func(s suite) bool { return isPartOf(part, s.key, times) }) {
			return plan{}, fmt.Errorf("no suite of this command is in the part %q; make test-all LIST=1 shows the names for PART", part)
		}
	}
	p = o.shard.of(p)
	p.graph = graphOf(packages)
	if o.command != "changed" {
		return p, nil
	}
	changed, err := changedFiles(ctx, o.root, o.commits)
	return p.affectedBy(changed).within(time.Duration(o.minutes)*time.Minute, o.machine), err
}

// allSuites returns the suites of the chosen folder and parts. The slowest come first, so that none runs alone at the end.
func (o options) allSuites(packages []*pkg, times timeTable) (p plan) {
	for _, pkg := range packages {
		for part, tests := range pkg.parts {
			key := suiteKey{dir: pkg.dir, part: part}
			s := suite{pkg: pkg, key: key, tests: tests, usual: times.usual(key)}
			isChosen := len(o.parts) == 0 || slices.ContainsFunc(o.parts, func(name string) bool { return isPartOf(name, key, times) })
			switch {
			case !within(o.folder, pkg.dir), !isChosen:
			case part == short:
				p.short = append(p.short, s)
			default:
				p.long = append(p.long, s)
			}
		}
	}
	slices.SortFunc(p.short, slowestFirst)
	slices.SortFunc(p.long, slowestFirst)
	return p
}

func slowestFirst(a, b suite) int {
	return cmp.Or(cmp.Compare(b.usual.wall, a.usual.wall), a.key.compare(b.key))
}

// estimated is the value of PART that chooses the suites whose time was never measured.
const estimated = "estimated"

// isPartOf reports whether a value of PART chooses a suite.
func isPartOf(name string, key suiteKey, times timeTable) bool {
	switch name {
	case estimated:
		return !times.isMeasured(key) && !key.isFuzzing()
	case fuzz:
		return key.isFuzzing()
	}
	return name == key.part
}

// affectedBy keeps the affected suites. The long ones that are nearest to the change come first, and of those the quickest.
func (p plan) affectedBy(changed []string) plan {
	effects := make(map[suiteKey]effect)
	for _, s := range p.suites() {
		effects[s.key] = p.graph.effectOn(s, changed)
	}
	isUnaffected := func(s suite) bool { return effects[s.key] == unaffected }
	p.short = slices.DeleteFunc(p.short, isUnaffected)
	p.long = slices.DeleteFunc(p.long, isUnaffected)
	// The race detector and fuzzing repeat other tests. They would take the time of the suites that are further away.
	p.long = slices.DeleteFunc(p.long, func(s suite) bool { return s.repeatsTests() && effects[s.key] > inside })
	slices.SortStableFunc(p.long, func(a, b suite) int {
		return cmp.Or(cmp.Compare(effects[a.key], effects[b.key]), cmp.Compare(a.usual.wall, b.usual.wall))
	})
	return p
}

// within leaves out the long suites with which the plan would usually take more than a limit.
func (p plan) within(limit time.Duration, m machine) plan {
	wanted := p.long
	p.long = nil
	limit -= m.timeFor(p.short)
	for _, s := range wanted {
		if longer := append(p.long, s); m.timeFor(longer) < limit {
			p.long = longer
		} else {
			p.leftOut = append(p.leftOut, s)
		}
	}
	return p
}

// print lists the suites with their usual times, and the cores that each keeps busy.
func (p plan) print(out io.Writer, m machine) {
	const row = "%-44s %6v %8v %6v\n"
	fmt.Fprintf(out, row, "suite", "tests", "time", "cores")
	for _, s := range p.suites() {
		fmt.Fprintf(out, row, s.key, len(s.tests), s.usual.wall.Round(time.Second), fmt.Sprintf("%.1f", s.usual.load()))
	}
	p.printLeftOut(out)
	fmt.Fprintf(out, "about %s on %d cores, without the compiler\n", (m.timeFor(p.short) + m.timeFor(p.long)).Round(time.Minute), m.cores)
}

func (p plan) printLeftOut(out io.Writer) {
	var lines []string
	for _, s := range p.leftOut {
		lines = append(lines, fmt.Sprintf("%-42s %s", s.key, s.usual.wall.Round(time.Second)))
	}
	printList(out, "left out for lack of time; make test-long PKG=FOLDER PART=NAME runs one", lines)
}

// prepare says what the machine lacks before any test starts. It fetches what the short tests need, if they have servers.
func (p plan) prepare(ctx context.Context, out io.Writer) error {
	if slices.ContainsFunc(p.long, suite.needsTag) {
		for _, name := range []string{"micromamba", "python3.14", "npm"} {
			if _, err := exec.LookPath(name); err != nil {
				fmt.Fprintf(out, "%s is not in PATH. Some long suites need it; see docs/internals/testing.md.\n", name)
			}
		}
		if os.Geteuid() != 0 {
			fmt.Fprintln(out, "You are not root. The long suites cannot install Debian packages, and those on Kubernetes will fail.")
		}
	}
	if slices.ContainsFunc(p.long, func(s suite) bool { return s.key.part == race }) {
		if err := cluster.Install(ctx, "gcc", "build-essential"); err != nil {
			return fmt.Errorf("the race detector needs a C compiler: %w", err)
		}
	}
	usesServers := func(s suite) bool { return !s.key.isFuzzing() && slices.Contains(s.testImports, "test/cluster") }
	if !slices.ContainsFunc(p.suites(), usesServers) {
		return nil
	}
	return cluster.PrepareShort(ctx, func(step string) { fmt.Fprintln(out, step) })
}
