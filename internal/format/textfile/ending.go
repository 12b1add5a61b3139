package textfile

import (
	"bytes"
	"io"
)

// Ending says how the last line of a file ends.
type Ending int

// The endings.
const (
	// UnknownEnding is that of an empty file, and of one whose end cannot be read without all that precedes it.
	UnknownEnding Ending = iota
	WithLineEnd
	WithinLine
)

// ReadEnding reads the last bytes of a file of this size. The text cannot be read afterwards.
func (t *Text) ReadEnding(size int64) (Ending, error) {
	const tailBytes = 4 // a character of UTF-32
	file, canSeek := t.file.r.(io.Seeker)
	if !canSeek || t.Codec != Plain || t.archive != nil || size <= t.mark {
		return UnknownEnding, nil
	}
	if _, err := file.Seek(max(0, size-tailBytes), io.SeekStart); err != nil {
		return UnknownEnding, err
	}
	tail, err := io.ReadAll(io.LimitReader(t.file.r, min(size, tailBytes)))
	if tail = bytes.TrimRight(tail, "\x00"); bytes.HasSuffix(tail, []byte("\n")) || bytes.HasSuffix(tail, []byte("\r")) {
		return WithLineEnd, err
	}
	return WithinLine, err
}
