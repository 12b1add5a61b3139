package textfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// Layout says how text files are saved, and finds the columns of a job in their rows.
type Layout interface {
	Traits() fileformat.Traits
	// Options says what is known of a file before it is opened.
	Options(p fileformat.Piece) (Options, error)
	// Begin returns the decoder of an open file. It reads the header, if there is one.
	Begin(text *Text, p fileformat.Piece) (*Decoder, error)
	// IsBlank says that a row is only an empty line, which people and programs leave in files.
	IsBlank(row Row) bool
	// Append appends the values of a row to the columns of b, as texts, or says why the row is
	// refused or filtered.
	Append(b *plugins.Batch, row Row) *plugins.RowError
	// Plain says what Append does with the usual rows of the open file, so that many of them can be
	// decoded at once. It returns nil if a column needs Append.
	Plain() *PlainLayout
}

// BatchDecoder reads text files into batches:
//
//	file -> decompress -> rows of fields -> texts of the batch -> convert
//
// With Options.Lines, offsets count bytes of the decompressed file. Otherwise they count bytes of
// the text in UTF-8. To resume, a file that is compressed or not in UTF-8 is read again up to the
// offset. In a zip archive, the high bits of an offset are the number of the entry.
type BatchDecoder struct {
	Layout
	texts, columns []plugins.Column
	typing         *Typing

	piece fileformat.Piece
	text  *Text
	rows  *Decoder
	// offset is the start of the next row. A row that starts after end belongs to another piece.
	offset, end int64
	block       lineBlock

	options                     Options // with which the file was opened
	numbering, elementNumbering *fileformat.Numbering
	counted                     fileformat.Counted
	elements                    int64 // that were read of a JSON list
}

var _ fileformat.Decoder = (*BatchDecoder)(nil)

// MaxRowBytes returns the size of the largest row that a reader takes.
func MaxRowBytes(s plugins.Setup) int {
	const usual = 64 << 20
	if s.MaxRowBytes > 0 {
		return s.MaxRowBytes
	}
	return usual
}

// NewBatchDecoder returns a decoder. layout appends values as texts describes them, and the decoder
// converts them to columns.
func NewBatchDecoder(layout Layout, texts, columns []plugins.Column, zone *time.Location) (*BatchDecoder, error) {
	typing, err := NewTyping(texts, columns, zone)
	if err != nil {
		return nil, err
	}
	return &BatchDecoder{Layout: layout, texts: texts, columns: columns, typing: typing}, nil
}

// Begin implements fileformat.Decoder.
func (d *BatchDecoder) Begin(b *plugins.Batch) {
	d.typing.Begin()
	reset(b, d.texts)
}

// reset gives the vectors of b the kinds of columns.
func reset(b *plugins.Batch, columns []plugins.Column) {
	for i := range columns {
		b.Columns[i].Reset(columns[i].Kind)
	}
}

// Open implements fileformat.Decoder.
func (d *BatchDecoder) Open(ctx context.Context, file io.Reader, p fileformat.Piece, offset int64) error {
	o, err := d.Options(p)
	if err != nil {
		return err
	}
	d.options = o
	var header int64
	if o.HeaderLines > 0 && offset == 0 && p.Start > 0 {
		if header, err = d.headerEnd(file, o, p); err != nil {
			return err
		}
	}
	if d.text, err = Open(file, o); err != nil {
		return err
	}
	d.piece, d.end = p, math.MaxInt64
	if !p.IsWhole() {
		if d.text.Codec != Plain {
			return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "read " + p.Path,
				Hint: fmt.Sprintf("set compress to %q and start the run from scratch", d.text.Codec),
				Err:  fmt.Errorf("the file is compressed with %s, which its name does not say", d.text.Codec)}
		}
		d.end = p.End
	}
	if entry := int(offset >> entryShift); d.text.archive != nil && entry > 0 {
		if d.text, err = d.text.archive.open(entry); err != nil {
			return err
		}
		offset -= int64(entry) << entryShift
	}
	return d.begin(ctx, offset, header)
}

// begin goes to the first row of the open text, or to the row at offset. header is the result of
// headerEnd, or 0.
func (d *BatchDecoder) begin(ctx context.Context, offset, header int64) (err error) {
	p := d.piece
	d.elements = 0
	start := max(offset, p.Start, header)
	if start > 0 && d.text.Lines {
		if err := d.text.SkipTo(start); err != nil {
			return err
		}
	}
	if d.rows, err = d.Layout.Begin(d.text, p); err != nil {
		return err
	}
	d.block.open(d.Plain(), d.text, d.rows.format)
	switch {
	case offset > bufferBytes && !d.text.Lines && d.text.canSeek(): // the first buffer is read anyway
		err = d.seek(offset)
	case offset > 0 && !d.text.Lines:
		err = d.readAgain(ctx, offset)
	case offset > 0, header > p.Start:
	case p.Start > 0 && !d.text.Lines:
		err = d.seekRowAfter(ctx, p.Start)
	case p.Start > 0: // the row at Start, or its rest, belongs to the piece before
		err = d.rows.SkipLines(1)
	default:
		err = d.rows.SkipLines(d.text.HeaderLines)
	}
	d.offset = d.text.SourceOf(d.rows.Offset())
	d.beginNumbering()
	return err
}

