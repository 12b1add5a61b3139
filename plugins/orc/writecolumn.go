package orc

import (
	"encoding/binary"
	"math"
	"math/bits"
	"time"
)

// columnWriter writes a column and those below it.
type columnWriter struct {
	typ      *Type
	out      *output
	children []*columnWriter
	present  bitWriter
	values   valueWriter // nil for a struct
	hasNull  bool        // in this stripe

	group, stripe, file collector
	bloom               *bloomWriter // nil without one

	// The row index: for each group, where it begins in present and in the other streams, and its
	// statistics.
	starts     []uint64
	statistics [][]byte
}

// stream is a finished stream of a stripe.
type stream struct {
	kind uint64
	*streamWriter
}

// valueWriter writes the values of a column that are not NULL.
type valueWriter interface {
	// write writes the values from to to-1.
	write(v *Vector, from, to int)
	// begin marks the begin of a row group.
	begin()
	// finish ends the stripe. It returns the streams, the encoding, and for each group the places
	// at which it begins.
	finish() ([]stream, columnEncoding, []uint64)
	// held is the memory that is in use, besides the arena.
	held() int64
	reset()
}

func newColumnWriter(t *Type, out *output, o *WriterOptions) *columnWriter {
	w := &columnWriter{typ: t, out: out, present: bitWriter{byteWriter: byteWriter{streamWriter: streamWriter{out: out}}}}
	w.group.typ, w.stripe.typ, w.file.typ = t, t, t
	plain := func() streamWriter { return streamWriter{out: out} }
	ints := func(signed bool) intWriter { return intWriter{streamWriter: plain(), signed: signed} }
	switch t.Kind {
	case Struct:
	case Boolean:
		w.values = &booleanWriter{column: w, data: bitWriter{byteWriter: byteWriter{streamWriter: plain()}}}
	case Byte:
		w.values = &tinyWriter{column: w, data: byteWriter{streamWriter: plain()}}
	case Short, Int, Long, Date:
		w.values = &integerWriter{column: w, data: ints(true)}
	case Float, Double:
		w.values = &floatWriter{column: w, data: plain()}
	case String, Varchar, Char, Binary:
		w.values = newTextWriter(w, plain(), ints(false), ints(false))
	case Timestamp, TimestampInstant:
		w.values = &timestampWriter{column: w, seconds: ints(true), nanos: ints(false)}
	case Decimal:
		w.values = &decimalWriter{column: w, data: plain(), scales: ints(true)}
	case List, Map:
		w.values = &listWriter{column: w, lengths: ints(false)}
	}
	for _, child := range t.Children {
		w.children = append(w.children, newColumnWriter(child, out, o))
	}
	if o.bloom[t.id] {
		w.bloom = newBloomWriter(o.RowIndexStride, o.BloomFilterRate)
	}
	return w
}

// write writes rows from to to-1 of the vector.
func (w *columnWriter) write(v *Vector, from, to int) {
	nulls := v.nullsIn(from, to)
	w.group.values += int64(to - from - nulls)
	if nulls > 0 {
		w.hasNull, w.group.hasNull = true, true
	}
	for i := from; i < to; {
		word, n := ^uint64(0), min(64-i&63, to-i)
		if nulls > 0 {
			word = v.Valid[i>>6] >> (i & 63)
		}
		w.present.write(word, n)
		i += n
	}
	if nulls == to-from {
		return
	}
	if w.values != nil {
		w.values.write(v, from, to)
	}
	switch w.typ.Kind {
	case Struct:
		eachRun(v, from, to, func(from, to int) {
			for i, child := range w.children {
				child.write(&v.Children[i], from, to)
			}
		})
	case List, Map:
		eachRun(v, from, to, func(from, to int) {
			if from, to := int(v.Offsets[from]), int(v.Offsets[to]); from < to {
				for i, child := range w.children {
					child.write(&v.Children[i], from, to)
				}
			}
		})
	}
}

// eachRun calls run with every range of values that has no NULL.
func eachRun(v *Vector, from, to int, run func(from, to int)) {
	if v.Nulls == 0 {
		run(from, to)
		return
	}
	for i := from; i < to; {
		if v.IsNull(i) {
			i++
			continue
		}
		start := i
		for i < to && !v.IsNull(i) {
			i++
		}
		run(start, i)
	}
}

