package orc

import (
	"maps"
	"math"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// The descriptions in a file are protocol buffers. Their fields are written and read one by one:
// generated code would register its types, and clash with other copies in the same program.

func appendVarint(to []byte, field protowire.Number, v uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(to, field, protowire.VarintType), v)
}

func appendSigned(to []byte, field protowire.Number, v int64) []byte {
	return appendVarint(to, field, protowire.EncodeZigZag(v))
}

func appendBytes(to []byte, field protowire.Number, p []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(to, field, protowire.BytesType), p)
}

func appendString(to []byte, field protowire.Number, s string) []byte {
	return protowire.AppendString(protowire.AppendTag(to, field, protowire.BytesType), s)
}

func appendDouble(to []byte, field protowire.Number, v float64) []byte {
	return protowire.AppendFixed64(protowire.AppendTag(to, field, protowire.Fixed64Type), math.Float64bits(v))
}

// appendPacked appends a list of numbers.
func appendPacked(to []byte, field protowire.Number, v []uint64) []byte {
	size := 0
	for _, x := range v {
		size += protowire.SizeVarint(x)
	}
	to = protowire.AppendVarint(protowire.AppendTag(to, field, protowire.BytesType), uint64(size))
	for _, x := range v {
		to = protowire.AppendVarint(to, x)
	}
	return to
}

// field is a field of a message that is read.
type field struct {
	number protowire.Number
	typ    protowire.Type
	value  uint64 // varint, fixed64
	bytes  []byte
}

// int returns a length or a count, or -1 if it overflows int64.
func (f *field) int() int64 {
	if f.value > math.MaxInt64 {
		return -1
	}
	return int64(f.value)
}

func (f *field) signed() int64  { return protowire.DecodeZigZag(f.value) }
func (f *field) float() float64 { return math.Float64frombits(f.value) }

// numbers appends the values of a repeated field, which may be packed.
func (f *field) numbers(to []uint64) ([]uint64, error) {
	if f.typ == protowire.VarintType {
		return append(to, f.value), nil
	}
	for p := f.bytes; len(p) > 0; {
		v, n := protowire.ConsumeVarint(p)
		if n < 0 {
			return to, protowire.ParseError(n)
		}
		to = append(to, v)
		p = p[n:]
	}
	return to, nil
}

// readMessage calls each with every field of a message.
func readMessage(p []byte, each func(f *field) error) error {
	for len(p) > 0 {
		number, typ, n := protowire.ConsumeTag(p)
		if n < 0 {
			return protowire.ParseError(n)
		}
		p = p[n:]
		f := field{number: number, typ: typ}
		switch typ {
		case protowire.VarintType:
			f.value, n = protowire.ConsumeVarint(p)
		case protowire.Fixed64Type:
			f.value, n = protowire.ConsumeFixed64(p)
		case protowire.BytesType:
			f.bytes, n = protowire.ConsumeBytes(p)
		default:
			n = protowire.ConsumeFieldValue(number, typ, p)
		}
		if n < 0 {
			return protowire.ParseError(n)
		}
		p = p[n:]
		if err := each(&f); err != nil {
			return err
		}
	}
	return nil
}

// postscript is the last message of a file. It is never compressed.
type postscript struct {
	footer, metadata int64 // lengths
	compression      Compression
	chunk            int64 // the largest number of bytes in a chunk
	version          []uint64
	writerVersion    uint64
	magic            string

	footerSum, metadataSum storedChecksum
}

func (m *postscript) append(to []byte) []byte {
	to = appendVarint(to, 1, uint64(m.footer))
	to = appendVarint(to, 2, uint64(m.compression))
	if m.compression != None {
		to = appendVarint(to, 3, uint64(m.chunk))
	}
	to = appendPacked(to, 4, m.version)
	to = appendVarint(to, 5, uint64(m.metadata))
	to = appendVarint(to, 6, m.writerVersion)
	to = appendVarint(to, checksumField, uint64(m.footerSum.sum))
	to = appendVarint(to, checksumOfStatistics, uint64(m.metadataSum.sum))
	return appendString(to, 8000, m.magic)
}

