// Package byterange lets the reader of a file format tell a remote file how far it will read.
package byterange

import "io"

// Reader is a file that needs fewer requests if it knows the end of a range. It is safe for concurrent use.
type Reader interface {
	// ReadRangeAt is ReadAt for a caller that will go on to read the bytes before end, in their order.
	ReadRangeAt(p []byte, offset, end int64) (int, error)
}

// ReadAt reads from any file, and tells a Reader the end of the range.
func ReadAt(file io.ReaderAt, p []byte, offset, end int64) (int, error) {
	if r, ok := file.(Reader); ok {
		return r.ReadRangeAt(p, offset, end)
	}
	return file.ReadAt(p, offset)
}
