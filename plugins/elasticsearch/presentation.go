package elasticsearch

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "Elasticsearch, OpenSearch",
	ManyTables: []string{"elasticsearch://host:9200", "elasticsearch+https://etl@host:9200"},
	OneTable:   []string{".../orders"},
	Form: &plugins.Form{Mark: "Es", Color: "#00786f", TLSScheme: "elasticsearch+https", Fields: []plugins.FormField{
		formfield.Host, formfield.Port("9200"), formfield.User, formfield.Password, formfield.TLS,
	}},
}
