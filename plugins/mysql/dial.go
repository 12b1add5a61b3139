package mysql

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/go-mysql-org/go-mysql/client"
	library "github.com/go-mysql-org/go-mysql/mysql"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// dial connects and logs in, for readers and writers. The caller limits ctx to s.ConnectTimeout.
func dial(ctx context.Context, s sqlconn.Login, configure client.Option) (*client.Conn, error) {
	conn, err := orWithoutTLS(s, func(s sqlconn.Login) (*client.Conn, error) { return dialOnce(ctx, s, configure) })
	if err != nil {
		return nil, connectError(ctx, s, err)
	}
	return conn, nil
}

// orWithoutTLS connects again without TLS if the server lacks it and the job allows that.
func orWithoutTLS[T any](s sqlconn.Login, connect func(sqlconn.Login) (T, error)) (T, error) {
	conn, err := connect(s)
	if err != nil && !s.AllowPlaintext && wire.LacksTLS(err) {
		return conn, s.ExplainTLS(err)
	}
	if err == nil || s.TLS == nil || !s.AllowPlaintext || !wire.LacksTLS(err) && !wire.MayLackTLS(err) {
		return conn, err
	}
	s.TLS = nil
	conn, plain := connect(s)
	if plain == nil || wire.LacksTLS(err) {
		return conn, plain
	}
	return conn, err
}

// connectError returns an error that names s.ConnectTimeout if ctx has expired, and otherwise err.
func connectError(ctx context.Context, s sqlconn.Login, err error) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return sqlconn.TimeoutError(s.ConnectTimeout)
	}
	return err
}

// dialOnce opens a socket and logs in. The socket is closed on any error.
func dialOnce(ctx context.Context, s sqlconn.Login, configure client.Option) (*client.Conn, error) {
	socket, err := s.Route.Dial(ctx, "tcp", s.Address)
	if err != nil {
		return nil, err
	}
	greeted, err := awaitGreeting(ctx, s, sqlconn.CoalesceReads(socket))
	if err != nil {
		return nil, err
	}
	if s.AllowPlaintext && greeted.lacksTLS() { // the library would give the connection up, and the server would log that
		s.TLS = nil
	}
	stop := context.AfterFunc(ctx, func() { socket.Close() })
	conn, err := login(ctx, s, greeted, configure)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if err != nil {
		socket.Close()
		return nil, err
	}
	return conn, nil
}

// login does the handshake. It recovers because the library may panic if the peer is not a MySQL
// server.
func login(ctx context.Context, s sqlconn.Login, socket net.Conn, configure client.Option) (conn *client.Conn, err error) {
	defer func() {
		if r := recover(); r != nil {
			conn, err = nil, fmt.Errorf("the peer is not a MySQL server: %v", r)
		}
	}()
	useSocket := func(context.Context, string, string) (net.Conn, error) { return socket, nil }
	options := func(c *client.Conn) error {
		c.UnsetCapability(library.CLIENT_QUERY_ATTRIBUTES)
		c.UnsetCapability(library.CLIENT_DEPRECATE_EOF)
		c.SetAttributes(map[string]string{"program_name": "weft"})
		if s.TLS != nil {
			c.SetTLSConfig(s.TLS.Clone())
		}
		return configure(c)
	}
	return client.ConnectWithDialer(ctx, "tcp", s.Address, s.User, s.Password.Reveal(), s.Database, useSocket, options)
}
