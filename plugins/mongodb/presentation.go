package mongodb

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "MongoDB",
	ManyTables: []string{"mongodb://etl@host:27017/shop"},
	OneTable:   []string{".../shop/orders"},
	Form: &plugins.Form{Mark: "Mg", Color: "#116149", Fields: []plugins.FormField{
		formfield.Host, formfield.Port("27017"), formfield.Database, formfield.User, formfield.Password,
	}},
}
