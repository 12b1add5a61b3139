package parquetfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/parquet-go/parquet-go/encoding/alp"
	"github.com/parquet-go/parquet-go/format"

	"github.com/weft-hadoop/weft/plugins"
)

// plainDictionary is the dictionary encoding of pages of version 1.
//
//lint:ignore SA1019 Hive writes it, and old readers know no other.
const plainDictionary = format.PlainDictionary

// page is a page of a leaf, decoded.
type page struct {
	definitions, repetitions []uint8 // empty if the column has no such levels, or if no value is NULL
	count                    int     // levels
	// values are those that are not NULL. If isIndexed, indexes into the dictionary take their place.
	values    plugins.Vector
	indexes   []int32
	isIndexed bool

	scratch []byte
}

// decodeV1 decodes a page in which the levels are compressed with the values.
func (p *page) decodeV1(b *branch, h format.DataPageHeader, data []byte, dictionary *plugins.Vector) error {
	p.count = int(h.NumValues)
	for _, l := range []struct {
		levels  *[]uint8
		highest uint8
		format.Encoding
	}{{&p.repetitions, b.repetition, h.RepetitionLevelEncoding}, {&p.definitions, b.definition, h.DefinitionLevelEncoding}} {
		*l.levels = (*l.levels)[:0]
		if l.highest == 0 {
			continue
		}
		width := levelBits(l.highest)
		if l.Encoding == format.BitPacked { // the highest bit first; long out of use
			size := (width*p.count + 7) / 8
			if len(data) < size {
				return io.ErrUnexpectedEOF
			}
			*l.levels, data = appendOldLevels(*l.levels, data, width, p.count), data[size:]
			continue
		}
		if len(data) < 4 || uint64(binary.LittleEndian.Uint32(data)) > uint64(len(data)-4) {
			return io.ErrUnexpectedEOF
		}
		size := int(binary.LittleEndian.Uint32(data))
		var err error
		if *l.levels, err = decodeRuns(*l.levels, data[4:4+size], width, p.count); err != nil {
			return fmt.Errorf("levels: %w", err)
		}
		data = data[4+size:]
	}
	return p.decodeValues(b, h.Encoding, data, dictionary)
}

func appendOldLevels(dst []uint8, data []byte, width, count int) []uint8 {
	for i := range count {
		var level uint8
		for bit := i * width; bit < (i+1)*width; bit++ {
			level = level<<1 | data[bit/8]>>(7-bit%8)&1
		}
		dst = append(dst, level)
	}
	return dst
}

// decodeV2 decodes the levels and values of a page that keeps them apart.
func (p *page) decodeV2(b *branch, h format.DataPageHeaderV2, repetitions, definitions, data []byte, dictionary *plugins.Vector) error {
	p.count = int(h.NumValues)
	var errs [2]error
	p.repetitions, p.definitions = p.repetitions[:0], p.definitions[:0]
	if b.repetition > 0 {
		p.repetitions, errs[0] = decodeRuns(p.repetitions, repetitions, levelBits(b.repetition), p.count)
	}
	if b.definition > 0 {
		p.definitions, errs[1] = decodeRuns(p.definitions, definitions, levelBits(b.definition), p.count)
	}
	if err := errors.Join(errs[:]...); err != nil {
		return fmt.Errorf("levels: %w", err)
	}
	return p.decodeValues(b, h.Encoding, data, dictionary)
}

// decodeValues decodes the values behind the levels.
func (p *page) decodeValues(b *branch, encoding format.Encoding, data []byte, dictionary *plugins.Vector) error {
	present := p.count
	if bytes.Count(p.definitions, []byte{b.definition}) == p.count {
		p.definitions = p.definitions[:0]
	}
	for _, level := range p.definitions {
		if level > b.definition {
			return fmt.Errorf("a level of %d, where %d is the highest", level, b.definition)
		}
		if level < b.definition {
			present--
		}
	}
	p.isIndexed = encoding == plainDictionary || encoding == format.RLEDictionary
	p.values.Reset(b.value.column.Kind)
	p.indexes = p.indexes[:0]
	if present == 0 {
		return nil
	}
	if !p.isIndexed {
		return p.decodePlain(&p.values, b, encoding, data, present)
	}
	if dictionary == nil || len(data) == 0 {
		return errors.New("there is no dictionary")
	}
	var err error
	if p.indexes, err = decodeRuns(p.indexes, data[1:], int(data[0]), present); err != nil {
		return err
	}
	for _, i := range p.indexes {
		if uint(i) >= uint(dictionary.Len()) {
			return fmt.Errorf("value %d of a dictionary that has %d", i, dictionary.Len())
		}
	}
	return nil
}

