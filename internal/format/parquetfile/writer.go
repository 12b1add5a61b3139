package parquetfile

import (
	"encoding/binary"
	"io"
	"slices"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	magic = "PAR1"
	// groupBytes is the size of a row group in the file. It is in memory until it is complete.
	groupBytes = 24 << 20
	// openBytes is the total size of the open pages of all columns. The size limits of a page take priority.
	openBytes    = 8 << 20
	minPageBytes = 8 << 10
	maxPageBytes = 512 << 10
)

// writer writes one file.
type writer struct {
	options options
	out     output

	schema  []format.SchemaElement
	nodes   []*node   // the columns of the table
	columns []*column // their leaves
	pages   pool
	encoder *pageEncoder
	// pageBytes and groupBytes are the sizes at which a page and a row group end.
	pageBytes  int
	groupBytes int64

	rows   int64 // of the open row group
	groups []groupMeta
}

// node is a column of the table, or a part of one that is nested.
type node struct {
	*hivetype.Type
	levels
	parts  []*node
	column *column // of a primitive type

	values *hivetype.Values // of a nested column
}

func create(file io.Writer, columns []plugins.Column, o fileformat.TypedOptions) (fileformat.TypedWriter, error) {
	row := &hivetype.Type{Nesting: hivetype.Struct}
	for _, c := range columns {
		t, err := hivetype.TypeOf(c)
		if err != nil {
			return nil, err
		}
		row.Names, row.Parts = append(row.Names, c.Name), append(row.Parts, t)
	}
	return CreateRows(file, row, withTimeForm(o, columns))
}

// CreateRows is Format.Create for the fields of a struct, which may have ids and be required.
func CreateRows(file io.Writer, row *hivetype.Type, o fileformat.TypedOptions) (fileformat.TypedWriter, error) {
	options, err := parseOptions(o)
	if err != nil {
		return nil, err
	}
	w := &writer{options: options, out: output{file: file}}
	if w.encoder, err = newPageEncoder(options.codec); err != nil {
		return nil, err
	}
	root := format.SchemaElement{Name: "hive_schema", NumChildren: thrift.New(int32(len(row.Parts)))}
	w.schema = append(w.schema, root)
	for i, t := range row.Parts {
		n, err := w.schemaOf(row.Names[i], format.Optional, t, levels{}, nil)
		if err == nil && t.Nesting != hivetype.Primitive {
			n.values, err = hivetype.NewValues(t)
		}
		if err != nil {
			return nil, err
		}
		w.nodes = append(w.nodes, n)
	}
	shares := max(o.Shares, 1)
	w.pageBytes = max(min(openBytes/len(w.columns), maxPageBytes)/shares, minPageBytes)
	w.groupBytes = int64(groupBytes / shares)
	w.pages.blockBytes = min(w.pageBytes, 64<<10)
	for _, c := range w.columns {
		c.chunk.pool = &w.pages
		c.dictionary.maxBytes = 2 * w.pageBytes
	}
	_, err = io.WriteString(&w.out, magic)
	return w, err
}

// output is the file, and how much was written to it.
type output struct {
	file   io.Writer
	offset int64
}

// Write implements io.Writer.
func (o *output) Write(p []byte) (int, error) {
	n, err := o.file.Write(p)
	o.offset += int64(n)
	return n, err
}

// Write implements fileformat.TypedWriter.
func (w *writer) Write(columns []plugins.Vector, from, to int) error {
	for i, n := range w.nodes {
		if n.column != nil {
			n.column.add(&columns[i], from, to)
		} else if err := n.addNested(&columns[i], from, to); err != nil {
			return err
		}
	}
	w.rows += int64(to - from)
	for _, c := range w.columns {
		if c.pageBytes() < w.pageBytes {
			continue
		}
		if err := c.endPage(); err != nil {
			return err
		}
	}
	if w.HeldBytes() < w.groupBytes {
		return nil
	}
	return w.endGroup()
}

// HeldBytes implements fileformat.TypedWriter.
func (w *writer) HeldBytes() int64 {
	var n int64
	for _, c := range w.columns {
		n += c.chunk.bytes + int64(len(c.dictionary.values)+c.pageBytes())/2
	}
	return n
}

// endGroup writes the row group to the file.
func (w *writer) endGroup() error {
	if w.rows == 0 {
		return nil
	}
	g := groupMeta{NumRows: w.rows, FileOffset: w.out.offset, Ordinal: int16(len(w.groups))}
	for _, c := range w.columns {
		chunk, err := c.endChunk(&w.out)
		if err != nil {
			return err
		}
		g.Columns = append(g.Columns, chunk)
		g.TotalByteSize += chunk.MetaData.TotalUncompressedSize
	}
	g.TotalCompressedSize = w.out.offset - g.FileOffset
	w.groups, w.rows = append(w.groups, g), 0
	return nil
}

// Close implements fileformat.TypedWriter.
func (w *writer) Close() error {
	if err := w.endGroup(); err != nil {
		return err
	}
	meta := fileMeta{Version: 1, Schema: w.schema, RowGroups: w.groups}
	var clock hivetype.Clock
	if slices.ContainsFunc(w.columns, func(c *column) bool { return c.physical == format.Int96 }) {
		clock = w.options.clock
	}
	clock.IsJulian = clock.IsJulian || w.options.isJulian && clock.Zone == nil
	sign(&meta, clock, w.options.isJulian)
	for _, g := range w.groups {
		meta.NumRows += g.NumRows
	}
	for range w.columns {
		meta.ColumnOrders = append(meta.ColumnOrders, format.ColumnOrder{Value: &format.TypeDefinedOrder{}})
	}
	return writeFooter(&w.out, &meta)
}

func writeFooter(out io.Writer, meta *fileMeta) error {
	footer, err := thrift.Marshal(new(thrift.CompactProtocol), meta)
	if err != nil {
		return err
	}
	footer = binary.LittleEndian.AppendUint32(footer, uint32(len(footer)))
	_, err = out.Write(append(footer, magic...))
	return err
}
