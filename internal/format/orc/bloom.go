package orc

import (
	"encoding/binary"
	"math"
	"math/bits"
)

// bloomWriter makes the Bloom filters of a column, one for each row group. Readers skip a row group
// whose filter does not have the value that they look for. ints, floats and text may be called on nil.
type bloomWriter struct {
	bits    []uint64
	hashes  int
	message []byte // BloomFilterIndex
}

// newBloomWriter creates filters for row groups of the given size. rate is the false positive rate.
func newBloomWriter(rows int, rate float64) *bloomWriter {
	size := int(-float64(rows) * math.Log(rate) / (math.Ln2 * math.Ln2))
	size += 64 - size%64
	return &bloomWriter{
		bits:   make([]uint64, size/64),
		hashes: max(1, int(math.Round(float64(size)/float64(rows)*math.Ln2))),
	}
}

func (w *bloomWriter) ints(v []int64) {
	if w == nil {
		return
	}
	for _, x := range v {
		w.int(x)
	}
}

// int adds a number by Thomas Wang's hash.
func (w *bloomWriter) int(x int64) {
	x = ^x + x<<21
	x ^= x >> 24
	x = x + x<<3 + x<<8
	x ^= x >> 14
	x = x + x<<2 + x<<4
	x ^= x >> 28
	x += x << 31
	w.add(uint64(x))
}

func (w *bloomWriter) floats(v []float64) {
	if w == nil {
		return
	}
	for _, x := range v {
		if x == 0 { // a search for 0 must find -0, and the reverse
			w.int(0)
			w.int(math.MinInt64)
			continue
		}
		if x != x {
			w.int(0x7ff8000000000000) // the NaN of Java
			continue
		}
		w.int(int64(math.Float64bits(x)))
	}
}

func (w *bloomWriter) text(p []byte) {
	if w != nil {
		w.add(murmur3(p))
	}
}

func (w *bloomWriter) add(hash uint64) {
	first, second := int32(hash), int32(hash>>32)
	size := int32(len(w.bits) * 64)
	for i := int32(1); i <= int32(w.hashes); i++ {
		h := first + i*second
		if h < 0 {
			h = ^h
		}
		at := h % size
		w.bits[at>>6] |= 1 << (at & 63)
	}
}

// end ends a row group.
func (w *bloomWriter) end() {
	filter := appendVarint(nil, 1, uint64(w.hashes))
	set := make([]byte, 0, len(w.bits)*8)
	for _, word := range w.bits {
		set = binary.LittleEndian.AppendUint64(set, word)
	}
	w.message = appendBytes(w.message, 1, appendBytes(filter, 3, set))
	clear(w.bits)
}

func (w *bloomWriter) memory() int64 { return int64(cap(w.message) + len(w.bits)*8) }
func (w *bloomWriter) reset()        { w.message = w.message[:0] }

// murmur3 is Hive's 64-bit variant of MurmurHash3.
func murmur3(p []byte) uint64 {
	const (
		c1   = 0x87c37b91114253d5
		c2   = 0x4cf5ad432745937f
		seed = 104729
	)
	h := uint64(seed)
	n := len(p)
	for ; len(p) >= 8; p = p[8:] {
		k := binary.LittleEndian.Uint64(p)
		k = bits.RotateLeft64(k*c1, 31) * c2
		h = bits.RotateLeft64(h^k, 27)*5 + 0x52dce729
	}
	if len(p) > 0 {
		var k uint64
		for i, b := range p {
			k |= uint64(b) << (8 * i)
		}
		h ^= bits.RotateLeft64(k*c1, 31) * c2
	}
	h ^= uint64(n)
	h ^= h >> 33
	h *= 0xff51afd7ed558ccd
	h ^= h >> 33
	h *= 0xc4ceb9fe1a85ec53
	return h ^ h>>33
}
