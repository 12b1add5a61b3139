package mysql

import (
	"context"
	"fmt"
	"net"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// maxPayload is the length of a packet that continues in the next one.
const maxPayload = 0xffffff

// packetReader reads what a server sends, packet by packet:
//
//	| length, 3 bytes little endian | sequence | payload |
//
// A payload of 0xffffff bytes continues in the next packet ("Protocol::Packet",
// MySQL Internals).
type packetReader struct {
	sqlconn.Buffer
	sequence byte
	// outOfSync: an error interrupted a large packet, so the start of the next one is unknown.
	outOfSync bool
}

func newPackets(conn net.Conn) *packetReader {
	return &packetReader{Buffer: sqlconn.NewBuffer(conn, 0)}
}

// next returns the payload of the next packet and its full size. The slice is valid until the next
// call. If size > limit, it holds only a prefix, and the rest is discarded. next may be called
// again after an error, unless p is torn.
func (p *packetReader) next(ctx context.Context, limit int) (payload []byte, size int, err error) {
	if err := p.Fill(ctx, 4); err != nil {
		return nil, 0, err
	}
	h := p.Unread()
	length := wire.Uint24(h)
	if length > limit || 4+length > sqlconn.BufferBytes || length == maxPayload {
		p.outOfSync = true
		if length, err = p.header(ctx); err != nil {
			return nil, 0, err
		}
		payload, size, err = p.assemble(ctx, length, limit)
		p.outOfSync = err != nil
		return payload, size, err
	}
	if err := p.Fill(ctx, 4+length); err != nil {
		return nil, 0, err
	}
	if _, err := p.header(ctx); err != nil {
		return nil, 0, err
	}
	return p.Take(length), length, nil
}

// header reads the four bytes before a payload.
func (p *packetReader) header(ctx context.Context) (length int, err error) {
	if err := p.Fill(ctx, 4); err != nil {
		return 0, err
	}
	h := p.Take(4)
	if h[3] != p.sequence {
		return 0, fmt.Errorf("read packet: sequence %d where %d was expected", h[3], p.sequence)
	}
	p.sequence++
	return wire.Uint24(h), nil
}

// assemble reads a payload that the buffer does not hold, whose first packet
// has the given length.
func (p *packetReader) assemble(ctx context.Context, length, limit int) (payload []byte, size int, err error) {
	p.BeginLarge()
	for {
		size += length
		if size > limit && len(p.Large) > sqlconn.PrefixBytes {
			p.Large = append([]byte(nil), p.Large[:sqlconn.PrefixBytes]...)
		}
		keep := length
		if size > limit {
			keep = min(length, sqlconn.PrefixBytes-len(p.Large))
		}
		if err := p.TakeLarge(ctx, length, keep); err != nil {
			return nil, 0, err
		}
		if length < maxPayload {
			return p.Large, size, nil
		}
		if length, err = p.header(ctx); err != nil {
			return nil, 0, err
		}
	}
}
