package dirtyrows

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// alwaysEmpties is a writer without a setting that keeps the rows of its target.
type alwaysEmpties struct {
	plugins.Writer
}

func (alwaysEmpties) Close() error { return nil }

func (alwaysEmpties) Validate() []plugins.Finding { return nil }

func (alwaysEmpties) TargetInfo() plugins.TargetInfo {
	return plugins.TargetInfo{Removal: plugins.Removal{Extent: plugins.RemovesAll, Key: "always"}}
}

func TestRepairJobRemovesNoRows(t *testing.T) {
	registry, err := plugins.NewRegistry((&backend.Config{Plugins: []plugins.Plugin{{Name: "empties",
		NewWriterConfig: func() plugins.Config { return new(alwaysEmpties) },
		NewWriter:       func(plugins.Config, plugins.Setup) (plugins.Writer, error) { return alwaysEmpties{}, nil }}}}).AllPlugins(nil)...)
	if err != nil {
		t.Fatal(err)
	}
	const search, hbase = `"address": "localhost", "index": "i"`, `"table": "t", "family": "f", "rowkey": "$(id)"`
	for _, tt := range []struct{ plugin, settings, want string }{
		{"elasticsearch", search + `, "cleanup": true`, "address index"},
		{"elasticsearch", search + `, "truncate": true, "alias": "a"`, "address alias index"},
		{"elasticsearch", search + `, "cleanup": true, "alias": "a", "aliasMode": "exclusive"`, "address aliasMode index"},
		{"hbase", hbase + `, "truncate": true`, "family rowkey table"},
		{"sqlite", `"url": "sqlite:/a.db", "table": "t", "preSql": "DELETE FROM t"`, "table url"},
		{"empties", "", "a repair job would remove rows from the target"},
	} {
		spec := job.Spec{Dialect: plugins.DialectNative, Setting: job.Setting{Zone: "UTC"}, Writer: job.Side{Plugin: tt.plugin, Config: json.RawMessage("{" + tt.settings + "}")}}
		settings, changes, err := onlyAddingRows(spec, registry)
		if err != nil {
			if !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%s: %v", tt.settings, err)
			}
		} else if got := strings.Join(slices.Sorted(maps.Keys(settings)), " "); got != tt.want || len(changes) == 0 {
			t.Errorf("%s: left are %s, want %s; changes: %q", tt.settings, got, tt.want, changes)
		}
	}
}

// The job that loads repaired rows never replaces what is there: a staging table with them alone would take the
// target's place.
func TestReplayAddsRows(t *testing.T) {
	writer := writerSettings{"mode": []byte(`"staging"`), "writeMode": []byte(`"update"`), "preSql": []byte(`["TRUNCATE t"]`)}
	changes := writer.switchToAppend()
	left, err := json.Marshal(writer)
	if err != nil || string(left) != `{"mode":"direct","writeMode":"update"}` || len(changes) != 2 {
		t.Errorf("%s, %v, changed %q", left, err, changes)
	}
}
