package tablefiles

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"

	"github.com/google/go-cmp/cmp"
	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// reader returns a reader of its own, described and ready for Open.
func (w *world) reader(path string, change func(*ReaderConfig)) *Reader {
	w.t.Helper()
	c := NewReaderConfig()
	c.Path = []string{path}
	c.Column = []textfile.ColumnSpec{{Name: "*", Index: -1}}
	c.FieldDelimiter = ","
	if change != nil {
		change(c)
	}
	for _, f := range c.Validate() {
		if f.Severity == plugins.Fail {
			w.t.Fatalf("config: %s: %s", f.Key, f.Text)
		}
	}
	r := c.NewReader(setup(), connectTo(w.fs), filesource.Markers{}).(*Reader)
	r.minPiece = 1
	return r
}

// readAll reads all splits in batches of a few rows; refused rows come as
// !code column raw.
func (w *world) readAll(r *Reader, want int) []string {
	w.t.Helper()
	columns, err := r.Describe(w.t.Context())
	if err != nil {
		w.t.Fatal(err)
	}
	r.setup.Columns = columns
	splits, err := r.Splits(w.t.Context(), want)
	if err != nil {
		w.t.Fatal(err)
	}
	rows := []string{}
	for _, split := range splits {
		rows = append(rows, w.readSplit(r, split, "")...)
	}
	return rows
}

// readSplit reads a split from a position on.
func (w *world) readSplit(r *Reader, split plugins.Split, from plugins.Position) (rows []string) {
	w.t.Helper()
	b := plugins.NewBatch(r.setup.Columns)
	b.MaxRows = 3
	if err := r.Open(w.t.Context(), split, from); err != nil {
		w.t.Fatal(err)
	}
	for {
		b.Reset(r.setup.Columns)
		err := r.Read(w.t.Context(), b)
		if errors.Is(err, io.EOF) {
			return rows
		}
		if err != nil {
			w.t.Fatal(err)
		}
		list, err := plugintest.Rows(b)
		if err != nil {
			w.t.Fatal(err)
		}
		for _, row := range list {
			rows = append(rows, strings.ReplaceAll(row, "\x1f", "/"))
		}
		for _, e := range b.Refused {
			rows = append(rows, fmt.Sprintf("!%s %s %s", e.Code, e.Column, e.Raw))
		}
	}
}

