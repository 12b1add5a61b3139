package iceberg

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/parquetfile"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// dataFiles is the filetarget.Partitioner and filetarget.Destination for rows that have some fields of the table.
type dataFiles struct {
	w       *writer
	attempt plugins.Attempt // zero in the master
	given   []int           // the field of each column
	// sources has the column of each partition field; -1 if it always has its value in constants, which may be nil.
	sources    []int
	constants  [][]byte
	transforms []transform
	partitions *hivetype.Type
	// checked has the columns whose values may not fit, although their kind does.
	checked      map[int]*hivetype.Values
	group        filetarget.Group
	tuple, value []byte
	closed       []entry
}

// maxOpenFiles keeps a slot small. The rows of further partitions wait on the local disk.
const maxOpenFiles = 2

func (w *writer) newDataFiles(given []int) (f *dataFiles, err error) {
	d := w.design
	f = &dataFiles{w: w, given: given, checked: map[int]*hivetype.Values{}, value: []byte{}}
	for _, p := range d.spec(d.SpecID).Fields {
		at := indexOfID(d.fields, p.Source)
		var apply transform
		if at >= 0 {
			apply = p.transformOf(d.row.Parts[at])
		}
		if p.Transform == "void" {
			at = -1
		} else if apply != nil && p.Transform == "identity" && strings.HasPrefix(d.fields[at].Type.name, "fixed") {
			return nil, fault.Fatal(plugins.ReasonSchema, "partition by a bucket of it", "the partition %s has the type fixed, which engines store in different ways", p.Name)
		} else if apply == nil {
			source, _ := d.field(p.Source)
			return nil, fault.Fatal(plugins.ReasonSchema, "choose another column or transform", "the partition %s cannot be computed: its field is nested, or its type %s has no %s", p.Name, source.Type.name, p.Transform)
		}
		var constant []byte
		if value := d.defaults[at]; value != nil {
			constant = apply(lake.AppendValue([]byte{}, d.row.Parts[at], value, 0))
		}
		f.constants = append(f.constants, constant)
		f.sources, f.transforms = append(f.sources, slices.Index(given, at)), append(f.transforms, apply)
	}
	for i, t := range pick.At(d.row.Parts, given) {
		if t.Nesting != hivetype.Primitive || t.FixedBytes > 0 || t.IsRequired || t.Value.Kind == plugins.KindTime {
			if f.checked[i], err = hivetype.NewValues(t); err != nil {
				return nil, err
			}
		}
	}
	f.partitions, err = d.partitionType(d.spec(d.SpecID))
	return f, err
}

func (w *writer) fileOptions() fileformat.TypedOptions {
	codec := cmp.Or(w.config.Compress, strings.ToLower(w.design.Properties["write.parquet.compression-codec"]))
	if codec = strings.Replace(codec, "uncompressed", "none", 1); !slices.Contains(codecs, codec) {
		codec = "zstd"
	}
	return fileformat.TypedOptions{Compress: codec, CompressesFast: w.design.Properties["write.parquet.compression-level"] == "",
		Settings: object{"timestamps": "int64"}, Zone: time.UTC}
}

// format converts rows to the types of the table.
func (w *writer) format() fileformat.Format {
	return &typedfile.Format{TypedFormat: &parquetfile.Format, Options: w.fileOptions(), Zone: w.setup.Zone}
}

func (f *dataFiles) newRouter() *filetarget.Router {
	return filetarget.NewRouterInto(f, f.w.format, f, maxOpenFiles)
}

// Begin implements filetarget.Partitioner. UUIDs are read back in lower case.
func (f *dataFiles) Begin(b *plugins.Batch) {
	for i, values := range f.checked {
		if lake.IsUUID(values.Type) {
			v := &b.Columns[i]
			v.Data = slices.Clone(v.Data) // a dirty row needs its original
			for at, char := range v.Data {
				if 'A' <= char && char <= 'F' {
					v.Data[at] += 'a' - 'A'
				}
			}
		}
	}
}

// Group implements filetarget.Partitioner. The Partition of a group is its tuple.
func (f *dataFiles) Group(b *plugins.Batch, row int, refused *plugins.Refusals) (filetarget.Group, error) {
	d := f.w.design
	for i, values := range f.checked {
		if cause := lake.Misfit(values, &b.Columns[i], row); cause != "" {
			refused.Add(plugins.RowError{Index: row, Column: d.fields[f.given[i]].Name, Code: plugins.RowConversion, Cause: cause})
			return f.group, nil
		}
	}
	f.tuple = f.tuple[:0]
	for i, at := range f.sources {
		if at < 0 {
			f.tuple = appendToTuple(f.tuple, f.constants[i])
		} else if b.Columns[at].IsNull(row) {
			f.tuple = appendToTuple(f.tuple, nil)
		} else {
			f.value = lake.AppendValue(f.value[:0], d.row.Parts[f.given[at]], &b.Columns[at], row)
			f.tuple = appendToTuple(f.tuple, f.transforms[i](f.value))
		}
	}
	if f.group.Partition != string(f.tuple) {
		f.group.Partition = string(f.tuple)
	}
	return f.group, nil
}

func (f *dataFiles) partitionName(tuple string) string {
	var parts []string
	for i, value := range splitTuple(tuple) {
		parts = append(parts, f.partitions.Names[i]+"="+url.QueryEscape(lake.TextOf(f.partitions.Parts[i], value)))
	}
	return strings.Join(parts, "/")
}

// Open implements filetarget.Destination.
func (f *dataFiles) Open(ctx context.Context, a plugins.Attempt) error {
	f.attempt = a
	return f.CheckFence(ctx)
}

// CheckFence implements filetarget.Destination.
func (f *dataFiles) CheckFence(ctx context.Context) error {
	if f.attempt.Generation == 0 {
		return nil
	}
	return f.w.fence(f.w.design.metadata).Check(ctx, f.attempt)
}

// NewWriter implements filetarget.Destination.
func (f *dataFiles) NewWriter(plugins.Attempt) (filetarget.GroupWriter, error) {
	return &fileWriter{w: f.w, row: f.w.design.row, given: f.given, defaults: f.w.design.defaults, closed: &f.closed}, nil
}