func (m *postscript) read(p []byte) error {
	return readMessage(p, func(f *field) (err error) {
		switch f.number {
		case 1:
			m.footer = f.int()
		case 2:
			m.compression = Compression(min(f.value, uint64(Brotli)+1))
		case 3:
			m.chunk = f.int()
		case 4:
			m.version, err = f.numbers(m.version)
		case 5:
			m.metadata = f.int()
		case 6:
			m.writerVersion = f.value
		case checksumField:
			m.footerSum.read(f)
		case checksumOfStatistics:
			m.metadataSum.read(f)
		case 8000:
			m.magic = string(f.bytes)
		}
		return err
	})
}

// stripe says where a stripe is.
type stripe struct {
	offset, index, data, footer, rows int64
	footerSum                         storedChecksum
}

func (m *stripe) append(to []byte) []byte {
	for i, v := range [...]int64{m.offset, m.index, m.data, m.footer, m.rows} {
		to = appendVarint(to, protowire.Number(i+1), uint64(v))
	}
	return appendVarint(to, checksumField, uint64(m.footerSum.sum))
}

func (m *stripe) read(p []byte) error {
	return readMessage(p, func(f *field) error {
		switch f.number {
		case 1:
			m.offset = f.int()
		case 2:
			m.index = f.int()
		case 3:
			m.data = f.int()
		case 4:
			m.footer = f.int()
		case 5:
			m.rows = f.int()
		case checksumField:
			m.footerSum.read(f)
		}
		return nil
	})
}

// Calendars of the footer.
const (
	calendarUnknown = iota
	calendarHybrid
	calendarProleptic
)

// footer is the description of the whole file.
type footer struct {
	content    int64 // where the stripes end
	stripes    []stripe
	types      []*Type // by number; without their children
	children   [][]uint64
	metadata   map[string][]byte
	rows       int64
	statistics [][]byte // by type
	stride     int64    // rows of a row group
	writer     uint64
	encrypted  []byte // the message Encryption
	calendar   uint64
	software   string
}

func (m *footer) append(to []byte) []byte {
	to = appendVarint(to, 1, uint64(len(magic)))
	to = appendVarint(to, 2, uint64(m.content))
	for i := range m.stripes {
		to = appendBytes(to, 3, m.stripes[i].append(nil))
	}
	for _, t := range m.types {
		to = appendBytes(to, 4, appendType(nil, t))
	}
	for _, name := range slices.Sorted(maps.Keys(m.metadata)) {
		to = appendBytes(to, 5, appendBytes(appendString(nil, 1, name), 2, m.metadata[name]))
	}
	to = appendVarint(to, 6, uint64(m.rows))
	for _, s := range m.statistics {
		to = appendBytes(to, 7, s)
	}
	to = appendVarint(to, 8, uint64(m.stride))
	to = appendVarint(to, 9, m.writer)
	to = appendVarint(to, 11, m.calendar)
	return appendString(to, 12, m.software)
}

func appendType(to []byte, t *Type) []byte {
	to = appendVarint(to, 1, uint64(t.Kind))
	if len(t.Children) > 0 {
		numbers := make([]uint64, len(t.Children))
		for i, child := range t.Children {
			numbers[i] = uint64(child.id)
		}
		to = appendPacked(to, 2, numbers)
	}
	for _, name := range t.Names {
		to = appendString(to, 3, name)
	}
	switch t.Kind {
	case Varchar, Char:
		to = appendVarint(to, 4, uint64(t.Length))
	case Decimal:
		to = appendVarint(to, 5, uint64(t.Precision))
		to = appendVarint(to, 6, uint64(t.Scale))
	}
	return to
}

func (m *footer) read(p []byte) error {
	return readMessage(p, func(f *field) (err error) {
		switch f.number {
		case 2:
			m.content = f.int()
		case 3:
			var s stripe
			err = s.read(f.bytes)
			m.stripes = append(m.stripes, s)
		case 4:
			err = m.readType(f.bytes)
		case 5:
			err = m.readMetadata(f.bytes)
		case 6:
			m.rows = f.int()
		case 7:
			m.statistics = append(m.statistics, f.bytes)
		case 8:
			m.stride = f.int()
		case 9:
			m.writer = f.value
		case 10:
			m.encrypted = f.bytes
		case 11:
			m.calendar = f.value
		case 12:
			m.software = string(f.bytes)
		}
		return err
	})
}

