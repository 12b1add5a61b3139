package avrofile

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// fileOf returns a file with one column, and one block for each value.
func fileOf(t testing.TB, fieldType string, values ...any) []byte {
	var file bytes.Buffer
	w, err := ocf.NewWriter(&file, avro.MustParse(`{"type":"record","name":"r","fields":[{"name":"v","type":`+fieldType+`}]}`), ocf.WithBlockCount(1))
	for i := 0; i < len(values) && err == nil; i++ {
		err = w.Encode(map[string]any{"v": values[i]})
	}
	if err != nil || w.Close() != nil {
		t.Fatalf("write %s: %v", fieldType, err)
	}
	return file.Bytes()
}

// readFirstColumn returns the start of each value.
func readFirstColumn(data []byte) (values []string, err error) {
	f, err := open(bytes.NewReader(data), int64(len(data)), fileformat.TypedOptions{})
	if err != nil {
		return nil, err
	}
	for group := range f.Groups() {
		for err = f.Seek([]int{0}, group, 0); err == nil && len(values) < 1000; {
			b := plugins.NewBatch(f.Columns()[:1])
			if _, _, err = f.Read(b.Columns, 1, 1); err == nil && !b.Columns[0].IsNull(0) {
				text := plugins.AppendText(nil, &b.Columns[0], 0, plugins.AnyScale)
				values = append(values, string(text[:min(40, len(text))]))
			}
		}
		if err != io.EOF {
			return values, err
		}
	}
	return values, nil
}

// samples have the types that Hive does not write. Package test/copy/formats reads Hive's files.
var samples = []struct {
	fieldType string
	value     any
	want      string
}{
	{`{"type":"enum","name":"e","symbols":["A","B"]}`, "B", "B"},
	{`{"type":"fixed","name":"f","size":16}`, make([]byte, 16), "AAAAAAAAAAAAAAAAAAAAAA=="},
	{`{"type":"fixed","name":"f","size":16,"logicalType":"uuid"}`, [16]byte{15: 1}, "00000000-0000-0000-0000-000000000001"},
	{`{"type":"fixed","name":"f","size":4,"logicalType":"decimal","precision":5,"scale":2}`, "-1.5", "-1.50"},
	{`{"type":"int","logicalType":"time-millis"}`, 1500, "00:00:01.500"},
	{`{"type":"long","logicalType":"local-timestamp-micros"}`, -1, "1969-12-31 23:59:59.999999"},
	{`{"type":"long","logicalType":"timestamp-nanos"}`, 1, "1970-01-01 00:00:00.000000001"},
	{`{"type":"long","logicalType":"timestamp-millis"}`, 1 << 60, "1152921504606846976 milliseconds"},
	{`{"type":"map","values":["int","null"]}`, map[string]any{"b": 1, "a": nil}, `{"a":null,"b":1}`},
	{`"string"`, "\xff", "\xff"},
	{`["int","string"]`, 1, `column "v" cannot be read: it is a union`},
	{`["null","r"]`, nil, "contains itself"},
}

func TestTypes(t *testing.T) {
	for _, s := range samples {
		values, err := readFirstColumn(fileOf(t, s.fieldType, s.value))
		if err != nil {
			values = []string{err.Error()}
		}
		if len(values) != 1 || !strings.Contains(values[0], s.want) {
			t.Errorf("%s: %q, want %s", s.fieldType, values, s.want)
		}
	}
}

// The marker before the second block lies before, across and behind the end of the first group.
func TestEachBlockHasOneGroup(t *testing.T) {
	long := strings.Repeat("x", 3*groupBytes)
	overhead := len(fileOf(t, `"string"`, long[:groupBytes])) - groupBytes - syncBytes
	for _, shift := range []int{-syncBytes, -1, 0, 1, groupBytes + 1} {
		values, err := readFirstColumn(fileOf(t, `"string"`, long[:groupBytes-overhead+shift], "b", "c"))
		if err != nil || strings.Join(values, "") != long[:40]+"bc" {
			t.Errorf("marker at %+d: %q, %v", shift, values, err)
		}
	}
}

func TestCutFileIsAnError(t *testing.T) {
	file, header := fileOf(t, `"string"`, "value"), fileOf(t, `"string"`)
	for size := range file {
		if _, err := readFirstColumn(file[:size]); (err == nil) != (size == len(header)) {
			t.Errorf("%d of %d bytes: %v", size, len(file), err)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, s := range samples {
		f.Add(fileOf(f, s.fieldType, s.value))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if _, err := readFirstColumn(data); err != nil && plugins.ClassOf(err) != plugins.Fatal {
			t.Errorf("damage is not fatal: %v", err)
		}
	})
}
