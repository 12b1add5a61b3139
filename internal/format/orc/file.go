package orc

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/byterange"
)

// ReaderOptions are settings for reading.
type ReaderOptions struct {
	// Zone is the time zone of files that do not store one, such as files of Hive 0.13 and earlier. The default is UTC.
	Zone *time.Location
	// BufferBytes is about how much memory the compressed data of a stripe may take; the default is 32 MiB.
	BufferBytes int
	// OldScale is the number of digits after the point for decimals of files that do not name one,
	// as those of Hive 0.11 and 0.12. The default is 18.
	OldScale int
	// KeepLongDecimals returns decimals with more digits than their type in Vector.LongDecimals.
	// Without it such a decimal is an error.
	KeepLongDecimals bool
	// ProlepticDefault reads files without a stored calendar as proleptic Gregorian, which Hive 3.1 writes.
	ProlepticDefault bool
	// ProlepticDates reads each date as proleptic Gregorian, whatever the file says. Paimon stores its dates so, but not its timestamps.
	ProlepticDates bool
}

// File is an open file. Several goroutines may read it, each with its own [Rows].
type File struct {
	from        io.ReaderAt
	size        int64
	options     ReaderOptions
	compression Compression
	chunk       int64
	footer      footer
	typ         *Type
	hybrid      bool
	encrypted   map[int]bool
}

// Stripe is a part of a file that can be read by itself.
type Stripe struct {
	// Offset and Length are its place in the file, in bytes.
	Offset, Length int64
	Rows           int64
}

// Open reads the footer of a file of the given size. The error is a [DamagedError], or wraps
// [errors.ErrUnsupported] for a file of a later version of the format.
func Open(from io.ReaderAt, size int64, o ReaderOptions) (*File, error) {
	if o.Zone == nil {
		o.Zone = time.UTC
	}
	o.BufferBytes = cmp.Or(o.BufferBytes, 32<<20)
	o.OldScale = cmp.Or(o.OldScale, 18)
	f := &File{from: from, size: size, options: o}
	if err := f.readTail(); err != nil {
		return nil, fmt.Errorf("open ORC file: %w", err)
	}
	return f, nil
}

// readAt fills p.
func (f *File) readAt(p []byte, at int64) error {
	return f.readRangeAt(p, at, at+int64(len(p)))
}

// readRangeAt fills p. The following reads go on up to end.
func (f *File) readRangeAt(p []byte, at, end int64) error {
	n, err := byterange.ReadAt(f.from, p, at, end)
	if n == len(p) {
		return nil
	}
	if err == nil || err == io.EOF {
		return f.damaged(at+int64(n), "the file is truncated")
	}
	return &readError{fmt.Errorf("read %d bytes at %d: %w", len(p), at, err)}
}

func (f *File) damaged(at int64, format string, args ...any) error {
	return &DamagedError{Offset: at, Stripe: -1, Reason: fmt.Sprintf(format, args...)}
}

