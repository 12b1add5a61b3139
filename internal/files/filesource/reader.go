package filesource

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// Reader reads the rows of a split, which is a list of files and of pieces of files, in any
// format. Plugins embed it and add what is special to them, such as plugins.Splitter.
//
// A position is "<piece>:<offset>": the place in the split's list, and the decoder's offset of
// the next row in that file. A format that is not resumable has the number of rows read
// instead: its file is read again from the start, and these rows are dropped. The offset of a
// file not yet begun is -1, or 0 if the format is not splittable.
type Reader struct {
	Source
	newDecoder func(context.Context) (fileformat.Decoder, error)
	decoder    fileformat.Decoder
	traits     fileformat.Traits

	pieces []File
	from   int64     // the offset at which the first piece begins; 0 for its start
	at     int       // index of the open piece, or of the next
	file   fsys.File // nil between pieces
	// rows counts the rows read from the open piece. again is the number of rows to skip on resume.
	rows, again int64
	// starts has the bytes before each piece, for Progress. skipped are those before the offset from.
	starts  []int64
	skipped int64

	keepsFilesApart bool
	lastFile        string // the path of the piece that has given the last rows
	folderColumns   []plugins.Column
	// warned has the kinds of problems that WarnOnce has logged.
	warned sync.Map
}

var (
	_ plugins.Reader    = (*Reader)(nil)
	_ plugins.FileNamer = (*Reader)(nil)
)

// Config is the settings of csvreader or of tablefiles. A plugin that translates its own settings into one of them
// makes the reader through this interface.
type Config interface {
	// NewReader returns the reader of validated settings. It does no I/O.
	NewReader(plugins.Setup, fsys.Find, Markers) plugins.Reader
}

// NewReader returns a reader of files. It asks for the decoder when the first split is opened.
func NewReader(s Source, newDecoder func(context.Context) (fileformat.Decoder, error)) *Reader {
	return &Reader{Source: s, newDecoder: newDecoder}
}

// Open implements plugins.Reader.
func (r *Reader) Open(ctx context.Context, split plugins.Split, from plugins.Position) error {
	offset, err := r.locate(ctx, split, from)
	if err != nil || offset == 0 {
		return err
	}
	return blameFile(r.pieces[r.at], r.openInside(ctx, offset))
}

// openInside opens the piece at r.at behind its first row.
func (r *Reader) openInside(ctx context.Context, offset int64) (err error) {
	if r.traits.Resumable {
		if err = r.openPiece(ctx, offset); err == nil && r.at == 0 && offset == r.from {
			r.skipped = r.bytesReadOfPiece()
		}
		return err
	}
	r.again = offset
	return r.openPiece(ctx, 0)
}

// locate goes to the piece of a position without opening it. It returns the offset in that piece; 0 for its start.
func (r *Reader) locate(ctx context.Context, split plugins.Split, from plugins.Position) (offset int64, _ error) {
	err := r.Close()
	if r.decoder == nil && err == nil {
		if r.decoder, err = r.newDecoder(ctx); err == nil {
			r.traits = r.decoder.Traits()
		}
	}
	if err != nil {
		return 0, err
	}
	if r.pieces, r.from, err = parseSplit(split.Data); err == nil && from != "" {
		r.at, offset, err = parsePosition(from, len(r.pieces))
	}
	switch {
	case err != nil:
		return 0, Fatal(plugins.ReasonConfig, "open "+split.String(), "", err)
	case r.at == len(r.pieces):
		return 0, nil
	case r.at == 0:
		return max(offset, r.from), nil
	}
	return max(offset, 0), nil
}

func (r *Reader) locations(split plugins.Split) ([]string, error) {
	opener, err := r.Opener()
	if err != nil {
		return nil, err
	}
	files, err := ParseFiles(split.Data)
	if err != nil {
		return nil, err
	}
	names := make([]string, len(files))
	for i, f := range files {
		p, err := opener.Resolve(f.Path())
		if err != nil {
			return nil, Fatal(plugins.ReasonConfig, "open source", "", err)
		}
		names[i] = p.String()
	}
	return names, nil
}

// KeepFilesApart implements plugins.FileNamer.
func (r *Reader) KeepFilesApart() { r.keepsFilesApart = true }

// LastFile implements plugins.FileNamer.
func (r *Reader) LastFile() string { return r.lastFile }

// SourceInfoFor describes a reader of the files that a search finds. Its splits and positions have only paths and offsets.
func (r *Reader) SourceInfoFor(s Search, name string, localFiles []string) plugins.SourceInfo {
	return plugins.SourceInfo{Name: name, Resources: s.resources, LocalFiles: localFiles, ReadsFile: s.Reads, Locations: r.locations, Bounds: plugins.NoBounds}
}

