package orc

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math"
	"math/bits"
	"slices"
	"time"
	"unicode/utf8"
)

// WriterOptions are the settings of a file. The zero value writes uncompressed files that every
// reader understands.
type WriterOptions struct {
	Compression Compression
	// Level is that of zlib (1 to 9) or zstd (1 to 22). The defaults are 2 and 1: their files are about as large as
	// those of the Java writer.
	Level int
	// StripeBytes is about how much memory a stripe may take before it is written. The default is
	// 64 MiB.
	StripeBytes int64
	// ChunkBytes is how many bytes are compressed at once, 256 KiB by default. Files with many columns
	// have smaller chunks.
	ChunkBytes int
	// RowIndexStride is the number of rows of a row group, 10,000 by default. Readers skip row groups by
	// their statistics. -1 writes no row index.
	RowIndexStride int
	// BloomFilters are the numbers of the columns that get Bloom filters. In files with nested types,
	// the types inside are counted, too; the first column is 1.
	BloomFilters []int
	// BloomFilterRate is how often a filter finds a value that is not there; the default is 0.01.
	BloomFilterRate float64
	// Zone is the time zone of the writer. Readers show timestamps as they were written, whatever the
	// zone is. The default is UTC.
	Zone *time.Location
	// Metadata is stored in the footer.
	Metadata map[string][]byte

	bloom map[int]bool
}

// setDefaults fills in what is not set.
func (o *WriterOptions) setDefaults(columns int) error {
	if o.StripeBytes == 0 {
		o.StripeBytes = 64 << 20
	}
	if o.ChunkBytes == 0 {
		// A stripe should have room for about 10 chunks in each of two streams of a column.
		fair := max(1, o.StripeBytes/int64(20*columns))
		o.ChunkBytes = int(min(defaultChunk, max(4<<10, int64(1)<<bits.Len64(uint64(fair-1)))))
	}
	if o.ChunkBytes < 1 || o.ChunkBytes > maxChunk || o.StripeBytes < 1 {
		return fmt.Errorf("a chunk can have 1 to %d bytes, and a stripe must have at least 1", maxChunk)
	}
	if o.RowIndexStride == 0 {
		o.RowIndexStride = 10_000
	}
	if o.BloomFilterRate == 0 {
		o.BloomFilterRate = 0.01
	}
	if o.BloomFilterRate < 0 || o.BloomFilterRate >= 1 {
		return fmt.Errorf("the rate of wrong answers of Bloom filters must be above 0 and below 1")
	}
	if o.Zone == nil || o.Zone.String() == "UTC" {
		o.Zone = time.UTC
	}
	o.bloom = make(map[int]bool)
	for _, column := range o.BloomFilters {
		if column < 1 || column >= columns {
			return fmt.Errorf("no column %d for a Bloom filter", column)
		}
		o.bloom[column] = o.RowIndexStride > 0
	}
	return nil
}

// Writer writes a file. It holds a stripe in memory, and writes it when that takes StripeBytes.
// After an error it is of no use.
type Writer struct {
	to      *bufio.Writer
	offset  int64
	sum     checksum // of what was written since somebody set it to 0
	typ     *Type
	options WriterOptions
	out     output
	root    *columnWriter

	groupRows, stripeRows, rows int64

	stripes    []stripe
	statistics [][]byte // messages StripeStatistics
	finished   []finished
	failed     error
}

// NewWriter begins a file with the columns of a struct.
func NewWriter(to io.Writer, t *Type, o WriterOptions) (*Writer, error) {
	if t.Kind != Struct {
		return nil, fmt.Errorf("write ORC: the type of the rows is %s: use struct<name:type,...>", t)
	}
	if err := t.check(); err != nil {
		return nil, fmt.Errorf("write ORC: %w", err)
	}
	columns := t.number(0)
	if err := o.setDefaults(columns); err != nil {
		return nil, fmt.Errorf("write ORC: %w", err)
	}
	compressor, err := newCompressor(o.Compression, o.Level)
	if err != nil {
		return nil, fmt.Errorf("write ORC: %w", err)
	}
	w := &Writer{to: bufio.NewWriterSize(to, 64<<10), typ: t, options: o}
	w.out = output{compressor: compressor, chunkSize: o.ChunkBytes, zone: o.Zone}
	w.root = newColumnWriter(t, &w.out, &w.options)
	return w, w.write([]byte(magic))
}

func (w *Writer) write(p []byte) error {
	n, err := w.to.Write(p)
	w.offset += int64(n)
	w.sum.add(p)
	return err
}

// checkRows is after how many rows the writer looks at its memory.
const checkRows = 2048

