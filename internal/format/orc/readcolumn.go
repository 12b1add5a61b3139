package orc

import (
	"fmt"
	"slices"
)

// columnReader reads a column of a stripe, and those below it.
type columnReader struct {
	typ      *Type
	name     string
	children []*columnReader
	present  *bitReader // nil if no value is NULL
	values   valueReader
	mask     []uint64
}

// valueReader reads the values of a column.
type valueReader interface {
	// read appends n values to v, of which count are not NULL. Bit i of mask is set if value i
	// is not NULL. A nil mask means no NULLs.
	read(v *Vector, n, count int, mask []uint64) error
	// fits returns how many of the next n values, at least 1, have together no more than about
	// limit bytes.
	fits(n, limit int) int
	seek(positions []uint64) error
	end() error
}

// maxElements is how many elements a list or map can have. A vector holds twice as many.
const maxElements = 1 << 24

// newColumnReader opens the streams of a column in the current stripe.
func (r *Rows) newColumnReader(t *Type, name string) (*columnReader, error) {
	c := &columnReader{typ: t, name: name}
	encoding := r.footer.encodings[t.id]
	var streams []*streamReader
	if s := r.stream(c, streamPresent); s != nil {
		streams = append(streams, s)
		c.present = &bitReader{byteReader: byteReader{streamReader: s}}
	}
	need := func(kind uint64) *streamReader {
		s := r.stream(c, kind)
		if s == nil {
			// A column without values may have no streams.
			s = &streamReader{rows: r, column: name, kind: kind, start: r.place.offset}
		}
		streams = append(streams, s)
		return s
	}
	isV1 := encoding.kind == encodingDirect || encoding.kind == encodingDictionary
	ints := func(kind uint64, signed bool) *intReader {
		return &intReader{streamReader: need(kind), signed: signed, isV1: isV1}
	}
	dictionary := encoding.kind == encodingDictionary || encoding.kind == encodingDictionaryV2
	switch t.Kind {
	case Struct:
	case Boolean:
		c.values = &booleanReader{bitReader{byteReader: byteReader{streamReader: need(streamData)}}}
	case Byte:
		c.values = &tinyReader{byteReader{streamReader: need(streamData)}}
	case Short, Int, Long:
		c.values = &integerReader{intReader: ints(streamData, true), kind: t.Kind}
	case Date:
		c.values = &integerReader{intReader: ints(streamData, true), kind: t.Kind, hybrid: r.file.hybrid && !r.file.options.ProlepticDates}
	case Float, Double:
		c.values = &floatReader{streamReader: need(streamData), double: t.Kind == Double}
	case String, Varchar, Char, Binary:
		if dictionary {
			c.values = &dictionaryReader{numbers: ints(streamData, false), lengths: ints(streamLength, false),
				bytes: need(streamDictionary), size: encoding.dictionary, trim: t.Kind == Char}
		} else {
			c.values = &textReader{lengths: ints(streamLength, false), bytes: need(streamData), trim: t.Kind == Char}
		}
	case Timestamp, TimestampInstant:
		values, err := r.newTimestampReader(t, ints(streamData, true), ints(streamSecondary, false))
		if err != nil {
			return nil, err
		}
		c.values = values
	case Decimal:
		c.values = &decimalReader{data: need(streamData), scales: ints(streamSecondary, true), scale: t.Scale, precision: t.Precision}
	case List, Map:
		c.values = &listReader{lengths: ints(streamLength, false), column: c}
	}
	if dictionary && t.Kind != String && t.Kind != Varchar && t.Kind != Char || encoding.kind > encodingDictionaryV2 {
		return nil, r.damaged(name, "the encoding %d does not suit the type %s", encoding.kind, t)
	}
	for _, s := range streams {
		if err := s.verify(r.streams[streamPlace{kind: s.kind, column: uint64(t.id)}].sum); err != nil {
			return nil, err
		}
	}
	for i, child := range t.Children {
		part := []string{"element"}
		switch t.Kind {
		case Struct:
			part = t.Names
		case Map:
			part = []string{"key", "value"}
		}
		reader, err := r.newColumnReader(child, name+"."+part[i])
		if err != nil {
			return nil, err
		}
		c.children = append(c.children, reader)
	}
	return c, nil
}

