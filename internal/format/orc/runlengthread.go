package orc

import (
	"encoding/binary"
	"errors"
	"math/bits"
)

// intReader reads a stream of integers in runs of either version.
type intReader struct {
	*streamReader
	signed bool
	isV1   bool // the run lengths of Hive 0.11
	values []int64
	at     int // what was taken of values
	failed error
}

// next returns the next n values, which are valid until the next call.
func (r *intReader) next(n int) ([]int64, error) {
	if r.need(n); len(r.values)-r.at < n {
		return nil, r.damaged(r.failed)
	}
	v := r.values[r.at : r.at+n]
	r.at += n
	return v, nil
}

// peek returns up to n of the next values without consuming them. An error comes with next.
func (r *intReader) peek(n int) []int64 {
	r.need(n)
	return r.values[r.at:min(r.at+n, len(r.values))]
}

// need decodes runs until there are n values.
func (r *intReader) need(n int) {
	if len(r.values)-r.at >= n {
		return
	}
	r.values = r.values[:copy(r.values, r.values[r.at:])]
	r.at = 0
	for len(r.values) < n && r.failed == nil {
		whole := len(r.values)
		if r.isV1 {
			r.failed = r.runV1()
		} else {
			r.failed = r.run()
		}
		if r.failed != nil {
			r.values = r.values[:whole]
		}
	}
}

// skip skips n values.
func (r *intReader) skip(n int64) error {
	for n > 0 {
		k := min(n, 4*maxRun)
		if _, err := r.next(int(k)); err != nil {
			return err
		}
		n -= k
	}
	return nil
}

// seek moves to a row index position, and returns the unused rest of positions.
func (r *intReader) seek(positions []uint64) ([]uint64, error) {
	r.values, r.at, r.failed = r.values[:0], 0, nil
	positions, err := r.streamReader.seek(positions)
	if err != nil {
		return nil, r.damaged(err)
	}
	if len(positions) == 0 || positions[0] > maxRun {
		return nil, r.damaged(errors.New("the row index has no place in a run"))
	}
	return positions[1:], r.skip(int64(positions[0]))
}

func (r *intReader) end() error {
	if r.at < len(r.values) {
		return r.damaged(errors.New("the stream has more values than the stripe has rows"))
	}
	return r.streamReader.end()
}

// number reads a number of any length up to 64 bits.
func (r *intReader) number() (int64, error) {
	u, err := r.uvarint()
	if r.signed {
		return unzigzag(u), err
	}
	return int64(u), err
}

// runV1 reads a run of version 1.
func (r *intReader) runV1() error {
	head, err := r.byte()
	if err != nil {
		return err
	}
	if head >= 0x80 {
		for range 256 - int(head) {
			v, err := r.number()
			if err != nil {
				return err
			}
			r.values = append(r.values, v)
		}
		return nil
	}
	step, err := r.byte()
	if err != nil {
		return err
	}
	v, err := r.number()
	for range int(head) + minRepeat {
		r.values = append(r.values, v)
		v += int64(int8(step))
	}
	return err
}

// run reads a run of version 2.
func (r *intReader) run() error {
	first, err := r.byte()
	if err != nil {
		return err
	}
	if first>>6 == runShort {
		p, err := r.take(int(first>>3&7) + 1)
		if err != nil {
			return err
		}
		v := r.decoded(bigEndian(p))
		for range int(first&7) + minRepeat {
			r.values = append(r.values, v)
		}
		return nil
	}
	second, err := r.byte()
	if err != nil {
		return err
	}
	n := int(first&1)<<8 + int(second) + 1
	width := int(bitWidths[first>>1&31])
	switch first >> 6 {
	case runDirect:
		out := r.grow(n)
		if err := r.unpack(out, width); err != nil {
			return err
		}
		if r.signed {
			for i, v := range out {
				out[i] = unzigzag(uint64(v))
			}
		}
		return nil
	case runPatched:
		return r.patched(n, width)
	}
	if first>>1&31 == 0 {
		width = 0
	}
	return r.delta(n, width)
}

