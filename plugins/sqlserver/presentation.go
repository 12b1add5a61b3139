package sqlserver

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "SQL Server",
	ManyTables: []string{"sqlserver://etl@host/db", ".../db/sales/"},
	OneTable:   []string{".../db/sales.orders"},
	Form:       formfield.SQLForm("MS", "#8e2a4f", "1433", formfield.Database),
}
