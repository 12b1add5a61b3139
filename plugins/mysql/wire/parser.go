package wire

import "encoding/binary"

// Parser consumes the fields of a packet. A missing field sets Malformed, and all later fields are zero,
// so callers check once.
type Parser struct {
	Rest      []byte
	Malformed bool
}

// Bytes takes n bytes.
func (s *Parser) Bytes(n int) []byte {
	if n < 0 || n > len(s.Rest) {
		s.Malformed, s.Rest = true, nil
		return nil
	}
	field := s.Rest[:n]
	s.Rest = s.Rest[n:]
	return field
}

// Uint8 takes one byte.
func (s *Parser) Uint8() int {
	if b := s.Bytes(1); b != nil {
		return int(b[0])
	}
	return 0
}

// Uint16 takes two bytes, little endian.
func (s *Parser) Uint16() int {
	if b := s.Bytes(2); b != nil {
		return int(binary.LittleEndian.Uint16(b))
	}
	return 0
}

// Uint32 takes four bytes, little endian.
func (s *Parser) Uint32() uint32 {
	if b := s.Bytes(4); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

// Length takes a length-encoded integer ("Protocol::LengthEncodedInteger").
func (s *Parser) Length() int {
	n, next := LengthEncodedInt(s.Rest, 0)
	if next < 0 {
		s.Malformed, s.Rest = true, nil
		return 0
	}
	s.Rest = s.Rest[next:]
	return n
}

// text takes a length-encoded string.
func (s *Parser) text() string { return string(s.Bytes(s.Length())) }

// LengthEncodedInt reads the length-encoded integer at p[i] and returns it with the
// index after it, or a negative index if there is none or it is beyond what
// a packet can hold:
//
//	0..250          the value
//	252, 253, 254   two, three, eight bytes follow, little endian
func LengthEncodedInt(p []byte, i int) (n, next int) {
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
		return Uint24(rest), i + 4
	case first == 254 && len(rest) >= 8:
		if v := binary.LittleEndian.Uint64(rest); v < 1<<40 {
			return int(v), i + 9
		}
	}
	return 0, -1
}

// Uint24 reads three bytes, little endian.
func Uint24(p []byte) int { return int(p[0]) | int(p[1])<<8 | int(p[2])<<16 }

// AppendLength appends a number as lengths are written ("Length-Encoded Integer").
func AppendLength(dst []byte, n int) []byte {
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
