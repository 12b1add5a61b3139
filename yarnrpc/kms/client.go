package kms

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/internal/backoff"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

const (
	connectTimeout = 10 * time.Second
	maxAnswerBytes = 64 << 10
	firstPause     = 100 * time.Millisecond
	longestPause   = 5 * time.Second
)

// Options say how a KMS is reached.
type Options struct {
	// Conf are the site files.
	Conf *hadoopconf.Conf
	// Identity authenticates the client. It is nil without Kerberos, and User is sent instead.
	Identity *login.Identity
	User     string
	// TLS says which certificates are trusted; nil means those of the system.
	TLS *tls.Config
	// RetryFor is how long Decrypt waits for a server that answers. The other calls ask each server once.
	RetryFor time.Duration
}

// Client talks to the servers of one KMS. It is safe for concurrent use.
type Client struct {
	provider Provider
	opts     Options
	http     *http.Client
	service  string       // the services that a token for this KMS may have; empty without tokens
	current  atomic.Int32 // the server that has answered last
}

// New returns a client that has not connected yet.
func New(p Provider, o Options) (*Client, error) {
	timeout, err := o.Conf.Duration("hadoop.security.kms.client.timeout", time.Minute, time.Second)
	if err != nil {
		return nil, err
	}
	transport := &http.Transport{DialContext: (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSClientConfig: o.TLS, TLSHandshakeTimeout: timeout, IdleConnTimeout: time.Minute}
	c := &Client{provider: p, opts: o, http: &http.Client{Transport: login.Negotiate(o.Identity, transport), Timeout: timeout,
		// A redirect would take the token to another server.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}}
	if o.Identity != nil && o.Identity.Kerberos() == nil {
		c.service = login.KMSService(o.Conf, p.URI, p.addresses)
	}
	c.current.Store(rand.Int32N(int32(len(p.addresses))))
	return c, nil
}

// Close ends the idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// request is one call. path is below /v1/.
type request struct {
	method, path string
	query        url.Values
	body         []byte
	retryFor     time.Duration
}

// call asks one server after the other until one answers, and decodes its JSON.
func (c *Client) call(ctx context.Context, r request, answer any) error {
	deadline := time.Now().Add(r.retryFor)
	pause := backoff.Backoff{Pause: firstPause, Max: longestPause}
	for {
		err := c.askEach(ctx, r, answer)
		if err == nil || !c.temporary(err) {
			return err
		}
		if !pause.EndsBefore(deadline) {
			if errors.As(err, new(*Refusal)) {
				return err
			}
			return fmt.Errorf("%w: %w", ErrUnavailable, err)
		}
		if ended := pause.Wait(ctx); ended != nil {
			return fmt.Errorf("%w: %w", ended, err)
		}
	}
}

func (c *Client) askEach(ctx context.Context, r request, answer any) (err error) {
	first, servers := int(c.current.Load()), c.provider.addresses
	for i := range servers {
		n := (first + i) % len(servers)
		if err = c.ask(ctx, servers[n], r, answer); err == nil {
			c.current.Store(int32(n))
			return nil
		}
		if denied(err) {
			break
		}
	}
	return err
}

func (c *Client) ask(ctx context.Context, address string, r request, answer any) error {
	req, err := c.newRequest(ctx, address, r)
	if err != nil {
		return err
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return connectionError(address, err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswerBytes))
	switch {
	case err != nil:
		return connectionError(address, err)
	case resp.StatusCode != http.StatusOK:
		return statusError(address, resp.StatusCode, body)
	case json.Unmarshal(body, answer) != nil: // the error could quote a key
		return &Refusal{address: address, status: resp.StatusCode, message: "the answer is not the JSON of a KMS"}
	}
	return nil
}

// newRequest adds the user or token. The transport adds a Kerberos ticket.
func (c *Client) newRequest(ctx context.Context, address string, r request) (*http.Request, error) {
	req, err := http.NewRequestWithContext(ctx, r.method, c.provider.scheme+"://"+address+c.provider.path+"/v1/"+r.path, bytes.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	query := maps.Clone(r.query)
	switch who := c.opts.Identity; {
	case who == nil:
		query.Set("user.name", c.opts.User)
	case who.Kerberos() == nil:
		t, err := who.Token(token.KindKMSDelegation, "the KMS", c.service)
		if err != nil {
			return nil, err
		}
		req.Header.Set("X-Hadoop-Delegation-Token", t.EncodeURL())
	case who.RealUser() != "":
		query.Set("doAs", who.User())
	}
	req.URL.RawQuery = query.Encode()
	return req, nil
}