func gzipped(t *testing.T, text string) string {
	t.Helper()
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	if _, err := z.Write([]byte(text)); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestReadTypes(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "1, 7 ,12.5,2024-02-29 01:02:03.5,true,aGk=,x\n"+
		"\\N,,\\N,,,\\N,\n"+
		"many\n"+
		"1,300,0,,,,\n"+
		"2,1,12.505,,,,y\n"+
		"3,1,1,2024-13-01,,,\n"+
		"4,1,1,,false,!!!,\n"+
		"5,1,1,,,,\xff\n")
	r := w.reader("/t/in", func(c *ReaderConfig) {
		value := "fixed"
		c.Column = []textfile.ColumnSpec{
			{Index: 0, Name: "id", Type: "bigint"}, {Index: 1, Type: "TINYINT"}, {Index: 2, Type: "decimal(10,2)"},
			{Index: 3, Type: "timestamp"}, {Index: 4, Type: "boolean"}, {Index: 5, Type: "binary"}, {Index: 6, Type: "varchar(1)"},
			{Index: -1, Name: "k", Value: &value},
		}
	})
	want := []string{
		`1/7/12.50/2024-02-29 01:02:03.500000/true/aGk=/x/fixed`,
		`\N/\N/\N/\N/\N/\N//fixed`,
		`!format c1 many`,
		`!overflow c1 1,300,0,,,,`,
		`!precision c2 2,1,12.505,,,,y`,
		`!overflow c3 3,1,1,2024-13-01,,,`,
		`!conversion c5 4,1,1,,false,!!!,`,
		"!encoding c6 5,1,1,,,,\xff",
	}
	got := w.readAll(r, 1)
	slices.Sort(got)
	slices.Sort(want)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

func TestReadDatePatterns(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "20240229,1/2/2024 3:04:05,20240301\n\\N,,\n20241301,x,20240301\n20240101,31/12/2024 23:59:59,x\n")
	r := w.reader("/t/in", func(c *ReaderConfig) {
		c.Column = []textfile.ColumnSpec{{Index: 0, Type: "date", Format: "yyyyMMdd"}, {Index: 1, Type: "timestamp", Format: "d/M/yyyy H:mm:ss"},
			{Index: 2, Type: "string", Format: "yyyyMMdd"}}
	})
	want := []string{
		"2024-02-29/2024-02-01 03:04:05.000000/2024-03-01 00:00:00",
		`\N/\N/`,
		"!conversion c1 20241301,x,20240301",
		"!conversion c2 20240101,31/12/2024 23:59:59,x",
	}
	if diff := cmp.Diff(want, w.readAll(r, 1)); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

// DataX has one type for dates and times; it is called date.
func TestDataXDates(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "2024-02-29 01:02:03,20240229\n2024-02-29,20240301\n")
	r := w.reader("/t/in", func(c *ReaderConfig) {
		c.Column = []textfile.ColumnSpec{{Index: 0, Type: "date"}, {Index: 1, Type: "Date", Format: "yyyyMMdd"}}
	})
	r.setup.Dialect = plugins.DialectDataX
	want := []string{"2024-02-29 01:02:03.000000/2024-02-29 00:00:00.000000", "2024-02-29 00:00:00.000000/2024-03-01 00:00:00.000000"}
	if diff := cmp.Diff(want, w.readAll(r, 1)); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

// DataX takes quotes and spaces off, here as in txtfilereader. A quote that its line does not
// close is part of the value.
func TestDataXQuotes(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "1, \"a, \"\"b\"\"\" , x \n2,\"\\N\",{\"k\": 1}\n3,\"5 inch,x\n4,\"a\" b,c\n")
	r := w.reader("/t/in", nil)
	r.setup.Dialect = plugins.DialectDataX
	want := []string{`1/a, "b"/x`, `2/\N/{"k": 1}`, `3/"5 inch/x`, `4/"a" b/c`}
	if diff := cmp.Diff(want, w.readAll(r, 1)); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
	r = w.reader("/t/in", func(c *ReaderConfig) { c.CSVReaderConfig = map[string]any{"useTextQualifier": false} })
	r.setup.Dialect = plugins.DialectDataX
	// Now the first line has one field more than the others.
	want = []string{`!format  1, "a, ""b""" , x `, `2/"\N"/{"k": 1}`, `3/"5 inch/x`, `4/"a" b/c`}
	if diff := cmp.Diff(want, slices.Sorted(slices.Values(w.readAll(r, 1)))); diff != "" {
		t.Errorf("without quotes (-want +got):\n%s", diff)
	}
	w.put("/t/one/f", "1, \"a, \"\"b\"\"\" , x \n")
	r = w.reader("/t/one", func(c *ReaderConfig) { c.CSVReaderConfig = map[string]any{"useTextQualifier": false} })
	r.setup.Dialect = plugins.DialectDataX
	if got := w.readAll(r, 1); len(got) != 1 || got[0] != `1/"a/""b"""/x` {
		t.Errorf("without quotes: %q", got)
	}
}

// With fileType csv a quoted field may have line ends, as in DataX. A row with broken quotes stays a line.
func TestDataXQuotedLineEnds(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "id,a,b\n1,\"a\nb\",x\n2,\"c,d\",y\n3,\"a\" b,c\n4,\"5 inch,x\n5,e,z\n")
	r := w.reader("/t/in", func(c *ReaderConfig) {
		c.DefaultsOf(plugins.DialectDataX)
		c.FileType, c.SkipHeader = "CSV", true
	})
	r.setup.Dialect, r.minPiece = plugins.DialectDataX, 4
	want := []string{"1/a\nb/x", "2/c,d/y", `3/"a" b/c`, `4/"5 inch/x`, "5/e/z"}
	if diff := cmp.Diff(want, w.readAll(r, 4)); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

// Only the NULL marker is NULL: an empty field is an empty text, quoted, blank or not.
func TestDataXEmptyFields(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "1,,x\n2,\"\",x\n3, ,x\n4,\\N,x\n")
	r := w.reader("/t/in", nil)
	r.setup.Dialect = plugins.DialectDataX
	want := []string{"1//x", "2//x", "3//x", `4/\N/x`}
	if diff := cmp.Diff(want, w.readAll(r, 1)); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

