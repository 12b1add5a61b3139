package lzo

import "encoding/binary"

const (
	minMatch = 4
	// The three instructions for a match reach so far back.
	nearDistance, middleDistance, maxDistance = 0x800, 0x4000, 0xbfff
	hashBits                                  = 14
)

// Compressor takes the first match that it finds. Its zero value is ready for use.
type Compressor struct {
	// seen has the last place of four bytes, by their hash.
	seen [1 << hashBits]int32
}

// Compress returns the block of src, which may be longer than src. It reuses dst.
func (c *Compressor) Compress(dst, src []byte) []byte {
	clear(c.seen[:])
	dst = dst[:0]
	done := 0
	for at := 1; at+minMatch <= len(src); {
		word := binary.LittleEndian.Uint32(src[at:])
		hash := word * 2654435761 >> (32 - hashBits)
		from := int(c.seen[hash])
		c.seen[hash] = int32(at)
		if at-from > maxDistance || binary.LittleEndian.Uint32(src[from:]) != word {
			at += 1 + (at-done)>>5 // the steps grow in data without matches
			continue
		}
		length := minMatch
		for at+length < len(src) && src[from+length] == src[at+length] {
			length++
		}
		dst = appendLiterals(dst, src[done:at])
		dst = appendMatch(dst, length, at-from)
		at += length
		done = at
	}
	dst = appendLiterals(dst, src[done:])
	return append(dst, 17, 0, 0)
}

func appendLiterals(dst, literals []byte) []byte {
	switch n := len(literals); {
	case n == 0:
	case n > 3:
		dst = appendLength(dst, 0, n-3, 15)
	case len(dst) == 0:
		dst = append(dst, byte(17+n))
	default:
		dst[len(dst)-2] |= byte(n)
	}
	return append(dst, literals...)
}

func appendMatch(dst []byte, length, distance int) []byte {
	stored := distance - 1
	switch {
	case length <= 8 && distance <= nearDistance:
		return append(dst, byte((length-1)<<5|stored&7<<2), byte(stored>>3))
	case distance <= middleDistance:
		dst = appendLength(dst, 32, length-2, 31)
	default:
		stored = distance - middleDistance
		dst = appendLength(dst, 16|byte(stored>>11)&8, length-2, 7)
	}
	return append(dst, byte(stored<<2), byte(stored>>6))
}

// appendLength appends an instruction that has room for a length of up to most. The rest follows it.
func appendLength(dst []byte, instruction byte, length, most int) []byte {
	if length <= most {
		return append(dst, instruction|byte(length))
	}
	dst = append(dst, instruction)
	for length -= most; length > 255; length -= 255 {
		dst = append(dst, 0)
	}
	return append(dst, byte(length))
}
