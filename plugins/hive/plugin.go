package hive

import (
	"context"
	_ "embed"
	"fmt"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/hadoopconfig"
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
		NewReaderConfig: func() plugins.Config { return &ReaderConfig{} },
		NewWriterConfig: func() plugins.Config { return newWriterConfig() },
		NewReader: func(c plugins.Config, s plugins.Setup) (plugins.Reader, error) {
			config, ok := c.(*ReaderConfig)
			if !ok {
				return nil, fmt.Errorf("make hive reader: config is a %T", c)
			}
			return newReader(config, s, warehouse{Address: &config.Address, find: find, connect: connect, open: open}), nil
		},
		NewWriter: func(c plugins.Config, s plugins.Setup) (plugins.Writer, error) {
			config, ok := c.(*WriterConfig)
			if !ok {
				return nil, fmt.Errorf("make hive writer: config is a %T", c)
			}
			return &writer{config: config, setup: s, warehouse: warehouse{Address: &config.Address, find: find, connect: connect, open: open}}, nil
		},
	}
}

// warehouse gives access to the metastore and the files of the job's table.
type warehouse struct {
	*Address
	find    fsys.Find
	connect Connect
	open    OpenSession
	client  *metastore.Client // nil until the first question
}

// ask calls question with the client.
func (w *warehouse) ask(question func(*metastore.Client) error) (err error) {
	if w.client == nil {
		if w.client, err = w.connect(w.Metastore, hadoopconfig.Flatten(w.HadoopConfig)); err != nil {
			return filesource.Fatal(plugins.ReasonConfig, "find the metastore", `a job can name it: "metastore": "thrift://host:9083"`, err)
		}
	}
	return question(w.client)
}

// disconnect closes the connection. The next question opens another one.
func (w *warehouse) disconnect() {
	if w.client != nil {
		_ = w.client.Close() // only the answers count
	}
}

// askAbout calls question with the table as it is now.
func (w *warehouse) askAbout(ctx context.Context, question func(*metastore.Client, *metastore.Table) error) error {
	return w.ask(func(client *metastore.Client) error {
		t, err := client.Table(ctx, w.database, w.name)
		if err != nil {
			return err
		}
		return question(client, t)
	})
}

// source opens the files of the table.
func (w *warehouse) source(run string) filesource.Source {
	return filesource.Source{Find: w.find, Run: run, Settings: fsys.Settings{DefaultFS: w.DefaultFS, Hadoop: hadoopconfig.Flatten(w.HadoopConfig)}}
}

// fatal is an error about the table that no attempt can get around.
func (w *warehouse) fatal(reason plugins.Reason, hint, format string, args ...any) error {
	return filesource.Fatal(reason, w.subject(), hint, fmt.Errorf(format, args...))
}
