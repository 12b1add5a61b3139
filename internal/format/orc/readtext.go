package orc

import (
	"errors"
	"fmt"
	"math"
)

// textReader reads texts and binaries that are stored directly.
type textReader struct {
	lengths *intReader
	bytes   *streamReader
	trim    bool // spaces at the end mean nothing
}

func (r *textReader) read(v *Vector, n, count int, mask []uint64) error {
	lengths, err := r.lengths.next(count)
	if err != nil {
		return err
	}
	if len(v.Offsets) == 0 {
		v.Offsets = append(v.Offsets, 0)
	}
	total := int64(len(v.Data))
	for _, n := range lengths {
		if n < 0 || n > math.MaxInt32 || total+n > math.MaxInt32 {
			return r.lengths.damaged(fmt.Errorf("a text has %d bytes", uint64(n)))
		}
		total += n
	}
	end := len(v.Data)
	if v.Data, err = r.bytes.appendTo(v.Data, int(total)-end); err != nil {
		return r.bytes.damaged(err)
	}
	at := 0
	for i := range n {
		if isSet(mask, i) {
			end += int(lengths[at])
			at++
		}
		v.Offsets = append(v.Offsets, int32(end))
	}
	if r.trim {
		v.trim(n)
	}
	return nil
}

// trim removes spaces at the ends of the last n texts.
func (v *Vector) trim(n int) {
	first := len(v.Offsets) - 1 - n
	start, end := v.Offsets[first], v.Offsets[first]
	for i := first + 1; i < len(v.Offsets); i++ {
		text := v.Data[start:v.Offsets[i]]
		start = v.Offsets[i]
		for len(text) > 0 && text[len(text)-1] == ' ' {
			text = text[:len(text)-1]
		}
		end += int32(copy(v.Data[end:], text))
		v.Offsets[i] = end
	}
	v.Data = v.Data[:end]
}

func (r *textReader) fits(n, limit int) int { return fitting(r.lengths.peek(n), n, int64(limit)) }

// fitting returns how many values fit into limit, but at least 1. lengths may have fewer
// than n entries, because the remaining values are NULL.
func fitting(lengths []int64, n int, limit int64) int {
	total := int64(0)
	for i, k := range lengths {
		if total += k; total > limit || k < 0 {
			return max(1, i)
		}
	}
	return n
}

func (r *textReader) seek(positions []uint64) error {
	positions, err := r.bytes.seek(positions)
	if err != nil {
		return r.bytes.damaged(err)
	}
	_, err = r.lengths.seek(positions)
	return err
}

func (r *textReader) end() error {
	if err := r.lengths.end(); err != nil {
		return err
	}
	return r.bytes.end()
}

// dictionaryReader reads texts that are stored as numbers in a dictionary.
type dictionaryReader struct {
	numbers, lengths *intReader
	bytes            *streamReader
	size             int64
	trim             bool
	ends             []int32 // of the texts in data, after a 0; nil before the dictionary was read
	data             []byte
	longest          int
	failed           error // of load
}

// maxDictionary is the number of texts that a dictionary can have.
const maxDictionary = 1 << 26

func (r *dictionaryReader) loadOnce() error {
	if r.ends == nil && r.failed == nil {
		r.failed = r.load()
	}
	return r.failed
}

func (r *dictionaryReader) load() error {
	if r.size < 0 || r.size > maxDictionary {
		return r.lengths.damaged(fmt.Errorf("the dictionary has %d texts", uint64(r.size)))
	}
	ends := []int32{0}
	total := int64(0)
	for left := int(r.size); left > 0; {
		lengths, err := r.lengths.next(min(left, 4*maxRun))
		if err != nil {
			return err
		}
		for _, n := range lengths {
			if n < 0 || n > math.MaxInt32 || total+n > math.MaxInt32 {
				return r.lengths.damaged(fmt.Errorf("a text has %d bytes", uint64(n)))
			}
			total += n
			r.longest = max(r.longest, int(n))
			ends = append(ends, int32(total))
		}
		left -= len(lengths)
	}
	var err error
	if r.data, err = r.bytes.appendTo(r.data[:0], int(total)); err != nil {
		return r.bytes.damaged(err)
	}
	if err := r.lengths.end(); err != nil {
		return err
	}
	if err := r.bytes.end(); err != nil {
		return err
	}
	r.ends = ends
	return nil
}

func (r *dictionaryReader) read(v *Vector, n, count int, mask []uint64) error {
	if err := r.loadOnce(); err != nil {
		return err
	}
	numbers, err := r.numbers.next(count)
	if err != nil {
		return err
	}
	if len(v.Offsets) == 0 {
		v.Offsets = append(v.Offsets, 0)
	}
	at := 0
	for i := range n {
		if isSet(mask, i) {
			number := uint64(numbers[at])
			at++
			if number >= uint64(len(r.ends)-1) {
				return r.numbers.damaged(fmt.Errorf("text %d of a dictionary of %d", number, len(r.ends)-1))
			}
			v.Data = append(v.Data, r.data[r.ends[number]:r.ends[number+1]]...)
			if len(v.Data) > math.MaxInt32 {
				return r.numbers.damaged(errors.New("the texts are too long"))
			}
		}
		v.Offsets = append(v.Offsets, int32(len(v.Data)))
	}
	if r.trim {
		v.trim(n)
	}
	return nil
}

func (r *dictionaryReader) fits(n, limit int) int {
	if r.loadOnce() != nil || n*r.longest <= limit {
		return n // read reports the error
	}
	total := 0
	for i, number := range r.numbers.peek(n) {
		if uint64(number) >= uint64(len(r.ends)-1) {
			return n
		}
		if total += int(r.ends[number+1] - r.ends[number]); total > limit {
			return max(1, i)
		}
	}
	return n
}

func (r *dictionaryReader) seek(positions []uint64) error {
	_, err := r.numbers.seek(positions)
	return err
}

func (r *dictionaryReader) end() error { return r.numbers.end() }
