package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

const defaultRows = 5_000_000

// options of the command line.
type options struct {
	weft    string
	old     string
	rows    int64
	rounds  int
	only    string
	profile string
	datax   string
	newest  bool
}

func run(ctx context.Context, args []string) (err error) {
	var o options
	names := slices.Sorted(maps.Keys(suites))
	flags := flag.NewFlagSet("bench", flag.ContinueOnError)
	flags.StringVar(&o.weft, "weft", "bin/weft", "the binary to measure")
	flags.StringVar(&o.old, "old", "", "another binary of weft; each case of weft is also compared with it")
	flags.Int64Var(&o.rows, "rows", defaultRows, "rows of the table")
	flags.IntVar(&o.rounds, "rounds", 3, "runs of each case")
	flags.StringVar(&o.only, "only", strings.Join(names, ","), "SUITE or SUITE/CASE, separated by commas")
	flags.StringVar(&o.profile, "profile", "", "file for the CPU profile of the one case in -only; the binary needs the build tag profile")
	flags.BoolVar(&o.newest, "newest", false, "use PostgreSQL 18 instead of the installed release")
	flags.StringVar(&o.datax, "datax", "", "the folder of an installed DataX; without it, the suite mainjob leaves DataX out")
	if err := flags.Parse(args); err != nil {
		return err
	}
	order, asked := parseSelection(o.only)
	for _, name := range order {
		if suites[name] == nil {
			return fmt.Errorf("there is no suite %q; the suites are %s", name, strings.Join(names, ", "))
		}
	}
	if o.profile != "" && (len(order) != 1 || len(asked[order[0]]) != 1) {
		return errors.New("a profile is of one case, such as mysql/text")
	}
	if err := printMachine(os.Stdout, o); err != nil {
		return err
	}
	p, err := newPlace(o)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.close()) }()
	for _, name := range order {
		if failure := p.runSuite(ctx, name, asked[name]); failure != nil {
			err = errors.Join(err, fmt.Errorf("suite %s: %w", name, failure)) // the other suites still run
		}
	}
	return err
}

// parseSelection reads -only. A suite without names of cases runs whole.
func parseSelection(only string) (order []string, cases map[string][]string) {
	cases = map[string][]string{}
	for item := range strings.SplitSeq(only, ",") {
		suite, name, ok := strings.Cut(item, "/")
		if !slices.Contains(order, suite) {
			order = append(order, suite)
		}
		if ok {
			cases[suite] = append(cases[suite], name)
		}
	}
	return order, cases
}
