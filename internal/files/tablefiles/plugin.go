package tablefiles

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// Plugin returns a plugin with this reader and writer. The caller gives it a name.
func Plugin(find fsys.Find) plugins.Plugin {
	return plugins.Plugin{
		Traits:          plugins.Traits{PartValues: plugins.PartInNames},
		NewReaderConfig: func() plugins.Config { return NewReaderConfig() },
		NewWriterConfig: func() plugins.Config { return NewWriterConfig() },
		Source:          tableSource{find},
		Target: func(c plugins.Config, t plugins.Table) (plugins.Edits, string, error) {
			return c.(*WriterConfig).targetOf(t)
		},
		NewReader: func(c plugins.Config, s plugins.Setup) (plugins.Reader, error) {
			config, ok := c.(*ReaderConfig)
			if !ok {
				return nil, fmt.Errorf("make file reader: config is a %T", c)
			}
			return config.NewReader(s, find, filesource.Markers{}), nil
		},
		NewWriter: func(c plugins.Config, s plugins.Setup) (plugins.Writer, error) {
			config, ok := c.(*WriterConfig)
			if !ok {
				return nil, fmt.Errorf("make file writer: config is a %T", c)
			}
			return NewWriter(config, s, find)
		},
	}
}
