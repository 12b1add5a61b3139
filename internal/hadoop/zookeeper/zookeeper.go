// Package zookeeper opens short sessions of ZooKeeper, in which clients of HBase and Hive look up their servers.
package zookeeper

import (
	"context"
	"errors"
	"io"
	"log"
	"net"
	"time"

	"github.com/go-zookeeper/zk"
)

// timeout is how long one server may take.
const timeout = 15 * time.Second

var errMalformed = errors.New("the answer is not in ZooKeeper's protocol")

// With calls use with a new session. The library gets one socket and cannot connect again, so a failure comes back at once.
func With(ctx context.Context, address string, use func(*zk.Conn) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer socket.Close()
	defer context.AfterFunc(ctx, func() { socket.Close() })()
	used := false
	dial := func(string, string, time.Duration) (net.Conn, error) {
		if used {
			return nil, net.ErrClosed
		}
		used = true
		return &checkedSocket{Conn: socket}, nil
	}
	session, _, err := zk.Connect([]string{socket.RemoteAddr().String()}, 2*timeout, zk.WithDialer(dial),
		zk.WithLogger(log.New(io.Discard, "", 0)), zk.WithMaxBufferSize(1<<20), zk.WithMaxConnBufferSize(64<<10))
	if err != nil {
		return err
	}
	defer session.Close()
	return use(session)
}

// checkedSocket refuses a server of another protocol. The library would take "HTTP" for a length and allocate a gigabyte.
type checkedSocket struct {
	net.Conn
	received int
}

func (s *checkedSocket) Read(p []byte) (int, error) {
	n, err := s.Conn.Read(p)
	for i := 0; i < n && s.received+i < 2; i++ {
		if p[i] != 0 {
			return 0, errMalformed
		}
	}
	s.received += n
	return n, err
}
