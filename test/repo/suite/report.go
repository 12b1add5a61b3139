package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// progressEvery is the longest time without a line of output.
const progressEvery = 30 * time.Second

// slowestShown is the number of suites in the list at the end.
const slowestShown = 10

// report prints what happens in a run. It is safe for concurrent use.
type report struct {
	verbose, isFiltered bool
	began               time.Time
	// borrowedCPU returns the CPU time of the servers that a test program has borrowed, by the process that has started it.
	borrowedCPU func(parent int) time.Duration
	// save keeps the result of a suite that has ended.
	save func(*result) error

	mu      sync.Mutex
	out     io.Writer
	planned int
	ended   int
	results []*result // in the order of their start
	// unsaved has the errors of save.
	unsaved error
}

// result is the state of a suite that has started.
type result struct {
	key suiteKey
	timing
	began          time.Time
	passed, failed int // tests, without subtests
	failedTests    []string
	// pid is the process that runs the test program. It is 0 before its start.
	pid int
	// spent is the time of the test program, without that of downloads and builds.
	spent time.Duration
	// running has the tests and subtests that have begun and do not wait for their turn.
	running map[string]bool
	// output has the lines of each test that has not ended. The key "" has those of the test program.
	output map[string]*strings.Builder
	// printed has all that the report has printed about failures of the suite.
	printed strings.Builder

	isCached, hasEnded, hasPassed, hangs bool
}

func newReport(out io.Writer, goFlags []string) *report {
	return &report{out: out, verbose: slices.Contains(goFlags, "-v"), isFiltered: isFiltered(goFlags), began: time.Now(),
		borrowedCPU: func(int) time.Duration { return 0 }, save: func(*result) error { return nil }}
}

func (r *report) print(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fmt.Fprint(r.out, text)
}

// printFailure prints a text, and keeps it for the log of the suite. The caller holds r.mu.
func (r *report) printFailure(s *result, format string, args ...any) {
	fmt.Fprintf(io.MultiWriter(r.out, &s.printed), format, args...)
}

// resultOf returns the result of a suite, and adds it if it is new. The caller holds r.mu.
func (r *report) resultOf(key suiteKey) *result {
	at := slices.IndexFunc(r.results, func(s *result) bool { return s.key == key })
	if at < 0 {
		at = len(r.results)
		r.results = append(r.results, &result{key: key, began: time.Now(), running: make(map[string]bool), output: make(map[string]*strings.Builder)})
	}
	return r.results[at]
}

// note takes an event of a suite. The output of a test is printed as soon as the test has failed.
func (r *report) note(key suiteKey, e event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.resultOf(key)
	test, subtest, _ := strings.Cut(e.Test, "/")
	switch e.Action {
	case "run", "cont":
		s.running[e.Test] = true
	case "pause", "pass", "fail", "skip":
		delete(s.running, e.Test)
	}
	switch {
	case e.Action == "output":
		if r.verbose {
			fmt.Fprint(r.out, e.Output)
		}
		s.keep(test, e.Output, !r.verbose)
	case e.Action == "skip" && test != "":
		s.failed++
		r.printFailure(s, "%s %s is skipped in %s, but each test must run. Only plain go test takes -short.\n", r.clock(), e.Test, key)
	case e.Action != "pass" && e.Action != "fail", subtest != "":
	case test == "":
		s.wall = seconds(e.Elapsed)
		hasRun := s.passed+s.failed > 0 || r.isFiltered
		if !hasRun && e.Action == "pass" {
			r.printFailure(s, "%s has run none of its tests\n", key)
		}
		r.end(s, e.Action == "pass" && s.failed == 0 && hasRun)
	case e.Action == "pass":
		s.passed++
		delete(s.output, test)
	default:
		s.failed++
		s.failedTests = append(s.failedTests, test)
		r.printFailure(s, "%s %s fails in %s:\n", r.clock(), test, key)
		r.flush(s, test)
	}
}

// keep reads the figures in a line of output, and stores the line for the case of a failure.
func (s *result) keep(test, line string, store bool) {
	var cpu float64
	if _, err := fmt.Sscanf(line, cpuLine, &cpu); err == nil {
		s.cpu = seconds(cpu)
		return
	}
	if _, err := fmt.Sscanf(line, processLine, &s.pid); err == nil {
		return
	}
	s.isCached = s.isCached || test == "" && strings.Contains(line, "\t(cached)")
	if store && !strings.HasPrefix(line, "=== ") && !strings.HasPrefix(strings.TrimSpace(line), "--- PASS") {
		s.output[test] = cmp.Or(s.output[test], new(strings.Builder))
		s.output[test].WriteString(line)
	}
}

// flush prints the stored output of a test. The caller holds r.mu.
func (r *report) flush(s *result, test string) {
	if lines := s.output[test]; lines != nil {
		r.printFailure(s, "%s", lines)
	}
	delete(s.output, test)
}

// end prints the line of a suite that has ended, and saves its result. The caller holds r.mu.
func (r *report) end(s *result, hasPassed bool) {
	r.ended++
	s.hasEnded, s.hasPassed = true, hasPassed
	s.cpu += r.borrowedCPU(s.pid)
	word, times := "ok  ", fmt.Sprintf("%6.1fs  CPU %6.1fs", s.wall.Seconds(), s.cpu.Seconds())
	if s.isCached {
		times = "(cached)"
	}
	if !hasPassed {
		word, s.failed = "FAIL", max(s.failed, 1)
		for _, test := range slices.Backward(slices.Sorted(maps.Keys(s.output))) { // a panic or a timeout ends no test
			r.flush(s, test)
		}
	}
	s.output = nil
	fmt.Fprintf(r.out, "%s %s %-40s %s  [%d/%d]\n", r.clock(), word, s.key, times, r.ended, r.planned)
	r.unsaved = errors.Join(r.unsaved, r.save(s))
}

