package paimon

import (
	_ "embed"

	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed zh-CN.json
var chinese string

var presentation = plugins.Presentation{
	Title:      "Paimon",
	ManyTables: []string{"paimon://shop", "paimon+hdfs://ns1/lake/shop/"},
	OneTable:   []string{".../shop/orders"},
	Form: &plugins.Form{Mark: "Pa", Color: "#1f5fbf", NeedsPort: true, FoldedLabel: "Object store (optional)", Fields: append([]plugins.FormField{
		formfield.Metastore, formfield.Port("9083"), formfield.Database,
		formfield.Setting("warehouse", "Or a warehouse folder, in place of a metastore", "hdfs:///lake"),
	}, formfield.Folded(formfield.OfObjectStore()...)...)},
	Chinese: chinese,
}
