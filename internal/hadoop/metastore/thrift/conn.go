package thrift

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"
)

// Kinds of messages, and the version number of the strict encoding (TBinaryProtocol).
const (
	messageCall      = 1
	messageReply     = 2
	messageException = 3
	strictVersion    = 0x80010000
)

// Kinds of an Exception (TApplicationException).
const (
	ExceptionUnknownMethod = 1
)

// Exception is the answer to a call that the server could not execute, for example because
// it does not have the method, or because a field is missing. The connection can still be
// used. Exceptions that a method declares are fields of its result instead.
type Exception struct {
	Method  string
	Kind    int64
	Message string
}

// Error implements error.
func (e *Exception) Error() string {
	return fmt.Sprintf("call %s: server exception %d: %s", e.Method, e.Kind, e.Message)
}

// Secure authenticates a new connection to a host, for example with SASL, and returns the
// connection to use from then on.
type Secure func(ctx context.Context, conn net.Conn, host string) (net.Conn, error)

// Conn is a connection. Many goroutines may use it. It makes one call at a time. After an
// error other than *Exception it cannot be used any more, and every call fails with
// ErrBroken.
type Conn struct {
	conn net.Conn
	r    *bufio.Reader

	mu     sync.Mutex
	seq    int32
	broken error
}

// ErrBroken says that an earlier error has made the connection unusable.
var ErrBroken = errors.New("broken connection")

// Dial connects to host:port. secure may be nil.
func Dial(ctx context.Context, address string, secure Secure) (*Conn, error) {
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err // names the address
	}
	if secure != nil {
		host, _, err := net.SplitHostPort(address)
		if err == nil {
			conn, err = secured(ctx, conn, host, secure)
		}
		if err != nil {
			return nil, fmt.Errorf("authenticate at %s: %w", address, err)
		}
	}
	return &Conn{conn: conn, r: bufio.NewReaderSize(conn, 64<<10)}, nil
}

// secured calls secure and closes conn if that fails.
func secured(ctx context.Context, conn net.Conn, host string, secure Secure) (net.Conn, error) {
	wrapped, err := secure(ctx, conn, host)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return wrapped, nil
}

// Close closes the connection. A running call fails. It may be called twice.
func (c *Conn) Close() error {
	if err := c.conn.Close(); err != nil && !errors.Is(err, net.ErrClosed) {
		return err
	}
	return nil
}

// Call calls a method and returns its result. Field 0 is the result of a successful call. The
// other fields are the exceptions that the method declares.
func (c *Conn) Call(ctx context.Context, method string, args Struct) (Struct, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.broken != nil {
		return nil, fmt.Errorf("call %s: %w by %w", method, ErrBroken, c.broken)
	}
	message, err := c.message(method, args)
	if err != nil {
		return nil, err
	}
	result, err := c.exchange(ctx, method, message)
	var refused *Exception
	if err == nil || errors.As(err, &refused) {
		return result, err
	}
	c.broken = err
	if ctx.Err() != nil { // the error of the connection comes from the end of ctx
		err = context.Cause(ctx)
	}
	return nil, errors.Join(fmt.Errorf("call %s: %w", method, err), c.Close())
}

// message encodes a call with the next sequence number:
//
//	version|kind:4  length:4 name  sequence:4  struct
func (c *Conn) message(method string, args Struct) ([]byte, error) {
	c.seq++
	b := binary.BigEndian.AppendUint32(nil, strictVersion|messageCall)
	b = append(binary.BigEndian.AppendUint32(b, uint32(len(method))), method...)
	b = binary.BigEndian.AppendUint32(b, uint32(c.seq))
	b, err := Append(b, args)
	if err != nil {
		return nil, fmt.Errorf("call %s: encode: %w", method, err)
	}
	return b, nil
}

// exchange sends a message and reads its answer.
func (c *Conn) exchange(ctx context.Context, method string, message []byte) (Struct, error) {
	if err := ctx.Err(); err != nil {
		return nil, context.Cause(ctx)
	}
	stop := context.AfterFunc(ctx, func() { _ = c.conn.SetDeadline(time.Unix(1, 0)) }) // an error means that the connection is closed
	defer stop()
	if _, err := c.conn.Write(message); err != nil {
		return nil, err
	}
	kind, err := c.header(method)
	if err != nil {
		return nil, err
	}
	result, err := Decode(c.r)
	if err != nil {
		return nil, err
	}
	if kind == messageException {
		return nil, &Exception{Method: method, Kind: result.Int(2), Message: result.String(1)}
	}
	return result, nil
}

// header reads the header of an answer and checks that it belongs to the call.
func (c *Conn) header(method string) (kind uint32, err error) {
	d := &decoder{r: c.r, left: chunkBytes}
	head := uint32(d.number(4))
	if d.err == nil && head&0xffff0000 != strictVersion {
		return 0, fmt.Errorf("%w: it begins with %#08x; the port may belong to another service, or the server requires SASL", ErrMalformed, head)
	}
	name := string(d.take(int(int32(d.number(4)))))
	seq := int32(d.number(4))
	kind = head & 0xff
	switch {
	case errors.Is(d.err, io.ErrUnexpectedEOF):
		return 0, fmt.Errorf("the server closed the connection: %w", d.err)
	case d.err != nil:
		return 0, d.err
	case kind != messageReply && kind != messageException, seq != c.seq, kind == messageReply && name != method:
		return 0, fmt.Errorf("%w: got message %d of kind %d for %q, expected message %d for %q", ErrMalformed, seq, kind, name, c.seq, method)
	}
	return kind, nil
}
