package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

var (
	_ = register("logfollow", forEachLog(followCases))
	_ = register("logidle", forEachLog(idleCases))
)

// The source commits 200 transactions a second, for 20 seconds at the default of -rows. Each changes five of 204 tables.
const (
	followedTables  = 204
	followedCommits = 4000
	commitEvery     = 5 * time.Millisecond
	idleTime        = 20 * time.Second
)

// follower is a process of weft that follows the log.
type follower struct {
	cmd  *exec.Cmd
	said *tail
}

func (p *place) startFollower(once testCase) (*follower, error) {
	f := &follower{cmd: exec.Command(p.weft, slices.Concat(once.args[1:], []string{"--every", "100ms"})...), said: &tail{limit: 2000}}
	f.cmd.Env, f.cmd.Stderr = slices.Concat(os.Environ(), once.env, []string{"HOME=" + p.dir}), f.said
	return f, f.cmd.Start()
}

// stop adds its peak of memory to a sample, and what it has said to an error.
func (f *follower) stop(s sample, failure error) (sample, error) {
	peakKiB, err := strconv.ParseInt(findInFile(fmt.Sprintf("/proc/%d/status", f.cmd.Process.Pid), `VmHWM:\s*(\d+)`), 10, 64)
	_ = f.cmd.Process.Signal(os.Interrupt) // it may have ended
	_ = f.cmd.Wait()                       // it ends as KILLED
	if err = errors.Join(failure, err); err != nil {
		return s, fmt.Errorf("%w; weft has said:\n%s", err, f.said.text)
	}
	s.PeakBytes = peakKiB << 10
	return s, nil
}

// withCPU adds the CPU time that some processes need meanwhile to the result of a measurement.
func withCPU(measure func() (time.Duration, error), pids ...int) (s sample, err error) {
	for _, pid := range pids {
		s.CPU -= serverCPU(pid)
	}
	s.Wall, err = measure()
	for _, pid := range pids {
		s.CPU += serverCPU(pid)
	}
	return s, err
}

// spreadLoad changes many small tables.
type spreadLoad struct {
	marker
	random *rand.Rand
}

func (l *spreadLoad) commit(ctx context.Context) error {
	var statements strings.Builder
	for range 4 {
		fmt.Fprintf(&statements, "UPDATE t%d SET n = n + 1 WHERE id = %d; ", 1+l.random.IntN(followedTables-1), l.random.IntN(2))
	}
	return l.commitWith(ctx, statements.String())
}

func newSpreadLoad(source logDatabase) *spreadLoad {
	return &spreadLoad{marker{source: source}, rand.New(rand.NewPCG(1, 1))}
}

// spreadTables returns the statements that create the tables of a spreadLoad.
func spreadTables() string {
	tables := markTable
	for i := 1; i < followedTables; i++ {
		tables += fmt.Sprintf("; CREATE TABLE t%d (id int PRIMARY KEY, n int); INSERT INTO t%[1]d VALUES (0, 0), (1, 0)", i)
	}
	return tables
}

// measure returns the 99th percentile of the delay as the time, and the CPU of some processes.
func (l *spreadLoad) measure(ctx context.Context, p *place, target logDatabase, pids ...int) (sample, error) {
	if _, err := l.delays(ctx, target, 3*followedCommits/4); err != nil { // weft plans its tables first
		return sample{}, err
	}
	return withCPU(func() (time.Duration, error) {
		delays, err := l.delays(ctx, target, p.scaled(followedCommits))
		if slices.Sort(delays); err != nil {
			return 0, err
		}
		return delays[len(delays)*99/100], nil
	}, pids...)
}

