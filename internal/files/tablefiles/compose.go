package tablefiles

import (
	"bytes"
	"context"
	"errors"
	"io"
	"iter"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// copyBytes of a part are copied at once.
const copyBytes = 1 << 20

// compose is a filetarget.Compose. Each part begins with the byte order mark and the header, which the
// joined file has only once. It is one compressed stream, because some readers stop after the first.
func (w *Writer) compose(ctx context.Context, file io.Writer, parts []func() (io.ReadCloser, error)) error {
	empty, err := w.emptyFile(ctx, len(parts) == 0)
	if err != nil {
		return err
	}
	if len(parts) == 0 {
		_, err := file.Write(empty)
		return err
	}
	if w.config.typed != nil {
		return w.config.typed.Join(file, sections(parts))
	}
	zip, err := textfile.NewCompressor(w.config.codec)
	if err != nil {
		return err
	}
	out, err := textfile.NewOutput(file, textfile.Charset{}, zip, nil) // the bytes are already encoded
	if err != nil {
		return err
	}
	if w.config.form.isArray {
		return w.joinArrays(out, parts)
	}
	var head bytes.Buffer
	if err := w.copyText(io.MultiWriter(&head, out), bytes.NewReader(empty), 0); err != nil {
		return err
	}
	for _, open := range parts {
		part, err := open()
		if err != nil {
			return err
		}
		if err := errors.Join(w.copyText(out, part, int64(head.Len())), part.Close()); err != nil {
			return err
		}
	}
	return out.Close()
}

// sections opens one part after the other.
func sections(parts []func() (io.ReadCloser, error)) iter.Seq2[*io.SectionReader, error] {
	return func(yield func(*io.SectionReader, error) bool) {
		for _, open := range parts {
			part, err := open()
			if err != nil {
				yield(nil, err)
				return
			}
			goesOn := yield(sectionOf(part))
			_ = part.Close() // it was only read
			if !goesOn {
				return
			}
		}
	}
}

func sectionOf(part io.Reader) (*io.SectionReader, error) {
	file, ok := part.(interface {
		io.ReaderAt
		io.Seeker
	})
	if !ok {
		return nil, errors.New("this file system cannot join such files")
	}
	size, err := file.Seek(0, io.SeekEnd)
	return io.NewSectionReader(file, 0, size), err
}

// emptyFile returns the content of a file without rows. isPublished says that the file stays, so that the next run takes its types.
func (w *Writer) emptyFile(ctx context.Context, isPublished bool) ([]byte, error) {
	target, _, err := w.mapByJob(w.setup.Columns)
	if err == nil && isPublished {
		_, err = w.keepInstants(ctx, w.keptFiles(ctx), w.setup.Columns, target)
	}
	if err != nil {
		return nil, err
	}
	encoder, err := w.Format().NewEncoder(plugins.Attempt{Columns: w.setup.Columns, Target: target})
	if err != nil {
		return nil, err
	}
	var content bytes.Buffer
	file, err := encoder.File(&content)
	if err == nil {
		err = file.Close()
	}
	return content.Bytes(), err
}

// copyText copies the decompressed content of a written file, without its first bytes.
func (w *Writer) copyText(to io.Writer, file io.Reader, skipBytes int64) error {
	text, err := textfile.Decompress(file, w.config.codec)
	if err != nil {
		return err
	}
	if _, err := io.CopyN(io.Discard, text, skipBytes); err != nil {
		return err
	}
	_, err = io.CopyBuffer(struct{ io.Writer }{to}, struct{ io.Reader }{text}, make([]byte, copyBytes))
	return err
}
