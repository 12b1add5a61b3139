package s3

import (
	_ "embed"
	"fmt"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/tablefiles"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	//go:embed sample.json
	s3Sample string
	//go:embed sample-oss.json
	ossSample string
)

// Plugins returns "s3" and "oss".
func Plugins(find fsys.Find) []plugins.Plugin {
	s3 := plugin("s3", "reads and writes objects on S3, with the settings of Addax and ChunJun", s3Sample, addax, find)
	s3.Presentation = presentation
	return []plugins.Plugin{s3, plugin("oss", "reads and writes objects on Alibaba's OSS, with the settings of DataX", ossSample, dataX, find)}
}

func plugin(name, summary, sample string, usual tool, find fsys.Find) plugins.Plugin {
	return plugins.Plugin{
		Name:            name,
		Summary:         summary,
		Sample:          sample,
		Traits:          plugins.Traits{MayUseObjectStores: true},
		NewReaderConfig: func() plugins.Config { return newReaderConfig(usual) },
		NewWriterConfig: func() plugins.Config { return newWriterConfig(usual) },
		NewReader: func(c plugins.Config, s plugins.Setup) (plugins.Reader, error) {
			config, ok := c.(*ReaderConfig)
			if !ok || config.files == nil {
				return nil, fmt.Errorf("make %s reader: the %T is not a validated ReaderConfig", name, c)
			}
			return config.files.NewReader(s, config.reach(find, nil), filesource.Markers{}), nil
		},
		NewWriter: func(c plugins.Config, s plugins.Setup) (plugins.Writer, error) {
			config, ok := c.(*WriterConfig)
			if !ok || config.files == nil {
				return nil, fmt.Errorf("make %s writer: the %T is not a validated WriterConfig", name, c)
			}
			w, err := tablefiles.NewWriter(config.files, s, config.reach(find, config.encryption()))
			if err != nil {
				return nil, err
			}
			config.names.apply(&w.Settings)
			return w, nil
		},
	}
}
