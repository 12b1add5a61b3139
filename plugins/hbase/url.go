package hbase

import (
	"cmp"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

var urls = &plugins.URLs{Schemes: []string{"hbase"}, Example: "hbase://namespace/table, or hbase://zookeeper:2181/namespace/table",
	ServerKeys: []string{"hbaseConfig"}, Locate: locate}

func locate(r plugins.URLRequest) (a plugins.Address, err error) {
	servers, namespace, table, err := naming.InCatalogue(r.URL, r.Path)
	if err != nil {
		return a, err
	}
	a = plugins.Address{Settings: plugins.Settings{}, Database: cmp.Or(namespace, "default"), Schema: namespace, Table: table}
	if servers != "" {
		a.Settings["hbaseConfig"] = map[string]any{"hbase.zookeeper.quorum": servers}
	}
	if name := cmp.Or(table, r.Table); name != "" {
		a.Settings["table"] = strings.TrimPrefix(namespace+":"+name, ":")
	}
	if r.Writes { // a row with an existing key always changes that row, so nothing appends
		a.Modes = map[plugins.LoadMode]plugins.Settings{plugins.LoadEmpty: nil, plugins.LoadUpsert: {"nullMode": nullDelete}, plugins.LoadReplace: {"truncate": true},
			plugins.LoadSync: {"mode": modeSync}}
		a.Key = func(columns []string) plugins.Settings {
			return plugins.Settings{"rowkeyColumn": "$(" + strings.Join(columns, ")_$(") + ")"}
		}
	}
	return a, nil
}