func (f *File) readTail() error {
	if f.size == 0 { // Hive leaves empty files for partitions without rows
		f.typ = &Type{Kind: Struct}
		return nil
	}
	if f.size < int64(len(magic))+1 {
		return f.damaged(0, "the file has only %d bytes", f.size)
	}
	tail := make([]byte, min(f.size, 16<<10))
	if err := f.readAt(tail, f.size-int64(len(tail))); err != nil {
		return err
	}
	length := int64(tail[len(tail)-1])
	if length+1 > int64(len(tail)) {
		return f.damaged(f.size-1, "it is not an ORC file, or its end is missing: the postscript is longer than the file")
	}
	begin := f.size - 1 - length
	script := postscript{chunk: defaultChunk}
	raw := tail[int64(len(tail))-1-length : len(tail)-1]
	if err := script.read(raw); err != nil {
		return f.damaged(begin, "it is not an ORC file, or its end is missing: %v", err)
	}
	if script.magic != magic {
		head := make([]byte, len(magic))
		// The first writers put the name of the format only at the start of the file.
		if err := f.readAt(head, 0); err != nil {
			return err
		}
		if string(head) != magic {
			return f.damaged(begin, "it is not an ORC file: it does not begin or end with \"ORC\"")
		}
	}
	if len(script.version) > 0 && script.version[0] > 0 {
		return unsupported("the file has version %d of the format", script.version[0])
	}
	if script.compression > Brotli {
		return unsupported("the file has a newer compression than Brotli")
	}
	f.compression, f.chunk = script.compression, script.chunk
	if f.chunk < 0 || f.chunk > 1<<28 {
		return f.damaged(begin, "chunks of %d bytes", uint64(f.chunk))
	}
	if script.footer < 0 || script.metadata < 0 || script.footer > begin || script.metadata > begin-script.footer {
		return f.damaged(begin, "footer and statistics are longer than the file")
	}
	decompressor := decompressor{kind: f.compression, limit: int(f.chunk)}
	message, err := f.message(&decompressor, begin-script.footer, script.footer, script.footerSum)
	if err != nil {
		return err
	}
	if err := f.footer.read(message); errors.Is(err, errors.ErrUnsupported) {
		return err
	} else if err != nil {
		return f.damaged(begin-script.footer, "the footer cannot be read: %v", err)
	}
	// Java writers that name no calendar use the Julian one before 1582.
	f.hybrid = f.footer.calendar == calendarHybrid || f.footer.calendar == calendarUnknown && f.footer.writer == 0 && !f.options.ProlepticDefault
	if types := f.footer.types; len(types) > 1 && types[1].Attribute("iceberg.id") != "" {
		f.hybrid = false // Iceberg stores proleptic days, although its footer names the other calendar
	}
	return f.check(begin - script.footer - script.metadata)
}

// maxMessage is the number of bytes that a footer can have.
const maxMessage = 256 << 20

// message reads and decompresses a message.
func (f *File) message(d *decompressor, at, length int64, want storedChecksum) ([]byte, error) {
	raw := make([]byte, 0, min(length, 1<<20))
	for int64(len(raw)) < length { // memory grows with what is there
		n := min(length-int64(len(raw)), 1<<20)
		start := len(raw)
		raw = append(raw, make([]byte, n)...)
		if err := f.readAt(raw[start:], at+int64(start)); err != nil {
			return nil, err
		}
	}
	var sum checksum
	if sum.add(raw); want.differs(sum) {
		return nil, f.damaged(at, "%v", errChecksum)
	}
	if f.compression == None {
		return raw, nil
	}
	var message, chunk []byte
	for len(raw) > 0 {
		place := at + length - int64(len(raw))
		if len(raw) < chunkHeader {
			return nil, f.damaged(place, "a chunk is truncated")
		}
		size, isCompressed := parseChunkHeader(raw)
		raw = raw[chunkHeader:]
		if size > len(raw) {
			return nil, f.damaged(place, "a chunk is truncated")
		}
		src := raw[:size]
		raw = raw[size:]
		if isCompressed {
			var err error
			if chunk, err = d.chunk(chunk[:0], src); err != nil {
				return nil, f.damaged(place, "a chunk cannot be decompressed: %v", err)
			}
			src = chunk
		}
		if message = append(message, src...); len(message) > maxMessage {
			return nil, f.damaged(place, "a footer or index is too large: it has more than %d bytes", maxMessage)
		}
	}
	return message, nil
}

// check compares what the footer says with itself. The stripes must end before limit.
func (f *File) check(limit int64) error {
	at := limit
	if len(f.footer.types) == 0 {
		return f.damaged(at, "the footer names no columns")
	}
	if err := f.link(); err != nil {
		return f.damaged(at, "%v", err)
	}
	rows, end := int64(0), int64(0)
	for i, s := range f.footer.stripes {
		if s.offset < end || s.index < 0 || s.data < 0 || s.footer < 0 || s.rows < 0 || s.offset > limit ||
			s.index > limit || s.data > limit || s.footer > limit || s.offset+s.index+s.data+s.footer > limit {
			return f.damaged(at, "stripe %d lies outside of the data or in the stripe before it", i)
		}
		end = s.offset + s.index + s.data + s.footer
		rows += s.rows
		if rows < 0 {
			return f.damaged(at, "the stripes have too many rows")
		}
	}
	if f.footer.rows == 0 { // the number is optional
		f.footer.rows = rows
	}
	if rows != f.footer.rows {
		return f.damaged(at, "the stripes have %d rows, but the file should have %d", rows, f.footer.rows)
	}
	return f.findEncrypted()
}

