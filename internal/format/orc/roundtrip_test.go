package orc

import (
	"bytes"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// newRandom returns a generator with a fixed seed. WEFT_SEED sets another one.
func newRandom(t testing.TB) *rand.Rand {
	seed := testenv.Seed(t)
	return rand.New(rand.NewPCG(seed, 1))
}

// writable are the compressions for writing.
var writable = []Compression{None, Zlib, Snappy, LZ4, Zstd}

func randomOptions(r *rand.Rand) WriterOptions {
	zones := []string{"UTC", "Asia/Shanghai", "America/Los_Angeles"}
	zone, err := time.LoadLocation(zones[r.IntN(len(zones))])
	if err != nil {
		panic(err) // the names are right, and every machine with Go has the zones
	}
	return WriterOptions{Compression: writable[r.IntN(len(writable))], StripeBytes: []int64{0, 300_000}[r.IntN(2)],
		RowIndexStride: []int{0, 500, 1003, -1}[r.IntN(4)], BloomFilters: []int{1, 2}, Zone: zone}
}

// randomRows makes n rows of a type.
func randomRows(r *rand.Rand, t *Type, n int) []Vector {
	columns := make([]Vector, len(t.Children))
	for i := range columns {
		for columns[i].Len < n {
			fill(r, t.Children[i], &columns[i], min(n-columns[i].Len, 1+r.IntN(n)))
		}
	}
	return columns
}

// encode writes rows in batches of random sizes.
func encode(t testing.TB, r *rand.Rand, typ *Type, columns []Vector, o WriterOptions) []byte {
	t.Helper()
	var file bytes.Buffer
	w, err := NewWriter(&file, typ, o)
	if err != nil {
		t.Fatal(err)
	}
	for from := 0; from < columns[0].Len; {
		to := min(columns[0].Len, from+1+r.IntN(4000))
		if err := w.Write(columns, from, to); err != nil {
			t.Fatal(err)
		}
		from = to
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func open(t testing.TB, data []byte) *File {
	t.Helper()
	f, err := Open(bytes.NewReader(data), int64(len(data)), ReaderOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// rowTexts writes each row of the vectors as a line.
func rowTexts(types []*Type, columns []Vector, n int) []string {
	lines := make([]string, n)
	var b strings.Builder
	for i := range lines {
		b.Reset()
		for j := range columns {
			if j > 0 {
				b.WriteByte('|')
			}
			textOf(&b, types[j], &columns[j], i)
		}
		lines[i] = b.String()
	}
	return lines
}

// readAll reads the rows that are left.
func readAll(t testing.TB, rows *Rows, most int) []string {
	t.Helper()
	columns := make([]Vector, len(rows.types))
	var lines []string
	for {
		for i := range columns {
			columns[i].Reset()
		}
		n, err := rows.Next(columns, most)
		if err == io.EOF {
			return lines
		}
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, rowTexts(rows.types, columns, n)...)
	}
}

func compare(t testing.TB, got, want []string) {
	t.Helper()
	for i := range want {
		if i >= len(got) || got[i] != want[i] {
			t.Fatalf("row %d of %d (got %d):\n%s, want\n%s", i, len(want), len(got), got[min(i, len(got)-1)], want[i])
		}
	}
	if len(got) != len(want) {
		t.Fatalf("%d rows, want %d", len(got), len(want))
	}
}

// Rows of random types come back: all of them, some columns, and from any row on.
func TestRowsComeBack(t *testing.T) {
	r := newRandom(t)
	for range 25 {
		typ := randomStruct(r, 1+r.IntN(8), r.IntN(3))
		n := 1 + r.IntN(6000)
		columns := randomRows(r, typ, n)
		o := randomOptions(r)
		if len(typ.Children) == 1 {
			o.BloomFilters = nil
		}
		f := open(t, encode(t, r, typ, columns, o))
		if f.Type().String() != typ.String() || f.NumRows() != int64(n) {
			t.Fatalf("%d rows of type %s, want %d of %s", f.NumRows(), f.Type(), n, typ)
		}
		t.Logf("%s, %d rows, %+v", typ, n, o)
		chosen := r.Perm(len(columns))[:1+r.IntN(len(columns))]
		vectors, types := make([]Vector, len(chosen)), make([]*Type, len(chosen))
		for i, column := range chosen {
			vectors[i], types[i] = columns[column], typ.Children[column]
		}
		want := rowTexts(types, vectors, n)
		rows, err := f.Rows(chosen...)
		if err != nil {
			t.Fatal(err)
		}
		compare(t, readAll(t, rows, 1+r.IntN(3000)), want)
		for range 3 {
			row := int64(r.IntN(n))
			stripe, before := 0, int64(0)
			for stripes := f.Stripes(); row-before >= stripes[stripe].Rows; stripe++ {
				before += stripes[stripe].Rows
			}
			if err := rows.Seek(stripe, row-before); err != nil {
				t.Fatal(err)
			}
			compare(t, readAll(t, rows, 1000), want[row:])
		}
	}
}

// Large chunks are decompressed ahead. A seek may come at any time, with a large or a small buffer.
func TestSeekAmongLargeChunks(t *testing.T) {
	const n = 100_000
	r := newRandom(t)
	typ, want := oneColumn(Type{Kind: Long}), Vector{Len: n}
	for range n {
		want.Ints = append(want.Ints, r.Int64()&0x3f3f3f3f3f3f3f3f)
	}
	for _, compression := range []Compression{Zlib, Zstd} {
		f := open(t, encode(t, r, typ, []Vector{want}, WriterOptions{Compression: compression, ChunkBytes: 2 * minAheadBytes}))
		rows, err := f.Rows(0)
		if err != nil {
			t.Fatal(err)
		}
		for range 20 {
			f.options.BufferBytes = 1 << (14 + r.IntN(10))
			first, got := r.IntN(n), make([]Vector, 1)
			if err := rows.Seek(0, int64(first)); err != nil {
				t.Fatal(err)
			}
			if read, err := rows.Next(got, n/3); err != nil || !slices.Equal(got[0].Ints, want.Ints[first:first+read]) {
				t.Fatalf("%s: wrong values from row %d on: %v", compression, first, err)
			}
		}
	}
}

func oneColumn(t Type) *Type { return &Type{Kind: Struct, Names: []string{"c"}, Children: []*Type{&t}} }
