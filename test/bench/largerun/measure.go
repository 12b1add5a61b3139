package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/rpc"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// The rate is measured from warmShare of the units on. The master is killed after killShare of them.
const (
	warmShare = 0.05
	killShare = 0.95
)

// phase is what a master has used in a part of the run.
type phase struct {
	wall, cpu      time.Duration
	peakBytes      int64 // of the process so far
	units, reports int64
	// master and workers count the calls to the store.
	master, workers map[string]int
}

// figures are the phases of one case.
type figures struct {
	Scenario
	// The first master starts and moves. The second takes over, moves the rest, and commits.
	start, move, takeOver, rest, commit phase
}

// bench is one case that runs.
type bench struct {
	cluster     *Cluster
	newClient   func() (_ fsys.FS, crash func())
	workerStore *Store
	dir         string

	master *process
	began  time.Time // the current phase
	before phase     // the totals at that time
}

// process is a master.
type process struct {
	cmd    *exec.Cmd
	store  *Store
	crash  func()
	exited chan error
}

func measure(ctx context.Context, s Scenario) (_ *figures, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	b := &bench{newClient: newStores(s.Store)}
	direct, _ := b.newClient()
	b.workerStore = newStore(direct, nil)
	client := newClient(s.Store, b.workerStore.Do)
	all := &workers{ctx: ctx, scenario: s, folder: rootOn(client).Run(runID)}
	if all.registry, err = s.registry(client); err != nil {
		return nil, err
	}
	if err := errors.Join(all.folder.Create(ctx), all.folder.PutSpec(ctx, s.spec())); err != nil {
		return nil, err
	}
	if s.Done > 0 {
		if err := all.prefill(ctx); err != nil {
			return nil, fmt.Errorf("fill the journal: %w", err)
		}
	}
	if b.dir, err = os.MkdirTemp("", "largerun"); err != nil {
		return nil, err
	}
	defer func() { cancel(); all.running.Wait(); err = errors.Join(err, os.RemoveAll(b.dir)) }()
	b.cluster = &Cluster{scenario: s, workers: all, running: map[string]context.CancelFunc{}, finished: make(chan finish, 1)}
	all.running.Go(all.follow)
	f, err := b.runPhases(ctx, s)
	if err != nil {
		return nil, err
	}
	return f, checkTarget(ctx, s, direct)
}

func (b *bench) runPhases(ctx context.Context, s Scenario) (_ *figures, err error) {
	f, all := &figures{Scenario: s}, b.cluster.workers
	share := func(x float64) func() bool {
		return func() bool { return float64(all.accepted.Load()) >= x*float64(s.Splits-s.Done) }
	}
	end := func(name string, p *phase, isOver func() bool) {
		if err == nil {
			err = b.await(ctx, isOver)
		}
		if err == nil {
			*p, err = b.endPhase()
			fmt.Fprintf(os.Stderr, "%-18s %-9s %7.2fs wall %7.2fs cpu %5d MiB %8d units\n", s.Name, name, p.wall.Seconds(), p.cpu.Seconds(), p.peakBytes>>20, p.units)
		}
	}
	err = b.startMaster(ctx, 1)
	end("start", &f.start, share(warmShare))
	if end("move", &f.move, share(killShare)); err == nil {
		_ = b.master.cmd.Process.Kill() // exited tells the outcome
		<-b.master.exited
		b.master.crash()
		err = b.startMaster(ctx, 2)
	}
	killed := all.newest.Load()
	end("take over", &f.takeOver, func() bool { return all.newest.Load() > killed })
	end("rest", &f.rest, func() bool { return all.accepted.Load() >= int64(s.Splits-s.Done-s.Workers) })
	if end("commit", &f.commit, func() bool { return len(b.cluster.finished) > 0 }); err != nil {
		return nil, err
	}
	final := <-b.cluster.finished
	if close(final.measured); final.State != job.StateSucceeded {
		return nil, fmt.Errorf("the run ended %s: %s", final.State, final.Diagnostics)
	}
	return f, <-b.master.exited
}

// await waits for the end of a phase.
func (b *bench) await(ctx context.Context, isOver func() bool) error {
	for !isOver() {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case err := <-b.master.exited:
			return fmt.Errorf("the master has exited: %v", err)
		case <-time.After(20 * time.Millisecond):
		}
		if len(b.cluster.finished) > 0 && !isOver() {
			return fmt.Errorf("the run has ended early: %+v", (<-b.cluster.finished).Final)
		}
	}
	return nil
}

func (b *bench) startMaster(ctx context.Context, number int) error {
	client, crash := b.newClient()
	kind := storeKinds[b.cluster.scenario.Store]
	p := &process{store: newStore(client, &kind), crash: crash, exited: make(chan error, 1)}
	server := rpc.NewServer()
	if err := errors.Join(server.Register(p.store), server.Register(b.cluster)); err != nil {
		return err
	}
	socket := filepath.Join(b.dir, strconv.Itoa(number))
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() }) // the case is over
	go func() {
		if conn, err := listener.Accept(); err == nil {
			server.ServeConn(conn)
		}
	}()
	self, err := os.Executable()
	if err != nil {
		return err
	}
	p.cmd = exec.CommandContext(ctx, self, "-master", socket)
	p.cmd.Stderr = os.Stderr
	b.master, b.began, b.before.cpu = p, time.Now(), 0
	if err := p.cmd.Start(); err != nil {
		return err
	}
	go func() { p.exited <- p.cmd.Wait() }()
	return nil
}

// endPhase returns what the master has used since the last call.
func (b *bench) endPhase() (phase, error) {
	all := b.cluster.workers
	total := phase{units: all.accepted.Load(), reports: all.reports.Load()}
	var err error
	total.cpu, total.peakBytes, err = usageOf(b.master.cmd.Process.Pid)
	p := phase{wall: time.Since(b.began), cpu: total.cpu - b.before.cpu, peakBytes: total.peakBytes, units: total.units - b.before.units,
		reports: total.reports - b.before.reports, master: b.master.store.takeCounts(), workers: b.workerStore.takeCounts()}
	b.began, b.before = time.Now(), total
	if b.cluster.scenario.Profile != "" && err == nil {
		err = errors.Join(b.master.cmd.Process.Signal(syscall.SIGUSR1), retry.Sleep(all.ctx, time.Second)) // for writing the profiles
	}
	return p, err
}

// usageOf returns the CPU time and the peak of resident memory of a process; see proc(5).
func usageOf(pid int) (cpu time.Duration, peakBytes int64, _ error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, 0, err
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, 0, err
	}
	_, afterName, _ := strings.Cut(string(stat), ") ")
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	var user, system, peakKiB int64
	if _, err := fmt.Sscan(strings.Join(strings.Fields(afterName)[11:13], " ")+peak, &user, &system, &peakKiB); err != nil {
		return 0, 0, fmt.Errorf("read the usage of the master: %w", err)
	}
	const tick = 10 * time.Millisecond
	return time.Duration(user+system) * tick, peakKiB << 10, nil
}

// checkTarget checks that each split has one visible file.
func checkTarget(ctx context.Context, s Scenario, f fsys.FS) error {
	for i := range max(s.Tables, 1) {
		dir := targetDir
		if s.Tables > 0 {
			dir = path.Join(dir, tableName(i))
		}
		entries, err := f.List(ctx, dir)
		if err != nil {
			return err
		}
		if want := s.Splits / max(s.Tables, 1); len(entries) != want {
			return fmt.Errorf("%s has %d entries, want %d", dir, len(entries), want)
		}
	}
	return nil
}
