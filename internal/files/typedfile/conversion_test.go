package typedfile

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"

	"github.com/weft-hadoop/weft/internal/format/avrofile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/internal/format/orcfile"
	"github.com/weft-hadoop/weft/internal/format/parquetfile"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// orcFile returns a file whose columns have the values.
func orcFile(t *testing.T, fields string, values ...orc.Vector) []byte {
	typ, err := orc.ParseType("struct<" + fields + ">")
	must(t, err)
	var file bytes.Buffer
	w, err := orc.NewWriter(&file, typ, orc.WriterOptions{})
	must(t, err)
	must(t, w.Write(values, 0, values[0].Len))
	must(t, w.Close())
	return file.Bytes()
}

// readSmallFile returns the values of a file, then its dirty rows, then the changes to values.
func readSmallFile(t *testing.T, s Source, file []byte) string {
	s.ParseType = hivetype.Parse
	typed, err := s.openTyped(bytes.NewReader(file))
	must(t, err)
	fields, err := s.Fields(typed.Columns(), false)
	must(t, err)
	d, b := s.NewDecoder(fields), plugins.NewBatch(columnsOf(fields))
	must(t, d.Open(t.Context(), bytes.NewReader(file), fileformat.Piece{}, 0))
	if err := d.Next(b); err != io.EOF {
		t.Fatal(err)
	}
	var parts []string
	for _, v := range b.Columns {
		for i := range v.Len() {
			if v.IsNull(i) {
				parts = append(parts, "NULL")
			} else {
				parts = append(parts, string(plugins.AppendText(nil, &v, i, plugins.AnyScale)))
			}
		}
	}
	for _, e := range b.Refused {
		parts = append(parts, "dirty "+e.Raw)
	}
	for _, a := range b.Adjusted.Count(nil) {
		parts = append(parts, a.Change)
	}
	return strings.ReplaceAll(strings.Join(parts, "|"), "1970-01-01 ", "")
}

func readAs(hiveType string) []textfile.ColumnSpec { return []textfile.ColumnSpec{{Type: hiveType}} }

func TestNanoseconds(t *testing.T) {
	const cut = "00:00:00.000001|NULL|00:00:00.000002|00:00:03|cut to microseconds"
	times := orc.Vector{Len: 4, Nulls: 1, Valid: []uint64{0b1101}, Ints: []int64{1, 0, 2, 3e6}, Nanos: []int32{0, 0, 70, 0}}
	file := orcFile(t, "t:timestamp with local time zone", times)
	for _, test := range []struct {
		Source
		file []byte
		want string
	}{
		{Source{}, file, `00:00:00.000001|NULL|00:00:03|dirty {"t":"00:00:00.000002070"}`},
		{Source{Columns: readAs("string"), Zone: time.FixedZone("", 3600)}, file, "01:00:00.000001|NULL|01:00:00.000002070|01:00:03.000000"},
		{Source{Dialect: plugins.DialectDataX}, file, cut},
		{Source{Options: fileformat.TypedOptions{Settings: map[string]any{truncateNanos: true}}}, file, cut},
		{Source{}, orcFile(t, "a:array<timestamp>", orc.Vector{Len: 1, Offsets: []int32{0, 4}, Children: []orc.Vector{times}}),
			`["00:00:00.000001",null,"00:00:00.000002070","00:00:03"]`},
	} {
		test.TypedFormat = &orcfile.Format
		if got := readSmallFile(t, test.Source, test.file); got != test.want {
			t.Errorf("%s, want %s", got, test.want)
		}
	}
}

