package orc

import "unicode/utf8"

// dictionaryLimit is the largest share of different texts for which a column has a dictionary.
const dictionaryLimit = 0.8

// textWriter writes texts and binaries: either directly, their bytes and lengths, or as numbers in a
// dictionary. A column begins with a dictionary. After the first row group, and at the end of each
// stripe, it changes to direct texts for good if too many of them are different.
type textWriter struct {
	column     *columnWriter
	bytes      streamWriter // the texts, or those of the dictionary
	lengths    intWriter
	numbers    intWriter // in the dictionary
	direct     bool
	checked    bool    // the first row group is over
	rows       []int32 // the texts of the stripe as numbers in the dictionary
	groups     []int   // where in rows the row groups begin
	starts     []uint64
	dictionary *dictionary
}

func newTextWriter(column *columnWriter, bytes streamWriter, lengths, numbers intWriter) *textWriter {
	w := &textWriter{column: column, bytes: bytes, lengths: lengths, numbers: numbers}
	if w.direct = column.typ.Kind == Binary; !w.direct {
		w.dictionary = newDictionary()
	}
	return w
}

func (w *textWriter) write(v *Vector, from, to int) {
	if w.column.typ.Kind == Char {
		v, from, to = w.padded(v, from, to)
	}
	if w.column.typ.Kind != Binary {
		w.collect(v, from, to)
	}
	if w.direct {
		w.writeDirect(v, from, to)
	}
}

// collect adds texts to the statistics and to the dictionary.
func (w *textWriter) collect(v *Vector, from, to int) {
	group := &w.column.group
	if w.direct {
		for i := from; i < to; i++ {
			if !v.IsNull(i) {
				group.text(v.Bytes(i))
			}
		}
		return
	}
	var size int64
	this := int32(len(w.groups))
	for i := from; i < to; i++ {
		if v.IsNull(i) {
			continue
		}
		text := v.Bytes(i)
		size += int64(len(text))
		number := w.dictionary.add(text)
		w.rows = append(w.rows, number)
		if w.dictionary.seen[number] != this {
			w.dictionary.seen[number] = this
			group.text(text)
			w.column.bloom.text(text)
		}
	}
	group.length(size)
}

func (w *textWriter) writeDirect(v *Vector, from, to int) {
	eachRun(v, from, to, func(from, to int) { w.bytes.append(v.Data[v.Offsets[from]:v.Offsets[to]]) })
	lengths := w.column.out.lengths(v, from, to)
	w.lengths.write(lengths)
	var size int64
	for _, n := range lengths {
		size += n
	}
	w.column.group.length(size)
	if w.column.bloom == nil {
		return
	}
	for i := from; i < to; i++ {
		if !v.IsNull(i) {
			w.column.bloom.text(v.Bytes(i))
		}
	}
}

// padded returns a copy with spaces behind texts that are shorter than the type says, as Hive writes
// them.
func (w *textWriter) padded(v *Vector, from, to int) (*Vector, int, int) {
	p := &w.column.out.padded
	p.Reset()
	p.Offsets = append(p.Offsets, 0)
	for i := from; i < to; i++ {
		if v.IsNull(i) {
			continue
		}
		text := v.Bytes(i)
		p.Data = append(p.Data, text...)
		for n := utf8.RuneCount(text); n < w.column.typ.Length; n++ {
			p.Data = append(p.Data, ' ')
		}
		p.Offsets = append(p.Offsets, int32(len(p.Data)))
	}
	return p, 0, len(p.Offsets) - 1
}

func (w *textWriter) begin() {
	if w.direct {
		w.starts = w.lengths.position(w.bytes.position(w.starts))
		return
	}
	w.groups = append(w.groups, len(w.rows))
	if !w.checked && len(w.rows) > 0 {
		w.checked = true
		w.check()
	}
}

// check switches to direct encoding if too many texts are distinct.
func (w *textWriter) check() {
	if float64(len(w.dictionary.ends)) <= dictionaryLimit*float64(len(w.rows)) {
		return
	}
	w.direct = true
	groups := w.groups
	lengths := w.column.out.ints[:0]
	for i, number := range w.rows {
		if len(groups) > 0 && groups[0] == i {
			w.lengths.write(lengths)
			lengths = lengths[:0]
		}
		for len(groups) > 0 && groups[0] == i {
			w.starts = w.lengths.position(w.bytes.position(w.starts))
			groups = groups[1:]
		}
		text := w.dictionary.text(number)
		w.bytes.append(text)
		if lengths = append(lengths, int64(len(text))); len(lengths) == 4*maxRun {
			w.lengths.write(lengths)
			lengths = lengths[:0]
		}
	}
	w.lengths.write(lengths)
	w.column.out.ints = lengths
	for range groups {
		w.starts = w.lengths.position(w.bytes.position(w.starts))
	}
	w.dictionary, w.rows, w.groups = nil, nil, nil
}

func (w *textWriter) held() int64 {
	held := int64(cap(w.bytes.raw) + cap(w.lengths.raw) + cap(w.numbers.raw) + 8*cap(w.lengths.held))
	if w.dictionary != nil {
		held += w.dictionary.memory() + int64(cap(w.rows))*4
	}
	return held
}

func (w *textWriter) finish() ([]stream, columnEncoding, []uint64) {
	if !w.direct && len(w.rows) > 0 {
		w.check()
	}
	if w.direct {
		w.bytes.finish()
		w.lengths.finish()
		return []stream{{streamData, &w.bytes}, {streamLength, &w.lengths.streamWriter}}, columnEncoding{kind: encodingDirectV2}, w.starts
	}
	order := w.dictionary.sorted()
	place := make([]int64, len(order))
	for at, number := range order {
		text := w.dictionary.text(number)
		place[number] = int64(at)
		w.bytes.append(text)
		w.lengths.write([]int64{int64(len(text))})
	}
	for i, start := range w.groups {
		w.starts = w.numbers.position(w.starts)
		end := len(w.rows)
		if i+1 < len(w.groups) {
			end = w.groups[i+1]
		}
		var part [maxRun]int64
		for rows := w.rows[start:end]; len(rows) > 0; {
			n := min(len(rows), maxRun)
			for j, number := range rows[:n] {
				part[j] = place[number]
			}
			w.numbers.write(part[:n])
			rows = rows[n:]
		}
	}
	w.bytes.finish()
	w.lengths.finish()
	w.numbers.finish()
	return []stream{{streamData, &w.numbers.streamWriter}, {streamLength, &w.lengths.streamWriter}, {streamDictionary, &w.bytes}},
		columnEncoding{kind: encodingDictionaryV2, dictionary: int64(len(order))}, w.starts
}

func (w *textWriter) reset() {
	w.bytes.reset()
	w.lengths.reset()
	w.numbers.reset()
	w.starts = w.starts[:0]
	if w.dictionary != nil {
		// Memory that is kept counts for the next stripe, and could end it after its first rows.
		w.dictionary, w.rows, w.groups = newDictionary(), nil, w.groups[:0]
	}
}
