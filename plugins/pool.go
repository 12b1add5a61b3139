package plugins

import (
	"errors"
	"io"
	"slices"
	"sync"
)

// Pool keeps idle connections for the next reader or writer of the process. A run with many tables makes several of
// those for each table. A Pool is safe for concurrent use. A nil Pool keeps nothing.
type Pool struct {
	mu     sync.Mutex
	idle   []poolEntry // the newest last
	shared map[string]any
	closed bool
}

type poolEntry struct {
	key        string
	connection io.Closer
}

// maxIdle is the number of connections that a Pool keeps.
const maxIdle = 32

// Take returns the connection that was put last with this key, or nil. The server may have closed it meanwhile.
func (p *Pool) Take(key string) io.Closer {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, found := range slices.Backward(p.idle) {
		if found.key == key {
			p.idle = append(p.idle[:i], p.idle[i+1:]...)
			return found.connection
		}
	}
	return nil
}

// Put keeps a connection that has no transaction, lock or unread result. The key must name all that makes it differ
// from others: plugin, server, login and settings of the session. A full Pool closes its oldest connection.
func (p *Pool) Put(key string, connection io.Closer) error {
	if p == nil {
		return connection.Close()
	}
	p.mu.Lock()
	p.idle = append(p.idle, poolEntry{key, connection})
	var oldest io.Closer
	if p.closed || len(p.idle) > maxIdle {
		oldest, p.idle = p.idle[0].connection, p.idle[1:]
	}
	p.mu.Unlock()
	if oldest == nil {
		return nil
	}
	return oldest.Close()
}

// Shared returns the value that all users of the Pool have for a key. The first of them calls create, which must not
// block. The value must be safe for concurrent use, and need no closing. A nil Pool returns a new value each time.
func (p *Pool) Shared(key string, create func() any) any {
	if p == nil {
		return create()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shared == nil {
		p.shared = map[string]any{}
	}
	if p.shared[key] == nil {
		p.shared[key] = create()
	}
	return p.shared[key]
}

// Close closes the idle connections, and those that are put later.
func (p *Pool) Close() error {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	idle := p.idle
	p.idle, p.closed = nil, true
	p.mu.Unlock()
	var errs []error
	for _, c := range idle {
		errs = append(errs, c.connection.Close())
	}
	return errors.Join(errs...)
}