// Write writes the rows from to to-1. There is a vector for each column. Values that the types
// cannot hold are an error, and then no row is written.
func (w *Writer) Write(columns []Vector, from, to int) error {
	if w.failed != nil {
		return w.failed
	}
	if len(columns) != len(w.typ.Children) {
		return fmt.Errorf("write ORC: %d vectors for %d columns", len(columns), len(w.typ.Children))
	}
	for i := range columns {
		if err := checkValues(&columns[i], w.typ.Children[i], from, to); err != nil {
			return fmt.Errorf("write ORC: column %s: %w", w.typ.Names[i], err)
		}
	}
	rows := &Vector{Len: to, Children: columns}
	if hasGap(rows, w.typ, TimestampInstant, from, to, time.UTC) {
		return fmt.Errorf("write ORC: the format cannot hold timestamps with local time zone in the last second before 1970-01-01T00:00:00Z")
	}
	w.failed = w.writeInZone(rows, from, to)
	return w.failed
}

func (w *Writer) writeRows(rows *Vector, from, to int) error {
	stride := int64(w.options.RowIndexStride)
	if stride < 0 {
		stride = math.MaxInt64
	}
	for from < to {
		if w.groupRows == 0 {
			w.root.begin()
		}
		n := int(min(int64(to-from), stride-w.groupRows, checkRows))
		w.root.write(rows, from, from+n)
		from += n
		w.groupRows += int64(n)
		w.stripeRows += int64(n)
		if w.groupRows == stride {
			w.root.end()
			w.groupRows = 0
		}
		if w.out.err != nil {
			return w.out.err
		}
		if w.out.bytes+w.root.held() > w.options.StripeBytes {
			if err := w.endStripe(); err != nil {
				return err
			}
		}
	}
	return nil
}

// HeldBytes is about how many bytes the rows will take that are not written yet.
func (w *Writer) HeldBytes() int64 { return w.out.bytes + w.root.pending() }

// Rows counts the rows.
func (w *Writer) Rows() int64 { return w.rows + w.stripeRows }

// endStripe writes the rows that are held.
func (w *Writer) endStripe() error {
	if w.stripeRows == 0 {
		return nil
	}
	if w.groupRows > 0 {
		w.root.end()
		w.groupRows = 0
	}
	w.finished = w.root.finish(w.finished[:0])
	s := stripe{offset: w.offset, rows: w.stripeRows}
	footer := stripeFooter{zone: w.zoneName()}
	if w.options.RowIndexStride > 0 {
		for _, f := range w.finished {
			if err := w.index(&footer, streamRowIndex, f.column, f.index); err != nil {
				return err
			}
			if f.bloom != nil {
				if err := w.index(&footer, streamBloomUTF8, f.column, f.bloom); err != nil {
					return err
				}
			}
		}
	}
	s.index = w.offset - s.offset
	for _, f := range w.finished {
		footer.encodings = append(footer.encodings, f.encoding)
		for _, stream := range f.streams {
			footer.streams = append(footer.streams, streamPlace{stream.kind, uint64(f.column.typ.id), stream.done})
			w.sum = 0
			for _, part := range stream.parts {
				if err := w.write(part); err != nil {
					return err
				}
			}
			footer.sums = w.sum.append(footer.sums)
		}
	}
	s.data = w.offset - s.offset - s.index
	if err := w.message(footer.append(nil)); err != nil {
		return err
	}
	s.footerSum.sum = w.sum
	s.footer = w.offset - s.offset - s.index - s.data
	w.stripes = append(w.stripes, s)
	w.rows += w.stripeRows
	w.stripeRows = 0
	var statistics []byte
	for _, f := range w.finished {
		statistics = appendBytes(statistics, 1, f.column.stripe.append(nil))
	}
	w.statistics = append(w.statistics, statistics)
	w.root.reset()
	w.out.reset()
	clear(w.finished)
	if w.out.err != nil {
		return w.out.err
	}
	return w.to.Flush()
}

// zoneName is "" if no column needs the zone: some readers fail on machines without a table of zones.
func (w *Writer) zoneName() string {
	for _, f := range w.finished {
		if f.column.typ.Kind == Timestamp {
			return w.out.zone.String()
		}
	}
	return ""
}

// index writes a stream of the row index.
func (w *Writer) index(footer *stripeFooter, kind uint64, column *columnWriter, message []byte) error {
	start := w.offset
	err := w.message(message)
	footer.streams = append(footer.streams, streamPlace{kind, uint64(column.typ.id), w.offset - start})
	footer.sums = w.sum.append(footer.sums)
	return err
}

// message writes a message as the streams are written: compressed in chunks.
func (w *Writer) message(p []byte) error {
	w.sum = 0
	if w.out.kind == None {
		return w.write(p)
	}
	for len(p) > 0 {
		n := min(len(p), w.out.chunkSize)
		chunk, err := w.out.chunk(p[:n], new(deflateChoice))
		if err != nil {
			return err
		}
		if err := w.write(chunk); err != nil {
			return err
		}
		p = p[n:]
	}
	return nil
}