// headerEnd returns the offset after the lines at the start of a file that are not rows. Pieces are
// cut anywhere, so a header may end in any of them. It leaves the file at its start.
func (d *BatchDecoder) headerEnd(file io.Reader, o Options, p fileformat.Piece) (int64, error) {
	text, err := Open(file, o)
	if err != nil {
		return 0, err
	}
	rows, err := d.Layout.Begin(text, p)
	if err != nil {
		return 0, err
	}
	if err := rows.SkipLines(o.HeaderLines); err != nil {
		return 0, err
	}
	seeker, ok := file.(io.Seeker)
	if !ok {
		return 0, fmt.Errorf("read %s: a file with a header can only be cut where its file system reads at any place", p.Path)
	}
	_, err = seeker.Seek(0, io.SeekStart)
	return text.SourceOf(rows.Offset()), err
}

// seek continues at an offset of the text. The start of the file decides how rows end.
func (d *BatchDecoder) seek(offset int64) error {
	start := d.rows
	if !start.crKnown {
		if err := start.findRowEnd(); err != nil {
			return err
		}
	}
	d.rows = NewDecoder(d.text, start.format, offset, start.limit)
	d.rows.cr, d.rows.crKnown = start.cr, true
	return d.text.SkipTo(offset)
}

// canSeek reports whether offsets of the text are those of a file that can be read from anywhere.
func (t *Text) canSeek() bool {
	_, ok := t.file.r.(io.Seeker)
	return ok && t.Codec == Plain && t.Charset.IsUTF8() && !t.UnwrapsList && t.Explode == ""
}

// readAgain goes to the row at an offset of the text.
func (d *BatchDecoder) readAgain(ctx context.Context, offset int64) error {
	if err := d.dropRowsBefore(ctx, offset); err != nil {
		return fmt.Errorf("go on at byte %d: %w", offset, err)
	}
	if d.rows.Offset() != offset {
		return fmt.Errorf("go on at byte %d: no row begins there", offset)
	}
	return nil
}

// dropRowsBefore drops the rows that begin before an offset of the text.
func (d *BatchDecoder) dropRowsBefore(ctx context.Context, offset int64) error {
	for n := 0; d.rows.Offset() < offset; n++ {
		if n%1024 == 0 && ctx.Err() != nil {
			return ctx.Err()
		}
		row, err := d.rows.Next()
		if d.text.list != nil {
			d.countElement(row.Raw, err != nil)
		}
		var broken *LineError
		if err != nil && !errors.As(err, &broken) {
			return err
		}
	}
	return nil
}

// Next implements fileformat.Decoder.
func (d *BatchDecoder) Next(b *plugins.Batch) error {
	for {
		if err := d.next(b); err != io.EOF {
			return err
		}
		text, err := d.text.NextEntry()
		if err != nil {
			return err
		}
		d.text = text
		if err := d.begin(context.Background(), 0, 0); err != nil { // at offset 0 it waits for nothing
			return err
		}
	}
}

// next adds rows of the open text to b.
func (d *BatchDecoder) next(b *plugins.Batch) error {
	for !b.Full() {
		start := d.offset
		if start > d.end {
			return cmp.Or(d.rows.followOpenQuote(), io.EOF)
		}
		if d.nextBlock(b) {
			continue
		}
		numbering, number := d.numbering, d.nextLine()
		row, err := d.rows.Next()
		if d.text.list != nil && d.countElement(row.Raw, err != nil) {
			numbering, number = d.elementNumbering, d.elements
		}
		b.PlaceNextRow(numbering, number)
		d.offset = d.text.SourceOf(d.rows.Offset())
		size := int(d.offset - start)
		if err != nil {
			var broken *LineError
			if !errors.As(err, &broken) {
				return err
			}
			if broken.Code == plugins.RowFormat {
				broken.Cause += d.text.BrokenHint
			}
			numbering.Refuse(b, plugins.RowError{Code: broken.Code, Cause: broken.Cause, Raw: rawLine(broken.Raw)}, number, size)
			continue
		}
		if d.IsBlank(row) {
			continue
		}
		if row.IsComment {
			b.Filtered, b.BytesRead = b.Filtered+1, b.BytesRead+int64(size)
			continue
		}
		switch e := d.Append(b, row); {
		case e == nil:
			d.typing.EndRow(b, row.Raw, size)
		case e.Filtered:
			b.Filtered, b.BytesRead = b.Filtered+1, b.BytesRead+int64(size)
		default:
			e.Raw = rawLine(row.Raw)
			numbering.Refuse(b, *e, number, size)
		}
	}
	return nil
}

// name returns the name of the open file for messages, with the entry if it is an archive.
func (d *BatchDecoder) name() string {
	if d.text != nil && d.text.archive != nil {
		return d.text.Name
	}
	return d.piece.Path
}

// Offset implements fileformat.Decoder.
func (d *BatchDecoder) Offset() int64 {
	if d.text == nil { // a sequenceDecoder has none
		return d.offset
	}
	return int64(d.text.entry)<<entryShift + d.offset
}

// Finish implements fileformat.Decoder.
func (d *BatchDecoder) Finish(b *plugins.Batch) {
	if b.RowsRead() == 0 {
		reset(b, d.columns)
		return
	}
	d.typing.Finish(b)
	if d.rows != nil { // a sequenceDecoder has none
		d.rows.shrink()
	}
}
