package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
)

type options struct {
	command string
	root    string // of the module
	cache   string // the folder that all clones on this machine share
	folder  string
	parts   []string // empty for all
	shard   shard
	minutes int
	commits int
	machine machine
	dryRun  bool
	record  bool
	goFlags []string
}

func main() {
	if len(os.Args) > 2 && os.Args[1] == measureCommand {
		os.Exit(measure(os.Args[2:]))
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	o, err := parseArguments(os.Args[1:])
	if err == nil {
		o.cache, err = testenv.CacheDir()
	}
	if err == nil {
		err = o.run(ctx, os.Stdout)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "suite:", err)
		os.Exit(1)
	}
}

func parseArguments(args []string) (options, error) {
	if len(args) == 0 || !slices.Contains([]string{"short", "long", "all", "status", "changed"}, args[0]) {
		return options{}, errors.New("usage: suite short|long|all|status|changed [flags] [-- flags of go test]")
	}
	o := options{command: args[0], root: ".", machine: thisMachine()}
	flags := flag.NewFlagSet("suite "+o.command, flag.ContinueOnError)
	flags.StringVar(&o.folder, "folder", ".", "run only the packages in this folder")
	parts := flags.String("part", "", "run only the parts with these names, which commas divide")
	flags.Func("shard", "run only the share i/n of the suites", o.shard.parse)
	flags.IntVar(&o.minutes, "minutes", 15, "for changed: leave out the long suites that do not fit into this time")
	flags.IntVar(&o.commits, "commits", 1, "for changed: so many commits count as the newest")
	flags.BoolVar(&o.dryRun, "n", false, "print the suites in their order, and run nothing")
	flags.BoolVar(&o.record, "record", false, "write the measured times into "+timesFile)
	flags.SetOutput(io.Discard)
	if err := flags.Parse(args[1:]); err != nil || o.commits < 0 || o.minutes < 0 {
		return o, errors.Join(err, errors.New("MINUTES and COMMITS must be whole numbers from 0, and SHARD such as 2/8"))
	}
	o.folder, o.goFlags = path.Clean(o.folder), flags.Args()
	o.parts = strings.FieldsFunc(*parts, func(r rune) bool { return r == ',' })
	if o.record && isFiltered(o.goFlags) {
		return o, errors.New("RECORD needs all tests of a suite: drop the flags that choose among them")
	}
	return o, nil
}

// isFiltered reports whether flags of go test may leave a suite without tests.
func isFiltered(flags []string) bool { return hasFlag(flags, "run|skip|list") }

// hasFlag reports whether the flags of go test have one of some names, which bars divide.
func hasFlag(flags []string, names string) bool {
	return slices.ContainsFunc(flags, regexp.MustCompile(`^--?(test\.)?(`+names+`)(=|$)`).MatchString)
}

func (o options) run(ctx context.Context, out io.Writer) error {
	times, err := readTimes(filepath.Join(o.root, timesFile))
	if err != nil {
		return err
	}
	plan, err := o.makePlan(ctx, times)
	if err != nil {
		return err
	}
	var saved *savedResults
	if o.command == "status" || playsUsualTests(o.goFlags) {
		if saved, err = readSavedResults(o.root, o.cache, plan); err != nil {
			return err
		}
	}
	switch {
	case o.command == "status":
		return saved.printStatus(out, plan, o.machine)
	case o.command == "all" && saved != nil && !hasFlag(o.goFlags, "count"):
		plan = saved.withoutPassed(out, plan)
	}
	if o.dryRun {
		plan.print(out, o.machine)
		return nil
	}
	if len(plan.suites()) == 0 {
		fmt.Fprintln(out, "No suite is left to run.")
		return nil
	}
	return o.play(ctx, out, plan, saved)
}

// play runs the suites of a plan. saved is nil if their results are not kept.
func (o options) play(ctx context.Context, out io.Writer, plan plan, saved *savedResults) error {
	if err := plan.prepare(ctx, out); err != nil {
		return err
	}
	report := newReport(out, o.goFlags)
	tester := &tester{root: o.root, machine: o.machine, flags: o.goFlags, report: report, isPreparing: testenv.IsPreparing}
	isFullRun := o.command == "all" && saved != nil
	if o.record || isFullRun { // a result from the cache of Go has no time, and may be of another seed
		tester.flags = slices.Concat([]string{"-count=1"}, o.goFlags)
	}
	if !hasFlag(o.goFlags, "timeout") { // it replaces the limit from the recorded time
		tester.limitOf = hangLimit
	}
	if isFullRun {
		if err := saved.chooseSeed(hasFlag(o.goFlags, "count")); err != nil {
			return err
		}
		fmt.Fprintf(out, "The seed is %s=%s.\n", testenv.SeedVariable, saved.seed)
		tester.environ = []string{testenv.SeedVariable + "=" + saved.seed}
		report.save = saved.save
	} else if saved != nil {
		report.save = saved.saveForGate
	}
	pool, err := cluster.StartPool()
	if err != nil {
		return err
	}
	tester.environ = append(tester.environ, pool.Environ())
	report.borrowedCPU = pool.CPUFor
	tester.runPlan(ctx, plan)
	err = errors.Join(pool.Close(), context.Cause(ctx))
	if o.record {
		err = errors.Join(err, report.record(filepath.Join(o.root, timesFile)))
	}
	plan.printLeftOut(out)
	err = errors.Join(err, report.finish())
	if err != nil && isFullRun {
		err = fmt.Errorf("%w\nmake test-status lists what is left, and make test-all goes on with it", err)
	}
	return err
}
