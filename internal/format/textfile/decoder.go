package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"runtime/debug"

	"github.com/weft-hadoop/weft/plugins"
)

// Row is one row of a file. It is valid until the next call of Decoder.Next.
type Row struct {
	// Fields are the values, escapes and quotes undone; nil is NULL, empty
	// text is not nil.
	Fields [][]byte
	// Raw is the row as it is in the file, without its line end.
	Raw []byte
	// IsComment says that the line begins with Format.Comment. It has no fields.
	IsComment bool
}

// LineError is a row that cannot be parsed. The decoder continues with the next row.
type LineError struct {
	// Code is RowFormat, or RowTooLarge beyond the decoder's limit.
	Code plugins.RowCode
	// Cause says what is wrong.
	Cause string
	// Raw is the row as far as it was kept: about its first 4 KiB.
	Raw []byte
	// Offset is where the row starts, in bytes of the (decompressed) stream.
	Offset int64
}

// Error implements error.
func (e *LineError) Error() string {
	return fmt.Sprintf("line at byte %d: %s: %s", e.Offset, e.Code, e.Cause)
}

// Decoder cuts a stream into rows. Its buffer holds one row at a time at least:
//
//	buf  [ behind us | unread window  . . . | free ]
//	                 start    scanned       end
//
// It belongs to one goroutine at a time.
type Decoder struct {
	r      io.Reader
	format Format
	limit  int

	buf        []byte
	start, end int
	// scanned is where the search for the row's end continues after a refill.
	scanned int
	// base is the offset of buf[0] in the stream.
	base int64
	eof  bool
	// cr says that a CR alone ends a row; crKnown that this has been decided.
	cr, crKnown bool
	// A row failed at the offset brokenUntil with brokenBy, and all its line ends were inside quotes.
	// Any row with an open quote at one of them fails in the same way. Parsing each again would take
	// quadratic time.
	brokenUntil int64
	brokenBy    string
	// The row at openedAt has a quote that is still open at the offset openUntil, where the limit ends it. openUntil is 0
	// if there is no such row.
	openedAt, openUntil int64

	// lines counts the bytes countedEnd that stand before buf[countedTo].
	lines      int64
	countedTo  int
	countedEnd [1]byte

	// They find LF, CR, the quote and the backslash in buf[:end].
	feed, back, quote, escape finder

	fields  [][]byte
	scratch []byte
	oneLine *Decoder // cuts lines with quotes; nil until there is one
}

const (
	bufferBytes = 256 << 10
	hugeBytes   = 16 << 20
	keepRaw     = plugins.MaxRawValueBytes + 1 // the dirty row then says that it is cut
)

// MaxFields limits the fields of a row, because even an empty one takes 24 bytes. TooManyFields is the
// cause for which a longer row is dirty.
const (
	MaxFields     = 1 << 20
	TooManyFields = "the row has more than 1048576 fields"
)

// NewDecoder returns a Decoder of r, which is positioned at the given offset of its stream; offsets
// are counted from there. A row longer than limitBytes is a LineError. The format must be valid.
func NewDecoder(r io.Reader, format Format, offset int64, limitBytes int) *Decoder {
	cr := format.Quote == 0 && format.Backslash == 0 || format.Loose // as in Hive and DataX
	lineEnd := byte('\n')
	if text, ok := r.(*Text); ok {
		lineEnd = text.lineEnd
	}
	return &Decoder{r: r, format: format, limit: limitBytes, base: offset, buf: make([]byte, min(bufferBytes, limitBytes+2)),
		cr: cr, crKnown: cr, feed: finder{b: '\n'}, back: finder{b: '\r'}, quote: finder{b: format.Quote},
		escape: finder{b: format.Backslash}, countedEnd: [1]byte{lineEnd}}
}

// Offset is where the next row starts, in bytes of the stream.
func (d *Decoder) Offset() int64 { return d.base + int64(d.start) }

// Next returns the next row; io.EOF after the last one; a *LineError for a row
// that cannot be parsed, after which Next continues; or the stream's error.
// A last row without line end counts as a row.
func (d *Decoder) Next() (Row, error) {
	if d.format.Quote != 0 || d.format.Backslash != 0 {
		return d.nextQuoted()
	}
	line, next, err := d.line()
	if err != nil {
		return Row{}, err
	}
	if d.format.IsComment(line) {
		return d.passComment(line, next)
	}
	row, err := d.rowOf(line, d.format.LineQuote != 0 && bytes.IndexByte(line, d.format.LineQuote) >= 0)
	d.passLine(next)
	return row, err
}

