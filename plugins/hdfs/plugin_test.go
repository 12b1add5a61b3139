package hdfs

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func onDisk(fsys.Settings) (*fsys.Opener, error) {
	return fsys.NewOpener("file:///", map[string]fsys.Connect{"file": local.Connect}), nil
}

func TestSampleIsAJob(t *testing.T) {
	plugin := New(onDisk)
	registry, err := plugins.NewRegistry(plugin)
	if err != nil {
		t.Fatal(err)
	}
	spec, diagnostics := jobfile.Parse("sample.json", []byte(plugin.Sample), jobfile.Options{Registry: registry, Strict: true})
	for _, d := range diagnostics {
		if d.Severity > plugins.Note {
			t.Errorf("%+v", d)
		}
	}
	if spec == nil {
		t.Fatal("no job")
	}
}

// The tests of internal/files/tablefiles run the suite with other settings.
func TestConformanceWithDefaults(t *testing.T) {
	name := filepath.Join(t.TempDir(), "rows")
	if err := os.WriteFile(name, []byte("1\x01a,b\n2\x01\\N\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	p := New(onDisk)
	config := p.NewReaderConfig()
	if found := jsonconfig.Decode(fmt.Appendf(nil, `{"path": [%q], "column": ["*"]}`, name), config, plugins.DialectNative); len(found) > 0 {
		t.Fatal(found)
	}
	r, err := p.NewReader(config, plugins.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	columns, err := r.(plugins.Describer).Describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	plugintest.Check(t, plugintest.Suite{Reader: &plugintest.Reader{
		New:     func() (plugins.Reader, error) { return p.NewReader(config, plugins.Setup{Columns: columns}) },
		Columns: columns, Rows: 2, Resumes: true,
		Want: []string{plugintest.Row("1", "a,b"), plugintest.Row("2", plugintest.Null)},
	}})
}
