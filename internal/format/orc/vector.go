package orc

import "math/bits"

// Vector holds values of one column. Which slices it uses depends on the kind:
//
//	Ints            boolean (0 or 1), tinyint to bigint; date: days since 1970-01-01
//	Ints, Nanos     timestamps: microseconds since 1970-01-01 00:00:00, and nanoseconds beyond them
//	Ints, High      decimal: the number without its point; High has the upper 64 bits
//	Floats          float, double
//	Offsets, Data   string, varchar, char, binary: value i is Data[Offsets[i]:Offsets[i+1]]
//	Offsets, Children  list, map: the elements of value i are Offsets[i] to Offsets[i+1] of the
//	                children; a map has keys and values
//	Children        struct: value i is value i of each child
//
// NULLs have a place in each slice, so that value i of a column belongs to row i. Dates and
// times are those of the proleptic Gregorian calendar.
type Vector struct {
	// Len is the number of values.
	Len int
	// Nulls is the number of NULLs. While it is 0, Valid is not looked at.
	Nulls int
	// Valid has bit i%64 of word i/64 set if value i is not NULL.
	Valid []uint64
	// Ints, Floats, Offsets and Data hold the values, as the table says.
	Ints    []int64
	Floats  []float64
	Offsets []int32
	Data    []byte
	// High is empty if all decimals are within 64 bits.
	High []int64
	// LongDecimals has the texts of decimals that do not fit their type, by their index. Ints has 0 for
	// them. Only a reader with ReaderOptions.KeepLongDecimals sets it.
	LongDecimals map[int]string
	// Nanos are 0 to 999. It is empty if all are 0.
	Nanos []int32
	// Children are the values below a list, map or struct.
	Children []Vector
}

// Reset empties the vector and keeps its memory.
func (v *Vector) Reset() {
	v.Len, v.Nulls, v.LongDecimals = 0, 0, nil
	v.Valid, v.Ints, v.Floats = v.Valid[:0], v.Ints[:0], v.Floats[:0]
	v.Offsets, v.Data, v.High, v.Nanos = v.Offsets[:0], v.Data[:0], v.High[:0], v.Nanos[:0]
	for i := range v.Children {
		v.Children[i].Reset()
	}
}

// IsNull says that value i is NULL.
func (v *Vector) IsNull(i int) bool {
	return v.Nulls > 0 && v.Valid[i>>6]&(1<<(i&63)) == 0
}

// Bytes returns value i of a string, varchar, char or binary.
func (v *Vector) Bytes(i int) []byte { return v.Data[v.Offsets[i]:v.Offsets[i+1]] }

// Decimal returns the lower and the upper 64 bits of value i of a decimal.
func (v *Vector) Decimal(i int) (low, high int64) {
	if len(v.High) > 0 {
		return v.Ints[i], v.High[i]
	}
	return v.Ints[i], v.Ints[i] >> 63
}

// nullsIn counts the NULLs of the values [from, to).
func (v *Vector) nullsIn(from, to int) int {
	if v.Nulls == 0 {
		return 0
	}
	nulls := to - from
	for from < to {
		word, n := v.Valid[from>>6]>>(from&63), min(64-from&63, to-from)
		if n < 64 {
			word &= 1<<n - 1
		}
		nulls -= bits.OnesCount64(word)
		from += n
	}
	return nulls
}
