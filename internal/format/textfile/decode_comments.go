package textfile

import (
	"bytes"

	"github.com/weft-hadoop/weft/plugins"
)

// A comment is a line that begins with Format.Comment where a row would begin. So a line inside a quoted value is never one.
// The decoder returns each comment as a row without fields. Offsets and numbers of lines then need no rules of their own.

// IsComment reports whether a line is a comment if it begins a row.
func (f *Format) IsComment(line []byte) bool {
	if f.Comment == "" {
		return false
	}
	if f.dividesAtBlanks() {
		line = bytes.TrimLeft(line, blanks)
	}
	return bytes.HasPrefix(line, []byte(f.Comment))
}

// passComment goes to the row at next. A CR inside the comment may end a line, so the text after it may be rows.
func (d *Decoder) passComment(line []byte, next int) (Row, error) {
	offset := d.Offset()
	d.passLine(next)
	if bytes.IndexByte(bytes.TrimRight(line, "\r"), '\r') >= 0 {
		return Row{}, &LineError{Code: plugins.RowFormat, Cause: "the comment has a CR, after which a row may follow",
			Raw: bytes.Clone(line[:min(len(line), keepRaw)]), Offset: offset}
	}
	return Row{Raw: line, IsComment: true}, nil
}

// beforeComment returns the lines of data before the first one that may be a comment.
func (f *Format) beforeComment(data []byte) []byte {
	for from := 0; f.Comment != ""; from++ {
		at := bytes.Index(data[from:], []byte(f.Comment))
		if at < 0 {
			break
		}
		from += at
		if from == 0 || data[from-1] == '\n' || data[from-1] == '\r' {
			return data[:from]
		}
	}
	return data
}
