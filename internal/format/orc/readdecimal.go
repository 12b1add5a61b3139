package orc

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
)

// decimalReader reads numbers of up to 38 digits, each with its scale.
type decimalReader struct {
	data             *streamReader
	scales           *intReader
	scale, precision int
}

func (r *decimalReader) read(v *Vector, n, count int, mask []uint64) error {
	scales, err := r.scales.next(count)
	if err != nil {
		return err
	}
	at := 0
	for i := range n {
		if !isSet(mask, i) {
			v.addDecimal(0, 0)
			continue
		}
		low, high, err := r.number()
		if err != nil {
			return r.data.damaged(err)
		}
		if scales[at] == int64(r.scale) && fitsDigits(low, high, r.precision) {
			v.addDecimal(int64(low), high)
		} else if err := r.addRescaled(v, low, high, int(scales[at])); err != nil {
			return r.data.damaged(err)
		}
		at++
	}
	return nil
}

// addRescaled adds a decimal that has another scale than its type, or too many digits.
func (r *decimalReader) addRescaled(v *Vector, low uint64, high int64, scale int) error {
	const maxScale = 1000
	if scale < -maxScale || scale > maxScale {
		return fmt.Errorf("a decimal has the scale %d", scale)
	}
	if low, high, ok := rescale(low, high, scale, r.scale); ok && fitsDigits(low, high, r.precision) {
		v.addDecimal(int64(low), high)
		return nil
	}
	text := append(AppendDecimal(nil, int64(low), high, max(scale, 0)), bytes.Repeat([]byte{'0'}, max(-scale, 0))...)
	if !r.data.rows.file.options.KeepLongDecimals {
		return fmt.Errorf("%s does not fit into decimal(%d,%d)", text, r.precision, r.scale)
	}
	if v.LongDecimals == nil {
		v.LongDecimals = map[int]string{}
	}
	v.LongDecimals[len(v.Ints)] = string(text)
	v.addDecimal(0, 0)
	return nil
}

// number reads 128 bits with the sign in the lowest one, 7 bits in a byte.
func (r *decimalReader) number() (uint64, int64, error) {
	if x, n := binary.Varint(r.data.raw); n > 0 { // within 64 bits and within the chunk
		r.data.raw = r.data.raw[n:]
		return uint64(x), x >> 63, nil
	}
	var lower, upper uint64
	for shift := 0; ; shift += 7 {
		b, err := r.data.byte()
		if err != nil {
			return 0, 0, err
		}
		part := uint64(b & 0x7f)
		switch {
		case shift < 64:
			lower |= part << shift
			if shift > 57 {
				upper |= part >> (64 - shift)
			}
		case shift < 126:
			upper |= part << (shift - 64)
		case shift == 126 && part < 4:
			upper |= part << 62
		case part != 0:
			return 0, 0, errors.New("a decimal is longer than 128 bits")
		}
		if b < 0x80 {
			break
		}
		if shift > 1000 {
			return 0, 0, errors.New("a decimal does not end")
		}
	}
	sign := -(lower & 1)
	lower = lower>>1 | upper<<63
	upper >>= 1
	return lower ^ sign, int64(upper ^ sign), nil
}

func (v *Vector) addDecimal(low, high int64) {
	v.Ints = append(v.Ints, low)
	if len(v.High) == 0 {
		if high == low>>63 {
			return
		}
		for _, x := range v.Ints[:len(v.Ints)-1] {
			v.High = append(v.High, x>>63)
		}
	}
	v.High = append(v.High, high)
}

func (r *decimalReader) fits(n, _ int) int { return n }

func (r *decimalReader) seek(positions []uint64) error {
	positions, err := r.data.seek(positions)
	if err != nil {
		return r.data.damaged(err)
	}
	_, err = r.scales.seek(positions)
	return err
}

func (r *decimalReader) end() error {
	if err := r.data.end(); err != nil {
		return err
	}
	return r.scales.end()
}
