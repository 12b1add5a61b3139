package mongodb

import (
	_ "embed"

	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// Plugin returns the plugin "mongodb".
func Plugin() plugins.Plugin {
	return plugins.Plugin{
		Name:         "mongodb",
		Summary:      "reads and writes collections of MongoDB",
		Sample:       sample,
		Presentation: presentation,
		URLs: &plugins.URLs{Schemes: []string{"mongodb", srvScheme}, Example: "mongodb://user@host:27017/database/collection",
			ServerKeys: []string{"address", "srv", "parameters", "tls", "url", "connection"}, Locate: locate},
		NewReaderConfig: func() plugins.Config { return &ReaderConfig{Connection: defaultConnection()} },
		NewWriterConfig: func() plugins.Config { return &WriterConfig{Connection: defaultConnection(), WriteMode: modeInsert} },
		Source:          tableSource{},
		Target:          targetOf,
		NewReader: func(c plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
			r := newReader(c.(*ReaderConfig), setup)
			r.mayReadSecondary = r.tool() == native
			return r, nil
		},
		NewWriter: func(c plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
			return newWriter(c.(*WriterConfig), setup)
		},
	}
}
