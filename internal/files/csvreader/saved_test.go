package csvreader

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

// Files as people and other programs save them.
func TestFilesAsTheyAreSaved(t *testing.T) {
	const (
		all   = `{"path":["DIR/f"],"header":true}`
		typed = `{"path":["DIR/f"],"header":true,"column":[{"name":"id","type":"int"},{"name":"day","type":"date"},{"name":"note"}]}`
		mysql = `{"path":["DIR/f"],"escapeChar":"\\","column":["a","b","c"]}`
	)
	utf16, err := textfile.FindCharset("UTF-16")
	if err != nil {
		t.Fatal(err)
	}
	wide, err := utf16.Append([]byte(utf16.Mark()), []byte("id,name\r\n1,Zoë\r\n"))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, text, settings string
		want                 result
	}{
		{"UTF-16", string(wide), all, result{Rows: []string{"1|Zoë"}}},
		{"CR", "id,name\r1,\"Anna\rB\"\r2,Bob\r", all, result{Rows: []string{"1|Anna\rB", "2|Bob"}}},
		{"CR, LF inside quotes", "id,name\r1,\"Anna\nB\"\r2,Bob", all, result{Rows: []string{"1|Anna\nB", "2|Bob"}}},
		{"CR in a file of LF is text", "id,name\n1,An\rna\n", all, result{Rows: []string{"1|An\rna"}}},
		{"CR, and LF at the end", "id,name\r1,a\r2,b\n", all, result{Rows: []string{"1|a", "2|b"}}},
		{"mixed line ends", "1,a\n2,b\r3,c\r\n", `{"path":["DIR/f"],"column":["a","b"]}`, result{Rows: []string{"1|a", "2|b", "3|c"}}},
		{"CR CR LF of Python on Windows", "id,name\r\r\n1,a\r\r\n", all, result{Rows: []string{"1|a"}}},
		{"CR in the middle column is text", "a,b,c\n1,x\ry,2\n", all, result{Rows: []string{"1|x\ry|2"}}},
		{"title", "Orders\n1,a\n2,b\n", `{"path":["DIR/f"]}`, result{Rows: []string{"1|a", "2|b"}, Refused: []string{"format Orders"}}},
		{"empty first line", "\n1,a\n", `{"path":["DIR/f"]}`, result{Rows: []string{"1|a"}}},
		{"mark before the job's encoding", "\ufeffid\nZoë\n", `{"path":["DIR/f"],"header":true,"encoding":"GBK"}`, result{Rows: []string{"Zoë"}}},
		{"Windows-1252", "id\nZo\xeb \x80\n", `{"path":["DIR/f"],"header":true,"encoding":"cp1252"}`, result{Rows: []string{"Zoë €"}}},
		{"quoted empty fields", "id,day,note\n\"\",\"\",\"\"\n\" \",,\n", typed, result{Rows: []string{`\N|\N|`, `\N|\N|\N`}}},
		{"Excel's line for itself", "sep=;\r\nid;name\r\n1;a,b\r\n", all, result{Rows: []string{"1|a,b"}}},
		{"lines of spaces", "id,name\n1,a\n  \n\t\n2,b\n", all, result{Rows: []string{"1|a", "2|b"}}},
		{"INTO OUTFILE", `1,"say \"hi\", \\o/","a` + "\\\n" + `b"` + "\n" + `\N,a\,b,""` + "\n", mysql,
			result{Rows: []string{`1|say "hi", \o/|a` + "\nb", `\N|a,b|`}}},
		{"INTO OUTFILE without quotes", "1\ta\\\tb\\0\\\nc\t\\N\n2\t\tx\n",
			`{"path":["DIR/f"],"escapeChar":"\\","quote":"","fieldDelimiter":"\\t","nullFormat":"\\N","column":["a","b","c"]}`,
			result{Rows: []string{"1|a\tb\x00\nc|\\N", "2||x"}}},
		{"broken first row", "\"a\"x,b\n1,2\n", `{"path":["DIR/f"]}`, result{Rows: []string{"1|2"}, Refused: []string{`format "a"x,b`}}},
	} {
		got, err := read(t, readerOf(t, write(t, map[string]string{"f": c.text}), c.settings))
		if diff := cmp.Diff(c.want, got); diff != "" || err != nil {
			t.Errorf("%s: %v\n%s", c.name, err, diff)
		}
	}
}

