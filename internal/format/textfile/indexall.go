package textfile

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// chunkBytes is the number of bytes that indexAll compares at once.
const chunkBytes = 64

// indexAll returns the indexes of b in data, at most limit of them, in the memory of dst. That is
// faster than a search for each short field.
func indexAll(dst []int32, data []byte, b byte, limit int) []int32 {
	dst = slices.Grow(dst[:0], limit+chunkBytes)[:limit+chunkBytes]
	n, at := indexChunks(dst, data, b)
	for ; n < limit && at < len(data); at++ {
		if data[at] == b {
			dst[n] = int32(at)
			n++
		}
	}
	return dst[:min(n, limit)]
}

// indexChunksGeneric writes the indexes of b to dst, as long as data has a whole chunk and dst has
// room for one. It returns their number and the end of the last chunk.
func indexChunksGeneric(dst []int32, data []byte, b byte) (n, at int) {
	const low7 = 0x7f7f7f7f_7f7f7f7f
	pattern := uint64(b) * 0x01010101_01010101
	equal := func(word []byte) uint64 { // one bit for each of eight bytes
		x := binary.LittleEndian.Uint64(word) ^ pattern
		return ^((x&low7 + low7) | x | low7) * 0x00020408_10204081 >> 56
	}
	for ; at+chunkBytes <= len(data) && n+chunkBytes <= len(dst); at += chunkBytes {
		p := (*[chunkBytes]byte)(data[at:])
		found := equal(p[0:]) | equal(p[8:])<<8 | equal(p[16:])<<16 | equal(p[24:])<<24 |
			equal(p[32:])<<32 | equal(p[40:])<<40 | equal(p[48:])<<48 | equal(p[56:])<<56
		for ; found != 0; found &= found - 1 {
			dst[n] = int32(at + bits.TrailingZeros64(found))
			n++
		}
	}
	return n, at
}