// link connects the types, which are listed one by one.
func (f *File) link() error {
	types := f.footer.types
	used := make([]bool, len(types))
	for id, t := range types {
		for _, child := range f.footer.children[id] {
			if child <= uint64(id) || child >= uint64(len(types)) || used[child] {
				return fmt.Errorf("column %d has the impossible part %d", id, child)
			}
			used[child] = true
			t.Children = append(t.Children, types[child])
		}
		if t.Kind == Decimal && t.Precision == 0 {
			t.Precision, t.Scale = MaxPrecision, f.options.OldScale
		}
		want := map[Kind]int{List: 1, Map: 2}[t.Kind]
		switch {
		case t.Kind == Struct && len(t.Names) != len(t.Children),
			t.Kind != Struct && t.Kind != Union && len(t.Children) != want:
			return fmt.Errorf("column %d is of type %s and has %d parts with %d names", id, t.Kind, len(t.Children), len(t.Names))
		case t.Kind == Decimal && (t.Precision > MaxPrecision || t.Scale > t.Precision):
			return fmt.Errorf("column %d is decimal(%d,%d)", id, t.Precision, t.Scale)
		}
	}
	f.typ = types[0]
	depth := make([]int, len(types))
	for id, t := range types {
		for _, child := range t.Children {
			if depth[child.id] = depth[id] + 1; depth[child.id] > maxDepth {
				return fmt.Errorf("types are nested more than %d levels deep", maxDepth)
			}
		}
	}
	if f.typ.number(0) != len(types) {
		return errors.New("some columns have no parent")
	}
	for id, t := range types {
		if t.id != id {
			return errors.New("the columns are not in their order")
		}
	}
	return nil
}

// findEncrypted marks the columns that are encrypted.
func (f *File) findEncrypted() error {
	if f.footer.encrypted == nil {
		return nil
	}
	f.encrypted = make(map[int]bool)
	return readMessage(f.footer.encrypted, func(v *field) error {
		if v.number != 3 {
			return nil
		}
		root := 0
		err := readMessage(v.bytes, func(v *field) error {
			if v.number == 1 {
				root = int(min(v.value, uint64(len(f.footer.types))))
			}
			return nil
		})
		f.encrypted[root] = true
		return err
	})
}

// isEncrypted says that a column, or one above or below it, is encrypted.
func (f *File) isEncrypted(t *Type) bool {
	if f.encrypted[0] || f.encrypted[t.id] {
		return true
	}
	return slices.ContainsFunc(t.Children, f.isEncrypted)
}

// Type is the type of the rows: a struct whose fields are the columns. Old files may have another
// one; then that is the only column.
func (f *File) Type() *Type {
	if f.typ.Kind == Struct {
		return f.typ
	}
	return &Type{Kind: Struct, Names: []string{"_col0"}, Children: []*Type{f.typ}}
}

// Column returns the number of a column, from 0, or -1. It ignores case if no name matches exactly.
func (f *File) Column(name string) int {
	found := -1
	for i, have := range f.Type().Names {
		if have == name {
			return i
		}
		if found < 0 && strings.EqualFold(have, name) {
			found = i
		}
	}
	return found
}

// NumRows is the number of rows.
func (f *File) NumRows() int64 { return f.footer.rows }

// Stripes lists the stripes.
func (f *File) Stripes() []Stripe {
	stripes := make([]Stripe, len(f.footer.stripes))
	for i, s := range f.footer.stripes {
		stripes[i] = Stripe{Offset: s.offset, Length: s.index + s.data + s.footer, Rows: s.rows}
	}
	return stripes
}

// Statistics returns those of the columns, in the order of Type. Old writers stored none.
func (f *File) Statistics() ([]Statistics, error) {
	if len(f.footer.statistics) != len(f.footer.types) {
		return nil, nil
	}
	statistics := make([]Statistics, 0, len(f.typ.Children))
	for _, t := range f.Type().Children {
		var s Statistics
		if err := readStatistics(f.footer.statistics[t.id], &s); err != nil {
			return nil, f.damaged(f.footer.content, "the statistics of column %d cannot be read: %v", t.id, err)
		}
		statistics = append(statistics, s)
	}
	return statistics, nil
}