func parsePosition(p plugins.Position, pieces int) (at int, offset int64, err error) {
	first, second, _ := strings.Cut(string(p), ":")
	at, err = strconv.Atoi(first)
	if err == nil {
		offset, err = strconv.ParseInt(second, 10, 64)
	}
	if err != nil || at < 0 || at > pieces || offset < -1 {
		return 0, 0, fmt.Errorf("position %q is none of this split", p)
	}
	return at, offset, nil
}

func (r *Reader) position() plugins.Position {
	offset := int64(0)
	switch {
	case r.file == nil && r.traits.Splittable:
		offset = -1
	case r.file == nil:
	case r.traits.Resumable:
		offset = r.decoder.Offset()
	default:
		offset = r.rows
	}
	return plugins.Position(strconv.Itoa(r.at) + ":" + strconv.FormatInt(offset, 10))
}

// openPiece opens the piece at r.at: at an offset that a position named, or, with 0, at its
// first row.
func (r *Reader) openPiece(ctx context.Context, offset int64) error {
	f := r.pieces[r.at]
	if err := r.Unchanged(ctx, f); err != nil {
		return err
	}
	file, err := r.OpenFile(ctx, f)
	if err != nil {
		return err
	}
	r.file, r.rows = file, 0
	piece := f.Piece()
	piece.Reopen = func(ctx context.Context) (io.ReadCloser, error) { return r.OpenFile(ctx, f) }
	if err := r.decoder.Open(ctx, file, piece, offset); err != nil {
		return errors.Join(Classed("open "+f.Path(), err), r.closeFile())
	}
	return nil
}

// Read implements plugins.Reader.
func (r *Reader) Read(ctx context.Context, b *plugins.Batch) error {
	all := b.Columns
	b.Columns = all[:len(all)-len(r.folderColumns)]
	err := r.readFiles(ctx, b)
	if b.Columns = all; err != nil {
		return err
	}
	return r.addFolderValues(b)
}

// readFiles fills the columns that the files have.
func (r *Reader) readFiles(ctx context.Context, b *plugins.Batch) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := r.drop(ctx, len(b.Columns)); err != nil {
		return err
	}
	r.decoder.Begin(b)
	for !b.Full() && r.at < len(r.pieces) {
		at := r.at
		if err := r.readPiece(ctx, b); err != nil {
			return blameFile(r.pieces[at], err)
		}
		if r.keepsFilesApart && b.RowsRead() > 0 {
			if r.lastFile = r.pieces[at].Path(); r.at != at {
				break
			}
		}
	}
	r.decoder.Finish(b)
	if b.RowsRead() == 0 {
		return io.EOF
	}
	b.Position = r.position()
	return nil
}

// readPiece reads rows of one piece into b.
func (r *Reader) readPiece(ctx context.Context, b *plugins.Batch) error {
	if r.file == nil {
		if err := r.openPiece(ctx, 0); err != nil {
			return err
		}
	}
	before := b.RowsRead()
	err := r.decoder.Next(b)
	r.rows += b.RowsRead() - before
	switch f := r.pieces[r.at]; {
	case err == nil:
		return nil
	case err == io.EOF: // the file may have changed while it was open, too
		r.at++
		return errors.Join(r.closeFile(), r.Unchanged(ctx, f))
	case plugins.ClassOf(err) == plugins.Fatal: // a file that is written again looks broken
		if changed := r.Unchanged(ctx, f); changed != nil {
			return changed
		}
		fallthrough
	default:
		return Classed("read "+f.Path(), err)
	}
}

// drop skips the rows that were read before the resume.
func (r *Reader) drop(ctx context.Context, columns int) error {
	for r.again > 0 {
		b := plugins.Batch{Columns: make([]plugins.Vector, columns), MaxRows: int(min(r.again, plugins.DefaultBatchRows)), MaxBytes: plugins.DefaultBatchBytes}
		r.decoder.Begin(&b)
		at := r.at
		if err := r.readPiece(ctx, &b); err != nil {
			return err
		}
		if r.again -= b.RowsRead(); r.at != at && r.again > 0 {
			f := r.pieces[at]
			return Fatal(plugins.ReasonChanged, "read "+f.Path(), "", fmt.Errorf("the file has %d rows less than before", r.again))
		}
	}
	return nil
}

func (r *Reader) closeFile() error {
	if r.file == nil {
		return nil
	}
	err := r.file.Close()
	r.file = nil
	return Classed("close source", err)
}

// Close implements plugins.Reader.
func (r *Reader) Close() error {
	err := r.closeFile()
	r.pieces, r.at, r.again = nil, 0, 0
	r.starts, r.skipped = nil, 0
	return err
}
