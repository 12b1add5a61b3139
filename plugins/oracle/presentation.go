package oracle

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "Oracle",
	ManyTables: []string{"oracle://scott@host/service", ".../service/hr/"},
	OneTable:   []string{".../service/hr.employees"},
	Form:       formfield.SQLForm("Or", "#c0392b", "1521", formfield.Needed(formfield.Optional("database", "Service name", ""))),
}
