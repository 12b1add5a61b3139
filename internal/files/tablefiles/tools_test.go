package tablefiles

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/plugins"
)

// toolColumns is a source with one column of each kind that the tools write in a way of
// their own, and toolRows its rows as canonical texts; "<NULL>" is NULL.
var toolColumns = []plugins.Column{
	{Name: "id", Kind: plugins.KindInt64, Length: 4},
	{Name: "at", Kind: plugins.KindDatetime, Nullable: true},
	{Name: "flag", Kind: plugins.KindUint64, Length: 1, Bits: 1, Nullable: true},
	{Name: "amount", Kind: plugins.KindFloat64, Nullable: true},
	{Name: "note", Kind: plugins.KindString, Length: 40, Nullable: true},
	{Name: "raw", Kind: plugins.KindBytes, Nullable: true},
}

var toolRows = [][]string{
	{"1", "2024-01-02 03:04:05", "1", "1.005", "plain", "YWJj"},
	{"2", "<NULL>", "0", "<NULL>", "a|b", "<NULL>"},
	{"3", "2024-01-02 00:00:00", "<NULL>", "2.5", "two\nlines", "5Lit"},
}

// written writes toolRows with the settings and returns the text, the changes and the
// number of refused rows.
func written(t *testing.T, dialect plugins.Dialect, txtfile bool, settings string) (text string, changes []string, refused []plugins.RowError) {
	t.Helper()
	w := newWorld(t)
	p := Plugin(connectTo(w.fs))
	if txtfile {
		Txtfile(&p, connectTo(w.fs))
	}
	c := p.NewWriterConfig()
	if found := decode(t, `{"path": "hdfs://ns1/t/out", "fileName": "f", `+settings+`}`, c, dialect); strings.Contains(found, "FAIL") {
		t.Fatal(found)
	}
	s := setup()
	s.Dialect, s.Zone = dialect, time.FixedZone("GMT+8", 8*3600)
	made, err := p.NewWriter(c, s)
	if err != nil {
		t.Fatal(err)
	}
	wr := made.(*Writer)
	w.begin(wr)
	target, _, err := wr.Map(t.Context(), toolColumns)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := wr.Open(t.Context(), plugins.Attempt{Run: "run-1", Generation: 1, Number: 1, Columns: toolColumns, Target: target}); err != nil {
		t.Fatal(err)
	}
	b := plugins.NewBatch(toolColumns)
	for _, row := range toolRows {
		for i, value := range row {
			if value == "<NULL>" {
				b.Columns[i].AppendNull()
			} else if err := plugins.ParseText(&b.Columns[i], []byte(value)); err != nil {
				t.Fatal(err)
			}
		}
		b.EndRow(10)
	}
	if err := wr.Write(t.Context(), b); err != nil {
		rows, ok := err.(*plugins.RowErrors)
		if !ok {
			t.Fatal(err)
		}
		refused = rows.Rows
	}
	for _, a := range b.Adjusted.Count(refused) {
		changes = append(changes, a.String())
	}
	m, err := wr.Seal(t.Context(), plugins.Unit{Counters: plugins.Counters{RowsRead: 3, RowsWritten: 3 - int64(len(refused)), RowsDirty: int64(len(refused))},
		Notes: &plugins.Notes{Adjusted: b.Adjusted.Count(refused)}})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range m.Files {
		text += w.get(strings.TrimPrefix(f.Path, "hdfs://ns1"))
	}
	return text, changes, refused
}

const hiveColumns = `"fieldDelimiter": "|", "column": [{"name": "id", "type": "INT"}, {"name": "at", "type": "STRING"}, {"name": "flag", "type": "STRING"},
	{"name": "amount", "type": "DECIMAL(10,2)"}, {"name": "note", "type": "VARCHAR(3)"}, {"name": "raw", "type": "STRING"}]`

