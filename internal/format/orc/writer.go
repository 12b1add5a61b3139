package orc

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"math/bits"
	"time"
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
	// Julian stores dates and times before 1582-10-15 in the Julian calendar, which is the only one that Hive 1 and 2
	// know. That has no days from 1582-10-05 to 1582-10-14, so readers show them 10 days later.
	Julian bool
	// Metadata is stored in the footer.
	Metadata map[string][]byte

	bloom map[int]bool
}

// setDefaults fills in what is not set.
func (o *WriterOptions) setDefaults(columns int) error {
	o.StripeBytes = cmp.Or(o.StripeBytes, 64<<20)
	if o.ChunkBytes == 0 {
		// A stripe should have room for about 10 chunks in each of two streams of a column.
		fair := max(1, o.StripeBytes/int64(20*columns))
		o.ChunkBytes = int(min(defaultChunk, max(4<<10, int64(1)<<bits.Len64(uint64(fair-1)))))
	}
	if o.ChunkBytes < 1 || o.ChunkBytes > maxChunk || o.StripeBytes < 1 {
		return fmt.Errorf("a chunk can have 1 to %d bytes, and a stripe must have at least 1", maxChunk)
	}
	o.RowIndexStride = cmp.Or(o.RowIndexStride, 10_000)
	o.BloomFilterRate = cmp.Or(o.BloomFilterRate, 0.01)
	if o.BloomFilterRate < 0 || o.BloomFilterRate >= 1 {
		return fmt.Errorf("the rate of wrong answers of Bloom filters must be above 0 and below 1")
	}
	if o.Zone == nil || o.Zone.String() == "UTC" {
		o.Zone = time.UTC
	}
	if _, err := zoneOf(o.Zone.String()); err != nil {
		return fmt.Errorf("readers do not know the time zone %q: use one from time.LoadLocation", o.Zone)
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
	sum     checksum // of the stream or message that is being written
	typ     *Type
	options WriterOptions
	out     output
	root    *columnWriter

	groupRows, stripeRows, rows int64
	// keptBytes is the memory of the columns in an empty stripe. With thousands of columns it is more
	// than StripeBytes, and must not end each stripe after its first rows.
	keptBytes int64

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

// checkRows is the number of rows between two checks of the memory use.
const checkRows = 2048

// Write writes the rows [from, to). There is a vector for each column. Values that the types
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
	if w.options.Julian {
		*rows = inJulian(*rows, w.typ)
	}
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
		if w.out.bytes+w.root.held() > max(w.options.StripeBytes, w.keptBytes+w.options.StripeBytes/2) {
			if err := w.endStripe(); err != nil {
				return err
			}
		}
	}
	return nil
}

// HeldBytes estimates how many bytes the buffered rows will take in the file.
func (w *Writer) HeldBytes() int64 { return w.out.bytes + w.root.pending() }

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
	w.keptBytes = w.root.held()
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
	idleCompressors.Put(w.out.compressor)
	w.out.compressor = nil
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
	if w.options.Julian {
		f.calendar = calendarHybrid
	}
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
