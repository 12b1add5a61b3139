package postgresql

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "PostgreSQL",
	ManyTables: []string{"postgresql://etl@host/db", ".../db/sales/"},
	OneTable:   []string{".../db/orders", ".../db/sales.orders"},
	Form:       formfield.SQLForm("Pg", "#336791", "5432", formfield.Database),
}
