package csv

import (
	_ "embed"
	"fmt"

	"github.com/weft-hadoop/weft/internal/files/csvreader"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/fileurl"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// Plugin returns the reader "csv".
func Plugin(find fsys.Find) plugins.Plugin {
	return plugins.Plugin{
		Name:            "csv",
		Summary:         "reads CSV and other delimited text files, JSON Lines and Excel workbooks",
		Instead:         `use the writer txtfile with "fileFormat": "csv"; hdfs writes text for Hive`,
		Sample:          sample,
		URLs:            fileurl.Hadoop,
		NewReaderConfig: func() plugins.Config { return csvreader.NewConfig(true) },
		Source:          tableSource{find},
		NewReader: func(c plugins.Config, s plugins.Setup) (plugins.Reader, error) {
			config, ok := c.(*csvreader.Config)
			if !ok {
				return nil, fmt.Errorf("make csv reader: config is a %T", c)
			}
			return config.NewReader(s, find, filesource.Markers{}), nil
		},
	}
}

// Txtfile returns the same reader under DataX's name "txtfile".
func Txtfile(find fsys.Find) plugins.Plugin {
	p := Plugin(find)
	p.Name, p.Instead = "txtfile", ""
	p.Summary = "reads and writes delimited text files, with DataX's defaults"
	p.NewReaderConfig = func() plugins.Config { return csvreader.NewConfig(false) }
	return p
}