func (r *intReader) decoded(u uint64) int64 {
	if r.signed {
		return unzigzag(u)
	}
	return int64(u)
}

// grow extends r.values by n values and returns the new part.
func (r *intReader) grow(n int) []int64 {
	have := len(r.values)
	for cap(r.values) < have+n {
		r.values = append(r.values[:cap(r.values)], 0)
	}
	r.values = r.values[:have+n]
	return r.values[have:]
}

func bigEndian(p []byte) uint64 {
	var u uint64
	for _, b := range p {
		u = u<<8 | uint64(b)
	}
	return u
}

func (r *intReader) delta(n, width int) error {
	v, err := r.number()
	if err != nil {
		return err
	}
	u, err := r.uvarint()
	if err != nil {
		return err
	}
	step := unzigzag(u)
	out := r.grow(n)
	if width == 0 {
		for i := range out {
			out[i] = v
			v += step
		}
		return nil
	}
	if n < 2 {
		return errors.New("a run of differences has a single value")
	}
	if err := r.unpack(out[2:], width); err != nil {
		return err
	}
	out[0], out[1] = v, v+step
	v += step
	if step < 0 {
		for i, d := range out[2:] {
			v -= d
			out[i+2] = v
		}
		return nil
	}
	for i, d := range out[2:] {
		v += d
		out[i+2] = v
	}
	return nil
}

func (r *intReader) patched(n, width int) error {
	p, err := r.take(2)
	if err != nil {
		return err
	}
	baseBytes, patchBits := int(p[0]>>5)+1, int(bitWidths[p[0]&31])
	gapBits, patches := int(p[1]>>5)+1, int(p[1]&31)
	if patches == 0 || patchBits+gapBits > 64 {
		return errors.New("a run has no patches or too long ones")
	}
	if p, err = r.take(baseBytes); err != nil {
		return err
	}
	u := bigEndian(p)
	base := int64(u)
	if sign := uint64(1) << (8*baseBytes - 1); u&sign != 0 {
		base = -int64(u &^ sign)
	}
	out := r.grow(n)
	if err := r.unpack(out, width); err != nil {
		return err
	}
	var list [32]int64
	if err := r.unpack(list[:patches], int(bitWidths[widthCode(patchBits+gapBits)])); err != nil {
		return err
	}
	at := 0
	for _, patch := range list[:patches] {
		gap, upper := int(uint64(patch)>>patchBits), uint64(patch)&(1<<patchBits-1)
		if at += gap; at >= n {
			if upper == 0 {
				break
			}
			return errors.New("a patch lies behind the end of its run")
		}
		if width < 64 {
			out[at] |= int64(upper << width)
		}
	}
	for i := range out {
		out[i] += base
	}
	return nil
}

// unpack reads values with width bits each, the highest bits first.
func (r *intReader) unpack(out []int64, width int) error {
	p, err := r.take((len(out)*width + 7) / 8)
	if err != nil {
		return err
	}
	switch width {
	case 1, 2, 4:
		mask, shift := byte(1<<width-1), 8-width
		for i := range out {
			out[i] = int64(p[0] >> shift & mask)
			if shift -= width; shift < 0 {
				p, shift = p[1:], 8-width
			}
		}
	case 8:
		for i := range out {
			out[i] = int64(p[i])
		}
	case 16:
		for i := range out {
			out[i] = int64(binary.BigEndian.Uint16(p[2*i:]))
		}
	case 24:
		for i := range out {
			q := p[3*i : 3*i+3]
			out[i] = int64(q[0])<<16 | int64(q[1])<<8 | int64(q[2])
		}
	case 32:
		for i := range out {
			out[i] = int64(binary.BigEndian.Uint32(p[4*i:]))
		}
	case 64:
		for i := range out {
			out[i] = int64(binary.BigEndian.Uint64(p[8*i:]))
		}
	default:
		unpackAny(out, p, width)
	}
	return nil
}

