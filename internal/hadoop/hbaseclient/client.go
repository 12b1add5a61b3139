package hbaseclient

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/weft-hadoop/weft/internal/support/retry"
)

// Options say where an HBase is and how to log in.
type Options struct {
	// Quorum has host:port of each server of ZooKeeper. Parent is the node below which HBase keeps its own.
	Quorum []string
	Parent string
	// User is the name that the client claims. With a Login it is empty, unless RealUser acts as that user.
	User, RealUser string
	// Login is nil for an HBase without Kerberos.
	Login Login
	// Timeout limits one call. RetryFor limits how long failed calls are repeated.
	Timeout, RetryFor time.Duration
	// Dial connects to a region server or a master; nil uses TCP.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Log gets a warning for each call that is repeated; it may be nil.
	Log *slog.Logger
}

// Find returns the options for the HBase that a job's settings, hbaseConfig, describe.
type Find func(settings map[string]string) (Options, error)

// Client talks to one HBase. One goroutine at a time may use it.
type Client struct {
	o         Options
	reached   bool // ZooKeeper has answered once
	clusterID string
	meta      *Region             // nil: ask ZooKeeper
	regions   map[Table][]*Region // those that were looked up, ordered by their first key

	noAccessControl bool // the servers have no service that knows permissions
	window          int  // the most rows that Put sends at once

	mu    sync.Mutex // Put calls several servers at the same time
	conns map[endpoint]*conn
}

// endpoint is one service of one server.
type endpoint struct{ address, service string }

// New returns a client. It connects when a call needs it.
func New(o Options) *Client {
	if o.Dial == nil {
		o.Dial = new(net.Dialer).DialContext
	}
	return &Client{o: o, window: maxRows, regions: map[Table][]*Region{}, conns: map[endpoint]*conn{}}
}

// Close ends all connections. A later call makes new ones.
func (c *Client) Close() {
	for _, conn := range c.conns {
		conn.close()
	}
	clear(c.conns)
}

// call is one request and its answer.
type call struct {
	method            string
	request, response proto.Message
	cells             []byte  // sent behind the request
	buffer            *[]byte // takes the answer; nil for new memory
	priority          uint32
}

// send makes a call once and returns the cells behind the response.
func (c *Client) send(ctx context.Context, to endpoint, call call) ([]byte, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, c.o.Timeout, silenceError{c.o.Timeout})
	defer cancel()
	c.mu.Lock()
	conn := c.conns[to]
	delete(c.conns, to)
	c.mu.Unlock()
	var cells []byte
	var err error
	if conn == nil {
		conn, err = c.connect(ctx, to)
	}
	if err == nil {
		cells, err = conn.call(ctx, call)
	}
	if conn != nil && !conn.closed {
		c.mu.Lock()
		c.conns[to] = conn
		c.mu.Unlock()
	}
	if err != nil {
		return nil, fmt.Errorf("server %s: %w", to.address, err)
	}
	return cells, nil
}

// sendTo makes a call to the server of a region. After a failure the region is looked up again.
func (c *Client) sendTo(ctx context.Context, r *Region, call call) ([]byte, error) {
	if r.table == metaTable {
		call.priority = 200 // HConstants.SYSTEMTABLE_QOS: the call does not wait behind those for other tables
	}
	cells, err := c.send(ctx, r.endpoint(), call)
	if err != nil {
		c.forget(r)
	}
	return cells, err
}

// insist calls try until it succeeds, fails permanently, or Options.RetryFor has passed.
func (c *Client) insist(ctx context.Context, verb string, table Table, try func() error) error {
	op := verb + " " + table.String()
	failures := retry.Failures{Backoff: retry.Backoff{First: 50 * time.Millisecond, Most: 3 * time.Second, Log: c.o.Log, Step: op}}
	var giveUp time.Time
	for {
		err := try()
		if err == nil {
			failures.Reset()
			return nil
		}
		if ctx.Err() != nil {
			return classify(op, fmt.Errorf("%w: %w", ctx.Err(), err))
		}
		if isException(err, notServing) && table != metaTable && c.isDisabled(ctx, table) {
			err = errDisabled
		}
		if giveUp.IsZero() {
			giveUp = time.Now().Add(c.o.RetryFor)
		}
		// An address at which ZooKeeper has never answered is probably wrong.
		if err = classify(op, err); !retry.MayPass(err) || !c.reached || time.Now().After(giveUp) {
			return err
		}
		if err := failures.Wait(ctx, err); err != nil {
			return err
		}
	}
}

// askRegion calls ask with the region of a row key, as insist does.
func (c *Client) askRegion(ctx context.Context, verb string, table Table, key []byte, ask func(*Region) error) error {
	return c.insist(ctx, verb, table, func() error {
		r, err := c.locate(ctx, table, key)
		if err != nil {
			return err
		}
		return ask(r)
	})
}
