package orc

import (
	"bytes"
	"errors"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
)

// smallFile is a file with several stripes and row groups.
func smallFile(t testing.TB, compression Compression) ([]byte, []string) {
	typ, err := ParseType("struct<i:int,l:bigint,s:string,b:binary,t:timestamp,d:decimal(20,3),f:double,y:boolean,n:tinyint,a:array<string>,m:map<int,date>>")
	if err != nil {
		t.Fatal(err)
	}
	r := newRandom(t)
	columns := randomRows(r, typ, 600)
	data := encode(t, r, typ, columns, WriterOptions{Compression: compression, StripeBytes: 60_000, RowIndexStride: 100})
	return data, rowTexts(typ.Children, columns, 600)
}

// readDamaged reads what it can. Errors other than those about damage fail the test.
func readDamaged(t testing.TB, data []byte) (rows []string, err error) {
	f, err := Open(bytes.NewReader(data), int64(len(data)), ReaderOptions{})
	if err != nil {
		return nil, err
	}
	var readable []int
	for i, c := range f.Type().Children {
		if findUnion(c, "") == "" {
			readable = append(readable, i)
		}
	}
	r, err := f.Rows(readable...)
	if err != nil {
		return nil, err
	}
	columns := make([]Vector, len(readable))
	for {
		for i := range columns {
			columns[i].Reset()
		}
		n, err := r.Next(columns, 100)
		if err == io.EOF {
			return rows, nil
		}
		if err != nil {
			return rows, err
		}
		rows = append(rows, rowTexts(r.types, columns, n)...)
	}
}

// A file that was cut anywhere is an error that says where.
func TestCutFileIsAnError(t *testing.T) {
	data, _ := smallFile(t, Zlib)
	for n := 1; n < len(data); n += 1 + len(data)/300 {
		_, err := readDamaged(t, data[:n])
		var damage *DamagedError
		if !errors.As(err, &damage) || !strings.Contains(err.Error(), "at byte") {
			t.Fatalf("%d of %d bytes: %v", n, len(data), err)
		}
	}
}

// A changed byte is found, or it changes no row. Either way it does not cost much memory.
func TestChangedBytes(t *testing.T) {
	for _, compression := range writable {
		data, want := smallFile(t, compression)
		r := newRandom(t)
		found := 0
		for range 300 {
			damaged := bytes.Clone(data)
			damaged[r.IntN(len(data))] ^= byte(1 + r.IntN(255))
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			rows, err := readDamaged(t, damaged)
			runtime.ReadMemStats(&after)
			if used := after.TotalAlloc - before.TotalAlloc; used > 300<<20 {
				t.Errorf("%s: reading %d bytes took %d MiB: %v", compression, len(data), used>>20, err)
			}
			if err != nil {
				found++
			} else if !slices.Equal(rows, want) {
				t.Errorf("%s: other rows and no error", compression)
			}
		}
		if found < 200 { // some bytes are not looked at, such as those of the row index
			t.Errorf("%s: only %d of 300 changes were found", compression, found)
		}
	}
}

// withoutChecksums renumbers the checksum fields of an uncompressed file. Damage then reaches the
// decoders, as in the files of other writers.
func withoutChecksums(data []byte) []byte {
	for _, typ := range []protowire.Type{protowire.VarintType, protowire.BytesType} {
		data = bytes.ReplaceAll(data, protowire.AppendTag(nil, checksumField, typ), protowire.AppendTag(nil, checksumField-1, typ))
	}
	return data
}

func FuzzRead(f *testing.F) {
	r := newRandom(f)
	for range 20 {
		typ := randomStruct(r, 2, 2)
		f.Add(withoutChecksums(encode(f, r, typ, randomRows(r, typ, 30), WriterOptions{RowIndexStride: -1})))
	}
	for _, compression := range writable {
		data, _ := smallFile(f, compression)
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if rows, err := readDamaged(t, data); err == nil && len(rows) > 1<<24 {
			t.Errorf("%d rows from %d bytes", len(rows), len(data))
		}
	})
}

func TestStripeLargerThanTheBufferIsVerifiedFirst(t *testing.T) {
	data := encode(t, newRandom(t), oneColumn(Type{Kind: Double}), []Vector{{Len: 10_000, Floats: make([]float64, 10_000)}}, WriterOptions{RowIndexStride: -1})
	data[100]++
	f := open(t, data)
	f.options.BufferBytes = 1
	if got, err := firstRows(t, f); err == nil || !strings.Contains(err.Error(), "checksum") {
		t.Errorf("%d rows, %v", got.Len, err)
	}
}
