package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// inNetwork calls do in the network namespace at path. The sockets that it opens stay in that namespace.
func inNetwork(path string, do func() error) error {
	there, err := os.Open(path)
	if err != nil {
		return err
	}
	defer there.Close()
	done := make(chan error, 1)
	go func() { // if it ends with its thread locked, Go discards the thread
		runtime.LockOSThread()
		here, err := os.Open("/proc/thread-self/ns/net")
		if err != nil {
			done <- err
			return
		}
		defer here.Close()
		if err = unix.Setns(int(there.Fd()), unix.CLONE_NEWNET); err != nil {
			done <- fmt.Errorf("enter %s: %w", path, err)
			return
		}
		done <- do()
		if unix.Setns(int(here.Fd()), unix.CLONE_NEWNET) == nil {
			runtime.UnlockOSThread()
		}
	}()
	return <-done
}

// dialIn connects to an IP address and port from a network namespace.
func dialIn(network, address string) (conn net.Conn, err error) {
	err = inNetwork(network, func() (err error) {
		conn, err = net.DialTimeout("tcp4", address, time.Minute)
		return err
	})
	return conn, err
}

// gate holds back the data of relays while it is shut. The zero value is open.
type gate struct {
	mu      sync.Mutex
	opened  chan struct{} // nil while the gate is open
	sources map[net.Conn]bool
}

func (g *gate) shut() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.opened == nil {
		g.opened = make(chan struct{})
	}
	for conn := range g.sources {
		conn.SetReadDeadline(time.Unix(1, 0)) // it interrupts the copy
	}
}

func (g *gate) open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.opened != nil {
		close(g.opened)
		g.opened = nil
	}
}

// pass waits until the gate is open. From then on, shut interrupts the reads of source, until leave.
func (g *gate) pass(ctx context.Context, source net.Conn) error {
	for {
		g.mu.Lock()
		opened := g.opened
		if opened == nil {
			defer g.mu.Unlock()
			if g.sources == nil {
				g.sources = map[net.Conn]bool{}
			}
			g.sources[source] = true
			return source.SetReadDeadline(time.Time{})
		}
		g.mu.Unlock()
		select {
		case <-opened:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (g *gate) leave(source net.Conn) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.sources, source)
}

// relay passes TCP connections on, through a gate. The kernel copies the data.
type relay struct {
	gate *gate
	ctx  context.Context
	end  context.CancelFunc

	listeners []net.Listener
}

func newRelay(g *gate) *relay {
	r := &relay{gate: g}
	r.ctx, r.end = context.WithCancel(context.Background())
	return r
}

// serve joins each connection of l with one from dial, until close.
func (r *relay) serve(l net.Listener, dial func() (net.Conn, error)) {
	r.listeners = append(r.listeners, l)
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go r.join(conn, dial)
		}
	}()
}

// close closes the listeners and all connections.
func (r *relay) close() {
	r.end()
	for _, l := range r.listeners {
		l.Close()
	}
}

func (r *relay) join(client net.Conn, dial func() (net.Conn, error)) {
	defer client.Close()
	defer r.gate.leave(client)
	if r.gate.pass(r.ctx, client) != nil {
		return
	}
	server, err := dial()
	if err != nil {
		reset(client)
		return
	}
	defer server.Close()
	defer r.gate.leave(server)
	defer context.AfterFunc(r.ctx, func() { reset(client); reset(server) })()
	var both sync.WaitGroup
	both.Go(func() { r.copy(server, client) })
	r.copy(client, server)
	both.Wait()
}

// copy passes on the data of one direction, and then its end or its failure.
func (r *relay) copy(to, from net.Conn) {
	err := os.ErrDeadlineExceeded
	for errors.Is(err, os.ErrDeadlineExceeded) {
		if err = r.gate.pass(r.ctx, from); err == nil {
			_, err = io.Copy(to, from)
		}
	}
	if err != nil {
		reset(to)
		reset(from)
		return
	}
	to.(*net.TCPConn).CloseWrite()
}

func reset(conn net.Conn) {
	conn.(*net.TCPConn).SetLinger(0)
	conn.Close()
}
