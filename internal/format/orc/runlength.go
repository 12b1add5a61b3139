package orc

import "math/bits"

// Integers are stored in runs of up to 512 values (run-length encoding, version 2). The two highest
// bits of a run's first byte are its kind.
const (
	runShort   = iota // 3 to 10 equal values
	runDirect         // all values with the same number of bits
	runPatched        // the same, less the smallest; the upper bits of a few large values follow
	runDelta          // ascending or descending values, as differences
	maxRun     = 512
	minRepeat  = 3
	maxRepeat  = 10
)

// Bytes, and bits as bytes, are stored in runs of up to 130 equal or 128 different ones.
const (
	minByteRun  = 3
	maxByteRun  = 130
	maxLiterals = 128
)

// bitWidths are the numbers of bits that a run can have for a value; its header has the index.
var bitWidths = [32]uint8{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 26, 28, 30, 32, 40, 48, 56, 64}

// widthCode returns the index of the smallest width that has room for n bits.
func widthCode(n int) int {
	switch {
	case n <= 1:
		return 0
	case n <= 24:
		return n - 1
	case n <= 32:
		return 24 + (n-25)/2
	default:
		return 27 + (n-25)/8
	}
}

// wholeWidth returns the smallest width for n bits that readers unpack fast: a part of a byte or whole bytes.
func wholeWidth(n int) int {
	switch {
	case n <= 2:
		return max(n, 1)
	case n <= 4:
		return 4
	}
	return (n + 7) &^ 7
}

// zigzag puts the sign into the lowest bit, so that small negative numbers are short, too.
func zigzag(v int64) uint64 { return uint64(v<<1) ^ uint64(v>>63) }

func unzigzag(u uint64) int64 { return int64(u>>1) ^ -int64(u&1) }

// bitsOf is the number of bits of a value, at least 1.
func bitsOf(u uint64) int { return bits.Len64(u | 1) }
