package csv

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/internal/files/csvreader"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func onDisk(fsys.Settings) (*fsys.Opener, error) {
	return fsys.NewOpener("file:///", map[string]fsys.Connect{"file": local.Connect}), nil
}

func TestPlugins(t *testing.T) {
	registry, err := plugins.NewRegistry(Plugin(onDisk), Txtfile(onDisk))
	if err != nil {
		t.Fatal(err)
	}
	for name, null := range map[string]string{"csv": "", "csvreader": "", "txtfilereader": `\N`} {
		p, ok := registry.Reader(name)
		if !ok {
			t.Errorf("%s is not there", name)
			continue
		}
		config := p.NewReaderConfig()
		if got := config.(*csvreader.Config).NullFormat; got != null {
			t.Errorf("%s: NULL is %q, want %q", name, got, null)
		}
		if _, err := p.NewReader(config, plugins.Setup{}); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The tests of internal/files/csvreader run the suite with other settings.
func TestConformanceWithDefaults(t *testing.T) {
	name := filepath.Join(t.TempDir(), "rows")
	if err := os.WriteFile(name, []byte("1,\"a,b\"\n2,\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	p := Plugin(onDisk)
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