func (r *report) hasEnded(key suiteKey) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.results, func(s *result) bool { return s.key == key && s.hasEnded })
}

func (r *report) havePassed(suites []suite) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !slices.ContainsFunc(suites, func(s suite) bool { return !r.resultOf(s.key).hasPassed })
}

// spend adds to the time of a suite whose test program runs. It returns the sum and the process, or zeros if none runs.
func (r *report) spend(key suiteKey, step time.Duration) (spent time.Duration, pid int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.results {
		if s.key == key && !s.hasEnded && !s.hangs {
			if s.pid != 0 {
				s.spent += step
			}
			return s.spent, s.pid
		}
	}
	return 0, 0
}

// hang fails a suite that takes too long, and names its running tests.
func (r *report) hang(key suiteKey, expected time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.resultOf(key)
	s.hangs = true
	s.failed++
	running := cmp.Or(strings.Join(slices.Sorted(maps.Keys(s.running)), ", "), "none")
	r.printFailure(s, "%s %s hangs: it has run for %s, and usually takes %s. Its running tests: %s\n",
		r.clock(), key, s.spent.Round(time.Second), expected.Round(time.Second), running)
	fmt.Fprintln(r.out, "Its goroutines follow. If the suite is only slow, add -timeout=1h to TESTFLAGS, and measure it again with RECORD=1.")
}

// abort fails a suite that has no result.
func (r *report) abort(key suiteKey, cause error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.printFailure(r.resultOf(key), "%v\n", cause)
	r.end(r.resultOf(key), false)
}

// interrupt notes that the user has stopped the run. A suite counts as failed only if one of its tests has failed until then.
func (r *report) interrupt(key suiteKey) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := r.resultOf(key); s.failed > 0 {
		r.unsaved = errors.Join(r.unsaved, r.save(s))
	}
}

func (r *report) clock() string {
	since := int(time.Since(r.began).Seconds())
	return fmt.Sprintf("%02d:%02d", since/60, since%60)
}

// showProgress names the running suites from time to time, until stop is called.
func (r *report) showProgress(planned int) (stop func()) {
	r.planned = planned
	r.print(fmt.Sprintf("%s %d suites\n", r.clock(), planned))
	ticker, stopped := time.NewTicker(progressEvery), make(chan struct{})
	go func() {
		for {
			select {
			case <-ticker.C:
				r.print(r.progress())
			case <-stopped:
				return
			}
		}
	}()
	return func() { ticker.Stop(); close(stopped) }
}

func (r *report) progress() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var running []string
	for _, s := range r.results {
		if !s.hasEnded && s.passed+s.failed+len(s.output) > 0 {
			running = append(running, fmt.Sprintf("%s, %d tests done", s.key, s.passed+s.failed))
		}
	}
	return fmt.Sprintf("%s ...  %s\n", r.clock(), cmp.Or(strings.Join(running, "; "), "compiling, or starting servers"))
}

// record writes the measured times into the file. It reads the file again, because another run may have recorded meanwhile.
func (r *report) record(file string) error {
	times, err := readTimes(file)
	if err != nil {
		return err
	}
	return r.recordIn(times).write(file)
}

// recordIn puts the times of the suites that have passed into the table.
func (r *report) recordIn(times timeTable) timeTable {
	for _, s := range r.results {
		if s.hasPassed && !s.isCached && !s.key.isFuzzing() {
			times[s.key] = s.timing
		}
	}
	return times
}

// finish prints the slowest suites and the totals. It returns an error if a test has failed.
func (r *report) finish() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	measured := slices.DeleteFunc(slices.Clone(r.results), func(s *result) bool { return !s.hasEnded || s.isCached })
	slices.SortStableFunc(measured, func(a, b *result) int { return cmp.Compare(b.wall, a.wall) })
	fmt.Fprintf(r.out, "\n%-42s %8s %8s\n", "the slowest suites", "time", "CPU")
	for _, s := range measured[:min(len(measured), slowestShown)] {
		fmt.Fprintf(r.out, "  %-40s %8s %8s\n", s.key, s.wall.Round(time.Second), s.cpu.Round(time.Second))
	}
	fmt.Fprintf(r.out, "%-42s %8s %8s\n\n", "all, with the compiler and shared servers", time.Since(r.began).Round(time.Second), childrenCPU().Round(time.Second))
	var passed, failed int
	var broken []string
	for _, s := range r.results {
		if passed, failed = passed+s.passed, failed+s.failed; s.failed > 0 {
			broken = append(broken, s.key.String())
		}
	}
	fmt.Fprintf(r.out, "%d passed, %d failed\n", passed, failed)
	if failed > 0 {
		return fmt.Errorf("tests have failed in %s", strings.Join(broken, ", "))
	}
	if passed == 0 && slices.ContainsFunc(r.results, func(s *result) bool { return s.hasEnded }) {
		return errors.New("no test has run; check TESTFLAGS")
	}
	return r.unsaved
}

func childrenCPU() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_CHILDREN, &usage) // it fails only for wrong arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
