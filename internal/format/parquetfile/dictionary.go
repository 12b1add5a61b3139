package parquetfile

import (
	"encoding/binary"
	"hash/maphash"
	"math/bits"
	"math/rand/v2"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/rowblock"
)

// dictionary has the different values of a column chunk, in PLAIN encoding. A chunk has one as
// long as it makes the pages smaller; pages after that are PLAIN.
type dictionary struct {
	// allowed says that the column may have a dictionary.
	allowed bool
	// ended says that the chunk gets no more pages with it.
	ended    bool
	maxBytes int

	values []byte
	starts []uint32
	// size is the number of bytes of each value; 0 if the values have no fixed size.
	size int
	// table is a hash table of places in starts, counted from 1; 0 is free.
	table   []uint32
	indexes []int32
}

// A column gets no dictionary if its first sampleValues values have fewer than minRepeats repeated
// ones. It then has more than about 200,000 different values.
const (
	sampleValues = 4096
	minRepeats   = 40
)

var (
	seed      = maphash.MakeSeed()
	shortSeed = [2]uint64{rand.Uint64(), rand.Uint64()}
)

// Most values of a dictionary are short. Two words hold all their bytes, which is faster than calls to hash and compare them.
const minShort, maxShort = 4, 16

func isShort(value []byte) bool { return len(value) >= minShort && len(value) <= maxShort }

// wordsOf returns both ends of a short value. They may overlap.
func wordsOf(value []byte) (first, last uint64) {
	if len(value) >= 8 {
		return binary.LittleEndian.Uint64(value), binary.LittleEndian.Uint64(value[len(value)-8:])
	}
	return uint64(binary.LittleEndian.Uint32(value)), uint64(binary.LittleEndian.Uint32(value[len(value)-4:]))
}

// hashOf also returns the words of a short value.
func hashOf(value []byte) (first, last, hash uint64) {
	if !isShort(value) {
		return 0, 0, maphash.Bytes(seed, value)
	}
	first, last = wordsOf(value)
	high, low := bits.Mul64(first^shortSeed[0], last^shortSeed[1])
	return first, last, (high ^ low) * 0x9e3779b97f4a7c15 >> 32
}

func (d *dictionary) len() int { return len(d.starts) }

// encode returns the place of each value in the dictionary. It returns false if the page has to be
// PLAIN. A size of 0 means that values have their length before them.
func (d *dictionary) encode(values []byte, size, count int) (indexes []int32, ok bool) {
	if count == 0 && d.len() == 0 { // a page of NULLs must not refer to a dictionary that may stay empty
		d.ended = true
	}
	if !d.allowed || d.ended {
		return nil, false
	}
	known, knownBytes := len(d.starts), len(d.values)
	d.size, d.indexes = size, slices.Grow(d.indexes[:0], count)
	for at := 0; at < len(values); {
		n := size
		if size == 0 {
			n = 4 + int(binary.LittleEndian.Uint32(values[at:]))
		}
		d.indexes = append(d.indexes, d.find(values[at:at+n]))
		at += n
		if len(d.values) > d.maxBytes || known == 0 && len(d.indexes) == sampleValues && d.len() > sampleValues-minRepeats {
			d.end(known, knownBytes)
			return nil, false
		}
	}
	if known == 0 && len(d.values)+count*bits.Len(uint(d.len()))/8 >= len(values) { // the first page is no smaller
		d.end(0, 0)
		return nil, false
	}
	return d.indexes, true
}

// end removes the values of the current page. The chunk gets no more pages with the dictionary.
func (d *dictionary) end(known, knownBytes int) {
	d.starts, d.values = slices.Clone(d.starts[:known]), slices.Clone(d.values[:knownBytes])
	d.table, d.indexes, d.ended = nil, nil, true
}

// find returns the place of a value, which is added if it is new.
func (d *dictionary) find(value []byte) int32 {
	if len(d.starts)*2 >= len(d.table) {
		d.grow()
	}
	mask := uint64(len(d.table) - 1)
	first, last, hash := hashOf(value)
	for slot := hash & mask; ; slot = (slot + 1) & mask {
		place := d.table[slot]
		if place == 0 {
			d.starts = append(rowblock.Grow(d.starts, 1), uint32(len(d.values)))
			d.values = append(rowblock.Grow(d.values, len(value)), value...)
			d.table[slot] = uint32(len(d.starts))
			return int32(len(d.starts) - 1)
		}
		if known := d.value(int(place - 1)); len(known) == len(value) && isShort(known) {
			if a, b := wordsOf(known); a == first && b == last {
				return int32(place - 1)
			}
		} else if string(known) == string(value) {
			return int32(place - 1)
		}
	}
}

func (d *dictionary) value(i int) []byte {
	if d.size > 0 {
		return d.values[i*d.size:][:d.size]
	}
	if i+1 < len(d.starts) {
		return d.values[d.starts[i]:d.starts[i+1]]
	}
	return d.values[d.starts[i]:]
}

func (d *dictionary) grow() {
	size := max(256, 2*len(d.table))
	d.table = make([]uint32, size)
	mask := uint64(size - 1)
	for i := range d.starts {
		_, _, hash := hashOf(d.value(i))
		slot := hash & mask
		for d.table[slot] != 0 {
			slot = (slot + 1) & mask
		}
		d.table[slot] = uint32(i + 1)
	}
}

// reset begins a new chunk.
func (d *dictionary) reset() {
	d.values, d.starts, d.ended = d.values[:0], d.starts[:0], false
	if len(d.table) > 4096 {
		d.table = nil
	}
	clear(d.table)
}
