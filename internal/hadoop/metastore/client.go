package metastore

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// DefaultCallTimeout limits one call to one server. It is Hive's default of hive.metastore.client.socket.timeout.
const DefaultCallTimeout = 10 * time.Minute

// DefaultConnectTimeout limits a connection with its login, so that a dead server soon gives way to the next one.
const DefaultConnectTimeout = 30 * time.Second

// Options say how to reach a metastore.
type Options struct {
	// URIs are the servers of one metastore, in the form of hive.metastore.uris. At least
	// one is required. The client tries them in this order.
	URIs []string
	// User is the user who acts. A metastore without authentication is told the name
	// (hive.metastore.execute.setugi), and folders that it creates belong to this user. If
	// it is empty, they belong to the user of the server.
	User string
	// CallTimeout limits one call to one server; default 10 minutes. A call that changes many partitions gets
	// this time again for each PartitionsPerCall.
	CallTimeout time.Duration
	// ConnectTimeout limits a new connection with its login; default 30 s.
	ConnectTimeout time.Duration
	// Retries says how often a call goes through all servers again if none has answered. RetryDelay is the pause before that.
	Retries    int
	RetryDelay time.Duration
	// Secure authenticates new connections, see thrift.SASL; nil for none.
	Secure thrift.Secure
	// TLS encrypts new connections; nil for none.
	TLS *tls.Config
	// Site has the values of SiteKeys that hive-site.xml or the job sets.
	Site map[string]string
}

// Client calls a metastore. Many goroutines may use it. It makes one call at a time.
type Client struct {
	o         Options
	addresses []string

	mu   sync.Mutex
	conn *thrift.Conn // nil if there is no working connection
	next int          // index of the address to use next

	// version is the answer of Version; nil before the first one.
	version atomic.Pointer[string]
}

// New returns a Client. It does not connect.
func New(o Options) (*Client, error) {
	addresses, err := ParseURIs(strings.Join(o.URIs, ","))
	if err != nil {
		return nil, err
	}
	if len(addresses) == 0 {
		return nil, errors.New("metastore client: no address")
	}
	if o.CallTimeout <= 0 {
		o.CallTimeout = DefaultCallTimeout
	}
	if o.ConnectTimeout <= 0 {
		o.ConnectTimeout = DefaultConnectTimeout
	}
	return &Client{o: o, addresses: addresses}, nil
}

// User is Options.User.
func (c *Client) User() string { return c.o.User }

// Address returns host:port of the first server.
func (c *Client) Address() string { return c.addresses[0] }

// The settings of a site that change how Hive reads tables.
const (
	ORCByPosition    = "orc.force.positional.evolution"
	ORCCaseSensitive = "orc.schema.evolution.case.sensitive"
	ORCProleptic     = "orc.proleptic.gregorian.default"
	ShortBooleans    = "hive.lazysimple.extended_boolean_literal"
	Authorizer       = "hive.security.authorization.manager"
)

// SiteKeys lists these settings.
var SiteKeys = []string{ORCByPosition, ORCCaseSensitive, ORCProleptic, ShortBooleans, Authorizer}

// Site is Options.Site.
func (c *Client) Site() map[string]string { return c.o.Site }

// Close closes the connection. The client may be used again.
func (c *Client) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.drop()
}

func (c *Client) drop() error {
	conn := c.conn
	c.conn = nil
	if conn == nil {
		return nil
	}
	return conn.Close()
}

// method is a method of the metastore and the exceptions that it declares. exceptions[i] is
// field i+1 of the result.
type method struct {
	name       string
	exceptions []string
}

// call calls a method and returns its result. If a server does not answer, it tries the next
// one. It repeats a call that the server has rolled back. A declared exception becomes an error. op describes
// the call in error messages.
func (c *Client) call(ctx context.Context, op string, m method, args thrift.Struct) (thrift.Struct, error) {
	return c.callWithin(ctx, c.o.CallTimeout, op, m, args)
}

// callWithin is call with another time limit for each server.
func (c *Client) callWithin(ctx context.Context, timeout time.Duration, op string, m method, args thrift.Struct) (result thrift.Struct, _ error) {
	err := repeatRolledBack(ctx, func() (err error) {
		result, err = c.send(ctx, timeout, op, m, args)
		return err
	})
	return result, err
}

