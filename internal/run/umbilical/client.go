package umbilical

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"
)

const (
	dialTimeout = 10 * time.Second
	// callTimeout is longer than the time for which Next may wait for a task.
	callTimeout = 25 * time.Second
	// lookupTimeout limits the look-up of the ApplicationMaster when an earlier
	// address is known. It leaves enough time to send a report to that address.
	lookupTimeout = 2 * time.Second
)

// ClientOptions are the settings of a Client.
type ClientOptions struct {
	// Name is the id of the container, or ClientName.
	Name string
	// Key is the key that belongs to Name.
	Key []byte
	// Address looks up host:port of the ApplicationMaster. It is called for each new
	// connection, because a new ApplicationMaster has another address. If it fails or
	// takes longer than 2 s, the Client uses the last known address.
	Address func(ctx context.Context) (string, error)
	// OnTokens takes new tokens of the run; nil if the caller needs none.
	OnTokens func(tokens []byte)
}

// Client sends the calls to an ApplicationMaster in another process. Its methods may
// be called by many goroutines.
//
// The ApplicationMaster may die, or hang and be replaced. When a call fails, the
// Client closes all idle connections, so that the next call looks up the address
// again. If the address has changed, all calls to the old address end and are
// repeated at the new one.
type Client struct {
	o    ClientOptions
	http *http.Client

	mu      sync.Mutex
	address string                             // the last known address
	calls   map[uint64]context.CancelCauseFunc // cancel the running calls
	next    uint64                             // next key in calls

	fetching sync.Mutex
	tokens   string // version of the last tokens; guarded by fetching
}

// errMoved ends the calls to an ApplicationMaster that was replaced.
var errMoved = errors.New("another ApplicationMaster has replaced this one")

var _ Link = (*Client)(nil)

// NewClient returns a Client. It connects at the first call.
func NewClient(o ClientOptions) *Client {
	c := &Client{o: o, calls: map[uint64]context.CancelCauseFunc{}}
	c.http = &http.Client{Transport: &http.Transport{
		DialTLSContext: c.dial, MaxIdleConnsPerHost: 8, IdleConnTimeout: 2 * time.Minute, ForceAttemptHTTP2: false}}
	return c
}

// Close closes idle connections. Running calls continue.
func (c *Client) Close() error {
	c.http.CloseIdleConnections()
	return nil
}

// Next implements Link.
func (c *Client) Next(ctx context.Context, r TaskRequest) (Assignment, error) {
	return post[Assignment](ctx, c, "next", r)
}

// Report implements Link.
func (c *Client) Report(ctx context.Context, p Progress) (Instruction, error) {
	return post[Instruction](ctx, c, "report", p)
}

// Sealed implements Link.
func (c *Client) Sealed(ctx context.Context, u SealedUnit) (Verdict, error) {
	return post[Verdict](ctx, c, "sealed", u)
}

// Done implements Link.
func (c *Client) Done(ctx context.Context, e AttemptEnd) (Instruction, error) {
	return post[Instruction](ctx, c, "done", e)
}

// Status decodes the status of the run into v. Only ClientName may call it.
func (c *Client) Status(ctx context.Context, v any) error {
	return c.do(ctx, "status", http.MethodGet, nil, v)
}

// dial connects to the ApplicationMaster and authenticates both sides. It ignores the
// address in the URL.
func (c *Client) dial(ctx context.Context, network, _ string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	address, err := c.lookup(ctx)
	if err != nil {
		return nil, fmt.Errorf("find the ApplicationMaster: %w", err)
	}
	raw, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	// The certificate proves nothing; authenticateToMaster does.
	conn := tls.Client(raw, &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true})
	if err := c.authenticate(ctx, conn); err != nil {
		return nil, errors.Join(fmt.Errorf("connect to the ApplicationMaster at %s: %w", address, err), raw.Close())
	}
	return conn, nil
}

// lookup returns the address of the ApplicationMaster. If the look-up fails, it
// returns the last known address: the address is stored in HDFS, and the NameNode may
// be down while the ApplicationMaster runs.
func (c *Client) lookup(ctx context.Context) (string, error) {
	c.mu.Lock()
	last := c.address
	c.mu.Unlock()
	if last != "" {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, lookupTimeout)
		defer cancel()
	}
	address, err := c.o.Address(ctx)
	if err != nil && last != "" {
		return last, nil
	}
	if err == nil {
		c.setAddress(address)
	}
	return address, err
}

// setAddress stores the address. If it has changed, it ends all calls to the old one.
func (c *Client) setAddress(address string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.address != "" && c.address != address {
		for _, cancel := range c.calls {
			cancel(errMoved)
		}
		c.http.CloseIdleConnections()
	}
	c.address = address
}

// register returns a context for a call. It ends with errMoved when the address
// changes. The caller must call done.
func (c *Client) register(ctx context.Context) (_ context.Context, done func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	key := c.next
	c.next++
	c.calls[key] = cancel
	return ctx, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.calls, key)
		cancel(nil)
	}
}

func (c *Client) authenticate(ctx context.Context, conn *tls.Conn) error {
	if err := conn.HandshakeContext(ctx); err != nil {
		return err
	}
	if deadline, ok := ctx.Deadline(); ok {
		if err := conn.SetDeadline(deadline); err != nil {
			return err
		}
	}
	if err := authenticateToMaster(conn, conn.ConnectionState(), c.o.Name, c.o.Key); err != nil {
		return err
	}
	return conn.SetDeadline(time.Time{})
}

func post[A any](ctx context.Context, c *Client, method string, message any) (A, error) {
	var answer A
	body, err := json.Marshal(message)
	if err != nil {
		return answer, fmt.Errorf("umbilical %s: %w", method, err)
	}
	err = c.do(ctx, method, http.MethodPost, body, &answer)
	return answer, err
}

// do makes a call. If the address changes meanwhile, it makes the call again there.
func (c *Client) do(ctx context.Context, method, verb string, body []byte, answer any) error {
	err := c.try(ctx, method, verb, body, answer)
	if errors.Is(err, errMoved) {
		err = c.try(ctx, method, verb, body, answer)
	}
	return err
}

func (c *Client) try(ctx context.Context, method, verb string, body []byte, answer any) error {
	ctx, cancel := context.WithTimeoutCause(ctx, callTimeout, fmt.Errorf("no answer within %s", callTimeout))
	defer cancel()
	ctx, done := c.register(ctx)
	defer done()
	request, err := http.NewRequestWithContext(ctx, verb, "https://master/v1/"+method, bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("umbilical %s: %w", method, err)
	}
	response, err := c.http.Do(request)
	if err != nil {
		c.http.CloseIdleConnections()
		return fmt.Errorf("umbilical %s: %w", method, err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return refusalOf(method, response)
	}
	if err := json.NewDecoder(io.LimitReader(response.Body, maxBodyBytes)).Decode(answer); err != nil {
		return fmt.Errorf("umbilical %s: %w", method, err)
	}
	if _, err = io.Copy(io.Discard, io.LimitReader(response.Body, 1<<10)); err != nil { // a connection is reused only after its whole answer is read
		return err
	}
	c.fetchTokens(ctx, response.Header.Get(tokensHeader))
	return nil
}

func refusalOf(method string, response *http.Response) error {
	text, _ := io.ReadAll(io.LimitReader(response.Body, 500)) // only for the message
	cause := fmt.Errorf("%s: %s", response.Status, strings.TrimSpace(string(text)))
	if response.StatusCode == http.StatusGone {
		cause = ErrClosed
	}
	return fmt.Errorf("umbilical %s: %w", method, cause)
}
