package sasl

import (
	"crypto/subtle"
	"encoding/binary"
	"fmt"

	"github.com/jcmturner/gokrb5/v8/crypto"
	"github.com/jcmturner/gokrb5/v8/crypto/etype"
	"github.com/jcmturner/gokrb5/v8/iana/keyusage"
	"github.com/jcmturner/gokrb5/v8/types"
)

// A wrap token (RFC 4121, 4.2.6.2):
//
//	05 04 | flags | ff | EC (2) | RRC (2) | sequence (8) | body
//
//	signed    body = message | checksum(message | header)            EC = length of the checksum
//	sealed    body = E(message | EC filler bytes | header)           EC = 0 in what we send
//
// RRC is 0 in the signed or sealed copy of the header. EC is also 0 in the signed copy. The body may be rotated right by RRC
// bytes. Each direction increments its own sequence.

const (
	gssHeaderBytes = 16
	// gssOverheadBytes is the most that a token adds to its message: header twice, confounder, checksum.
	gssOverheadBytes = 96
)

// Flags of a wrap token.
const (
	gssFromAcceptor = 1 << iota
	gssSealed
	gssAcceptorKey
)

type gssLayer struct {
	key   types.EncryptionKey
	etype etype.EType
	seal  bool
	limit int

	out      uint64 // our next sequence
	in       uint64 // the server's next sequence
	inKnown  bool   // false until its first token told where it begins
	acceptor bool   // this is the server's end: in tests
}

var _ Layer = (*gssLayer)(nil)

func newGSSLayer(key types.EncryptionKey, sequence uint64) (*gssLayer, error) {
	et, err := crypto.GetEtype(key.KeyType)
	return &gssLayer{key: key, etype: et, out: sequence}, err
}

// Limit returns the server's maximum size minus the overhead.
func (l *gssLayer) Limit() int { return l.limit }

// Wrap signs or seals the next piece.
func (l *gssLayer) Wrap(plain []byte) ([]byte, error) {
	if len(plain) > l.limit {
		return nil, fmt.Errorf("wrap: %d bytes, the peer takes %d", len(plain), l.limit)
	}
	return l.wrap(plain, l.seal)
}

// Unwrap opens the next packet and refuses one that was altered, repeated or left out.
func (l *gssLayer) Unwrap(packet []byte) ([]byte, error) { return l.unwrap(packet, l.seal) }

// usage returns the Kerberos key usage of a direction.
func usage(fromAcceptor bool) uint32 {
	if fromAcceptor {
		return keyusage.GSSAPI_ACCEPTOR_SEAL
	}
	return keyusage.GSSAPI_INITIATOR_SEAL
}

func (l *gssLayer) wrap(plain []byte, seal bool) ([]byte, error) {
	var header [gssHeaderBytes]byte
	copy(header[:], []byte{5, 4, 0, 0xff})
	if l.acceptor {
		header[2] |= gssFromAcceptor
	}
	if seal {
		header[2] |= gssSealed
	}
	binary.BigEndian.PutUint64(header[8:], l.out)
	l.out++
	message := append(append(make([]byte, 0, len(plain)+gssOverheadBytes), plain...), header[:]...)
	if seal {
		_, body, err := l.etype.EncryptMessage(l.key.KeyValue, message, usage(l.acceptor))
		if err != nil {
			return nil, fmt.Errorf("wrap: %w", err)
		}
		return append(header[:], body...), nil
	}
	sum, err := l.etype.GetChecksumHash(l.key.KeyValue, message, usage(l.acceptor))
	if err != nil {
		return nil, fmt.Errorf("wrap: %w", err)
	}
	binary.BigEndian.PutUint16(header[4:], uint16(len(sum)))
	return append(append(header[:], plain...), sum...), nil
}

func (l *gssLayer) unwrap(packet []byte, sealed bool) ([]byte, error) {
	if len(packet) < gssHeaderBytes || packet[0] != 5 || packet[1] != 4 || packet[3] != 0xff {
		return nil, fmt.Errorf("unwrap: %w: not a wrap token of %d bytes", ErrProof, len(packet))
	}
	header, flags := packet[:gssHeaderBytes], packet[2]
	want := byte(0)
	if !l.acceptor {
		want |= gssFromAcceptor
	}
	if sealed {
		want |= gssSealed
	}
	if flags != want {
		return nil, fmt.Errorf("unwrap: %w: flags %#x, want %#x", ErrProof, flags, want)
	}
	sequence := binary.BigEndian.Uint64(header[8:])
	if l.inKnown && sequence != l.in {
		return nil, fmt.Errorf("unwrap: %w: sequence %d, want %d", ErrProof, sequence, l.in)
	}
	extra, rotated := int(binary.BigEndian.Uint16(header[4:])), int(binary.BigEndian.Uint16(header[6:]))
	open := l.verify
	if sealed {
		open = l.unseal
	}
	plain, err := open(header, rotateLeft(packet[gssHeaderBytes:], rotated), extra)
	if err != nil {
		return nil, fmt.Errorf("unwrap: %w: packet %d", err, sequence)
	}
	l.in, l.inKnown = sequence+1, true
	return plain, nil
}

// rotateLeft returns a copy of b, rotated left by n bytes.
func rotateLeft(b []byte, n int) []byte {
	if len(b) == 0 {
		return nil
	}
	n %= len(b)
	return append(append(make([]byte, 0, len(b)), b[n:]...), b[:n]...)
}

// unseal decrypts a body; extra filler bytes stand before the copy of the header.
func (l *gssLayer) unseal(header, body []byte, extra int) ([]byte, error) {
	if len(body) < l.etype.GetConfounderByteSize()+l.etype.GetHMACBitLength()/8+gssHeaderBytes {
		return nil, ErrProof
	}
	message, err := l.etype.DecryptMessage(l.key.KeyValue, body, usage(!l.acceptor))
	if err != nil || len(message) < gssHeaderBytes+extra {
		return nil, ErrProof
	}
	end := len(message) - gssHeaderBytes
	copied := append([]byte{}, header...)
	copied[6], copied[7] = 0, 0
	if subtle.ConstantTimeCompare(copied, message[end:]) != 1 {
		return nil, ErrProof
	}
	return message[:end-extra], nil
}

// verify checks the checksum of extra bytes at the end of a body.
func (l *gssLayer) verify(header, body []byte, extra int) ([]byte, error) {
	if extra == 0 || extra > len(body) {
		return nil, ErrProof
	}
	plain, sum := body[:len(body)-extra], body[len(body)-extra:]
	signed := append(append(make([]byte, 0, len(body)+gssHeaderBytes), plain...), header...)
	clear(signed[len(plain)+4 : len(plain)+8])
	expected, err := l.etype.GetChecksumHash(l.key.KeyValue, signed, usage(!l.acceptor))
	if err != nil || subtle.ConstantTimeCompare(sum, expected) != 1 {
		return nil, ErrProof
	}
	return plain, nil
}
