package spill

import (
	"encoding/binary"
	"hash/maphash"
	"math/bits"
	"os"
)

// Set tells whether it has a key. It stores a digest of 128 bits for each, in a hash table with linear probing. A large
// table is in a temporary file. A filter of bits answers for most absent keys, so it needs 24 MiB at most.
type Set struct {
	seeds  [2]maphash.Seed
	slots  uint64 // a power of two
	filter []uint64
	memory []byte
	file   *os.File // nil while memory has the table
	block  [slotBytes * slotsPerRead]byte
}

const (
	slotBytes    = 16
	slotsPerRead = 8
	// maxMemorySlots and maxFilterWords take 16 and 8 MiB.
	maxMemorySlots = 1 << 20
	maxFilterWords = 1 << 20
)

// NewSet returns an empty set to which up to most keys may be added.
func NewSet(most int64) (*Set, error) {
	s := &Set{seeds: [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}}
	s.slots = max(slotsPerRead, uint64(1)<<bits.Len64(uint64(most+most/2)))
	s.filter = make([]uint64, min(s.slots/4, maxFilterWords))
	if s.slots <= maxMemorySlots {
		s.memory = make([]byte, s.slots*slotBytes)
		return s, nil
	}
	var err error
	if s.file, err = CreateUnnamed(); err != nil {
		return nil, err
	}
	if err := s.file.Truncate(int64(s.slots * slotBytes)); err != nil {
		_ = s.file.Close() // it is empty
		return nil, err
	}
	return s, nil
}

// bitsOf returns the word of the filter for a hash, and the two bits that stand for it there.
func (s *Set) bitsOf(hash uint64) (word *uint64, mask uint64) {
	return &s.filter[hash&uint64(len(s.filter)-1)], 1<<(hash>>58) | 1<<(hash>>52&63)
}

// digestOf is never zero, which marks a free slot.
func (s *Set) digestOf(key []byte, hash uint64) [2]uint64 {
	return [2]uint64{hash, maphash.Bytes(s.seeds[1], key) | 1}
}

// Add adds a key.
func (s *Set) Add(key []byte) error {
	hash := maphash.Bytes(s.seeds[0], key)
	word, mask := s.bitsOf(hash)
	*word |= mask
	digest := s.digestOf(key, hash)
	slot, isKnown, err := s.find(digest)
	if isKnown || err != nil {
		return err
	}
	entry := binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(s.block[:0], digest[0]), digest[1])
	if s.file == nil {
		copy(s.memory[slot*slotBytes:], entry)
		return nil
	}
	_, err = s.file.WriteAt(entry, int64(slot*slotBytes))
	return err
}

// Has reports whether a key was added.
func (s *Set) Has(key []byte) (bool, error) {
	hash := maphash.Bytes(s.seeds[0], key)
	if word, mask := s.bitsOf(hash); *word&mask != mask {
		return false, nil
	}
	_, isKnown, err := s.find(s.digestOf(key, hash))
	return isKnown, err
}

// find returns the slot that has a digest, or the free one that would take it.
func (s *Set) find(digest [2]uint64) (slot uint64, isKnown bool, _ error) {
	for first := digest[1] >> 1 &^ (slotsPerRead - 1); ; first += slotsPerRead {
		first &= s.slots - 1
		block, err := s.read(first)
		if err != nil {
			return 0, false, err
		}
		for i := range uint64(slotsPerRead) {
			entry := block[i*slotBytes:]
			stored := [2]uint64{binary.LittleEndian.Uint64(entry), binary.LittleEndian.Uint64(entry[8:])}
			if stored == digest || stored[1] == 0 {
				return first + i, stored == digest, nil
			}
		}
	}
}

func (s *Set) read(first uint64) ([]byte, error) {
	if s.file == nil {
		return s.memory[first*slotBytes:], nil
	}
	_, err := s.file.ReadAt(s.block[:], int64(first*slotBytes))
	return s.block[:], err
}

// Close releases the temporary file.
func (s *Set) Close() error {
	if s.file == nil {
		return nil
	}
	return s.file.Close()
}