// begin marks the begin of a row group.
func (w *columnWriter) begin() {
	w.starts = w.present.position(w.starts)
	if w.values != nil {
		w.values.begin()
	}
	for _, child := range w.children {
		child.begin()
	}
}

// end ends a row group.
func (w *columnWriter) end() {
	w.statistics = append(w.statistics, w.group.append(nil))
	w.stripe.merge(&w.group)
	w.group.reset()
	if w.bloom != nil {
		w.bloom.end()
	}
	for _, child := range w.children {
		child.end()
	}
}

// held is the memory that the column uses, besides the arena.
func (w *columnWriter) held() int64 {
	held := int64(cap(w.present.raw) + cap(w.present.held) + cap(w.starts)*8 + len(w.statistics)*64)
	if w.values != nil {
		held += w.values.held()
	}
	if w.bloom != nil {
		held += w.bloom.memory()
	}
	for _, child := range w.children {
		held += child.held()
	}
	return held
}

// pending is about how many bytes of the file will be added to those in the arena.
func (w *columnWriter) pending() int64 {
	var n int64
	w.each(func(c *columnWriter) {
		if c.values != nil {
			n += c.values.held() / 4
		}
	})
	return n
}

// each calls do with the column and those below it, in the order of their numbers.
func (w *columnWriter) each(do func(c *columnWriter)) {
	do(w)
	for _, child := range w.children {
		child.each(do)
	}
}

// finished is what a column has to write at the end of a stripe.
type finished struct {
	column   *columnWriter
	streams  []stream
	encoding columnEncoding
	index    []byte // message RowIndex
	bloom    []byte // message BloomFilterIndex
}

// finish ends the stripe and appends the column and those below it.
func (w *columnWriter) finish(to []finished) []finished {
	f := finished{column: w}
	perGroup := len(w.starts) / max(1, len(w.statistics))
	var places []uint64
	if w.values != nil {
		f.streams, f.encoding, places = w.values.finish()
	}
	if w.hasNull {
		w.present.finish()
		f.streams = append([]stream{{streamPresent, &w.present.streamWriter}}, f.streams...)
	}
	perValue := len(places) / max(1, len(w.statistics))
	var entry []byte
	var positions []uint64
	for i, s := range w.statistics {
		positions = positions[:0]
		if w.hasNull {
			positions = append(positions, w.starts[i*perGroup:(i+1)*perGroup]...)
		}
		positions = append(positions, places[i*perValue:(i+1)*perValue]...)
		entry = appendBytes(appendPacked(entry[:0], 1, positions), 2, s)
		f.index = appendBytes(f.index, 1, entry)
	}
	if w.bloom != nil {
		f.bloom, f.encoding.bloom = w.bloom.message, 1
	}
	to = append(to, f)
	for _, child := range w.children {
		to = child.finish(to)
	}
	return to
}

// reset prepares the next stripe.
func (w *columnWriter) reset() {
	w.file.merge(&w.stripe)
	w.stripe.reset()
	w.present.reset()
	w.hasNull = false
	w.starts = w.starts[:0]
	clear(w.statistics)
	w.statistics = w.statistics[:0]
	if w.values != nil {
		w.values.reset()
	}
	if w.bloom != nil {
		w.bloom.reset()
	}
	for _, child := range w.children {
		child.reset()
	}
}

// validInts returns the values from to to-1 without NULLs.
func (w *columnWriter) validInts(v *Vector, ints []int64, from, to int) []int64 {
	if v.Nulls == 0 {
		return ints[from:to]
	}
	w.out.ints = w.out.ints[:0]
	for i := from; i < to; i++ {
		if !v.IsNull(i) {
			w.out.ints = append(w.out.ints, ints[i])
		}
	}
	return w.out.ints
}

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

// timestampWriter writes seconds since 2015, and nanoseconds.
type timestampWriter struct {
	column         *columnWriter
	seconds, nanos intWriter
	starts         []uint64
}

// epoch2015 is the second at which timestamps begin in UTC.
const epoch2015 = 1_420_070_400

const microsPerSecond = 1_000_000

