package hiveserver

import (
	"context"
	"errors"
	"io"
	"net"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
)

// binaryTransport is the binary transport.
type binaryTransport struct {
	server *server
	conn   net.Conn // nil if there is no working connection
}

func (l *binaryTransport) exchange(ctx context.Context, request []byte, read func(io.Reader) error) (err error) {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if l.conn == nil {
		if l.conn, err = l.connect(ctx); err != nil {
			return err
		}
	}
	conn := l.conn
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) }) // an error means that the connection is closed
	if _, err = conn.Write(request); err == nil {
		err = read(conn)
	}
	if !stop() || err != nil {
		l.close()
	}
	return err
}

func (l *binaryTransport) close() {
	if l.conn != nil {
		_ = l.conn.Close() // only the answers count
		l.conn = nil
	}
}

func (l *binaryTransport) connect(ctx context.Context) (net.Conn, error) {
	v := l.server
	ctx, cancel := within(ctx, v.ConnectTimeout)
	defer cancel()
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", v.address)
	if err != nil {
		return nil, err
	}
	var secure thrift.Secure
	switch {
	case v.login != nil:
		secure = thrift.SASL(v.login.Login)
	case v.auth == authPlain:
		secure = thrift.SASL(func(context.Context, string) (sasl.Mechanism, sasl.Offer, error) {
			return plain{user: v.user(), password: v.password()}, sasl.Offer{}, nil
		})
	}
	if v.tls != nil {
		secure = thrift.TLS(v.tls, secure)
	}
	if secure == nil {
		return conn, nil
	}
	secured, err := secure(ctx, conn, v.host())
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return secured, nil
}

// plain is the SASL mechanism PLAIN (RFC 4616).
type plain struct{ user, password string }

func (plain) Names() (method, mechanism string) { return "", "PLAIN" }

func (p plain) Start(sasl.Offer) ([]byte, error) {
	return []byte("\x00" + p.user + "\x00" + p.password), nil
}

func (plain) Step([]byte) ([]byte, error) { return nil, sasl.ErrProtocol }

func (plain) Finish([]byte) (sasl.Layer, error) { return nil, nil }
