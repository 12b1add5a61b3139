package elasticsearch

import (
	"fmt"
	"log/slog"
	"maps"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func TestTargetsOfManyTables(t *testing.T) {
	plugintest.Run(t, plugintest.Suite{Tables: &plugintest.Tables{Plugin: Plugin(), Dialect: plugins.DialectNative, Writer: `{"address": "localhost"}`}})
}

func TestListHasIndicesAndAliases(t *testing.T) {
	onEachServer(t, func(t *testing.T, s server) {
		open, closed := s.create(1, "{}"), s.create(1, "{}")
		s.put(open, `{"n": 1}`, `{"n": 2}`)
		s.call("PUT", "/"+open+"/_alias/"+open+"-all", "")
		s.call("POST", "/"+closed+"/_close", "")
		c := &ReaderConfig{Connection: defaultConnection()}
		c.Address = Names{s.Addr}
		list, err := tableSource{}.List(t.Context(), c, plugins.Setup{Log: slog.New(slog.DiscardHandler)}, "")
		got := make(map[string]string)
		for _, table := range list {
			if strings.HasPrefix(table.Name, open) || table.Name == closed || table.Name[0] == '.' {
				got[table.Name] = fmt.Sprint(table.Rows, table.IsView)
			}
		}
		if want := map[string]string{open: "2 false", open + "-all": "-1 true", closed: "-1 false"}; err != nil || !maps.Equal(got, want) {
			t.Errorf("%v and %v, want %v", got, err, want)
		}
	})
}