// rowOf cuts a line into fields. Quotes that do not enclose fields are ordinary characters.
func (d *Decoder) rowOf(line []byte, hasQuotes bool) (Row, error) {
	if hasQuotes {
		if fields := d.splitLine(line); fields != nil {
			return Row{Raw: line, Fields: fields}, nil
		}
	}
	if len(line) >= MaxFields && d.delimiters(line) >= MaxFields {
		return Row{}, &LineError{Code: plugins.RowFormat, Cause: TooManyFields, Raw: bytes.Clone(line[:keepRaw]), Offset: d.Offset()}
	}
	return Row{Raw: line, Fields: d.split(line)}, nil
}

// delimiters counts those of a line that do not follow the escape character.
func (d *Decoder) delimiters(line []byte) int {
	n := bytes.Count(line, []byte(d.format.Delimiter))
	if d.format.dividesAtBlanks() {
		n += bytes.Count(line, []byte("\t"))
	}
	if d.format.Escape != 0 {
		n -= bytes.Count(line, []byte{d.format.Escape, d.format.Delimiter[0]})
	}
	return n
}

// splitLine cuts a line with quotes into fields; nil if it is broken.
func (d *Decoder) splitLine(line []byte) [][]byte {
	one := &d.oneLine
	if *one == nil {
		format := d.format
		format.Quote, format.LineQuote = format.LineQuote, 0
		*one = NewDecoder(nil, format, 0, d.limit)
	}
	(*one).reset(line)
	if end, problem := (*one).splitQuoted(math.MaxInt); end < 0 || problem != "" {
		return nil
	}
	return (*one).fields
}

// reset makes line all that is left to read.
func (d *Decoder) reset(line []byte) {
	d.buf, d.start, d.end, d.eof = line, 0, len(line), true
	for _, f := range d.finders() {
		*f = finder{b: f.b}
	}
}

func (d *Decoder) finders() [4]*finder {
	return [4]*finder{&d.feed, &d.back, &d.quote, &d.escape}
}

// Skip skips past the next line end, for a reader that starts inside a row. It returns io.EOF at
// the end of the stream. Do not use it for CSV, where a line end may be quoted.
func (d *Decoder) Skip() error {
	_, next, err := d.line()
	if _, ok := errors.AsType[*LineError](err); ok {
		return nil
	}
	if err == nil {
		d.start = next
	}
	return err
}

// SkipLines continues after the next n lines, or at the end if there are fewer. As Skip, it is not
// for CSV.
func (d *Decoder) SkipLines(n int) error {
	for range n {
		if err := d.Skip(); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
	}
	return nil
}

// SkipTitles is SkipLines for the start of a file of any format. Quotes in these lines mean nothing.
func (d *Decoder) SkipTitles(n int) error {
	if n > 0 && !d.crKnown {
		if err := d.findRowEnd(); err != nil {
			return err
		}
	}
	return d.SkipLines(n)
}

// line returns the line at start without its end, and where the next starts.
func (d *Decoder) line() (line []byte, next int, err error) {
	d.scanned = d.start
	for {
		at, size := d.lineEnd(d.scanned)
		if at >= 0 {
			if at-d.start > d.limit {
				return nil, 0, d.tooLarge(at, size)
			}
			return d.buf[d.start:at], at + size, nil
		}
		if d.eof {
			return d.rest()
		}
		// A CR that ends the window is looked at again: LF may follow.
		d.scanned = max(d.start, d.end-1)
		if d.end-d.start > d.limit+1 {
			return nil, 0, d.skipLarge()
		}
		if err := d.fill(); err != nil {
			return nil, 0, err
		}
	}
}

