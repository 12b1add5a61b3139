package parquetfile

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/byterange"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/plugins"
)

// file is a file that is read.
type file struct {
	r        io.ReaderAt
	size     int64
	meta     format.FileMetaData
	branches []*branch
	leaves   []*branch
	columns  []plugins.Column
	// shares divides the read-ahead.
	shares int

	group int
	// left is the number of rows of the group that were not read.
	left     int64
	selected []*reader
	// nested are the places in selected of the nested columns.
	nested []int
	// chunks has one for each leaf that is read.
	chunks []*chunk

	// A page is decoded at once, so all chunks share these. largePage is for pages that are larger than
	// what a chunk reads ahead.
	unpacker            decompressor
	largePage, unpacked []byte
}

// damaged is an error in the content of a file.
func damaged(err error) error {
	return &plugins.Error{Class: plugins.Fatal, Err: err, Hint: "copy or make the file again"}
}

// unsupported is the error of an intact file that weft cannot read. copy says how a readable copy differs.
func unsupported(copy, format string, args ...any) error {
	return &plugins.Error{Class: plugins.Fatal, Err: fmt.Errorf(format+", which is %w", append(args, fileformat.ErrUnsupported)...),
		Hint: "write a copy " + copy + ", for example with Spark"}
}

func encrypted(what string) error { return unsupported("without encryption", "%s is encrypted", what) }

func open(r io.ReaderAt, size int64, o fileformat.TypedOptions) (fileformat.TypedFile, error) {
	f := &file{shares: max(o.Shares, 1), r: r, size: size}
	footer, err := f.footer()
	if err != nil {
		return nil, err
	}
	err = guard(func() error { return thrift.Unmarshal(new(thrift.CompactProtocol), footer, &f.meta) })
	if err != nil && f.meta.EncryptionAlgorithm.Value != nil { // a signature follows the footer
		return nil, encrypted("the file")
	}
	if err != nil {
		return nil, damaged(fmt.Errorf("the footer at byte %d is broken: %w", size-8-int64(len(footer)), err))
	}
	for _, e := range f.meta.Schema {
		if r := e.RepetitionType.V; r < format.Required || r > format.Repeated {
			return nil, damaged(fmt.Errorf("the footer gives the column %q the unknown repetition %d", e.Name, r))
		}
	}
	if names, ok := o.Settings["integers"].([]string); ok {
		dropTimeTypes(f.meta.Schema, names)
	}
	tree := treeReader{elements: f.meta.Schema, made: originOf(&f.meta, o.IsJulian), zone: o.Zone}
	if f.branches, err = tree.columns(); err != nil {
		return nil, damaged(err)
	}
	f.leaves = tree.leaves
	for _, leaf := range f.leaves {
		if leaf.definition == 0 && leaf.ID == 0 && isOwn(&f.meta) { // weft writes required columns only for Iceberg
			return nil, damaged(fmt.Errorf("the footer wrongly says that the column %q is required", leaf.name))
		}
	}
	for _, b := range f.branches {
		c := b.Type.Column()
		c.Name, c.Nullable = b.name, true
		f.columns = append(f.columns, c)
	}
	return f, f.checkGroups()
}

// dropTimeTypes makes the named columns of dates and times the integers that are stored for them.
func dropTimeTypes(schema []format.SchemaElement, names []string) {
	below := int32(0) // elements that are still to come of a nested column
	for i := 1; i < len(schema); i++ {
		e := &schema[i]
		isNamed := below == 0 && slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, e.Name) })
		below = max(0, below-1) + e.NumChildren.V
		switch logicalType(*e).(type) {
		case *format.DateType, *format.TimeType, *format.TimestampType:
			if isNamed {
				e.LogicalType.Value, e.ConvertedType.Valid = nil, false
			}
		}
	}
}

// footer returns the metadata at the end of the file.
func (f *file) footer() ([]byte, error) {
	if f.size < 12 {
		return nil, damaged(fmt.Errorf("it is not a Parquet file: it has only %d bytes", f.size))
	}
	const tailBytes = 32 << 10 // most footers fit, so they take one read
	tail := make([]byte, min(f.size, tailBytes))
	if err := f.readAt(tail, f.size-int64(len(tail))); err != nil {
		return nil, err
	}
	tail, end := tail[:len(tail)-8], tail[len(tail)-8:]
	length := int64(binary.LittleEndian.Uint32(end))
	switch {
	case string(end[4:]) == "PARE":
		return nil, encrypted("the file")
	case string(end[4:]) != magic:
		return nil, damaged(fmt.Errorf("it is not a Parquet file, or its end is missing: the last bytes are %q", end[4:]))
	case length > f.size-12:
		return nil, damaged(fmt.Errorf("a footer of %d bytes is larger than the file", length))
	case length > maxPartBytes:
		return nil, unsupported("in smaller files", "the footer has more than %d bytes", maxPartBytes)
	case length <= int64(len(tail)):
		return tail[len(tail)-int(length):], nil
	}
	footer := make([]byte, length)
	return footer, f.readAt(footer, f.size-8-length)
}

