package typedfile

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"

	"github.com/weft-hadoop/weft/internal/format/avrofile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/orcfile"
	"github.com/weft-hadoop/weft/internal/format/parquetfile"
	"github.com/weft-hadoop/weft/plugins"
)

var writable = []*fileformat.TypedFormat{&orcfile.Format, &parquetfile.Format}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// writeFile returns a file with one column for each type. add appends the next value of a column.
func writeFile(t testing.TB, f *fileformat.TypedFormat, codec string, types []string, rows int, add func(v *plugins.Vector, column, row int)) []byte {
	columns := make([]plugins.Column, len(types))
	for i, name := range types {
		var err error
		columns[i], err = hivetype.Parse(name)
		must(t, err)
		columns[i].Name = fmt.Sprint("c", i)
	}
	var file bytes.Buffer
	w, err := f.Create(&file, columns, fileformat.TypedOptions{Compress: codec})
	must(t, err)
	b := plugins.NewBatch(columns)
	for row := range rows {
		for i := range columns {
			add(&b.Columns[i], i, row)
		}
		if b.EndRow(8 * len(columns)); b.Full() || row == rows-1 {
			must(t, w.Write(b.Columns, 0, b.Rows))
			b.Reset(columns)
		}
	}
	must(t, w.Close())
	return file.Bytes()
}

// readFile reads all columns of a piece from an offset on, as long as each returns true.
func readFile(t testing.TB, f *fileformat.TypedFormat, file []byte, p fileformat.Piece, offset int64, each func(b *plugins.Batch, offset int64) bool) error {
	s := &Source{TypedFormat: f}
	typed, err := s.openTyped(bytes.NewReader(file))
	if err != nil {
		return err
	}
	d, err := s.PlannedDecoder(typed.Columns())
	must(t, err)
	b := plugins.NewBatch(typed.Columns())
	for err = d.Open(t.Context(), bytes.NewReader(file), p, offset); err == nil; b.Reset(typed.Columns()) {
		if err = d.Next(b); (err == nil || err == io.EOF) && (!each(b, d.Offset()) || err == io.EOF) {
			return nil
		}
	}
	return err
}

func liveMiB() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc >> 20)
}

// The figures include the file, which is in memory.
func TestMemoryWithManyColumns(t *testing.T) {
	const rows, limitMiB = 6000, 128
	types := slices.Repeat([]string{"bigint", "string", "timestamp", "string"}, 250)
	for _, f := range writable {
		r := rand.New(rand.NewPCG(1, 2))
		var writing, reading, read int
		file := writeFile(t, f, "zstd", types, rows, func(v *plugins.Vector, column, row int) {
			if column == 0 && row%2000 == 1999 {
				writing = max(writing, liveMiB())
			}
			if x := r.Int64N(int64(1 + column)); v.InData() {
				v.Data = strconv.AppendInt(v.Data, x, 2)
				v.EndValue()
			} else {
				v.AppendInt(x)
			}
		})
		must(t, readFile(t, f, file, fileformat.Piece{}, 0, func(b *plugins.Batch, _ int64) bool {
			if read += b.Rows; read%2000 < b.Rows {
				reading = max(reading, liveMiB())
			}
			return true
		}))
		typed, err := f.Open(bytes.NewReader(file), int64(len(file)), fileformat.TypedOptions{})
		must(t, err)
		t.Logf("%s: %d MiB for writing, %d for reading; the file has %d MiB in %d groups", f.Name, writing, reading, len(file)>>20, len(typed.Groups()))
		if read != rows || max(writing, reading) > limitMiB || len(typed.Groups()) > 10 {
			t.Errorf("%s: %d rows; want %d rows in at most 10 groups and %d MiB", f.Name, read, rows, limitMiB)
		}
	}
}

// A reader that starts again after each batch returns each row of each piece once.
func TestResumeInUncountedGroups(t *testing.T) {
	const rows = 1000
	var file bytes.Buffer
	w, err := ocf.NewWriter(&file, avro.MustParse(`{"type":"record","name":"r","fields":[{"name":"id","type":"long"},{"name":"text","type":"string"}]}`))
	must(t, err)
	for id := range rows {
		must(t, w.Encode(avro.ArrayRecord{id, strings.Repeat("x", 14_000)}))
	}
	must(t, w.Close())
	var ids []int64
	for _, p := range []fileformat.Piece{{End: 5e6}, {Start: 5e6, End: 6e6}, {Start: 6e6, End: int64(file.Len())}} {
		for offset, more := int64(0), true; more && len(ids) <= rows; {
			must(t, readFile(t, &avrofile.Format, file.Bytes(), p, offset, func(b *plugins.Batch, next int64) bool {
				ids, offset, more = append(ids, b.Columns[0].Ints...), next, b.Rows > 0
				return false
			}))
		}
	}
	if len(ids) != rows || !slices.IsSorted(ids) || len(slices.Compact(ids)) != rows {
		t.Errorf("%d rows, want each of %d once", len(ids), rows)
	}
}

func FuzzORC(f *testing.F)     { fuzz(f, &orcfile.Format) }
func FuzzParquet(f *testing.F) { fuzz(f, &parquetfile.Format) }

// fuzz checks that any file gives whole rows or a fatal error.
func fuzz(f *testing.F, format *fileformat.TypedFormat) {
	for name, value := range map[string]string{"int": "7", "boolean": "true", "string": "é", "decimal(20,2)": "-1.50", "double": "1",
		"timestamp": "1900-01-01 00:00:00.5", "array<string>": "[]", "map<int,struct<a:array<date>>>": `{"1":{"a":[null,"2020-01-01"]}}`} {
		for _, codec := range []string{"none", "lz4"} {
			f.Add(writeFile(f, format, codec, []string{name}, 20, func(v *plugins.Vector, _, row int) {
				if row%7 == 0 {
					v.AppendNull()
				} else {
					must(f, plugins.ParseText(v, []byte(value)))
				}
			}))
		}
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		err := readFile(t, format, file, fileformat.Piece{}, 0, func(b *plugins.Batch, offset int64) bool {
			for _, v := range b.Columns {
				if v.Len() != b.Rows {
					t.Fatalf("%d values in %d rows", v.Len(), b.Rows)
				}
			}
			return offset < 100_000
		})
		if err != nil && plugins.ClassOf(err) != plugins.Fatal {
			t.Errorf("damage is not fatal: %v", err)
		}
	})
}
