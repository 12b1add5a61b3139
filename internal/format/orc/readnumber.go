package orc

import (
	"encoding/binary"
	"fmt"
	"math"
)

type booleanReader struct{ bitReader }

func (r *booleanReader) read(v *Vector, n, count int, mask []uint64) error {
	var word uint64
	var err error
	left := 0
	for i := range n {
		if !isSet(mask, i) {
			v.Ints = append(v.Ints, 0)
			continue
		}
		if left == 0 {
			left = min(64, count)
			count -= left
			if word, err = r.word(left); err != nil {
				return err
			}
		}
		v.Ints = append(v.Ints, int64(word&1))
		word >>= 1
		left--
	}
	return nil
}

func (r *booleanReader) fits(n, _ int) int { return n }
func (r *booleanReader) seek(positions []uint64) error {
	_, err := r.bitReader.seek(positions)
	return err
}

type tinyReader struct{ byteReader }

func (r *tinyReader) read(v *Vector, n, count int, mask []uint64) error {
	p, err := r.next(count)
	if err != nil {
		return err
	}
	at := 0
	for i := range n {
		x := int64(0)
		if isSet(mask, i) {
			x = int64(int8(p[at]))
			at++
		}
		v.Ints = append(v.Ints, x)
	}
	return nil
}

func (r *tinyReader) fits(n, _ int) int { return n }
func (r *tinyReader) seek(positions []uint64) error {
	_, err := r.byteReader.seek(positions)
	return err
}

// integerReader reads smallint to bigint, and dates.
type integerReader struct {
	*intReader
	kind   Kind
	hybrid bool // dates before 1582 are those of the Julian calendar
}

func (r *integerReader) read(v *Vector, n, count int, mask []uint64) error {
	values, err := r.next(count)
	if err != nil {
		return err
	}
	if r.kind != Long {
		size := 31
		if r.kind == Short {
			size = 15
		}
		var all int64
		for _, x := range values {
			all |= x ^ x>>63
		}
		if all>>size != 0 {
			return r.damaged(fmt.Errorf("a value is too large for %s", r.kind))
		}
	}
	if r.hybrid {
		for i, x := range values {
			if x < firstGregorianDay {
				values[i] = gregorianDay(x)
			}
		}
	}
	v.Ints = spread(v.Ints, values, n, mask)
	return nil
}

func (r *integerReader) fits(n, _ int) int { return n }
func (r *integerReader) seek(positions []uint64) error {
	_, err := r.intReader.seek(positions)
	return err
}

type floatReader struct {
	*streamReader
	double bool
}

func (r *floatReader) read(v *Vector, n, count int, mask []uint64) error {
	size := 4
	if r.double {
		size = 8
	}
	var p []byte
	var err error
	for i := range n {
		if !isSet(mask, i) {
			v.Floats = append(v.Floats, 0)
			continue
		}
		if len(p) == 0 {
			k := min(count, 512)
			count -= k
			if p, err = r.take(k * size); err != nil {
				return r.damaged(err)
			}
		}
		if r.double {
			v.Floats = append(v.Floats, math.Float64frombits(binary.LittleEndian.Uint64(p)))
		} else {
			v.Floats = append(v.Floats, float64(math.Float32frombits(binary.LittleEndian.Uint32(p))))
		}
		p = p[size:]
	}
	return nil
}

func (r *floatReader) fits(n, _ int) int { return n }
func (r *floatReader) seek(positions []uint64) error {
	_, err := r.streamReader.seek(positions)
	if err != nil {
		err = r.damaged(err)
	}
	return err
}
