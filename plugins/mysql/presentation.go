package mysql

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "MySQL, MariaDB",
	ManyTables: []string{"mysql://etl@db1:3306/shop"},
	OneTable:   []string{".../shop/orders"},
	Form:       formfield.SQLForm("My", "#00708a", "3306", formfield.Database),
}
