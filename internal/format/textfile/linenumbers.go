package textfile

import (
	"bytes"
	"context"
	"io"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// Lines have the numbers that grep -n gives them: each LF ends one, also within quotes. CR takes its place in a file
// that begins with CR alone. The rows of a JSON list are counted as its elements, because they may share one line.

// lineEndOf returns the byte that ends the lines of a file that begins with head.
func lineEndOf(head []byte) byte {
	if bytes.IndexByte(head, '\n') < 0 && bytes.Count(head, []byte{'\r'}) > 1 {
		return '\r'
	}
	return '\n'
}

// linesPassed returns the number of line ends before the next row.
func (d *Decoder) linesPassed() int64 {
	if d.countedTo < d.start {
		d.lines += int64(bytes.Count(d.buf[d.countedTo:d.start], d.countedEnd[:]))
		d.countedTo = d.start
	}
	return d.lines
}

// passLine goes to the row at next. The row before it has no line end but its own, so it needs no search.
func (d *Decoder) passLine(next int) {
	if d.countedTo == d.start && d.buf[next-1] == d.countedEnd[0] {
		d.lines++
		d.countedTo = next
	}
	d.start = next
}

// beginNumbering is called when the text is at its first row.
func (d *BatchDecoder) beginNumbering() {
	o, entry := d.options, d.text.entry
	d.numbering = &fileformat.Numbering{Name: d.name(), Unit: "line", From: d.text.skippedTo, Reopen: d.piece.Reopen, Counted: &d.counted,
		Count: func(ctx context.Context, file io.Reader, from, to int64) (int64, error) {
			text, err := Open(file, o)
			if err == nil && entry > 0 && text.archive != nil {
				text, err = text.archive.open(entry)
			}
			if err != nil {
				return 0, err
			}
			return text.countLines(ctx, from, to)
		}}
	d.elementNumbering = &fileformat.Numbering{Name: d.name(), Unit: "element"}
}

// nextLine returns the number of the line at which the next row begins.
func (d *BatchDecoder) nextLine() int64 { return d.text.linesTaken + d.rows.linesPassed() + 1 }

// countElement counts a row that was read, and reports whether the text is a JSON list.
func (d *BatchDecoder) countElement(raw []byte, isBroken bool) bool {
	if !d.text.list.hasBegun {
		return false
	}
	isSibling := d.text.Explode != "" && bytes.HasPrefix(raw, []byte(siblingMark[1:]))
	if isBroken || len(bytes.TrimSpace(raw)) > 0 && !isSibling {
		d.elements++
	}
	return true
}

// endBlock ends the rows of the block, and goes past them.
func (d *BatchDecoder) endBlock(b *plugins.Batch) {
	k, first := &d.block, d.nextLine()
	d.rows.start += len(k.Data)
	b.PlaceNextRow(d.numbering, first)
	if d.nextLine()-first != int64(len(k.lines)) { // some rows end with CR alone
		rows, from := b.Rows, int32(0)
		for _, line := range k.lines {
			first += int64(bytes.Count(k.Data[from:line.From], d.rows.countedEnd[:]))
			from = line.From
			b.PlaceNextRow(d.numbering, first)
			b.Rows++
		}
		b.Rows = rows
	}
	d.typing.endRows(b, k.Data, k.lines)
}

// countLines counts the line ends between two offsets of SkipTo. The text has just been opened.
func (t *Text) countLines(ctx context.Context, from, to int64) (lines int64, err error) {
	from = max(from, t.mark)
	if err := t.SkipTo(from); err != nil {
		return 0, err
	}
	text := io.LimitReader(t.head, to-from)
	if !t.Charset.IsUTF8() {
		if text, err = newLineDecoder(text, t.Charset, 0, 0, false); err != nil {
			return 0, err
		}
	}
	buffer := make([]byte, bufferBytes)
	for ctx.Err() == nil {
		n, err := readSome(text, buffer)
		lines += int64(bytes.Count(buffer[:n], []byte{t.lineEnd}))
		if err == io.EOF {
			return lines, nil
		} else if err != nil {
			return 0, err
		}
	}
	return 0, ctx.Err()
}