func (w *timestampWriter) write(v *Vector, from, to int) {
	seconds, nanos := w.column.out.ints[:0], w.column.out.more[:0]
	start := int64(epoch2015)
	zone := w.column.out.zone
	local := w.column.typ.Kind == Timestamp && zone != time.UTC
	if local {
		start = time.Date(2015, 1, 1, 0, 0, 0, 0, zone).Unix()
	}
	low, high := int64(math.MaxInt64), int64(math.MinInt64)
	var any int64
	for i := from; i < to; i++ {
		if v.IsNull(i) {
			continue
		}
		micros := v.Ints[i]
		low, high = min(low, micros), max(high, micros)
		second := micros / microsPerSecond
		rest := micros - second*microsPerSecond
		if rest < 0 {
			second--
			rest += microsPerSecond
		}
		if local {
			second = instantOf(second, zone)
		}
		rest *= 1000
		if len(v.Nanos) > 0 {
			rest += int64(v.Nanos[i])
			high = max(high, micros+1) // statistics have whole milliseconds, and must not end before the value
		}
		if second < 0 && rest >= 1_000_000 {
			second++ // readers take it off again
		}
		if rest != 0 {
			rest = shortNanos(rest)
			any |= rest
		}
		seconds, nanos = append(seconds, second-start), append(nanos, rest)
	}
	w.column.out.ints, w.column.out.more = seconds, nanos
	w.seconds.write(seconds)
	if any == 0 {
		w.nanos.repeat(0, len(nanos))
	} else {
		w.nanos.write(nanos)
	}
	w.column.group.rangeOf(low, high)
	if w.column.bloom != nil {
		eachRun(v, from, to, func(from, to int) {
			for _, micros := range v.Ints[from:to] {
				w.column.bloom.int(floorDiv(micros, 1000))
			}
		})
	}
}

// instantOf returns the second at which clocks of the zone show second.
func instantOf(second int64, zone *time.Location) int64 {
	t := time.Unix(second, 0).UTC()
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), 0, zone).Unix()
}

// shortNanos leaves out zeros at the end, if there are at least two: the lowest 3 bits say how
// many, less 1.
func shortNanos(n int64) int64 {
	if n%100 != 0 {
		return n << 3
	}
	n /= 100
	zeros := int64(1)
	for n%10 == 0 && zeros < 7 {
		n /= 10
		zeros++
	}
	return n<<3 | zeros
}

func (w *timestampWriter) begin() {
	w.starts = w.nanos.position(w.seconds.position(w.starts))
}
func (w *timestampWriter) held() int64 {
	return int64(cap(w.seconds.raw) + cap(w.nanos.raw) + 8*(cap(w.seconds.held)+cap(w.nanos.held)))
}
func (w *timestampWriter) reset() { w.seconds.reset(); w.nanos.reset(); w.starts = w.starts[:0] }
func (w *timestampWriter) finish() ([]stream, columnEncoding, []uint64) {
	w.seconds.finish()
	w.nanos.finish()
	return []stream{{streamData, &w.seconds.streamWriter}, {streamSecondary, &w.nanos.streamWriter}},
		columnEncoding{kind: encodingDirectV2}, w.starts
}

// listWriter writes how many elements lists and maps have.
type listWriter struct {
	column  *columnWriter
	lengths intWriter
	starts  []uint64
}

func (w *listWriter) write(v *Vector, from, to int) {
	lengths := w.column.out.lengths(v, from, to)
	w.lengths.write(lengths)
	w.column.group.ints(lengths)
}

// lengths returns the lengths of the values that are not NULL.
func (o *output) lengths(v *Vector, from, to int) []int64 {
	lengths := o.ints[:0]
	for i := from; i < to; i++ {
		if !v.IsNull(i) {
			lengths = append(lengths, int64(v.Offsets[i+1]-v.Offsets[i]))
		}
	}
	o.ints = lengths
	return lengths
}

func (w *listWriter) begin()      { w.starts = w.lengths.position(w.starts) }
func (w *listWriter) held() int64 { return int64(cap(w.lengths.raw) + cap(w.lengths.held)*8) }
func (w *listWriter) reset()      { w.lengths.reset(); w.starts = w.starts[:0] }
func (w *listWriter) finish() ([]stream, columnEncoding, []uint64) {
	w.lengths.finish()
	return []stream{{streamLength, &w.lengths.streamWriter}}, columnEncoding{kind: encodingDirectV2}, w.starts
}
