package orc

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
)

// randomType makes a type; depth bounds how deep types lie in each other.
func randomType(r *rand.Rand, depth int) *Type {
	kinds := []Kind{Boolean, Byte, Short, Int, Long, Float, Double, String, Binary, Timestamp, TimestampInstant, Decimal, Date, Varchar, Char}
	if depth > 0 {
		kinds = append(kinds, List, Map, Struct)
	}
	t := &Type{Kind: kinds[r.IntN(len(kinds))]}
	switch t.Kind {
	case Varchar, Char:
		t.Length = 1 + r.IntN(20)
	case Decimal:
		t.Precision = 1 + r.IntN(MaxPrecision)
		t.Scale = r.IntN(t.Precision + 1)
	case List:
		t.Children = []*Type{randomType(r, depth-1)}
	case Map:
		t.Children = []*Type{{Kind: []Kind{Int, String, Long}[r.IntN(3)]}, randomType(r, depth-1)}
	case Struct:
		return randomStruct(r, 1+r.IntN(3), depth-1)
	}
	return t
}

func randomStruct(r *rand.Rand, columns, depth int) *Type {
	t := &Type{Kind: Struct}
	for i := range columns {
		t.Names = append(t.Names, "c"+strconv.Itoa(i))
		t.Children = append(t.Children, randomType(r, depth))
	}
	return t
}

// fill appends n values to a vector. Each call takes another pattern: equal values, ascending ones,
// small ones, or any.
func fill(r *rand.Rand, t *Type, v *Vector, n int) {
	pattern, nulls := r.IntN(6), r.IntN(4)
	number := r.Int64() >> r.IntN(64)
	for range n {
		null := nulls == 0 && r.IntN(5) == 0 || nulls == 1 && r.IntN(200) == 0
		switch pattern {
		case 0: // equal
		case 1:
			number += 7
		case 2:
			number += int64(r.IntN(1000))
		case 3:
			number = int64(r.IntN(100)) - 20
		case 4:
			number = int64(r.IntN(1000))
			if r.IntN(50) == 0 {
				number <<= r.IntN(50)
			}
		case 5:
			number = int64(r.Uint64()) >> r.IntN(64)
		}
		addRandom(r, t, v, number, null)
	}
}

func addRandom(r *rand.Rand, t *Type, v *Vector, number int64, null bool) {
	if len(v.Offsets) == 0 {
		v.Offsets = append(v.Offsets, 0)
	}
	if len(v.Children) == 0 {
		v.Children = make([]Vector, len(t.Children))
	}
	for len(v.Valid)*64 <= v.Len {
		v.Valid = append(v.Valid, 0)
	}
	if null {
		v.Nulls++
	} else {
		v.Valid[v.Len>>6] |= 1 << (v.Len & 63)
	}
	v.Len++
	switch t.Kind {
	case Boolean:
		v.Ints = append(v.Ints, number&1)
	case Byte:
		v.Ints = append(v.Ints, int64(int8(number)))
	case Short:
		v.Ints = append(v.Ints, int64(int16(number)))
	case Int:
		v.Ints = append(v.Ints, int64(int32(number)))
	case Long:
		v.Ints = append(v.Ints, number)
	case Date:
		v.Ints = append(v.Ints, number%100_000)
	case Float:
		v.Floats = append(v.Floats, float64(float32(number)/3))
	case Double:
		v.Floats = append(v.Floats, float64(number)/7)
	case Timestamp, TimestampInstant:
		micros := number % (200 * 365 * 86400 * microsPerSecond)
		if number%3 == 0 {
			micros -= micros % microsPerSecond
		}
		if t.Kind == TimestampInstant && inGap(micros, 0) {
			micros = 0
		}
		v.Ints = append(v.Ints, micros)
	case Decimal:
		low, high := uint64(number), number>>63
		if t.Precision > 20 && number%2 == 0 {
			high = int64(r.Uint64()) >> 1 % int64(powers[t.Precision][0]+1)
			low = r.Uint64()
		}
		if !fitsDigits(low, high, t.Precision) {
			low, high = uint64(number%int64(powers[min(t.Precision, 18)][1])), number>>63
			if low == 0 {
				high = 0
			}
		}
		v.Ints, v.High = append(v.Ints, int64(low)), append(v.High, high)
	case String, Varchar, Char, Binary:
		if !null {
			text := strconv.FormatInt(number, 10) + "é"
			if t.Kind == Varchar || t.Kind == Char {
				text = text[:min(len(text)-2, t.Length)]
			}
			v.Data = append(v.Data, text...)
		}
		v.Offsets = append(v.Offsets, int32(len(v.Data)))
	case List, Map:
		if !null {
			n := int(uint64(number) % 4)
			if t.Kind == Map { // keys must differ
				for i := range n {
					addRandom(r, t.Children[0], &v.Children[0], int64(i), false)
				}
			} else {
				fill(r, t.Children[0], &v.Children[0], n)
			}
			if t.Kind == Map {
				fill(r, t.Children[1], &v.Children[1], n)
			}
		}
		v.Offsets = append(v.Offsets, int32(v.Children[0].Len))
	case Struct:
		for i, child := range t.Children {
			addRandom(r, child, &v.Children[i], number+int64(i), null || r.IntN(10) == 0)
		}
	}
}

// textOf writes a value so that other programs can write the same: texts and binaries in
// hexadecimal digits, floating point numbers as their bits, times as numbers.
func textOf(b *strings.Builder, t *Type, v *Vector, i int) {
	if v.IsNull(i) {
		b.WriteString("null")
		return
	}
	switch t.Kind {
	case Float, Double:
		fmt.Fprintf(b, "%016x", math.Float64bits(v.Floats[i]))
	case Decimal:
		high := v.Ints[i] >> 63
		if len(v.High) > 0 {
			high = v.High[i]
		}
		b.Write(AppendDecimal(nil, v.Ints[i], high, t.Scale))
	case String, Varchar, Binary:
		fmt.Fprintf(b, "%x", v.Bytes(i))
	case Char:
		fmt.Fprintf(b, "%x", strings.TrimRight(string(v.Bytes(i)), " "))
	case List, Map, Struct:
		b.WriteByte('[')
		from, to := i, i+1
		if t.Kind != Struct {
			from, to = int(v.Offsets[i]), int(v.Offsets[i+1])
		}
		for at := from; at < to; at++ {
			for j, child := range t.Children {
				if at > from || j > 0 {
					b.WriteByte(',')
				}
				textOf(b, child, &v.Children[j], at)
			}
		}
		b.WriteByte(']')
	default:
		b.WriteString(strconv.FormatInt(v.Ints[i], 10))
		if len(v.Nanos) > 0 && v.Nanos[i] > 0 {
			fmt.Fprintf(b, "+%d", v.Nanos[i])
		}
	}
}
