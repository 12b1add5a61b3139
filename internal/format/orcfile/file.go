package orcfile

import (
	"errors"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/plugins"
)

// file is a file that is read.
type file struct {
	*orc.File
	columns []plugins.Column
	types   []*hivetype.Type
	groups  []fileformat.RowGroup

	rows   *orc.Rows
	places []int // the columns of rows
	// left is the number of rows of the group that were not read.
	left     int64
	selected []reader
	vectors  []orc.Vector
}

// classed makes damage a fatal error, because another attempt would read the same bytes.
func classed(err error) error {
	if _, ok := errors.AsType[*orc.DamagedError](err); ok {
		return &plugins.Error{Class: plugins.Fatal, Err: err, Hint: "copy or make the file again"}
	}
	if errors.Is(err, errors.ErrUnsupported) {
		return &plugins.Error{Class: plugins.Fatal, Err: err, Hint: "let the program that wrote the file make a copy with orc.write.format=0.12, zlib and the types of Hive"}
	}
	return err
}

func open(r io.ReaderAt, size int64, o fileformat.TypedOptions) (fileformat.TypedFile, error) {
	inner, err := orc.Open(r, size, orc.ReaderOptions{Zone: o.Zone, KeepLongDecimals: true, ProlepticDefault: o.Settings["prolepticDefault"] == true,
		ProlepticDates: o.Settings["prolepticDates"] == true})
	if err != nil {
		return nil, classed(err)
	}
	f := &file{File: inner}
	for _, s := range inner.Stripes() {
		f.groups = append(f.groups, fileformat.RowGroup{Offset: s.Offset, Rows: s.Rows})
	}
	rows := inner.Type()
	for i, t := range rows.Children {
		typ, err := fromORC(t)
		if err != nil {
			return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Err: err}
		}
		c := typ.Column()
		c.Name, c.Nullable = rows.Names[i], true
		f.types, f.columns = append(f.types, typ), append(f.columns, c)
	}
	return f, nil
}

// Columns implements fileformat.TypedFile.
func (f *file) Columns() []plugins.Column { return f.columns }

// Types returns the types of the columns with their ids.
func (f *file) Types() []*hivetype.Type { return f.types }

// Groups implements fileformat.TypedFile. They are the stripes.
func (f *file) Groups() []fileformat.RowGroup { return f.groups }

// Seek implements fileformat.TypedFile.
func (f *file) Seek(columns []int, group int, row int64) error {
	if f.rows == nil || !slices.Equal(columns, f.places) {
		if err := f.choose(columns); err != nil {
			return err
		}
	}
	if err := f.rows.Seek(group, row); err != nil {
		return classed(err)
	}
	f.left = f.groups[group].Rows - row
	return nil
}

// choose makes the readers of columns. They keep their memory from stripe to stripe.
func (f *file) choose(columns []int) error {
	rows, err := f.Rows(columns...)
	if err != nil { // a column that cannot be read
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Err: err}
	}
	f.rows, f.places = rows, slices.Clone(columns)
	f.selected, f.vectors = nil, make([]orc.Vector, len(columns))
	for _, i := range columns {
		r := reader{typ: f.Type().Children[i]}
		if f.types[i].Nesting != hivetype.Primitive {
			if r.nested, err = hivetype.NewValues(f.types[i]); err != nil {
				return err
			}
			r.text = hivetype.NewAppender(r.nested)
		}
		f.selected = append(f.selected, r)
	}
	return nil
}

// Read implements fileformat.TypedFile.
func (f *file) Read(dst []plugins.Vector, mostRows, mostBytes int) (rows, bytes int, err error) {
	if f.left == 0 {
		return 0, 0, io.EOF
	}
	for i := range f.vectors {
		f.vectors[i].Reset()
	}
	f.rows.BatchBytes = fileformat.ColumnBytes(dst, mostBytes)
	if rows, err = f.rows.Next(f.vectors, mostRows); err != nil {
		return 0, 0, classed(err)
	}
	f.left -= int64(rows)
	for i := range f.selected {
		v := &dst[i]
		before := len(v.Data)
		f.selected[i].read(v, &f.vectors[i], rows)
		if bytes += len(v.Data) - before; !v.InData() {
			bytes += 8 * rows
		}
	}
	return rows, bytes, nil
}

// Close implements fileformat.TypedFile.
func (f *file) Close() error {
	if f.rows != nil {
		f.rows.Close()
	}
	f.rows, f.selected, f.vectors = nil, nil, nil
	return nil
}
