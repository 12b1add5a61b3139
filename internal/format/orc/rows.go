package orc

import (
	"encoding/binary"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"weak"
)

// Rows reads columns of a file, row by row.
type Rows struct {
	// BatchBytes is about how many bytes of texts or elements Next returns for each column. The
	// default is 4 MiB.
	BatchBytes int

	file    *File
	types   []*Type // of the columns that are read
	names   []string
	stripe  int // the one that is open, or that comes next
	open    bool
	place   stripe
	row     int64 // next row of the stripe
	footer  stripeFooter
	streams map[streamPlace]streamSpan // by kind and column
	columns []*columnReader
	failed  error

	decompressor decompressor
	background   background
	window       int // bytes that a stream reads at once
	regions      []region
	buffer       *[]byte // for the regions of the open stripe
	dropped      []Vector
}

// streamSpan is the place of a stream in the file.
type streamSpan struct {
	start, length int64
	sum           storedChecksum
}

// region is a part of the stripe that was read at once, for several streams.
type region struct {
	start int64
	data  []byte
}

// Rows returns a reader for the given columns, by their numbers from 0, in this order. It begins with
// the first row of the file.
func (f *File) Rows(columns ...int) (*Rows, error) {
	r := &Rows{BatchBytes: 4 << 20, file: f, decompressor: decompressor{kind: f.compression, limit: int(f.chunk)}}
	r.background.decompressor = r.decompressor
	typ := f.Type()
	for _, column := range columns {
		if column < 0 || column >= len(typ.Children) {
			return nil, fmt.Errorf("read ORC file: no column %d: the file has %d", column, len(typ.Children))
		}
		t, name := typ.Children[column], typ.Names[column]
		if f.isEncrypted(t) {
			return nil, fmt.Errorf("read ORC file: column %s is encrypted, which weft cannot read: leave the column out", name)
		}
		if union := findUnion(t, name); union != "" {
			return nil, fmt.Errorf("read ORC file: column %s has the type uniontype, which weft cannot read: leave the column out", union)
		}
		r.types, r.names = append(r.types, t), append(r.names, name)
	}
	return r, nil
}

// findUnion returns the name of the first union in a type.
func findUnion(t *Type, name string) string {
	if t.Kind == Union {
		return name
	}
	for i, child := range t.Children {
		inner := name
		if t.Kind == Struct {
			inner += "." + t.Names[i]
		}
		if found := findUnion(child, inner); found != "" {
			return found
		}
	}
	return ""
}

func (r *Rows) damaged(column, format string, args ...any) error {
	return &DamagedError{Offset: r.place.offset, Stripe: r.stripe, Column: column, Reason: fmt.Sprintf(format, args...)}
}

// Next appends up to most rows to the vectors, one for each column, and returns their number. They belong to one
// stripe. There can be fewer, if their texts are long. io.EOF says that the file has no more rows.
func (r *Rows) Next(columns []Vector, most int) (int, error) {
	if r.failed != nil {
		return 0, r.failed
	}
	n, err := r.next(columns, most)
	if err != nil && err != io.EOF {
		err = fmt.Errorf("read ORC file: %w", err)
		r.failed = err
	}
	return n, err
}

func (r *Rows) next(columns []Vector, most int) (int, error) {
	if len(columns) != len(r.types) {
		return 0, fmt.Errorf("%d vectors for %d columns", len(columns), len(r.types))
	}
	for !r.open || r.row == r.place.rows {
		if r.stripe == len(r.file.footer.stripes) {
			return 0, io.EOF
		}
		if err := r.openStripe(); err != nil {
			return 0, err
		}
		if r.place.rows == 0 {
			if err := r.endStripe(); err != nil {
				return 0, err
			}
		}
	}
	n := int(min(int64(most), r.place.rows-r.row))
	for _, c := range r.columns {
		n = c.fits(n, r.BatchBytes)
	}
	for i, c := range r.columns {
		if err := c.read(&columns[i], n, nil); err != nil {
			return 0, err
		}
	}
	if r.row += int64(n); r.row == r.place.rows {
		return n, r.endStripe()
	}
	return n, nil
}

