package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

// Pool keeps servers running while the test programs of many packages come and go. Shared borrows from it. A server has one
// borrower at a time, so what a package locks or counts concerns no other. A further server starts only if all are lent.
type Pool struct {
	listener net.Listener
	stop     context.CancelFunc
	loans    sync.WaitGroup

	mu   sync.Mutex
	idle map[serverSpec][]lendable
	all  []lendable
	// loansOf counts the loans of each server that have ended.
	loansOf map[lendable]int
	// err has the errors of stopping idle servers.
	err error
	// borrowers has the loans of each borrower, by the process that has started it.
	borrowers map[int]*borrower
}

// borrower has the open loans of a test program, and the CPU time that servers have used for it.
type borrower struct {
	loans sync.WaitGroup
	cpu   time.Duration
}

// idleLimit is the time after which a pool stops a server that nobody borrows. It would only take memory from the others.
const idleLimit = 4 * time.Minute

// lendable is a server that another process can use.
type lendable interface {
	io.Closer
	// parts returns its work folder and its processes.
	parts() (*sandbox, []*process)
}

// StartPool starts a pool without servers.
func StartPool() (*Pool, error) {
	dir, err := os.MkdirTemp("", "weft-pool-")
	if err != nil {
		return nil, fmt.Errorf("start pool of servers: %w", err)
	}
	listener, err := net.Listen("unix", filepath.Join(dir, "socket"))
	if err != nil {
		return nil, fmt.Errorf("start pool of servers: %w", errors.Join(err, os.Remove(dir)))
	}
	ctx, stop := context.WithCancel(context.Background())
	p := &Pool{listener: listener, stop: stop, idle: make(map[serverSpec][]lendable), loansOf: make(map[lendable]int), borrowers: make(map[int]*borrower)}
	p.loans.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			p.loans.Go(func() { p.lend(ctx, conn) })
		}
	})
	return p, nil
}

// Environ returns the variable that leads test programs to the pool.
func (p *Pool) Environ() string { return poolVariable + "=" + p.listener.Addr().String() }

// lend serves one borrower, and keeps the server for the next one.
func (p *Pool) lend(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	var r request
	if json.NewDecoder(conn).Decode(&r) != nil {
		return
	}
	server, err := p.serve(ctx, conn, r)
	if err != nil {
		_ = json.NewEncoder(conn).Encode(loan{Error: err.Error()}) // a borrower that is gone needs no answer
		return
	}
	p.keepIdle(ctx, r.Spec, server)
}

// serve returns when the loan has ended. It ends with the connection, so also when the borrower is killed.
func (p *Pool) serve(ctx context.Context, conn net.Conn, r request) (lendable, error) {
	server := p.takeIdle(r.Spec)
	var cpuBefore time.Duration // the first borrower pays for the start
	var err error
	if server != nil {
		cpuBefore = cpuOf(server)
	} else if server, err = p.start(ctx, r.Spec); err != nil {
		return nil, err
	}
	b := p.borrowerOf(r.Parent)
	b.loans.Add(1)
	defer b.loans.Done()
	if json.NewEncoder(conn).Encode(loanOf(server)) == nil {
		_, _ = io.Copy(io.Discard, conn) // an error ends the loan, too
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	b.cpu += max(cpuOf(server)-cpuBefore, 0)
	p.idle[r.Spec] = append(p.idle[r.Spec], server)
	return server, nil
}

// keepIdle stops a server that nobody has borrowed for idleLimit.
func (p *Pool) keepIdle(ctx context.Context, spec serverSpec, server lendable) {
	p.mu.Lock()
	p.loansOf[server]++
	loans := p.loansOf[server]
	p.mu.Unlock()
	select {
	case <-ctx.Done():
		return
	case <-time.After(idleLimit):
	}
	p.mu.Lock()
	isUnused := p.loansOf[server] == loans && slices.Contains(p.idle[spec], server)
	if isUnused {
		p.idle[spec] = slices.DeleteFunc(p.idle[spec], func(other lendable) bool { return other == server })
	}
	p.mu.Unlock()
	if isUnused {
		p.noteError(server.Close())
	}
}

func (p *Pool) noteError(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.err = errors.Join(p.err, err)
}

func (p *Pool) borrowerOf(parent int) *borrower {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.borrowers[parent] == nil {
		p.borrowers[parent] = new(borrower)
	}
	return p.borrowers[parent]
}

// CPUFor returns the CPU time that servers have used for the children of a process. Those children must have ended.
func (p *Pool) CPUFor(parent int) time.Duration {
	b := p.borrowerOf(parent)
	b.loans.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.borrowers, parent) // another process may get the id
	return b.cpu
}

func cpuOf(server lendable) (sum time.Duration) {
	_, processes := server.parts()
	for _, p := range processes {
		sum += p.cpu()
	}
	return sum
}

func (p *Pool) start(ctx context.Context, spec serverSpec) (lendable, error) {
	ctx, cancel := context.WithTimeout(ctx, firstStartLimit)
	defer cancel()
	server, err := spec.start(ctx)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all = append(p.all, server)
	return server, nil
}

// takeIdle returns the server that was used last, so that spare ones stay idle and are stopped. It passes over those that have crashed.
func (p *Pool) takeIdle(spec serverSpec) lendable {
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(p.idle[spec]) > 0 {
		last := len(p.idle[spec]) - 1
		server := p.idle[spec][last]
		p.idle[spec] = p.idle[spec][:last]
		if isAlive(server) {
			return server
		}
	}
	return nil
}

func isAlive(server lendable) bool {
	_, processes := server.parts()
	for _, p := range processes {
		if p.alive() != nil {
			return false
		}
	}
	return true
}

// Close ends all loans and servers.
func (p *Pool) Close() error {
	p.stop()
	errs := []error{p.listener.Close(), os.Remove(filepath.Dir(p.listener.Addr().String()))}
	p.loans.Wait()
	for _, server := range p.all {
		errs = append(errs, server.Close())
	}
	return errors.Join(append(errs, p.err)...)
}