// decodePlain appends count values of a page, or of a dictionary.
func (p *page) decodePlain(v *plugins.Vector, b *branch, encoding format.Encoding, data []byte, count int) error {
	add, size := b.value.append, b.value.size
	physical := b.element.Type.V
	switch {
	case encoding == format.Plain && physical == format.Boolean:
		if len(data)*8 < count {
			return errCount
		}
		for i := range count {
			v.AppendInt(int64(data[i/8] >> (i % 8) & 1))
		}
	case encoding == format.Plain && size == 0:
		return appendByteArrays(v, add, data, count)
	case encoding == format.Plain:
		if len(data)/size < count {
			return errCount
		}
		if v.Kind == plugins.KindInt64 {
			appendIntegers(v, data, size, count)
			return nil
		}
		for ; count > 0; count-- {
			add(v, data[:size])
			data = data[size:]
		}
	case encoding == format.RLE && physical == format.Boolean:
		if len(data) < 4 {
			return errCount
		}
		values, err := decodeRuns([]uint8(nil), data[4:], 1, count)
		for _, x := range values {
			v.AppendInt(int64(x))
		}
		return err
	case encoding == format.ByteStreamSplit && size > 0 && physical != format.Boolean:
		return p.joinStreams(v, b, data, count)
	case encoding == format.DeltaBinaryPacked && (physical == format.Int32 || physical == format.Int64):
		var room [8]byte
		_, n, err := decodeDeltas(func(x int64) {
			binary.LittleEndian.PutUint64(room[:], uint64(x))
			add(v, room[:size])
		}, data, count)
		if err == nil && n < count {
			err = errCount
		}
		return err
	case encoding == format.DeltaLengthByteArray && size == 0:
		return deltaLengths(v, add, data, count)
	case encoding == format.DeltaByteArray && (physical == format.ByteArray || physical == format.FixedLenByteArray):
		return p.deltaStrings(v, add, size, data, count)
	case encoding == format.ALP && (physical == format.Float || physical == format.Double):
		return decodeALP(v, physical, data, count)
	default:
		return unsupported("with parquet.writer.version=v1", "%s has the encoding %s", physical, encoding)
	}
	return nil
}

// appendIntegers appends signed integers without a call for each of them.
func appendIntegers(v *plugins.Vector, data []byte, size, count int) {
	ints := slices.Grow(v.Ints, count)
	for i := range count {
		ints = append(ints, integerOf(data[i*size:][:size]))
	}
	v.Ints = ints
	v.EndValues(count, nil)
}

// appendByteArrays appends values that have their length before them. Only decimals need decode.
func appendByteArrays(v *plugins.Vector, decode valueDecoder, data []byte, count int) error {
	isCopied := v.Kind != plugins.KindDecimal
	v.Data = slices.Grow(v.Data, len(data))
	for range count {
		if len(data) < 4 || uint32Of(data) > int64(len(data)-4) {
			return errCount
		}
		end := 4 + uint32Of(data)
		if isCopied {
			v.Data = append(v.Data, data[4:end]...)
			v.Offsets = append(v.Offsets, int32(len(v.Data)))
		} else {
			decode(v, data[4:end])
		}
		data = data[end:]
	}
	if isCopied {
		v.EndValues(count, nil)
	}
	return nil
}

// joinStreams decodes BYTE_STREAM_SPLIT: the first bytes of all values, then the second bytes, and so on.
func (p *page) joinStreams(v *plugins.Vector, b *branch, data []byte, count int) error {
	size := b.value.size
	if len(data)/size < count {
		return errCount
	}
	stride := len(data) / size
	value := make([]byte, size)
	for i := range count {
		for j := range value {
			value[j] = data[j*stride+i]
		}
		b.value.append(v, value)
	}
	return nil
}

func deltaLengths(v *plugins.Vector, add valueDecoder, data []byte, count int) error {
	lengths := make([]int64, 0, min(count, len(data)*8))
	data, n, err := decodeDeltas(func(x int64) { lengths = append(lengths, x) }, data, count)
	if err != nil {
		return err
	}
	if n < count {
		return errCount
	}
	for _, length := range lengths {
		if length < 0 || length > int64(len(data)) {
			return errCount
		}
		add(v, data[:length])
		data = data[length:]
	}
	return nil
}

// deltaStrings decodes DELTA_BYTE_ARRAY: each value shares a prefix with the previous one.
func (p *page) deltaStrings(v *plugins.Vector, add valueDecoder, size int, data []byte, count int) error {
	var prefixes, lengths []int64
	data, n, err := decodeDeltas(func(x int64) { prefixes = append(prefixes, x) }, data, count)
	if err != nil {
		return err
	}
	data, m, err := decodeDeltas(func(x int64) { lengths = append(lengths, x) }, data, count)
	if err != nil {
		return err
	}
	if n < count || m < count {
		return errCount
	}
	value := p.scratch[:0]
	total := 0
	for i, length := range lengths {
		if prefixes[i] < 0 || prefixes[i] > int64(len(value)) || length < 0 || length > int64(len(data)) {
			return errCount
		}
		value = append(value[:prefixes[i]], data[:length]...)
		data = data[length:]
		if total += len(value); total > maxPartBytes || size > 0 && len(value) != size {
			return errors.New("values of the wrong length")
		}
		add(v, value)
	}
	p.scratch = value
	return nil
}

func decodeALP(v *plugins.Vector, physical format.Type, data []byte, count int) error {
	if len(data) < 7 || int64(binary.LittleEndian.Uint32(data[3:])) != int64(count) {
		return errCount
	}
	if physical == format.Float {
		values, err := new(alp.Encoding).DecodeFloat(nil, data)
		for _, x := range values {
			v.AppendFloat(float64(x))
		}
		return err
	}
	values, err := new(alp.Encoding).DecodeDouble(nil, data)
	for _, x := range values {
		v.AppendFloat(x)
	}
	return err
}
