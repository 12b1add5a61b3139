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

// ReadLastLines returns the whole lines within the last limit bytes of a file of this size, without its first line. It
// returns nothing if that needs all that precedes them. The text cannot be read afterwards.
func (t *Text) ReadLastLines(size, limit int64) ([]byte, error) {
	file, canSeek := t.file.r.(io.Seeker)
	if !canSeek || t.Codec != Plain || t.archive != nil {
		return nil, nil
	}
	start := max(0, size-limit)
	start -= start % int64(t.Charset.width())
	if _, err := file.Seek(start, io.SeekStart); err != nil {
		return nil, err
	}
	tail, err := io.ReadAll(io.LimitReader(t.file.r, size-start))
	if t.Charset.width() == 1 { // the first line may begin within a character
		tail = afterFirstLine(tail)
	}
	if !t.Charset.IsUTF8() {
		tail, _ = t.Charset.Decode(tail)
	}
	if t.Charset.width() > 1 {
		tail = afterFirstLine(tail)
	}
	return tail, err
}

func afterFirstLine(text []byte) []byte {
	if end := bytes.IndexAny(text, "\r\n"); end >= 0 {
		return text[end+1:]
	}
	return nil
}
