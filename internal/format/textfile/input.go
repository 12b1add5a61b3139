package textfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/weft-hadoop/weft/plugins"
)

// Options say what is known of a text file before it is opened.
type Options struct {
	// Name is what messages call the file.
	Name string
	// Codec is the compression that the job or the file's name says.
	Codec Codec
	// Charset is the character set that the job says.
	Charset Charset
	// Own means that weft wrote the file, so its first bytes are always data.
	Own bool
	// Lines says that offsets are those of the file, not of its text in UTF-8.
	Lines bool
	// HeaderLines is how many lines at the start of the file are not rows.
	HeaderLines int
	// FooterLines is the same for its end. Empty lines do not count.
	FooterLines int
	// RefusesTotal makes a last line that begins with a word such as Total an error.
	RefusesTotal bool
	// OnUTF8, if not nil, gets the problem of a file that is in UTF-8, and not in Charset. Its error ends the text.
	OnUTF8 func(problem error) error
	// OnFooter, if not nil, gets the last lines before FooterLines, and those. Its error ends the text.
	OnFooter func(t *Text, before, footer []byte) error
	// RefusesDocuments makes SQL, XML and HTML an error.
	RefusesDocuments bool
	// UnwrapsList puts each element on a line, if the text is a JSON list. Offsets then count the bytes of
	// those lines, so it excludes Lines.
	UnwrapsList bool
	// RowsPath has the keys that lead to that list, if it is inside an object; or it is WholeObject.
	RowsPath string
	// Explode has the keys of a list in each object, whose elements become rows. It excludes Lines.
	Explode string
	// MaxObjectBytes limits an object that is exploded.
	MaxObjectBytes int
	// BrokenHint follows the cause of a row that cannot be cut into fields.
	BrokenHint string
}

// Text reads a text file of any encoding as UTF-8. Only Open detects the type of the content.
//
//	file -> decompress -> first bytes: kind, byte order mark -> decode
type Text struct {
	Options // corrected by the file's content
	file    *countingReader
	head    *bufio.Reader // what is decompressed
	decoder *lineDecoder  // nil for UTF-8
	text    io.Reader
	// mark is the length of the byte order mark in the file, start what Start returns.
	mark, start int64
	// archive is the zip file of which the text is entry number entry; nil for other files.
	archive *archive
	entry   int
	list    *listReader   // nil without UnwrapsList
	footer  *footerReader // nil without FooterLines
	// Lines are counted by lineEnd, from the offset skippedTo. Separator has taken linesTaken of them.
	lineEnd               byte
	skippedTo, linesTaken int64
}

// Open looks at the first bytes of file and returns the text after its byte order
// mark. A file that is not text is a fatal error that names its kind. Files whose first
// bytes show a compression are decompressed, whatever they are called. Of a zip archive
// Open returns the first entry; see Text.NextEntry.
func Open(file io.Reader, o Options) (*Text, error) {
	t := &Text{Options: o, file: &countingReader{r: file}}
	t.head = bufio.NewReaderSize(t.file, headBytes) // larger reads go past its buffer
	head, err := peek(t.head)
	if err != nil {
		return nil, err
	}
	if !o.Own && o.Codec == Plain {
		t.Codec = codecOfContent(head)
	}
	if len(head) == 0 {
		t.Codec = Plain // an empty file has no rows, whatever its codec
	}
	if t.Codec == Zip {
		if at, ok := file.(randomFile); ok && !bytes.Contains(head, []byte(workbookEntry)) {
			return openArchive(at, o)
		}
		t.Codec = Plain // a workbook, or an archive inside another; it is refused below
	}
	if t.Codec != Plain {
		if err := t.decompress(); err != nil {
			return nil, err
		}
		if head, err = peek(t.head); err != nil {
			return nil, err
		}
	}
	t.lineEnd = lineEndOf(head)
	t.mark = int64(len(o.Charset.Mark()))
	if !o.Own {
		if err := refuseBinary(o.Name, head); err != nil {
			return nil, err
		}
		t.Charset, t.mark = charsetOfContent(head, o.Charset)
	}
	if o.RefusesDocuments {
		if err := t.refuseDocument(head); err != nil {
			return nil, err
		}
	}
	if _, err := t.head.Discard(int(t.mark)); err != nil && err != io.EOF {
		return nil, err
	}
	if t.mark > 0 { // stored positions count the mark with its length in UTF-8
		t.start = int64(len("\uFEFF"))
	}
	return t, t.begin(t.mark)
}

func (t *Text) decompress() error {
	text, err := Decompress(bufio.NewReaderSize(t.head, lineDecoderBytes), t.Codec)
	if err != nil {
		return t.explain(err)
	}
	t.head = bufio.NewReaderSize(decompressed{t, text}, headBytes)
	return nil
}

// peek returns the first bytes of r, fewer if there are no more.
func peek(r *bufio.Reader) ([]byte, error) {
	head, err := r.Peek(headBytes)
	if err == io.EOF {
		err = nil
	}
	return head, err
}

