package parquetfile

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"math/bits"
	"uuid"

	"github.com/parquet-go/parquet-go/encoding/rle"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/rowblock"
	"github.com/weft-hadoop/weft/plugins"
)

// levels are the largest levels of a column, or of a group of the schema.
type levels struct{ definition, repetition uint8 }

// column writes the pages of one leaf of the schema.
type column struct {
	plugins.Column
	levels
	path     []string
	physical format.Type
	// size of a value in bytes; 0 for byte arrays, which have their length before them.
	size int
	// stamper converts the values of INT96, if it has a zone.
	stamper hivetype.Stamper
	// isJulian says that early values are stored in the Julian calendar, without the stamper.
	isJulian bool
	// isInMillis says that the values are times without a fraction of a millisecond, and are stored in that unit.
	isInMillis bool

	// The open page: levels of all values, and those that are not NULL in PLAIN encoding. Bits
	// are bytes until the page ends.
	definitions, repetitions []byte
	values                   []byte
	present                  int   // number of values that are not NULL
	err                      error // about one of the values

	dictionary dictionary
	// chunk are the finished pages of the row group.
	chunk      store
	pages      int
	plainPages int
	count      int64 // values, with NULLs
	nulls      int64
	rawBytes   int64 // of the pages, before compression
	statistics statistics

	*pageEncoder
}

// pageEncoder has the compressor and the buffers that all columns of a file share.
type pageEncoder struct {
	codec        format.CompressionCodec
	compress     compressor // nil for none
	body, packed []byte
	header       bytes.Buffer
	encoder      thrift.Encoder
}

func newPageEncoder(c codec) (e *pageEncoder, err error) {
	e = &pageEncoder{codec: c.id}
	e.encoder.Reset(new(thrift.CompactProtocol).NewWriter(&e.header))
	if c.newCompressor != nil {
		e.compress, err = c.newCompressor()
	}
	return e, err
}

func (w *writer) newColumn(e format.SchemaElement, c plugins.Column, l levels, path []string) *column {
	result := &column{Column: c, levels: l, path: path, physical: e.Type.V, pageEncoder: w.encoder}
	switch e.Type.V {
	case format.Boolean:
		result.size = 1
	case format.Int32, format.Float:
		result.size, result.isJulian = 4, w.options.isJulian && c.Kind == plugins.KindDate
	case format.Int64, format.Double:
		result.size = 8
	case format.Int96:
		result.size, result.stamper.Clock = 12, w.options.clock
		result.isJulian = w.options.isJulian
	case format.FixedLenByteArray:
		result.size = int(e.TypeLength.V)
	}
	result.statistics.order, result.statistics.size = orderOf(e), result.size
	result.dictionary.allowed = !w.options.isPlain && e.Type.V != format.Boolean
	return result
}

// add appends the values [from, to) of a column that is not nested.
func (c *column) add(v *plugins.Vector, from, to int) {
	if v.Nulls == 0 {
		c.definitions = appendRun(c.definitions, c.definition, to-from)
		c.append(v, from, to)
		return
	}
	for i := from; i < to; i++ {
		if v.IsNull(i) {
			c.definitions = append(c.definitions, 0)
			continue
		}
		begin := i
		for i < to && !v.IsNull(i) {
			c.definitions = append(c.definitions, c.definition)
			i++
		}
		c.append(v, begin, i)
		i--
	}
}

