package jobfile

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// table is a stand-in for a relational plugin's settings.
type table struct {
	Connection []struct {
		JDBC  []string `json:"jdbcUrl"`
		Table []string `json:"table"`
	} `json:"connection"`
	Username string            `json:"username" weft:"alias=user"`
	Password plugins.Secret    `json:"password"`
	Column   []any             `json:"column"`
	Where    string            `json:"where"`
	SplitPk  string            `json:"splitPk"`
	Fetch    int               `json:"fetchSize"`
	Polling  bool              `json:"polling"`
	Query    string            `json:"customSql" weft:"alias=querySql"`
	Session  any               `json:"session" weft:"ignored"`
	Hadoop   map[string]string `json:"hadoopConfig"`
}

func (t *table) Validate() []plugins.Finding {
	var list []plugins.Finding
	if len(t.Connection) == 0 {
		list = append(list, plugins.Finding{Severity: plugins.Fail, Reason: plugins.ReasonConfig, Key: "connection", Text: "connection is missing"})
	}
	if t.Fetch > 200_000 {
		list = append(list, plugins.Finding{Severity: plugins.Fail, Key: "fetchSize", Text: fmt.Sprintf("fetchSize %d is above 200000", t.Fetch)})
	}
	return list
}

// folder is a stand-in for a file plugin's settings.
type folder struct {
	Path      string            `json:"path"`
	DefaultFS string            `json:"defaultFS"`
	FileName  string            `json:"fileName"`
	FileType  string            `json:"fileType"`
	Delimiter string            `json:"fieldDelimiter"`
	Mode      string            `json:"writeMode"`
	Column    []any             `json:"column"`
	Hadoop    map[string]string `json:"hadoopConfig"`
	Print     bool              `json:"print"`
	Counts    []int64           `json:"sliceRecordCount"`
}

func (*folder) Validate() []plugins.Finding { return nil }

func stand(name string, config func() plugins.Config) plugins.Plugin {
	return plugins.Plugin{
		Name: name, NewReaderConfig: config, NewWriterConfig: config,
		NewReader: func(plugins.Config, plugins.Setup) (plugins.Reader, error) { return nil, nil },
		NewWriter: func(plugins.Config, plugins.Setup) (plugins.Writer, error) { return nil, os.ErrInvalid },
	}
}

func testRegistry(t testing.TB) *plugins.Registry {
	t.Helper()
	r, err := plugins.NewRegistry(
		stand("mysql", func() plugins.Config { return &table{Fetch: 1000} }),
		stand("hdfs", func() plugins.Config { return &folder{} }),
		stand("stream", func() plugins.Config { return &folder{} }),
	)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

var testNow = time.Date(2026, 3, 31, 1, 2, 3, 0, time.UTC)

func testOptions(t testing.TB) Options {
	return Options{Registry: testRegistry(t), Now: testNow, Getenv: func(name string) (string, bool) {
		return "from-" + name, strings.HasPrefix(name, "HAVE_")
	}}
}

// show writes diagnostics as the golden files have them.
func show(list []diag.Diagnostic) string {
	var b strings.Builder
	for _, d := range list {
		fmt.Fprintf(&b, "%s[%s]: %s\n", d.Level(), d.Code, d.Text)
		if d.Line > 0 {
			fmt.Fprintf(&b, "  %s:%d:%d %s\n", filepath.Base(d.File), d.Line, d.Column, d.Key)
			fmt.Fprintf(&b, "  | %s\n  | %s%s\n", d.Source, strings.Repeat(" ", d.Mark), strings.Repeat("^", d.MarkLength))
		}
		if d.Hint != "" {
			fmt.Fprintf(&b, "  = %s\n", d.Hint)
		}
	}
	return b.String()
}

// golden compares got with a file, or writes it when WEFT_REWRITE is set.
func golden(t *testing.T, path, got string) {
	t.Helper()
	if os.Getenv("WEFT_REWRITE") != "" {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("%s: got\n%s\nwant\n%s", path, got, want)
	}
}

func each(t *testing.T, pattern string, fn func(t *testing.T, path string)) {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) == 0 {
		t.Fatalf("no files %s: %v", pattern, err)
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) { fn(t, path) })
	}
}

// Every mistake of a file is told at once, at its place, and no secret with
// it.
func TestGoldenDiagnostics(t *testing.T) {
	each(t, "testdata/bad/*.json", func(t *testing.T, path string) {
		o := testOptions(t)
		o.Params = map[string]string{"table": "orders", "evil": `x","where":"1=1`}
		spec, list := Load(path, o)
		if spec != nil || !diag.Failed(list) {
			t.Errorf("spec %v, failed %v: want none and a failure", spec, diag.Failed(list))
		}
		got := show(list)
		golden(t, strings.TrimSuffix(path, ".json")+".golden", got)
		if strings.Contains(got, "pw-canary") {
			t.Error("a secret was shown")
		}
	})
}

// Files of the shapes that circulate load, in their own dialect, with at most
// warnings.
func TestGoldenSpecs(t *testing.T) {
	each(t, "testdata/good/*.json", func(t *testing.T, path string) {
		o := testOptions(t)
		o.Params = map[string]string{"table": "orders"}
		spec, list := Load(path, o)
		if spec == nil {
			t.Fatalf("does not load:\n%s", show(list))
		}
		data, err := json.MarshalIndent(spec, "", "  ")
		if err != nil {
			t.Fatal(err)
		}
		golden(t, strings.TrimSuffix(path, ".json")+".golden", string(data)+"\n"+show(list))
	})
}