// txtfilereader does not count spaces around fields, and compares quoted ones with
// nullFormat too.
func TestFieldsOfDataX(t *testing.T) {
	c := NewConfig(false)
	c.Path = []string{write(t, map[string]string{"a": "1, \"a, b\" ,x \n2 , \\N,\"\\N\"\r3,\" c \",\"\"\n"})}
	if found := c.Validate(); len(found) > 0 {
		t.Fatal(found)
	}
	got, err := read(t, diskReader(c, plugins.Setup{}))
	if diff := cmp.Diff(result{Rows: []string{"1|a, b|x", `2|\N|\N`, "3| c |"}}, got); diff != "" || err != nil {
		t.Error(diff, err)
	}
}

// A header that lacks a column is an error before the run begins.
func TestHeadersAreReadBeforeTheRun(t *testing.T) {
	r := readerOf(t, write(t, map[string]string{"f": "id;name\n1;a\n"}), `{"path":["DIR/f"],"header":true,"column":["name"]}`)
	_, err := r.Splits(t.Context(), 1)
	if plugins.ReasonOf(err) != plugins.ReasonSchema || !strings.Contains(err.Error(), `fieldDelimiter to ";"`) {
		t.Errorf("Splits: %v", err)
	}
	if found := r.Check(t.Context()); len(found) != 1 || found[0].Severity != plugins.Fail {
		t.Errorf("Check: %+v", found)
	}
}

// Looking for names costs the same for each of them: 100,000 in the opposite order would
// take ten billion comparisons.
func TestManyNames(t *testing.T) {
	const n = 100_000
	names, columns := make([]string, n), make([]plugins.Column, n)
	config := &Config{Header: true, Column: make([]textfile.ColumnSpec, n)}
	for i := range n {
		names[i] = fmt.Sprintf("Column_%d", i)
		columns[n-1-i].Name = fmt.Sprintf("COLUMN_%d", i)
		config.Column[n-1-i] = textfile.ColumnSpec{Name: columns[n-1-i].Name, Index: -1}
	}
	l := &layout{config: config, columns: columns, setup: new(plugins.Setup)}
	if err := l.bind(&file{header: names}); err != nil {
		t.Fatal(err)
	}
	fields := l.fields
	if wrong := slices.IndexFunc(fields, func(f field) bool { return fmt.Sprintf("COLUMN_%d", f.index) != f.Name }); wrong >= 0 {
		t.Errorf("column %s was found at %d", fields[wrong].Name, fields[wrong].index)
	}
	for _, pair := range [][2]string{{"K", "\u212a"}, {"straße", "STRAßE"}, {"Σ", "ς"}, {"i", "İ"}, {"a", "b"}} {
		if (fold(pair[0]) == fold(pair[1])) != strings.EqualFold(pair[0], pair[1]) {
			t.Errorf("fold takes %q and %q for what they are not", pair[0], pair[1])
		}
	}
}

// A run that an older version planned goes on.
func TestPlansOfOlderVersions(t *testing.T) {
	dir := write(t, map[string]string{"f": "1\n2\n", "g": "3\n4\n"})
	r := readerOf(t, dir, `{"path":["DIR/f"],"column":["x"]}`)
	stamp := func(name string) int64 {
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return info.ModTime().UnixMilli()
	}
	old := plugins.Split{Data: fmt.Appendf(nil, `[{"path":"file://%s/f","bytes":4,"modTime":%d},{"path":"file://%s/g","bytes":4,"modTime":%d}]`,
		dir, stamp("f"), dir, stamp("g"))}
	columns, err := r.Describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	b := plugins.NewBatch(columns)
	if err := errors.Join(r.Open(t.Context(), old, "0:2"), r.Read(t.Context(), b), r.Close()); err != nil {
		t.Fatal(err)
	}
	rows, err := plugintest.Rows(b)
	if diff := cmp.Diff([]string{"2", "3", "4"}, rows); diff != "" || err != nil {
		t.Error(diff, err)
	}
}
