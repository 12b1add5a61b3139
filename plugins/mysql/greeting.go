package mysql

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// usualGreetingTime is how long a server may be silent before weft asks whether it is PostgreSQL. Silence alone proves
// nothing, because MySQL resolves the client's name before it greets.
const usualGreetingTime = 1500 * time.Millisecond

// greeters has the addresses at which MySQL has greeted. They are not asked, which would count as a failed connection.
var greeters sync.Map

// awaitGreeting refuses the server of another system. It closes the socket on any error.
func awaitGreeting(ctx context.Context, s sqlconn.Login, socket net.Conn) (*greetedConn, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	question := time.AfterFunc(usualGreetingTime, func() {
		if _, isKnown := greeters.Load(s.Address); !isKnown && isPostgreSQL(ctx, s) {
			cancel(sqlconn.Fatal("", plugins.ReasonUnknown, "check the port, or begin the URL with postgresql://", "the server is PostgreSQL, not MySQL"))
		}
	})
	defer question.Stop()
	stop := context.AfterFunc(ctx, func() { socket.Close() })
	header := make([]byte, 4)
	n, err := io.ReadFull(socket, header)
	greeting := header[:n]
	if err == nil && header[2] == 0 {
		body := make([]byte, binary.LittleEndian.Uint16(header))
		n, err = io.ReadFull(socket, body)
		greeting = append(greeting, body[:n]...)
	}
	switch {
	case !stop():
		return nil, context.Cause(ctx)
	case header[2] != 0: // no greeting has 64 KiB
		socket.Close()
		return nil, sqlconn.Fatal("", plugins.ReasonUnknown, "check the port: it seems to belong to another system", "the server does not answer as MySQL does")
	case err == nil: // the driver reports a closed connection
		greeters.Store(s.Address, true)
	}
	return &greetedConn{socket, greeting}, nil
}

// isPostgreSQL sends an SSLRequest on a new connection. PostgreSQL answers with one letter.
func isPostgreSQL(ctx context.Context, s sqlconn.Login) bool {
	socket, err := s.Route.Dial(ctx, "tcp", s.Address)
	if err != nil {
		return false
	}
	defer socket.Close()
	defer context.AfterFunc(ctx, func() { socket.Close() })()
	if _, err := io.WriteString(socket, "\x00\x00\x00\x08\x04\xd2\x16\x2f"); err != nil {
		return false
	}
	var answer [2]byte
	n, _ := socket.Read(answer[:]) // an error is no such answer
	return n == 1 && (answer[0] == 'S' || answer[0] == 'N')
}

// greetedConn gives the driver the bytes that awaitGreeting has read.
type greetedConn struct {
	net.Conn
	unread []byte
}

// lacksTLS reports whether the unread greeting offers no TLS (MySQL, "Protocol::HandshakeV10").
func (c *greetedConn) lacksTLS() bool {
	const headerBytes, protocolVersion, flagsAfterVersion, offersTLS = 4, 10, 13, 0x0800
	if len(c.unread) <= headerBytes || c.unread[headerBytes] != protocolVersion {
		return false
	}
	_, rest, _ := bytes.Cut(c.unread[headerBytes:], []byte{0})
	return len(rest) >= flagsAfterVersion+2 && binary.LittleEndian.Uint16(rest[flagsAfterVersion:])&offersTLS == 0
}

// Read implements net.Conn.
func (c *greetedConn) Read(p []byte) (int, error) {
	if len(c.unread) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}
