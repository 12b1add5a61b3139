package orc

import (
	"math/bits"
	"slices"
)

// ones counts the bits that are set among the first n.
func ones(words []uint64, n int) int {
	count := 0
	for _, word := range words[:n/64] {
		count += bits.OnesCount64(word)
	}
	if n%64 > 0 {
		count += bits.OnesCount64(words[n/64] & (1<<(n%64) - 1))
	}
	return count
}

// spreadBits moves the bits of words to the places at which mask has the first n bits set.
func spreadBits(words, mask []uint64, n int) {
	packed := slices.Clone(words)
	at := 0
	for i := range words {
		var word uint64
		left := mask[i]
		if rest := n - i*64; rest < 64 {
			left &= 1<<rest - 1
		}
		for left != 0 {
			word |= (packed[at/64] >> (at % 64) & 1) << bits.TrailingZeros64(left)
			left &= left - 1
			at++
		}
		words[i] = word
	}
}

func isSet(mask []uint64, i int) bool { return mask == nil || mask[i>>6]>>(i&63)&1 == 1 }

// addValid adds n values of which count are not NULL.
func (v *Vector) addValid(n, count int, mask []uint64) {
	if v.Nulls == 0 && count == n {
		v.Len += n
		return
	}
	words := (v.Len + n + 63) / 64
	if v.Nulls == 0 {
		v.Valid = slices.Grow(v.Valid[:0], words)[:words]
		for i := range v.Valid {
			v.Valid[i] = ^uint64(0)
		}
	} else {
		for len(v.Valid) < words {
			v.Valid = append(v.Valid, 0)
		}
	}
	v.Nulls += n - count
	shift := v.Len % 64
	for i := 0; i*64 < n; i++ {
		word := ^uint64(0)
		if mask != nil {
			word = mask[i]
		}
		k := min(64, n-i*64)
		if k < 64 {
			word &= 1<<k - 1
		}
		at := v.Len/64 + i
		v.Valid[at] = v.Valid[at]&(1<<shift-1) | word<<shift
		if shift > 0 && at+1 < words {
			v.Valid[at+1] = word >> (64 - shift)
		}
	}
	v.Len += n
}

// spread appends values to ints, with 0 for each NULL.
func spread(ints, values []int64, n int, mask []uint64) []int64 {
	if mask == nil {
		return append(ints, values...)
	}
	start := len(ints)
	ints = slices.Grow(ints, n)[:start+n]
	out := ints[start:]
	at := 0
	for i := range out {
		if isSet(mask, i) {
			out[i] = values[at]
			at++
		} else {
			out[i] = 0
		}
	}
	return ints
}
