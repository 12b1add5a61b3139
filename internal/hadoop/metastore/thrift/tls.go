package thrift

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
)

// TLS returns a Secure that encrypts the connection, and then calls next unless it is nil. The server's certificate must
// have the name of the host, or config.ServerName if that is set.
func TLS(config *tls.Config, next Secure) Secure {
	return func(ctx context.Context, conn net.Conn, host string) (net.Conn, error) {
		named := config.Clone()
		named.ServerName = cmp.Or(named.ServerName, host)
		encrypted := tls.Client(conn, named)
		if err := encrypted.HandshakeContext(ctx); err != nil {
			return nil, fmt.Errorf("TLS handshake: %w", err)
		}
		if next == nil {
			return encrypted, nil
		}
		return next(ctx, encrypted, host)
	}
}
