package hbaseclient

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/tsuna/gohbase/pb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// maxAnswerBytes is the limit of one answer. Scans ask for much less, but a cell cannot be divided.
const maxAnswerBytes = 256 << 20

// conn is a connection with one call at a time.
//
//	once:     "HBas" 0 method, the login, length:4 ConnectionHeader
//	request:  length:4 RequestHeader  request  cells
//	answer:   length:4 ResponseHeader response cells
//
// The messages of requests and answers begin with their length as a varint.
type conn struct {
	net    net.Conn
	closed bool
	lastID uint32
	out    []byte
}

func (c *Client) connect(ctx context.Context, to endpoint) (*conn, error) {
	socket, err := c.o.Dial(ctx, "tcp", to.address)
	if err != nil {
		return nil, err
	}
	header := &pb.ConnectionHeader{ServiceName: &to.service, CellBlockCodecClass: new("org.apache.hadoop.hbase.codec.KeyValueCodec")}
	if c.o.User != "" {
		header.UserInfo = &pb.UserInformation{EffectiveUser: &c.o.User}
		if c.o.RealUser != "" {
			header.UserInfo.RealUser = &c.o.RealUser
		}
	}
	conn := &conn{net: socket}
	return conn, conn.exchange(ctx, func() error {
		secured, err := c.logIn(ctx, socket, to)
		if err != nil {
			return err
		}
		conn.net = secured
		encoded, err := proto.Marshal(header)
		if err != nil {
			return err
		}
		return writeFrame(secured, encoded)
	})
}

func (c *conn) close() {
	c.closed = true
	c.net.Close() // nothing is buffered
}

// exchange runs talk until ctx ends. It closes the connection if talk fails.
func (c *conn) exchange(ctx context.Context, talk func() error) error {
	socket := c.net
	stop := context.AfterFunc(ctx, func() { socket.Close() })
	err := talk()
	if !stop() {
		err = context.Cause(ctx)
	}
	if err != nil {
		c.close()
	}
	return err
}

func (c *conn) call(ctx context.Context, call call) ([]byte, error) {
	c.lastID = (c.lastID + 1) % (1 << 31)
	if call.buffer == nil {
		call.buffer = new([]byte)
	}
	var header pb.ResponseHeader
	var rest []byte
	err := c.exchange(ctx, func() (err error) {
		if err := c.write(ctx, call); err != nil {
			return err
		}
		if *call.buffer, err = readFrame(c.net, *call.buffer, maxAnswerBytes); err != nil {
			return err
		}
		if rest, err = cutMessage(*call.buffer, &header); err != nil || header.GetCallId() == c.lastID {
			return err
		}
		if e := header.Exception; e != nil { // it is about the connection
			return &loginError{newException(e.GetExceptionClassName(), e.GetStackTrace())}
		}
		return fmt.Errorf("%w: call %d got the answer of call %d", errMalformed, c.lastID, header.GetCallId())
	})
	if err != nil {
		return nil, err
	}
	if e := header.Exception; e != nil {
		return nil, newException(e.GetExceptionClassName(), e.GetStackTrace())
	}
	return cutMessage(rest, call.response)
}

func (c *conn) write(ctx context.Context, call call) (err error) {
	deadline, _ := ctx.Deadline()
	// With the timeout a server drops a call that nobody waits for, and a slow scan answers in time.
	header := &pb.RequestHeader{CallId: &c.lastID, MethodName: &call.method, RequestParam: new(true), Priority: &call.priority,
		Timeout: new(uint32(min(max(time.Until(deadline).Milliseconds(), 1), 1<<31-1)))}
	if len(call.cells) > 0 {
		header.CellBlockMeta = &pb.CellBlockMeta{Length: new(uint32(len(call.cells)))}
	}
	c.out = append(c.out[:0], 0, 0, 0, 0)
	for _, m := range []proto.Message{header, call.request} {
		c.out = protowire.AppendVarint(c.out, uint64(proto.Size(m)))
		if c.out, err = (proto.MarshalOptions{UseCachedSize: true, AllowPartial: true}).MarshalAppend(c.out, m); err != nil {
			return err
		}
	}
	binary.BigEndian.PutUint32(c.out, uint32(len(c.out)-4+len(call.cells)))
	_, err = (&net.Buffers{c.out, call.cells}).WriteTo(c.net)
	if cap(c.out) > 64<<10 { // a client may have connections to hundreds of servers
		c.out = nil
	}
	return err
}

func writeFrame(w io.Writer, content []byte) error {
	_, err := w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(content))), content...))
	return err
}

// readFrame reads length:4 and content into the memory of buffer.
func readFrame(r io.Reader, buffer []byte, limit int) ([]byte, error) {
	size, err := readInt(r)
	if err != nil {
		return nil, err
	}
	if size == switchToSimple {
		return nil, errNoKerberos
	}
	if size < 0 || size > limit {
		return nil, fmt.Errorf("%w: it announces %d bytes, and the limit is %d", errMalformed, size, limit)
	}
	buffer = slices.Grow(buffer[:0], size)[:size]
	return buffer, readFull(r, buffer)
}

func readInt(r io.Reader) (int, error) {
	var number [4]byte
	err := readFull(r, number[:])
	return int(int32(binary.BigEndian.Uint32(number[:]))), err
}

func readFull(r io.Reader, p []byte) error {
	_, err := io.ReadFull(r, p)
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return errClosed
	}
	return err
}

// cutMessage decodes the message at the start of data and returns what follows it.
func cutMessage(data []byte, m proto.Message) ([]byte, error) {
	encoded, size := protowire.ConsumeBytes(data)
	if size < 0 {
		return nil, fmt.Errorf("%w: a message is incomplete", errMalformed)
	}
	return data[size:], unmarshal(encoded, m)
}

func unmarshal(encoded []byte, m proto.Message) error {
	if err := (proto.UnmarshalOptions{AllowPartial: true}).Unmarshal(encoded, m); err != nil {
		return fmt.Errorf("%w: %w", errMalformed, err)
	}
	return nil
}