// lineEnd returns where the first line end at or after from stands in the buffer, and
// how long it is; -1 if there is none yet. A CR at the very end of the buffer counts
// only at the end of the stream, since LF may follow. There it counts in each format.
func (d *Decoder) lineEnd(from int) (at, size int) {
	window := d.buf[:d.end]
	feed, back := d.feed.next(window, from), d.end
	if d.cr {
		back = d.back.next(window, from)
	} else if feed > from && feed < d.end && window[feed-1] == '\r' {
		return feed - 1, 2
	} else if feed == d.end && d.eof && from < d.end && window[d.end-1] == '\r' {
		return d.end - 1, 1
	}
	switch {
	case feed < back:
		return feed, 1
	case back == d.end:
		return -1, 0
	case back+1 == feed && feed < d.end:
		return back, 2
	case back+1 < d.end || d.eof:
		return back, 1
	}
	return -1, 0
}

// rest returns what follows the last line end.
func (d *Decoder) rest() ([]byte, int, error) {
	switch {
	case d.start == d.end:
		return nil, 0, io.EOF
	case d.end-d.start > d.limit:
		return nil, 0, d.tooLarge(d.end, 0)
	}
	return d.buf[d.start:d.end], d.end, nil
}

// tooLarge steps over the row that ends at buf[at], with a line end of size.
func (d *Decoder) tooLarge(at, size int) *LineError {
	e := d.largeError()
	d.start = at + size
	return e
}

func (d *Decoder) largeError() *LineError {
	return &LineError{
		Code:   plugins.RowTooLarge,
		Cause:  fmt.Sprintf("the row is longer than %d bytes (maxRowBytes)", d.limit),
		Raw:    append([]byte(nil), d.buf[d.start:][:min(keepRaw, d.limit+1)]...),
		Offset: d.Offset(),
	}
}

// skipLarge steps over a row whose end is not in the buffer yet, without
// keeping it. The stream's error wins over the LineError.
func (d *Decoder) skipLarge() error {
	e := d.largeError()
	for {
		d.start = d.scanned
		if err := d.fill(); err != nil {
			return err
		}
		if at, size := d.lineEnd(d.start); at >= 0 {
			d.start = at + size
			return e
		}
		if d.eof {
			d.start = d.end
			return e
		}
		d.scanned = max(d.start, d.end-1)
	}
}

// fill reads more of the stream into the buffer, having made room; it sets eof
// at the end of the stream.
func (d *Decoder) fill() error {
	d.compact()
	if d.end == len(d.buf) {
		d.resize(d.larger())
	}
	n, err := readSome(d.r, d.buf[d.end:min(len(d.buf), d.end+bufferBytes)])
	for _, f := range d.finders() {
		f.grown(d.end)
	}
	d.end += n
	if err == io.EOF {
		d.eof, err = true, nil
	}
	return err
}

// compact moves the unread data to the start of the buffer.
func (d *Decoder) compact() {
	if d.start == 0 {
		return
	}
	d.linesPassed()
	d.countedTo = 0
	copy(d.buf, d.buf[d.start:d.end])
	d.base += int64(d.start)
	d.scanned -= d.start
	d.end -= d.start
	for _, f := range d.finders() {
		f.shift(d.start)
	}
	d.start = 0
}

// shrink frees the buffer of a huge row, before the writer makes its copy of the row.
// The last row becomes invalid.
func (d *Decoder) shrink() {
	if len(d.buf) <= hugeBytes || d.end-d.start > hugeBytes/2 {
		return
	}
	d.compact()
	d.resize(d.end + bufferBytes)
	d.fields, d.scratch, d.oneLine = nil, nil, nil
	debug.FreeOSMemory()
}

// larger returns the next buffer size. It grows in few large steps: unused pages take no memory,
// but old buffers do.
func (d *Decoder) larger() int {
	const step = 8
	size, most := step*len(d.buf), d.limit+len("\r\n")+1
	switch {
	case len(d.buf) >= most:
		return 2 * len(d.buf)
	case size > most/2, size > hugeBytes:
		return most
	}
	return size
}

func (d *Decoder) resize(size int) {
	if size > hugeBytes {
		debug.FreeOSMemory() // planning may have left a buffer of this size
	}
	buf := make([]byte, size)
	copy(buf, d.buf[:d.end])
	d.buf = buf
}

// readSome reads at least one byte or returns an error; a reader that keeps
// returning nothing is io.ErrNoProgress.
func readSome(r io.Reader, p []byte) (int, error) {
	for range 100 {
		if n, err := r.Read(p); n > 0 || err != nil {
			return n, err
		}
	}
	return 0, io.ErrNoProgress
}
