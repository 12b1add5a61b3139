package iceberg

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/garbage"
	"github.com/weft-hadoop/weft/plugins"
)

// fileReader reads fields of the table from one file, in chunks. It knows nothing of deletes.
type fileReader struct {
	task  task
	row   *hivetype.Type
	chunk plugins.Batch
	// first is the number of the chunk's first row in the file.
	first   int64
	refused plugins.Refusals

	file   fsys.File
	typed  fileformat.TypedFile
	groups []fileformat.RowGroup
	group  int
	*binding
}

// openTask may begin before task.From, if the file does not count its rows.
func (t *table) openTask(ctx context.Context, s *scan, task task, fields []field) (_ *fileReader, err error) {
	format, _, _ := typedfile.Find(task.Format)
	if format == nil {
		return nil, fault.Fatal(plugins.ReasonSchema, "", "%s has the format %s, which weft cannot read", task.Path, task.Format)
	}
	r := &fileReader{task: task}
	if r.file, err = t.openFile(ctx, task.Path); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			r.close()
			err = fmt.Errorf("open %s: %w", task.Path, err)
		}
	}()
	size, err := r.file.(io.Seeker).Seek(0, io.SeekEnd)
	if err != nil {
		return nil, err
	}
	options := fileformat.TypedOptions{Zone: time.UTC, Settings: object{"prolepticDefault": true, "truncateNanos": s.truncatesNanos}}
	if r.typed, err = format.Open(r.file.(io.ReaderAt), size, options); err != nil {
		return nil, err
	}
	if r.row, r.binding, err = bind(r.typed, options, fields, s.Mapping, task.Constants); err != nil {
		return nil, err
	}
	if task.Content != contentData && len(r.places) < len(fields) {
		return nil, fault.Fatal("", "", "the delete file lacks one of its columns")
	}
	return r, r.seek()
}

func (r *fileReader) seek() error {
	if r.groups = r.typed.Groups(); len(r.groups) > 0 && r.groups[0].IsUncounted {
		return r.typed.Seek(r.places, 0, 0)
	}
	var rows, skip int64
	for i, g := range r.groups {
		if rows <= r.task.From {
			r.group, skip = i, r.task.From-rows
		}
		rows += g.Rows
	}
	if r.first = r.task.From; rows != r.task.Rows {
		return fault.Fatal("", "", "the file has %d rows, but its manifest says %d", rows, r.task.Rows)
	} else if rows == 0 {
		return nil
	}
	return r.typed.Seek(r.places, r.group, skip)
}

// next fills the chunk. It returns io.EOF at the end of the task.
func (r *fileReader) next(mostRows, mostBytes int) error {
	garbage.Limit()
	r.first += int64(r.chunk.Rows)
	if r.chunk.Reset(r.columns); r.first >= r.task.To {
		return io.EOF
	}
	for {
		r.stored.Reset(r.from)
		rows, bytes, err := r.typed.Read(r.stored.Columns, int(min(int64(mostRows), r.task.To-r.first)), mostBytes)
		if err == nil {
			r.chunk.Rows, r.chunk.BytesRead = rows, int64(bytes)
			r.fill(&r.chunk, &r.refused)
			return nil
		}
		if r.group++; err == io.EOF && r.group == len(r.groups) {
			err = fault.Fatal("", "", "it ends after %d of its %d rows", r.first, r.task.Rows)
		} else if err == io.EOF {
			err = r.typed.Seek(r.places, r.group, 0)
		}
		if err != nil {
			return fmt.Errorf("read %s: %w", r.task.Path, err)
		}
	}
}

// number returns the place of a row of the chunk in the file.
func (r *fileReader) number(row int) uint64 { return uint64(r.first) + uint64(row) }

// refusal returns an error if a row of the chunk has a value that weft cannot hold.
func (r *fileReader) refusal(row int) error {
	if !r.refused.Has(row) {
		return nil
	}
	list := r.refused.Rows()
	e := list[slices.IndexFunc(list, func(e plugins.RowError) bool { return e.Index == row })]
	return fault.Fatal(plugins.ReasonSchema, "", "row %d of %s, column %s: %s", r.number(row), r.task.Path, e.Column, e.Cause)
}

func (r *fileReader) close() {
	if r.typed != nil {
		_ = r.typed.Close() // it only frees memory
	}
	_ = r.file.Close() // nothing was written
}

// eachRow visits the rows of a task, also the deleted and the refused ones.
func (t *table) eachRow(ctx context.Context, s *scan, task task, fields []field, visit func(in *fileReader, row int) error) error {
	in, err := t.openTask(ctx, s, task, fields)
	if err != nil {
		return err
	}
	defer in.close()
	for err == nil {
		if err = cmp.Or(ctx.Err(), in.next(plugins.DefaultBatchRows, plugins.DefaultBatchBytes)); err == io.EOF {
			return nil
		}
		for row := 0; row < in.chunk.Rows && err == nil; row++ {
			err = visit(in, row)
		}
	}
	return err
}