// endStripe checks that nothing is left of the stripe, and goes to the next one.
func (r *Rows) endStripe() error {
	for _, c := range r.columns {
		if err := c.end(); err != nil {
			return err
		}
	}
	r.stripe++
	r.row, r.open = 0, false
	return nil
}

// freeBuffers passes the buffers of closed readers on to the next ones. A
// sync.Pool would keep one of these large buffers for each processor.
var freeBuffers = make(chan weak.Pointer[[]byte], 16)

// takeBuffer makes sure that the buffer has size bytes.
func (r *Rows) takeBuffer(size int64) {
	for r.buffer == nil || int64(len(*r.buffer)) < size {
		select {
		case free := <-freeBuffers:
			r.buffer = free.Value()
		default:
			if most := int64(r.file.options.BufferBytes); size > most/8 {
				size = most // a second buffer for a larger stripe would cost more than unused pages
			}
			r.buffer = new(make([]byte, size))
		}
	}
}

// Close lets other readers use the buffer. It is optional, and leaves the file open.
func (r *Rows) Close() {
	r.background.running.Wait()
	r.failed, r.columns = fs.ErrClosed, nil
	select {
	case freeBuffers <- weak.Make(r.buffer):
	default:
	}
	r.buffer, r.regions = nil, nil
}

// Seek goes to a row of a stripe, both from 0. Row groups before it are not read if the file has
// a row index.
func (r *Rows) Seek(stripe int, row int64) error {
	r.failed = nil
	stripes := r.file.footer.stripes
	if stripe < 0 || stripe > len(stripes) || row < 0 || stripe == len(stripes) && row > 0 || stripe < len(stripes) && row > stripes[stripe].rows {
		return fmt.Errorf("read ORC file: no row %d in stripe %d", row, stripe)
	}
	r.stripe, r.row, r.open = stripe, 0, false
	if stripe < len(stripes) && row == stripes[stripe].rows {
		r.stripe++
		return nil
	}
	if row == 0 {
		return nil
	}
	if err := r.seek(row); err != nil {
		r.failed = fmt.Errorf("read ORC file: %w", err)
	}
	return r.failed
}

func (r *Rows) seek(row int64) error {
	if err := r.openStripe(); err != nil {
		return err
	}
	if stride := r.file.footer.stride; stride > 0 && row >= stride && r.hasIndex() {
		group := row / stride
		for _, c := range r.columns {
			if err := c.seek(r, int(group)); err != nil {
				return err
			}
		}
		r.row = group * stride
	}
	if r.dropped == nil {
		r.dropped = make([]Vector, len(r.types))
	}
	for r.row < row {
		for i := range r.dropped {
			r.dropped[i].Reset()
		}
		if _, err := r.next(r.dropped, int(min(row-r.row, 1024))); err != nil {
			return err
		}
	}
	return nil
}

// hasIndex says that the stripe has a row index for all columns that are read.
func (r *Rows) hasIndex() bool {
	var has func(c *columnReader) bool
	has = func(c *columnReader) bool {
		span, ok := r.streams[streamPlace{kind: streamRowIndex, column: uint64(c.typ.id)}]
		return ok && span.length > 0 && !slices.ContainsFunc(c.children, func(c *columnReader) bool { return !has(c) })
	}
	return !slices.ContainsFunc(r.columns, func(c *columnReader) bool { return !has(c) })
}

// index reads the row index of a column.
func (r *Rows) index(c *columnReader) ([]rowIndexEntry, error) {
	span := r.streams[streamPlace{kind: streamRowIndex, column: uint64(c.typ.id)}]
	message, err := r.file.message(&r.decompressor, span.start, span.length, span.sum)
	if err != nil {
		return nil, err
	}
	entries, err := readRowIndex(message)
	if err != nil {
		return nil, r.damaged(c.name, "the row index cannot be read: %v", err)
	}
	return entries, nil
}