func (m *footer) readType(p []byte) error {
	t := &Type{id: len(m.types)}
	var children []uint64
	err := readMessage(p, func(f *field) (err error) {
		switch f.number {
		case 1:
			t.Kind = Kind(min(f.value, uint64(kindEnd)))
			if t.Kind == kindEnd {
				err = unsupported("column %d has the type number %d", t.id, f.value)
			}
		case 2:
			children, err = f.numbers(children)
		case 3:
			t.Names = append(t.Names, string(f.bytes))
		case 4:
			t.Length = int(min(f.value, math.MaxInt32))
		case 5:
			t.Precision = int(min(f.value, math.MaxInt32))
		case 6:
			t.Scale = int(min(f.value, math.MaxInt32))
		case 7:
			err = t.readAttribute(f.bytes)
		}
		return err
	})
	m.types = append(m.types, t)
	m.children = append(m.children, children)
	return err
}

func (t *Type) readAttribute(p []byte) error {
	var pair [3]string
	err := readMessage(p, func(f *field) error {
		if f.number == 1 || f.number == 2 {
			pair[f.number] = string(f.bytes)
		}
		return nil
	})
	if t.attributes == nil {
		t.attributes = map[string]string{}
	}
	t.attributes[pair[1]] = pair[2]
	return err
}

// Attribute returns what the writer of a file has noted about the type, such as iceberg.id; "" if there is nothing.
func (t *Type) Attribute(name string) string { return t.attributes[name] }

func (m *footer) readMetadata(p []byte) error {
	var name string
	var value []byte
	err := readMessage(p, func(f *field) error {
		switch f.number {
		case 1:
			name = string(f.bytes)
		case 2:
			value = f.bytes
		}
		return nil
	})
	if m.metadata == nil {
		m.metadata = make(map[string][]byte)
	}
	m.metadata[name] = value
	return err
}

// Kinds of streams.
const (
	streamPresent = iota
	streamData
	streamLength
	streamDictionary
	streamDictionaryCount
	streamSecondary
	streamRowIndex
	streamBloom
	streamBloomUTF8
)

// streamPlace is a stream in the footer of a stripe; they follow each other in this order.
type streamPlace struct {
	kind   uint64
	column uint64
	length int64
}

// Encodings of a column. The upper two use the second version of run lengths.
const (
	encodingDirect = iota
	encodingDictionary
	encodingDirectV2
	encodingDictionaryV2
)

type columnEncoding struct {
	kind       uint64
	dictionary int64 // number of its texts
	bloom      uint64
}

// stripeFooter describes the streams of a stripe.
type stripeFooter struct {
	streams   []streamPlace
	encodings []columnEncoding
	zone      string
	sums      []byte // of the streams; empty if the file has none
}

func (m *stripeFooter) append(to []byte) []byte {
	var part []byte
	for _, s := range m.streams {
		part = part[:0]
		if s.kind == streamBloomUTF8 {
			// Hive before 2.3 does not know this kind, and would take the stream for data. Protobuf keeps the last value that
			// it knows, so that Hive sees a kind of index that it skips.
			part = appendVarint(part, 1, streamDictionaryCount)
		}
		part = appendVarint(part, 1, s.kind)
		part = appendVarint(part, 2, s.column)
		part = appendVarint(part, 3, uint64(s.length))
		to = appendBytes(to, 1, part)
	}
	for _, e := range m.encodings {
		part = appendVarint(part[:0], 1, e.kind)
		if e.kind == encodingDictionaryV2 {
			part = appendVarint(part, 2, uint64(e.dictionary))
		}
		if e.bloom != 0 {
			part = appendVarint(part, 3, e.bloom)
		}
		to = appendBytes(to, 2, part)
	}
	return appendBytes(appendString(to, 3, m.zone), checksumField, m.sums)
}

