package web

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"
)

// How long resolved addresses are cached, and the timeouts for resolving and probing a proxy.
const (
	resolveEvery    = 5 * time.Minute
	resolveDeadline = 5 * time.Second
	probeDeadline   = time.Second
)

// Proxy is YARN's web proxy, which checks who may view the application. This page does not,
// so direct requests are redirected to the proxy, as in
// org.apache.hadoop.yarn.server.webproxy.amfilter.AmIpFilter. The zero value allows all
// requests.
type Proxy struct {
	// Addresses are host:port of the proxies: of yarn.web-proxy.address, or of
	// each ResourceManager's pages.
	Addresses []string
	// Scheme is http or https.
	Scheme string
	// Path is where a proxy shows the application, "/proxy/application_1_0001":
	// APPLICATION_WEB_PROXY_BASE in the ApplicationMaster's environment.
	Path string
}

// proxyFilter lets requests from a proxy host through to next and redirects all
// others.
type proxyFilter struct {
	proxy   Proxy
	next    http.Handler
	resolve func(ctx context.Context, host string) ([]string, error)
	alive   func(ctx context.Context, address string) bool
	now     func() time.Time

	mu    sync.Mutex
	known []netip.Addr
	until time.Time // when known expires
}

func newProxyFilter(p Proxy, next http.Handler) *proxyFilter {
	return &proxyFilter{proxy: p, next: next, resolve: net.DefaultResolver.LookupHost, alive: connects, now: time.Now}
}

// connects reports whether an address accepts connections.
func connects(ctx context.Context, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, probeDeadline)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return false
	}
	_ = conn.Close() // nothing was sent
	return true
}

// ServeHTTP implements http.Handler.
func (g *proxyFilter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	header := w.Header()
	header.Set("Cache-Control", "no-store")
	header.Set("X-Content-Type-Options", "nosniff")
	if len(g.proxy.Addresses) == 0 || g.trusted(r) {
		g.next.ServeHTTP(w, r)
		return
	}
	header.Set("Location", g.location(r))
	w.WriteHeader(http.StatusFound)
}

// trusted reports whether the peer is a proxy host. It ignores request headers.
func (g *proxyFilter) trusted(r *http.Request) bool {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	return err == nil && slices.Contains(g.hosts(r.Context()), peer.Addr().Unmap().WithZone(""))
}

// hosts returns the cached addresses of the proxy hosts. If a refresh fails, the old ones
// stay valid.
func (g *proxyFilter) hosts(ctx context.Context) []netip.Addr {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.now().Before(g.until) {
		return g.known
	}
	ctx, cancel := context.WithTimeout(ctx, resolveDeadline)
	defer cancel()
	var found []netip.Addr
	for _, address := range g.proxy.Addresses {
		host, _, err := net.SplitHostPort(address)
		if err != nil {
			continue
		}
		texts, err := g.resolve(ctx, host)
		if err != nil {
			return append(found, g.known...)
		}
		for _, text := range texts {
			if addr, err := netip.ParseAddr(text); err == nil {
				found = append(found, addr.Unmap().WithZone(""))
			}
		}
	}
	g.known, g.until = found, g.now().Add(resolveEvery)
	return found
}

// location returns the page's URL at the first proxy that answers, or else at the first one.
// /proxy/redirect marks the request as redirected for the proxy.
func (g *proxyFilter) location(r *http.Request) string {
	address := g.proxy.Addresses[0]
	if len(g.proxy.Addresses) > 1 {
		for _, a := range g.proxy.Addresses {
			if g.alive(r.Context(), a) {
				address = a
				break
			}
		}
	}
	path := g.proxy.Path
	if rest, ok := strings.CutPrefix(path, "/proxy/"); ok {
		path = "/proxy/redirect/" + rest
	}
	return g.proxy.Scheme + "://" + address + strings.TrimSuffix(path, "/") + r.URL.RequestURI()
}