// append appends values that are not NULL.
func (c *column) append(v *plugins.Vector, from, to int) {
	dst := rowblock.Grow(c.values, c.size*(to-from))
	if c.isInMillis {
		for _, x := range v.Ints[from:to] {
			dst = binary.LittleEndian.AppendUint64(dst, uint64(x/1000))[:len(dst)+c.size]
		}
		c.values, c.present = dst, c.present+to-from
		return
	}
	switch c.physical {
	case format.Boolean:
		for _, x := range v.Ints[from:to] {
			dst = append(dst, byte(x))
		}
	case format.Int32:
		for _, x := range v.Ints[from:to] {
			if c.isJulian {
				x = inJulian(x*microsPerDay) / microsPerDay
			}
			dst = binary.LittleEndian.AppendUint32(dst, uint32(x))
		}
	case format.Int64:
		for _, x := range v.Ints[from:to] {
			dst = binary.LittleEndian.AppendUint64(dst, uint64(x))
		}
	case format.Int96:
		for _, x := range v.Ints[from:to] {
			if c.stamper.Zone != nil {
				x, _ = c.stamper.Stamp(x) // refuse has looked at it
			} else if c.isJulian {
				x = inJulian(x)
			}
			dst = appendInt96(dst, x)
		}
	case format.Float:
		for _, x := range v.Floats[from:to] {
			dst = binary.LittleEndian.AppendUint32(dst, math.Float32bits(float32(x)))
		}
	case format.Double:
		for _, x := range v.Floats[from:to] {
			dst = binary.LittleEndian.AppendUint64(dst, math.Float64bits(x))
		}
	case format.ByteArray:
		start := v.Offsets[from]
		dst = rowblock.Grow(dst, 4*(to-from)+int(v.Offsets[to]-start))
		for _, end := range v.Offsets[from+1 : to+1] {
			dst = binary.LittleEndian.AppendUint32(dst, uint32(end-start))
			dst = append(dst, v.Data[start:end]...)
			start = end
		}
	case format.FixedLenByteArray:
		for i := from; i < to; i++ {
			var ok bool
			if c.Kind == plugins.KindBytes {
				dst = append(dst, v.Bytes(i)...)
			} else if c.Kind == plugins.KindString {
				var id uuid.UUID
				err := id.UnmarshalText(v.Bytes(i))
				dst, c.err = append(dst, id[:]...), cmp.Or(c.err, err)
			} else if dst, ok = appendUnscaled(dst, v.Bytes(i), c.Scale, c.size); !ok {
				c.err = fmt.Errorf("column %q: %q is not a decimal of the scale %d", c.path[0], v.Bytes(i), c.Scale)
			}
		}
	}
	c.values = dst
	c.present += to - from
}

// pageBytes is the memory of the open page.
func (c *column) pageBytes() int { return len(c.values) + len(c.definitions) }

// endPage adds the open page to the chunk.
func (c *column) endPage() error {
	if len(c.definitions) == 0 || c.err != nil {
		return c.err
	}
	body, err := c.body[:0], error(nil)
	if c.repetition > 0 {
		body, err = c.appendLevels(body, c.repetitions, c.repetition)
	}
	if c.definition > 0 && err == nil {
		body, err = c.appendLevels(body, c.definitions, c.definition)
	}
	if err != nil {
		return err
	}
	encoding := format.Plain
	switch indexes, ok := c.dictionary.encode(c.values, c.size, c.present); {
	case ok:
		encoding = plainDictionary
		if c.packed, err = new(rle.DictionaryEncoding).EncodeInt32(c.packed, indexes); err != nil {
			return err
		}
		body = append(body, c.packed...)
	case c.physical == format.Boolean:
		c.statistics.add(c.values)
		body = appendBits(body, c.values)
		c.plainPages++
	default:
		c.statistics.add(c.values)
		body = append(body, c.values...)
		c.plainPages++
	}
	c.body = body
	n := len(c.definitions)
	c.count += int64(n)
	c.nulls += int64(n - c.present)
	c.pages++
	c.definitions, c.repetitions, c.values, c.present = c.definitions[:0], c.repetitions[:0], c.values[:0], 0
	if cap(c.values) > keepBytes { // one huge value must not hold its memory
		c.values, c.body = nil, nil
	}
	return c.writePage(&c.chunk, body, format.PageHeader{Type: format.DataPage, DataPageHeader: thrift.New(format.DataPageHeader{
		NumValues: int32(n), Encoding: encoding, DefinitionLevelEncoding: format.RLE, RepetitionLevelEncoding: format.RLE})})
}

