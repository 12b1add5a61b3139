package elasticsearch

import (
	_ "embed"

	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// Plugin returns the plugin "elasticsearch".
func Plugin() plugins.Plugin {
	return plugins.Plugin{
		Name:            "elasticsearch",
		Aliases:         []string{"es", "elasticsearch6", "elasticsearch7", "opensearch"},
		Summary:         "reads and writes indices of Elasticsearch and OpenSearch",
		Sample:          sample,
		Presentation:    presentation,
		URLs:            urls,
		NewReaderConfig: func() plugins.Config { return &ReaderConfig{Connection: defaultConnection()} },
		NewWriterConfig: func() plugins.Config { return defaultWriterConfig() },
		Source:          tableSource{},
		Target:          targetOf,
		NewReader: func(c plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
			return newReader(c.(*ReaderConfig), setup), nil
		},
		NewWriter: func(c plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
			return newWriter(c.(*WriterConfig), setup), nil
		},
	}
}
