package orcfile

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// columnsOfAllTypes are a type and its values, as text; null is NULL.
var columnsOfAllTypes = [][]string{
	{"boolean", "true", "null", "false"},
	{"tinyint", "-128", "127", "null"},
	{"smallint", "-32768", "32767"},
	{"int", "-2147483648", "null", "2147483647", "0"},
	{"bigint", "-9223372036854775808", "9223372036854775807", "1"},
	{"float", "0.25", "-3.5", "null", "NaN", "Infinity"},
	{"double", "1e-300", "-0.1", "NaN"},
	{"decimal(5,2)", "-999.99", "0.00", "null", "12.30"},
	{"decimal(38,10)", "1234567890123456789012345678.0123456789", "null", "-0.0000000001"},
	{"string", "", "日本語", "null", "a longer text"},
	{"varchar(3)", "abc", "null", "日本語"},
	{"char(4)", "a", "null", "abcd"},
	{"binary", "AP8=", "null", ""},
	{"date", "1582-10-04", "0001-01-01", "null", "9999-12-31"},
	{"timestamp", "1969-12-31 23:59:59.500000", "null", "2024-02-29 12:00:00.000001", "0001-01-01 00:00:00.000000"},
	{"timestamp with local time zone", "2024-06-01 00:00:00.000000", "null"},
	{"array<int>", "[1,null,3]", "[]", "null"},
	{"array<array<string>>", `[["a"],null,[],["b","日"]]`, "null", "[]"},
	{"map<string,decimal(20,1)>", `{"a":1.5,"b":null}`, "null", "{}"},
	{"map<int,array<double>>", `{"1":[0.5],"2":null}`, "null"},
	{"struct<a:bigint,b:struct<c:date,d:boolean>,e:array<binary>>", `{"a":1,"b":{"c":"2024-01-01","d":true},"e":["AP8="]}`,
		"null", `{"a":null,"b":null,"e":null}`, `{"a":2,"b":{"c":null,"d":false},"e":[]}`},
}

// allTypes returns rows of these columns, in which each column repeats its values.
func allTypes(t *testing.T, rows int) ([]plugins.Column, []plugins.Vector) {
	t.Helper()
	var columns []plugins.Column
	vectors := make([]plugins.Vector, len(columnsOfAllTypes))
	for i, texts := range columnsOfAllTypes {
		c, err := hivetype.Parse(texts[0])
		if err != nil {
			t.Fatal(err)
		}
		c.Name = fmt.Sprintf("c%d", i)
		columns = append(columns, c)
		v := &vectors[i]
		v.Reset(c.Kind)
		for row := range rows {
			if text := texts[1+row%(len(texts)-1)]; text == "null" {
				v.AppendNull()
			} else if err := plugins.ParseText(v, []byte(text)); err != nil {
				t.Fatalf("%s: %v", texts[0], err)
			}
		}
	}
	return columns, vectors
}