// Close writes the last rows and the footer. It does not close what the file is written to.
func (w *Writer) Close() error {
	if w.failed == nil {
		w.failed = w.end()
	}
	if w.failed != nil {
		return w.failed
	}
	w.failed = errors.New("write ORC: the writer is closed")
	return nil
}

func (w *Writer) end() error {
	if err := w.endStripe(); err != nil {
		return err
	}
	script := postscript{compression: w.options.Compression, chunk: int64(w.options.ChunkBytes),
		version: []uint64{0, 12}, writerVersion: writerVersion, magic: magic}
	content := w.offset
	var metadata []byte
	for _, s := range w.statistics {
		metadata = appendBytes(metadata, 1, s)
	}
	if err := w.message(metadata); err != nil {
		return err
	}
	script.metadata, script.metadataSum.sum = w.offset-content, w.sum
	f := footer{content: content, stripes: w.stripes, metadata: w.options.Metadata, rows: w.rows,
		stride: int64(max(0, w.options.RowIndexStride)), writer: writerCode, calendar: calendarProleptic, software: "weft"}
	w.root.each(func(c *columnWriter) {
		f.types = append(f.types, c.typ)
		f.statistics = append(f.statistics, c.file.append(nil))
	})
	start := w.offset
	if err := w.message(f.append(nil)); err != nil {
		return err
	}
	script.footer, script.footerSum.sum = w.offset-start, w.sum
	last := script.append(nil)
	if err := w.write(append(last, byte(len(last)))); err != nil {
		return err
	}
	return w.to.Flush()
}

// sortedNames returns the keys of the metadata, so that equal rows make equal files.
func sortedNames(m map[string][]byte) []string {
	names := make([]string, 0, len(m))
	for name := range m {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// checkValues finds values that the type cannot hold, and vectors that are too short.
func checkValues(v *Vector, t *Type, from, to int) error {
	if from == to {
		return nil
	}
	if v.Len < to || v.Nulls > 0 && len(v.Valid)*64 < to {
		return fmt.Errorf("the vector has %d values and should have %d", v.Len, to)
	}
	short := false
	switch t.Kind {
	case Float, Double:
		short = len(v.Floats) < to
	case String, Varchar, Char, Binary, List, Map:
		short = len(v.Offsets) <= to
	case Struct:
	default:
		short = len(v.Ints) < to || len(v.High) > 0 && len(v.High) < to || len(v.Nanos) > 0 && len(v.Nanos) < to
	}
	if short || len(v.Children) < len(t.Children) {
		return fmt.Errorf("the vector does not have %d values of the type %s", to, t)
	}
	switch t.Kind {
	case Boolean, Byte, Short, Int:
		return checkInts(v, t, from, to)
	case Decimal:
		return checkDecimals(v, t, from, to)
	case Timestamp, TimestampInstant:
		return nil
	case Varchar, Char:
		return checkLengths(v, t, from, to)
	case List, Map:
		start, end := int(v.Offsets[from]), int(v.Offsets[to])
		for i, child := range t.Children {
			if err := checkValues(&v.Children[i], child, start, end); err != nil {
				return err
			}
		}
	case Struct:
		for i, child := range t.Children {
			if err := checkValues(&v.Children[i], child, from, to); err != nil {
				return fmt.Errorf("%s: %w", t.Names[i], err)
			}
		}
	}
	return nil
}

// intBits are how many bits the values have, besides the sign.
var intBits = map[Kind]int{Boolean: 1, Byte: 7, Short: 15, Int: 31}

func checkInts(v *Vector, t *Type, from, to int) error {
	n := intBits[t.Kind]
	var all int64
	for _, x := range v.Ints[from:to] {
		all |= x ^ x>>63
	}
	if all>>n == 0 {
		return nil
	}
	for i, x := range v.Ints[from:to] {
		if (x^x>>63)>>n != 0 && !v.IsNull(from+i) {
			return fmt.Errorf("row %d: %d does not fit into %s", from+i, x, t)
		}
	}
	return nil
}

func checkDecimals(v *Vector, t *Type, from, to int) error {
	for i := from; i < to; i++ {
		if low, high := v.Decimal(i); !fitsDigits(uint64(low), high, t.Precision) && !v.IsNull(i) {
			return fmt.Errorf("row %d: %s does not fit into %s", i, AppendDecimal(nil, v.Ints[i], high, t.Scale), t)
		}
	}
	return nil
}

func checkLengths(v *Vector, t *Type, from, to int) error {
	for i := from; i < to; i++ {
		if int(v.Offsets[i+1]-v.Offsets[i]) > t.Length && !v.IsNull(i) && utf8.RuneCount(v.Bytes(i)) > t.Length {
			return fmt.Errorf("row %d: a text of %d characters does not fit into %s", i, utf8.RuneCount(v.Bytes(i)), t)
		}
	}
	return nil
}
