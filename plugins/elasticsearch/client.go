package elasticsearch

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	connectTimeout = 10 * time.Second
	// A body above askFirstBytes is sent only after the server agrees. If the server refused it
	// during the transfer, it would close the connection, and the reason would be lost.
	askFirstBytes = 1 << 20
	// maxAnswerBytes bounds the memory of an answer, unless the request has its own limit.
	maxAnswerBytes = 64 << 20
)

var errAnswerTooLarge = errors.New("the answer is too large")

// object is a JSON object of a request.
type object = map[string]any

// client sends requests to one node, and changes to the next node when that one fails.
// Only one goroutine may use it at a time.
type client struct {
	config     *Connection
	log        *slog.Logger
	retryFor   time.Duration
	node       int
	transports []*http.Transport // one for each node
	version    *version
}

func newClient(config *Connection, setup plugins.Setup) *client {
	c := &client{config: config, log: setup.Log, node: rand.IntN(len(config.nodes))}
	if !setup.Planned.IsZero() { // check and plan answer at once
		c.retryFor = time.Duration(config.RetryFor) * time.Second
	}
	for range config.nodes {
		c.transports = append(c.transports, &http.Transport{DialContext: (&net.Dialer{Timeout: connectTimeout}).DialContext,
			TLSHandshakeTimeout: connectTimeout, ExpectContinueTimeout: connectTimeout, IdleConnTimeout: 30 * time.Second, DisableCompression: true})
	}
	return c
}

func (c *client) close() {
	for _, t := range c.transports {
		t.CloseIdleConnections()
	}
}

// request is one call of the REST API.
type request struct {
	op           string // for errors: "read index orders"
	method, path string
	body         object
	lines        []byte // the body of a bulk request
	limit        int    // bytes of the answer; 0 for maxAnswerBytes
}

// pathOf returns the path of indices.
func pathOf(names ...string) string { return "/" + url.PathEscape(strings.Join(names, ",")) }

// call is do for a request without special needs.
func (c *client) call(ctx context.Context, op, method, path string, body object) (gjson.Result, error) {
	return c.do(ctx, request{op: op, method: method, path: path, body: body})
}

// do sends a request that may be repeated, until it succeeds or the retries end.
func (c *client) do(ctx context.Context, r request) (gjson.Result, error) {
	retries := c.retries(r.op)
	for {
		answer, err := c.send(ctx, r)
		if err == nil {
			retries.reset()
			return answer, nil
		}
		if err := retries.wait(ctx, err); err != nil {
			return answer, err
		}
	}
}

// retries decides whether a failed request is sent again.
type retries struct {
	client  *client
	backoff retry.Failures
	failed  int       // failures in a row, without those with status 429
	since   time.Time // of the first of them
}

func (c *client) retries(op string) *retries {
	return &retries{client: c, backoff: retry.Failures{Backoff: retry.Backoff{First: 50 * time.Millisecond, Most: 5 * time.Second, Log: c.log, Step: op}}}
}

// wait pauses before the next try, or returns the error that ends the tries. Each node is
// tried at least once. Status 429 has no limit during a run: the server only asks for time.
func (r *retries) wait(ctx context.Context, err error) error {
	if plugins.ClassOf(err) != plugins.Transient || ctx.Err() != nil || statusOf(err) == http.StatusNotFound {
		return err
	}
	if statusOf(err) == http.StatusTooManyRequests && r.client.retryFor > 0 {
		r.failed = 0
		return r.backoff.Wait(ctx, err)
	}
	if r.failed++; r.failed == 1 {
		r.since = time.Now()
	}
	if r.failed >= len(r.client.transports) && (time.Since(r.since) >= r.client.retryFor || retry.FailsFirstContact(ctx, err)) {
		return err
	}
	return r.backoff.Wait(ctx, err)
}

// reset is called after progress.
func (r *retries) reset() {
	r.failed = 0
	r.backoff.Reset()
}

// send sends a request once.
func (c *client) send(ctx context.Context, r request) (gjson.Result, error) {
	answer, err := c.exchange(ctx, r)
	switch {
	case err == nil:
		return gjson.Parse(answer), nil
	case ctx.Err() != nil:
		return gjson.Result{}, fmt.Errorf("%s: %w", r.op, ctx.Err())
	}
	if len(r.lines) > askFirstBytes { // the server would read a refused body as the next request
		c.close()
	}
	err = classify(r.op+" at "+c.config.nodes[c.node].Host, err)
	if plugins.ClassOf(err) == plugins.Transient {
		c.node = (c.node + 1) % len(c.transports)
	}
	return gjson.Result{}, err
}

// exchange follows no redirect, so that the login only goes to the addresses of the job.
func (c *client) exchange(ctx context.Context, r request) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, c.config.timeout())
	defer cancel()
	node, transport := c.config.nodes[c.node], c.transports[c.node]
	req, err := c.httpRequest(ctx, node, r)
	if err == nil && node.Scheme == "https" && transport.TLSClientConfig == nil {
		transport.TLSClientConfig, err = c.config.TLS.Config(node.Host)
	}
	if err != nil {
		return "", fault.Fatal(plugins.ReasonConfig, "", "%w", err)
	}
	response, err := transport.RoundTrip(req)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := readAnswer(response, r.limit)
	switch {
	case err != nil:
		return "", err
	case response.StatusCode >= 300:
		return "", responseError(response, text)
	case !gjson.Parse(text).IsObject():
		return "", errOtherServer
	case response.ContentLength < 0 && !gjson.Valid(text): // a proxy may truncate an answer without an error
		return "", io.ErrUnexpectedEOF
	}
	return text, nil
}

func readAnswer(response *http.Response, limit int) (string, error) {
	limit = cmp.Or(limit, maxAnswerBytes)
	if response.ContentLength <= int64(limit) {
		var text strings.Builder
		text.Grow(int(max(response.ContentLength, 0)))
		if n, err := io.Copy(&text, io.LimitReader(response.Body, int64(limit)+1)); n <= int64(limit) {
			return text.String(), err
		}
	}
	return "", fault.Fatal(plugins.ReasonConfig, "", "%w: it has more than %d bytes", errAnswerTooLarge, limit)
}

func (c *client) httpRequest(ctx context.Context, node *url.URL, r request) (_ *http.Request, err error) {
	body, contentType := r.lines, "application/x-ndjson"
	if r.body != nil {
		contentType = "application/json"
		if body, err = json.Marshal(r.body); err != nil {
			return nil, err
		}
	}
	req, err := http.NewRequestWithContext(ctx, r.method, node.String()+r.path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("User-Agent", "weft")
	req.Header.Set("Accept", "application/json")
	if len(body) > 0 {
		req.Header.Set("Content-Type", contentType)
	}
	if len(body) > askFirstBytes {
		req.Header.Set("Expect", "100-continue")
	}
	switch key := strings.TrimSpace(c.config.APIKey.Reveal()); {
	case strings.Contains(key, ":"):
		req.Header.Set("Authorization", "ApiKey "+base64.StdEncoding.EncodeToString([]byte(key)))
	case key != "":
		req.Header.Set("Authorization", "ApiKey "+key)
	case c.config.Username != "":
		req.SetBasicAuth(c.config.Username, c.config.Password.Reveal())
	}
	return req, nil
}
