package clickhouse

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "ClickHouse",
	ManyTables: []string{"clickhouse://etl@host:8123/shop"},
	OneTable:   []string{".../shop/orders"},
	Form: &plugins.Form{Mark: "CH", Color: "#7a6200", TLSScheme: "clickhouse+https", Fields: []plugins.FormField{
		formfield.Host, formfield.Port("8123"), formfield.Database, formfield.User, formfield.Password, formfield.TLS,
	}},
}
