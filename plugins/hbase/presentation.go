package hbase

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "HBase",
	ManyTables: []string{"hbase://namespace", "hbase://zk1:2181,zk2:2181/namespace"},
	OneTable:   []string{"hbase://default/orders"},
	Form: &plugins.Form{Mark: "HB", Color: "#a3180f", NeedsPort: true, Fields: []plugins.FormField{
		formfield.Optional("host", "ZooKeeper (empty for that of the cluster)", ""), formfield.Port("2181"),
	}},
}