func TestReadEverythingAsText(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/a/empty", "")
	w.put("/t/in/a/f", "1,,x\n")
	w.put("/t/in/b.gz", gzipped(t, "2,y,\\N\n"))
	w.put("/t/in/.hidden", "3,z,\n")
	w.put("/t/in/_tmp/f", "4,z,\n")
	if diff := cmp.Diff([]string{"1//x", `2/y/\N`}, w.readAll(w.reader("/t/in", nil), 4)); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

// A table that got a column has files without it, which FlinkX reads as Hive does.
func TestLinesOlderThanAColumn(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "1,a\n2,b,c\n")
	for dialect, want := range map[plugins.Dialect][]string{
		plugins.DialectFlinkX: {`1/\N`, "2/c"}, plugins.DialectDataX: {"2/c", "!format c1 1,a"},
	} {
		r := w.reader("/t/in", func(c *ReaderConfig) { c.Column = []textfile.ColumnSpec{{Index: 0, Type: "int"}, {Index: 2}} })
		r.setup.Dialect = dialect
		if diff := cmp.Diff(want, w.readAll(r, 1)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", dialect, diff)
		}
	}
}

// With missingColumns what is not there is NULL, and an empty line is a row, as in Hive.
func TestMissingFieldsAreNull(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "head\n1,a\n\n2,b,c\n")
	r := w.reader("/t/in", func(c *ReaderConfig) {
		c.Column, c.HeaderLines, c.MissingColumns = []textfile.ColumnSpec{{Index: 0, Type: "int"}, {Index: 2}}, 1, "null"
	})
	if diff := cmp.Diff([]string{`1/\N`, `\N/\N`, "2/c"}, w.readAll(r, 1)); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
	w.put("/t/zip/f.gz", gzipped(t, "a\n1,2\n3,4\n"))
	r = w.reader("/t/zip", func(c *ReaderConfig) { c.HeaderLines = 1 })
	if diff := cmp.Diff([]string{"1/2", "3/4"}, w.readAll(r, 1)); diff != "" {
		t.Errorf("compressed (-want +got):\n%s", diff)
	}
}

// Empty lines are no rows where a row has several fields.
func TestEmptyLines(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "1,a\n\n  \r\n2,b\n\n")
	for dialect, want := range map[plugins.Dialect][]string{
		plugins.DialectNative: {"1/a", "2/b"}, plugins.DialectFlinkX: {"1/a", `/\N`, `  /\N`, "2/b", `/\N`},
	} {
		r := w.reader("/t/in", func(c *ReaderConfig) { c.Column = []textfile.ColumnSpec{{Index: 0}, {Index: 1}} })
		r.setup.Dialect = dialect
		if diff := cmp.Diff(want, w.readAll(r, 1)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", dialect, diff)
		}
	}
	w.put("/t/one/f", "a\n\nb\n")
	if diff := cmp.Diff([]string{"a", "", "b"}, w.readAll(w.reader("/t/one", nil), 1)); diff != "" {
		t.Errorf("one column (-want +got):\n%s", diff)
	}
}

// With "*" the first line tells the columns; a longer one is refused, not cut.
func TestLongerLinesAreNotCut(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "1,a\n2,b,c\n3,d\n")
	if diff := cmp.Diff([]string{"1/a", "3/d", "!format  2,b,c"}, w.readAll(w.reader("/t/in", nil), 1)); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

