package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

// suite starts servers and returns the cases that use them, in the order of one round. It passes
// each server to place.closeAfterSuite.
type suite func(context.Context, *place) ([]testCase, error)

var suites = map[string]suite{}

// register adds a suite: var _ = register("name", cases).
func register(name string, s suite) suite {
	suites[name] = s
	return s
}

// testCase is one measured command: a job of weft, or another program.
type testCase struct {
	name, title string
	// rows is the number of rows that the case moves.
	rows int64
	// against names the cases that this one is compared with.
	against []string
	// perByte compares with other jobs by the bytes of the output, not by rows.
	perByte bool
	// byTime compares the whole times, whatever the numbers of rows.
	byTime bool
	// needs names earlier cases whose output this one reads.
	needs []string
	// start names an earlier case that does the same with few rows. Ratios leave out its time.
	start string
	// before and after run around each round of the case, and are not measured.
	before, after func(context.Context) error
	// env is added to the environment of the process.
	env []string

	// reader and writer are the ends of a job, as JSON.
	reader, writer string
	// content is more JSON beside them, beginning with a comma.
	content string
	// verb is the command of weft, by default run. flags are added to it.
	verb  string
	flags []string
	// channel is the number of slots, by default 1.
	channel int
	// binary runs the job, by default the one that is measured.
	binary string
	// place is nil, except for the cases of the old binary.
	place *place

	// args is the command of another program. output is the file for its standard output.
	args   []string
	output string
	// request is measured instead of a command. Only its time is known.
	request func(context.Context) error
	// observe is called instead, and measures a process itself.
	observe func(context.Context) (sample, error)
	// server is the process id of a server whose CPU time is reported too.
	server int
	// onYARN says that other processes do the work, as after weft submit.
	onYARN bool
	// yarn is the cluster whose containers are reported too. Its scheduler must have oneCorePerContainer.
	yarn *cluster.Hadoop
}

// runSuite measures the named cases of a suite, or all, and prints their tables.
func (p *place) runSuite(ctx context.Context, name string, asked []string) (err error) {
	defer func() { err = errors.Join(err, p.endSuite()) }()
	cases, err := suites[name](ctx, p)
	if err != nil {
		return err
	}
	if cases, err = selectCases(cases, asked); err != nil {
		return err
	}
	if p.oldPlace != nil {
		defer func() { err = errors.Join(err, p.oldPlace.endSuite()) }()
		if cases, err = p.withOldCases(ctx, name, cases); err != nil {
			return err
		}
	}
	samples := map[string][]sample{}
	for round := range p.rounds {
		for _, c := range cases {
			if p.profile != "" && c.name == asked[0] {
				c.env = append(slices.Clone(c.env), "CPU_PROFILE="+p.profile)
			}
			s, err := cmp.Or(c.place, p).measure(ctx, c)
			if err != nil {
				return fmt.Errorf("case %s, round %d: %w", c.name, round+1, err)
			}
			samples[c.name] = append(samples[c.name], s)
			fmt.Fprintf(os.Stderr, "%-24s round %d  %6.2fs wall  %6.2fs cpu\n", name+"/"+c.name, round+1, s.Wall.Seconds(), s.CPU.Seconds())
		}
	}
	printSuite(os.Stdout, name, cases, samples)
	return nil
}

// selectCases returns the named cases, those that they are compared with, and those that they need.
func selectCases(cases []testCase, asked []string) ([]testCase, error) {
	var names []string
	for _, c := range cases {
		names = append(names, c.name)
	}
	if len(asked) == 0 {
		asked = names
	}
	wanted := map[string]bool{}
	for open := slices.Clone(asked); len(open) > 0; open = open[1:] {
		i := slices.Index(names, open[0])
		if i < 0 {
			return nil, fmt.Errorf("there is no case %q; the cases are %s", open[0], strings.Join(names, ", "))
		}
		if !wanted[open[0]] {
			wanted[open[0]] = true
			open = slices.Concat(open, cases[i].against, cases[i].needs)
			if cases[i].start != "" {
				open = append(open, cases[i].start)
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(cases), func(c testCase) bool { return !wanted[c.name] }), nil
}

// measure runs a case once.
func (p *place) measure(ctx context.Context, c testCase) (sample, error) {
	if err := os.RemoveAll(p.out(strings.TrimSuffix(c.name, oldSuffix))); err != nil {
		return sample{}, err
	}
	if c.before != nil {
		if err := c.before(ctx); err != nil {
			return sample{}, err
		}
	}
	syscall.Sync() // or this case waits for the files of the one before
	earlier := serverCPU(c.server)
	s, err := p.executeMetered(ctx, c)
	s.ServerCPU = serverCPU(c.server) - earlier
	if err == nil && c.after != nil {
		err = c.after(ctx)
	}
	return s, err
}

func (p *place) execute(ctx context.Context, c testCase) (sample, error) {
	if c.observe != nil {
		return c.observe(ctx)
	}
	if c.request != nil {
		start := time.Now()
		err := c.request(ctx)
		return sample{Wall: time.Since(start)}, err
	}
	env := append([]string{"HOME=" + p.dir}, c.env...)
	if c.args != nil {
		return command{Args: c.args, Env: env, Output: c.output}.run(ctx)
	}
	job := fmt.Sprintf(`{"weft":1,"job":{"content":[{"reader":%s,"writer":%s%s}],"setting":{"speed":{"channel":%d}}}}`,
		c.reader, c.writer, c.content, cmp.Or(c.channel, 1))
	path, result := filepath.Join(p.dir, c.name+".json"), filepath.Join(p.dir, "result.json")
	if err := os.WriteFile(path, []byte(job), 0o600); err != nil {
		return sample{}, err
	}
	args := append([]string{cmp.Or(c.binary, p.weft), cmp.Or(c.verb, "run"), path, "-o", "json"}, c.flags...)
	s, err := command{Args: args, Env: env, Output: result}.run(ctx)
	if err != nil || c.verb == "plan" {
		return s, err
	}
	s.Bytes, err = bytesWritten(result, c.rows)
	return s, err
}

// bytesWritten reads the result of a run. A run that did not write all rows is an error.
func bytesWritten(path string, rows int64) (int64, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}
	var result struct {
		State string `json:"state"`
		Rows  int64  `json:"rows_written"`
		Bytes int64  `json:"bytes_written"`
	}
	if err := json.Unmarshal(data, &result); err != nil {
		return 0, fmt.Errorf("read the result: %w", err)
	}
	if result.State != "SUCCEEDED" || result.Rows != rows {
		return 0, fmt.Errorf("the run ended %s with %d rows written, want %d", result.State, result.Rows, rows)
	}
	return result.Bytes, nil
}
