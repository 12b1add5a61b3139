package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "largerun:", err)
		os.Exit(1)
	}
}

// Scenario is one case.
type Scenario struct {
	Name            string
	Store           string // a key of storeKinds
	Workers, Splits int
	Tables          int // 0 for a job without rules
	// Done splits are in the journal before the first master starts.
	Done int
	// Period is the time in which a worker seals one unit and sends one report.
	Period time.Duration
	// MemoryMiB is the size of the master's container.
	MemoryMiB int64
	// Profile begins the names of the master's profiles; empty for none.
	Profile string
}

// scenarios returns all cases. The workers of each offer 2,105 units a second.
func scenarios() (all []Scenario) {
	for _, size := range []string{"tenth", "full"} {
		for _, store := range []string{"hdfs", "s3"} {
			for _, shape := range []string{"one", "tables"} {
				s := Scenario{Name: store + "/" + shape + "/" + size, Store: store, Workers: 2000, Splits: 1_000_000, Period: 950 * time.Millisecond}
				if shape == "tables" {
					s.Tables = 10_000
				}
				if size == "tenth" {
					s.Workers, s.Splits, s.Tables, s.Period = s.Workers/10, s.Splits/10, s.Tables/10, s.Period/10
				}
				all = append(all, s)
			}
		}
	}
	return all
}

func run(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("largerun", flag.ContinueOnError)
	only := flags.String("only", "", "cases such as hdfs/one/tenth or s3/tables/full, separated by commas")
	splits := flags.Int("splits", 0, "another number of splits; the number of tables follows it")
	left := flags.Int("left", 0, "in a case with one table, put all but this number of splits into the journal beforehand")
	workers := flags.Int("workers", 0, "another number of workers")
	slower := flags.Int("slower", 1, "let a unit take this many times as long, on a machine that cannot keep up")
	memory := flags.Int64("memory", 512, "size of the master's container in MiB, which sets Go's memory limit")
	profile := flags.String("profile", "", "beginning of the names of the master's CPU and heap profiles")
	socket := flags.String("master", "", "be the master, and call the simulated cluster at this socket")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if *socket != "" {
		return runMaster(ctx, *socket)
	}
	cases := scenarios()
	if *only != "" {
		all := cases
		cases = nil
		for name := range strings.SplitSeq(*only, ",") {
			i := slices.IndexFunc(all, func(s Scenario) bool { return s.Name == name })
			if i < 0 {
				return fmt.Errorf("there is no case %q; a case is hdfs or s3, one or tables, and tenth or full, as in %s", name, all[0].Name)
			}
			cases = append(cases, all[i])
		}
	}
	var results []*figures
	defer func() { printTables(os.Stdout, results) }()
	for _, s := range cases {
		if s.MemoryMiB, s.Profile = *memory, *profile; *splits > 0 {
			s.Splits, s.Tables = *splits, s.Tables**splits/s.Splits
		}
		if s.Workers, s.Period = cmp.Or(*workers, s.Workers), s.Period*time.Duration(*slower); *left > 0 && s.Tables == 0 {
			s.Done = s.Splits - *left
		}
		f, err := measure(ctx, s)
		if err != nil {
			return fmt.Errorf("case %s: %w", s.Name, err)
		}
		results = append(results, f)
	}
	return nil
}
