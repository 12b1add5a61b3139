package yarnrpc

import "github.com/weft-hadoop/weft/yarnrpc/hrpc"

// Line is the base of the typed clients. It also retries after a lost answer, so all its calls must be safe to repeat. A
// Line with only a Caller, for tests and wrappers, has no connection of its own.
type Line struct {
	Caller
	client *Client // nil without a connection of its own
}

// NewLine returns a Line for protocol p and the servers at o.Addresses. It does not connect yet.
func NewLine(p hrpc.Protocol, o Options) (Line, error) {
	o.Protocol = p
	c, err := NewClient(o)
	if err != nil {
		return Line{}, err
	}
	return Line{Caller: c.Idempotent(), client: c}, nil
}

// Close ends the line's own connection.
func (l Line) Close() error {
	if l.client == nil {
		return nil
	}
	return l.client.Close()
}

// Address returns the server that the next call goes to; empty without a connection of its own.
func (l Line) Address() string {
	if l.client == nil {
		return ""
	}
	return l.client.Address()
}
