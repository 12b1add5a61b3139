package cluster

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"
)

// StoreFault answers a request in place of a store. It may pass the request on to the store, whose answer is then
// written to the writer that it gives. panic(http.ErrAbortHandler) breaks the connection.
type StoreFault func(w http.ResponseWriter, r *http.Request, store http.Handler)

// StoreProxy stands in front of a store, on loopback.
type StoreProxy struct {
	URL   string
	store http.Handler
	fault atomic.Pointer[StoreFault]
}

// Proxy returns a proxy that passes all requests on, until the test ends.
func (s *ObjectStore) Proxy(t testing.TB) *StoreProxy {
	to, err := url.Parse(s.URL)
	if err != nil {
		t.Fatal(err)
	}
	transport := &http.Transport{DialContext: s.options.Dial, DisableCompression: true, DisableKeepAlives: true}
	p := &StoreProxy{store: &httputil.ReverseProxy{Transport: transport,
		Rewrite:      func(r *httputil.ProxyRequest) { r.Out.URL.Scheme, r.Out.URL.Host = to.Scheme, to.Host }, // Host is signed, and stays
		ErrorHandler: func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }}}
	server := httptest.NewServer(p)
	t.Cleanup(server.Close)
	p.URL = server.URL
	return p
}

// Set replaces the fault; nil ends it.
func (p *StoreProxy) Set(f StoreFault) { p.fault.Store(&f) }

// ServeHTTP implements http.Handler.
func (p *StoreProxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if f := p.fault.Load(); f != nil && *f != nil {
		(*f)(w, r, p.store)
		return
	}
	p.store.ServeHTTP(w, r)
}

// Refuse writes an error of S3.
func Refuse(w http.ResponseWriter, status int, code string) {
	w.Header().Set("Content-Type", "application/xml")
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code><Message>refused by the test</Message></Error>", code)
}
