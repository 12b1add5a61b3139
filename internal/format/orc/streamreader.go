package orc

import (
	"errors"
	"fmt"
	"io"
)

// streamReader reads the bytes of a stream. It decompresses one chunk after the other.
type streamReader struct {
	rows   *Rows
	column string
	kind   uint64
	start  int64 // in the file
	length int64

	at     int64  // what of the stream was fetched
	window []byte // fetched, but not decompressed yet
	buffer []byte // for windows
	chunk  []byte // decompressed
	raw    []byte // what is left of the chunk
	begin  int64  // where the chunk begins in the stream
	joined []byte // for values that lie in two chunks
	shared bool   // window is a part of what was fetched for all streams
	ahead  aheadChunk
}

var errEnd = errors.New("the stream is truncated")

// damaged describes an error at the current chunk. Errors of the file system stay what they are.
func (s *streamReader) damaged(err error) error {
	var damage *DamagedError
	var read *readError
	if errors.As(err, &damage) || errors.As(err, &read) {
		return err
	}
	return &DamagedError{Offset: s.start + s.begin, Stripe: s.rows.stripe, Column: s.column,
		Reason: fmt.Sprintf("stream %s: %v", streamName(s.kind), err)}
}

// readError is an error of the file system.
type readError struct{ err error }

func (e *readError) Error() string { return e.err.Error() }
func (e *readError) Unwrap() error { return e.err }

func streamName(kind uint64) string {
	names := []string{"PRESENT", "DATA", "LENGTH", "DICTIONARY_DATA", "DICTIONARY_COUNT", "SECONDARY", "ROW_INDEX"}
	if kind < uint64(len(names)) {
		return names[kind]
	}
	return fmt.Sprint(kind)
}

// fetch makes the window at least n bytes long.
func (s *streamReader) fetch(n int) error {
	if len(s.window) >= n {
		return nil
	}
	left := s.length - s.at
	if int64(n-len(s.window)) > left {
		return errEnd
	}
	size := int(min(max(int64(n-len(s.window)), int64(s.rows.window)), left))
	have := len(s.window)
	if cap(s.buffer) < have+size {
		s.buffer = append(make([]byte, 0, have+size), s.window...)
	} else {
		s.buffer = s.buffer[:copy(s.buffer[:cap(s.buffer)], s.window)]
	}
	s.buffer = s.buffer[:have+size]
	if err := s.rows.file.readRangeAt(s.buffer[have:], s.start+s.at, s.start+s.length); err != nil {
		return err
	}
	s.at += int64(size)
	s.window = s.buffer
	return nil
}

// verify compares the checksum before any row comes from the stream. A stream that is not in memory
// is read twice for that.
func (s *streamReader) verify(want storedChecksum) error {
	if !want.isPresent {
		return nil
	}
	var sum checksum
	for sum.add(s.window); s.at < s.length; sum.add(s.window) {
		s.window = nil
		if err := s.fetch(1); err != nil {
			return err
		}
	}
	if want.differs(sum) {
		return s.damaged(errChecksum)
	}
	s.to(0)
	return nil
}

// next reads the next chunk. io.EOF says that there is none.
func (s *streamReader) next() error {
	s.begin = s.at - int64(len(s.window))
	s.raw = nil
	if s.begin == s.length {
		return io.EOF
	}
	if s.rows.file.compression == None {
		if len(s.window) == 0 {
			if err := s.fetch(1); err != nil {
				return err
			}
		}
		s.raw, s.window = s.window, nil
		return nil
	}
	if err := s.fetch(chunkHeader); err != nil {
		return err
	}
	size, isCompressed := parseChunkHeader(s.window)
	if err := s.fetch(chunkHeader + size); err != nil {
		return err
	}
	src := s.window[chunkHeader : chunkHeader+size]
	s.window = s.window[chunkHeader+size:]
	if isCompressed {
		if err := s.decompress(src); err != nil {
			return err
		}
		src = s.chunk
	}
	s.raw = src
	s.startAhead()
	return nil
}

// fill makes sure that there is a byte in raw.
func (s *streamReader) fill() error {
	for len(s.raw) == 0 {
		if err := s.next(); err != nil {
			if err == io.EOF {
				err = errEnd
			}
			return err
		}
	}
	return nil
}

func (s *streamReader) byte() (byte, error) {
	if len(s.raw) == 0 {
		if err := s.fill(); err != nil {
			return 0, err
		}
	}
	b := s.raw[0]
	s.raw = s.raw[1:]
	return b, nil
}

// take returns the next n bytes, which are valid until the next call. n is small.
func (s *streamReader) take(n int) ([]byte, error) {
	if len(s.raw) >= n {
		p := s.raw[:n]
		s.raw = s.raw[n:]
		return p, nil
	}
	var err error
	s.joined, err = s.appendTo(s.joined[:0], n)
	return s.joined, err
}

// appendTo appends the next n bytes to dst. Memory grows with what the file really has.
func (s *streamReader) appendTo(dst []byte, n int) ([]byte, error) {
	for n > 0 {
		if err := s.fill(); err != nil {
			return dst, err
		}
		k := min(n, len(s.raw))
		dst = append(dst, s.raw[:k]...)
		s.raw = s.raw[k:]
		n -= k
	}
	return dst, nil
}

// skip skips n bytes.
func (s *streamReader) skip(n int64) error {
	for n > 0 {
		if err := s.fill(); err != nil {
			return err
		}
		k := int(min(n, int64(len(s.raw))))
		s.raw = s.raw[k:]
		n -= int64(k)
	}
	return nil
}

// uvarint reads a number of up to 64 bits, 7 in each byte.
func (s *streamReader) uvarint() (uint64, error) {
	var v uint64
	for shift := 0; ; shift += 7 {
		b, err := s.byte()
		if err != nil {
			return 0, err
		}
		if shift == 63 && b > 1 {
			return 0, errors.New("a number is longer than 64 bits")
		}
		v |= uint64(b&0x7f) << shift
		if b < 0x80 {
			return v, nil
		}
	}
}

// seek moves to a row index position, and returns the unused rest of positions.
func (s *streamReader) seek(positions []uint64) ([]uint64, error) {
	need := 2
	if s.rows.file.compression == None {
		need = 1
	}
	if len(positions) < need {
		return nil, errors.New("the row index has too few positions")
	}
	if positions[0] > uint64(s.length) {
		return nil, errors.New("the row index points beyond the end")
	}
	s.raw = nil
	s.to(int64(positions[0]))
	if need == 1 {
		return positions[1:], nil
	}
	if positions[1] > uint64(s.rows.file.chunk) {
		return nil, errors.New("the row index points beyond the end of a chunk")
	}
	return positions[2:], s.skip(int64(positions[1]))
}

// to continues at a place of the stream where a chunk begins.
func (s *streamReader) to(place int64) {
	s.ahead.wait()
	if s.shared {
		s.window = s.rows.fetched(s.start+place, s.length-place)
		return
	}
	s.at, s.window = place, nil
}

// end returns an error if anything is left of the stream.
func (s *streamReader) end() error {
	for len(s.raw) == 0 {
		switch err := s.next(); err {
		case nil:
		case io.EOF:
			return nil
		default:
			return s.damaged(err)
		}
	}
	return s.damaged(errors.New("the stream has more values than the stripe has rows"))
}