// What the old tools ran is run: names of plugins in every form they have, the name that ChunJun gives the rows, jobs marked
// as real-time whose reader ends, and lists that lack a comma, as fastjson reads them.
func TestJobsThatRanBefore(t *testing.T) {
	const job = "{\"job\": {\"setting\": {\"speed\": {\"channel\": 1, \"bytes\": 0}%s}, \"content\": [{\"reader\": {\"name\": \"%s\", \"parameter\": {\"username\": \"u\",\n" +
		"\"column\": [\"id\"%s\n \"name\"],\n \"connection\": [{\"jdbcUrl\": [\"jdbc:mysql://h/db\"], \"table\": [\"t\"]}], \"table\": {\"tableName\": \"a\"}}}, \"writer\": {\"name\": \"%s\"}}]}}"
	for _, c := range []struct{ setting, reader, comma, writer, want string }{
		{"", "mysqlreader", ",", "streamwriter", ""},
		{"", "mysqlsource", ",", "streamsink", ""},
		{"", "MysqlSource", ",", "StreamWriter", ""},
		{"", "mysqldsource", ",", "stream", ""},
		{"", "tidbreader", ",", "StreamSink", ""},
		{`, "restore": {"isRestore": true, "isStream": true}`, "mysqlreader", ",", "streamwriter", `1: "isStream" has no effect`},
		{"", "mysqlreader", "", "streamwriter", `2: no comma before '"' in a list; weft assumes one`},
		{"", "mysqlsink", ",", "streamwriter", `1: unknown reader "mysqlsink"`},
		{"", "emqxsource", ",", "streamwriter", `1: reader "emqxsource" of FlinkX or DataX is not supported`},
	} {
		spec, list := Parse("x.json", fmt.Appendf(nil, job, c.setting, c.reader, c.comma, c.writer), testOptions(t))
		got := ""
		for _, d := range list {
			got += fmt.Sprintf("%d: %s\n", d.Line, d.Text)
		}
		refused := strings.Contains(c.want, "emqxsource") || strings.Contains(c.want, "unknown")
		if (spec == nil) != refused || c.want == "" && got != "4: \"table\" has no effect\n" || !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s", c, got)
		}
		if spec != nil && !strings.Contains(string(spec.Reader.Config), `"column":["id","name"]`) {
			t.Errorf("%+v: %s", c, spec.Reader.Config)
		}
	}
}

// savedAs is a text as editors save it.
func savedAs(text string) map[string][]byte {
	in16 := func(order binary.AppendByteOrder, text string) (out []byte) {
		for _, unit := range utf16.Encode([]rune(text)) {
			out = order.AppendUint16(out, unit)
		}
		return out
	}
	windows := strings.ReplaceAll(text, "\n", "\r\n")
	return map[string][]byte{
		"UTF-8":                 []byte(text),
		"UTF-8 with a mark":     []byte("\ufeff" + text),
		"UTF-16LE with a mark":  in16(binary.LittleEndian, "\ufeff"+windows),
		"UTF-16BE with a mark":  in16(binary.BigEndian, "\ufeff"+text),
		"UTF-16LE":              in16(binary.LittleEndian, text),
		"UTF-16BE":              in16(binary.BigEndian, text),
		"line ends of Windows":  []byte(windows),
		"line ends of old Macs": []byte(strings.ReplaceAll(text, "\n", "\r")),
		"tabs":                  []byte(strings.ReplaceAll(text, "  ", "\t")),
	}
}

// However a file was saved, it is the same job, and mistakes are shown at the same place.
func TestFilesAsEditorsSaveThem(t *testing.T) {
	const text = `// Bestellungen, 订单 😀
{
  "weft": 1,
  "name": "订单", /* a comment */
  "job": {"content": [{"reader": {"name": "a", "parameter": {"x": "ü",}},
    "writer": {"name": "b"}}],
    "setting": {"speed": {"channel": 2}},}
}
`
	want, found := Parse("x.json", []byte(text), Options{})
	if want == nil {
		t.Fatal(show(found))
	}
	for how, data := range savedAs(text) {
		got, found := Parse("x.json", data, Options{})
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s\n%s", how, diff, show(found))
		}
	}
	for how, data := range savedAs(strings.ReplaceAll(text, `"channel"`, `"chanel"`)) {
		_, found := Parse("x.json", data, Options{})
		if len(found) != 1 || found[0].Line != 7 || !strings.Contains(found[0].Hint, `"channel"`) {
			t.Errorf("%s: %s", how, show(found))
		}
	}
}

// Site files and files with secrets come from the same editors.
func TestOtherFilesAsEditorsSaveThem(t *testing.T) {
	dir := t.TempDir()
	for how, data := range savedAs("{\n  \"yarn\": {\"queue\": \"etl\"}\n}\n") {
		if err := os.WriteFile(dir+"/weft-site.json", data, 0o600); err != nil {
			t.Fatal(err)
		}
		site, found := siteconf.Load(siteconf.Options{Environ: []string{"WEFT_CONF_DIR=" + dir}})
		if site.YARN.Queue != "etl" || site.Origin("yarn.queue") != dir+"/weft-site.json:2" {
			t.Errorf("%s: queue %q of %q, %s", how, site.YARN.Queue, site.Origin("yarn.queue"), show(found))
		}
	}
	for how, data := range savedAs("pässword\n") {
		if err := os.WriteFile(dir+"/secret", data, 0o600); err != nil {
			t.Fatal(err)
		}
		spec := &job.Spec{Reader: job.Side{Config: []byte(`{"password": "file:` + dir + `/secret"}`)}, Writer: job.Side{Config: []byte("{}")},
			Secrets: []string{"/reader/password"}}
		if _, values, found := spec.Resolve(job.ProcessEnvironment()); len(values) != 1 || values[0] != "pässword" || len(found) > 0 {
			t.Errorf("%s: %q, %s", how, values, show(found))
		}
	}
}
