package orc

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/bits"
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
	// read appends n values to v. Bit i of mask is set if value i is not NULL; count of them are. A
	// mask that is nil means that all are there.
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
	first := encoding.kind == encodingDirect || encoding.kind == encodingDictionary
	ints := func(kind uint64, signed bool) *intReader {
		return &intReader{streamReader: need(kind), signed: signed, first: first}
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
		c.values = &integerReader{intReader: ints(streamData, true), kind: t.Kind, hybrid: r.file.hybrid}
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

// seek goes to the begin of a row group.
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

type booleanReader struct{ bitReader }

func (r *booleanReader) read(v *Vector, n, count int, mask []uint64) error {
	var word uint64
	var err error
	left := 0
	for i := range n {
		if !isSet(mask, i) {
			v.Ints = append(v.Ints, 0)
			continue
		}
		if left == 0 {
			left = min(64, count)
			count -= left
			if word, err = r.word(left); err != nil {
				return err
			}
		}
		v.Ints = append(v.Ints, int64(word&1))
		word >>= 1
		left--
	}
	return nil
}

func (r *booleanReader) fits(n, _ int) int { return n }
func (r *booleanReader) seek(positions []uint64) error {
	_, err := r.bitReader.seek(positions)
	return err
}

type tinyReader struct{ byteReader }

func (r *tinyReader) read(v *Vector, n, count int, mask []uint64) error {
	p, err := r.next(count)
	if err != nil {
		return err
	}
	at := 0
	for i := range n {
		x := int64(0)
		if isSet(mask, i) {
			x = int64(int8(p[at]))
			at++
		}
		v.Ints = append(v.Ints, x)
	}
	return nil
}

func (r *tinyReader) fits(n, _ int) int { return n }
func (r *tinyReader) seek(positions []uint64) error {
	_, err := r.byteReader.seek(positions)
	return err
}

// integerReader reads smallint to bigint, and dates.
type integerReader struct {
	*intReader
	kind   Kind
	hybrid bool // dates before 1582 are those of the Julian calendar
}

func (r *integerReader) read(v *Vector, n, count int, mask []uint64) error {
	values, err := r.next(count)
	if err != nil {
		return err
	}
	if r.kind != Long {
		size := 31
		if r.kind == Short {
			size = 15
		}
		var all int64
		for _, x := range values {
			all |= x ^ x>>63
		}
		if all>>size != 0 {
			return r.damaged(fmt.Errorf("a value is too large for %s", r.kind))
		}
	}
	if r.hybrid {
		for i, x := range values {
			if x < firstGregorianDay {
				values[i] = gregorianDay(x)
			}
		}
	}
	v.Ints = spread(v.Ints, values, n, mask)
	return nil
}

func (r *integerReader) fits(n, _ int) int { return n }
func (r *integerReader) seek(positions []uint64) error {
	_, err := r.intReader.seek(positions)
	return err
}

type floatReader struct {
	*streamReader
	double bool
}

func (r *floatReader) read(v *Vector, n, count int, mask []uint64) error {
	size := 4
	if r.double {
		size = 8
	}
	var p []byte
	var err error
	for i := range n {
		if !isSet(mask, i) {
			v.Floats = append(v.Floats, 0)
			continue
		}
		if len(p) == 0 {
			k := min(count, 512)
			count -= k
			if p, err = r.take(k * size); err != nil {
				return r.damaged(err)
			}
		}
		if r.double {
			v.Floats = append(v.Floats, math.Float64frombits(binary.LittleEndian.Uint64(p)))
		} else {
			v.Floats = append(v.Floats, float64(math.Float32frombits(binary.LittleEndian.Uint32(p))))
		}
		p = p[size:]
	}
	return nil
}

func (r *floatReader) fits(n, _ int) int { return n }
func (r *floatReader) seek(positions []uint64) error {
	_, err := r.streamReader.seek(positions)
	if err != nil {
		err = r.damaged(err)
	}
	return err
}

// decimalReader reads numbers of up to 38 digits, each with its scale.
type decimalReader struct {
	data             *streamReader
	scales           *intReader
	scale, precision int
}

func (r *decimalReader) read(v *Vector, n, count int, mask []uint64) error {
	scales, err := r.scales.next(count)
	if err != nil {
		return err
	}
	at := 0
	for i := range n {
		if !isSet(mask, i) {
			v.addDecimal(0, 0)
			continue
		}
		low, high, err := r.number()
		if err != nil {
			return r.data.damaged(err)
		}
		if scales[at] == int64(r.scale) && fitsDigits(low, high, r.precision) {
			v.addDecimal(int64(low), high)
		} else if err := r.addRescaled(v, low, high, int(scales[at])); err != nil {
			return r.data.damaged(err)
		}
		at++
	}
	return nil
}

// addRescaled adds a decimal that has another scale than its type, or too many digits.
func (r *decimalReader) addRescaled(v *Vector, low uint64, high int64, scale int) error {
	const maxScale = 1000
	if scale < -maxScale || scale > maxScale {
		return fmt.Errorf("a decimal has the scale %d", scale)
	}
	if low, high, ok := rescale(low, high, scale, r.scale); ok && fitsDigits(low, high, r.precision) {
		v.addDecimal(int64(low), high)
		return nil
	}
	text := append(AppendDecimal(nil, int64(low), high, max(scale, 0)), bytes.Repeat([]byte{'0'}, max(-scale, 0))...)
	if !r.data.rows.file.options.KeepLongDecimals {
		return fmt.Errorf("%s does not fit into decimal(%d,%d)", text, r.precision, r.scale)
	}
	if v.LongDecimals == nil {
		v.LongDecimals = map[int]string{}
	}
	v.LongDecimals[len(v.Ints)] = string(text)
	v.addDecimal(0, 0)
	return nil
}

// number reads 128 bits with the sign in the lowest one, 7 bits in a byte.
func (r *decimalReader) number() (uint64, int64, error) {
	var lower, upper uint64
	for shift := 0; ; shift += 7 {
		b, err := r.data.byte()
		if err != nil {
			return 0, 0, err
		}
		part := uint64(b & 0x7f)
		switch {
		case shift < 64:
			lower |= part << shift
			if shift > 57 {
				upper |= part >> (64 - shift)
			}
		case shift < 126:
			upper |= part << (shift - 64)
		case shift == 126 && part < 4:
			upper |= part << 62
		case part != 0:
			return 0, 0, errors.New("a decimal is longer than 128 bits")
		}
		if b < 0x80 {
			break
		}
		if shift > 1000 {
			return 0, 0, errors.New("a decimal does not end")
		}
	}
	sign := -(lower & 1)
	lower = lower>>1 | upper<<63
	upper >>= 1
	return lower ^ sign, int64(upper ^ sign), nil
}

func (v *Vector) addDecimal(low, high int64) {
	v.Ints = append(v.Ints, low)
	if len(v.High) == 0 {
		if high == low>>63 {
			return
		}
		for _, x := range v.Ints[:len(v.Ints)-1] {
			v.High = append(v.High, x>>63)
		}
	}
	v.High = append(v.High, high)
}

func (r *decimalReader) fits(n, _ int) int { return n }

func (r *decimalReader) seek(positions []uint64) error {
	positions, err := r.data.seek(positions)
	if err != nil {
		return r.data.damaged(err)
	}
	_, err = r.scales.seek(positions)
	return err
}

func (r *decimalReader) end() error {
	if err := r.data.end(); err != nil {
		return err
	}
	return r.scales.end()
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