// begin starts decoding at the current position. source is its offset in the file.
func (t *Text) begin(source int64) (err error) {
	t.text, t.decoder = t.head, nil
	if !t.Charset.IsUTF8() {
		if t.OnUTF8 != nil && t.mark == 0 && t.Charset.width() == 1 {
			t.text = &utf8Watcher{r: t.head, text: t}
		}
		t.decoder, err = newLineDecoder(t.text, t.Charset, t.start, source, t.Lines)
		t.text = t.decoder
	}
	if t.FooterLines > 0 {
		footer := &footerReader{r: t.text, name: t.Name, lines: t.FooterLines}
		if t.OnFooter != nil {
			footer.check = func(before, lines []byte) error { return t.OnFooter(t, before, lines) }
		}
		t.text, t.footer = footer, footer
	} else if t.RefusesTotal {
		t.text = &totalWatcher{r: t.text, name: t.Name}
	}
	if t.RowsPath == WholeObject {
		t.text = &objectReader{r: t.text, name: t.Name}
	} else if t.RowsPath != "" {
		t.text = &pathReader{r: t.text, name: t.Name, path: t.RowsPath}
	}
	if t.UnwrapsList {
		t.list = &listReader{r: t.text, name: t.Name}
		t.text = t.list
	}
	if t.Explode != "" {
		t.text = &explodeReader{lines: NewDecoder(t.text, Hive(), 0, t.MaxObjectBytes), name: t.Name, path: t.Explode, titles: t.HeaderLines}
		t.lineEnd = '\n'
	}
	return err
}

// Read implements io.Reader.
func (t *Text) Read(p []byte) (int, error) { return t.text.Read(p) }

// Peek returns the next n bytes without reading them, or fewer at the end of the text. They are valid until the next Read.
func (t *Text) Peek(n int) ([]byte, error) {
	text := bufio.NewReaderSize(t.text, n) // larger reads go past its buffer
	t.text = text
	head, err := text.Peek(n)
	if err == io.EOF {
		err = nil
	}
	return head, err
}

// Separator skips a first line such as Excel's "sep=;" and returns its character; "" if there is no
// such line. Call it at most once, before the first Read.
func (t *Text) Separator() (string, error) {
	const prefix = "sep="
	text := bufio.NewReaderSize(t.text, 16) // larger reads go past its buffer
	t.text = text
	head, err := text.Peek(len(prefix) + 3)
	if err != nil && err != io.EOF {
		return "", err
	}
	line, behind, ok := bytes.Cut(head, []byte("\n"))
	if !ok || !bytes.HasPrefix(line, []byte(prefix)) {
		return "", nil
	}
	separator := string(bytes.TrimSuffix(line[len(prefix):], []byte("\r")))
	if len(separator) != 1 {
		return "", nil
	}
	n, err := text.Discard(len(head) - len(behind))
	t.start += int64(n)
	t.linesTaken++
	return separator, err
}

// Start returns the offset to pass to NewDecoder.
func (t *Text) Start() int64 { return t.start }

// SourceOf returns the offset in the (decompressed) file of the line that begins at an
// offset of the text; without Options.Lines, the offset as it is. Offsets must not go
// backwards.
func (t *Text) SourceOf(offset int64) int64 {
	if t.decoder == nil || !t.Lines {
		return offset
	}
	return t.decoder.sourceOf(offset)
}

// SkipTo continues at an offset of the (decompressed) file, or at the character there. Unless
// the file can seek, it is called once at most, before the first Read.
func (t *Text) SkipTo(offset int64) error {
	if !t.Charset.IsUTF8() {
		offset -= offset % int64(t.Charset.width())
	}
	if s, ok := t.file.r.(io.Seeker); ok && t.Codec == Plain {
		end, err := s.Seek(0, io.SeekEnd)
		if err == nil && offset > end {
			err = fmt.Errorf("offset %d is beyond the %d bytes of the file: %w", offset, end, io.ErrUnexpectedEOF)
		}
		if err == nil {
			_, err = s.Seek(offset, io.SeekStart)
		}
		if err != nil {
			return err
		}
		t.file.n = offset
		t.head.Reset(t.file)
	} else if _, err := io.CopyN(io.Discard, t.head, offset-t.mark); err != nil {
		return err
	}
	t.start = offset
	t.skippedTo = offset
	t.linesTaken = 0
	return t.begin(offset)
}

// countingReader counts the bytes read from a file. It keeps the read error, to distinguish it from
// damaged content.
type countingReader struct {
	r   io.Reader
	n   int64
	err error
}

func (p *countingReader) Read(b []byte) (int, error) {
	n, err := p.r.Read(b)
	p.n += int64(n)
	if err != nil && err != io.EOF {
		p.err = err
	}
	return n, err
}

// explain turns an error of decompression into the read error that caused it, or into a fatal error
// about a damaged file.
func (t *Text) explain(err error) error {
	if t.file.err != nil {
		return t.file.err
	}
	what := "broken"
	if errors.Is(err, io.ErrUnexpectedEOF) || err == io.EOF {
		what = "truncated"
	}
	return &plugins.Error{Class: plugins.Fatal, Op: "read " + t.Name, Hint: "copy or make the file again",
		Err: fmt.Errorf("the %s data is %s at byte %d of the file: %w", t.Codec, what, t.file.n, err)}
}

// decompressed explains the errors of a decompressor.
type decompressed struct {
	*Text
	r io.Reader
}

func (d decompressed) Read(b []byte) (int, error) {
	n, err := d.r.Read(b)
	if err != nil && err != io.EOF {
		err = d.explain(err)
	}
	return n, err
}
