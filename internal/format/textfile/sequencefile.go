package textfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// Sequence reads the values of a Hadoop SequenceFile. It ignores the keys, as Hive does.
//
//	header   "SEQ" 6, classes of key and value, two flags, codec, metadata, sync
//	marker   -1, sync; between records, and before each block
//	record   length, length of the key, key, value (compressed by itself, if at all)
//	block    number of records, then four compressed parts: key lengths, keys, value lengths, values
//
// A piece of a file owns the records after the markers that begin in it. The first piece also
// owns those before the first marker.
type Sequence struct {
	name        string
	file        countingReader
	in          writables
	end         int64
	maxRowBytes int

	marker             []byte
	codec              Codec
	hasBlocks, isBytes bool

	// part has the values of the open record or block, which begins at start. left counts the unread values.
	part        io.LimitedReader
	start, left int64
	packed      *bufio.Reader
	unpacker    decompressor
	values      writables
	value       []byte
}

const (
	syncEscape = "\xff\xff\xff\xff"
	syncBytes  = 16
)

// OpenSequence reads the header of a file and goes to the first record of the piece.
func OpenSequence(file io.Reader, p fileformat.Piece, maxRowBytes int) (*Sequence, error) {
	s := &Sequence{name: p.Path, file: countingReader{r: file}, end: math.MaxInt64, maxRowBytes: maxRowBytes,
		packed: bufio.NewReader(nil), values: writables{Reader: bufio.NewReader(nil)}, value: []byte{}}
	s.in.Reader = bufio.NewReaderSize(&s.file, 256<<10)
	if !p.IsWhole() {
		s.end = p.End
	}
	_, err := s.in.Peek(1) // a file of no bytes has no records
	if err == nil {
		err = s.readHeader()
	}
	if err == nil && p.Start > 0 {
		err = s.skipTo(p.Start)
	}
	if err == io.EOF {
		s.in.Reset(bytes.NewReader(nil))
		return s, nil
	}
	return s, s.explain(err)
}

func (s *Sequence) offset() int64 { return s.file.n - int64(s.in.Buffered()) }

func (s *Sequence) readHeader() error {
	in := &s.in
	if magic := in.read(nil, 4); string(magic) != "SEQ\x06" {
		return s.unsupported("check fileType", fmt.Errorf("the file is not a SequenceFile of version 6: it begins with %q", magic))
	}
	in.skip(in.length())
	valueClass, codecClass := in.className(), ""
	isCompressed := in.number(1) != 0
	s.hasBlocks = in.number(1) != 0
	if isCompressed {
		codecClass = in.className()
	}
	for n := 2 * in.number(4); n > 0 && in.err == nil; n-- {
		in.skip(in.length())
	}
	s.marker = append([]byte(syncEscape), in.read(nil, syncBytes)...)
	if in.err != nil {
		return in.err
	}
	s.isBytes = valueClass == "org.apache.hadoop.io.BytesWritable"
	if !s.isBytes && valueClass != "org.apache.hadoop.io.Text" {
		return s.unsupported(convert, fmt.Errorf("the values are of the class %q; weft reads Text and BytesWritable", valueClass))
	}
	var err error
	if s.codec, err = ParseCodec(codecClass); err != nil {
		return s.unsupported(convert, err)
	}
	return nil
}

// skipTo goes to the first marker of the piece that begins at start; io.EOF if it has none.
func (s *Sequence) skipTo(start int64) error {
	if seeker, ok := s.file.r.(io.Seeker); ok && start > s.file.n {
		if _, s.file.err = seeker.Seek(start, io.SeekStart); s.file.err != nil {
			return s.file.err
		}
		s.file.n = start
		s.in.Reset(&s.file)
	}
	if s.in.skip(max(0, start-s.offset())); s.in.err != nil {
		return s.in.err
	}
	return fileformat.SkipToMarker(s.in.Reader, s.marker, s.end-s.offset())
}

// Next returns the next value, which is valid until the next call. It returns io.EOF after the
// last one, and a *LineError for a value that is too long.
func (s *Sequence) Next() ([]byte, error) {
	for s.left == 0 {
		if err := s.nextPart(); err != nil {
			return nil, s.explain(err)
		}
	}
	var size int64
	if s.isBytes {
		size = s.values.number(4)
	} else {
		size = s.values.length()
	}
	kept, isTooLong := size, size > int64(s.maxRowBytes)
	if isTooLong {
		kept = min(size, keepRaw)
	}
	s.value = s.values.read(s.value, kept)
	s.values.skip(size - kept)
	if s.left--; s.left == 0 {
		s.values.expectEnd()
	}
	if isTooLong && s.values.err == nil {
		return nil, &LineError{Code: plugins.RowTooLarge, Raw: s.value, Offset: s.start,
			Cause: fmt.Sprintf("the row is longer than %d bytes (maxRowBytes)", s.maxRowBytes)}
	}
	return s.value, s.explain(s.values.err)
}

