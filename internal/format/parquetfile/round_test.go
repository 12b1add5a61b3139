package parquetfile

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
)

// random returns a source of random numbers with a fixed seed. WEFT_SEED sets another one.
func random(t *testing.T) *rand.Rand {
	seed := testenv.SeedOr(t, 1798164429807632589) // with it, TestDamagedFiles changes the repetition of a column
	return rand.New(rand.NewPCG(seed, 0))
}

// leafTypes are types without others inside.
var leafTypes = []string{"tinyint", "smallint", "int", "bigint", "float", "double", "boolean", "string", "varchar(9)", "binary", "date",
	"timestamp", "timestamp with local time zone", "decimal(1,0)", "decimal(9,4)", "decimal(18,18)", "decimal(19,2)", "decimal(38,10)"}

func randomType(r *rand.Rand, depth int) string {
	switch n := r.IntN(8); {
	case depth == 0 || n > 2:
		return leafTypes[r.IntN(len(leafTypes))]
	case n == 0:
		return "array<" + randomType(r, depth-1) + ">"
	case n == 1:
		return "map<" + []string{"string", "int", "date"}[r.IntN(3)] + "," + randomType(r, depth-1) + ">"
	}
	return "struct<a:" + randomType(r, depth-1) + ",B:" + randomType(r, depth-1) + ">"
}

// randomValue appends a value, now and then NULL or one at the edge of its range.
func randomValue(r *rand.Rand, v *hivetype.Values, few, isKey bool) {
	if !isKey && r.IntN(8) == 0 {
		v.AppendNull()
		return
	}
	n := int32(r.IntN(4))
	switch v.Type.Nesting {
	case hivetype.Primitive:
		randomLeaf(r, &v.Leaf, v.Type.Value, few)
		return
	case hivetype.Struct:
		n = 1
	}
	v.Lengths = append(v.Lengths, n)
	for range n {
		for i, part := range v.Parts {
			randomValue(r, part, few, v.Type.Nesting == hivetype.Map && i == 0)
		}
	}
}

func randomLeaf(r *rand.Rand, v *plugins.Vector, c plugins.Column, few bool) {
	x := int64(r.Uint64())
	if few {
		x %= 5
	}
	switch c.Kind {
	case plugins.KindBool:
		v.AppendInt(x & 1)
	case plugins.KindInt64:
		bits := 64 - 8*max(1, min(8, c.Length))
		v.AppendInt(x << bits >> bits)
	case plugins.KindDate:
		v.AppendInt(x % 700_000)
	case plugins.KindDatetime, plugins.KindTimestamp:
		v.AppendInt(x % 60_000_000_000_000_000)
	case plugins.KindFloat32:
		v.AppendFloat([]float64{float64(float32(x)), math.Inf(1), math.NaN(), 0.25}[r.IntN(4)])
	case plugins.KindFloat64:
		v.AppendFloat([]float64{float64(x), -0.5, math.NaN(), 1e-300}[r.IntN(4)])
	case plugins.KindDecimal:
		var digits []byte
		for range c.Precision {
			digits = append(digits, byte('0'+r.IntN(10)))
		}
		whole := digits[:c.Precision-c.Scale]
		for len(whole) > 1 && whole[0] == '0' {
			whole = whole[1:]
		}
		if len(whole) == 0 {
			whole = []byte{'0'}
		}
		text := string(whole)
		if c.Scale > 0 {
			text += "." + string(digits[c.Precision-c.Scale:])
		}
		if x < 0 && bytes.ContainsAny([]byte(text), "123456789") {
			text = "-" + text
		}
		v.AppendString(text)
	case plugins.KindString:
		v.AppendString([]string{"", "x", fmt.Sprint(x)[:1], "日本語", "a\"b\\\n<\x01", strconv.FormatInt(x%100_000, 10)}[r.IntN(6)])
	case plugins.KindBytes:
		v.AppendBytes([]byte{0, 0xff, byte(x)}[:r.IntN(4)])
	}
}

// table is what a test writes and reads.
type table struct {
	columns []plugins.Column
	vectors []plugins.Vector
	rows    int
}

func randomTable(t *testing.T, r *rand.Rand, rows int) *table {
	t.Helper()
	b := &table{rows: rows}
	for i := range 1 + r.IntN(12) {
		typ, err := hivetype.ParseType(randomType(r, 3))
		if err != nil {
			t.Fatal(err)
		}
		c := typ.Column()
		c.Name = fmt.Sprintf("c%d", i)
		var v plugins.Vector
		v.Reset(c.Kind)
		values, err := hivetype.NewValues(typ)
		if err != nil {
			t.Fatal(err)
		}
		values.Reset()
		few, isFull := r.IntN(2) == 0, r.IntN(3) == 0
		text := hivetype.NewAppender(values)
		for range rows {
			switch {
			case typ.Nesting != hivetype.Primitive:
				values.Reset()
				text.Reset()
				if randomValue(r, values, few, isFull); values.Lengths[0] == hivetype.Null {
					v.AppendNull()
				} else {
					v.AppendBytes(text.Append(nil))
				}
			case !isFull && r.IntN(5) == 0:
				v.AppendNull()
			default:
				randomLeaf(r, &v, c, few)
			}
		}
		b.columns, b.vectors = append(b.columns, c), append(b.vectors, v)
	}
	return b
}

