package orc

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
	// write writes the values [from, to).
	write(v *Vector, from, to int)
	// begin marks the start of a row group.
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

// write writes rows [from, to) of the vector.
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

// begin marks the start of a row group.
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

// validInts returns the values [from, to) without NULLs.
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
