package tablefiles

import (
	"bufio"
	"bytes"
	"errors"
	"io"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// With jsonArray each file is one JSON array, with an object on each line. A file is sealed with its closing bracket and never
// continued, so it is valid after a resume too.

const arrayStart, arrayEnd = "[", "\n]\n"

func (c *TxtfileConfig) validateJSONArray() []plugins.Finding {
	switch c.form.isArray = c.JSONArray; {
	case !c.JSONArray:
	case c.RowFormat != rowsJSON:
		return []plugins.Finding{fail("jsonArray", "remove it, or write JSON", "jsonArray is only for JSON files")}
	case !c.charset.IsUTF8() || c.charset.Mark() != "":
		return []plugins.Finding{fail("encoding", "remove it, or write JSON Lines", "a JSON array is written in UTF-8, without a byte order mark")}
	}
	return nil
}

// arrayWriter makes the elements of an array of the lines that it gets. The file has arrayStart already.
type arrayWriter struct {
	file io.WriteCloser
	// separator stands before the next byte; it is empty inside a line.
	separator string
	text      []byte
}

func newArrayWriter(file io.WriteCloser) *arrayWriter {
	return &arrayWriter{file: file, separator: "\n"}
}

func (a *arrayWriter) Write(lines []byte) (int, error) {
	text := a.text[:0]
	for line := range bytes.Lines(lines) {
		row, isWhole := bytes.CutSuffix(line, []byte("\n"))
		text = append(append(text, a.separator...), row...)
		if a.separator = ""; isWhole {
			a.separator = ",\n"
		}
	}
	if cap(text) <= 4*copyBytes { // one huge row must not hold its memory
		a.text = text
	}
	if _, err := a.file.Write(text); err != nil {
		return 0, err
	}
	return len(lines), nil
}

func (a *arrayWriter) Close() error {
	if _, err := io.WriteString(a.file, arrayEnd); err != nil {
		return err
	}
	return a.file.Close()
}

// joinArrays writes one array with the elements of the parts. Each part has at least one.
func (w *Writer) joinArrays(out io.WriteCloser, parts []func() (io.ReadCloser, error)) error {
	separator := arrayStart
	for _, open := range parts {
		if _, err := io.WriteString(out, separator); err != nil {
			return err
		}
		part, err := open()
		if err != nil {
			return err
		}
		if err := errors.Join(w.copyElements(out, part), part.Close()); err != nil {
			return err
		}
		separator = ","
	}
	return newArrayWriter(out).Close()
}

// copyElements copies what stands between arrayStart and arrayEnd in a written file.
func (w *Writer) copyElements(to io.Writer, file io.Reader) error {
	content, err := textfile.Decompress(file, w.config.codec)
	if err != nil {
		return err
	}
	text := bufio.NewReaderSize(content, copyBytes)
	if _, err := text.Discard(len(arrayStart)); err != nil {
		return err
	}
	for {
		next, err := text.Peek(copyBytes)
		switch {
		case err == io.EOF && !bytes.HasSuffix(next, []byte(arrayEnd)):
			return errors.New("a written JSON array lacks its end")
		case err != nil && err != io.EOF:
			return err
		case len(next) == len(arrayEnd):
			return nil
		}
		n, err := to.Write(next[:len(next)-len(arrayEnd)])
		if err != nil {
			return err
		}
		_, _ = text.Discard(n) // these bytes are in the buffer
	}
}