// unpackAny is for widths below 64 that have no loop of their own.
func unpackAny(out []int64, p []byte, width int) {
	var have uint64
	filled := 0
	for i := range out {
		v := uint64(0)
		for left := width; left > 0; {
			if filled == 0 {
				have, filled = uint64(p[0]), 8
				p = p[1:]
			}
			n := min(left, filled)
			filled -= n
			left -= n
			v = v<<n | have>>filled&(1<<n-1)
		}
		out[i] = int64(v)
	}
}

// byteReader reads a stream of bytes in runs.
type byteReader struct {
	*streamReader
	values []byte
	at     int
	failed error
}

// next returns the next n bytes, which are valid until the next call.
func (r *byteReader) next(n int) ([]byte, error) {
	if len(r.values)-r.at < n {
		r.values = r.values[:copy(r.values, r.values[r.at:])]
		r.at = 0
		for len(r.values) < n && r.failed == nil {
			whole := len(r.values)
			if r.failed = r.run(); r.failed != nil {
				r.values = r.values[:whole]
			}
		}
		if len(r.values) < n {
			return nil, r.damaged(r.failed)
		}
	}
	v := r.values[r.at : r.at+n]
	r.at += n
	return v, nil
}

func (r *byteReader) run() error {
	head, err := r.byte()
	if err != nil {
		return err
	}
	if head >= 0x80 {
		r.values, err = r.appendTo(r.values, 256-int(head))
		return err
	}
	b, err := r.byte()
	for range int(head) + minByteRun {
		r.values = append(r.values, b)
	}
	return err
}

func (r *byteReader) skip(n int64) error {
	for n > 0 {
		k := min(n, 4096)
		if _, err := r.next(int(k)); err != nil {
			return err
		}
		n -= k
	}
	return nil
}

func (r *byteReader) seek(positions []uint64) ([]uint64, error) {
	r.values, r.at, r.failed = r.values[:0], 0, nil
	positions, err := r.streamReader.seek(positions)
	if err != nil {
		return nil, r.damaged(err)
	}
	if len(positions) == 0 || positions[0] > maxByteRun {
		return nil, r.damaged(errors.New("the row index has no place in a run"))
	}
	return positions[1:], r.skip(int64(positions[0]))
}

func (r *byteReader) end() error {
	if r.at < len(r.values) {
		return r.damaged(errors.New("the stream has more values than the stripe has rows"))
	}
	return r.streamReader.end()
}

// bitReader reads a stream of bits.
type bitReader struct {
	byteReader
	current byte // the bits that are left, in the lowest places and in the order of the stream
	left    int
}

// word returns the next n bits, up to 64; the first one is the lowest.
func (r *bitReader) word(n int) (uint64, error) {
	word := uint64(r.current) & (1<<min(n, r.left) - 1)
	got := min(n, r.left)
	r.current >>= got
	r.left -= got
	if got == n {
		return word, nil
	}
	p, err := r.next((n - got + 7) / 8)
	if err != nil {
		return 0, err
	}
	for _, b := range p {
		b = bits.Reverse8(b)
		word |= uint64(b) << got
		if got += 8; got > n {
			r.left = got - n
			r.current = b >> (8 - r.left)
		}
	}
	if n < 64 {
		word &= 1<<n - 1
	}
	return word, nil
}

// bits writes the next n bits to words, the first one into the lowest bit of the first word.
func (r *bitReader) bits(words []uint64, n int) error {
	for i := 0; n > 0; i++ {
		word, err := r.word(min(n, 64))
		if err != nil {
			return err
		}
		words[i] = word
		n -= 64
	}
	return nil
}

func (r *bitReader) skip(n int64) error {
	for ; n > 0; n -= 64 {
		if _, err := r.word(int(min(n, 64))); err != nil {
			return err
		}
	}
	return nil
}

func (r *bitReader) seek(positions []uint64) ([]uint64, error) {
	r.left = 0
	positions, err := r.byteReader.seek(positions)
	if err != nil {
		return nil, err
	}
	if len(positions) == 0 || positions[0] > 8 {
		return nil, r.damaged(errors.New("the row index has no place in a byte"))
	}
	return positions[1:], r.skip(int64(positions[0]))
}
