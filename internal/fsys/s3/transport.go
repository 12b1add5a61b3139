package s3

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"testing"
	"time"
)

// longestSilence is how long a connection may carry nothing before its request is repeated.
const longestSilence = time.Minute

func newTransport(s settings, retryFor time.Duration) *http.Transport {
	silence := min(longestSilence, max(retryFor, 10*time.Second))
	dialer := net.Dialer{Timeout: 10 * time.Second}
	return &http.Transport{
		Proxy: s.proxy,
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := dialer.DialContext(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return watchedConn{conn, silence}, nil
		},
		TLSClientConfig:     &tls.Config{RootCAs: s.roots},
		MaxIdleConnsPerHost: 64,
		IdleConnTimeout:     silence / 4,
		DisableCompression:  true, // an object with Content-Encoding is read as it is stored
		WriteBufferSize:     64 << 10,
	}
}

// watchedConn fails when no byte moves for some time. A limit for the whole request would end slow uploads.
type watchedConn struct {
	net.Conn
	silence time.Duration
}

func (c watchedConn) Read(p []byte) (int, error) {
	if err := c.SetDeadline(time.Now().Add(c.silence)); err != nil {
		return 0, err
	}
	return c.Conn.Read(p)
}

func (c watchedConn) Write(p []byte) (int, error) {
	if err := c.SetDeadline(time.Now().Add(c.silence)); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

var errOutsideTest = errors.New("a test may only ask its own servers")

// testGuard keeps every test program from asking a cloud or a metadata service through a default.
type testGuard struct{ http.RoundTripper }

func (g testGuard) RoundTrip(req *http.Request) (*http.Response, error) {
	if host := req.URL.Hostname(); testing.Testing() && host != "localhost" {
		if ip, err := netip.ParseAddr(host); err != nil || !ip.IsLoopback() && !(ip.Is4() && ip.IsPrivate()) {
			return nil, fmt.Errorf("%w, not %s", errOutsideTest, host)
		}
	}
	return g.RoundTripper.RoundTrip(req)
}
