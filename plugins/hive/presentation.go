package hive

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "Hive",
	ManyTables: []string{"hive://ods", "hive://metastore:9083/ods"},
	OneTable:   []string{"hive://ods/orders"},
	Form: &plugins.Form{Mark: "Hv", Color: "#8f6a00", NeedsPort: true, Fields: []plugins.FormField{
		formfield.Metastore, formfield.Port("9083"), formfield.Database,
	}},
}
