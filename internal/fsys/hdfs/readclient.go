package hdfs

import (
	"context"
	"fmt"
	"net"
	"sync"

	lib "github.com/colinmarc/hdfs/v2"
)

// maxIdleClients is the size of the pool. A process reads few files at a time.
const maxIdleClients = 4

// readClient reads one file at a time. It has a client of the library, a bridge to the NameNode and
// connections to DataNodes.
type readClient struct {
	client    *lib.Client
	bridge    *bridge
	connGroup *connGroup
}

func (f *FS) newReadClient() (*readClient, error) {
	l := &readClient{bridge: newBridge(f.rpc), connGroup: newConnGroup(f.opts.Dial, f.opts.IOTimeout)}
	client, err := lib.NewClient(lib.ClientOptions{
		Addresses: []string{"namenode"}, User: f.opts.User, UseDatanodeHostname: f.byName(),
		NamenodeDialFunc: func(context.Context, string, string) (net.Conn, error) { return l.bridge, nil },
		DatanodeDialFunc: func(ctx context.Context, _, address string) (net.Conn, error) { return f.dialFor(ctx, l, address) },
	})
	if err != nil {
		return nil, err
	}
	l.client = client
	return l, nil
}

// dialFor connects to a DataNode. The handshake accepts any block token of the file. The read
// request carries the token of its block.
func (f *FS) dialFor(ctx context.Context, l *readClient, address string) (net.Conn, error) {
	conn, err := l.connGroup.connectFor(ctx, address, f.opts.IOTimeout)
	if err != nil {
		return nil, err
	}
	secured, err := f.secure(ctx, conn, l.bridge.blockToken())
	if err != nil {
		conn.Close()
		return nil, fmt.Errorf("datanode %s: %w", address, err)
	}
	return secured, nil
}

// drop closes the client. Running calls fail.
func (l *readClient) drop() {
	l.connGroup.closeAll()
	l.bridge.Close()
	l.client.Close()
}

// clientPool holds idle read clients.
type clientPool struct {
	mu     sync.Mutex
	idle   []*readClient
	closed bool
}

// take returns an idle client, or nil if there is none; ok is false after close.
func (p *clientPool) take() (l *readClient, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil, false
	}
	if len(p.idle) > 0 {
		l = p.idle[len(p.idle)-1]
		p.idle = p.idle[:len(p.idle)-1]
	}
	return l, true
}

// put returns the client of a closed file to the pool.
func (p *clientPool) put(l *readClient) {
	l.bridge.located.Store(nil)
	p.mu.Lock()
	keep := !p.closed && len(p.idle) < maxIdleClients
	if keep {
		p.idle = append(p.idle, l)
	}
	p.mu.Unlock()
	if !keep {
		l.drop()
	}
}

// close closes the idle clients. put closes the others when they are returned.
func (p *clientPool) close() {
	p.mu.Lock()
	idle := p.idle
	p.idle, p.closed = nil, true
	p.mu.Unlock()
	for _, l := range idle {
		l.drop()
	}
}