// readAt fills p.
func (f *file) readAt(p []byte, at int64) error { return f.readRangeAt(p, at, at+int64(len(p))) }

// readRangeAt fills p. The following reads go on up to end.
func (f *file) readRangeAt(p []byte, at, end int64) error {
	n, err := byterange.ReadAt(f.r, p, at, end)
	if n == len(p) {
		return nil
	}
	if err == nil || err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return err
}

// guard turns a panic of a decoder, which only a damaged file can cause, into an error.
func guard(f func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%v", p)
		}
	}()
	return f()
}

// checkGroups compares what the row groups say with the schema and the size of the file.
func (f *file) checkGroups() error {
	for i := range f.meta.RowGroups {
		g := &f.meta.RowGroups[i]
		if len(g.Columns) != len(f.leaves) {
			return damaged(fmt.Errorf("row group %d has %d columns, the schema %d", i, len(g.Columns), len(f.leaves)))
		}
		if g.NumRows < 0 || g.NumRows > 0 && len(g.Columns) == 0 {
			return damaged(fmt.Errorf("row group %d has %d rows in %d columns", i, g.NumRows, len(g.Columns)))
		}
		for j := range g.Columns {
			c := &g.Columns[j]
			if c.CryptoMetadata.Value != nil || len(c.EncryptedColumnMetadata) > 0 {
				return encrypted(fmt.Sprintf("column %q", f.leaves[j].name))
			}
			if c.FilePath != "" {
				return unsupported("with all columns in one file", "column %q is in the other file %s", f.leaves[j].name, c.FilePath)
			}
			start := chunkStart(&c.MetaData)
			if start < 0 || c.MetaData.TotalCompressedSize < 0 || start > f.size-c.MetaData.TotalCompressedSize {
				return damaged(fmt.Errorf("row group %d, column %q: %d bytes from byte %d on are beyond the end of the file", i, f.leaves[j].name, c.MetaData.TotalCompressedSize, start))
			}
			if f.leaves[j].repetition == 0 && c.MetaData.NumValues != g.NumRows {
				return damaged(fmt.Errorf("row group %d has %d rows, but column %q at byte %d has %d", i, g.NumRows, f.leaves[j].name, start, c.MetaData.NumValues))
			}
			if c.MetaData.Type != f.leaves[j].element.Type.V {
				return damaged(fmt.Errorf("row group %d, column %q: it is %s, and %s in the schema", i, f.leaves[j].name, c.MetaData.Type, f.leaves[j].element.Type.V))
			}
		}
	}
	return nil
}

// chunkStart returns the offset of a column's first page. Some writers omit the dictionary offset
// or wrongly set it to 0.
func chunkStart(c *format.ColumnMetaData) int64 {
	if c.DictionaryPageOffset > 0 && c.DictionaryPageOffset < c.DataPageOffset {
		return c.DictionaryPageOffset
	}
	return c.DataPageOffset
}

// Columns implements fileformat.TypedFile.
func (f *file) Columns() []plugins.Column { return f.columns }

// Types returns the types of the columns with their ids.
func (f *file) Types() (types []*hivetype.Type) {
	for _, b := range f.branches {
		types = append(types, b.Type)
	}
	return types
}

// Groups implements fileformat.TypedFile.
func (f *file) Groups() []fileformat.RowGroup {
	groups := make([]fileformat.RowGroup, len(f.meta.RowGroups))
	for i := range groups {
		g := &f.meta.RowGroups[i]
		groups[i].Rows = g.NumRows
		if len(g.Columns) > 0 {
			groups[i].Offset = chunkStart(&g.Columns[0].MetaData)
		}
	}
	return groups
}

// reader reads a column of the table from the chunks of its leaves.
type reader struct {
	*branch
	chunks []*chunk // one for a column that is not nested
	nested *assembler
}

const (
	// readBytes is the total read-ahead of all columns.
	readBytes    = 8 << 20
	minReadBytes = 16 << 10
	maxReadBytes = 1 << 20
)

