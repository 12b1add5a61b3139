package thrift

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/sasl"
)

// The first byte of a message of the login (TSaslTransport.NegotiationStatus).
const (
	saslStart    = 1
	saslOK       = 2
	saslBad      = 3
	saslError    = 4
	saslComplete = 5
)

// maxLoginBytes is the limit of a message of the login. A Kerberos ticket with a list of groups has
// up to 64 KB.
const maxLoginBytes = 1 << 20

// ErrSilent explains why a login may have timed out.
var ErrSilent = errors.New("a server without SASL does not answer a login")

// RefusedError says that the server has refused the login.
type RefusedError struct{ Text string }

// Error implements error.
func (e *RefusedError) Error() string { return "the server refused the login: " + e.Text }

// Login returns the mechanism for one new connection to a host, and the service that the host must
// prove to be.
type Login func(ctx context.Context, host string) (sasl.Mechanism, sasl.Offer, error)

// SASL returns a Secure that logs in as Java's TSaslClientTransport does:
//
//	client                                 server
//	START  name of the mechanism    ->
//	OK     first response           ->
//	                                <-     OK        challenge     repeated as the
//	OK     response                 ->                             mechanism needs
//	                                <-     COMPLETE  final token
//
// A message is its status:1, length:4 and content. After the login each message of Thrift is sent as
// length:4 and content. The content is signed or encrypted if both sides have agreed on that.
func SASL(login Login) Secure {
	return func(ctx context.Context, conn net.Conn, host string) (net.Conn, error) {
		mechanism, service, err := login(ctx, host)
		if err != nil {
			return nil, err
		}
		stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) }) // an error means that the connection is closed
		defer stop()
		layer, err := negotiate(conn, mechanism, service)
		if err != nil && ctx.Err() != nil {
			return nil, fmt.Errorf("%w; %w", context.Cause(ctx), ErrSilent)
		}
		if err != nil {
			return nil, err
		}
		return sasl.Framed(conn, layer, maxMessageBytes), nil
	}
}

func negotiate(conn net.Conn, mechanism sasl.Mechanism, service sasl.Offer) (sasl.Layer, error) {
	response, err := mechanism.Start(service)
	if err != nil {
		return nil, err
	}
	_, name := mechanism.Names()
	if _, err := conn.Write(appendLogin(appendLogin(nil, saslStart, []byte(name)), saslOK, response)); err != nil {
		return nil, err
	}
	for {
		status, content, err := readLogin(conn)
		switch {
		case err != nil:
			return nil, err
		case status == saslComplete:
			return mechanism.Finish(content)
		}
		if response, err = mechanism.Step(content); err != nil {
			return nil, err
		}
		if _, err := conn.Write(appendLogin(nil, saslOK, response)); err != nil {
			return nil, err
		}
	}
}

func appendLogin(dst []byte, status byte, content []byte) []byte {
	return append(binary.BigEndian.AppendUint32(append(dst, status), uint32(len(content))), content...)
}

// readLogin reads a message of the login: OK or COMPLETE.
func readLogin(r io.Reader) (status byte, content []byte, err error) {
	d := &decoder{r: r, left: maxLoginBytes}
	status = byte(d.number(1))
	if d.err == nil && (status < saslStart || status > saslComplete) {
		return 0, nil, fmt.Errorf("%w: the answer to the login begins with %#02x", ErrMalformed, status)
	}
	content = d.take(int(int32(d.number(4))))
	switch {
	case errors.Is(d.err, io.ErrUnexpectedEOF):
		return 0, nil, fmt.Errorf("the server closed the connection during the login: %w", d.err)
	case d.err != nil:
		return 0, nil, d.err
	case status == saslBad || status == saslError:
		return 0, nil, &RefusedError{Text: string(content)}
	case status == saslStart:
		return 0, nil, fmt.Errorf("%w: the server begins a login of its own", ErrMalformed)
	}
	return status, content, nil
}