func (b *table) write(t *testing.T, r *rand.Rand, o fileformat.TypedOptions) []byte {
	t.Helper()
	var out bytes.Buffer
	w, err := Format.Create(&out, b.columns, o)
	if err != nil {
		t.Fatal(err)
	}
	for from := 0; from < b.rows; {
		to := min(b.rows, from+1+r.IntN(3000))
		if err := w.Write(b.vectors, from, to); err != nil {
			t.Fatal(err)
		}
		if from = to; r.IntN(8) == 0 {
			if err := w.(*writer).endGroup(); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// readAll returns the rows of some columns from a row of a group on.
func readAll(f fileformat.TypedFile, columns []int, group int, row int64, mostRows, mostBytes int) ([]plugins.Vector, error) {
	vectors := make([]plugins.Vector, len(columns))
	for i, c := range columns {
		vectors[i].Reset(f.Columns()[c].Kind)
	}
	for ; group < len(f.Groups()); group++ {
		if err := f.Seek(columns, group, row); err != nil {
			return nil, err
		}
		row = 0
		for {
			n, _, err := f.Read(vectors, mostRows, mostBytes)
			if err == io.EOF {
				break
			}
			if err != nil {
				return nil, err
			}
			if n < 1 || n > mostRows {
				return nil, fmt.Errorf("%d rows of %d", n, mostRows)
			}
		}
	}
	return vectors, nil
}

func same(a *plugins.Vector, i int, b *plugins.Vector, j int) bool {
	if a.IsNull(i) || b.IsNull(j) {
		return a.IsNull(i) == b.IsNull(j)
	}
	return string(plugins.AppendText(nil, a, i, 6)) == string(plugins.AppendText(nil, b, j, 6))
}

// Rows of random schemas are read as they were written, from any row on, with any codec.
func TestRoundTrip(t *testing.T) {
	r := random(t)
	for range 25 {
		b := randomTable(t, r, r.IntN(4000))
		o := fileformat.TypedOptions{Compress: []string{"", "gzip", "zstd", "lz4", "lz4_raw", "none"}[r.IntN(6)],
			Settings: map[string]any{"timestamps": []string{"int96", "int64"}[r.IntN(2)], "dictionary": r.IntN(3) > 0}}
		data := b.write(t, r, o)
		f, err := Format.Open(bytes.NewReader(data), int64(len(data)), o)
		if err != nil {
			t.Fatal(err)
		}
		columns := r.Perm(len(b.columns))[:1+r.IntN(len(b.columns))]
		group, row, first := 0, int64(0), 0
		if groups := f.Groups(); len(groups) > 0 {
			group = r.IntN(len(groups))
			row = r.Int64N(groups[group].Rows + 1)
			for _, g := range groups[:group] {
				first += int(g.Rows)
			}
			first += int(row)
		}
		got, err := readAll(f, columns, group, row, 1+r.IntN(5000), 1+r.IntN(1<<20))
		if err != nil {
			t.Fatalf("%+v: %v", b.columns, err)
		}
		for i, c := range columns {
			if n := got[i].Len(); n != b.rows-first && len(f.Groups()) > 0 {
				t.Fatalf("column %+v: %d rows, want %d", b.columns[c], n, b.rows-first)
			}
			for j := range got[i].Len() {
				if !same(&got[i], j, &b.vectors[c], first+j) {
					t.Fatalf("column %+v, row %d: %q, want %q", b.columns[c], first+j, plugins.AppendText(nil, &got[i], j, 6), plugins.AppendText(nil, &b.vectors[c], first+j, 6))
				}
			}
		}
	}
}

// A damaged file gives an error, or the rows that were written where no checksum covers the damage. It never makes
// the reader panic, or take much memory.
func TestDamagedFiles(t *testing.T) {
	r := random(t)
	for range 12 {
		b := randomTable(t, r, 1+r.IntN(300))
		whole := b.write(t, r, fileformat.TypedOptions{Compress: []string{"", "gzip", "zstd", "none"}[r.IntN(4)]})
		for range 40 {
			data := bytes.Clone(whole)
			if r.IntN(6) == 0 {
				data = data[:r.IntN(len(data))]
			} else {
				data[r.IntN(len(data))] ^= byte(1 + r.IntN(255))
			}
			f, err := Format.Open(bytes.NewReader(data), int64(len(data)), fileformat.TypedOptions{})
			if err != nil {
				continue
			}
			columns := make([]int, len(f.Columns()))
			for i := range columns {
				columns[i] = i
			}
			got, err := readAll(f, columns, 0, 0, 100, 1<<20)
			if err != nil || len(columns) != len(b.columns) {
				continue
			}
			for i := range columns {
				if f.Columns()[i].Kind != b.columns[i].Kind || f.Columns()[i].Nested != b.columns[i].Nested || f.Columns()[i].Scale != b.columns[i].Scale {
					continue // the footer, which has no checksum, says another type
				}
				for j := range min(got[i].Len(), b.rows) {
					if !same(&got[i], j, &b.vectors[i], j) {
						t.Fatalf("column %+v, row %d: %q instead of %q, without an error", b.columns[i], j, plugins.AppendText(nil, &got[i], j, 6), plugins.AppendText(nil, &b.vectors[i], j, 6))
					}
				}
			}
		}
	}
}
