package ftp

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/textproto"
	"strings"
	"time"

	"github.com/jlaffaye/ftp"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/remote"
)

// Limits of what a server can make this process hold.
const (
	maxReplyBytes   = 1 << 20
	maxListingBytes = 256 << 20
)

// socket has a timeout for each read and write, and is closed with its session.
type socket struct {
	net.Conn
	timeout time.Duration
	release func() bool
}

func (c *conn) newSocket(raw net.Conn) *socket {
	return &socket{Conn: raw, timeout: c.options.Timeout, release: context.AfterFunc(c.life, func() { raw.Close() })}
}

func (c *conn) dial(address string) (*socket, error) {
	raw, err := (&net.Dialer{Timeout: c.options.Timeout}).DialContext(c.life, "tcp", address)
	if err != nil {
		return nil, err
	}
	return c.newSocket(raw), nil
}

func (s *socket) Read(p []byte) (int, error) {
	if err := s.SetReadDeadline(time.Now().Add(s.timeout)); err != nil {
		return 0, err
	}
	return s.Conn.Read(p)
}

func (s *socket) Write(p []byte) (int, error) {
	if err := s.SetWriteDeadline(time.Now().Add(s.timeout)); err != nil {
		return 0, err
	}
	return s.Conn.Write(p)
}

func (s *socket) Close() error {
	s.release()
	return s.Conn.Close()
}

// control is the control connection as the library sees it, above TLS. The library has no
// active mode, and keeps to EPSV if its port cannot be reached. So control itself answers the
// library's EPSV, and openData sends the real command when the library asks for the data connection.
type control struct {
	net.Conn
	lines *bufio.Reader
	// unread is the rest of the current line, received all replies to the last command.
	unread, received []byte
	// err is the first failure. Later commands fail too: they could get an earlier one's reply.
	err error
}

// Read delivers only whole lines, so "213 1000" is never cut to "213 10".
func (c *control) Read(p []byte) (int, error) {
	for start := len(c.received); len(c.unread) == 0; {
		if c.err != nil {
			return 0, c.err
		}
		part, err := c.lines.ReadSlice('\n')
		c.received = append(c.received, part...)
		switch {
		case len(c.received) > maxReplyBytes:
			c.err = fmt.Errorf("a reply is longer than %d bytes", maxReplyBytes)
		case err == nil:
			c.unread = c.received[start:]
		case err != bufio.ErrBufferFull:
			c.err = err
		}
	}
	n := copy(p, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

func (c *control) Write(p []byte) (int, error) {
	if c.err == nil && string(p) == "EPSV\r\n" {
		c.unread = []byte("229 (|||1|)\r\n")
		return len(p), nil
	}
	return c.send(p)
}

func (c *control) send(p []byte) (int, error) {
	if c.received = nil; c.err != nil {
		return 0, c.err
	}
	return c.Conn.Write(p)
}

// lastReply returns the last line that the server has sent since the last command.
func (c *control) lastReply() string {
	text := strings.TrimSpace(string(c.received))
	return text[strings.LastIndexByte(text, '\n')+1:]
}

func (c *control) expect(code int) error {
	_, _, err := textproto.NewReader(bufio.NewReader(c)).ReadResponse(code)
	return err
}

// command sends a command that the library does not have.
func (c *control) command(code int, line string) error {
	if _, err := c.send([]byte(line + "\r\n")); err != nil {
		return err
	}
	return c.expect(code)
}

// openControl connects, reads the greeting and starts TLS.
func (c *conn) openControl(address string) error {
	s, err := c.dial(address)
	if err != nil {
		return err
	}
	c.control = &control{Conn: s, lines: bufio.NewReader(s)}
	if c.options.Implicit {
		if err := c.startTLS(); err != nil {
			return err
		}
	}
	code, err := c.control.lines.Peek(len("220"))
	if err == nil && (code[0] < '1' || code[0] > '5') {
		return remote.Refuse(fsys.ErrUnsupported, "%s is not an FTP server, its greeting begins with %q: check protocol and port", address, code)
	}
	if err == nil {
		err = c.control.expect(ftp.StatusReady)
	}
	if err != nil {
		return fmt.Errorf("wait for the greeting: %w", err)
	}
	if c.tls != nil && !c.options.Implicit {
		if err := c.control.command(ftp.StatusAuthOK, "AUTH TLS"); strings.HasPrefix(c.control.lastReply(), "5") {
			return remote.Refuse(fsys.ErrUnsupported, "%s does not offer TLS: it says %q", address, c.control.lastReply())
		} else if err != nil {
			return err
		}
		if err := c.startTLS(); err != nil {
			return err
		}
	}
	c.control.unread = []byte("220 ready\r\n") // the library waits for a greeting too
	return nil
}

func (c *conn) startTLS() error {
	secure := tls.Client(c.control.Conn, c.tls)
	c.control.Conn, c.control.lines = secure, bufio.NewReader(secure)
	switch err := secure.Handshake(); {
	case err == nil:
		return nil
	case mentions(err.Error(), "x509: "):
		return remote.Refuse(fsys.ErrLogin, "the server's certificate is not trusted (%v): check tls.ca and tls.serverName", err)
	case mentions(err.Error(), "tls: "):
		return remote.Refuse(fsys.ErrUnsupported, "%v: the server must offer TLS 1.2 or later; check port and implicitTls", err)
	default:
		return err
	}
}

// data is a data connection. In active mode the server connects after the command, so the first
// read or write accepts the connection.
type data struct {
	net.Conn // nil until the first use
	session  *conn
	socket   *socket
	listener *net.TCPListener // nil in passive mode
	isUpload bool
}

// openData opens a data connection.
func (c *conn) openData() (net.Conn, error) {
	if !c.options.Active {
		s, err := c.openPassive()
		if err != nil {
			return nil, err
		}
		return &data{session: c, socket: s}, nil
	}
	own := c.control.LocalAddr().(*net.TCPAddr)
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: own.IP, Zone: own.Zone})
	if err != nil {
		return nil, err
	}
	port := listener.Addr().(*net.TCPAddr).Port
	line := fmt.Sprintf("EPRT |2|%s|%d|", own.IP, port)
	if ip := own.IP.To4(); ip != nil {
		line = fmt.Sprintf("PORT %d,%d,%d,%d,%d,%d", ip[0], ip[1], ip[2], ip[3], port>>8, port&0xff)
	}
	if err := refusal(c.control.command(ftp.StatusCommandOK, line)); err != nil {
		listener.Close()
		if remote.IsRefusal(err) {
			err = remote.Refuse(fsys.ErrUnsupported, `the server refuses active mode with %q: set connectPattern to "PASV"`, c.control.lastReply())
		}
		return nil, err
	}
	return &data{session: c, listener: listener}, nil
}