// keepBytes is the capacity that buffers of a page keep.
const keepBytes = 4 << 20

// appendLevels appends levels with their size before them.
func (c *column) appendLevels(body, values []byte, highest uint8) ([]byte, error) {
	var err error
	e := rle.Encoding{BitWidth: bits.Len8(highest)}
	c.packed, err = e.EncodeLevels(c.packed, values)
	body = binary.LittleEndian.AppendUint32(body, uint32(len(c.packed)))
	return append(body, c.packed...), err
}

// appendBits appends values of 0 and 1 as bits.
func appendBits(dst, values []byte) []byte {
	for len(values) > 0 {
		n := min(8, len(values))
		var b byte
		for i, v := range values[:n] {
			b |= v << i
		}
		dst, values = append(dst, b), values[n:]
	}
	return dst
}

// writePage compresses a page and writes it with its header.
func (c *column) writePage(w io.Writer, body []byte, header format.PageHeader) error {
	header.UncompressedPageSize = int32(len(body))
	if c.compress != nil {
		var err error
		if c.packed, err = c.compress(c.packed[:0], body); err != nil {
			return err
		}
		body = c.packed
	}
	header.CompressedPageSize = int32(len(body))
	header.CRC = int32(crc32.ChecksumIEEE(body))
	c.header.Reset()
	if err := c.encoder.Encode(&header); err != nil {
		return err
	}
	c.rawBytes += int64(c.header.Len()) + int64(header.UncompressedPageSize)
	if _, err := w.Write(c.header.Bytes()); err != nil {
		return err
	}
	_, err := w.Write(body)
	return err
}

// endChunk writes the column's part of a row group to the file, and begins the next one.
func (c *column) endChunk(w *output) (chunkPlace, error) {
	if err := c.endPage(); err != nil {
		return chunkPlace{}, err
	}
	meta := chunkMeta{Type: c.physical, Encoding: []format.Encoding{format.RLE, format.Plain}, PathInSchema: c.path,
		Codec: c.codec, NumValues: c.count}
	start := w.offset
	if n := c.dictionary.len(); n > 0 {
		meta.Encoding = append(meta.Encoding, plainDictionary)
		meta.DictionaryPageOffset = start
		c.statistics.add(c.dictionary.values)
		err := c.writePage(w, c.dictionary.values, format.PageHeader{Type: format.DictionaryPage,
			DictionaryPageHeader: thrift.New(format.DictionaryPageHeader{NumValues: int32(n), Encoding: plainDictionary})})
		if err != nil {
			return chunkPlace{}, err
		}
		meta.EncodingStats = []format.PageEncodingStats{{PageType: format.DictionaryPage, Encoding: plainDictionary, Count: 1}}
		if coded := c.pages - c.plainPages; coded > 0 {
			meta.EncodingStats = append(meta.EncodingStats, format.PageEncodingStats{PageType: format.DataPage, Encoding: plainDictionary, Count: int32(coded)})
		}
	}
	if c.plainPages > 0 {
		meta.EncodingStats = append(meta.EncodingStats, format.PageEncodingStats{PageType: format.DataPage, Encoding: format.Plain, Count: int32(c.plainPages)})
	}
	meta.DataPageOffset = w.offset
	if err := c.chunk.moveTo(w); err != nil {
		return chunkPlace{}, err
	}
	meta.TotalCompressedSize, meta.TotalUncompressedSize = w.offset-start, c.rawBytes
	meta.Statistics = c.statistics.end(c.nulls)
	c.dictionary.reset()
	c.pages, c.plainPages, c.count, c.nulls, c.rawBytes = 0, 0, 0, 0, 0
	return chunkPlace{FileOffset: start, MetaData: meta}, nil
}
