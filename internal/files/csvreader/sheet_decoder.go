package csvreader

import (
	"bytes"
	"context"
	"fmt"
	"io"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/format/xlsxfile"
	"github.com/weft-hadoop/weft/plugins"
)

// sheetDecoder reads workbooks into batches. An offset is the number of the last row that was read.
type sheetDecoder struct {
	*layout
	typing *textfile.Typing
	sheet  *sheet
	offset int64
	row    [][]byte

	numbering *fileformat.Numbering
}

// Traits implements fileformat.Decoder.
func (d *sheetDecoder) Traits() fileformat.Traits { return fileformat.Traits{Resumable: true} }

// Begin implements fileformat.Decoder.
func (d *sheetDecoder) Begin(b *plugins.Batch) {
	d.typing.Begin()
	for i := range b.Columns {
		b.Columns[i].Reset(plugins.KindString)
	}
}

// Open implements fileformat.Decoder.
func (d *sheetDecoder) Open(ctx context.Context, raw io.Reader, p fileformat.Piece, offset int64) (err error) {
	if d.sheet, err = d.reader.openSheet(d.config, raw, p.Path); err != nil {
		return err
	}
	d.numbering = &fileformat.Numbering{Name: fmt.Sprintf("%s, sheet %q", p.Path, d.sheet.Name), Unit: "row"}
	f, err := d.sheet.start()
	if err == nil && !f.isEmpty {
		err = d.bind(f)
	}
	for d.offset = 0; d.offset < offset && err == nil; {
		row, failure := d.sheet.next()
		if d.offset, err = int64(row.Number), ctx.Err(); failure != nil {
			return fmt.Errorf("go on after row %d: %w", offset, failure)
		}
	}
	return err
}

// Next implements fileformat.Decoder.
func (d *sheetDecoder) Next(b *plugins.Batch) error {
	for !b.Full() {
		row, err := d.sheet.next()
		if err != nil {
			return err
		}
		d.offset, d.row = int64(row.Number), d.sheet.fieldsOf(d.row[:0], row, d.width)
		b.PlaceNextRow(d.numbering, d.offset)
		line := bytes.Join(d.row, []byte("\t"))
		for _, f := range d.fields {
			if !f.trim && f.index >= 0 && f.index < len(row.Cells) {
				d.row[f.index] = row.Cells[f.index].Text // a number keeps its point
			}
		}
		e := d.sheet.refuse(row, d.fields)
		for i := 0; i < len(d.fields) && e == nil; i++ {
			if f := &d.fields[i]; f.index >= 0 && f.index < len(row.Cells) && row.Cells[f.index].Kind == xlsxfile.Text {
				e = f.refuseAmbiguous(d.row)
			}
		}
		if len(line) > d.maxRowBytes {
			e = &plugins.RowError{Code: plugins.RowTooLarge, Cause: fmt.Sprintf("the row is longer than %d bytes (maxRowBytes)", d.maxRowBytes)}
		}
		if e == nil {
			e = d.Append(b, textfile.Row{Fields: d.row})
		}
		if e == nil {
			d.typing.EndRow(b, line, len(line))
			continue
		}
		e.Raw = string(line[:min(len(line), plugins.MaxRawValueBytes+1)])
		d.numbering.Refuse(b, *e, d.offset, len(line))
	}
	return nil
}

// Offset implements fileformat.Decoder.
func (d *sheetDecoder) Offset() int64 { return d.offset }

// Finish implements fileformat.Decoder.
func (d *sheetDecoder) Finish(b *plugins.Batch) {
	if b.RowsRead() == 0 {
		b.Reset(d.columns)
		return
	}
	d.typing.Finish(b)
}
