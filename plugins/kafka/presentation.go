package kafka

import (
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

var presentation = plugins.Presentation{
	Title:      "Kafka",
	ManyTables: []string{"kafka://host:9092"},
	OneTable:   []string{".../orders"},
	Form: &plugins.Form{Mark: "Ka", Color: "#3d3a4b", TLSScheme: "kafka+tls", Fields: []plugins.FormField{
		formfield.Host, formfield.Port("9092"), formfield.User, formfield.Password, formfield.TLS,
		formfield.Setting("mechanism", "SASL mechanism", "SCRAM-SHA-512"),
	}},
}
