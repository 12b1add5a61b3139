package filetarget

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// Writer writes the rows of one attempt into files of the attempt's own folder, in any format:
//
//	batch -> encode -> buf (1 MiB) -> file
//
// A file belongs to one unit. Seal closes the open file and returns all files of the unit. Plugins
// embed a Writer and add their own interfaces, such as plugins.Mapper.
type Writer struct {
	*Target
	format fileformat.Format

	attempt plugins.Attempt
	files   *Attempt // nil while no attempt is open
	encoder fileformat.Encoder
	refused plugins.Refusals
	// group is set by a Router.
	group Group

	buf     []byte
	bufRows int64 // rows given to the encoder since buf was written
	out     *output
	// sealed are the full, closed files of the current unit.
	sealed []plugins.File
}

// output is the file being written.
type output struct {
	*File
	content io.WriteCloser
	rows    int64
}

// size returns the size of the file. It includes the buffer of an encoder that is a fileformat.Holder.
func (o *output) size() int64 {
	n := o.Bytes()
	if h, ok := o.content.(fileformat.Holder); ok {
		n += h.HeldBytes()
	}
	return n
}

var (
	_ plugins.Writer    = (*Writer)(nil)
	_ plugins.UnitSizer = (*Writer)(nil)
)

// bufferBytes is the size of one write to the file.
const bufferBytes = 1 << 20

// NewWriter returns a writer of files of a format. It does no I/O.
func NewWriter(s Settings, format fileformat.Format) *Writer {
	return &Writer{Target: New(s), format: format}
}

// Open implements plugins.Writer. held is always nil, because only the journal stores the manifests of
// files.
func (w *Writer) Open(ctx context.Context, a plugins.Attempt) (held *plugins.Manifest, err error) {
	if err := w.Close(); err != nil {
		return nil, err
	}
	if w.encoder, err = w.format.NewEncoder(a); err != nil {
		return nil, err
	}
	w.attempt = a
	w.files, err = w.OpenAttempt(ctx, a)
	return nil, err
}

// Write implements plugins.Writer.
func (w *Writer) Write(ctx context.Context, b *plugins.Batch) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	w.refused.Reset(b.Rows)
	w.encoder.Begin(b, &w.refused)
	isGrouped := w.format.Traits().Grouped
	for row := 0; row < b.Rows; {
		if isGrouped && w.out == nil && w.written(row, b.Rows) > 0 {
			if err := w.create(ctx); err != nil {
				return err
			}
		}
		var next int
		w.buf, next = w.encoder.Append(w.buf, row, w.flushSize())
		w.bufRows += w.written(row, next)
		row = next
		if len(w.buf) < w.flushSize() && !isGrouped {
			break
		}
		if err := w.flush(ctx); err != nil {
			return err
		}
	}
	return w.refused.Err()
}

// written counts the rows from row to next that were not refused.
func (w *Writer) written(row, next int) int64 {
	n := int64(next - row)
	if w.refused.Len() == 0 {
		return n
	}
	for ; row < next; row++ {
		if w.refused.Has(row) {
			n--
		}
	}
	return n
}

// flushSize returns the length at which buf is full, or fills the file. The compressed size is not
// known in advance, so a compressed file may exceed its limit by one buffer.
func (w *Writer) flushSize() int {
	left := w.MaxFileBytes
	if w.out != nil && !w.Compressed {
		left -= w.out.Bytes()
	}
	return int(max(1, min(left, bufferBytes)))
}

// flush writes buf to the open file, or to a new one. It closes the file if that is full.
func (w *Writer) flush(ctx context.Context) error {
	if w.bufRows == 0 { // the encoder may hold rows back, so buf may be empty
		return nil
	}
	if w.out == nil {
		if err := w.create(ctx); err != nil {
			return err
		}
	}
	if _, err := w.out.content.Write(w.buf); err != nil {
		return filesource.Classed("write "+w.out.Name(), err)
	}
	w.out.rows += w.bufRows
	w.bufRows = 0
	if w.buf = w.buf[:0]; cap(w.buf) > 4*bufferBytes {
		w.buf = nil // one huge row must not hold its memory
	}
	if w.out.size() < w.MaxFileBytes {
		return nil
	}
	return w.closeFile(ctx)
}

// create begins the next file.
func (w *Writer) create(ctx context.Context) error {
	file, err := w.files.Create(ctx, w.group)
	if err != nil {
		return err
	}
	w.out = &output{File: file}
	if w.out.content, err = w.encoder.File(file); err != nil {
		return filesource.Classed("write "+file.Name(), err)
	}
	return nil
}

// closeFile seals the open file and adds it to the unit.
func (w *Writer) closeFile(ctx context.Context) error {
	err := w.out.content.Close()
	var file plugins.File
	if err == nil {
		file, err = w.out.Seal(ctx)
	}
	if err != nil {
		return filesource.Classed("close "+w.out.Name(), err)
	}
	file.Rows = w.out.rows
	w.sealed = append(w.sealed, file)
	w.out = nil
	return nil
}

// finishFiles writes the buffered rows and closes the open file.
func (w *Writer) finishFiles(ctx context.Context) error {
	if err := w.flush(ctx); err != nil || w.out == nil {
		return err
	}
	return w.closeFile(ctx)
}

// Seal implements plugins.Writer. A unit without rows has no file.
func (w *Writer) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	first, second := w.files.CheckFence, w.finishFiles
	// A file server would need another login while the file is open. On an object store, the check must follow the
	// last record, which the end of the run would not find.
	if w.isFileServer() || w.store != nil {
		first, second = second, first
	}
	if err := first(ctx); err != nil {
		return plugins.Manifest{}, err
	}
	if err := second(ctx); err != nil {
		return plugins.Manifest{}, err
	}
	m := plugins.ManifestOf(w.attempt, u)
	m.Files = w.sealed
	m.Counters.BytesWritten = w.UnitBytes()
	w.sealed = nil
	return m, nil
}

// UnitBytes implements plugins.UnitSizer. What a compressor holds back does not count.
func (w *Writer) UnitBytes() int64 {
	n := int64(len(w.buf))
	if w.out != nil {
		n += w.out.size()
	}
	for _, f := range w.sealed {
		n += f.Bytes
	}
	return n
}

// Close implements plugins.Writer. It removes the files of an unsealed unit. If that takes more than
// 30 s, they stay in the hidden folder of the run and are never committed.
func (w *Writer) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	var errs []error
	if w.out != nil {
		errs = append(errs, w.out.Drop(ctx))
	}
	for _, f := range w.sealed {
		errs = append(errs, w.files.Remove(ctx, f))
	}
	w.out, w.sealed, w.buf, w.bufRows, w.files = nil, nil, w.buf[:0], 0, nil
	errs = append(errs, w.Target.Close(ctx))
	return filesource.Classed("remove unsealed files", errors.Join(errs...))
}
