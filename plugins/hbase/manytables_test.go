package hbase

import (
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func TestTargetsOfManyTables(t *testing.T) {
	const writer = `{"rowkeyColumn": [{"index": 0, "type": "string"}], "column": [{"index": 1, "name": "f:v", "type": "string"}]}`
	plugintest.Run(t, plugintest.Suite{Tables: &plugintest.Tables{Plugin: Plugin(fixture{}.find), Dialect: plugins.DialectNative, Writer: writer}})
}

func TestListHasEachTableOfANamespaceOnce(t *testing.T) {
	f := newFixture(t, "g", "p")
	source := Plugin(f.find).Source
	for namespace, want := range map[string]int{"shop": 1, "": 0} {
		list, err := source.List(t.Context(), &ReaderConfig{}, f.setup, namespace)
		must(t, err)
		list = slices.DeleteFunc(list, func(table plugins.Table) bool { return table.Name != strings.TrimPrefix(f.Name, "shop:") })
		if equal(t, len(list), want); want == 1 {
			edits, err := source.Select(&ReaderConfig{}, list)
			must(t, err)
			equal(t, edits, plugins.Edits{"/table": f.Name})
		}
	}
}
