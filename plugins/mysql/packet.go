package mysql

import (
	"context"
	"encoding/binary"
	"fmt"
	"net"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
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
	length := uint24(h)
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
	return uint24(h), nil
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

// packetParser consumes the fields of a packet. A missing field sets bad, and all later fields are zero,
// so callers check once.
type packetParser struct {
	p         []byte
	malformed bool
}

func (s *packetParser) bytes(n int) []byte {
	if n < 0 || n > len(s.p) {
		s.malformed, s.p = true, nil
		return nil
	}
	field := s.p[:n]
	s.p = s.p[n:]
	return field
}

func (s *packetParser) uint8() int {
	if b := s.bytes(1); b != nil {
		return int(b[0])
	}
	return 0
}

func (s *packetParser) uint16() int {
	if b := s.bytes(2); b != nil {
		return int(binary.LittleEndian.Uint16(b))
	}
	return 0
}

func (s *packetParser) uint32() uint32 {
	if b := s.bytes(4); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

// length takes a length-encoded integer ("Protocol::LengthEncodedInteger").
func (s *packetParser) length() int {
	n, next := lengthEncodedInt(s.p, 0)
	if next < 0 {
		s.malformed, s.p = true, nil
		return 0
	}
	s.p = s.p[next:]
	return n
}

// text takes a length-encoded string.
func (s *packetParser) text() string { return string(s.bytes(s.length())) }

// lengthEncodedInt reads the length-encoded integer at p[i] and returns it with the
// index after it, or a negative index if there is none or it is beyond what
// a packet can hold:
//
//	0..250          the value
//	252, 253, 254   two, three, eight bytes follow, little endian
func lengthEncodedInt(p []byte, i int) (n, next int) {
	if i >= len(p) {
		return 0, -1
	}
	first := p[i]
	if first <= 250 {
		return int(first), i + 1
	}
	rest := p[i+1:]
	switch {
	case first == 252 && len(rest) >= 2:
		return int(binary.LittleEndian.Uint16(rest)), i + 3
	case first == 253 && len(rest) >= 3:
		return uint24(rest), i + 4
	case first == 254 && len(rest) >= 8:
		if v := binary.LittleEndian.Uint64(rest); v < 1<<40 {
			return int(v), i + 9
		}
	}
	return 0, -1
}

// uint24 reads three bytes, little endian.
func uint24(p []byte) int { return int(p[0]) | int(p[1])<<8 | int(p[2])<<16 }
