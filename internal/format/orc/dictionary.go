package orc

import (
	"bytes"
	"hash/maphash"
	"slices"
)

// dictionary collects the different texts of a column in a stripe.
type dictionary struct {
	seed maphash.Seed
	data []byte   // the texts one after the other
	ends []int    // where text i ends
	hash []uint32 // of text i
	// slots is a hash table with linear probing. An entry is the number of a text plus 1.
	slots []int32
	// seen has the last row group that had text i. Its statistics already include the text.
	seen []int32
}

func newDictionary() *dictionary {
	return &dictionary{seed: maphash.MakeSeed(), slots: make([]int32, 64)}
}

func (d *dictionary) text(i int32) []byte {
	start := 0
	if i > 0 {
		start = d.ends[i-1]
	}
	return d.data[start:d.ends[i]]
}

// add returns the number of a text.
func (d *dictionary) add(p []byte) int32 {
	h := uint32(maphash.Bytes(d.seed, p))
	mask := uint32(len(d.slots) - 1)
	at := h & mask
	for ; d.slots[at] != 0; at = (at + 1) & mask {
		if i := d.slots[at] - 1; d.hash[i] == h && bytes.Equal(d.text(i), p) {
			return i
		}
	}
	i := int32(len(d.ends))
	d.slots[at] = i + 1
	d.data = append(d.data, p...)
	d.ends, d.hash, d.seen = append(d.ends, len(d.data)), append(d.hash, h), append(d.seen, -1)
	if len(d.ends)*2 > len(d.slots) {
		d.grow()
	}
	return i
}

func (d *dictionary) grow() {
	d.slots = make([]int32, 2*len(d.slots))
	mask := uint32(len(d.slots) - 1)
	for i, h := range d.hash {
		at := h & mask
		for d.slots[at] != 0 {
			at = (at + 1) & mask
		}
		d.slots[at] = int32(i) + 1
	}
}

// memory is about what the dictionary has allocated.
func (d *dictionary) memory() int64 {
	return int64(cap(d.data)) + int64(cap(d.ends))*16 + int64(len(d.slots))*4
}

// sorted returns the numbers of the texts in the order of the texts.
func (d *dictionary) sorted() []int32 {
	type entry struct {
		head uint64
		i    int32
	}
	entries := make([]entry, len(d.ends))
	for i := range entries {
		entries[i] = entry{headOf(d.text(int32(i))), int32(i)}
	}
	slices.SortFunc(entries, func(a, b entry) int {
		switch {
		case a.head < b.head:
			return -1
		case a.head > b.head:
			return 1
		}
		return bytes.Compare(d.text(a.i), d.text(b.i))
	})
	order := make([]int32, len(entries))
	for at, e := range entries {
		order[at] = e.i
	}
	return order
}