// read appends n values to v. parent says which of them the column above has.
func (c *columnReader) read(v *Vector, n int, parent []uint64) error {
	mask, count := parent, n
	if parent != nil {
		count = ones(parent, n)
	}
	if c.present != nil {
		words := (n + 63) / 64
		c.mask = slices.Grow(c.mask[:0], words+1)[:words]
		if err := c.present.bits(c.mask, count); err != nil {
			return err
		}
		there := ones(c.mask, count)
		if parent != nil {
			spreadBits(c.mask, parent, n)
		}
		if count = there; count < n {
			mask = c.mask
		}
	}
	if count == n {
		mask = nil
	}
	v.addValid(n, count, mask)
	if len(v.Children) < len(c.children) {
		v.Children = make([]Vector, len(c.children))
	}
	if c.values != nil {
		if err := c.values.read(v, n, count, mask); err != nil {
			return err
		}
	}
	if c.typ.Kind != Struct {
		return nil
	}
	for i, child := range c.children {
		if err := child.read(&v.Children[i], n, mask); err != nil {
			return err
		}
	}
	return nil
}

// fits returns how many of the next n values can be read at once.
func (c *columnReader) fits(n, limit int) int {
	if c.values != nil {
		n = c.values.fits(n, limit)
	}
	if c.typ.Kind == Struct {
		for _, child := range c.children {
			n = child.fits(n, limit)
		}
	}
	return n
}

// seek goes to the start of a row group.
func (c *columnReader) seek(r *Rows, group int) error {
	index, err := r.index(c)
	if err != nil {
		return err
	}
	if group >= len(index) {
		return r.damaged(c.name, "the row index has %d groups, and group %d is needed", len(index), group)
	}
	positions := index[group].positions
	if c.present != nil {
		if positions, err = c.present.seek(positions); err != nil {
			return err
		}
	}
	if c.values != nil {
		if err := c.values.seek(positions); err != nil {
			return err
		}
	}
	for _, child := range c.children {
		if err := child.seek(r, group); err != nil {
			return err
		}
	}
	return nil
}

// end checks that all streams were read to their ends.
func (c *columnReader) end() error {
	if c.present != nil {
		if err := c.present.end(); err != nil {
			return err
		}
	}
	if c.values != nil {
		if err := c.values.end(); err != nil {
			return err
		}
	}
	for _, child := range c.children {
		if err := child.end(); err != nil {
			return err
		}
	}
	return nil
}

// listReader reads how many elements lists and maps have, and then the elements.
type listReader struct {
	lengths *intReader
	column  *columnReader
}

func (r *listReader) read(v *Vector, n, count int, mask []uint64) error {
	lengths, err := r.lengths.next(count)
	if err != nil {
		return err
	}
	if len(v.Offsets) == 0 {
		v.Offsets = append(v.Offsets, 0)
	}
	start := v.Offsets[len(v.Offsets)-1]
	end := int64(start)
	at := 0
	for i := range n {
		if isSet(mask, i) {
			k := lengths[at]
			at++
			if k < 0 || k > maxElements || end+k > 2*maxElements {
				return r.lengths.damaged(fmt.Errorf("a list has %d elements", uint64(k)))
			}
			end += k
		}
		v.Offsets = append(v.Offsets, int32(end))
	}
	for i, child := range r.column.children {
		// Elements are read in parts, so that a wrong length does not cost memory for values that are not there.
		for left := int(end) - int(start); left > 0; {
			k := min(left, 1<<16)
			if err := child.read(&v.Children[i], k, nil); err != nil {
				return err
			}
			left -= k
		}
	}
	return nil
}

func (r *listReader) fits(n, limit int) int {
	lengths := r.lengths.peek(n)
	n = fitting(lengths, n, int64(max(1, limit/16)))
	elements := 0
	for _, k := range lengths[:min(n, len(lengths))] {
		elements += int(min(max(k, 0), maxElements))
	}
	if elements == 0 {
		return n
	}
	fit := elements
	for _, child := range r.column.children {
		fit = child.fits(fit, limit)
	}
	if fit == elements {
		return n
	}
	return fitting(lengths, n, int64(fit))
}

func (r *listReader) seek(positions []uint64) error {
	_, err := r.lengths.seek(positions)
	return err
}

func (r *listReader) end() error { return r.lengths.end() }
