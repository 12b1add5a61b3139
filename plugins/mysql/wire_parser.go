package mysql

import "encoding/binary"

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

// appendLength appends a number as lengths are written ("Length-Encoded Integer").
func appendLength(dst []byte, n int) []byte {
	switch {
	case n <= 250:
		return append(dst, byte(n))
	case n < 1<<16:
		return binary.LittleEndian.AppendUint16(append(dst, 252), uint16(n))
	case n < 1<<24:
		return append(dst, 253, byte(n), byte(n>>8), byte(n>>16))
	}
	return binary.LittleEndian.AppendUint64(append(dst, 254), uint64(n))
}