// accept waits for the server. It drops connections from other hosts.
func (d *data) accept() error {
	c := d.session
	defer context.AfterFunc(c.life, func() { d.listener.Close() })()
	if err := d.listener.SetDeadline(time.Now().Add(c.options.Timeout)); err != nil {
		return err
	}
	for {
		raw, err := d.listener.Accept()
		if err != nil {
			return fmt.Errorf("wait for the server's data connection (a firewall may block active mode): %w", err)
		}
		if raw.RemoteAddr().(*net.TCPAddr).IP.Equal(c.peer().IP) {
			d.socket = c.newSocket(raw)
			return nil
		}
		raw.Close()
	}
}

func (d *data) start() error {
	if d.Conn != nil {
		return nil
	}
	if d.socket == nil {
		if err := d.accept(); err != nil {
			return err
		}
	}
	if d.Conn = d.socket; d.session.tls == nil {
		return nil
	}
	secure := tls.Client(d.socket, d.session.tls)
	d.Conn = secure
	return secure.Handshake()
}

// Handshake begins an upload. The library calls it for an empty file.
func (d *data) Handshake() error {
	d.isUpload = true
	return d.start()
}

// ReadFrom implements io.ReaderFrom. It completes the connection before it waits for content,
// because servers give little time for that.
func (d *data) ReadFrom(content io.Reader) (int64, error) {
	if err := d.Handshake(); err != nil {
		return 0, err
	}
	return io.Copy(d.Conn, content.(upload).Reader)
}

// upload hides the WriteTo method of the content, so that io.Copy calls data.ReadFrom.
type upload struct{ io.Reader }

func (d *data) Read(p []byte) (int, error) {
	if err := d.start(); err != nil {
		return 0, err
	}
	n, err := d.Conn.Read(p)
	if listing := d.session.listing; listing != nil {
		if listing.Write(p[:n]); listing.Len() > maxListingBytes {
			return 0, fmt.Errorf("the listing is longer than %d MiB", maxListingBytes>>20)
		}
	}
	return n, err
}

// Close ends the transfer. The server's reply and the file's size tell whether it succeeded.
//
// After an upload with TLS it waits until the server closes. With TLS 1.3 the server sends
// session tickets. If they are unread at the close, the kernel resets the connection, and the
// server loses the end of the file.
func (d *data) Close() error {
	if secure, ok := d.Conn.(*tls.Conn); ok && secure.CloseWrite() == nil && d.isUpload {
		if d.socket.Conn.(*net.TCPConn).CloseWrite() == nil {
			_, _ = io.CopyN(io.Discard, secure, maxReplyBytes) // any end will do
		}
	}
	if d.listener != nil {
		d.listener.Close()
	}
	if d.socket != nil {
		d.socket.Close()
	}
	return nil
}
