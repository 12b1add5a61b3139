package fileformat

import (
	"bufio"
	"bytes"
	"io"
)

// SkipToMarker advances r to the first sync marker that begins within the next limit bytes. Formats
// without an index have such markers between their blocks. io.EOF says that there is none.
func SkipToMarker(r *bufio.Reader, marker []byte, limit int64) error {
	for limit > 0 {
		window, err := r.Peek(r.Size())
		if at := bytes.Index(window, marker); at >= 0 && int64(at) < limit {
			_, err = r.Discard(at)
			return err
		}
		if err != nil {
			return err
		}
		n, err := r.Discard(len(window) - len(marker) + 1)
		if err != nil {
			return err
		}
		limit -= int64(n)
	}
	return io.EOF
}