// followCases report the 99th percentile of the delay as their time. Their CPU includes that of both servers.
func followCases(ctx context.Context, p *place, s *logServers) ([]testCase, error) {
	load := newSpreadLoad(s.source)
	measure := func(ctx context.Context, target logDatabase, pids ...int) (sample, error) {
		return load.measure(ctx, p, target, append(pids, s.source.pid, target.pid)...)
	}
	const sum = "SELECT sum(n) FROM (SELECT n FROM t1 UNION ALL SELECT n FROM t2) x"
	replica := replicaCase(s, &load.lastID, sum)
	replica.before, replica.request = replica.request, nil
	replica.observe = func(ctx context.Context) (sample, error) { return measure(ctx, s.replica) }

	once := s.syncCase(p, "`weft sync --by log --every 100ms`", byLog...)
	weft := once
	weft.against, weft.byTime, weft.after = []string{replica.name}, true, s.requireEqual(s.target, sum)
	weft.before = func(ctx context.Context) error { return p.prepare(ctx, once) }
	weft.observe = func(ctx context.Context) (sample, error) {
		f, err := p.startFollower(once)
		if err != nil {
			return sample{}, err
		}
		return f.stop(measure(ctx, s.target, f.cmd.Process.Pid))
	}
	return []testCase{replica, weft}, inOrder(ctx, s.createInBoth(spreadTables()), s.subscribe, load.marker.commit)
}

// delays commits transactions, and measures the time until the target shows each.
func (l *spreadLoad) delays(ctx context.Context, target logDatabase, count int64) (delays []time.Duration, _ error) {
	type commit struct {
		id int64
		at time.Time
	}
	commits := make(chan commit, count)
	ctx, cancel := context.WithTimeout(ctx, time.Minute+2*time.Duration(count)*commitEvery)
	defer cancel()
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		defer close(commits)
		ticks := time.Tick(commitEvery)
		for range count {
			<-ticks
			if err := l.commit(ctx); err != nil {
				return err
			}
			commits <- commit{l.lastID, time.Now()}
		}
		return nil
	})
	group.Go(func() error {
		var shown int64
		var shownAt time.Time
		looks := time.Tick(2 * commitEvery)
		for c := range commits {
			for shown < c.id {
				<-looks
				text, err := target.value(ctx, "SELECT max(id) FROM t")
				if err != nil {
					return err
				}
				shown, _ = strconv.ParseInt(text, 10, 64) // the column is a bigint
				shownAt = time.Now()
			}
			delays = append(delays, shownAt.Sub(c.at))
		}
		return nil
	})
	err := group.Wait()
	return delays, err
}

// idleCases follow many tables of which none changes. Their CPU includes that of both servers.
func idleCases(ctx context.Context, p *place, s *logServers) ([]testCase, error) {
	tables := p.scaled(tinyTables)
	for i := range tables - 1 {
		if err := s.source.load(ctx, fmt.Sprint("t", i), tinyRows); err != nil {
			return nil, err
		}
	}
	rest := func() (time.Duration, error) {
		<-time.After(idleTime)
		return idleTime, nil
	}
	alone := testCase{name: s.system + "-alone", title: s.title + ": the servers alone", server: s.target.pid}
	alone.observe = func(context.Context) (sample, error) { return withCPU(rest, s.source.pid, s.target.pid) }

	marks := &marker{source: s.source}
	once := s.syncCase(p, fmt.Sprint("a run with ", tables, " idle tables"), byLog...)
	follow := once
	follow.name, follow.title = s.system+"-follow", s.title+": following them"
	follow.observe = func(ctx context.Context) (sample, error) {
		f, err := p.startFollower(once)
		if err != nil {
			return sample{}, err
		}
		// The first rounds are short. The stream has begun when a whole period has passed without a login.
		for range 5 {
			before, err := s.countLogins(ctx)
			measured, _ := withCPU(rest, f.cmd.Process.Pid, s.source.pid, s.target.pid)
			if after, _ := s.countLogins(ctx); err != nil || after == before {
				return f.stop(measured, errors.Join(err, marks.commit(ctx), s.target.awaitRow(ctx, marks.lastID)))
			}
		}
		return f.stop(sample{}, errors.New("the follower logs in again and again"))
	}
	return []testCase{once, follow, alone}, errors.Join(s.source.exec(ctx, markTable), p.prepare(ctx, once))
}

// countLogins returns a text that changes with each login at the source or at the target.
func (s *logServers) countLogins(ctx context.Context) (string, error) {
	source, err := s.source.value(ctx, s.loginsQuery)
	if err != nil {
		return "", err
	}
	target, err := s.target.value(ctx, s.loginsQuery)
	return source + " " + target, err
}
