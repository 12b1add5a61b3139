package hive

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// Connect returns a client of a metastore, logged in as the process is. Empty uris mean the
// metastore of the site. settings are the job's hadoopConfig.
type Connect func(uris string, settings map[string]string) (*metastore.Client, error)

// Plugin returns the plugin "hive".
func Plugin(find fsys.Find, connect Connect, open OpenSession) plugins.Plugin {
	return plugins.Plugin{
		Name:            "hive",
		Summary:         "reads and writes Hive tables through the metastore",
		Sample:          sample,
		Presentation:    presentation,
		URLs:            urls,
		NewReaderConfig: func() plugins.Config { return &ReaderConfig{} },
		NewWriterConfig: func() plugins.Config { return newWriterConfig() },
		Source:          tableSource{connect},
		Target:          targetOf,
		Traits:          plugins.Traits{MayUseObjectStores: true, Services: services},
		NewReader: func(c plugins.Config, s plugins.Setup) (plugins.Reader, error) {
			config, ok := c.(*ReaderConfig)
			if !ok {
				return nil, fmt.Errorf("make hive reader: config is a %T", c)
			}
			return newReader(config, s, warehouse{Address: &config.Address, find: find, connect: connect, open: open, pool: s.Pool}), nil
		},
		NewWriter: func(c plugins.Config, s plugins.Setup) (plugins.Writer, error) {
			config, ok := c.(*WriterConfig)
			if !ok {
				return nil, fmt.Errorf("make hive writer: config is a %T", c)
			}
			return &writer{config: config, setup: s, warehouse: warehouse{Address: &config.Address, find: find, connect: connect, open: open, pool: s.Pool}}, nil
		},
	}
}

// services is plugins.Traits.Services. A reader that asks HiveServer2 for its rows needs no metastore.
func services(settings []byte) (list []plugins.Service) {
	var c struct {
		Metastore, JDBCURL, Query, Via string
		HadoopConfig                   map[string]any
	}
	_ = json.Unmarshal(settings, &c) // Validate reports wrong settings
	site := jobsetting.FlattenHadoopConfig(c.HadoopConfig)
	if c.Query == "" && !strings.EqualFold(c.Via, "hiveserver") {
		list = append(list, plugins.Service{Kind: plugins.ServiceMetastore, Address: c.Metastore, Settings: site})
	}
	return append(list, plugins.Service{Kind: plugins.ServiceHiveServer, Address: c.JDBCURL, Settings: site})
}
