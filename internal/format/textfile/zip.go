package textfile

import (
	"archive/zip"
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/zstd"

	"github.com/weft-hadoop/weft/plugins"
)

const (
	zipMagic      = "PK\x03\x04"
	emptyZipMagic = "PK\x05\x06"
	// workbookEntry begins the name of an entry that each Excel workbook has.
	workbookEntry = "xl/workbook."
)

// An offset in an archive is the number of the entry, shifted by entryShift, plus the offset in its
// text. The limits leave room for a text that grows when it becomes UTF-8.
const (
	entryShift    = 42
	maxEntries    = 1 << (63 - entryShift)
	maxEntryBytes = 1 << (entryShift - 2)
)

// Compression methods of the zip format.
const (
	zipBzip2 = 12
	zipZstd  = zstd.ZipMethodWinZip
)

var unreadMethods = map[uint16]string{9: "Deflate64", 14: "LZMA", 95: "xz", 98: "PPMd"}

// randomFile can be read at any place. The list of an archive's entries is at its end.
type randomFile interface {
	io.ReaderAt
	io.Seeker
}

// archive is a zip file. Each entry is a text file with its own character set and header.
type archive struct {
	options Options
	file    io.ReaderAt
	// fileErr is the error of reading the file, to distinguish it from damaged content.
	fileErr error
	entries []*zip.File
	buffer  *bufio.Reader // makes few and large requests to the file system
	// starts has the unpacked bytes before each entry, and unpackedBytes those of all entries.
	starts        []int64
	unpackedBytes int64
	// firstLine is that of the first entry.
	firstLine []byte
}

// openArchive checks that all entries can be read, and opens the first.
func openArchive(file randomFile, o Options) (*Text, error) {
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, err
	}
	o.Codec = Plain
	a := &archive{options: o, file: file, buffer: bufio.NewReaderSize(nil, bufferBytes)}
	z, err := zip.NewReader(a, size)
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // names are never used as paths
		return nil, a.explain(o.Name, err)
	}
	z.RegisterDecompressor(zip.Store, func(r io.Reader) io.ReadCloser { return io.NopCloser(a.buffered(r)) })
	z.RegisterDecompressor(zip.Deflate, func(r io.Reader) io.ReadCloser { return flate.NewReader(a.buffered(r)) })
	z.RegisterDecompressor(zipBzip2, func(r io.Reader) io.ReadCloser { return io.NopCloser(bzip2.NewReader(a.buffered(r))) })
	unzstd := zstd.ZipDecompressor()
	z.RegisterDecompressor(zipZstd, func(r io.Reader) io.ReadCloser { return unzstd(a.buffered(r)) })
	for _, entry := range z.File {
		if entry.UncompressedSize64 == 0 || isDesktopFile(entry.Name) { // folders are empty, too
			continue
		}
		if why, hint := whyUnreadable(entry); why != "" {
			return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "read " + o.Name, Hint: hint, Err: errors.New(why)}
		}
		a.entries, a.starts = append(a.entries, entry), append(a.starts, a.unpackedBytes)
		a.unpackedBytes += int64(entry.UncompressedSize64)
	}
	switch {
	case len(a.entries) >= maxEntries:
		return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "read " + o.Name, Hint: unpack,
			Err: fmt.Errorf("the zip archive has %d entries", len(a.entries))}
	case len(a.entries) == 0:
		return a.text(strings.NewReader(""), o, 0)
	}
	return a.open(0)
}

// isDesktopFile reports whether macOS or Windows has added an entry by itself.
func isDesktopFile(name string) bool {
	base := path.Base(name)
	return strings.HasPrefix(name, "__MACOSX/") || base == ".DS_Store" || base == "Thumbs.db" || strings.HasPrefix(base, "._")
}