func TestTimeOutOfRange(t *testing.T) {
	var file bytes.Buffer
	w, err := ocf.NewWriter(&file, avro.MustParse(`{"type":"record","name":"r","fields":[{"name":"t","type":{"type":"long","logicalType":"timestamp-millis"}}]}`))
	must(t, err)
	must(t, w.Encode(avro.ArrayRecord{int64(1e18)}))
	must(t, w.Encode(avro.ArrayRecord{1}))
	must(t, w.Close())
	want := `00:00:00.001|dirty {"t":"1000000000000000000 milliseconds since 1970"}`
	if got := readSmallFile(t, Source{TypedFormat: &avrofile.Format}, file.Bytes()); got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestValuesThatBreakTheirType(t *testing.T) {
	halves, long := []string{"a", "\xc3", "\xa9"}, []string{"-9.9", "12.5"}
	for _, test := range []struct {
		stored, read string
		values       []string
		want         string
	}{
		{"string", "", halves, `a|dirty {"c0":"\ufffd"}|dirty {"c0":"\ufffd"}`},
		{"string", "binary", halves, "YQ==|ww==|qQ=="},
		{"decimal(2,1)", "", long, `-9.9|dirty {"c0":"12.5"}`},
		{"decimal(2,1)", "string", long, "-9.9|12.5"},
		{"decimal(2,1)", "decimal(4,2)", long, "-9.90|12.50"},
	} {
		file := writeFile(t, &parquetfile.Format, "", []string{test.stored}, len(test.values), func(v *plugins.Vector, _, row int) {
			v.AppendString(test.values[row])
		})
		if got := readSmallFile(t, Source{TypedFormat: &parquetfile.Format, Columns: readAs(test.read)}, file); got != test.want {
			t.Errorf("%s, want %s", got, test.want)
		}
	}
	nested := orcFile(t, "a:array<string>", orc.Vector{Len: 1, Offsets: []int32{0, 1}, Children: []orc.Vector{{Len: 1, Offsets: []int32{0, 1}, Data: []byte{0xff}}}})
	if got := readSmallFile(t, Source{TypedFormat: &orcfile.Format}, nested); !strings.HasPrefix(got, "dirty") {
		t.Errorf("invalid UTF-8 in an array: %q", got)
	}
}

// The size of a batch depends on all nested columns, and not only on the first.
func TestLargeNestedValuesMakeShortBatches(t *testing.T) {
	values := []string{"[]", `["` + strings.Repeat("x", plugins.DefaultBatchBytes/4) + `"]`}
	for _, f := range writable {
		file := writeFile(t, f, "lz4", slices.Repeat([]string{"array<string>"}, 2), 12, func(v *plugins.Vector, column, _ int) {
			v.AppendString(values[column])
		})
		must(t, readFile(t, f, file, fileformat.Piece{}, 0, func(b *plugins.Batch, _ int64) bool {
			if b.Rows > 10 {
				t.Errorf("%s: a batch has %d rows", f.Name, b.Rows)
			}
			return true
		}))
	}
}

func TestColumnsByPosition(t *testing.T) {
	file := orcFile(t, "id:int,id:int", orc.Vector{Len: 1, Ints: []int64{1}}, orc.Vector{Len: 1, Ints: []int64{2}})
	for want, s := range map[string]Source{
		"1|2":    {},
		"2|NULL": {MissingIsNull: true, Columns: []textfile.ColumnSpec{{Index: 1, Type: "int"}, {Index: 2, Type: "int"}}},
	} {
		s.TypedFormat = &orcfile.Format
		if got := readSmallFile(t, s, file); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestOtherFormatIsNamed(t *testing.T) {
	err := readFile(t, &parquetfile.Format, orcFile(t, "id:int", orc.Vector{}), fileformat.Piece{}, 0, nil)
	if err == nil || !strings.Contains(err.Error(), "the file is orc, not parquet") {
		t.Error(err)
	}
}

func TestNestedTypeThatHiveLacksIsJSON(t *testing.T) {
	fields, err := new(Source).Fields([]plugins.Column{{Name: "a", Kind: plugins.KindJSON, Nested: "array<decimal(70,1)>"}}, false)
	must(t, err)
	must(t, (&Format{TypedFormat: &orcfile.Format}).Accepts(columnsOf(fields)))
}

func TestHintForNanosecondsNamesTheFormat(t *testing.T) {
	if hint := NanosHint(plugins.Setup{}, &orcfile.Format); !strings.Contains(hint, "orc.truncateNanos") {
		t.Error(hint)
	}
}
