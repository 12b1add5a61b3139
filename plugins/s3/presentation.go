package s3

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "S3",
	ManyTables: []string{"s3://lake/shop/"},
	OneTable:   []string{".../orders", ".../orders.csv"},
	Form: &plugins.Form{Mark: "S3", Color: "#3b7a1e", Schemes: []string{"s3", "s3a"}, Fields: append([]plugins.FormField{
		formfield.Needed(formfield.Optional("bucket", "Bucket", "")), formfield.Optional("folder", "Folder", "/shop"),
	}, formfield.OfObjectStore()...)},
}
