package lake

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/garbage"
	"github.com/weft-hadoop/weft/plugins"
)

// FileRequest says what is read of one data file.
type FileRequest struct {
	Path, Format string
	// Rows is the size of the file in its manifest. The rows From to To-1 are wanted.
	Rows, From, To int64
	// Row is the struct of the wanted fields, with their ids. Columns has one column for each field.
	Row            *hivetype.Type
	Columns        []plugins.Column
	TruncatesNanos bool
	// HasProlepticDates says that the dates in a file of ORC ignore the calendar that its footer names.
	HasProlepticDates bool
	// Shares is the number of files that are read side by side; 0 means 1.
	Shares int
	// Identify gives the fields of the file their ids, unless it has stored the right ones.
	Identify func(stored *hivetype.Type) error
	// Absent returns the one value of a field that the file lacks.
	Absent func(t *hivetype.Type, isNested bool) (*plugins.Vector, error)
}

// FileReader reads fields of a table from one file, in chunks. It knows nothing of deletes.
type FileReader struct {
	FileRequest
	Chunk plugins.Batch
	// First is the number of the chunk's first row in the file.
	First int64
	// Refused has the rows of the chunk with a value that weft cannot hold.
	Refused plugins.Refusals

	file   fsys.File
	typed  fileformat.TypedFile
	groups []fileformat.RowGroup
	group  int
	*binding
}

// OpenRows may begin before request.From, if the file does not count its rows.
func (f Files) OpenRows(ctx context.Context, request FileRequest) (_ *FileReader, err error) {
	format, _, _ := typedfile.Find(request.Format)
	if format == nil {
		return nil, fault.Fatal(plugins.ReasonSchema, "", "%s has the format %s, which weft cannot read", request.Path, request.Format)
	}
	r := &FileReader{FileRequest: request}
	if r.file, err = f.OpenFile(ctx, r.Path); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			r.Close()
			err = fmt.Errorf("open %s: %w", r.Path, err)
		}
	}()
	size, err := r.file.(io.Seeker).Seek(0, io.SeekEnd)
	if err != nil {
		return nil, err
	}
	settings := map[string]any{"prolepticDefault": true, "prolepticDates": r.HasProlepticDates, "truncateNanos": r.TruncatesNanos}
	options := fileformat.TypedOptions{Zone: time.UTC, Settings: settings, Shares: r.Shares}
	if r.typed, err = format.Open(r.file.(io.ReaderAt), size, options); err != nil {
		return nil, err
	}
	if r.binding, err = bind(r.typed, options, request); err != nil {
		return nil, err
	}
	return r, r.seek()
}

// HasAllFields reports whether the file stores each wanted field.
func (r *FileReader) HasAllFields() bool { return len(r.constants) == 0 }

func (r *FileReader) seek() error {
	r.groups = r.typed.Groups()
	if len(r.groups) > 0 && r.groups[0].IsUncounted {
		return r.typed.Seek(r.places, 0, 0)
	}
	var rows, skip int64
	for i, g := range r.groups {
		if rows <= r.From {
			r.group, skip = i, r.From-rows
		}
		rows += g.Rows
	}
	r.First = r.From
	if rows != r.Rows {
		return fault.Fatal("", "", "the file has %d rows, but its manifest says %d", rows, r.Rows)
	} else if rows == 0 {
		return nil
	}
	return r.typed.Seek(r.places, r.group, skip)
}

// Next fills the chunk. It returns io.EOF at the end of the request.
func (r *FileReader) Next(mostRows, mostBytes int) error {
	garbage.Limit()
	r.First += int64(r.Chunk.Rows)
	if r.Chunk.Reset(r.Columns); r.First >= r.To {
		return io.EOF
	}
	for {
		r.stored.Reset(r.from)
		rows, bytes, err := r.typed.Read(r.stored.Columns, int(min(int64(mostRows), r.To-r.First)), mostBytes)
		if err == nil {
			r.Chunk.Rows, r.Chunk.BytesRead = rows, int64(bytes)
			r.fill(&r.Chunk, &r.Refused)
			return nil
		}
		if r.group++; err == io.EOF && r.group == len(r.groups) {
			err = fault.Fatal("", "", "it ends after %d of its %d rows", r.First, r.Rows)
		} else if err == io.EOF {
			err = r.typed.Seek(r.places, r.group, 0)
		}
		if err != nil {
			return fmt.Errorf("read %s: %w", r.Path, err)
		}
	}
}

// Number returns the place of a row of the chunk in the file.
func (r *FileReader) Number(row int) uint64 { return uint64(r.First) + uint64(row) }

// Refusal returns an error if a row of the chunk has a value that weft cannot hold.
func (r *FileReader) Refusal(row int) error {
	if !r.Refused.Has(row) {
		return nil
	}
	list := r.Refused.Rows()
	e := list[slices.IndexFunc(list, func(e plugins.RowError) bool { return e.Index == row })]
	return fault.Fatal(plugins.ReasonSchema, "", "row %d of %s, column %s: %s", r.Number(row), r.Path, e.Column, e.Cause)
}

// Close frees the file.
func (r *FileReader) Close() {
	if r.typed != nil {
		_ = r.typed.Close() // it only frees memory
	}
	_ = r.file.Close() // nothing was written
}

// MoveChunk moves the rows that are not deleted into an empty batch.
func (r *FileReader) MoveChunk(b *plugins.Batch, deleted *roaring64.Bitmap) {
	chunk, refused := &r.Chunk, r.Refused.Rows()
	if len(refused) == 0 && deleted.IsEmpty() {
		for i := range chunk.Columns {
			b.Columns[i], chunk.Columns[i] = chunk.Columns[i], b.Columns[i]
		}
		b.Rows, b.BytesRead = chunk.Rows, chunk.BytesRead
		return
	}
	for row := range chunk.Rows {
		isDeleted := deleted.Contains(r.Number(row))
		if r.Refused.Has(row) {
			if !isDeleted {
				b.Refuse(refused[0], 0)
			}
			refused = refused[1:]
		} else if !isDeleted {
			for i := range chunk.Columns {
				b.Columns[i].Append(&chunk.Columns[i], row)
			}
			b.Rows++
		}
	}
	if b.RowsRead() > 0 {
		b.BytesRead = chunk.BytesRead
	}
}