// The files that FlinkX's HdfsTextOutputFormat and DataX's HdfsHelper and
// UnstructuredStorageWriterUtil write of these rows, worked out from their sources; the
// DECIMAL of DataX as Hive reads it.
func TestFilesAreThoseOfTheTool(t *testing.T) {
	kept := []string{
		`note written with the field delimiter in it, see onDelimiter (a|b)`,
		`note written with the line end in it, see onDelimiter ("two\nlines")`,
	}
	rounded := append([]string{"amount rounded to 2 places (1.005 -> 1.01)"}, kept...)
	for _, tt := range []struct {
		name, settings string
		dialect        plugins.Dialect
		txtfile        bool
		text           string
		changes        []string
	}{
		{"hdfswriter of FlinkX", hiveColumns, plugins.DialectFlinkX, false,
			"1|2024-01-02 03:04:05.000|1|1.005|plain|abc\n2|\\N|0|\\N|a|b|\\N\n3|2024-01-02 00:00:00.000|\\N|2.5|two\nlines|中\n", kept},
		{"hdfswriter of DataX", hiveColumns, plugins.DialectDataX, false,
			"1|2024-01-02 03:04:05|true|1.01|plain|abc\n2||false||a|b|\n3|2024-01-02 00:00:00||2.50|two\nlines|中\n", rounded},
		{"txtfilewriter", `"fieldDelimiter": "|"`, plugins.DialectDataX, true,
			"1|2024-01-02 03:04:05|true|1.005|plain|abc\n2|null|false|null|a|b|null\n3|2024-01-02 00:00:00|null|2.5|two\nlines|中\n", kept},
		{"txtfilewriter with base64", `"fieldDelimiter": "|", "byteEncoding": "base64"`, plugins.DialectDataX, true,
			"1|2024-01-02 03:04:05|true|1.005|plain|YWJj\n2|null|false|null|a|b|null\n3|2024-01-02 00:00:00|null|2.5|two\nlines|5Lit\n", kept},
	} {
		t.Run(tt.name, func(t *testing.T) {
			text, changes, refused := written(t, tt.dialect, tt.txtfile, tt.settings)
			if diff := cmp.Diff(tt.text, text); diff != "" {
				t.Errorf("file (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(tt.changes, changes); diff != "" {
				t.Errorf("changes (-want +got):\n%s", diff)
			}
			if len(refused) > 0 {
				t.Errorf("refused: %+v", refused)
			}
		})
	}
}

// The same rows in a native job: nothing is changed, all three are dirty.
func TestNativeFilesChangeNothing(t *testing.T) {
	text, changes, refused := written(t, plugins.DialectNative, false, hiveColumns)
	if text != "" || changes != nil || len(refused) != 3 || refused[0].Code != plugins.RowPrecision ||
		refused[1].Code != plugins.RowDelimiter || refused[2].Code != plugins.RowTooLong {
		t.Errorf("text %q, changes %q, refused %+v", text, changes, refused)
	}
}

// A run that an older weft has planned goes on as it began: its target columns have no
// rules of conversion.
func TestPlanOfAnOlderWeft(t *testing.T) {
	w := newWorld(t)
	c := NewWriterConfig()
	if found := decode(t, `{"path": "/t/out", "fieldDelimiter": "|", "column": [{"name": "id", "type": "INT"}, {"name": "name", "type": "STRING"}]}`, c, plugins.DialectDataX); strings.Contains(found, "FAIL") {
		t.Fatal(found)
	}
	s := setup()
	s.Dialect = plugins.DialectDataX
	wr, err := NewWriter(c, s, connectTo(w.fs))
	if err != nil {
		t.Fatal(err)
	}
	w.begin(wr)
	a := w.attempt(wr, 0, 1)
	for i := range a.Target {
		a.Target[i].Rules = ""
	}
	if _, err := wr.Open(t.Context(), a); err != nil {
		t.Fatal(err)
	}
	rows, _ := wr.Write(t.Context(), batch(1, "a|b", nil)).(*plugins.RowErrors)
	if rows == nil || len(rows.Rows) != 1 || rows.Rows[0].Code != plugins.RowDelimiter {
		t.Errorf("refused: %+v", rows)
	}
	m, err := wr.Seal(t.Context(), plugins.Unit{Counters: plugins.Counters{RowsRead: 2, RowsWritten: 1, RowsDirty: 1}})
	if err != nil {
		t.Fatal(err)
	}
	if got := w.get(strings.TrimPrefix(m.Files[0].Path, "hdfs://ns1")); got != "2|\\N\n" {
		t.Errorf("file %q", got)
	}
}

// A file whose rows are not read back as they were written proves nothing, and says so.
func TestKeptDelimiterIsNotReadBack(t *testing.T) {
	w := newWorld(t)
	wr := w.writer(w.config("/t/out", nil))
	notes := &plugins.Notes{Adjusted: []plugins.Adjustment{{Column: "note", Change: "written with the line end in it, see onDelimiter", Values: 1}}}
	_, _, err := wr.Reread(t.Context(), plugins.Manifest{Unit: plugins.Unit{Notes: notes}}, twoColumns)
	if err == nil || !strings.Contains(err.Error(), "line end in it") || !strings.Contains(err.Error(), plugins.ErrNotReadable.Error()) {
		t.Errorf("error %v", err)
	}
}

// Hive's DATE and TIMESTAMP end at the years 1 and 9999, in jobs of every tool.
func TestYearsOfHive(t *testing.T) {
	columns := []plugins.Column{{Name: "day", Kind: plugins.KindDate}, {Name: "at", Kind: plugins.KindDatetime, Scale: 6}}
	for _, dialect := range []plugins.Dialect{plugins.DialectNative, plugins.DialectFlinkX, plugins.DialectDataX} {
		for _, texts := range []bool{false, true} {
			w := newWorld(t)
			c := NewWriterConfig()
			if found := decode(t, `{"path": "/t/out"}`, c, dialect); strings.Contains(found, "FAIL") {
				t.Fatal(found)
			}
			s := setup()
			s.Dialect = dialect
			wr, err := NewWriter(c, s, connectTo(w.fs))
			if err != nil {
				t.Fatal(err)
			}
			w.begin(wr)
			target, _, err := wr.Map(t.Context(), columns)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := wr.Open(t.Context(), plugins.Attempt{Run: "run-1", Generation: 1, Number: 1, Columns: columns, Target: target}); err != nil {
				t.Fatal(err)
			}
			b := plugins.NewBatch(columns)
			days := []string{"0001-01-01", "9999-12-31", "0000-12-31", "+10000-01-01", "-0044-03-15", "2024-01-02", "2024-01-02", "9999-12-31"}
			times := []string{"0001-01-01 00:00:00.000000", "9999-12-31 23:59:59.999999", "2024-01-02 00:00:00.000000", "2024-01-02 00:00:00.000000", "2024-01-02 00:00:00.000000",
				"+10000-01-01 00:00:00.000000", "0000-12-31 23:59:59.999999", "9999-12-31 00:00:00.000000"}
			if texts {
				b.Columns[0].ResetText(plugins.KindDate)
				b.Columns[1].ResetText(plugins.KindDatetime)
			}
			for i := range days {
				for c, text := range []string{days[i], times[i]} {
					if texts {
						b.Columns[c].AppendString(text)
					} else if err := plugins.ParseText(&b.Columns[c], []byte(text)); err != nil {
						t.Fatal(err)
					}
				}
				b.EndRow(8)
			}
			rows, _ := wr.Write(t.Context(), b).(*plugins.RowErrors)
			var got []int
			for _, r := range rows.Rows {
				got = append(got, r.Index)
				if r.Code != plugins.RowOverflow {
					t.Errorf("%+v", r)
				}
			}
			if diff := cmp.Diff([]int{2, 3, 4, 5, 6}, got); diff != "" {
				t.Errorf("%s, texts %t (-want +got):\n%s", dialect, texts, diff)
			}
			if err := wr.Close(); err != nil {
				t.Error(err)
			}
		}
	}
}