func encode(t *testing.T, columns []plugins.Column, vectors []plugins.Vector, o fileformat.TypedOptions) []byte {
	t.Helper()
	var out bytes.Buffer
	w, err := Format.Create(&out, columns, o)
	if err != nil {
		t.Fatal(err)
	}
	rows := vectors[0].Len()
	for from := 0; from < rows; { // a writer gets any part of a batch
		to := min(rows, from+1+from%777)
		if err := w.Write(vectors, from, to); err != nil {
			t.Fatal(err)
		}
		from = to
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func openBytes(t *testing.T, data []byte) fileformat.TypedFile {
	t.Helper()
	f, err := Format.Open(bytes.NewReader(data), int64(len(data)), fileformat.TypedOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// readFrom returns some columns from a row of the file on.
func readFrom(t *testing.T, f fileformat.TypedFile, columns []int, row int64) []plugins.Vector {
	t.Helper()
	vectors := make([]plugins.Vector, len(columns))
	for i, c := range columns {
		vectors[i].Reset(f.Columns()[c].Kind)
	}
	for group, g := range f.Groups() {
		if row >= g.Rows {
			row -= g.Rows
			continue
		}
		if err := f.Seek(columns, group, row); err != nil {
			t.Fatal(err)
		}
		for row = 0; ; {
			_, n, err := f.Read(vectors, 1000, 100_000)
			if err == io.EOF {
				break
			}
			if err != nil {
				t.Fatal(err)
			}
			if n > 200_000 {
				t.Errorf("a call returns %d bytes", n)
			}
		}
	}
	return vectors
}

func text(v *plugins.Vector, i int) string {
	if v.IsNull(i) {
		return "null"
	}
	return string(plugins.AppendText(nil, v, i, 6))
}

// Values of all types are read as they were written, from the first row and from one in the middle.
func TestAllTypesComeBack(t *testing.T) {
	const rows = 25_000
	columns, want := allTypes(t, rows)
	for _, compress := range []string{"", "zstd"} {
		f := openBytes(t, encode(t, columns, want, fileformat.TypedOptions{Compress: compress}))
		var all []int
		for i, c := range f.Columns() {
			if all = append(all, i); c.Name != columns[i].Name || c.Kind != columns[i].Kind || !strings.EqualFold(c.SourceType, columns[i].SourceType) {
				t.Errorf("column %+v, want %+v", c, columns[i])
			}
		}
		for _, first := range []int{0, 12_345} {
			got := readFrom(t, f, all, int64(first))
			for c := range got {
				if n := got[c].Len(); n != rows-first {
					t.Fatalf("%s: %d rows, want %d", columns[c].SourceType, n, rows-first)
				}
				for i := range got[c].Len() {
					if a, b := text(&got[c], i), text(&want[c], first+i); a != b {
						t.Fatalf("%s, row %d: %q, want %q", columns[c].SourceType, first+i, a, b)
					}
				}
			}
		}
	}
}

func TestOptions(t *testing.T) {
	columns := []plugins.Column{{Name: "a", Kind: plugins.KindJSON, Nested: "array<int>"}, {Name: "Id", Kind: plugins.KindInt64}}
	for _, test := range []struct {
		o    fileformat.TypedOptions
		want string
	}{
		{fileformat.TypedOptions{Settings: map[string]any{"bloomFilters": "id"}}, ""},
		{fileformat.TypedOptions{Settings: map[string]any{"bloomFilters": []any{"a", "id"}}}, ""},
		{fileformat.TypedOptions{Settings: map[string]any{"bloomFilters": "id, x"}}, `names "x", which is no column`},
		{fileformat.TypedOptions{Settings: map[string]any{"bloomFilters": 7}}, "use a list of column names"},
		{fileformat.TypedOptions{Settings: map[string]any{"bloom": "id"}}, `no setting "bloom"`},
		{fileformat.TypedOptions{Compress: "brotli"}, "use zlib, zstd, snappy, lz4 or none"},
	} {
		_, err := Format.Create(io.Discard, columns, test.o)
		if test.want == "" && err != nil || test.want != "" && (err == nil || !strings.Contains(err.Error(), test.want)) {
			t.Errorf("%+v: %v, want %q", test.o, err, test.want)
		}
	}
}

// Hive 3.1 shows NULL for a column whose name has capitals in the file.
func TestNamesAreInLowerCase(t *testing.T) {
	var columns []plugins.Column
	for _, name := range []string{"ID", "userName", "a", "A"} {
		columns = append(columns, plugins.Column{Name: name, Kind: plugins.KindString})
	}
	var out bytes.Buffer
	w, err := Format.Create(&out, columns, fileformat.TypedOptions{})
	if err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"id", "username", "a", "A"} {
		if got := openBytes(t, out.Bytes()).Columns()[i].Name; got != want {
			t.Errorf("column %d is %q, want %q", i, got, want)
		}
	}
}
