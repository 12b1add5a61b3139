package textfile

import "bytes"

// finder finds the next occurrence of a byte in a buffer. It remembers the searched range, so the
// cost of a row does not depend on how frequent the byte is.
type finder struct {
	b byte
	// buf[low:at] does not contain b. known means that at is a match or the end of the buffer.
	low, at int
	known   bool
}

// next returns the first index of b that is not below from, or len(p).
func (f *finder) next(p []byte, from int) int {
	if f.known && f.low <= from && from <= f.at {
		return f.at
	}
	return f.search(p, from)
}

func (f *finder) search(p []byte, from int) int {
	if f.known || from < f.low || from > f.at {
		f.low, f.at = from, from
	}
	f.known = true
	if i := bytes.IndexByte(p[f.at:], f.b); i >= 0 {
		f.at += i
	} else {
		f.at = len(p)
	}
	return f.at
}

// shift adjusts the offsets after the first n bytes of the buffer were removed.
func (f *finder) shift(n int) {
	f.low, f.at = max(f.low-n, 0), f.at-n
	if f.at < 0 {
		f.at, f.known = 0, false
	}
}

// grown is called after data was appended at end.
func (f *finder) grown(end int) { f.known = f.known && f.at < end }
