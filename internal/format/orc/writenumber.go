package orc

import (
	"encoding/binary"
	"math"
	"math/bits"
)

type booleanWriter struct {
	column *columnWriter
	data   bitWriter
	starts []uint64
}

func (w *booleanWriter) write(v *Vector, from, to int) {
	values := w.column.validInts(v, v.Ints, from, to)
	w.column.bloom.ints(values)
	trues := 0
	for len(values) > 0 {
		var word uint64
		n := min(64, len(values))
		for i, x := range values[:n] {
			if x != 0 {
				word |= 1 << i
			}
		}
		trues += bits.OnesCount64(word)
		w.data.write(word, n)
		values = values[n:]
	}
	w.column.group.length(int64(trues))
}

func (w *booleanWriter) begin()      { w.starts = w.data.position(w.starts) }
func (w *booleanWriter) held() int64 { return int64(cap(w.data.raw) + cap(w.data.held)) }
func (w *booleanWriter) reset()      { w.data.reset(); w.starts = w.starts[:0] }
func (w *booleanWriter) finish() ([]stream, columnEncoding, []uint64) {
	w.data.finish()
	return []stream{{streamData, &w.data.streamWriter}}, columnEncoding{}, w.starts
}

type tinyWriter struct {
	column *columnWriter
	data   byteWriter
	starts []uint64
}

func (w *tinyWriter) write(v *Vector, from, to int) {
	values := w.column.validInts(v, v.Ints, from, to)
	for _, x := range values {
		w.data.add(byte(x))
	}
	w.column.group.ints(values)
	w.column.bloom.ints(values)
}

func (w *tinyWriter) begin()      { w.starts = w.data.position(w.starts) }
func (w *tinyWriter) held() int64 { return int64(cap(w.data.raw) + cap(w.data.held)) }
func (w *tinyWriter) reset()      { w.data.reset(); w.starts = w.starts[:0] }
func (w *tinyWriter) finish() ([]stream, columnEncoding, []uint64) {
	w.data.finish()
	return []stream{{streamData, &w.data.streamWriter}}, columnEncoding{}, w.starts
}

// integerWriter writes smallint to bigint, and dates as days.
type integerWriter struct {
	column *columnWriter
	data   intWriter
	starts []uint64
}

func (w *integerWriter) write(v *Vector, from, to int) {
	values := w.column.validInts(v, v.Ints, from, to)
	w.data.write(values)
	w.column.group.ints(values)
	w.column.bloom.ints(values)
}

func (w *integerWriter) begin()      { w.starts = w.data.position(w.starts) }
func (w *integerWriter) held() int64 { return int64(cap(w.data.raw) + cap(w.data.held)*8) }
func (w *integerWriter) reset()      { w.data.reset(); w.starts = w.starts[:0] }
func (w *integerWriter) finish() ([]stream, columnEncoding, []uint64) {
	w.data.finish()
	return []stream{{streamData, &w.data.streamWriter}}, columnEncoding{kind: encodingDirectV2}, w.starts
}

type floatWriter struct {
	column *columnWriter
	data   streamWriter
	starts []uint64
}

func (w *floatWriter) write(v *Vector, from, to int) {
	values := v.Floats[from:to]
	if v.Nulls > 0 {
		w.column.out.floats = w.column.out.floats[:0]
		for i := from; i < to; i++ {
			if !v.IsNull(i) {
				w.column.out.floats = append(w.column.out.floats, v.Floats[i])
			}
		}
		values = w.column.out.floats
	}
	w.column.group.floats(values)
	w.column.bloom.floats(values)
	for len(values) > 0 {
		part := values[:min(len(values), 1024)]
		values = values[len(part):]
		if w.column.typ.Kind == Double {
			for _, x := range part {
				w.data.raw = binary.LittleEndian.AppendUint64(w.data.raw, math.Float64bits(x))
			}
		} else {
			for _, x := range part {
				w.data.raw = binary.LittleEndian.AppendUint32(w.data.raw, math.Float32bits(float32(x)))
			}
		}
		w.data.spill()
	}
}

func (w *floatWriter) begin()      { w.starts = w.data.position(w.starts) }
func (w *floatWriter) held() int64 { return int64(cap(w.data.raw)) }
func (w *floatWriter) reset()      { w.data.reset(); w.starts = w.starts[:0] }
func (w *floatWriter) finish() ([]stream, columnEncoding, []uint64) {
	w.data.finish()
	return []stream{{streamData, &w.data}}, columnEncoding{}, w.starts
}

// decimalWriter writes decimals as numbers of any length, and the scale for each of them.
type decimalWriter struct {
	column *columnWriter
	data   streamWriter
	scales intWriter
	starts []uint64
}

func (w *decimalWriter) write(v *Vector, from, to int) {
	count := 0
	for i := from; i < to; i++ {
		if v.IsNull(i) {
			continue
		}
		count++
		low, high := v.Decimal(i)
		w.column.group.decimal(uint64(low), high)
		w.data.raw = appendWide(w.data.raw, uint64(low), high)
		if count&1023 == 0 {
			w.data.spill()
		}
		if w.column.bloom != nil {
			w.column.out.text = appendShortDecimal(w.column.out.text[:0], low, high, w.column.typ.Scale)
			w.column.bloom.text(w.column.out.text)
		}
	}
	w.data.spill()
	w.scales.repeat(int64(w.column.typ.Scale), count)
}

// appendWide appends a number of 128 bits with the sign in the lowest bit, 7 bits in a byte.
func appendWide(to []byte, low uint64, high int64) []byte {
	if high == int64(low)>>63 {
		return binary.AppendVarint(to, int64(low))
	}
	upper := uint64(high)<<1 | low>>63
	lower := low << 1
	if high < 0 {
		upper, lower = ^upper, ^lower
	}
	for upper != 0 || lower >= 0x80 {
		to = append(to, byte(lower)|0x80)
		lower = lower>>7 | upper<<57
		upper >>= 7
	}
	return append(to, byte(lower))
}

func (w *decimalWriter) begin() {
	w.starts = w.scales.position(w.data.position(w.starts))
}
func (w *decimalWriter) held() int64 { return int64(cap(w.data.raw) + cap(w.scales.raw)) }
func (w *decimalWriter) reset()      { w.data.reset(); w.scales.reset(); w.starts = w.starts[:0] }
func (w *decimalWriter) finish() ([]stream, columnEncoding, []uint64) {
	w.data.finish()
	w.scales.finish()
	return []stream{{streamData, &w.data}, {streamSecondary, &w.scales.streamWriter}}, columnEncoding{kind: encodingDirectV2}, w.starts
}
