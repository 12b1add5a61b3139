package sqlite

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "SQLite",
	ManyTables: []string{"sqlite:shop.db"},
	OneTable:   []string{"sqlite:shop.db/orders"},
	Form: &plugins.Form{Mark: "Lt", Color: "#0b6cb5", Fields: []plugins.FormField{
		formfield.Needed(formfield.Optional("path", "File", "/data/shop.db")),
	}},
}
