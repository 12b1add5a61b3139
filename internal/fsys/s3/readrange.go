package s3

import (
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/byterange"
)

// A reader of Parquet or ORC takes turns between the columns, and knows where each of them ends. So each column gets one
// request. The store sends ahead into the buffer of its socket, and sends no byte of another column.

// mostRanges limits the connections that one file keeps open for ranges. Further ranges take a request for each read.
const mostRanges = 32

var _ byterange.Reader = (*reader)(nil)

// ReadRangeAt implements byterange.Reader.
func (r *reader) ReadRangeAt(p []byte, offset, end int64) (int, error) {
	readEnd := offset + int64(len(p))
	isInside := offset >= 0 && readEnd <= end && end <= r.size
	if !isInside || readEnd <= int64(len(r.first)) || r.life.Err() != nil {
		return r.ReadAt(p, offset)
	}
	s, hasRoom := r.takeRange(offset, end)
	switch {
	case s != nil:
	case readEnd == end && len(p) <= longestSkip: // small neighbours can share a request
		return r.ReadAt(p, offset)
	case hasRoom:
		s = &stream{at: offset, limit: end}
	default:
		s = &stream{at: offset, limit: readEnd}
	}
	n, err := r.fill(s, p)
	if err != nil {
		s.drop()
		return n, fsys.PathError("read", r.name, err)
	}
	r.keepRange(s)
	return n, nil
}

// takeRange returns the stream of a range if it stands at the offset; otherwise nil.
func (r *reader) takeRange(offset, end int64) (s *stream, hasRoom bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s = r.ranges[end]
	delete(r.ranges, end)
	if s != nil && s.at != offset {
		s.drop()
		s = nil
	}
	return s, len(r.ranges) < mostRanges
}

// keepRange keeps a stream for the next read, unless it has reached its limit.
func (r *reader) keepRange(s *stream) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s.at == s.limit || r.closed || r.ranges[s.limit] != nil {
		s.drop()
		return
	}
	r.ranges[s.limit] = s
}
