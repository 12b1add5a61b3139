package orc

import "math/bits"

const (
	maxSymbols  = 288
	maxCodeBits = 15
	tableBits   = 11
	tableSize   = 1 << tableBits
)

// huffmanEntry is a decoded code: its length in the lowest byte, and its symbol in the upper half.
// If the second byte is 1 or 2, the upper half has that many literals instead.
type huffmanEntry uint32

// noSymbol is the entry of bits that are not a code.
const noSymbol huffmanEntry = maxSymbols << 16

func (e huffmanEntry) bits() uint    { return uint(e & 63) }
func (e huffmanEntry) literals() int { return int(uint8(e >> 8)) }
func (e huffmanEntry) symbol() uint  { return uint(e >> 16) }

// huffmanCode is a canonical Huffman code.
type huffmanCode struct {
	// table decodes the next tableBits bits. It has noSymbol for longer codes.
	table [tableSize]huffmanEntry
	// symbols are in the order of their codes. For each length, count of them begin at index with the
	// code first.
	symbols             [maxSymbols]uint16
	count, index, first [maxCodeBits + 2]uint
}

// build makes the code from the length of each symbol's code. Like zlib, it accepts only complete
// codes, a single code of one bit, and no code at all.
func (h *huffmanCode) build(lengths []uint8) bool {
	clear(h.count[:])
	for _, n := range lengths {
		h.count[n]++
	}
	for n := 1; n <= maxCodeBits; n++ {
		h.index[n+1], h.first[n+1] = h.index[n]+h.count[n], (h.first[n]+h.count[n])<<1
	}
	if used := h.index[maxCodeBits+1]; h.first[maxCodeBits+1] != 2<<maxCodeBits && (used > 1 || used != h.count[1]) {
		return false
	}
	next := h.index
	for symbol, n := range lengths {
		if n > 0 {
			h.symbols[next[n]] = uint16(symbol)
			next[n]++
		}
	}
	h.table[0] = noSymbol
	for n := 1; n <= tableBits; n++ {
		copy(h.table[1<<(n-1):], h.table[:1<<(n-1)]) // shorter codes ignore the new bit
		for i := range h.count[n] {
			h.table[bits.Reverse16(uint16(h.first[n]+i))>>(16-n)] = huffmanEntry(h.symbols[h.index[n]+i])<<16 | huffmanEntry(n)
		}
	}
	return true
}

// pairLiterals marks the literals in the table, and joins two of them where both codes fit.
func (h *huffmanCode) pairLiterals() {
	for i := tableSize - 1; i >= 0; i-- { // downwards, so that second is still unchanged
		e := h.table[i]
		if e.symbol() >= endOfBlock {
			continue
		}
		if second := h.table[i>>e.bits()]; second.symbol() < endOfBlock && e.bits()+second.bits() <= tableBits {
			e += huffmanEntry(second.symbol()<<24 | 1<<8 | second.bits())
		}
		h.table[i] = e + 1<<8
	}
}

// decode returns the code that word begins with.
func (h *huffmanCode) decode(word uint64) (e huffmanEntry) {
	if e = h.table[word%tableSize]; e == noSymbol {
		e = h.decodeLong(word)
	}
	return e
}

func (h *huffmanCode) decodeLong(word uint64) huffmanEntry {
	for n := tableBits + 1; n <= maxCodeBits; n++ {
		if i := uint(bits.Reverse16(uint16(word))>>(16-n)) - h.first[n]; i < h.count[n] {
			return huffmanEntry(h.symbols[h.index[n]+i])<<16 | huffmanEntry(n)
		}
	}
	return noSymbol
}