// nextPart opens the values of the next record or block.
func (s *Sequence) nextPart() error {
	in := &s.in
	if in.skip(s.part.N); in.err != nil {
		return in.err
	}
	if err := s.skipMarkers(); err != nil {
		return err
	}
	s.start, s.part.R = s.offset(), in.Reader
	if s.hasBlocks {
		s.left = in.length()
		for range 3 {
			in.skip(in.length())
		}
		s.part.N = in.length()
	} else {
		record, key := in.number(4), in.number(4)
		in.skip(key)
		s.left, s.part.N = 1, record-key
	}
	switch {
	case in.err != nil:
		return in.err
	case s.left == 0 || s.part.N <= 0:
		return errors.New("a record or block has no value")
	case s.codec == Plain:
		s.values.Reset(&s.part)
		return nil
	}
	s.packed.Reset(&s.part)
	values, err := s.unpacker.open(s.packed, s.codec)
	s.values.Reset(values)
	return unexpected(err)
}

// skipMarkers steps over markers. It returns io.EOF at the end of the file or of the piece.
func (s *Sequence) skipMarkers() error {
	for needed := s.hasBlocks; ; needed = false {
		head, err := s.in.Peek(len(syncEscape) + syncBytes)
		switch {
		case err != nil && (err != io.EOF || len(head) == 0):
			return err
		case !needed && !bytes.HasPrefix(head, []byte(syncEscape)):
			return nil
		case !bytes.Equal(head, s.marker):
			return errors.New("a sync marker is wrong")
		case s.offset() >= s.end:
			return io.EOF
		}
		s.in.skip(int64(len(head)))
	}
}

func (s *Sequence) unsupported(hint string, err error) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "read " + s.name, Hint: hint, Err: err}
}

// explain returns a file system error unchanged, and a fatal error for a damaged file.
func (s *Sequence) explain(err error) error {
	if err == nil {
		return nil
	}
	if s.file.err != nil {
		return s.file.err
	}
	if _, ok := errors.AsType[*plugins.Error](err); ok || err == io.EOF {
		return err
	}
	return &plugins.Error{Class: plugins.Fatal, Op: "read " + s.name, Hint: "copy or make the file again",
		Err: fmt.Errorf("the SequenceFile is damaged at byte %d: %w", s.offset(), err)}
}

// writables reads the numbers and strings of Hadoop's serialization. It keeps the first error and
// reads nothing after it.
type writables struct {
	*bufio.Reader
	err error
}

// number reads an unsigned number of size bytes.
func (w *writables) number(size int) (n int64) {
	for ; size > 0 && w.err == nil; size-- {
		b, err := w.ReadByte()
		n, w.err = n<<8|int64(b), unexpected(err)
	}
	return n
}

// length reads a VInt of WritableUtils that must not be negative.
func (w *writables) length() int64 {
	first := int(int8(w.number(1)))
	if first >= 0 {
		return int64(first)
	}
	if size := -112 - first; size >= 1 && size <= 4 {
		return w.number(size)
	}
	w.err = errors.New("a length is out of range")
	return 0
}

// read reads n bytes into the memory of buf.
func (w *writables) read(buf []byte, n int64) []byte {
	if w.err != nil {
		return buf[:0]
	}
	buf = slices.Grow(buf[:0], int(n))[:n]
	_, err := io.ReadFull(w.Reader, buf)
	w.err = unexpected(err)
	return buf
}

func (w *writables) className() string {
	const maxBytes = 1 << 10
	return string(w.read(nil, min(w.length(), maxBytes)))
}

func (w *writables) skip(n int64) {
	if w.err == nil {
		_, err := w.Discard(int(n))
		w.err = unexpected(err)
	}
}

// expectEnd also makes a decompressor compare its checksum.
func (w *writables) expectEnd() {
	if w.err != nil {
		return
	}
	if _, err := w.ReadByte(); err == nil {
		w.err = errors.New("there are bytes behind the last value")
	} else if err != io.EOF {
		w.err = err
	}
}
