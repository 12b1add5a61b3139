//go:build long

package paimon_test

import (
	"context"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/paimon"
	"github.com/weft-hadoop/weft/plugins/plugintest"
	"github.com/weft-hadoop/weft/plugins/plugintest/synctest"
)

// canonicalPairs returns what Java reads, as plugintest spells it.
func (tb *table) canonicalPairs() (rows []string) {
	for _, row := range tb.java("check", "read") {
		v := gjson.Get(row, "v")
		if v.Type == gjson.Null {
			v.Str = plugintest.Null
		}
		rows = append(rows, plugintest.Row(gjson.Get(row, "id").Raw, v.Str))
	}
	return rows
}

func TestReaderConforms(t *testing.T) {
	tb := pairs(t, fixed, numbered(1, 110, "a"), numbered(50, 60, "b"), `delete [7,"a"]`)
	want := tb.canonicalPairs()
	plugintest.Check(t, plugintest.Suite{Reader: &plugintest.Reader{
		New: func() (plugins.Reader, error) {
			return plugin.NewReader(&paimon.ReaderConfig{Address: tb.address()}, plugins.Setup{})
		},
		Columns: []plugins.Column{{Name: "id", Kind: plugins.KindInt64, Length: 8, SourceType: "BIGINT"},
			{Name: "v", Kind: plugins.KindString, Nullable: true, SourceType: "STRING"}},
		Rows: len(want), Want: want, Resumes: true,
	}})
}

var pairColumns = []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "v", Kind: plugins.KindString, Nullable: true}}

func (tb *table) newWriter(run, mode string) (plugins.Writer, error) {
	setup := plugins.Setup{Run: run, Columns: pairColumns}
	writer, err := plugin.NewWriter(&paimon.WriterConfig{Address: tb.address(), WriteMode: mode}, setup)
	if err == nil && mode == "sync" {
		writer.(plugins.SyncTarget).UseSync(plugins.SyncRun{Confirm: func(context.Context) error { return nil },
			Deletions: func(context.Context, []plugins.Manifest) (plugins.Deletions, error) { return plugins.Deletions{}, nil }})
	}
	return writer, err
}

func TestWriterConforms(t *testing.T) {
	plugintest.Check(t, plugintest.Suite{Writer: &plugintest.Writer{
		Columns: pairColumns, LaterSettings: []string{"append", "overwrite", "sync"},
		NewTarget: func() (*plugintest.Target, error) {
			tb := pairs(t, "")
			return &plugintest.Target{NewLater: tb.newWriter,
				New:     func() (plugins.Writer, error) { return tb.newWriter("plugintest", "append") },
				Visible: func(context.Context) ([]string, error) { return tb.canonicalPairs(), nil }}, nil
		},
	}})
}

func TestSyncConforms(t *testing.T) {
	synctest.Check(t, synctest.Suite{Program: program.Path(t), Plugin: plugin, NewTarget: func(t *testing.T) synctest.Target {
		tb := newTable(t)
		return synctest.Target{Args: []string{tb.url()},
			Fill: func() {
				tb.java(`create {"id":"BIGINT","v":"STRING","at":"TIMESTAMP(6)"}, {"primary-key":"id"}`, `write [9,"foreign",null]`)
			},
			Read: func() (rows []string) {
				for _, row := range tb.java("read") {
					if gjson.Get(row, "deleted_at").Value() == nil {
						rows = append(rows, gjson.Get(row, "id").Raw+"="+gjson.Get(row, "v").Str)
					}
				}
				return rows
			}}
	}})
}
