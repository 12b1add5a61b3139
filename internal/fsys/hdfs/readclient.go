package hdfs

import (
	"context"
	"fmt"
	"io"
	"net"
	"sync"

	lib "github.com/colinmarc/hdfs/v2"

	"github.com/weft-hadoop/weft/yarnrpc/dn"
	"github.com/weft-hadoop/weft/yarnrpc/nn"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// maxIdleClients is the size of the pool. A process reads few files at a time.
const maxIdleClients = 4

// readClient reads one file at a time. It has a client of the library, a bridge to the NameNode and
// connections to DataNodes.
type readClient struct {
	client    *lib.Client
	bridge    *bridge
	connGroup *connGroup
	fs        *FS
}

func (f *FS) newReadClient() (*readClient, error) {
	l := &readClient{bridge: newBridge(f.rpc), connGroup: newConnGroup(f.opts.Dial, f.opts.IOTimeout), fs: f}
	client, err := lib.NewClient(lib.ClientOptions{
		Addresses: []string{"namenode"}, User: f.opts.User, UseDatanodeHostname: f.byName(),
		NamenodeDialFunc: func(context.Context, string, string) (net.Conn, error) { return l.bridge, nil },
		DatanodeDialFunc: func(ctx context.Context, _, address string) (net.Conn, error) {
			return l.dial(ctx, address, l.bridge.blockToken())
		},
	})
	if err != nil {
		return nil, err
	}
	l.client = client
	return l, nil
}

// dial connects to a DataNode. The handshake accepts any block token of the file. The read
// request carries the token of its block.
func (l *readClient) dial(ctx context.Context, address string, t token.Token) (net.Conn, error) {
	conn, err := l.connGroup.connectFor(ctx, address, l.fs.opts.IOTimeout)
	if err != nil {
		return nil, err
	}
	secured, err := l.fs.secure(ctx, conn, t)
	if err != nil {
		conn.Close()
		return nil, fmt.Errorf("datanode %s: %w", address, err)
	}
	return secured, nil
}

// readBlock implements blockOpener.
func (l *readClient) readBlock(b nn.InternalBlock, offset, size int64) (io.ReadCloser, error) {
	conn, err := l.dial(l.bridge.ctx, b.Node.Address(l.fs.byName()), b.Token)
	if err != nil {
		return nil, err
	}
	r, err := dn.ReadBlock(conn, dn.ReadRequest{Block: b.Block, Token: b.Token, Client: l.fs.holder, Offset: offset, Bytes: size})
	if err != nil {
		conn.Close()
		return nil, err
	}
	return r, nil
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