// whyUnreadable says why an entry keeps its archive from being read; "" if it does not.
func whyUnreadable(entry *zip.File) (why, hint string) {
	const encrypted = 1
	switch method := entry.Method; {
	case strings.HasPrefix(entry.Name, workbookEntry):
		return "the file is not text: it is an Excel workbook", readWorkbook
	case entry.Name == "[Content_Types].xml" || entry.Name == "mimetype":
		return "the file is not text: it is an Excel workbook or another Office file", readWorkbook
	case entry.Flags&encrypted != 0:
		return fmt.Sprintf("entry %q of the zip archive is encrypted", entry.Name), unpack
	case !entry.Mode().IsRegular() && entry.Name != "-": // zip gives its standard input the mode of a pipe
		return fmt.Sprintf("entry %q of the zip archive is a link or another special file", entry.Name), unpack
	case entry.UncompressedSize64 > maxEntryBytes:
		return fmt.Sprintf("entry %q of the zip archive has more than 1 TiB", entry.Name), unpack
	case method != zip.Store && method != zip.Deflate && method != zipBzip2 && method != zipZstd:
		return strings.TrimSpace(fmt.Sprintf("entry %q of the zip archive is compressed with method %d %s", entry.Name, method, unreadMethods[method])), unpack
	}
	return "", ""
}

// ReadAt implements io.ReaderAt.
func (a *archive) ReadAt(p []byte, offset int64) (int, error) {
	n, err := a.file.ReadAt(p, offset)
	if err != nil && err != io.EOF {
		a.fileErr = err
	}
	return n, err
}

func (a *archive) buffered(r io.Reader) io.Reader {
	a.buffer.Reset(r)
	return a.buffer
}

// open opens an entry. The entry that was open cannot be read any more.
func (a *archive) open(entry int) (*Text, error) {
	if entry >= len(a.entries) {
		return nil, fmt.Errorf("the zip archive has no entry number %d", entry+1)
	}
	o := a.options
	o.Name = fmt.Sprintf("%s, entry %q", o.Name, a.entries[entry].Name)
	content, err := a.entries[entry].Open()
	if err != nil {
		return nil, a.explain(o.Name, err)
	}
	t, err := a.text(entryReader{a, o.Name, content}, o, entry)
	if err == nil && entry == 0 {
		a.firstLine = t.firstLine()
	}
	return t, err
}

func (a *archive) text(content io.Reader, o Options, entry int) (*Text, error) {
	t, err := Open(struct{ io.Reader }{content}, o)
	if err == nil {
		t.Codec, t.archive, t.entry = Zip, a, entry
	}
	return t, err
}

// explain turns an error into the read error that caused it, or into a fatal error about a damaged
// archive.
func (a *archive) explain(name string, err error) error {
	if a.fileErr != nil {
		return a.fileErr
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "read " + name, Hint: "copy or make the file again",
		Err: fmt.Errorf("the file is not a complete zip archive, or it is broken: %w", err)}
}

// entryReader explains the errors of an entry.
type entryReader struct {
	archive *archive
	name    string
	content io.Reader
}

func (r entryReader) Read(p []byte) (int, error) {
	n, err := r.content.Read(p)
	if err != nil && err != io.EOF {
		err = r.archive.explain(r.name, err)
	}
	return n, err
}

// NextEntry returns the text that follows t in its zip archive; io.EOF if there is none, or no
// archive. t cannot be read any more.
func (t *Text) NextEntry() (*Text, error) {
	if t.archive == nil || t.entry+1 >= len(t.archive.entries) {
		return nil, io.EOF
	}
	return t.archive.open(t.entry + 1)
}

// ContinuesArchive reports whether t is a later entry of a zip archive that does not repeat the
// first line of the first entry. Call it before the first Read.
func (t *Text) ContinuesArchive() bool {
	return t.entry > 0 && !bytes.Equal(t.firstLine(), t.archive.firstLine)
}

// firstLine returns a copy of the first line, or of the part of it that Open has looked at.
func (t *Text) firstLine() []byte {
	const longestMark = 4
	head, _ := t.head.Peek(min(t.head.Buffered(), headBytes-longestMark)) // it reads nothing, so it cannot fail
	if end := bytes.IndexAny(head, "\r\n"); end >= 0 {
		head = head[:end]
	}
	return append([]byte{}, head...)
}