// send returns the first answer of a server.
func (c *Client) send(ctx context.Context, timeout time.Duration, op string, m method, args thrift.Struct) (thrift.Struct, error) {
	if m.isChange() {
		endTurn, err := c.awaitTurn(ctx)
		if err != nil {
			return nil, transport(op, err)
		}
		defer endTurn()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for retries := c.o.Retries; ; retries-- {
		result, isAnswered, err := c.callEach(ctx, timeout, op, m, args)
		if isAnswered || retries <= 0 {
			return result, err
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(c.o.RetryDelay):
		}
	}
}

// callEach tries one server after the other, until one answers.
func (c *Client) callEach(ctx context.Context, timeout time.Duration, op string, m method, args thrift.Struct) (_ thrift.Struct, isAnswered bool, _ error) {
	var failures []error
	tries := len(c.addresses)
	if c.conn != nil {
		tries++ // the server may have closed an idle connection
	}
	for range tries {
		result, err := c.callOnce(ctx, timeout, m.name, args)
		if err == nil {
			return result, true, m.thrown(op, result)
		}
		if isRefusal(err) {
			return nil, true, transport(op, err)
		}
		failures = append(failures, err, c.drop())
		if ctx.Err() != nil {
			break
		}
		c.next++
	}
	return nil, false, transport(op, errors.Join(failures...))
}

// thrown returns the exception in a result. One that the method does not list counts as a MetaException, so that it is never
// taken for an empty answer.
func (m method) thrown(op string, result thrift.Struct) error {
	for _, field := range result {
		e, isStruct := field.Value.(thrift.Struct)
		if field.ID <= 0 || !isStruct {
			continue
		}
		class := metaException
		if int(field.ID) <= len(m.exceptions) {
			class = m.exceptions[field.ID-1]
		}
		return declared(op, class, e.String(1))
	}
	return nil
}

// callOnce calls the method at one server.
func (c *Client) callOnce(ctx context.Context, timeout time.Duration, name string, args thrift.Struct) (thrift.Struct, error) {
	address := c.addresses[c.next%len(c.addresses)]
	bounded, cancel := context.WithTimeoutCause(ctx, timeout,
		fmt.Errorf("no answer from metastore %s for %s: %w", address, timeout, context.DeadlineExceeded))
	defer cancel()
	fresh := c.conn == nil
	if fresh {
		if err := c.connect(bounded, address); err != nil {
			return nil, c.explain(err)
		}
	}
	result, err := c.conn.Call(bounded, name, args)
	if fresh {
		err = c.explain(err)
	}
	return result, err
}

// explain says why a server may have closed a new connection at once, or does not answer.
func (c *Client) explain(err error) error {
	if errors.Is(err, thrift.ErrSilent) {
		return fmt.Errorf("%w (hive.metastore.sasl.enabled)", err)
	}
	if c.o.Secure != nil || !errors.Is(err, io.ErrUnexpectedEOF) {
		return err
	}
	return fmt.Errorf("%w; a metastore does that if it requires Kerberos and hive.metastore.sasl.enabled is not true here", err)
}

// connect opens a connection and sends the user name.
func (c *Client) connect(ctx context.Context, address string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, c.o.ConnectTimeout,
		fmt.Errorf("no connection to metastore %s within %s: %w", address, c.o.ConnectTimeout, context.DeadlineExceeded))
	defer cancel()
	secure := c.o.Secure
	if c.o.TLS != nil {
		secure = thrift.TLS(c.o.TLS, secure)
	}
	conn, err := thrift.Dial(ctx, address, secure)
	if err != nil {
		return err
	}
	if c.o.User != "" && c.o.Secure == nil {
		_, err = conn.Call(ctx, "set_ugi", thrift.Struct{{ID: 1, Value: c.o.User}, {ID: 2, Value: thrift.Strings()}})
		if err != nil && !isRefusal(err) { // a server without this method does not need the name
			return errors.Join(err, conn.Close())
		}
	}
	c.conn = conn
	return nil
}
