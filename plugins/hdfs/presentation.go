package hdfs

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "HDFS",
	ManyTables: []string{"hdfs:///data/shop/", "hdfs://ns1/data/shop/"},
	OneTable:   []string{".../orders", ".../orders.csv"},
	Form: &plugins.Form{Mark: "HD", Color: "#a85400", Schemes: []string{"hdfs"}, Fields: []plugins.FormField{
		formfield.Optional("host", "NameNode (empty for that of the cluster)", ""), formfield.Port(""), formfield.Folder,
	}},
}
