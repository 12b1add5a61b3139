package iceberg

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "Iceberg",
	ManyTables: []string{"iceberg+https://host:8181/shop"},
	OneTable:   []string{".../shop/orders"},
	Form: &plugins.Form{Mark: "Ic", Color: "#23689b", TLSScheme: "iceberg+https",
		Schemes: []string{"iceberg+http", "iceberg+https", "iceberg"}, // the bare scheme means a metastore
		Fields: []plugins.FormField{
			formfield.Needed(formfield.Optional("host", "Host of the REST catalog", "catalog.example.com")), formfield.Port(""), formfield.Database,
			formfield.Optional("user", "OAuth client (its secret is the password)", ""), formfield.Password, formfield.TLS,
			formfield.Setting("warehouse", "Warehouse (if the catalog needs one)", ""),
		}},
}