// openStripe reads the footer of the stripe and opens the streams of the columns.
func (r *Rows) openStripe() error {
	r.place = r.file.footer.stripes[r.stripe]
	r.row, r.open = 0, true
	message, err := r.file.message(&r.decompressor, r.place.offset+r.place.index+r.place.data, r.place.footer, r.place.footerSum)
	if err != nil {
		return err
	}
	r.footer = stripeFooter{}
	if err := r.footer.read(message); err != nil {
		return r.damaged("", "the footer of the stripe cannot be read: %v", err)
	}
	if len(r.footer.encodings) != len(r.file.footer.types) {
		return r.damaged("", "%d encodings for %d columns", len(r.footer.encodings), len(r.file.footer.types))
	}
	r.streams = make(map[streamPlace]streamSpan, len(r.footer.streams))
	at, end := r.place.offset, r.place.offset+r.place.index+r.place.data
	sums := r.footer.sums
	if len(sums) > 0 && len(sums) != len(r.footer.streams)*checksumBytes {
		return r.damaged("", "%d bytes of checksums for %d streams", len(sums), len(r.footer.streams))
	}
	for i, s := range r.footer.streams {
		if s.length < 0 || s.length > end-at {
			return r.damaged("", "the streams are longer than the stripe")
		}
		span := streamSpan{start: at, length: s.length}
		if len(sums) > 0 {
			span.sum = storedChecksum{checksum(binary.LittleEndian.Uint32(sums[i*checksumBytes:])), true}
		}
		r.streams[streamPlace{kind: s.kind, column: s.column}] = span
		at += s.length
	}
	if err := r.fetchAll(); err != nil {
		return err
	}
	r.columns = r.columns[:0]
	for i, t := range r.types {
		c, err := r.newColumnReader(t, r.names[i])
		if err != nil {
			return err
		}
		r.columns = append(r.columns, c)
	}
	return nil
}

// stream opens a stream, or returns nil if the column has none of this kind.
func (r *Rows) stream(c *columnReader, kind uint64) *streamReader {
	span, ok := r.streams[streamPlace{kind: kind, column: uint64(c.typ.id)}]
	if !ok {
		return nil
	}
	s := &streamReader{rows: r, column: c.name, kind: kind, start: span.start, length: span.length}
	if s.window = r.fetched(span.start, span.length); s.window != nil {
		s.shared, s.at = true, span.length
	}
	return s
}

// gapBytes is how much may lie between two streams that are read at once.
const gapBytes = 64 << 10

// fetchAll reads the streams of the columns with as few calls as possible if they fit into memory
// together. Otherwise each stream reads a window at a time.
func (r *Rows) fetchAll() error {
	r.background.running.Wait() // they may still read the buffer
	r.regions, r.background.bytes = r.regions[:0], 0
	needed := make([]bool, len(r.file.footer.types))
	var mark func(t *Type)
	mark = func(t *Type) {
		needed[t.id] = true
		for _, child := range t.Children {
			mark(child)
		}
	}
	for _, t := range r.types {
		mark(t)
	}
	var spans []streamSpan
	total := int64(0)
	for place, span := range r.streams {
		if place.column < uint64(len(needed)) && needed[place.column] && place.kind <= streamSecondary && span.length > 0 {
			spans = append(spans, span)
			total += span.length
		}
	}
	if total > int64(r.file.options.BufferBytes) {
		r.window = max(16<<10, min(1<<20, r.file.options.BufferBytes/len(spans)))
		return nil
	}
	slices.SortFunc(spans, func(a, b streamSpan) int { return int(min(1, max(-1, a.start-b.start))) })
	r.takeBuffer(total)
	for free := *r.buffer; len(spans) > 0; {
		start, end := spans[0].start, spans[0].start+spans[0].length
		for spans = spans[1:]; len(spans) > 0 && spans[0].start-end <= gapBytes; spans = spans[1:] {
			end = max(end, spans[0].start+spans[0].length)
		}
		if int64(len(free)) < end-start { // because of gaps
			free = make([]byte, end-start)
		}
		data := free[:end-start]
		free = free[len(data):]
		if err := r.file.readAt(data, start); err != nil {
			return err
		}
		r.regions = append(r.regions, region{start, data})
	}
	return nil
}

// fetched returns a part of the stripe that was read, or nil.
func (r *Rows) fetched(start, length int64) []byte {
	for _, g := range r.regions {
		if start >= g.start && start+length <= g.start+int64(len(g.data)) {
			return g.data[start-g.start : start-g.start+length]
		}
	}
	return nil
}
