package parquetfile

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/bits"
)

// The encodings of integers. Each function is told how many values there are, and takes no more
// memory than they need, whatever the data says.

var errCount = errors.New("there are fewer values than the page's header says")

// unpack reads count values of width bits, the lowest bit first.
func unpack(emit func(uint64), data []byte, width, count int) {
	mask := ^uint64(0) >> (64 - width)
	for i := range count {
		bit := i * width
		at, shift := bit/8, bit%8
		var word uint64
		if at+8 <= len(data) {
			word = binary.LittleEndian.Uint64(data[at:])
		} else {
			for j, b := range data[min(at, len(data)):] {
				word |= uint64(b) << (8 * j)
			}
		}
		word >>= shift
		if shift+width > 64 && at+8 < len(data) {
			word |= uint64(data[at+8]) << (64 - shift)
		}
		emit(word & mask)
	}
}

// decodeRuns reads count values of width bits in the hybrid encoding of runs and packed bits, and
// appends them to dst.
func decodeRuns[T uint8 | int32](dst []T, data []byte, width, count int) ([]T, error) {
	if width < 0 || width > 32 {
		return dst, fmt.Errorf("values of %d bits", width)
	}
	for count > 0 {
		header, n := binary.Uvarint(data)
		if n <= 0 {
			return dst, errCount
		}
		data = data[n:]
		if header&1 == 0 { // a run
			size := (width + 7) / 8
			if len(data) < size {
				return dst, io.ErrUnexpectedEOF
			}
			var value uint64
			for i, b := range data[:size] {
				value |= uint64(b) << (8 * i)
			}
			data = data[size:]
			length := int(min(header>>1, uint64(count)))
			dst = appendRun(dst, T(value), length)
			count -= length
			continue
		}
		groups := int(min(header>>1, uint64(count+7)/8)) // of 8 values
		length := min(8*groups, count)
		size := groups * width
		if header>>1 > uint64(groups) { // more than are wanted
			size = len(data)
		}
		if len(data)*8 < length*width {
			return dst, io.ErrUnexpectedEOF
		}
		if width == 0 {
			dst = appendRun(dst, 0, length)
		} else {
			dst = appendPacked(dst, data, width, length)
		}
		data = data[min(size, len(data)):]
		count -= length
	}
	return dst, nil
}

// appendRun appends a value n times.
func appendRun[T uint8 | int32](dst []T, value T, n int) []T {
	start := len(dst)
	dst = append(dst, value)
	for done := 1; done < n; done *= 2 {
		dst = append(dst, dst[start:start+min(done, n-done)]...)
	}
	return dst[:start+n]
}

// appendPacked is a faster unpack for small values.
func appendPacked[T uint8 | int32](dst []T, data []byte, width, count int) []T {
	mask := uint64(1)<<width - 1
	var word uint64
	have := 0
	for range count {
		for have < width {
			word |= uint64(data[0]) << have
			data = data[1:]
			have += 8
		}
		dst = append(dst, T(word&mask))
		word >>= width
		have -= width
	}
	return dst
}

// decodeDeltas decodes DELTA_BINARY_PACKED and calls emit for each value. most limits their number.
// It returns the remaining data and the count.
func decodeDeltas(emit func(int64), data []byte, most int) (rest []byte, count int, err error) {
	var header [3]uint64 // values of a block, miniblocks of a block, values
	for i := range header {
		x, n := binary.Uvarint(data)
		if n <= 0 {
			return nil, 0, io.ErrUnexpectedEOF
		}
		header[i], data = x, data[n:]
	}
	value, n := binary.Varint(data)
	if n <= 0 {
		return nil, 0, io.ErrUnexpectedEOF
	}
	data = data[n:]
	if header[2] > uint64(most) {
		return nil, 0, fmt.Errorf("%d values, but the page's header says %d", header[2], most)
	}
	const maxBlock = 1 << 20
	if header[0] == 0 || header[0] > maxBlock || header[1] == 0 || header[1] > header[0] || header[0]/header[1]%8 != 0 {
		return nil, 0, fmt.Errorf("blocks of %d values in %d parts", header[0], header[1])
	}
	count = int(header[2])
	if count == 0 {
		return data, 0, nil
	}
	emit(value)
	parts, perPart := int(header[1]), int(header[0]/header[1])
	for left := count - 1; left > 0; {
		least, n := binary.Varint(data)
		if n <= 0 || len(data) < n+parts {
			return nil, 0, io.ErrUnexpectedEOF
		}
		widths := data[n : n+parts]
		data = data[n+parts:]
		for _, width := range widths {
			if left == 0 {
				break
			}
			length := min(perPart, left)
			left -= length
			if width == 0 {
				for range length {
					value += least
					emit(value)
				}
				continue
			}
			if width > 64 || len(data)*8 < length*int(width) {
				return nil, 0, io.ErrUnexpectedEOF
			}
			unpack(func(delta uint64) {
				value += least + int64(delta)
				emit(value)
			}, data, int(width), length)
			data = data[min(perPart*int(width)/8, len(data)):]
		}
	}
	return data, count, nil
}

// levelBits is the width of levels up to highest.
func levelBits(highest uint8) int { return bits.Len8(highest) }
