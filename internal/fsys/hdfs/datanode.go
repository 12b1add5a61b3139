package hdfs

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"
)

// dialFunc opens a TCP connection.
type dialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// connGroup holds the DataNode connections of one file, so that they can be closed together. Each
// read and write has its own deadline.
type connGroup struct {
	dial    dialFunc
	timeout time.Duration // of connecting, and of each read and write

	mu     sync.Mutex
	open   map[*dnConn]struct{}
	closed bool
}

var errAbandoned = errors.New("the file was given up")

func newConnGroup(dial dialFunc, timeout time.Duration) *connGroup {
	return &connGroup{dial: dial, timeout: timeout, open: map[*dnConn]struct{}{}}
}

// connectFor connects; timeout bounds that, and each read and write.
func (g *connGroup) connectFor(ctx context.Context, address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	raw, err := g.dial(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("datanode %s: %w", address, err)
	}
	c := &dnConn{Conn: raw, connGroup: g, address: address, timeout: timeout, in: bufio.NewReaderSize(raw, headBytes)}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed {
		raw.Close()
		return nil, errAbandoned
	}
	g.open[c] = struct{}{}
	return c, nil
}

// closeAll closes all connections and refuses new ones. Blocked calls fail.
func (g *connGroup) closeAll() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed = true
	for c := range g.open {
		c.Conn.Close()
	}
}

// headBytes is the buffer size for the lengths, header and checksums of a packet, which the library
// would read in four system calls. Larger reads bypass the buffer.
const headBytes = 4 << 10

// dnConn is a connection to a DataNode. The library calls SetDeadline with the
// zero time; that is not passed on.
type dnConn struct {
	net.Conn
	connGroup *connGroup
	address   string
	timeout   time.Duration // of each read and write
	in        *bufio.Reader
}

func (c *dnConn) Read(p []byte) (int, error) {
	if c.in.Buffered() == 0 {
		if err := c.Conn.SetReadDeadline(time.Now().Add(c.timeout)); err != nil {
			return 0, c.wrapError("read", err)
		}
	}
	n, err := c.in.Read(p)
	return n, c.wrapError("read", err)
}

func (c *dnConn) Write(p []byte) (int, error) {
	if err := c.Conn.SetWriteDeadline(time.Now().Add(c.timeout)); err != nil {
		return 0, c.wrapError("write", err)
	}
	n, err := c.Conn.Write(p)
	return n, c.wrapError("write", err)
}

// writeAll writes buffers in one system call, as far as the kernel takes them.
func (c *dnConn) writeAll(buffers net.Buffers) error {
	if err := c.Conn.SetWriteDeadline(time.Now().Add(c.timeout)); err != nil {
		return c.wrapError("write", err)
	}
	_, err := buffers.WriteTo(c.Conn)
	return c.wrapError("write", err)
}

// wrapError adds the address of the DataNode. It returns io.EOF unchanged, because readers compare
// with it.
func (c *dnConn) wrapError(op string, err error) error {
	var timeout net.Error
	switch {
	case err == nil || err == io.EOF:
		return err
	case errors.As(err, &timeout) && timeout.Timeout():
		return fmt.Errorf("%s datanode %s: no progress for %v: %w", op, c.address, c.timeout, err)
	}
	return fmt.Errorf("%s datanode %s: %w", op, c.address, err)
}

func (c *dnConn) Close() error {
	c.connGroup.mu.Lock()
	delete(c.connGroup.open, c)
	c.connGroup.mu.Unlock()
	return c.Conn.Close()
}

// SetDeadline does nothing: each read and write sets its own.
func (c *dnConn) SetDeadline(time.Time) error { return nil }
