package hiveserver

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// httpTransport is the HTTP transport. Every request has the credentials, so that a cookie may expire at any time. The cookies
// spare the server the check of the credentials, and keep a load balancer at the same server.
type httpTransport struct {
	server *server
	url    string
	client *http.Client
}

func newHTTPTransport(v *server) *httpTransport {
	at := url.URL{Scheme: "http", Host: v.address, Path: "/" + strings.TrimPrefix(cmp.Or(v.settings[keyHTTPPath], "cliservice"), "/")}
	if v.tls != nil {
		at.Scheme = "https"
	}
	client := &http.Client{
		Transport:     &http.Transport{DialContext: (&net.Dialer{Timeout: v.ConnectTimeout}).DialContext, TLSClientConfig: v.tls, TLSHandshakeTimeout: v.ConnectTimeout},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }, // the credentials are for this server
	}
	if v.settings[keyCookies] != "false" {
		client.Jar, _ = cookiejar.New(nil) // it never fails
	}
	return &httpTransport{server: v, url: at.String(), client: client}
}

func (l *httpTransport) exchange(ctx context.Context, message []byte, read func(io.Reader) error) error {
	request, err := l.request(ctx, message)
	if err != nil {
		return err
	}
	response, err := l.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	switch status := response.StatusCode; {
	case status == http.StatusOK:
		err := read(response.Body)
		_, _ = io.CopyN(io.Discard, response.Body, 1<<10) // only so that the connection can be used again
		return err
	case status == http.StatusUnauthorized, status == http.StatusForbidden: // the body may repeat the credentials
		return &thrift.RefusedError{Text: response.Status}
	case status < http.StatusInternalServerError && status != http.StatusTooManyRequests && status != http.StatusRequestTimeout:
		return misconfigured("httpPath in the URL must be hive.server2.thrift.http.path, or the path of the gateway", fmt.Errorf("%s answers %s", l.url, response.Status))
	}
	return fmt.Errorf("%s answers %s", l.url, response.Status)
}

func (l *httpTransport) request(ctx context.Context, message []byte) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, l.url, bytes.NewReader(message))
	if err != nil {
		return nil, err
	}
	v, header := l.server, request.Header
	header.Set("Content-Type", "application/x-thrift")
	header.Set("Accept", "application/x-thrift")
	header.Set("X-XSRF-HEADER", "true") // for hive.server2.xsrf.filter.enabled
	header.Set("X-CSRF-TOKEN", "true")  // for hive.server2.csrf.filter.enabled
	if v.login == nil {
		request.SetBasicAuth(v.user(), v.password())
	} else {
		name, value, err := v.login.Header(ctx, v.host())
		if err != nil {
			return nil, err
		}
		header.Set(name, value)
	}
	for key, value := range v.settings {
		if name, ok := strings.CutPrefix(key, prefixHeader); ok {
			header.Set(name, value)
		} else if name, ok := strings.CutPrefix(key, prefixCookie); ok {
			request.AddCookie(&http.Cookie{Name: name, Value: value})
		}
	}
	return request, nil
}

func (l *httpTransport) close() { l.client.CloseIdleConnections() }