// Seek implements fileformat.TypedFile.
func (f *file) Seek(columns []int, group int, row int64) error {
	if group < 0 || group >= len(f.meta.RowGroups) || row < 0 || row > f.meta.RowGroups[group].NumRows {
		return fmt.Errorf("the file has no row %d in group %d", row, group)
	}
	f.group, f.left, f.selected = group, f.meta.RowGroups[group].NumRows-row, nil
	f.nested = f.nested[:0]
	leaves := 0
	for _, i := range columns {
		r := &reader{branch: f.branches[i]}
		f.addChunks(r, r.branch, leaves)
		leaves += len(r.chunks)
		f.selected = append(f.selected, r)
	}
	if row == f.meta.RowGroups[group].NumRows {
		return nil
	}
	for i, r := range f.selected {
		for _, c := range r.chunks {
			c.aheadBytes = max(min(readBytes/leaves, maxReadBytes)/f.shares, minReadBytes)
		}
		if r.Nesting != hivetype.Primitive {
			f.nested = append(f.nested, i)
			var err error
			if r.nested, err = newAssembler(r.branch, r.chunks); err != nil {
				return err
			}
		}
		if err := r.skip(row); err != nil {
			return err
		}
	}
	return nil
}

// addChunks opens the leaves of a column, with f.chunks from first on.
func (f *file) addChunks(r *reader, b *branch, first int) {
	if b.Nesting == hivetype.Primitive {
		i := first + len(r.chunks)
		if i == len(f.chunks) {
			f.chunks = append(f.chunks, new(chunk))
		}
		f.chunks[i].open(f, b, f.group)
		r.chunks = append(r.chunks, f.chunks[i])
	}
	for _, part := range b.parts {
		f.addChunks(r, part, first)
	}
}

func (r *reader) skip(rows int64) error {
	if r.nested != nil {
		return r.nested.skip(rows)
	}
	return r.chunks[0].skip(rows)
}

// Read implements fileformat.TypedFile. It stops at the nearest end of a page, so it knows the size of the rows before
// it appends them.
func (f *file) Read(dst []plugins.Vector, mostRows, mostBytes int) (rows, bytes int, err error) {
	if f.left <= 0 {
		return 0, 0, io.EOF
	}
	if f.left == f.meta.RowGroups[f.group].NumRows {
		if err := f.requestChunks(); err != nil {
			return 0, 0, err
		}
	}
	rows = int(min(int64(mostRows), f.left))
	columnBytes := fileformat.ColumnBytes(dst, mostBytes)
	for _, r := range f.selected {
		if r.nested == nil {
			if rows, err = r.chunks[0].fit(rows, columnBytes); err != nil {
				return 0, 0, err
			}
		}
	}
	if len(f.nested) > 0 {
		if rows, bytes, err = f.readNested(dst, rows, columnBytes*len(f.nested)); err != nil {
			return 0, 0, err
		}
	}
	for i, r := range f.selected {
		if r.nested == nil {
			bytes += r.chunks[0].read(&dst[i], rows)
		}
	}
	if f.left -= int64(rows); f.left == 0 {
		err = f.checkGroupEnd()
	}
	return rows, bytes, err
}

// requestChunks begins to read all selected columns of a remote file at once, so that it does not wait for each in turn.
func (f *file) requestChunks() error {
	if _, isRemote := f.r.(byterange.Reader); !isRemote {
		return nil
	}
	var chunks []*chunk
	for _, r := range f.selected {
		chunks = append(chunks, r.chunks...)
	}
	const requestsAtOnce = 8
	return parallel.Each(context.Background(), requestsAtOnce, chunks, func(_ context.Context, _ int, c *chunk) error {
		if _, err := c.bytes(1); err != nil { // it fills only the chunk's own buffer
			return c.where(c.at, readError{err})
		}
		return nil
	})
}

// readNested reads the nested columns row by row, because their size is not known in advance.
func (f *file) readNested(dst []plugins.Vector, mostRows, mostBytes int) (rows, bytes int, err error) {
	for ; rows < mostRows && bytes < mostBytes; rows++ {
		for _, i := range f.nested {
			n, err := f.selected[i].nested.read(&dst[i])
			if err != nil {
				return 0, 0, err
			}
			bytes += n
		}
	}
	return rows, bytes, nil
}

// checkGroupEnd returns an error if a nested column has values after the last row. For other
// columns the footer already shows this.
func (f *file) checkGroupEnd() error {
	for _, i := range f.nested {
		for _, c := range f.selected[i].chunks {
			if c.left > 0 || c.level < c.page.count {
				return c.where(c.at, errors.New("the column has more rows than the row group"))
			}
		}
	}
	return nil
}

// Close implements fileformat.TypedFile.
func (f *file) Close() error {
	f.selected, f.chunks, f.largePage, f.unpacked = nil, nil, nil, nil
	return nil
}
