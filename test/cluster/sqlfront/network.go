package sqlfront

import (
	"net"
	"sync"
)

// faults are the network faults that a test has asked for.
type faults struct {
	mu      sync.Mutex
	cutting bool
	left    int           // bytes until the cut
	resumed chan struct{} // nil unless the server is paused
}

// CutAfter closes one connection after the server has sent this number of further bytes, counted over all clients.
func (f *faults) CutAfter(bytes int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.cutting, f.left = true, bytes
}

// CutPending says that the cut of CutAfter has not happened yet.
func (f *faults) CutPending() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.cutting
}

// Pause holds back all answers until Resume. Connections stay open.
func (f *faults) Pause() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.resumed == nil {
		f.resumed = make(chan struct{})
	}
}

// Resume sends the answers that Pause has held back.
func (f *faults) Resume() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.resumed != nil {
		close(f.resumed)
		f.resumed = nil
	}
}

// allow returns how many of n bytes may be sent, and what to wait for before.
func (f *faults) allow(n int) (int, <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.cutting {
		f.cutting = n <= f.left
		n = min(n, f.left)
		f.left -= n
	}
	return n, f.resumed
}

// faultyConn is a connection to a client with the faults applied.
type faultyConn struct {
	net.Conn
	faults *faults
	killed <-chan struct{}
}

// Write implements net.Conn.
func (c *faultyConn) Write(data []byte) (int, error) {
	allowed, resumed := c.faults.allow(len(data))
	if resumed != nil {
		select {
		case <-resumed:
		case <-c.killed:
		}
	}
	n, err := c.Conn.Write(data[:allowed])
	if err == nil && allowed < len(data) {
		c.Close()
		return n, net.ErrClosed
	}
	return n, err
}