// A byte order mark is no part of the first value, wherever reading begins.
func TestByteOrderMark(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/a", "\ufeff1,a\n\ufeff,b\n")
	w.put("/t/in/b.gz", gzipped(t, "\ufeff3,c\n"))
	w.put("/t/in/c", "\ufeff")
	if diff := cmp.Diff([]string{"1/a", "\ufeff/b", "3/c"}, w.readAll(w.reader("/t/in", nil), 9)); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

func TestReadPartitions(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/dt=2024-01-01/h=a%3Ab/f", "1\n")
	w.put("/t/in/dt=2024-01-02/h=__HIVE_DEFAULT_PARTITION__/f", "2\n")
	w.put("/t/in/other/f", "3\n")
	r := w.reader("/t/in", func(c *ReaderConfig) {
		c.Column = []textfile.ColumnSpec{{Index: 0, Type: "int"}, {Index: -1, Name: "DT", Type: "date", IsPart: true}, {Index: -1, Name: "h", IsPart: true}}
	})
	want := []string{"1/2024-01-01/a:b", `2/2024-01-02/\N`, `3/\N/\N`}
	if diff := cmp.Diff(want, w.readAll(r, 1)); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

func TestPathsAndPatterns(t *testing.T) {
	w := newWorld(t)
	for _, name := range []string{"d1/a.txt", "d1/b.csv", "d2/a.txt", "d3/x/a.txt", ".d/a.txt"} {
		w.put("/t/in/"+name, name+"\n")
	}
	for _, tt := range []struct {
		paths  []string
		filter string
		want   []string
	}{
		{[]string{"/t/in/d1", "/t/in/d2/a.txt"}, "", []string{"d1/a.txt", "d1/b.csv", "d2/a.txt"}},
		{[]string{"/t/in/d1", "/t/in/d1/a.txt"}, "", []string{"d1/a.txt", "d1/b.csv"}},
		{[]string{"/t/in/d[12]/*.txt"}, "", []string{"d1/a.txt", "d2/a.txt"}},
		{[]string{"/t/in/{d1/b.csv,d{2,3}}"}, "", []string{"d1/b.csv", "d2/a.txt", "d3/x/a.txt"}},
		{[]string{"hdfs://ns1/t/in/?1"}, ".*\\.csv", []string{"d1/b.csv"}},
		{[]string{"/t/in/*"}, "a", []string{}},
	} {
		r := w.reader("/", func(c *ReaderConfig) {
			c.Path, c.FilterRegex, c.FieldDelimiter = tt.paths, tt.filter, ";"
			c.Column = []textfile.ColumnSpec{{Index: 0}}
		})
		if diff := cmp.Diff(tt.want, w.readAll(r, 1)); diff != "" {
			t.Errorf("%v filtered by %q (-want +got):\n%s", tt.paths, tt.filter, diff)
		}
	}
	for _, path := range []string{"/t/nothing", "/t/in/z*"} {
		_, err := w.reader(path, nil).Splits(t.Context(), 1)
		if plugins.ReasonOf(err) != plugins.ReasonNotFound || plugins.ClassOf(err) != plugins.Fatal {
			t.Errorf("splits of %s: %v; want fatal, not found", path, err)
		}
	}
	if _, err := w.reader("/t/in/{a", nil).Splits(t.Context(), 1); err == nil {
		t.Error("an open brace was taken")
	}
}

func TestLZOIsNotText(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f.lzo_deflate", "x")
	if _, err := w.reader("/t/in", nil).Splits(t.Context(), 1); plugins.ClassOf(err) != plugins.Fatal {
		t.Errorf("splits: %v; want fatal", err)
	}
}

// Wherever a file is cut, every line has one owner: lines of random lengths
// and line ends, any number of splits, with and without a header.
func TestSplitsAnywhere(t *testing.T) {
	seed := testenv.Seed(t)
	rnd := rand.New(rand.NewPCG(seed, 1))
	for range 200 {
		w := newWorld(t)
		var want []string
		header := max(0, rnd.IntN(6)-3)
		for file := range 1 + rnd.IntN(4) {
			var text strings.Builder
			for i := range rnd.IntN(12) {
				line := fmt.Sprint(file, ".", i, strings.Repeat("x", rnd.IntN(9)))
				if i >= header {
					want = append(want, line)
				}
				text.WriteString(line + []string{"\n", "\r\n", "\r"}[rnd.IntN(3)])
			}
			w.put(fmt.Sprint("/t/in/", file), text.String())
		}
		pieces := 1 + rnd.IntN(20)
		got := w.readAll(w.reader("/t/in", func(c *ReaderConfig) {
			c.Column, c.HeaderLines = []textfile.ColumnSpec{{Index: 0}}, header
		}), pieces)
		slices.Sort(got)
		slices.Sort(want)
		if diff := cmp.Diff(append([]string{}, want...), got); diff != "" {
			t.Fatalf("%d splits, %d lines of header (-want +got):\n%s", pieces, header, diff)
		}
	}
}

func TestChangedFileStopsTheRun(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "1\n2\n")
	r := w.reader("/t/in", nil)
	splits, err := r.Splits(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	w.remove("/t/in/f")
	w.put("/t/in/f", "1\n2\n3\n")
	r.setup.Columns, err = r.Describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err = r.Open(t.Context(), splits[0], ""); err == nil {
		err = r.Read(t.Context(), plugins.NewBatch(r.setup.Columns))
	}
	if plugins.ReasonOf(err) != plugins.ReasonChanged || plugins.ClassOf(err) != plugins.Fatal {
		t.Errorf("reading a changed file: %v; want fatal, changed", err)
	}
}

// A file that is written anew while it is read gives rows of both.
func TestFileThatChangesWhileItIsRead(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "1\n2\n")
	r := w.reader("/t/in", nil)
	splits, err := r.Splits(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	columns, err := r.Describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	r.setup.Columns = columns
	b := plugins.NewBatch(columns)
	b.MaxRows = 1
	if err := errors.Join(r.Open(t.Context(), splits[0], ""), r.Read(t.Context(), b)); err != nil {
		t.Fatal(err)
	}
	w.remove("/t/in/f")
	w.put("/t/in/f", "1\n2\n3\n")
	for err == nil {
		b.Reset(columns)
		err = r.Read(t.Context(), b)
	}
	if plugins.ReasonOf(err) != plugins.ReasonChanged {
		t.Errorf("the last read: %v", err)
	}
}

func TestOpenRefusesForeignPositions(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "1\n")
	r := w.reader("/t/in", nil)
	splits, err := r.Splits(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range []plugins.Position{"x", "0", "9:0", "0:-2", "-1:0", "0:99"} {
		if err := r.Open(t.Context(), splits[0], p); err == nil {
			t.Errorf("Open took the position %q", p)
		}
	}
}

func TestConformance(t *testing.T) {
	w := newWorld(t)
	columns := []plugins.Column{
		{Name: "id", Kind: plugins.KindInt64, Length: 8, Nullable: true, SourceType: "BIGINT"},
		{Name: "name", Kind: plugins.KindString, Nullable: true, SourceType: "STRING"},
		{Name: "price", Kind: plugins.KindDecimal, Precision: 10, Scale: 2, Nullable: true, SourceType: "DECIMAL(10,2)"},
	}
	rows, refused := 0, 0
	for file := range 3 {
		var text strings.Builder
		for i := range 60 {
			switch {
			case i%20 == 7:
				text.WriteString("broken,line\n")
				refused++
			default:
				fmt.Fprintf(&text, "%d,name %d,%d.5\n", file*100+i, i, i)
				rows++
			}
		}
		if file == 2 {
			w.put("/t/in/2.gz", gzipped(t, text.String()))
			continue
		}
		w.put(fmt.Sprint("/t/in/", file), text.String())
	}
	newOne := func() (plugins.Reader, error) {
		r := w.reader("/t/in", func(c *ReaderConfig) {
			c.Column = []textfile.ColumnSpec{{Index: 0, Name: "id", Type: "bigint"}, {Index: 1, Name: "name", Type: "string"}, {Index: 2, Name: "price", Type: "decimal(10,2)"}}
		})
		r.setup.Columns = columns
		return r, nil
	}
	plugintest.Run(t, plugintest.Suite{
		Reader: &plugintest.Reader{New: newOne, Columns: columns, Rows: rows, Refused: refused, Resumes: true, Divides: true},
	})
}

func TestReaderCheck(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "1\n")
	if got := w.reader("/t/in", nil).Check(t.Context()); len(got) != 1 || got[0].Severity != plugins.OK {
		t.Errorf("Check = %+v", got)
	}
	if got := w.reader("/t/no", nil).Check(t.Context()); got[0].Severity != plugins.Fail || got[0].Reason != plugins.ReasonNotFound {
		t.Errorf("Check of nothing = %+v", got)
	}
}

func TestConnectFailure(t *testing.T) {
	want := errors.New("no such configuration")
	refuse := func(fsys.Settings) (*fsys.Opener, error) { return nil, want }
	wr, err := NewWriter(&WriterConfig{Path: "/x"}, setup(), refuse)
	if err != nil {
		t.Fatal(err)
	}
	if err := wr.Prepare(context.Background()); !errors.Is(err, want) || plugins.ClassOf(err) != plugins.Fatal {
		t.Errorf("Prepare: %v; want fatal %v", err, want)
	}
}

// unzipped returns the text of a file, by its name.
func unzipped(name string, data []byte) (string, error) {
	if !strings.HasSuffix(name, ".gz") {
		return string(data), nil
	}
	z, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(z)
	return string(text), err
}

func TestSourceName(t *testing.T) {
	r := newWorld(t).reader("/t/in/*", nil)
	if got := r.SourceInfo().Name; got != "/t/in/*" {
		t.Errorf("one path: %q", got)
	}
	r.config.Path = append(r.config.Path, "/t/other")
	if got := r.SourceInfo().Name; got != "" {
		t.Errorf("two paths: %q", got)
	}
}
