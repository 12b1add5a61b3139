package iceberg

import (
	"cmp"
	"context"
	"errors"
	"io"
	"uuid"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/parquetfile"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// fileWriter writes one Parquet file after the other into the folder of the run. It is a filetarget.GroupWriter.
type fileWriter struct {
	w        *writer
	row      *hivetype.Type
	given    []int // the field of each column; the others have their defaults, or NULL
	defaults map[int]*plugins.Vector
	closed   *[]entry

	entry   entry
	file    fsys.File // nil until the first row
	out     fileformat.TypedWriter
	metrics []metrics
}

// countedFile adds the written bytes to a number.
type countedFile struct {
	io.Writer
	bytes *int64
}

func (c countedFile) Write(p []byte) (int, error) {
	*c.bytes += int64(len(p))
	return c.Writer.Write(p)
}

func (f *fileWriter) BeginGroup(g filetarget.Group) {
	f.begin(contentData, partition{f.w.design.SpecID, g.Partition})
}

func (f *fileWriter) begin(content int64, p partition) {
	location := f.w.runFolder(f.w.design.metadata) + "/" + uuid.NewV4().String() + ".parquet"
	f.entry = entry{tableFile: tableFile{Content: content, Path: location, Format: "PARQUET"}, partition: p, status: statusAdded, details: object{}}
	f.metrics = make([]metrics, len(f.row.Parts))
}

func (f *fileWriter) Write(ctx context.Context, b *plugins.Batch) (err error) {
	if f.file == nil {
		if f.file, err = f.w.CreateFile(ctx, f.entry.Path); err != nil {
			return err
		}
		if f.out, err = parquetfile.CreateRows(countedFile{f.file, &f.entry.Bytes}, f.row, f.w.fileOptions()); err != nil {
			return err
		}
	}
	columns := make([]plugins.Vector, len(f.row.Parts))
	for i, at := range f.given {
		columns[at] = b.Columns[i]
	}
	for i, t := range f.row.Parts {
		v := &columns[i]
		if v.Len() == 0 {
			for v.Reset(t.Column().Kind); v.Len() < b.Rows; {
				if value := f.defaults[i]; value != nil {
					v.Append(value, 0)
				} else {
					v.AppendNull()
				}
			}
		}
		if t.Nesting == hivetype.Primitive {
			f.metrics[i].addVector(t, v)
		}
	}
	f.entry.Rows += int64(b.Rows)
	return filesource.Classed(f.entry.Path, f.out.Write(columns, 0, b.Rows))
}

func (f *fileWriter) UnitBytes() int64 {
	if f.out == nil {
		return 0
	}
	return f.entry.Bytes + f.out.HeldBytes()
}

func (f *fileWriter) EndGroup(context.Context) ([]plugins.File, error) {
	if err := errors.Join(f.out.Close(), f.Discard(nil)); err != nil {
		return nil, filesource.Classed(f.entry.Path, err)
	}
	properties := f.w.design.Properties
	for i, t := range f.row.Parts {
		mode := cmp.Or(properties["write.metadata.metrics.column."+f.row.Names[i]], properties["write.metadata.metrics.default"])
		if t.Nesting == hivetype.Primitive {
			f.metrics[i].addTo(f.entry.details, t, f.entry.Rows, mode != "none" && mode != "counts" || f.entry.Content != contentData)
		}
	}
	*f.closed = append(*f.closed, f.entry)
	return []plugins.File{{Path: f.entry.Path, Bytes: f.entry.Bytes, Rows: f.entry.Rows}}, nil
}

// Discard only closes the file. The end of the run removes all that no snapshot has.
func (f *fileWriter) Discard([]plugins.File) error {
	file := f.file
	if f.file, f.out = nil, nil; file == nil {
		return nil
	}
	return file.Close()
}
