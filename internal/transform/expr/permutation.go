package expr

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha3"
	"encoding/binary"
	"hash"
	"math/big"
)

// digit is a number below its radix.
type digit struct{ value, radix int }

// permutation maps lists of digits one to one, under a secret key. It is a Feistel network: each round adds a keyed hash
// of one half of the digits to the other half, so each round could be undone.
type permutation struct {
	mac    hash.Hash
	stream *sha3.SHAKE
	buffer []byte
}

const feistelRounds = 10

func newPermutation(key []byte) *permutation {
	return &permutation{mac: hmac.New(sha256.New, key), stream: sha3.NewSHAKE128()}
}

// shuffle changes the values of the digits. Each shape has a mapping of its own.
func (p *permutation) shuffle(shape []byte, digits []digit) {
	p.mac.Reset()
	p.mac.Write(shape)
	seed := p.mac.Sum(nil)
	changed, hashed := digits[:len(digits)/2], digits[len(digits)/2:]
	for round := range byte(feistelRounds) {
		p.buffer = append(append(p.buffer[:0], seed...), round)
		p.buffer = binary.BigEndian.AppendUint32(p.buffer, uint32(len(digits)))
		for _, d := range hashed {
			p.buffer = binary.BigEndian.AppendUint16(p.buffer, uint16(d.value))
		}
		p.stream.Reset()
		_, _ = p.stream.Write(p.buffer) // a hash has no errors
		for i, d := range changed {
			_, _ = p.stream.Read(p.buffer[:4]) // its output has no end
			changed[i].value = (d.value + int(binary.BigEndian.Uint32(p.buffer)%uint32(d.radix))) % d.radix
		}
		changed, hashed = hashed, changed
	}
}

// shuffleBelow maps the numbers from 0 to below size one to one. It shuffles the bits until the number is in that range
// again. It changes x, and returns it.
func (p *permutation) shuffleBelow(shape []byte, x, size *big.Int) *big.Int {
	bits := make([]digit, size.BitLen())
	for i := range bits {
		bits[i] = digit{int(x.Bit(i)), 2}
	}
	for {
		p.shuffle(shape, bits)
		for i, bit := range bits {
			x.SetBit(x, i, uint(bit.value))
		}
		if x.Cmp(size) < 0 {
			return x
		}
	}
}