func (m *stripeFooter) read(p []byte) error {
	return readMessage(p, func(f *field) (err error) {
		switch f.number {
		case 1:
			var s streamPlace
			err = readMessage(f.bytes, func(f *field) error {
				switch f.number {
				case 1:
					s.kind = f.value
				case 2:
					s.column = f.value
				case 3:
					s.length = f.int()
				}
				return nil
			})
			m.streams = append(m.streams, s)
		case 2:
			var e columnEncoding
			err = readMessage(f.bytes, func(f *field) error {
				switch f.number {
				case 1:
					e.kind = f.value
				case 2:
					e.dictionary = f.int()
				case 3:
					e.bloom = f.value
				}
				return nil
			})
			m.encodings = append(m.encodings, e)
		case 3:
			m.zone = string(f.bytes)
		case checksumField:
			m.sums = f.bytes
		}
		return err
	})
}

// rowIndexEntry says where a row group begins in the streams of a column.
type rowIndexEntry struct {
	positions  []uint64
	statistics []byte
}

func readRowIndex(p []byte) ([]rowIndexEntry, error) {
	var entries []rowIndexEntry
	err := readMessage(p, func(f *field) error {
		if f.number != 1 {
			return nil
		}
		var e rowIndexEntry
		err := readMessage(f.bytes, func(f *field) (err error) {
			switch f.number {
			case 1:
				e.positions, err = f.numbers(e.positions)
			case 2:
				e.statistics = f.bytes
			}
			return err
		})
		entries = append(entries, e)
		return err
	})
	return entries, err
}

// readStatistics reads the message ColumnStatistics.
func readStatistics(p []byte, s *Statistics) error {
	return readMessage(p, func(f *field) error {
		switch f.number {
		case statisticsValues:
			s.Values = f.int()
		case statisticsHasNull:
			s.HasNull = f.value != 0
		case statisticsInt, statisticsDouble, statisticsString, statisticsBucket, statisticsDecimal, statisticsDate,
			statisticsBinary, statisticsTimestamp, statisticsCollection:
			return s.readPart(f.number, f.bytes)
		}
		return nil
	})
}

func (s *Statistics) readPart(kind protowire.Number, p []byte) error {
	var low, high bool
	err := readMessage(p, func(f *field) error {
		switch {
		case kind == statisticsBucket:
			counts, err := f.numbers(nil)
			if len(counts) > 0 {
				s.SumInt, s.HasSum = int64(counts[0]), true
			}
			return err
		case kind == statisticsBinary:
			s.SumInt, s.HasSum = f.signed(), true
		case kind == statisticsTimestamp:
			switch f.number {
			case 3:
				s.MinInt, low = f.signed(), true
			case 4:
				s.MaxInt, high = f.signed(), true
			}
		case f.number == fieldMin:
			low = true
			s.setLimit(kind, f, &s.MinInt, &s.MinFloat, &s.MinText)
		case f.number == fieldMax:
			high = true
			s.setLimit(kind, f, &s.MaxInt, &s.MaxFloat, &s.MaxText)
		case f.number == fieldSum:
			s.HasSum = true
			text := ""
			s.setLimit(kind, f, &s.SumInt, &s.SumFloat, &text)
			if kind == statisticsString {
				s.SumInt = f.signed()
			} else {
				s.SumText = text
			}
		case f.number == 4 && kind == statisticsString:
			s.MinText, low = string(f.bytes), true
		case f.number == 5 && kind == statisticsString:
			s.MaxText, high = string(f.bytes), true
		}
		return nil
	})
	s.HasRange = low && high
	if math.IsNaN(s.MinFloat) || math.IsNaN(s.MaxFloat) { // a caller can compare no value with such a limit
		s.MinFloat, s.MaxFloat = math.Inf(-1), math.Inf(1)
	}
	return err
}

func (s *Statistics) setLimit(kind protowire.Number, f *field, number *int64, float *float64, text *string) {
	switch kind {
	case statisticsDouble:
		*float = f.float()
	case statisticsString, statisticsDecimal:
		*text = string(f.bytes)
	case statisticsCollection:
		*number = f.int()
	default:
		*number = f.signed()
	}
}
